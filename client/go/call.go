package holdfast

import (
	"context"
	"errors"
	"fmt"
	"path"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/emptypb"

	"holdfast/client/go/holdfastv1"
)

// This file implements unary calls. The first attempt goes to the preferred node. If it fails, classify (retry.go)
// decides whether to try another node, retry the same one after a pause, or return the error.

// Metadata keys in the responses of nodes.
const (
	metadataNode   = "holdfast-node"          // the status comes from a node, not from a proxy
	metadataLeader = "holdfast-leader"        // the leader's address
	metadataPause  = "grpc-retry-pushback-ms" // the delay before a retry
)

// A node's maximum request size, minus the bytes that `resent` needs.
const maxRequestBytes = 4<<20 - 3

// connection presents the whole cluster to the generated client as one connection.
type connection Client

type call struct {
	client   *Client
	method   string
	request  proto.Message
	isRead   bool
	isSpread bool // any node may serve it, not only the leader
	deadline time.Time
	attempt  time.Duration // the timeout of one attempt

	isBatchable bool
	encoded     []byte // the request, as a batchable call sends it
	identity    []byte // the end of encoded, while request is still the caller's command and lacks these fields

	until    time.Time // the deadline of the current attempt
	attempts int
	tried    map[*endpoint]bool // for chooseUntried
	inDoubt  bool               // an attempt may have been executed
	told     time.Duration      // the retry delay that the last node requested
	where    string
	cause    error
}

// Invoke tries the nodes in turn until it has a final result or the deadline passes.
func (c *connection) Invoke(ctx context.Context, method string, request, reply any, options ...grpc.CallOption) error {
	request = orEmpty(request.(proto.Message))
	call := newCall(ctx, (*Client)(c), method, request.(proto.Message))
	call.isBatchable = c.batcher != nil && isBatchable(ctx, call.request, options)
	call.cause = call.encode()
	call.tellID(options)
	if err := checkLines(request.(proto.Message)); err != nil {
		call.request, call.identity = request.(proto.Message), nil // a copy has nil for the empty list, and so would be valid
		call.cause = err
	}
	if call.cause != nil {
		return call.end(ErrInvalid)
	}
	for {
		if kind := call.client.interruption(ctx); kind != "" {
			return call.end(kind)
		}
		now := time.Now()
		if !now.Before(call.deadline) { // an attempt would time out at once, and mark its node as failed
			return call.end(ErrNotExecuted)
		}
		if call.until = now.Add(call.attempt); call.until.After(call.deadline) {
			call.until = call.deadline
		}
		last, refusal := call.try(ctx, reply, options)
		switch last {
		case answered:
			return nil
		case refused:
			return call.end(refusal)
		case inDoubt:
			call.doubt()
		}
		pause := call.client.pauseAfter(call.attempts, call.told, time.Until(call.deadline))
		if pause == 0 && call.client.interruption(ctx) == "" {
			return call.end(ErrNotExecuted)
		}
		if last != overloaded && call.attempts <= electionAttempts && pause > electionPause {
			pause = electionPause
		}
		call.client.wait(ctx, pause)
	}
}

// orEmpty reads a nil request as an empty one, as gRPC does.
func orEmpty(request proto.Message) proto.Message {
	if message := request.ProtoReflect(); !message.IsValid() {
		return message.Type().New().Interface()
	}
	return request
}

