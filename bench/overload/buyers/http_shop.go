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

// httpShop sends JSON over HTTP/1.1 to one node, without retries. A call that times out closes its connection.
type httpShop struct{ client *http.Client }

func openHTTP() shop {
	return httpShop{&http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 4096, DisableCompression: true}}}
}

func (s httpShop) call(method, order, fields string, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	body := strings.NewReader(`{"order_id":"` + order + `"` + fields + "}")
	request, err := http.NewRequestWithContext(ctx, "POST", "http://"+*targets+"/holdfast.v1.Ledger/"+method, body)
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
	case response.StatusCode == http.StatusTooManyRequests || response.StatusCode >= http.StatusInternalServerError:
		return fmt.Errorf("%s: %s", response.Status, reply)
	}
	return fmt.Errorf("%w: %s", errRefused, reply)
}

func (s httpShop) prepare(lines []line) reservation {
	items := make([]string, len(lines))
	for i, each := range lines {
		items[i] = fmt.Sprintf(`{"sku":"%d","quantity":%d}`, each.Product, each.Quantity)
	}
	fields := `,"lines":[` + strings.Join(items, ",") + "]"
	return func(order string, timeout time.Duration) error { return s.call("Reserve", order, fields, timeout) }
}

func (s httpShop) deduct(order string, timeout time.Duration) error {
	return s.call("Deduct", order, "", timeout)
}
