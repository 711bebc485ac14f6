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
	"math"
	"math/rand"
	"os"
	"runtime/debug"
	"strings"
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
	endpoints  = flag.String("endpoints", "", "addresses of the nodes")
	targets    = flag.String("targets", "", "addresses that the clients without a library call")
	clientKind = flag.String("client", "go", "go, c, grpc, gateway, http or http-gateway")
	file       = flag.String("orders", "", "JSON file with a list of lines for each order")
	load       = flag.Float64("load", 1, "offered load, relative to capacity")
	deadline   = flag.Duration("deadline", time.Second, "timeout of each call")
	jitter     = flag.Duration("jitter", 0, "each timeout is up to this much shorter")
	duration   = flag.Duration("duration", 10*time.Second, "length of the sale")
	httpMargin = flag.Duration("http-margin", -1, "if not negative, send the timeout less this in Connect-Timeout-Ms")
	inFlight   = flag.Int64("in-flight", 0, "if not 0, turn buyers away while this many reservations are in flight")
	addresses  = flag.Int("addresses", 1, "number of loopback addresses from which gRPC calls come")
	hasTokens  = flag.Bool("tokens", false, "use the files buyer.token and payer.token")
)

// errRefused is a refusal by the ledger. It ends the run, because there is stock for every order.
var errRefused = errors.New("refused")

// errShed is a server's promise that it has not executed the call.
var errShed = errors.New("shed")

type line struct{ Product, Quantity int }

// A reservation reserves lines that were prepared in advance, which spares the generator's core during the sale.
type reservation func(order string, timeout time.Duration) error

// A shop is one client. Any error other than errRefused means that the call got no answer from the ledger.
type shop interface {
	prepare(lines []line) reservation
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
	for range closedLoopCallers {
		group.Go(func() {
			for step(int(next.Add(1) - 1)) {
			}
		})
	}
	group.Wait()
}

// openLoop spreads count calls evenly over the sale, and waits for them. It returns the mean delay of their starts.
func openLoop(count int, call func(i int)) time.Duration {
	var group sync.WaitGroup
	var delay atomic.Int64
	start := time.Now()
	for i := range count {
		due := start.Add(*duration * time.Duration(i) / time.Duration(count))
		time.Sleep(time.Until(due))
		group.Go(func() {
			delay.Add(int64(time.Since(due)))
			call(i)
		})
	}
	group.Wait()
	return time.Duration(delay.Load() / int64(count))
}

// measureCapacity returns the orders per second of callers that wait for each reply. It places at least minimum orders.
func measureCapacity(orders []reservation, minimum int) float64 {
	var count atomic.Int64
	start := time.Now()
	closedLoop(func(i int) bool {
		must(orders[i%len(orders)](fmt.Sprint("early-", i), patience))
		count.Add(1)
		return i < minimum || time.Since(start) < capacityTime
	})
	return float64(count.Load()) / time.Since(start).Seconds()
}

// countHolds looks up every order of the sale, and counts those of its second half. An answered order that is missing
// ends the run, and so does a shed order that exists.
func countHolds(outcomes []error) (all, unanswered int64) {
	client := openGo(tokenOf("buyer")).client
	closedLoop(func(i int) bool {
		if i >= len(outcomes) {
			return false
		}
		reply, err := client.GetOrder(context.Background(), &holdfastv1.GetOrderRequest{OrderId: fmt.Sprint("sale-", i)})
		must(err)
		switch exists := reply.Order != nil; {
		case !exists && outcomes[i] == nil:
			log.Fatalf("order sale-%d was acknowledged, but does not exist", i)
		case exists && errors.Is(outcomes[i], errShed):
			log.Fatalf("order sale-%d was shed, but exists", i)
		case exists && i >= len(outcomes)/2:
			atomic.AddInt64(&all, 1)
			if outcomes[i] != nil {
				atomic.AddInt64(&unanswered, 1)
			}
		}
		return true
	})
	return all, unanswered
}

func tokenOf(user string) string {
	if !*hasTokens {
		return ""
	}
	text, err := os.ReadFile(user + ".token")
	must(err)
	return strings.TrimSpace(string(text))
}

func open(user string) shop {
	switch *clientKind {
	case "go":
		return openGo(tokenOf(user))
	case "c":
		return openC()
	case "grpc":
		return openGRPC(ledgerAPI, tokenOf(user))
	case "gateway":
		return openGRPC(gatewayAPI, tokenOf(user))
	case "http":
		return openHTTP(ledgerJSON)
	case "http-gateway":
		return openHTTP(gatewayJSON)
	}
	log.Fatalf("unknown client %q; use go, c, grpc, gateway, http or http-gateway", *clientKind)
	return nil
}

func prepareOrders(buyer shop) (orders []reservation) {
	text, err := os.ReadFile(*file)
	must(err)
	var contents [][]line
	must(json.Unmarshal(text, &contents))
	for _, lines := range contents {
		orders = append(orders, buyer.prepare(lines))
	}
	return orders
}

func timeout() time.Duration {
	return *deadline - time.Duration(rand.Int63n(int64(*jitter)+1))
}

func main() {
	flag.Parse()
	debug.SetGCPercent(400) // the generator needs processor time more than memory
	orders, payer := prepareOrders(open("buyer")), open("payer")
	payments := int(paymentsPerSecond * duration.Seconds())
	capacity := measureCapacity(orders, payments)

	var paid, finalSuccesses, reserving atomic.Int64
	paying := make(chan time.Duration)
	go func() {
		paying <- openLoop(payments, func(i int) {
			if isAnswered(payer.deduct(fmt.Sprint("early-", i), timeout())) {
				paid.Add(1)
			}
		})
	}()
	outcomes := make([]error, 1+int(*load*capacity*duration.Seconds()))
	start := time.Now()
	delay := openLoop(len(outcomes), func(i int) {
		defer reserving.Add(-1)
		if count := reserving.Add(1); *inFlight != 0 && count > *inFlight {
			outcomes[i] = errShed
			return
		}
		outcomes[i] = orders[i%len(orders)](fmt.Sprint("sale-", i), timeout())
		if at := time.Since(start); isAnswered(outcomes[i]) && at >= *duration/2 && at < *duration {
			finalSuccesses.Add(1)
		}
	})
	<-paying
	holds, unanswered := countHolds(outcomes)
	must(json.NewEncoder(os.Stdout).Encode(map[string]float64{
		"capacity":         capacity,
		"successes":        float64(finalSuccesses.Load()) / (duration.Seconds() / 2) / capacity,
		"unanswered_holds": float64(unanswered) / math.Max(float64(holds), 1),
		"payments":         float64(paid.Load()) / float64(payments),
		"delay_ms":         delay.Seconds() * 1000,
	}))
}
