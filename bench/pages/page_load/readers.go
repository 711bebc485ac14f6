// The same page, from Holdfast and from PostgreSQL.

package main

import (
	"context"

	"github.com/jackc/pgx/v5"
	"google.golang.org/protobuf/types/known/durationpb"

	holdfast "holdfast/client/go"
	"holdfast/client/go/holdfastv1"
)

// All callers share one client, with its default options.
func openHoldfast() (readers []reader, err error) {
	client, err := holdfast.Open(*endpoints, holdfast.Options{})
	if err != nil {
		return nil, err
	}
	for len(readers) < *callers {
		readers = append(readers, func(skus []string) ([]int64, error) {
			request := &holdfastv1.GetAvailabilityRequest{Skus: skus, Pool: "web", Channel: "web"}
			if *maxAge > 0 {
				request.MaxAge = durationpb.New(*maxAge)
			}
			reply, err := client.GetAvailability(context.Background(), request)
			return reply.GetAvailable(), err
		})
	}
	return readers, nil
}

const pageQuery = `select sku, sum(greatest(on_hand - reserved, 0))::bigint from stock
	where sku = any($1) and warehouse = any($2) group by sku`

// Each caller has a connection, on which pgx prepares the query. A generic plan saves planning it for each page.
func openPostgres() (readers []reader, err error) {
	ctx := context.Background()
	for len(readers) < *callers {
		connection, err := pgx.Connect(ctx, *postgres+"?sslmode=disable&plan_cache_mode=force_generic_plan")
		if err != nil {
			return nil, err
		}
		readers = append(readers, func(skus []string) ([]int64, error) {
			rows, err := connection.Query(ctx, pageQuery, skus, poolStores)
			if err != nil {
				return nil, err
			}
			var sku string
			var units int64
			sums := make(map[string]int64, len(skus))
			_, err = pgx.ForEachRow(rows, []any{&sku, &units}, func() error { sums[sku] = units; return nil })
			available := make([]int64, len(skus))
			for i, sku := range skus {
				available[i] = sums[sku]
			}
			return available, err
		})
	}
	return readers, nil
}
