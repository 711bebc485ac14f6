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

func openGo(token string) goShop {
	var options holdfast.Options
	if token != "" {
		options.Token = holdfast.Token(token)
	}
	client, err := holdfast.Open(*endpoints, options)
	must(err)
	return goShop{client}
}

func checkVerdict(result *holdfastv1.CommandResult, err error) error {
	if err == nil && result.Verdict != holdfastv1.Verdict_OK {
		return fmt.Errorf("%w: %s", errRefused, result.Message)
	}
	return err
}

func (s goShop) prepare(lines []line) reservation {
	messages := make([]*holdfastv1.Line, len(lines))
	for i, each := range lines {
		messages[i] = &holdfastv1.Line{Sku: strconv.Itoa(each.Product), Quantity: int64(each.Quantity)}
	}
	return func(order string, timeout time.Duration) error {
		ctx, cancel := context.WithTimeout(context.Background(), timeout)
		defer cancel()
		return checkVerdict(s.client.Reserve(ctx, &holdfastv1.ReserveRequest{OrderId: order, Lines: messages}))
	}
}

func (s goShop) deduct(order string, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	return checkVerdict(s.client.Deduct(ctx, &holdfastv1.DeductRequest{OrderId: order}))
}
