// The products, and the reads behind the listing page and the cart.

package main

import (
	"context"
	"fmt"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"

	holdfast "holdfast/client/go"
	pb "holdfast/client/go/holdfastv1"
)

const pool = "shop" // the warehouses that the shop ships from

var catalog = []string{saleSKU, "SOCKS", "LACES"}

// createStock stands in for an ERP. It leaves existing stock levels as they are.
func (s *shop) createStock(ctx context.Context) error {
	for _, level := range []*pb.SetStockRequest{
		{Sku: saleSKU, Warehouse: saleWarehouse, OnHand: 25},
		{Sku: "SOCKS", Warehouse: 1, OnHand: 60},
		{Sku: "SOCKS", Warehouse: 2, OnHand: 40},
		{Sku: "LACES", Warehouse: 2, OnHand: 1},
	} {
		level.Expected = &pb.SetStockRequest_ExpectedVersion{ExpectedVersion: 0}
		_, err := holdfast.Check(s.ledger.SetStock(ctx, level))
		if err != nil && holdfast.VerdictOf(err) != pb.Verdict_ALREADY_EXISTS {
			return err
		}
	}
	_, err := holdfast.Check(s.ledger.PutPool(ctx, &pb.PutPoolRequest{Pool: pool, Warehouses: []uint32{1, 2}}))
	return err
}

// available returns one number for each SKU of the catalog. With MaxAge, any node can answer.
func (s *shop) available(ctx context.Context, channel string) ([]int64, error) {
	reply, err := s.ledger.GetAvailability(ctx, &pb.GetAvailabilityRequest{
		Skus:    catalog,
		Pool:    pool,
		Channel: channel,
		MaxAge:  durationpb.New(time.Second),
	})
	return reply.GetAvailable(), err
}

// checkCart returns why the cart cannot be ordered now, or "" if it can. It holds nothing.
func (s *shop) checkCart(ctx context.Context, cart *order) (string, error) {
	reply, err := s.ledger.CheckStock(ctx, &pb.CheckStockRequest{
		Lines:          cart.Lines,
		Pool:           pool,
		SplitLines:     true,
		Channel:        cart.Channel,
		PurchaseLimits: s.currentSale().limits(cart),
	})
	return describe(reply), err
}

func describe(check *pb.CheckStockResponse) string {
	isLimited := map[string]bool{}
	for _, line := range check.GetFailedLines() {
		isLimited[line.Sku] = isLimited[line.Sku] || line.Reason == pb.Verdict_LIMIT_EXCEEDED
	}
	var problems []string
	for _, shortage := range check.GetShortages() {
		format := "only %d %s left"
		if isLimited[shortage.Sku] {
			format = "your limit allows %d more %s"
		}
		problems = append(problems, fmt.Sprintf(format, shortage.Available, shortage.Sku))
	}
	if len(problems) == 0 && len(isLimited) > 0 {
		return "not enough stock" // the lines fail only together
	}
	return strings.Join(problems, ", ")
}
