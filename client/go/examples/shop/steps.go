// The outbox. An order's status names the next call, and is stored before that call is made. After a crash or an
// error, the call is repeated with the same request id, so it takes effect once.

package main

import (
	"context"
	"log"

	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/timestamppb"

	holdfast "holdfast/client/go"
	pb "holdfast/client/go/holdfastv1"
)

// completeSteps requires the order's lock.
func (s *shop) completeSteps(ctx context.Context, o *order) error {
	for {
		var next status
		var err error
		switch o.Status {
		case reserving:
			next, err = s.reserve(ctx, o)
		case deducting:
			next, err = s.deduct(ctx, o)
		case releasing:
			next, err = s.release(ctx, o)
		case cancelling:
			next, err = s.restock(ctx, o)
		case refunding:
			next, err = refunded, s.refund(o.ID, o.PaymentID)
		case shipped:
			// A failure must not keep the parcel from leaving. resumeOrders tries again.
			if err := s.refundDifference(o); err != nil {
				log.Printf("cannot refund the dropped units of order %s: %v", o.ID, err)
			}
			return nil
		default:
			return nil
		}
		if err != nil {
			return err
		}
		o.Status = next
		if err := s.db.save("orders", o.ID, o); err != nil {
			return err
		}
	}
}

// resumeOrders completes the interrupted steps of all orders. With SQL, select the orders by their status.
func (s *shop) resumeOrders(ctx context.Context) {
	ids, err := s.db.list("orders")
	if err != nil {
		log.Printf("cannot list the orders: %v", err)
	}
	for _, id := range ids {
		if err := s.update(ctx, id, func(*order) error { return nil }); err != nil {
			log.Printf("cannot resume order %s: %v", id, err)
		}
	}
}

func (s *shop) reserve(ctx context.Context, o *order) (status, error) {
	result, err := s.ledger.Reserve(ctx, &pb.ReserveRequest{
		OrderId:        o.ID,
		Lines:          o.Lines,
		Ttl:            durationpb.New(s.holdTime),
		Pool:           pool,
		SplitLines:     true,
		Channel:        o.Channel,
		PurchaseLimits: s.currentSale().limits(o),
		RequestId:      "reserve-" + o.ID,
		RequestedAt:    timestamppb.New(o.CreatedAt),
	})
	if err != nil {
		return "", err
	}
	if len(result.EndedLimits) > 0 {
		log.Printf("order %s was not limited, because its purchase limit has ended", o.ID)
	}
	if !holdfast.OK(result) {
		// A failed line describes one warehouse. CheckStock reports what the whole pool has.
		if len(result.FailedLines) > 0 {
			if o.Problem, err = s.checkCart(ctx, o); err != nil {
				return "", err
			}
		}
		if o.Problem == "" {
			o.Problem = result.Message
		}
		return refused, nil
	}
	return unpaid, nil // if the hold expires, the payment tries to reacquire it
}

func (s *shop) deduct(ctx context.Context, o *order) (status, error) {
	result, err := s.ledger.DeductAll(ctx, &pb.DeductRequest{
		OrderId:     o.ID,
		Reacquire:   true,
		RequestId:   "payment-" + o.PaymentID,
		RequestedAt: timestamppb.New(o.PaidAt),
	})
	if err != nil {
		return "", err // never refund here: the sale may have succeeded
	}
	// A replayed result can have an old OrderState, so read the order.
	reply, err := s.ledger.GetOrder(ctx, &pb.GetOrderRequest{OrderId: o.ID})
	if err != nil {
		return "", err
	}
	switch state := reply.GetOrder().GetState(); result.Verdict {
	case pb.Verdict_OK:
		if state == pb.Order_DEDUCTED {
			return readyToShip, nil
		}
		if state == pb.Order_RETURNED { // sold, and cancelled since
			return refunding, nil
		}
	case pb.Verdict_INSUFFICIENT_STOCK, pb.Verdict_LIMIT_EXCEEDED, pb.Verdict_SKU_NOT_FOUND, pb.Verdict_WAREHOUSE_DISABLED:
		if state == pb.Order_EXPIRED || state == pb.Order_RELEASED {
			return refunding, nil
		}
	}
	o.Problem = result.Message
	return inReview, nil
}

// release leaves an order that staff have confirmed or sold, even in part, to a person.
func (s *shop) release(ctx context.Context, o *order) (status, error) {
	result, err := s.ledger.ReleaseAll(ctx, &pb.ReleaseRequest{OrderId: o.ID, UnlessConfirmed: true})
	if err != nil {
		return "", err
	}
	switch result.OrderState {
	case pb.Order_EXPIRED, pb.Order_RELEASED, pb.Order_RETURNED:
		return statusWithoutStock(o), nil
	}
	o.Problem = "staff have confirmed or sold the order"
	return inReview, nil
}

// restock needs no RequestedAt: the shop never revives a cancelled order, so a repeat is harmless at any time.
func (s *shop) restock(ctx context.Context, o *order) (status, error) {
	if o.PartlyShipped {
		return s.releaseRest(ctx, o)
	}
	_, err := holdfast.Check(s.ledger.Cancel(ctx, &pb.CancelRequest{OrderId: o.ID, RequestId: "cancel-" + o.ID}))
	if holdfast.VerdictOf(err) == pb.Verdict_ORDER_CONFLICT {
		o.PartlyShipped = true // the ledger would repeat this refusal, even after a return of the shipped units
		return cancelling, nil
	}
	return statusWithoutStock(o), err
}

// releaseRest leaves an order that may have shipped to a person, unless its units have come back.
func (s *shop) releaseRest(ctx context.Context, o *order) (status, error) {
	result, err := s.ledger.ReleaseAll(ctx, &pb.ReleaseRequest{OrderId: o.ID})
	if err != nil {
		return "", err
	}
	if result.OrderState == pb.Order_RETURNED {
		return statusWithoutStock(o), nil
	}
	o.Problem = "staff have confirmed the order, so its sold units may have shipped; return them if they have not"
	return inReview, nil
}

func statusWithoutStock(o *order) status {
	if o.PaymentID != "" {
		return refunding
	}
	return cancelled
}

// refundDifference refunds the dropped units of a shipped order. Until the order ships, staff can drop more units or
// cancel it, so the amount is not final.
func (s *shop) refundDifference(o *order) error {
	if len(o.Dropped) == 0 || o.DifferenceRefunded {
		return nil
	}
	if err := s.refundPart(o.PaymentID, o.Dropped); err != nil {
		return err
	}
	o.DifferenceRefunded = true
	return s.db.save("orders", o.ID, o)
}

// refundPart stands in for a call to the payment provider, with "differences/PAYMENT-ID" as the idempotency key.
func (s *shop) refundPart(paymentID string, units map[string]int64) error {
	return s.db.save("differences", paymentID, units)
}

// refund stands in for a call to the payment provider, with the payment's id as the idempotency key.
func (s *shop) refund(orderID, paymentID string) error {
	return s.db.save("refunds", paymentID, orderID)
}
