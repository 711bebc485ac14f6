package holdfast

import (
	"context"
	"reflect"
	"runtime"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/emptypb"

	"holdfast/client/go/holdfastv1"
)

// Batching sends the attempts of concurrent calls as one request: commands as an Execute, and linearizable GetStock
// calls as a BatchGetStock. A batch replaces only one attempt. Each call still runs its own retry loop (call.go), and
// stops waiting for the batch when its own context ends.

const (
	maxInFlight   = 2 // requests of one queue; further attempts wait
	maxBatchWait  = 2 * time.Millisecond
	maxBatchCalls = 256
	maxBatchBytes = 32 << 10

	metadataLimited = "holdfast-limited" // the caller has a rate limit
)

// commandNumbers maps a request type to its field in Command.
var commandNumbers = func() map[protoreflect.FullName]protowire.Number {
	numbers := map[protoreflect.FullName]protowire.Number{}
	fields := (&holdfastv1.Command{}).ProtoReflect().Descriptor().Fields()
	for i := 0; i < fields.Len(); i++ {
		numbers[fields.Get(i).Message().FullName()] = fields.Get(i).Number()
	}
	return numbers
}()

// isBatchable reports whether a batch would carry everything that the call sends and receives on its own.
func isBatchable(ctx context.Context, request proto.Message, options []grpc.CallOption) bool {
	for _, each := range options {
		switch each.(type) {
		case sentAs, grpc.StaticMethodCallOption:
		default:
			return false
		}
	}
	if own, _ := metadata.FromOutgoingContext(ctx); len(own) > 0 {
		return false
	}
	_, isCommand := commandNumbers[request.ProtoReflect().Descriptor().FullName()]
	switch request := request.(type) {
	case *holdfastv1.GetStockRequest: // without the other fields, it is encoded like a StockKey
		return request.Consistency == holdfastv1.Consistency_LINEARIZABLE && request.MinLogIndex == 0 && request.MaxAge == nil
	case interface{ GetTraceId() string }:
		return request.GetTraceId() == "" && isCommand
	}
	return false
}

// batchItem encodes the call as one element of ExecuteRequest.commands or BatchGetStockRequest.keys.
func (call *call) batchItem() []byte {
	item := make([]byte, 0, len(call.encoded)+16)
	item = protowire.AppendTag(item, 1, protowire.BytesType)
	if !call.isRead {
		number := commandNumbers[call.request.ProtoReflect().Descriptor().FullName()]
		item = protowire.AppendVarint(item, uint64(protowire.SizeTag(number)+protowire.SizeBytes(len(call.encoded))))
		item = protowire.AppendTag(item, number, protowire.BytesType)
	}
	return protowire.AppendBytes(item, call.encoded)
}

// Only attempts with the same key share a request, because a request has one method and one token.
type queueKey struct {
	isRead bool
	token  string
}

// A queue exists while it has requests in flight.
type queue struct {
	key      queueKey
	inFlight int
	waiting  []*waiter
	timer    *time.Timer // set while attempts wait
}

// A waiter is an attempt in a queue or in a batch.
type waiter struct {
	item     []byte
	deadline time.Time
	done     chan struct{} // closed when the fields below are final

	batch   *batch // nil while it waits, and if it must be sent alone
	holds   bool   // it must be sent alone, and counts as in flight
	reply   proto.Message
	outcome outcome
}

type batch struct {
	waiters []*waiter
	waiting int // callers that have not left
	node    *endpoint
	began   time.Time
	cancel  context.CancelFunc
}

type batcher struct {
	client *Client
	wait   time.Duration

	lock   sync.Mutex // taken before the client's lock
	queues map[queueKey]*queue
}

// attempt makes one attempt of a batchable call.
func (b *batcher) attempt(ctx context.Context, call *call, token string, reply any, options []grpc.CallOption) outcome {
	q, w := b.join(ctx, call, queueKey{call.isRead, token})
	if w != nil {
		select {
		case <-w.done:
		case <-ctx.Done():
			if left, ok := b.leave(ctx, q, w); ok {
				return left
			}
		}
		// If a batch is refused, one of its calls is at fault and none was executed. Each call then gets its own answer.
		if w.batch != nil && w.outcome.result != refused {
			if w.outcome.result == answered {
				// A shallow copy is enough, because nothing else uses this part of the batch's reply.
				reflect.ValueOf(reply).Elem().Set(reflect.ValueOf(w.reply).Elem())
			}
			return w.outcome
		}
	}
	if w == nil || w.holds {
		defer b.finish(q)
	}
	return call.send(ctx, token, reply, options)
}

// join returns a nil waiter if the attempt can be sent at once. It then counts as in flight.
func (b *batcher) join(ctx context.Context, call *call, key queueKey) (*queue, *waiter) {
	b.lock.Lock()
	defer b.lock.Unlock()
	q := b.queues[key]
	if q == nil {
		q = &queue{key: key}
		b.queues[key] = q
	}
	if q.inFlight < maxInFlight {
		q.inFlight++
		return q, nil
	}
	deadline, _ := ctx.Deadline()
	w := &waiter{item: call.batchItem(), deadline: deadline, done: make(chan struct{})}
	q.waiting = append(q.waiting, w)
	if q.timer == nil {
		var timer *time.Timer
		timer = time.AfterFunc(b.wait, func() {
			b.lock.Lock()
			defer b.lock.Unlock()
			if q.timer == timer {
				b.flush(q)
			}
		})
		q.timer = timer
	}
	return q, w
}

