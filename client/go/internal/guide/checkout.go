// Package shop is the Go code of docs/guides/checkout.md.
package shop

import (
	"context"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/timestamppb"
	holdfast "holdfast/client/go"
	pb "holdfast/client/go/holdfastv1"
)

func Connect() (*holdfast.Client, error) {
	return holdfast.Open("127.0.0.1:7070,127.0.0.1:7071,127.0.0.1:7072", holdfast.Options{})
}

// BeginCheckout takes lines such as {Sku: "TEAPOT", Quantity: 2}.
func BeginCheckout(ctx context.Context, ledger *holdfast.Client, orderID string, lines []*pb.Line) (string, error) {
	request := &pb.ReserveRequest{OrderId: orderID, Lines: lines, Ttl: durationpb.New(15 * time.Minute)}
	result, err := ledger.Reserve(ctx, request)
	if err != nil {
		return "", err // try again with the same order id
	}
	switch result.Verdict {
	case pb.Verdict_OK:
		return "go to payment", nil
	case pb.Verdict_ORDER_RELEASED, pb.Verdict_ORDER_EXPIRED:
		return "start a new order", nil
	}
	return "cannot order: " + result.Message, nil // see result.FailedLines
}

func OnPayment(ctx context.Context, ledger *holdfast.Client, orderID, eventID string, created time.Time) (string, error) {
	result, err := ledger.DeductAll(ctx, &pb.DeductRequest{
		OrderId:     orderID,
		Reacquire:   true,
		RequestId:   "payment-" + eventID,
		RequestedAt: timestamppb.New(created),
	})
	if err != nil {
		return "", err // respond with 500; alert on holdfast.ErrInvalid
	}
	switch state := result.OrderState; result.Verdict {
	case pb.Verdict_OK:
		if state == pb.Order_DEDUCTED {
			return "ship", nil
		}
		if state == pb.Order_RETURNED {
			return "refund", nil
		}
	case pb.Verdict_INSUFFICIENT_STOCK, pb.Verdict_LIMIT_EXCEEDED, pb.Verdict_SKU_NOT_FOUND, pb.Verdict_WAREHOUSE_DISABLED:
		if state == pb.Order_EXPIRED || state == pb.Order_RELEASED {
			return "refund", nil
		}
	}
	return "review", nil
}

func GiveUp(ctx context.Context, ledger *holdfast.Client, orderID string) error {
	// Check turns a refusal, such as ORDER_DEDUCTED, into an error.
	_, err := holdfast.Check(ledger.ReleaseAll(ctx, &pb.ReleaseRequest{OrderId: orderID}))
	return err
}