// checkLines refuses an empty, non-nil list in commands for which no lines means all lines. Otherwise a program that
// found nothing to release would release the whole order.
func checkLines(request proto.Message) error {
	switch request := request.(type) {
	case *holdfastv1.ReleaseRequest, *holdfastv1.DeductRequest, *holdfastv1.ReturnOrderRequest, *holdfastv1.ReceiveTransferRequest,
		*holdfastv1.OpenCountRequest, *holdfastv1.PostCountRequest:
		if lines := request.(interface{ GetLines() []*holdfastv1.Line }).GetLines(); lines != nil && len(lines) == 0 {
			return errors.New("the list of lines is empty; leave it nil to select all lines, or call ReturnOrderAll for a return")
		}
	case *holdfastv1.ExecuteRequest:
		for _, each := range request.Commands {
			command := each.ProtoReflect()
			if kind := command.WhichOneof(command.Descriptor().Oneofs().Get(0)); kind != nil {
				if err := checkLines(command.Get(kind).Message().Interface()); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// encode marshals the request and checks its size before the first attempt. If gRPC reported these errors, they could
// not be distinguished from the failure of an attempt that a node may have executed.
func (call *call) encode() (err error) {
	switch {
	case call.isRead:
		call.encoded, err = proto.Marshal(call.request)
	case call.isBatchable:
		call.encoded, call.identity, err = encodeIdentified(call.request.(command))
	default:
		call.request = identified(call.request)
		call.encoded, err = proto.Marshal(call.request)
	}
	if err == nil && len(call.encoded) > maxRequestBytes {
		return fmt.Errorf("the request has %d bytes; the maximum is %d; split it into smaller requests", len(call.encoded), maxRequestBytes)
	}
	return err
}

// sent returns the request with its identity. For a command that is a copy, which most batchable calls never need.
func (call *call) sent() proto.Message {
	if call.identity != nil {
		call.request = proto.Clone(call.request)
		mergeIdentity(call.request, call.identity)
		call.identity = nil
	}
	return call.request
}

// preEncoded returns a message that gRPC encodes as these bytes.
func preEncoded(encoded []byte) proto.Message {
	message := &emptypb.Empty{}
	message.ProtoReflect().SetUnknown(encoded)
	return message
}

func newCall(ctx context.Context, client *Client, method string, request proto.Message) call {
	now := time.Now()
	deadline, ok := ctx.Deadline()
	if !ok {
		deadline = now.Add(client.timeout)
	}
	read, ok := request.(interface{ GetConsistency() holdfastv1.Consistency })
	return call{
		client:   client,
		method:   method,
		request:  request,
		isRead:   !isCommand(request),
		isSpread: ok && read.GetConsistency() == holdfastv1.Consistency_STALE,
		deadline: deadline,
		attempt:  attemptTimeout(deadline.Sub(now)),
	}
}

// doubt records that the command may have been executed. Later attempts set `resent`, and if they all fail, the outcome
// is unknown.
func (call *call) doubt() {
	if !call.isRead && !call.inDoubt {
		call.inDoubt = true
		sayResent(call.sent())
		call.encoded, _ = proto.Marshal(call.request) // it was encoded before, so this cannot fail
	}
}

func (call *call) end(kind Kind) error {
	failure := &Error{Kind: kind, Method: path.Base(call.method), MayHaveBeenExecuted: call.inDoubt, Attempts: call.attempts, where: call.where, cause: call.cause}
	switch kind {
	case ErrNotExecuted:
		failure.context = context.DeadlineExceeded
	case ErrCancelled:
		failure.context = context.Canceled
	}
	if call.inDoubt && kind != ErrClosed && kind != ErrCancelled {
		failure.Kind = ErrOutcomeUnknown
	}
	if !call.isRead {
		failure.Request = call.sent()
	}
	return failure
}

// outcome describes how one attempt ended.
type outcome struct {
	result  result
	refusal Kind          // with `refused`, the kind of error
	pause   time.Duration // requested by an overloaded node
	where   string        // the node's address; empty if no node was chosen
	err     error

	roundTrip time.Duration
}

// try makes one attempt. If the result is `refused`, it also returns the kind of error.
func (call *call) try(ctx context.Context, reply any, options []grpc.CallOption) (result, Kind) {
	client := call.client
	token, err := call.token(ctx)
	if err != nil {
		call.where, call.cause = "", err
		if ctx.Err() != nil { // the source was interrupted
			return notExecuted, ""
		}
		return refused, ErrDenied
	}
	var ended outcome
	if client.isUnlimited.Load() && call.isBatchable && len(call.encoded) < maxBatchBytes {
		ended = client.batcher.attempt(ctx, call, token, reply, options)
	} else if isBounded(call.request) {
		ended = call.sendBounded(ctx, token, reply, options)
	} else {
		ended = call.send(ctx, token, reply, options)
	}
	call.told = ended.pause
	if ended.where != "" {
		call.attempts++
		call.keepWords(ended.result, ended.where, ended.err)
	}
	return ended.result, ended.refusal
}

// token gets a token from the token source, within the attempt's deadline.
func (call *call) token(ctx context.Context) (string, error) {
	if call.client.token == nil {
		return "", nil
	}
	ctx, cancel := context.WithDeadline(ctx, call.until)
	defer cancel()
	return call.client.tokenFor(ctx)
}

// send makes an attempt in a request of its own.
func (call *call) send(ctx context.Context, token string, reply any, options []grpc.CallOption) outcome {
	ctx, cancel := context.WithDeadline(ctx, call.until)
	defer cancel()
	began := time.Now()
	choose := (*endpoints).choose
	if call.isSpread {
		choose = (*endpoints).chooseAny
	}
	node, ctx := call.client.beginAttempt(withToken(ctx, token), choose, began)
	if node == nil {
		return outcome{result: refused, refusal: ErrClosed}
	}
	check := func() error { return checkReply(call.request, reply) }
	request := call.request
	if call.isBatchable { // no interceptor or codec needs the message
		request = preEncoded(call.encoded)
	}
	return call.client.invoke(ctx, node, began, call.method, request, reply, check, options)
}

// invoke sends a request to the node that beginAttempt chose, validates the reply with check, and ends the attempt.
func (client *Client) invoke(ctx context.Context, node *endpoint, began time.Time, method string, request, reply any,
	check func() error, options []grpc.CallOption) outcome {
	var header, trailer metadata.MD
	var from peer.Peer
	own := []grpc.CallOption{grpc.Header(&header), grpc.Trailer(&trailer), grpc.Peer(&from)}
	err := node.conn.Invoke(ctx, method, request, reply, append(own, options...)...)
	if err == nil {
		err = check()
	}
	last, refusal := classify(statusCode(err), evidence{isMarked: isNodesOwn(trailer), isSent: from.Addr != nil})
	if isLimited := len(header[metadataLimited])+len(trailer[metadataLimited]) > 0; isLimited || last == answered {
		client.isUnlimited.Store(!isLimited)
	}
	client.endAttempt(node, last, began, ctx.Err() == context.Canceled, reportOf(header, trailer))
	return outcome{result: last, refusal: refusal, pause: toldPause(last, trailer), where: node.address, err: err, roundTrip: time.Since(began)}
}

// keepWords stores the attempt's error, which the call returns if no other attempt follows. A harmless timeout does not
// replace an earlier error, which is more informative.
func (call *call) keepWords(last result, where string, err error) {
	ranOut := statusCode(err) == codes.DeadlineExceeded && (call.isRead || last == notExecuted)
	if last != answered && !(ranOut && call.cause != nil) {
		call.where, call.cause = where, err
	}
}

// statusCode returns the gRPC code of err. It is Unknown for an error without a status, such as an invalid reply.
func statusCode(err error) codes.Code {
	if err == nil {
		return codes.OK
	}
	return status.Code(err)
}

// words returns the message of a status, without gRPC's "rpc error" prefix.
func words(err error) string {
	if said, ok := status.FromError(err); ok && said.Message() != "" {
		return said.Message()
	}
	return err.Error()
}

// isNodesOwn reports whether the error comes from a node and not from a proxy.
func isNodesOwn(trailer metadata.MD) bool {
	return len(trailer[metadataNode]) > 0
}

var errNoReply = errors.New("invalid reply: it has no verdict")

// checkReply rejects a reply without a verdict. The ledger always sets one, so an empty reply must not count as success.
func checkReply(request proto.Message, reply any) error {
	if batch, ok := request.(*holdfastv1.ExecuteRequest); ok {
		return checkResults(reply, len(batch.Commands))
	}
	judged, ok := reply.(interface{ GetVerdict() holdfastv1.Verdict })
	if ok && judged.GetVerdict() == holdfastv1.Verdict_VERDICT_UNSPECIFIED {
		return errNoReply
	}
	return nil
}

// checkResults validates the reply to an Execute or a BatchGetStock with count elements.
func checkResults(reply any, count int) error {
	if stocks, ok := reply.(*holdfastv1.BatchGetStockResponse); ok {
		return checkEach(stocks.Stocks, count)
	}
	return checkEach(reply.(*holdfastv1.ExecuteResponse).Results, count)
}

func checkEach[R interface{ GetVerdict() holdfastv1.Verdict }](results []R, count int) error {
	if len(results) != count {
		return fmt.Errorf("invalid reply: it has %d results instead of %d", len(results), count)
	}
	for _, each := range results {
		if each.GetVerdict() == holdfastv1.Verdict_VERDICT_UNSPECIFIED {
			return errNoReply
		}
	}
	return nil
}

// ---- state that all calls share ----

func (client *Client) pauseAfter(attempts int, told, left time.Duration) time.Duration {
	client.lock.Lock()
	defer client.lock.Unlock()
	return pauseAfter(attempts, told, left, client.random.Float64())
}

// anyNode chooses a node for a stream, and returns the context for the request. A stream does not count as one of the
// node's calls in flight.
func (client *Client) anyNode(ctx context.Context, now time.Time) (*endpoint, context.Context) {
	client.lock.Lock()
	defer client.lock.Unlock()
	node := client.endpoints.chooseAny(now)
	return node, guard(ctx, node.identity, client.endpoints.retired)
}

func (client *Client) heard(node *endpoint) {
	client.lock.Lock()
	defer client.lock.Unlock()
	client.endpoints.hasAnswered(node)
}

func (client *Client) endStream(node *endpoint, began time.Time, told report, hasFailed bool) {
	client.lock.Lock()
	defer client.lock.Unlock()
	if client.isClosed {
		return
	}
	now := time.Now()
	client.learn(node, told, hasFailed, now)
	if hasFailed {
		client.endpoints.hasFailed(node, began, now)
	}
}

// beginAttempt returns the node to call, or nil if the client is closed, and the context for the request. choose runs
// under the lock.
func (client *Client) beginAttempt(ctx context.Context, choose func(*endpoints, time.Time) *endpoint, now time.Time) (*endpoint, context.Context) {
	client.lock.Lock()
	defer client.lock.Unlock()
	if client.isClosed {
		return nil, ctx
	}
	node := choose(client.endpoints, now)
	client.endpoints.begin(node, now)
	return node, guard(ctx, node.identity, client.endpoints.retired)
}

// endAttempt records whether the node responded, and what it reported about the leader.
func (client *Client) endAttempt(node *endpoint, last result, began time.Time, wasCancelled bool, told report) {
	client.lock.Lock()
	defer client.lock.Unlock()
	defer client.endpoints.end(node)
	hasFailed := last == notExecuted || last == inDoubt
	if client.isClosed || (hasFailed && wasCancelled) { // a cancellation is not the node's fault
		return
	}
	now := time.Now()
	client.learn(node, told, hasFailed, now)
	if hasFailed {
		client.endpoints.hasFailed(node, began, now)
	} else {
		client.endpoints.hasAnswered(node)
	}
}

// timedOut records that an attempt in a batch ran out of time, so that its retry goes to another node.
func (client *Client) timedOut(node *endpoint, began time.Time) {
	client.lock.Lock()
	defer client.lock.Unlock()
	client.endpoints.hasFailed(node, began, time.Now())
}
