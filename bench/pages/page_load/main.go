// Command page_load reads listing pages of random SKUs, and checks every number. bench/pages/run creates the stock.
// It prints the rate and the latencies as JSON.
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"math/rand"
	"os"
	"slices"
	"time"
)

const pageSize = 48

// These match bench/pages/run.
var poolStores = []int32{1, 25, 50}

func onHand(sku int, store int32) int64 { return 1_000_000 + int64(sku)*int64(store) }

var (
	endpoints  = flag.String("endpoints", "", "addresses of Holdfast nodes")
	postgres   = flag.String("postgres", "", "URL of a PostgreSQL server, instead of -endpoints")
	maxAge     = flag.Duration("max-age", 0, "max_age of Holdfast's reads; 0: linearizable")
	callers    = flag.Int("clients", 16, "number of callers")
	skuCount   = flag.Int("skus", 10000, "number of SKUs")
	duration   = flag.Duration("duration", 5*time.Second, "length of the run")
	afterSales = flag.Bool("after-sales", false, "accept numbers below the initial stock")
	warmUp     = flag.Bool("warm-up", false, "read every SKU once, and measure nothing")

	names []string // by SKU number, from 1
)

// A reader returns the available units of each SKU, in order.
type reader func(skus []string) ([]int64, error)

// readPage ends the program if a call fails or a number is wrong.
func readPage(read reader, nextSKU func() int) {
	var expected [pageSize]int64
	skus := make([]string, pageSize)
	for i := range skus {
		sku := nextSKU()
		skus[i] = names[sku]
		for _, store := range poolStores {
			expected[i] += onHand(sku, store)
		}
	}
	available, err := read(skus)
	if err != nil || len(available) != pageSize {
		log.Fatalf("a page has %d numbers: %v", len(available), err)
	}
	for i, units := range available {
		if units != expected[i] && !(*afterSales && 0 < units && units < expected[i]) {
			log.Fatalf("%s: %d available, expected %d", skus[i], units, expected[i])
		}
	}
}

// runCallers returns the sorted latencies, and the elapsed seconds.
func runCallers(readers []reader, length time.Duration) (all []time.Duration, seconds float64) {
	start := time.Now()
	results := make(chan []time.Duration)
	for i, read := range readers {
		go func(read reader, random *rand.Rand) {
			var latencies []time.Duration
			for begin := time.Now(); latencies == nil || begin.Sub(start) < length; begin = time.Now() {
				readPage(read, func() int { return 1 + random.Intn(*skuCount) })
				latencies = append(latencies, time.Since(begin))
			}
			results <- latencies
		}(read, rand.New(rand.NewSource(start.UnixNano()+int64(i))))
	}
	for range readers {
		all = append(all, <-results...)
	}
	seconds = time.Since(start).Seconds()
	slices.Sort(all)
	return all, seconds
}

func main() {
	log.SetFlags(0)
	flag.Parse()
	if (*endpoints == "") == (*postgres == "") || *callers < 1 || *skuCount < 1 {
		flag.Usage()
		os.Exit(2)
	}
	for sku := 0; sku <= *skuCount; sku++ {
		names = append(names, fmt.Sprintf("bench-%07d", sku))
	}
	open := openHoldfast
	if *postgres != "" {
		open = openPostgres
	}
	readers, err := open()
	if err != nil {
		log.Fatal(err)
	}
	if *warmUp {
		for done := 0; done < *skuCount; {
			readPage(readers[0], func() int { done++; return 1 + done%*skuCount })
		}
		return
	}
	runCallers(readers, time.Second) // a new PostgreSQL connection is slow at first
	latencies, seconds := runCallers(readers, *duration)
	err = json.NewEncoder(os.Stdout).Encode(map[string]float64{
		"ops_per_s": float64(len(latencies)) / seconds,
		"p50_ms":    latencies[len(latencies)/2].Seconds() * 1000,
		"p99_ms":    latencies[len(latencies)*99/100].Seconds() * 1000,
	})
	if err != nil {
		log.Fatal(err)
	}
}
