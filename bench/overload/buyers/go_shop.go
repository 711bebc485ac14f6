package main

import (
	"context"
	"fmt"
	"strconv"
	"time"

	holdfast "holdfast/client/go"
	"holdfast/client/go/holdfastv1"
)

// goShop calls the nodes through the Go library, with its default options.
type goShop struct{ client *holdfast.Client }

func openGo() shop {
	client, err := holdfast.Open(*endpoints, holdfast.Options{})
	must(err)
	return goShop{client}
}

func checkVerdict(result *holdfastv1.CommandResult, err error) error {
	if err == nil && result.Verdict != holdfastv1.Verdict_OK {
		return fmt.Errorf("%w: %s", errRefused, result.Message)
	}
	return err
}

func (s goShop) reserve(order string, lines []line, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	request := &holdfastv1.ReserveRequest{OrderId: order}
	for _, each := range lines {
		request.Lines = append(request.Lines, &holdfastv1.Line{Sku: strconv.Itoa(each.Product), Quantity: int64(each.Quantity)})
	}
	return checkVerdict(s.client.Reserve(ctx, request))
}

func (s goShop) deduct(order string, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	return checkVerdict(s.client.Deduct(ctx, &holdfastv1.DeductRequest{OrderId: order}))
}
