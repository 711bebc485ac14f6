// Command load reserves one unit per call, as `holdfast bench` does. bench/clients runs it.
//
//	load ENDPOINTS CALLERS SKUS batching|plain
//
// For each line of input, a number of milliseconds, it runs for that long and prints the number of orders placed.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	holdfast "holdfast/client/go"
	"holdfast/client/go/holdfastv1"
)

func number(text string) int {
	value, err := strconv.Atoi(text)
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	if len(os.Args) != 5 {
		log.Fatal("usage: load ENDPOINTS CALLERS SKUS batching|plain")
	}
	client, err := holdfast.Open(os.Args[1], holdfast.Options{DisableBatching: os.Args[4] == "plain"})
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	skus := make([]string, number(os.Args[3]))
	for i := range skus {
		skus[i] = fmt.Sprintf("bench-%07d", i+1)
	}
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		end := time.Now().Add(time.Duration(number(input.Text())) * time.Millisecond)
		run := holdfast.NewRequestID()[:16]
		var orders atomic.Int64
		var callers sync.WaitGroup
		for i := 0; i < number(os.Args[2]); i++ {
			prefix := fmt.Sprintf("bench-%s-%d-", run, i)
			callers.Go(func() { orders.Add(reserveUntil(end, client, prefix, skus)) })
		}
		callers.Wait()
		fmt.Println(orders.Load())
	}
}

func reserveUntil(end time.Time, client *holdfast.Client, prefix string, skus []string) (orders int64) {
	for ; time.Now().Before(end); orders++ {
		result, err := client.Reserve(context.Background(), &holdfastv1.ReserveRequest{
			OrderId: prefix + strconv.FormatInt(orders, 10),
			Lines:   []*holdfastv1.Line{{Sku: skus[rand.IntN(len(skus))], Quantity: 1}},
		})
		if err != nil || result.Verdict != holdfastv1.Verdict_OK {
			log.Fatal(result, err)
		}
	}
	return orders
}
