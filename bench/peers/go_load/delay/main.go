// delay is a TCP proxy that adds a fixed time to each round trip, without limiting throughput.
package main

import (
	"flag"
	"io"
	"log"
	"net"
	"time"
)

const maxQueuedChunks = 1024

var (
	listen = flag.String("listen", "", "address to listen on")
	target = flag.String("target", "", "address of the server")
	delay  = flag.Duration("delay", 2*time.Millisecond, "time by which requests are delayed")
)

type chunk struct {
	data []byte
	due  time.Time
}

// A queue is a writer that records when each write is due.
type queue chan chunk

func (q queue) Write(data []byte) (int, error) {
	q <- chunk{append([]byte(nil), data...), time.Now().Add(*delay)}
	return len(data), nil
}

// An error only ends the connection, which the load generator reports.
func relay(client, server net.Conn) {
	requests := make(queue, maxQueuedChunks)
	go func() {
		defer close(requests)
		_, _ = io.Copy(requests, client)
	}()
	go func() {
		defer client.Close()
		_, _ = io.Copy(client, server)
	}()
	defer server.Close()
	for request := range requests {
		time.Sleep(time.Until(request.due))
		if _, err := server.Write(request.data); err != nil {
			client.Close()
		}
	}
}

func main() {
	flag.Parse()
	if *listen == "" || *target == "" {
		log.Fatal("-listen and -target are required")
	}
	listener, err := net.Listen("tcp", *listen)
	if err != nil {
		log.Fatal(err)
	}
	log.Print("ready")
	for {
		client, err := listener.Accept()
		if err != nil {
			log.Fatal(err)
		}
		server, err := net.Dial("tcp", *target)
		if err != nil {
			log.Fatal(err)
		}
		go relay(client, server)
	}
}
