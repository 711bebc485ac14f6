// Command shop is a small web shop with a flash sale. README.md explains how to run it.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"net"
	"net/http"
	"os"
	"sync"
	"time"

	holdfast "holdfast/client/go"
)

type shop struct {
	ledger   *holdfast.Client
	db       *database
	holdTime time.Duration

	saleLock sync.Mutex
	sale     sale
}

func main() {
	address := flag.String("listen", "127.0.0.1:8080", "address of the web server")
	directory := flag.String("data", "shop-data", "directory of the shop's database")
	holdTime := flag.Duration("hold", 5*time.Minute, "time that a customer has to pay")
	flag.Parse()
	endpoints := os.Getenv("HOLDFAST_ENDPOINTS")
	if endpoints == "" {
		endpoints = "127.0.0.1:7070,127.0.0.1:7071,127.0.0.1:7072"
	}

	ledger, err := holdfast.Open(endpoints, holdfast.Options{})
	if err != nil {
		log.Fatal(err)
	}
	db, err := openDatabase(*directory)
	if err != nil {
		log.Fatal(err)
	}
	listener, err := net.Listen("tcp", *address)
	if err != nil {
		log.Fatal(err)
	}
	s := &shop{ledger: ledger, db: db, holdTime: *holdTime}
	if err := s.prepareSale(context.Background()); err != nil {
		log.Fatalf("cannot prepare the sale: %v. Check that a playground runs at %s.", err, endpoints)
	}
	go func() {
		for {
			s.resumeOrders(context.Background())
			time.Sleep(10 * time.Second)
		}
	}()
	fmt.Printf("listening on http://%s\n", listener.Addr())
	server := http.Server{Handler: http.MaxBytesHandler(s, 1<<16), ReadTimeout: 10 * time.Second}
	log.Fatal(server.Serve(listener))
}
