package main

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"
)

// An httpAPI has the paths and field names of a node or of a gateway.
type httpAPI struct{ reserve, deduct, order, lines, sku string }

var (
	ledgerJSON  = httpAPI{ledgerAPI.reserve, ledgerAPI.deduct, "order_id", "lines", "sku"}
	gatewayJSON = httpAPI{gatewayAPI.reserve, gatewayAPI.deduct, "lock_key", "items", "product_id"}
)

// httpShop sends JSON over HTTP/1.1 to one server, without retries. A call that times out closes its connection.
type httpShop struct {
	api    httpAPI
	client *http.Client
}

func openHTTP(api httpAPI) shop {
	return httpShop{api, &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 4096, DisableCompression: true}}}
}

func (s httpShop) call(path, order, fields string, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	body := strings.NewReader(`{"` + s.api.order + `":"` + order + `"` + fields + "}")
	request, err := http.NewRequestWithContext(ctx, "POST", "http://"+*targets+path, body)
	must(err)
	request.Header.Set("Content-Type", "application/json")
	if *httpMargin >= 0 {
		request.Header.Set("Connect-Timeout-Ms", strconv.FormatInt((timeout-*httpMargin).Milliseconds(), 10))
	}
	response, err := s.client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	reply, err := io.ReadAll(response.Body)
	switch {
	case err != nil || response.StatusCode == http.StatusOK:
		return err
	case response.StatusCode == http.StatusTooManyRequests:
		return errShed
	case response.StatusCode >= http.StatusInternalServerError:
		return fmt.Errorf("%s: %s", response.Status, reply)
	}
	return fmt.Errorf("%w: %s", errRefused, reply)
}

func (s httpShop) prepare(lines []line) reservation {
	items := make([]string, len(lines))
	for i, each := range lines {
		items[i] = fmt.Sprintf(`{"%s":"%d","quantity":%d}`, s.api.sku, each.Product, each.Quantity)
	}
	fields := `,"` + s.api.lines + `":[` + strings.Join(items, ",") + "]"
	return func(order string, timeout time.Duration) error { return s.call(s.api.reserve, order, fields, timeout) }
}

func (s httpShop) deduct(order string, timeout time.Duration) error {
	return s.call(s.api.deduct, order, "", timeout)
}
