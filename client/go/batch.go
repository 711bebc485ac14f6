package holdfast

import (
	"context"
	"reflect"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"holdfast/client/go/holdfastv1"
)

// Batching sends the attempts of concurrent calls as one request: commands as an Execute, and linearizable GetStock
// calls as a BatchGetStock. A batch replaces only one attempt. Each call still runs its own retry loop (call.go), and
// stops waiting for the batch when its own context ends. pacing.go decides when a batch is sent.

const (
	maxBatchCalls = 256
	maxBatchBytes = 32 << 10

	// Nearly all batches end within this time. Only after it does each call start a timer for its own deadline.
	sharedTimeout = 100 * time.Millisecond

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

// commandNumber returns 0 if the request cannot be part of an Execute.
func commandNumber(request proto.Message) protowire.Number {
	return commandNumbers[request.ProtoReflect().Descriptor().FullName()]
}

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
	switch request := request.(type) {
	case *holdfastv1.GetStockRequest: // without the other fields, it is encoded like a StockKey
		return request.Consistency == holdfastv1.Consistency_LINEARIZABLE && request.MinLogIndex == 0 && request.MaxAge == nil
	case interface {
		proto.Message
		GetTraceId() string
	}:
		return request.GetTraceId() == "" && commandNumber(request) != 0
	}
	return false
}

// A member is an attempt in a batch.
type member struct {
	encoded     []byte
	number      protowire.Number // its field in Command; 0 for a read
	position    uint16           // in the request, once that is sent
	isWithdrawn bool             // it left before that
}

const maxFramingBytes = 9 // two tags and two lengths

// appendTo appends one element of ExecuteRequest.commands or BatchGetStockRequest.keys.
func (m *member) appendTo(request []byte) []byte {
	request = protowire.AppendTag(request, 1, protowire.BytesType)
	if m.number != 0 {
		request = protowire.AppendVarint(request, uint64(protowire.SizeTag(m.number)+protowire.SizeBytes(len(m.encoded))))
		request = protowire.AppendTag(request, m.number, protowire.BytesType)
	}
	return protowire.AppendBytes(request, m.encoded)
}

// Only attempts with the same key share a request, because a request has one method and one token.
type queueKey struct {
	isRead bool
	token  string
}

// A queue exists while it has calls in flight.
type queue struct {
	key      queueKey
	inFlight int    // calls, not requests
	next     *batch // nil if no attempt waits
}

type batch struct {
	members  []member
	present  int         // members that have not left
	bytes    int         // an upper bound of the request's size
	deadline time.Time   // the latest of its members
	timer    *time.Timer // limits the wait in the queue

	shared    context.Context // ends with the batch, or after sharedTimeout
	endShared context.CancelFunc
	asleep    sync.WaitGroup // members that are still in await

	node   *endpoint // nil while the batch waits, and if its members must be sent alone
	began  time.Time
	cancel context.CancelFunc

	done    chan struct{} // closed when all fields are final
	reply   any
	outcome outcome
}

func (group *batch) isDone() bool {
	select {
	case <-group.done:
		return true
	default:
		return false
	}
}

// end wakes the members. The caller holds the lock.
func (group *batch) end() {
	close(group.done)
	group.endShared()
}

