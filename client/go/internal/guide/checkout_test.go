package shop

import (
	"context"
	"strings"
	"testing"
	"time"

	holdfast "holdfast/client/go"
	"holdfast/client/go/holdfasttest"
	pb "holdfast/client/go/holdfastv1"
)

func TestCheckoutGuide(t *testing.T) {
	ctx, ledger, now := context.Background(), holdfasttest.NewClient(t), time.Now()
	must := func(result *pb.CommandResult, err error) {
		t.Helper()
		if _, err := holdfast.Check(result, err); err != nil {
			t.Fatal(err)
		}
	}
	begin := func(order, want string) {
		t.Helper()
		got, err := BeginCheckout(ctx, ledger, order, []*pb.Line{{Sku: "TEAPOT", Quantity: 1}})
		if err != nil || !strings.HasPrefix(got, want) {
			t.Fatalf("%s: got %q, %v; want %q", order, got, err, want)
		}
	}
	pay := func(order string, created time.Time, want string) {
		t.Helper()
		for _, delivery := range []string{"first", "duplicate"} {
			if got, err := OnPayment(ctx, ledger, order, order, created); err != nil || got != want {
				t.Fatalf("%s, %s delivery: got %q, %v; want %q", order, delivery, got, err, want)
			}
		}
	}

	must(ledger.SetOnHand(ctx, "TEAPOT", 1, 1, nil))
	for _, order := range []string{"late", "too-late"} {
		begin(order, "go to payment")
		begin(order, "go to payment")
		begin("rival", "cannot order")
		if err := GiveUp(ctx, ledger, order); err != nil {
			t.Fatal(err)
		}
		begin(order, "start a new order")
	}
	pay("late", now, "ship")
	pay("too-late", now, "refund")
	if err := GiveUp(ctx, ledger, "late"); holdfast.VerdictOf(err) != pb.Verdict_ORDER_DEDUCTED {
		t.Fatalf("giving up a paid order: %v", err)
	}

	// The teapot is available again, but neither duplicate may ship it.
	must(ledger.Cancel(ctx, &pb.CancelRequest{OrderId: "late"}))
	pay("late", now, "refund")
	pay("too-late", now, "refund")

	begin("old", "go to payment")
	pay("old", now.Add(-48*time.Hour), "review")
	pay("unknown", now, "review")

	ledger.Close()
	if got, err := OnPayment(ctx, ledger, "old", "new-event", now); err == nil {
		t.Fatalf("decided %q without a verdict", got)
	}
}
