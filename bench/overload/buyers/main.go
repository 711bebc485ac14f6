// Buyers measures a cluster's capacity, and then sends orders at a multiple of it without waiting for replies.
// bench/overload/run starts it, and reads the figures that it prints as JSON.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"holdfast/client/go/holdfastv1"
)

const (
	closedLoopCallers = 256
	capacityTime      = 4 * time.Second
	patience          = time.Minute
	paymentsPerSecond = 20
)

var (
	endpoints = flag.String("endpoints", "", "addresses of the nodes")
	gateway   = flag.String("gateway", "", "address of the gateway")
	route     = flag.String("route", "go", "go, c or gateway")
	file      = flag.String("orders", "", "JSON file with a list of lines for each order")
	load      = flag.Float64("load", 1, "offered load, relative to capacity")
	deadline  = flag.Duration("deadline", time.Second, "timeout of each call")
	duration  = flag.Duration("duration", 10*time.Second, "length of the sale")
)

// errRefused is a refusal by the ledger. It ends the run, because there is stock for every order.
var errRefused = errors.New("refused")

type line struct{ Product, Quantity int }

// A shop is one client. Any error other than errRefused means that the call got no answer from the ledger.
type shop interface {
	reserve(order string, lines []line, timeout time.Duration) error
	deduct(order string, timeout time.Duration) error
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func isAnswered(err error) bool {
	if errors.Is(err, errRefused) {
		log.Fatal(err)
	}
	return err == nil
}

// closedLoop calls step with 0, 1, 2 and so on, from many callers that each stop when it returns false.
func closedLoop(step func(i int) bool) {
	var next atomic.Int64
	var group sync.WaitGroup
	for i := 0; i < closedLoopCallers; i++ {
		group.Add(1)
		go func() {
			defer group.Done()
			for step(int(next.Add(1) - 1)) {
			}
		}()
	}
	group.Wait()
}

// openLoop spreads count calls evenly over the sale, and waits for them. It returns the mean delay of their starts.
func openLoop(count int, call func(i int)) time.Duration {
	var group sync.WaitGroup
	var delay atomic.Int64
	start := time.Now()
	for i := 0; i < count; i++ {
		due := start.Add(*duration * time.Duration(i) / time.Duration(count))
		time.Sleep(time.Until(due))
		group.Add(1)
		go func(i int) {
			defer group.Done()
			delay.Add(int64(time.Since(due)))
			call(i)
		}(i)
	}
	group.Wait()
	return time.Duration(delay.Load() / int64(count))
}

// measureCapacity returns the orders per second of callers that wait for each reply. It places at least minimum orders.
func measureCapacity(buyer shop, orders [][]line, minimum int) float64 {
	var count atomic.Int64
	start := time.Now()
	closedLoop(func(i int) bool {
		must(buyer.reserve(fmt.Sprint("early-", i), orders[i%len(orders)], patience))
		count.Add(1)
		return i < minimum || time.Since(start) < capacityTime
	})
	return float64(count.Load()) / time.Since(start).Seconds()
}

// countHolds looks up every order of the sale. An answered order that is missing ends the run.
func countHolds(answered []bool) (all, unanswered int64) {
	client := openGo().(goShop).client
	closedLoop(func(i int) bool {
		if i >= len(answered) {
			return false
		}
		reply, err := client.GetOrder(context.Background(), &holdfastv1.GetOrderRequest{OrderId: fmt.Sprint("sale-", i)})
		must(err)
		if reply.Order != nil {
			atomic.AddInt64(&all, 1)
			if !answered[i] {
				atomic.AddInt64(&unanswered, 1)
			}
		} else if answered[i] {
			log.Fatalf("order sale-%d was acknowledged, but does not exist", i)
		}
		return true
	})
	return all, unanswered
}

func main() {
	flag.Parse()
	open := map[string]func() shop{"go": openGo, "c": openC, "gateway": openGateway}[*route]
	if open == nil {
		log.Fatalf("unknown route %q; use go, c or gateway", *route)
	}
	text, err := os.ReadFile(*file)
	must(err)
	var orders [][]line
	must(json.Unmarshal(text, &orders))
	buyer, payer := open(), open()
	payments := int(paymentsPerSecond * duration.Seconds())
	capacity := measureCapacity(buyer, orders, payments)

	var paid, finalSuccesses atomic.Int64
	paying := make(chan time.Duration)
	go func() {
		paying <- openLoop(payments, func(i int) {
			if isAnswered(payer.deduct(fmt.Sprint("early-", i), *deadline)) {
				paid.Add(1)
			}
		})
	}()
	answered := make([]bool, 1+int(*load*capacity*duration.Seconds()))
	start := time.Now()
	delay := openLoop(len(answered), func(i int) {
		answered[i] = isAnswered(buyer.reserve(fmt.Sprint("sale-", i), orders[i%len(orders)], *deadline))
		if at := time.Since(start); answered[i] && at >= *duration/2 && at < *duration {
			finalSuccesses.Add(1)
		}
	})
	<-paying
	holds, unanswered := countHolds(answered)
	must(json.NewEncoder(os.Stdout).Encode(map[string]float64{
		"capacity":         capacity,
		"successes":        float64(finalSuccesses.Load()) / (duration.Seconds() / 2) / capacity,
		"unanswered_holds": float64(unanswered) / float64(holds),
		"payments":         float64(paid.Load()) / float64(payments),
		"delay_ms":         delay.Seconds() * 1000,
	}))
}
