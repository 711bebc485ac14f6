package main

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	holdfast "holdfast/client/go"
	"holdfast/client/go/holdfasttest"
)

func TestARepeatedRefundRestocksOnce(t *testing.T) {
	ledger := holdfasttest.NewClient(t)
	if _, err := holdfast.Check(ledger.SetOnHand(context.Background(), "TEAPOT", 1, 10, nil)); err != nil {
		t.Fatal(err)
	}
	send := func(method, path, body string) string {
		response := httptest.NewRecorder()
		shop{ledger}.ServeHTTP(response, httptest.NewRequest(method, path, strings.NewReader(body)))
		if response.Code != http.StatusOK {
			t.Fatalf("%s %s: %d %s", method, path, response.Code, response.Body)
		}
		return response.Body.String()
	}
	send("PUT", "/orders/order-1", `{"lines": [{"sku": "TEAPOT", "quantity": 3}]}`)
	send("POST", "/orders/order-1/pay", "")
	event := `{"id": "evt_1", "order_id": "order-1", "lines": [{"sku": "TEAPOT", "quantity": 1}]}`
	send("POST", "/webhooks/refund", event)
	send("POST", "/webhooks/refund", event)
	if stock := send("GET", "/stock/TEAPOT", ""); !strings.Contains(stock, `"available":8,`) {
		t.Errorf("expected 8 teapots: %s", stock)
	}
}
