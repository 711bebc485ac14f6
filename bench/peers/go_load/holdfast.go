package main

import (
	"context"
	"fmt"

	"google.golang.org/protobuf/types/known/durationpb"

	holdfast "holdfast/client/go"
	"holdfast/client/go/holdfastv1"
)

type holdfastShop struct{ client *holdfast.Client }

// All callers share one client, with its default options.
func openHoldfast(callers int) ([]shop, error) {
	client, err := holdfast.Open(*endpoints, holdfast.Options{})
	if err != nil {
		return nil, err
	}
	shops := make([]shop, callers)
	for i := range shops {
		shops[i] = holdfastShop{client}
	}
	return shops, nil
}

func granted(result *holdfastv1.CommandResult, err error) error {
	if err == nil && result.Verdict != holdfastv1.Verdict_OK {
		return fmt.Errorf("%v: %s", result.Verdict, result.Message)
	}
	return err
}

func (s holdfastShop) reserve(order string, skus []string) error {
	request := &holdfastv1.ReserveRequest{OrderId: order, Ttl: durationpb.New(*ttl)}
	for _, sku := range skus {
		request.Lines = append(request.Lines, &holdfastv1.Line{Sku: sku, Quantity: 1})
	}
	return granted(s.client.Reserve(context.Background(), request))
}

func (s holdfastShop) read(sku string) error {
	reply, err := s.client.GetStock(context.Background(), &holdfastv1.GetStockRequest{Sku: sku})
	if err == nil && reply.Stock == nil {
		return fmt.Errorf("%s has no stock level", sku)
	}
	return err
}

func (s holdfastShop) deduct(order string) error {
	return granted(s.client.Deduct(context.Background(), &holdfastv1.DeductRequest{OrderId: order, Reacquire: true}))
}

func (s holdfastShop) release(order string) error {
	return granted(s.client.Release(context.Background(), &holdfastv1.ReleaseRequest{OrderId: order}))
}
