// Package tracing tests the Go client with the OpenTelemetry instrumentation for gRPC.
package tracing

import (
	"context"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"go.opentelemetry.io/contrib/instrumentation/google.golang.org/grpc/otelgrpc"
	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/trace"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	holdfast "holdfast/client/go"
	"holdfast/client/go/holdfastv1"
)

// node fails the first attempt at each method, and reports the traceparent of every attempt.
type node struct {
	holdfastv1.UnimplementedLedgerServer
	parents           chan []string
	reserves, watches atomic.Int32
}

func (n *node) note(ctx context.Context, attempts *atomic.Int32) error {
	n.parents <- metadata.ValueFromIncomingContext(ctx, "traceparent")
	if attempts.Add(1) == 1 {
		return status.Error(codes.Unavailable, "no leader")
	}
	return nil
}

func (n *node) Reserve(ctx context.Context, _ *holdfastv1.ReserveRequest) (*holdfastv1.CommandResult, error) {
	return &holdfastv1.CommandResult{Verdict: holdfastv1.Verdict_OK}, n.note(ctx, &n.reserves)
}

func (n *node) Watch(_ *holdfastv1.WatchRequest, stream holdfastv1.Ledger_WatchServer) error {
	if err := n.note(stream.Context(), &n.watches); err != nil {
		return err
	}
	if err := stream.Send(&holdfastv1.WatchEvent{Position: "first"}); err != nil {
		return err
	}
	<-stream.Context().Done()
	return nil
}

func TestEveryAttemptCarriesTheCallersTrace(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	fake, server := &node{parents: make(chan []string, 100)}, grpc.NewServer()
	holdfastv1.RegisterLedgerServer(server, fake)
	go server.Serve(listener)
	defer server.Stop()

	otel.SetTextMapPropagator(propagation.TraceContext{})
	tracing := grpc.WithStatsHandler(otelgrpc.NewClientHandler())
	client, err := holdfast.Open(listener.Addr().String(), holdfast.Options{Timeout: time.Minute, DialOptions: []grpc.DialOption{tracing}})
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	span := trace.NewSpanContext(trace.SpanContextConfig{TraceID: trace.TraceID{1, 2, 3}, SpanID: trace.SpanID{4}, TraceFlags: trace.FlagsSampled})
	ctx := trace.ContextWithSpanContext(context.Background(), span)

	if _, err := holdfast.Check(client.Reserve(ctx, &holdfastv1.ReserveRequest{OrderId: "order-1"})); err != nil {
		t.Fatal(err)
	}
	events, err := client.Watch(ctx, &holdfastv1.WatchRequest{})
	if err == nil {
		_, err = events.Recv()
	}
	if err != nil || len(fake.parents) < 4 {
		t.Fatalf("%d attempts: %v", len(fake.parents), err)
	}
	for len(fake.parents) > 0 {
		if parent := <-fake.parents; len(parent) != 1 || !strings.HasPrefix(parent[0], "00-"+span.TraceID().String()+"-") {
			t.Errorf("traceparent: %q", parent)
		}
	}
}
