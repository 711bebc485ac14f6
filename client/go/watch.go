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

// This file implements Watch. Any node can serve the stream. If that node fails or is silent for too long, the stream
// resumes on another node, after the last event that was received.

// A node sends an event or a heartbeat every 2 s. After this long without either, it is considered unreachable.
const longestSilence = 10 * time.Second

// watch is a grpc.ClientStream that hides reconnections from the generated client.
type watch struct {
	client  *Client
	ctx     context.Context
	desc    *grpc.StreamDesc
	options []grpc.CallOption
	request *holdfastv1.WatchRequest // its position advances with each event
	ended   error                    // the error that ended the stream permanently
	failed  int                      // attempts since the last event
	resume  time.Time                // the earliest time for the next attempt

	mayReauthenticate bool // an event has arrived since the last denial

	// The current attempt; events is nil if there is none. A stream does not count as a call in flight, so its node may
	// be removed from the endpoints. The stream then resumes on another node.
	events grpc.ClientStream
	cancel context.CancelFunc
	node   *endpoint
	began  time.Time
}

// NewStream returns a stream that survives the failure of a node.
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

// RecvMsg returns the next event. It returns ErrNotExecuted if no node has served the stream within the client's
// timeout; call it again to keep trying. Any other error ends the stream.
func (w *watch) RecvMsg(message any) error {
	event := message.(*holdfastv1.WatchEvent)
	var patience time.Time // the deadline for reconnecting, counted from the first failure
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
		if w.isInterrupted() { // an interruption is not the node's fault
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

// isInterrupted ends the stream and returns true if its context is done or the client is closed.
func (w *watch) isInterrupted() bool {
	kind := w.client.interruption(w.ctx)
	if kind == "" && w.ctx.Err() != nil {
		kind = ErrCancelled // the context's deadline has passed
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
	if event.Position == "" { // resuming without a position would skip events
		return errors.New("invalid event: it has no position")
	}
	return nil
}

func (w *watch) keep(event *holdfastv1.WatchEvent) {
	w.request.Position = event.Position
	w.request.FromOldest = false
	w.mayReauthenticate = true
	if w.failed > 0 {
		w.failed = 0
		w.client.heard(w.node)
	}
}

// begin opens the stream on a node.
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
		return events.RecvMsg(&holdfastv1.WatchEvent{}) // gRPC reports the actual error through RecvMsg
	}
	return events.CloseSend()
}

func (w *watch) leave() {
	if w.cancel != nil {
		w.cancel()
	}
	w.events = nil
}

// giveUp ends the current attempt. It also ends the stream if every node would return the same error.
func (w *watch) giveUp(err error) {
	var header, trailer metadata.MD
	if w.events != nil {
		header, _ = w.events.Header() // a stream that failed early has none
	}
	if _, isStatus := status.FromError(err); isStatus && w.events != nil { // only an ended stream has a trailer
		trailer = w.events.Trailer()
	}
	w.leave()
	w.failed++
	last, refusal := classify(statusCode(err), evidence{isSent: true, isMarked: isNodesOwn(trailer)})
	w.resume = time.Now().Add(w.client.pauseAfter(w.failed, toldPause(last, trailer), math.MaxInt64))
	if refusal == ErrDenied && w.mayReauthenticate { // the token may have been rotated since the stream was opened
		w.mayReauthenticate = false
	} else if last == refused {
		w.ended = w.failure(refusal, err)
	}
	// A node that drops a slow consumer, or that has too many consumers, has not failed.
	w.client.endStream(w.node, w.began, reportOf(header, trailer), last != refused && last != overloaded)
}
