package holdfast

import (
	"context"
	"errors"
	"math"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"holdfast/client/go/holdfastv1"
)

// The way of a Watch. Any node is asked, and sends for as long as it lives. When it ends, or says nothing for too long, another one is asked
// for what follows the last event that was received.

// A node says something every 2 s: one that does not for so long is not heard.
const longestSilence = 10 * time.Second

// watch is what the generated client takes for a stream of one node.
type watch struct {
	client  *Client
	ctx     context.Context
	desc    *grpc.StreamDesc
	options []grpc.CallOption
	request *holdfastv1.WatchRequest // its position moves on with each event
	ended   error                    // for good
	failed  int                      // attempts since the last event
	resume  time.Time                // the next one begins no earlier

	// The present attempt; nil if there is none. A stream is not among the node's calls: if the node is dropped, another one goes on.
	events grpc.ClientStream
	cancel context.CancelFunc
	node   *endpoint
	began  time.Time
}

// NewStream returns a stream that outlives its nodes.
func (c *connection) NewStream(ctx context.Context, desc *grpc.StreamDesc, method string, options ...grpc.CallOption) (grpc.ClientStream, error) {
	if method != holdfastv1.Ledger_Watch_FullMethodName {
		return nil, &Error{Kind: ErrUnsupported, Method: desc.StreamName, cause: errors.New("the only supported streaming method is Watch")}
	}
	return &watch{client: (*Client)(c), ctx: ctx, desc: desc, options: options}, nil
}

func (w *watch) SendMsg(request any) error {
	w.request = proto.Clone(orEmpty(request.(proto.Message))).(*holdfastv1.WatchRequest)
	return nil
}

func (w *watch) CloseSend() error             { return nil }
func (w *watch) Context() context.Context     { return w.ctx }
func (w *watch) Header() (metadata.MD, error) { return nil, nil }
func (w *watch) Trailer() metadata.MD         { return nil }

// RecvMsg returns the next event. After ErrNotExecuted it may be called again: no node has served the stream for as long as a call may take, and it
// goes on when one does. After any other error it has ended.
func (w *watch) RecvMsg(message any) error {
	event := message.(*holdfastv1.WatchEvent)
	var patience time.Time // from the first failure on: a node that falls silent has used none of it
	for w.ended == nil && !w.isInterrupted() {
		if pause := time.Until(w.resume); pause > 0 {
			w.client.wait(w.ctx, pause)
			continue
		}
		err := w.receive(event)
		if err == nil {
			w.keep(event)
			return nil
		}
		if w.isInterrupted() { // which says nothing about the node
			break
		}
		if w.giveUp(err); w.ended != nil {
			break
		}
		if patience.IsZero() {
			patience = time.Now().Add(w.client.timeout)
		} else if time.Now().After(patience) {
			return w.failure(ErrNotExecuted, err)
		}
	}
	return w.ended
}

func (w *watch) failure(kind Kind, cause error) *Error {
	failure := &Error{Kind: kind, Method: w.desc.StreamName, Attempts: w.failed, cause: cause}
	if w.node != nil {
		failure.where = w.node.address
	}
	return failure
}

// isInterrupted ends the stream with its context or its client.
func (w *watch) isInterrupted() bool {
	kind := w.client.interruption(w.ctx)
	if kind == "" && w.ctx.Err() != nil {
		kind = ErrCancelled // by its deadline
	}
	if kind == "" {
		return false
	}
	ended := w.failure(kind, nil)
	ended.context = w.ctx.Err()
	w.ended = ended
	w.leave()
	return true
}

func (w *watch) receive(event *holdfastv1.WatchEvent) error {
	if w.events == nil {
		if err := w.begin(); err != nil {
			return err
		}
	}
	silence := time.AfterFunc(longestSilence, w.cancel)
	defer silence.Stop()
	if err := w.events.RecvMsg(event); err != nil {
		return err
	}
	if event.Position == "" { // to go on from there would leave a gap
		return errors.New("invalid event: it has no position")
	}
	return nil
}

func (w *watch) keep(event *holdfastv1.WatchEvent) {
	w.request.Position = event.Position
	w.request.FromOldest = false
	if w.failed > 0 {
		w.failed = 0
		w.client.heard(w.node)
	}
}

// begin asks a node.
func (w *watch) begin() error {
	w.began = time.Now()
	ctx, cancel := context.WithCancel(w.ctx)
	w.cancel = cancel
	w.node, ctx = w.client.anyNode(ctx, w.began)
	ctx, err := w.client.authorized(ctx)
	if err != nil {
		return err
	}
	events, err := w.node.conn.NewStream(ctx, w.desc, holdfastv1.Ledger_Watch_FullMethodName, w.options...)
	if err != nil {
		return err
	}
	w.events = events
	if err := events.SendMsg(w.request); err != nil {
		return events.RecvMsg(&holdfastv1.WatchEvent{}) // which knows why
	}
	return events.CloseSend()
}

func (w *watch) leave() {
	if w.cancel != nil {
		w.cancel()
	}
	w.events = nil
}

// giveUp ends an attempt, and the stream, if other nodes would say the same.
func (w *watch) giveUp(err error) {
	var header, trailer metadata.MD
	if w.events != nil {
		header, _ = w.events.Header() // a stream that failed early has none
	}
	if _, isStatus := status.FromError(err); isStatus && w.events != nil { // else the stream has not ended, and has none yet
		trailer = w.events.Trailer()
	}
	w.leave()
	w.failed++
	last, refusal := classify(statusCode(err), evidence{isSent: true, isMarked: isNodesOwn(err, trailer)})
	w.resume = time.Now().Add(w.client.pauseAfter(w.failed, toldPause(last, trailer), math.MaxInt64))
	if last == refused {
		w.ended = w.failure(refusal, err)
	}
	// A reader that was too slow, or one too many, says nothing about the node.
	w.client.endStream(w.node, w.began, reportOf(header, trailer), last != refused && last != overloaded)
}
