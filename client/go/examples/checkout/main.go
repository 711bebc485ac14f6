// Command checkout is an HTTP checkout service. It keeps no state of its own, and every request is safe to repeat.
//
// It does not authorize shipping, because a repeated payment is OK too. A shop stores the first answer to each order's
// payment, and checks the order before dispatch, as examples/shop does.
//
//	HOLDFAST_ENDPOINTS=127.0.0.1:7070 PORT=8080 go run .
//	curl -X PUT localhost:8080/orders/order-1 --json '{"lines": [{"sku": "TEAPOT", "quantity": 2}]}'
//	curl -X POST localhost:8080/orders/order-1/pay
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"

	holdfast "holdfast/client/go"
	"holdfast/client/go/holdfastv1"
)

var errBadRequest = errors.New("bad request")

type shop struct {
	ledger *holdfast.Client
}

type cart struct {
	Lines []*holdfastv1.Line `json:"lines"`
}

// refundEvent is what the payment provider sends. A real service verifies its signature first.
type refundEvent struct {
	ID       string             `json:"id"`
	OrderID  string             `json:"order_id"`
	Lines    []*holdfastv1.Line `json:"lines"`
	Metadata map[string]any     `json:"metadata"`
}

func (s shop) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	ctx := r.Context()
	path := strings.Split(strings.TrimPrefix(r.URL.Path, "/"), "/")
	is := func(method, collection string, length int) bool {
		return r.Method == method && path[0] == collection && len(path) == length
	}
	var err error
	status, body := http.StatusOK, map[string]any{"verdict": "OK"}
	switch {
	case is("GET", "stock", 2):
		body, err = s.stock(ctx, path[1])
	case is("PUT", "orders", 2):
		err = s.hold(ctx, path[1], r.Body)
	case is("POST", "orders", 3) && path[2] == "pay":
		var outcome string
		if outcome, err = s.sell(ctx, path[1]); outcome != "sold" {
			status, body = http.StatusConflict, map[string]any{"action": outcome}
		}
	case is("POST", "orders", 3) && path[2] == "cancel":
		request := &holdfastv1.ReleaseRequest{OrderId: path[1], UnlessConfirmed: true}
		_, err = holdfast.Check(s.ledger.ReleaseAll(ctx, request))
	case is("POST", "webhooks", 2) && path[1] == "refund":
		err = s.refund(ctx, r.Body)
	default:
		http.NotFound(w, r)
		return
	}
	respond(w, status, body, err)
}

func (s shop) stock(ctx context.Context, sku string) (map[string]any, error) {
	// Without Check, an unknown SKU would look sold out.
	reply, err := holdfast.Check(s.ledger.GetStock(ctx, &holdfastv1.GetStockRequest{Sku: sku}))
	if err != nil {
		return nil, err
	}
	return map[string]any{"sku": sku, "available": reply.Stock.Available}, nil
}

func (s shop) hold(ctx context.Context, orderID string, body io.Reader) error {
	var order cart
	if err := decode(body, &order); err != nil {
		return err
	}
	request := &holdfastv1.ReserveRequest{OrderId: orderID, Lines: order.Lines, Ttl: durationpb.New(15 * time.Minute)}
	_, err := holdfast.Check(s.ledger.Reserve(ctx, request))
	return err
}

// sell sells a paid order, even if its hold has ended. It returns "sold", "refund" or "review".
func (s shop) sell(ctx context.Context, orderID string) (string, error) {
	// The request id makes a refusal final for one day. After that, a repeat could sell a refunded order.
	request := &holdfastv1.DeductRequest{OrderId: orderID, Reacquire: true, RequestId: "payment:" + orderID}
	result, err := s.ledger.DeductAll(ctx, request)
	if err != nil {
		return "", err // never refund here: the sale may have succeeded
	}
	// A replayed result can have an old OrderState, so read the order.
	reply, err := holdfast.Check(s.ledger.GetOrder(ctx, &holdfastv1.GetOrderRequest{OrderId: orderID}))
	if err != nil {
		return "", err
	}
	switch state := reply.Order.State; result.Verdict {
	case holdfastv1.Verdict_OK:
		if state == holdfastv1.Order_DEDUCTED {
			return "sold", nil
		}
		if state == holdfastv1.Order_RETURNED { // sold, and cancelled since
			return "refund", nil
		}
	case holdfastv1.Verdict_INSUFFICIENT_STOCK, holdfastv1.Verdict_LIMIT_EXCEEDED,
		holdfastv1.Verdict_SKU_NOT_FOUND, holdfastv1.Verdict_WAREHOUSE_DISABLED:
		if state == holdfastv1.Order_EXPIRED || state == holdfastv1.Order_RELEASED {
			return "refund", nil
		}
	}
	return "review", nil
}

// refund returns the refunded lines to stock once, however often and however late the event is delivered.
func (s shop) refund(ctx context.Context, body io.Reader) error {
	var event refundEvent
	if err := decode(body, &event); err != nil {
		return err
	}
	if event.ID == "" {
		return fmt.Errorf("%w: the event needs an id", errBadRequest)
	}
	if event.Metadata["restock"] == "no" {
		return nil // the shop made this refund for units that are already back in stock
	}
	request := &holdfastv1.ReturnOrderRequest{OrderId: event.OrderID, Lines: event.Lines, RequestId: "refund:" + event.ID}
	_, err := holdfast.Check(s.ledger.ReturnOrderLines(ctx, request))
	return err
}

func decode(body io.Reader, value any) error {
	if err := json.NewDecoder(io.LimitReader(body, 1<<20)).Decode(value); err != nil {
		return fmt.Errorf("%w: %v", errBadRequest, err)
	}
	return nil
}

// respond sends the status and the body, unless there is an error.
func respond(w http.ResponseWriter, status int, body map[string]any, err error) {
	var refusal *holdfast.VerdictError
	switch {
	case errors.As(err, &refusal):
		status, body = http.StatusConflict, map[string]any{"verdict": refusal.Verdict.String()}
		if strings.HasSuffix(refusal.Verdict.String(), "_NOT_FOUND") {
			status = http.StatusNotFound
		}
	case errors.Is(err, errBadRequest), errors.Is(err, holdfast.ErrInvalid):
		status, body = http.StatusBadRequest, map[string]any{"error": err.Error()}
	case err != nil: // the caller repeats its request, which is safe even if the outcome is unknown
		status, body = http.StatusServiceUnavailable, map[string]any{"error": err.Error()}
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	if err := json.NewEncoder(w).Encode(body); err != nil {
		log.Print(err)
	}
}

func setting(name, fallback string) string {
	if value := os.Getenv(name); value != "" {
		return value
	}
	return fallback
}

func main() {
	ledger, err := holdfast.Open(setting("HOLDFAST_ENDPOINTS", "127.0.0.1:7070"), holdfast.Options{})
	if err != nil {
		log.Fatal(err)
	}
	listener, err := net.Listen("tcp", "127.0.0.1:"+setting("PORT", "8080"))
	if err != nil {
		log.Fatal(err)
	}
	fmt.Printf("listening on http://%s\n", listener.Addr())
	server := http.Server{Handler: shop{ledger}, ReadTimeout: 10 * time.Second}
	log.Fatal(server.Serve(listener))
}
