// The pages, their forms, and the payment webhook.

package main

import (
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"html/template"
	"io/fs"
	"log"
	"net/http"
	"strconv"

	holdfast "holdfast/client/go"
	pb "holdfast/client/go/holdfastv1"
)

var (
	errBadRequest = errors.New("bad request")
	errConflict   = errors.New("conflict")

	//go:embed pages.html
	templates string
	pages     = template.Must(template.New("").Parse(templates))
)

func (s *shop) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch err := s.route(w, r); {
	case errors.Is(err, errBadRequest):
		http.Error(w, err.Error(), http.StatusBadRequest)
	case errors.Is(err, errConflict):
		http.Error(w, err.Error(), http.StatusConflict)
	case errors.Is(err, fs.ErrNotExist):
		http.NotFound(w, r)
	case err != nil: // the payment provider also tries again
		log.Printf("%s %s: %v", r.Method, r.URL, err)
		http.Error(w, "The shop is unavailable. Please try again.", http.StatusServiceUnavailable)
	}
}

func (s *shop) route(w http.ResponseWriter, r *http.Request) (err error) {
	ctx, id := r.Context(), r.URL.Query().Get("id")
	nextPage := "/order?id=" + id
	switch r.Method + " " + r.URL.Path {
	case "GET /":
		return s.listingPage(w, r)
	case "GET /cart":
		return s.cartPage(w, r)
	case "GET /order":
		return s.orderPage(w, id)
	case "POST /webhooks/payment":
		return s.paymentWebhook(r)
	case "POST /order":
		var cart *order
		if cart, err = s.readCart(r, id); err == nil {
			err = s.checkOut(ctx, cart)
		}
	case "POST /order/give-up":
		err = s.giveUp(ctx, id)
	case "POST /order/cancel":
		err = s.cancel(ctx, id)
	case "POST /order/ship":
		err = s.ship(ctx, id)
	case "POST /order/approve":
		err = s.approve(ctx, id)
	case "POST /sale/open":
		nextPage, err = "/", s.setPhase(open)
	case "POST /sale/close":
		nextPage, err = "/", s.closeSale(ctx)
	default:
		err = fs.ErrNotExist
	}
	if err == nil {
		http.Redirect(w, r, nextPage, http.StatusSeeOther)
	}
	return err
}

func (s *shop) listingPage(w http.ResponseWriter, r *http.Request) error {
	sale := s.currentSale()
	available, err := s.available(r.Context(), sale.channel())
	if err != nil {
		return err
	}
	return pages.ExecuteTemplate(w, "listing", map[string]any{
		"SKUs": catalog, "Available": available, "Phase": sale.Phase, "SaleSKU": saleSKU, "Limit": perCustomer,
	})
}

// cartPage chooses the order's id, so that a form that is submitted twice creates one order.
func (s *shop) cartPage(w http.ResponseWriter, r *http.Request) error {
	cart, err := s.readCart(r, holdfast.NewRequestID())
	if err != nil {
		return err
	}
	if cart.Problem, err = s.checkCart(r.Context(), cart); err != nil {
		return err
	}
	return pages.ExecuteTemplate(w, "cart", cart)
}

func (s *shop) orderPage(w http.ResponseWriter, id string) error {
	var o order
	if err := s.db.load("orders", id, &o); err != nil {
		return err
	}
	return pages.ExecuteTemplate(w, "order", o)
}

// paymentWebhook trusts its caller. A real shop first verifies the provider's signature.
func (s *shop) paymentWebhook(r *http.Request) error {
	var event struct {
		OrderID   string `json:"order_id"`
		PaymentID string `json:"payment_id"`
	}
	if err := json.NewDecoder(r.Body).Decode(&event); err != nil {
		return fmt.Errorf("%w: %v", errBadRequest, err)
	}
	if err := checkID(event.PaymentID); err != nil {
		return err
	}
	return s.recordPayment(r.Context(), event.OrderID, event.PaymentID)
}

// readCart reads a form such as customer=ann&SOCKS=2. A real shop takes the customer from the login session.
func (s *shop) readCart(r *http.Request, id string) (*order, error) {
	cart := &order{ID: id, Customer: r.FormValue("customer"), Channel: s.currentSale().channel()}
	for _, sku := range catalog {
		text := r.FormValue(sku)
		quantity, err := strconv.ParseUint(text, 10, 16)
		if err != nil && text != "" {
			return nil, fmt.Errorf("%w: the quantity of %s must be 0 to 65535", errBadRequest, sku)
		}
		if quantity > 0 {
			cart.Lines = append(cart.Lines, &pb.Line{Sku: sku, Quantity: int64(quantity)})
		}
	}
	if cart.Customer == "" || len(cart.Lines) == 0 {
		return nil, fmt.Errorf("%w: enter your name and at least one quantity", errBadRequest)
	}
	return cart, nil
}
