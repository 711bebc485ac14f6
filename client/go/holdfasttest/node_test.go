package holdfasttest

import (
	"context"
	"os"
	"strings"
	"testing"

	holdfast "holdfast/client/go"
	"holdfast/client/go/holdfastv1"
)

func TestEachNodeIsEmptyAndLeavesNothing(t *testing.T) {
	directory := t.TempDir()
	t.Setenv("TMPDIR", directory)
	t.Run("two nodes", func(t *testing.T) {
		ctx, first, second := context.Background(), NewClient(t), NewClient(t)
		if _, err := holdfast.Check(first.SetOnHand(ctx, "TEAPOT", 0, 3, nil)); err != nil {
			t.Fatal(err)
		}
		_, err := holdfast.Check(second.GetStock(ctx, &holdfastv1.GetStockRequest{Sku: "TEAPOT"}))
		if holdfast.VerdictOf(err) != holdfastv1.Verdict_SKU_NOT_FOUND {
			t.Errorf("the second node has teapots: %v", err)
		}
		if data, err := os.ReadDir(directory); err != nil || len(data) != 2 {
			t.Errorf("%v, %v", data, err)
		}
	})
	if left, err := os.ReadDir(directory); err != nil || len(left) != 0 {
		t.Errorf("%v, %v", left, err)
	}
}

func TestAFailedStartIsReported(t *testing.T) {
	if _, err := Start("--no-such-option"); err == nil || !strings.Contains(err.Error(), "ended before it was ready (exit status") {
		t.Errorf("%v", err)
	}
	t.Setenv("HOLDFASTD", "")
	t.Setenv("PATH", t.TempDir())
	if _, err := Start(); err == nil || !strings.Contains(err.Error(), "set HOLDFASTD") {
		t.Errorf("%v", err)
	}
}
