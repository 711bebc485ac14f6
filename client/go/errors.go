package holdfast

import (
	"fmt"

	"google.golang.org/protobuf/proto"
)

// A Kind classifies an error. Test for it with errors.Is:
//
//	if errors.Is(err, holdfast.ErrOutcomeUnknown) { … }
//
// A refusal by the ledger is not an error; it is returned as the result's verdict.
type Kind string

func (kind Kind) Error() string { return string(kind) }

const (
	// No node was reachable, or the cluster was overloaded, until the deadline. The command was not executed and can be
	// retried.
	ErrNotExecuted Kind = "not executed: no node accepted the call before the deadline"
	// The command may have been executed. Send Error.Request again, now or after a restart, to get its result.
	ErrOutcomeUnknown Kind = "the outcome is unknown: retry the same request"
	// The request is invalid. With this kind and the next three, the command was not executed.
	ErrInvalid Kind = "invalid"
	// Authentication failed, or the user lacks a required role.
	ErrDenied Kind = "denied"
	// The nodes run an older release that does not support this method.
	ErrUnsupported Kind = "not supported by the cluster"
	// The cluster's current state does not allow the call; the message has the reason.
	ErrRefused Kind = "refused"
	// The client was closed before or during the call. Check MayHaveBeenExecuted, as with ErrCancelled.
	ErrClosed Kind = "the client is closed"
	// The context was cancelled.
	ErrCancelled Kind = "cancelled"
	// A Watch cannot resume: later events were purged, or the position is from another cluster. Start a new stream and
	// reconcile your stock levels.
	ErrOutOfRange Kind = "the stream cannot resume from this position"
)

// Error is the error type of every call. Retrieve it with errors.As.
//
// It matches context.DeadlineExceeded after a timeout, and context.Canceled after a cancellation. status.Code and
// status.Convert return the gRPC status of the last attempt.
type Error struct {
	Kind   Kind
	Method string // such as Reserve
	// Always true with ErrOutcomeUnknown, and possibly with ErrClosed and ErrCancelled. Never true for a read.
	MayHaveBeenExecuted bool
	// The command as it was sent, with its request_id and requested_at, or nil for a read. It is safe to send again, from
	// any process.
	Request  proto.Message
	Attempts int

	where   string // the address of the last attempt that tells why,
	cause   error  // and what was said there
	context error  // the context's own, if that is why
}

func (e *Error) Error() string {
	text := e.Method + ": " + string(e.Kind)
	if (e.Kind == ErrClosed || e.Kind == ErrCancelled) && e.MayHaveBeenExecuted {
		text += "; it may have been executed"
	}
	switch {
	case e.cause == nil:
		return text
	case e.where == "":
		return text + ": " + words(e.cause)
	}
	return fmt.Sprintf("%s (attempts: %d; %s: %s)", text, e.Attempts, e.where, words(e.cause))
}

// Is matches the error's Kind and the context's error.
func (e *Error) Is(target error) bool {
	return target == e.Kind || (e.context != nil && target == e.context)
}

// Unwrap returns the underlying gRPC error.
func (e *Error) Unwrap() error { return e.cause }