// leave ends an attempt whose context has ended. It returns false if the waiter is already done.
func (b *batcher) leave(ctx context.Context, q *queue, w *waiter) (outcome, bool) {
	b.lock.Lock()
	defer b.lock.Unlock()
	select {
	case <-w.done:
		return outcome{}, false
	default:
	}
	err := status.FromContextError(ctx.Err()).Err()
	if w.batch == nil {
		for i, each := range q.waiting {
			if each == w {
				q.waiting = append(q.waiting[:i], q.waiting[i+1:]...)
				break
			}
		}
		return outcome{result: notExecuted, err: err}, true
	}
	if w.batch.waiting--; w.batch.waiting == 0 {
		w.batch.cancel()
	}
	if ctx.Err() == context.DeadlineExceeded {
		b.client.timedOut(w.batch.node, w.batch.began)
	}
	return outcome{result: inDoubt, where: w.batch.node.address, err: err}, true
}

// finish ends a request that was in flight.
func (b *batcher) finish(q *queue) {
	b.lock.Lock()
	defer b.lock.Unlock()
	if q.inFlight--; q.inFlight < maxInFlight {
		b.flush(q)
	}
	if q.inFlight == 0 {
		delete(b.queues, q.key)
	}
}

// flush sends all waiting attempts. The caller holds the lock.
func (b *batcher) flush(q *queue) {
	if q.timer != nil {
		q.timer.Stop()
		q.timer = nil
	}
	for len(q.waiting) > 0 {
		count, bytes := 1, len(q.waiting[0].item)
		for count < len(q.waiting) && count < maxBatchCalls && bytes+len(q.waiting[count].item) <= maxBatchBytes {
			bytes += len(q.waiting[count].item)
			count++
		}
		waiters := q.waiting[:count]
		q.waiting = q.waiting[count:]
		if count == 1 || !b.begin(q, waiters) {
			for _, w := range waiters {
				q.inFlight++
				w.holds = true
				close(w.done)
			}
		}
	}
	q.waiting = nil
}

// begin starts a batch. It needs an established connection: a call that leaves a batch cannot find out whether the
// batch was sent, and must not report an unknown outcome merely because the node is unreachable.
func (b *batcher) begin(q *queue, waiters []*waiter) bool {
	sent := &batch{waiters: waiters, waiting: len(waiters), began: time.Now()}
	node, ctx := b.client.beginAttempt(withToken(context.Background(), q.key.token), (*endpoints).choose, sent.began)
	if node == nil {
		return false
	}
	if node.conn.GetState() != connectivity.Ready {
		b.client.endAttempt(node, notExecuted, sent.began, true, report{})
		return false
	}
	var latest time.Time
	for _, w := range waiters {
		w.batch = sent
		if w.deadline.After(latest) {
			latest = w.deadline
		}
	}
	sent.node = node
	ctx, sent.cancel = context.WithDeadline(ctx, latest)
	q.inFlight++
	go b.run(ctx, q, sent)
	return true
}

func (b *batcher) run(ctx context.Context, q *queue, sent *batch) {
	defer sent.cancel()
	size := 0
	for _, w := range sent.waiters {
		size += len(w.item)
	}
	items := make([]byte, 0, size)
	for _, w := range sent.waiters {
		items = append(items, w.item...)
	}
	request := &emptypb.Empty{}
	request.ProtoReflect().SetUnknown(items)
	method, reply := holdfastv1.Ledger_Execute_FullMethodName, any(&holdfastv1.ExecuteResponse{})
	if q.key.isRead {
		method, reply = holdfastv1.Ledger_BatchGetStock_FullMethodName, &holdfastv1.BatchGetStockResponse{}
	}
	check := func() error { return checkResults(reply, len(sent.waiters)) }
	ended := b.client.invoke(ctx, sent.node, sent.began, method, request, reply, check, nil)

	b.lock.Lock()
	for i, w := range sent.waiters {
		w.outcome = ended
		if ended.result == answered {
			w.reply = resultAt(reply, i)
		}
		close(w.done)
	}
	b.lock.Unlock()
	// Let the callers queue their next calls. Otherwise the first of them would take the free slot alone.
	runtime.Gosched()
	b.finish(q)
}

// resultAt returns the part of a batch's reply that the call's own method would have returned.
func resultAt(reply any, index int) proto.Message {
	if stocks, ok := reply.(*holdfastv1.BatchGetStockResponse); ok {
		stocks.Stocks[index].LogIndex = stocks.LogIndex
		return stocks.Stocks[index]
	}
	return reply.(*holdfastv1.ExecuteResponse).Results[index]
}
