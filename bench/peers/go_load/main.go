// go_load places orders as an order service written in Go would: one goroutine for each caller, and one call at a time
// in each. The workloads and the JSON output are those of `holdfast bench`. The stock must have been set.
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"math/rand"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// The remaining checkouts are abandoned, and their holds expire.
const (
	checkoutLines    = 3
	paidPercent      = 80
	cancelledPercent = 10
)

// A shop is one caller's access to the system under test. A refusal is an error.
type shop interface {
	reserve(order string, skus []string) error
	deduct(order string) error
	release(order string) error
}

var (
	endpoints = flag.String("endpoints", "", "addresses of Holdfast nodes")
	redis     = flag.String("redis", "", "address of a Redis server, instead of -endpoints")
	workload  = flag.String("workload", "checkout", "reserve or checkout")
	clients   = flag.Int("clients", 64, "number of callers")
	skuCount  = flag.Int("skus", 1000, "number of SKUs to order from")
	duration  = flag.Duration("duration", 10*time.Second, "length of the run")
	ttl       = flag.Duration("ttl", 20*time.Second, "duration of each hold")
	retention = flag.Duration("retention", 0, "how long Redis keeps orders and history; 0: forever")
	reads     = flag.Int("reads", 0, "linearizable reads of random stock levels before each order; not with -redis")
	orders    = flag.Int64("orders", 0, "stop after this many orders; 0: no limit")
	replicas  = flag.Int("synced-replicas", 0, "with -redis: replicas that must sync each write, besides the primary")
	batch     = flag.Int("batch", 1, "with -redis and -workload reserve: orders in one pipeline")
)

func randomUUID(random *rand.Rand) string {
	high, low := random.Uint64(), random.Uint64()
	return fmt.Sprintf("%08x-%04x-4%03x-%04x-%012x", high>>32, high>>16&0xffff, high&0xfff, 0x8000|low>>50, low&0xffffffffffff)
}

func drawSKUs(random *rand.Rand, count int) []string {
	skus := make([]string, count)
	for i := range skus {
		skus[i] = fmt.Sprintf("bench-%07d", 1+random.Intn(*skuCount))
	}
	return skus
}

func placeOrder(at shop, random *rand.Rand) error {
	if *batch > 1 {
		commands := make([][]string, *batch)
		for i := range commands {
			commands[i] = reserveCommand(randomUUID(random), drawSKUs(random, 1))
		}
		return at.(redisShop).write(commands...)
	}
	order := randomUUID(random)
	if *workload == "reserve" {
		return at.reserve(order, drawSKUs(random, 1))
	}
	skus := drawSKUs(random, checkoutLines)
	if err := at.reserve(order, skus); err != nil {
		return err
	}
	switch fate := random.Intn(100); {
	case fate < paidPercent:
		return at.deduct(order)
	case fate < paidPercent+cancelledPercent:
		return at.release(order)
	}
	return nil
}

type outcome struct {
	latencies []time.Duration // of the orders that succeeded
	reads     []time.Duration
	errors    []error
}

var startedOrders atomic.Int64

func browseAndOrder(at shop, random *rand.Rand, result *outcome) error {
	for _, sku := range drawSKUs(random, *reads) {
		begin := time.Now()
		if err := at.(holdfastShop).read(sku); err != nil {
			return err
		}
		result.reads = append(result.reads, time.Since(begin))
	}
	return placeOrder(at, random)
}

func runCaller(at shop, random *rand.Rand, end time.Time) (result outcome) {
	for begin := time.Now(); begin.Before(end); begin = time.Now() {
		if *orders > 0 && startedOrders.Add(1) > *orders {
			break
		}
		if err := browseAndOrder(at, random, &result); err != nil {
			result.errors = append(result.errors, err)
			time.Sleep(10 * time.Millisecond) // a server that is gone fails each call at once
		} else {
			result.latencies = append(result.latencies, time.Since(begin))
		}
	}
	return result
}

func runCallers(shops []shop) (total outcome) {
	var lock sync.Mutex
	var callers sync.WaitGroup
	seeds := rand.New(rand.NewSource(time.Now().UnixNano()))
	end := time.Now().Add(*duration)
	for _, each := range shops {
		seed := seeds.Int63()
		callers.Go(func() {
			result := runCaller(each, rand.New(rand.NewSource(seed)), end)
			lock.Lock()
			defer lock.Unlock()
			total.latencies = append(total.latencies, result.latencies...)
			total.reads = append(total.reads, result.reads...)
			total.errors = append(total.errors, result.errors...)
		})
	}
	callers.Wait()
	return total
}

func report(total outcome, elapsed time.Duration) error {
	if len(total.errors) > 0 {
		log.Printf("%d errors; first error: %v", len(total.errors), total.errors[0])
	}
	latencies := total.latencies
	if len(latencies) == 0 {
		return fmt.Errorf("no order succeeded")
	}
	slices.Sort(latencies)
	figures := map[string]float64{
		"ops_per_s": float64(len(latencies)**batch) / elapsed.Seconds(),
		"p50_ms":    latencies[len(latencies)/2].Seconds() * 1000,
		"p99_ms":    latencies[len(latencies)*99/100].Seconds() * 1000,
		"errors":    float64(len(total.errors)),
		"seconds":   elapsed.Seconds(),
	}
	if times := total.reads; len(times) > 0 {
		slices.Sort(times)
		figures["read_p99_ms"] = times[len(times)*99/100].Seconds() * 1000
	}
	return json.NewEncoder(os.Stdout).Encode(figures)
}

func main() {
	log.SetFlags(0)
	flag.Parse()
	if (*endpoints == "") == (*redis == "") || (*workload != "reserve" && *workload != "checkout") || *clients < 1 || *skuCount < 1 ||
		*reads < 0 || (*reads > 0 && *redis != "") || *replicas < 0 || *batch < 1 ||
		((*replicas > 0 || *batch > 1) && *redis == "") || (*batch > 1 && *workload != "reserve") {
		flag.Usage()
		os.Exit(2)
	}
	open := openHoldfast
	if *redis != "" {
		open = openRedis
	}
	shops, err := open(*clients)
	if err != nil {
		log.Fatal(err)
	}
	begin := time.Now()
	total := runCallers(shops)
	if err := report(total, time.Since(begin)); err != nil {
		log.Fatal(err)
	}
}