// await returns an error if the context ends or the deadline passes before the batch is done.
func (group *batch) await(ctx context.Context, deadline time.Time) error {
	defer group.asleep.Done()
	if shared, _ := group.shared.Deadline(); shared.Before(deadline) {
		select {
		case <-group.shared.Done():
		case <-ctx.Done():
		}
		if group.isDone() {
			return nil
		}
	}
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	select {
	case <-group.done:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

type batcher struct {
	client *Client

	// Tests replace these two.
	wait          func(*pacer) time.Duration
	sharedTimeout time.Duration

	lock            sync.Mutex // taken before the client's lock
	queues          map[queueKey]*queue
	reads, commands pacer
}

func newBatcher(client *Client) *batcher {
	return &batcher{client: client, wait: (*pacer).wait, sharedTimeout: sharedTimeout, queues: map[queueKey]*queue{}}
}

func (b *batcher) pacerOf(q *queue) *pacer {
	if q.key.isRead {
		return &b.reads
	}
	return &b.commands
}

// attempt makes one attempt of a batchable call.
func (b *batcher) attempt(ctx context.Context, call *call, token string, reply any, options []grpc.CallOption) outcome {
	own := member{encoded: call.encoded, number: commandNumber(call.request)}
	q, group, index := b.join(queueKey{call.isRead, token}, own, call.until)
	if group != nil {
		if err := group.await(ctx, call.until); err != nil {
			if left, ok := b.leave(group, index, err); ok {
				return left
			}
		}
	}
	switch {
	case group == nil || group.node == nil:
		ended := call.send(ctx, token, reply, options)
		b.finish(q, 1, ended)
		return ended
	case group.outcome.result == refused: // one call is at fault and none was executed, so each gets its own answer
		return call.send(ctx, token, reply, options)
	case group.outcome.result == answered:
		// A shallow copy is enough, because nothing else uses this part of the batch's reply.
		part := resultAt(group.reply, int(group.members[index].position))
		reflect.ValueOf(reply).Elem().Set(reflect.ValueOf(part).Elem())
	}
	return group.outcome
}

// join returns the attempt's batch and its index there. Without a batch, the attempt counts as in flight, and the caller
// sends it.
func (b *batcher) join(key queueKey, own member, deadline time.Time) (*queue, *batch, int) {
	b.lock.Lock()
	defer b.lock.Unlock()
	q := b.queues[key]
	if q == nil {
		q = &queue{key: key}
		b.queues[key] = q
	}
	bytes := len(own.encoded) + maxFramingBytes
	if q.next != nil && q.next.bytes+bytes > maxBatchBytes {
		b.flush(q)
	}
	if q.next == nil {
		if isDue(key.isRead, 1, q.inFlight) {
			q.inFlight++
			return q, nil, 0
		}
		q.next = b.newBatch(q)
	}
	group := q.next
	group.members = append(group.members, own)
	group.present++
	group.bytes += bytes
	group.asleep.Add(1)
	if deadline.After(group.deadline) {
		group.deadline = deadline
	}
	if isDue(key.isRead, group.present, q.inFlight) || len(group.members) == maxBatchCalls {
		b.flush(q)
	}
	return q, group, len(group.members) - 1
}

func (b *batcher) newBatch(q *queue) *batch {
	group := &batch{members: make([]member, 0, 32), done: make(chan struct{})}
	group.shared, group.endShared = context.WithTimeout(context.Background(), b.sharedTimeout)
	group.timer = time.AfterFunc(b.wait(b.pacerOf(q)), func() {
		b.lock.Lock()
		defer b.lock.Unlock()
		if q.next == group {
			b.flush(q)
		}
	})
	return group
}

// leave ends an attempt with the error of its context. It returns false if the batch is already done.
func (b *batcher) leave(group *batch, index int, cause error) (outcome, bool) {
	b.lock.Lock()
	defer b.lock.Unlock()
	if group.isDone() {
		return outcome{}, false
	}
	err := status.FromContextError(cause).Err()
	group.present--
	if group.node == nil {
		group.members[index].isWithdrawn = true
		return outcome{result: notExecuted, err: err}, true
	}
	if group.present == 0 {
		group.cancel()
	}
	if cause == context.DeadlineExceeded {
		b.client.timedOut(group.node, group.began)
	}
	return outcome{result: inDoubt, where: group.node.address, err: err}, true
}

// finish ends a request that had this many calls.
func (b *batcher) finish(q *queue, calls int, ended outcome) {
	b.lock.Lock()
	defer b.lock.Unlock()
	if ended.result == answered {
		b.pacerOf(q).observe(ended.roundTrip)
	}
	q.inFlight -= calls
	// A batch does not wait for smaller requests that are still in flight.
	if q.next != nil && (q.next.present >= q.inFlight || isDue(q.key.isRead, q.next.present, q.inFlight)) {
		b.flush(q)
	}
	if q.inFlight == 0 {
		delete(b.queues, q.key)
	}
}

// flush sends the waiting attempts, or wakes them to be sent alone. The caller holds the lock.
func (b *batcher) flush(q *queue) {
	group := q.next
	q.next = nil
	q.inFlight += group.present
	group.timer.Stop()
	if group.present < 2 || !b.begin(q, group) {
		group.end()
	}
}

// begin starts a batch. It needs an established connection: a call that leaves a batch cannot find out whether the
// batch was sent, and must not report an unknown outcome merely because the node is unreachable.
func (b *batcher) begin(q *queue, group *batch) bool {
	group.began = time.Now()
	node, ctx := b.client.beginAttempt(withToken(context.Background(), q.key.token), (*endpoints).choose, group.began)
	if node == nil {
		return false
	}
	if node.conn.GetState() != connectivity.Ready {
		b.client.endAttempt(node, notExecuted, group.began, true, report{})
		return false
	}
	group.node = node
	ctx, group.cancel = context.WithDeadline(ctx, group.deadline)
	go b.run(ctx, q, group)
	return true
}

func (b *batcher) run(ctx context.Context, q *queue, group *batch) {
	defer group.cancel()
	request, calls := make([]byte, 0, group.bytes), 0
	for i := range group.members {
		if each := &group.members[i]; !each.isWithdrawn {
			request, each.position = each.appendTo(request), uint16(calls)
			calls++
		}
	}
	method := holdfastv1.Ledger_Execute_FullMethodName
	if q.key.isRead {
		method, group.reply = holdfastv1.Ledger_BatchGetStock_FullMethodName, &holdfastv1.BatchGetStockResponse{}
	} else {
		group.reply = &holdfastv1.ExecuteResponse{}
	}
	check := func() error { return checkResults(group.reply, calls) }
	group.outcome = b.client.invoke(ctx, group.node, group.began, method, preEncoded(request), group.reply, check, nil)

	b.lock.Lock()
	group.end()
	b.lock.Unlock()
	// Let the callers queue their next calls. Otherwise the first of them would find the queue idle, and be sent alone.
	group.asleep.Wait()
	b.finish(q, calls, group.outcome)
}

// resultAt returns the part of a batch's reply that the call's own method would have returned.
func resultAt(reply any, index int) proto.Message {
	if stocks, ok := reply.(*holdfastv1.BatchGetStockResponse); ok {
		stocks.Stocks[index].LogIndex = stocks.LogIndex
		return stocks.Stocks[index]
	}
	return reply.(*holdfastv1.ExecuteResponse).Results[index]
}
