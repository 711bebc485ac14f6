package holdfast

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"holdfast/client/go/holdfastv1"
)

func (nodes cluster) watch(all func(*holdfastv1.WatchRequest, holdfastv1.Ledger_WatchServer) error) {
	for _, each := range nodes {
		each.watch = all
	}
}

func TestAWatchGoesOnAfterTheLastEvent(t *testing.T) {
	nodes := newCluster(t, "a:1", "b:1")
	next := map[string]string{"": "1", "1": "2", "2": "3"}
	nodes.watch(func(request *holdfastv1.WatchRequest, stream holdfastv1.Ledger_WatchServer) error {
		if request.FromOldest != (request.Position == "") {
			t.Errorf("%v", request)
		}
		if position := next[request.Position]; position != "" {
			stream.Send(&holdfastv1.WatchEvent{Position: position})
		} else {
			stream.Send(&holdfastv1.WatchEvent{}) // no event: it is not taken for one
		}
		return status.Error(codes.Unavailable, "this node stops")
	})
	client := nodes.open(t, "a:1,b:1", Options{Timeout: time.Minute})
	stream, err := client.Watch(context.Background(), &holdfastv1.WatchRequest{FromOldest: true})
	if err != nil {
		t.Fatal(err)
	}
	for _, position := range []string{"1", "2", "3"} {
		event, err := stream.Recv()
		if err != nil || event.Position != position {
			t.Fatal(event, err)
		}
	}
}

func TestTheEndOfAWatch(t *testing.T) {
	nodes := newCluster(t, "a:1")
	nodes.watch(func(_ *holdfastv1.WatchRequest, stream holdfastv1.Ledger_WatchServer) error {
		return nodeSays(stream.Context(), codes.OutOfRange, "begin with from_oldest")
	})
	client := nodes.open(t, "a:1", Options{})
	stream, _ := client.Watch(context.Background(), &holdfastv1.WatchRequest{Position: "old"})
	for range 2 { // and it stays so
		_, err := stream.Recv()
		failed(t, err, ErrOutOfRange)
	}
}

func TestAWatchEndsWithItsContext(t *testing.T) {
	nodes := newCluster(t, "a:1")
	asked := make(chan struct{}, 10)
	nodes.watch(func(_ *holdfastv1.WatchRequest, stream holdfastv1.Ledger_WatchServer) error {
		asked <- struct{}{}
		<-stream.Context().Done()
		return nil
	})
	client := nodes.open(t, "a:1", Options{})
	ctx, cancel := context.WithCancel(context.Background())
	stream, _ := client.Watch(ctx, &holdfastv1.WatchRequest{})
	go func() {
		<-asked
		cancel()
	}()
	_, err := stream.Recv()
	failed(t, err, ErrCancelled)
	if !errors.Is(err, context.Canceled) || client.endpoints.all[0].failures != 0 {
		t.Errorf("%v, and %d failures of the node", err, client.endpoints.all[0].failures)
	}

	late, cancel := context.WithTimeout(context.Background(), time.Millisecond)
	defer cancel()
	stream, _ = client.Watch(late, &holdfastv1.WatchRequest{})
	_, err = stream.Recv()
	failed(t, err, ErrCancelled)
	if !errors.Is(err, context.DeadlineExceeded) {
		t.Error(err)
	}

	stream, _ = client.Watch(context.Background(), &holdfastv1.WatchRequest{})
	go func() {
		<-asked
		client.Close()
	}()
	_, err = stream.Recv()
	failed(t, err, ErrClosed)
}

func TestAWatchThatHasWaitedLongStillAsksAnotherNode(t *testing.T) {
	nodes := newCluster(t, "a:1", "b:1")
	var hasFailed atomic.Bool
	nodes.watch(func(_ *holdfastv1.WatchRequest, stream holdfastv1.Ledger_WatchServer) error {
		if !hasFailed.Swap(true) {
			time.Sleep(20 * time.Millisecond)
			return nodeSays(stream.Context(), codes.Unavailable, "it stops")
		}
		return stream.Send(&holdfastv1.WatchEvent{Position: "1"})
	})
	stream, _ := nodes.open(t, "a:1,b:1", Options{Timeout: time.Millisecond}).Watch(context.Background(), &holdfastv1.WatchRequest{})
	if _, err := stream.Recv(); err != nil {
		t.Error(err)
	}
}

func TestAWatchThatNobodyServesCanGoOn(t *testing.T) {
	nodes := newCluster(t, "a:1")
	var isThere atomic.Bool
	nodes.watch(func(_ *holdfastv1.WatchRequest, stream holdfastv1.Ledger_WatchServer) error {
		if !isThere.Load() {
			return nodeSays(stream.Context(), codes.Unavailable, "not up to date")
		}
		stream.Send(&holdfastv1.WatchEvent{Position: "1"})
		<-stream.Context().Done()
		return nil
	})
	client := nodes.open(t, "a:1", Options{Timeout: 100 * time.Millisecond})
	stream, _ := client.Watch(context.Background(), &holdfastv1.WatchRequest{})
	_, err := stream.Recv()
	failed(t, err, ErrNotExecuted)
	isThere.Store(true)
	for errors.Is(err, ErrNotExecuted) {
		_, err = stream.Recv()
	}
	if err != nil {
		t.Error(err)
	}
}
