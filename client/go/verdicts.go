package holdfast

import (
	"errors"
	"fmt"

	"google.golang.org/protobuf/proto"

	"holdfast/client/go/holdfastv1"
)

// VerdictError is a refusal by the ledger, as returned by Check and by iterators.
type VerdictError struct {
	// For a batch, the verdict of the first member that was refused for a reason of its own.
	Verdict holdfastv1.Verdict
	Message string        // may be empty
	Reply   proto.Message // the whole reply
}

func (e *VerdictError) Error() string {
	if e.Message == "" {
		return e.Verdict.String()
	}
	return e.Verdict.String() + ": " + e.Message
}

// Check turns a refusal into a *VerdictError, so that one error check covers it. It wraps any call:
//
//	reply, err := holdfast.Check(client.GetStock(ctx, request)) // SKU_NOT_FOUND is an error, not a stock of 0
//
// A batch is refused if any of its members is, and a CheckStock if the lines are not available. The reply is returned
// in either case.
func Check[R proto.Message](reply R, err error) (R, error) {
	if err == nil {
		if verdict, message := refusalIn(reply); verdict != holdfastv1.Verdict_OK {
			err = &VerdictError{Verdict: verdict, Message: message, Reply: reply}
		}
	}
	return reply, err
}

// OK reports whether Check accepts a reply. It is false for the nil reply of a call that failed.
func OK(reply proto.Message) bool {
	verdict, _ := refusalIn(reply)
	return verdict == holdfastv1.Verdict_OK
}

// VerdictOf returns the verdict of a *VerdictError, OK for nil, and VERDICT_UNSPECIFIED for any other error.
func VerdictOf(err error) holdfastv1.Verdict {
	if err == nil {
		return holdfastv1.Verdict_OK
	}
	if refusal, ok := errors.AsType[*VerdictError](err); ok {
		return refusal.Verdict
	}
	return holdfastv1.Verdict_VERDICT_UNSPECIFIED
}

type withVerdict interface {
	proto.Message
	GetVerdict() holdfastv1.Verdict
}

// refusalIn returns OK if the reply contains no refusal.
func refusalIn(reply proto.Message) (holdfastv1.Verdict, string) {
	if reply == nil || !reply.ProtoReflect().IsValid() {
		return holdfastv1.Verdict_VERDICT_UNSPECIFIED, "there is no reply"
	}
	switch reply := reply.(type) {
	case *holdfastv1.CommandResult:
		return reply.Verdict, reply.Message
	case withVerdict:
		return reply.GetVerdict(), ""
	case *holdfastv1.ExecuteResponse:
		return firstRefusal(reply.Results)
	case *holdfastv1.BatchGetStockResponse:
		return firstRefusal(reply.Stocks)
	case *holdfastv1.SumStockResponse:
		return firstRefusal(reply.Sums)
	case *holdfastv1.ListPastStockResponse:
		return firstRefusal(reply.Stocks)
	case *holdfastv1.CheckStockResponse:
		if !reply.Available && len(reply.FailedLines) == 0 {
			return holdfastv1.Verdict_INSUFFICIENT_STOCK, ""
		} else if !reply.Available {
			line := reply.FailedLines[0]
			return line.Reason, fmt.Sprintf("%s: %d requested, %d available", line.Sku, line.Requested, line.Available)
		}
	}
	return holdfastv1.Verdict_OK, ""
}

func firstRefusal[M withVerdict](members []M) (verdict holdfastv1.Verdict, message string) {
	verdict = holdfastv1.Verdict_OK
	for _, each := range members {
		if each.GetVerdict() != holdfastv1.Verdict_OK {
			if verdict, message = refusalIn(each); verdict != holdfastv1.Verdict_BATCH_REFUSED {
				break
			}
		}
	}
	return verdict, message
}
