// What customers, the payment provider and the warehouse do to an order. Every function is safe to repeat.

package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"time"

	pb "holdfast/client/go/holdfastv1"
)

type status string

const (
	// The shop has a step to complete: see steps.go.
	reserving  status = "reserving"
	deducting  status = "deducting"
	releasing  status = "releasing"
	cancelling status = "cancelling"
	refunding  status = "refunding"

	// The order waits for someone else, or is finished.
	refused     status = "refused"
	unpaid      status = "unpaid"
	readyToShip status = "ready to ship"
	shipped     status = "shipped"
	cancelled   status = "cancelled"
	refunded    status = "refunded"
	inReview    status = "in review"
)

type order struct {
	ID        string
	Customer  string
	Lines     []*pb.Line
	Channel   string
	Status    status
	Problem   string
	CreatedAt time.Time
	PaymentID string
	PaidAt    time.Time // when the shop learned of the payment

	Dropped            map[string]int64 // by SKU, the units of Lines that will not ship
	DifferenceRefunded bool
	PartlyShipped      bool // staff have confirmed the order and units are sold, so the ledger refused the Cancel
}

// checkOut stores the cart as an order, and holds its units. A double click finds the stored order.
func (s *shop) checkOut(ctx context.Context, o *order) error {
	defer s.db.lock(o.ID)()
	var stored order
	err := s.db.load("orders", o.ID, &stored)
	if errors.Is(err, fs.ErrNotExist) {
		stored = *o
		stored.Status, stored.CreatedAt = reserving, time.Now()
		err = s.db.save("orders", o.ID, stored)
	}
	if err != nil {
		return err
	}
	return s.completeSteps(ctx, &stored)
}

// recordPayment handles the provider's event, which may arrive twice, late, or after a cancellation.
func (s *shop) recordPayment(ctx context.Context, orderID, paymentID string) error {
	return s.update(ctx, orderID, func(o *order) error {
		switch {
		case o.PaymentID == paymentID: // a duplicate
		case o.PaymentID != "": // the customer has paid twice
			return s.refund(o.ID, paymentID)
		case o.Status == unpaid:
			o.Status, o.PaymentID, o.PaidAt = deducting, paymentID, time.Now()
		case o.Status == inReview: // a person decides
			o.PaymentID, o.PaidAt = paymentID, time.Now()
		default: // the order was refused or closed, but staff may have revived it since
			o.Status, o.PaymentID, o.PaidAt = releasing, paymentID, time.Now()
		}
		return nil
	})
}

// giveUp closes an order unless it is paid, which may have happened in another tab.
func (s *shop) giveUp(ctx context.Context, orderID string) error {
	return s.update(ctx, orderID, func(o *order) error {
		if o.Status == unpaid {
			o.Status = releasing
		}
		return nil
	})
}

func (s *shop) cancel(ctx context.Context, orderID string) error {
	return s.update(ctx, orderID, func(o *order) error {
		switch o.Status {
		case shipped:
			return fmt.Errorf("%w: the order has shipped", errConflict)
		case unpaid, readyToShip, inReview:
			o.Status = cancelling
		}
		return nil
	})
}

// ship must succeed before the parcel leaves. It succeeds once, and from then on, the order cannot be cancelled.
func (s *shop) ship(ctx context.Context, orderID string) error {
	var outcome status
	err := s.update(ctx, orderID, func(o *order) (err error) {
		if o.Status != readyToShip {
			return fmt.Errorf("%w: the order is %s", errConflict, o.Status)
		}
		o.Status, err = s.checkShipment(ctx, o)
		outcome = o.Status
		return err
	})
	if err == nil && outcome != shipped {
		return fmt.Errorf("%w: the order is %s", errConflict, outcome)
	}
	return err
}

// checkShipment returns shipped if all units are still sold to the order. After a cancellation or a return in the
// console, they may belong to another customer. The read must be current, so it has no MaxAge.
func (s *shop) checkShipment(ctx context.Context, o *order) (status, error) {
	reply, err := s.ledger.GetOrder(ctx, &pb.GetOrderRequest{OrderId: o.ID})
	if err != nil {
		return "", err
	}
	if reply.GetOrder().GetState() == pb.Order_RETURNED {
		return refunding, nil
	}
	sold := soldUnits(reply.GetOrder())
	for _, line := range o.Lines {
		if due := line.Quantity - o.Dropped[line.Sku]; sold[line.Sku] != due {
			o.Problem = fmt.Sprintf("the ledger shows %d of %d %s as sold", sold[line.Sku], due, line.Sku)
			return inReview, nil
		}
	}
	return shipped, nil
}

func soldUnits(inLedger *pb.Order) map[string]int64 {
	sold := map[string]int64{}
	for _, line := range inLedger.GetLines() { // one for each SKU and warehouse
		sold[line.Sku] += line.Deducted - line.Returned
	}
	return sold
}

// approve ends a review. The units that the ledger shows as sold will ship, and the others are dropped.
func (s *shop) approve(ctx context.Context, orderID string) error {
	return s.update(ctx, orderID, func(o *order) error {
		if o.Status != inReview || o.PaymentID == "" {
			return fmt.Errorf("%w: only a paid order in review can be approved", errConflict)
		}
		reply, err := s.ledger.GetOrder(ctx, &pb.GetOrderRequest{OrderId: o.ID})
		if err != nil {
			return err
		}
		if reply.GetOrder().GetState() != pb.Order_DEDUCTED {
			return fmt.Errorf("%w: the order is not sold; deduct it in the console, or cancel it", errConflict)
		}
		if o.Dropped, err = droppedUnits(o.Lines, soldUnits(reply.GetOrder())); err != nil {
			return err
		}
		o.Status, o.Problem = readyToShip, ""
		return nil
	})
}

func droppedUnits(paid []*pb.Line, sold map[string]int64) (map[string]int64, error) {
	dropped := map[string]int64{}
	for _, line := range paid {
		dropped[line.Sku] = line.Quantity
	}
	for sku, quantity := range sold {
		dropped[sku] -= quantity
		if dropped[sku] < 0 {
			return nil, fmt.Errorf("%w: more %s are sold than paid for; return the surplus", errConflict, sku)
		}
		if dropped[sku] == 0 {
			delete(dropped, sku)
		}
	}
	return dropped, nil
}

// update stores a change of an order, and then acts on it. It first completes any interrupted step. Otherwise a
// delayed Deduct could arrive after a Cancel, and reacquire the units.
func (s *shop) update(ctx context.Context, orderID string, change func(*order) error) error {
	defer s.db.lock(orderID)()
	var o order
	if err := s.db.load("orders", orderID, &o); err != nil {
		return err
	}
	if err := s.completeSteps(ctx, &o); err != nil {
		return err
	}
	before := o
	if err := change(&o); err != nil || (o.Status == before.Status && o.PaymentID == before.PaymentID) {
		return err
	}
	if err := s.db.save("orders", o.ID, o); err != nil {
		return err
	}
	return s.completeSteps(ctx, &o)
}
