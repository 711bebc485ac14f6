package shop

import (
	"sync"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"shop/inventory"
)

// Callers that take at once: each call counts, though all are equal.
func TestInventoryConsistency(t *testing.T) {
	const initial, callers, count = 100, 5, 10
	ctx, client := newInventoryClient(t)
	product := newProduct()
	setStock(ctx, t, client, product, initial)

	errors := make([]error, callers)
	var group sync.WaitGroup
	for i := range errors {
		group.Add(1)
		go func(i int) {
			defer group.Done()
			_, errors[i] = client.DecrementStock(ctx, &inventory.DecrementStockRequest{ProductId: product, Count: count})
		}(i)
	}
	group.Wait()
	for i, err := range errors {
		if err != nil {
			t.Errorf("caller %d: %v", i, err)
		}
	}
	expectStock(ctx, t, client, product, stock{total: initial - callers*count, available: initial - callers*count})
}

// More callers than there are units: nobody gets what is not there.
func TestNothingIsOversold(t *testing.T) {
	const initial, callers = 20, 50
	ctx, client := newInventoryClient(t)
	product := newProduct()
	setStock(ctx, t, client, product, initial)

	codesSeen := make([]codes.Code, callers)
	var group sync.WaitGroup
	for i := range codesSeen {
		group.Add(1)
		go func(i int) {
			defer group.Done()
			_, err := client.DecrementStock(ctx, &inventory.DecrementStockRequest{ProductId: product, Count: 1})
			codesSeen[i] = status.Code(err)
		}(i)
	}
	group.Wait()
	counts := map[codes.Code]int{}
	for _, code := range codesSeen {
		counts[code]++
	}
	if counts[codes.OK] != initial || counts[codes.FailedPrecondition] != callers-initial {
		t.Errorf("%d units, %d callers: %v", initial, callers, counts)
	}
	expectStock(ctx, t, client, product, stock{})
}
