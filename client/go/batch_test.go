package holdfast

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/test/bufconn"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/durationpb"

	"holdfast/client/go/holdfastv1"
)

const patience = time.Minute // for what must happen; no test waits for it to pass

// A received request stays unanswered until the test replies to it.
type received struct {
	ctx     context.Context
	request proto.Message
	replies chan func() (any, error)
}

// answer replies with OK. Each result echoes its order id or SKU.
func (r *received) answer() {
	result := func(request *holdfastv1.ReserveRequest) *holdfastv1.CommandResult {
		return &holdfastv1.CommandResult{Verdict: holdfastv1.Verdict_OK, Message: request.OrderId}
	}
	stock := func(sku string) *holdfastv1.GetStockResponse {
		return &holdfastv1.GetStockResponse{Verdict: holdfastv1.Verdict_OK, Stock: &holdfastv1.Stock{Sku: sku}}
	}
	switch request := r.request.(type) {
	case *holdfastv1.ReserveRequest:
		r.reply(result(request))
	case *holdfastv1.GetStockRequest:
		r.reply(stock(request.Sku))
	case *holdfastv1.ExecuteRequest:
		reply := &holdfastv1.ExecuteResponse{}
		for _, each := range request.Commands {
			reply.Results = append(reply.Results, result(each.GetReserve()))
		}
		r.reply(reply)
	case *holdfastv1.BatchGetStockRequest:
		reply := &holdfastv1.BatchGetStockResponse{LogIndex: 42}
		for _, each := range request.Keys {
			reply.Stocks = append(reply.Stocks, stock(each.Sku))
		}
		r.reply(reply)
	}
}

func (r *received) reply(message proto.Message) {
	r.replies <- func() (any, error) { return message, nil }
}

func (r *received) fail(code codes.Code) {
	r.replies <- func() (any, error) { return nil, nodeSays(r.ctx, code, "as scripted") }
}

func (r *received) reserves() []*holdfastv1.ReserveRequest {
	if single, ok := r.request.(*holdfastv1.ReserveRequest); ok {
		return []*holdfastv1.ReserveRequest{single}
	}
	var all []*holdfastv1.ReserveRequest
	for _, each := range r.request.(*holdfastv1.ExecuteRequest).Commands {
		all = append(all, each.GetReserve())
	}
	return all
}

// A script is a client and a node that the test drives request by request. Attempts wait until the test frees a slot.
type script struct {
	*testing.T
	client   *Client
	requests chan *received
}

func newScript(t *testing.T, options Options) *script {
	s := &script{T: t, requests: make(chan *received, 1000)}
	hold := func(ctx context.Context, request any, _ *grpc.UnaryServerInfo, _ grpc.UnaryHandler) (any, error) {
		r := &received{ctx, request.(proto.Message), make(chan func() (any, error), 1)}
		s.requests <- r
		select {
		case reply := <-r.replies:
			return reply()
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	listener := bufconn.Listen(64 << 10)
	server := grpc.NewServer(grpc.UnaryInterceptor(hold))
	holdfastv1.RegisterLedgerServer(server, holdfastv1.UnimplementedLedgerServer{})
	go server.Serve(listener)
	t.Cleanup(server.Stop)
	options.Timeout = time.Hour
	options.Dialer = func(ctx context.Context, _ string) (net.Conn, error) { return listener.DialContext(ctx) }
	var err error
	if s.client, err = Open("a:1", options); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.client.Close)
	if s.client.batcher != nil {
		s.client.batcher.wait = func(*pacer) time.Duration { return time.Hour }
	}
	first := s.reserve(context.Background(), order("first")) // its reply shows that there is no rate limit
	s.next().answer()
	s.succeeds(first)
	return s
}

func receive[T any](t *testing.T, channel <-chan T) (value T) {
	t.Helper()
	select {
	case value = <-channel:
	case <-time.After(patience):
		t.Fatal("timed out")
	}
	return value
}

func (s *script) next() *received { s.Helper(); return receive(s.T, s.requests) }

func (s *script) nextOf(count int) *received {
	s.Helper()
	r := s.next()
	if _, isBatch := r.request.(*holdfastv1.ExecuteRequest); len(r.reserves()) != count || isBatch != (count > 1) {
		s.Fatalf("expected a request with %d commands, got %v", count, r.request)
	}
	return r
}

func (s *script) reserve(ctx context.Context, request *holdfastv1.ReserveRequest, options ...grpc.CallOption) <-chan error {
	ended := make(chan error, 1)
	go func() {
		result, err := s.client.Reserve(ctx, request, options...)
		if err == nil && result.Message != request.OrderId {
			err = fmt.Errorf("%s got the result of %s", request.OrderId, result.Message)
		}
		ended <- err
	}()
	return ended
}

func (s *script) succeeds(calls ...<-chan error) {
	s.Helper()
	for _, each := range calls {
		if err := receive(s.T, each); err != nil {
			s.Fatal(err)
		}
	}
}

// fill occupies both slots, which shows that these calls do not wait. It returns one of the requests.
func (s *script) fill(ctx context.Context) (r *received) {
	s.Helper()
	for range unbatchedCalls {
		s.reserve(ctx, order("in-flight"))
		r = s.nextOf(1)
	}
	return r
}

func (s *script) until(condition func() bool) {
	s.Helper()
	for end := time.Now().Add(patience); !condition(); time.Sleep(100 * time.Microsecond) {
		if time.Now().After(end) {
			s.Fatal("timed out")
		}
	}
}

func (s *script) waiting() (count int) {
	s.client.batcher.lock.Lock()
	defer s.client.batcher.lock.Unlock()
	for _, each := range s.client.batcher.queues {
		if each.next != nil {
			count += each.next.present
		}
	}
	return count
}

// addInFlight simulates another request with this many commands, and returns the function that ends it.
func (s *script) addInFlight(calls int) (finish func()) {
	s.client.batcher.lock.Lock()
	defer s.client.batcher.lock.Unlock()
	commands := s.client.batcher.queues[queueKey{}]
	commands.inFlight += calls
	return func() { s.client.batcher.finish(commands, calls, outcome{result: notExecuted}) }
}

// enqueue starts calls that must wait, in this order.
func (s *script) enqueue(ctx context.Context, requests ...*holdfastv1.ReserveRequest) (calls []<-chan error) {
	s.Helper()
	for _, each := range requests {
		before := s.waiting()
		calls = append(calls, s.reserve(ctx, each))
		s.until(func() bool { return s.waiting() > before })
	}
	return calls
}

// expiring has a distant deadline, and reports that it has passed when the test says so.
type expiring struct {
	context.Context
	deadline time.Time
	done     chan struct{}
}

func (c *expiring) Deadline() (time.Time, bool) { return c.deadline, true }
func (c *expiring) Done() <-chan struct{}       { return c.done }
func (c *expiring) Err() error {
	select {
	case <-c.done:
		return context.DeadlineExceeded
	default:
		return nil
	}
}

var background = context.Background()

func TestWaitingCommandsShareARequestAndKeepTheirIdentity(t *testing.T) {
	s := newScript(t, Options{})
	slot := s.fill(background)
	own := order("b")
	own.RequestId = "my-id"
	calls := s.enqueue(background, order("a"), own)
	var id string
	calls = append(calls, s.reserve(background, order("c"), SentAs(&id)))
	s.until(func() bool { return s.waiting() == 3 })
	slot.answer()
	batch := s.nextOf(3)
	batch.answer()
	s.succeeds(calls...)
	a, b, c := batch.reserves()[0], batch.reserves()[1], batch.reserves()[2]
	if whole := batch.request.(*holdfastv1.ExecuteRequest); whole.Atomic || whole.Resent || whole.RequestId != "" {
		t.Errorf("%v", whole)
	}
	if a.RequestId == "" || a.RequestId == id || a.RequestedAt == nil || a.Resent || b.RequestId != "my-id" || !b.Resent || c.RequestId != id {
		t.Errorf("%v", batch.request)
	}
}

func TestAWaitingCallIsSentWhenItsWaitEnds(t *testing.T) {
	s := newScript(t, Options{})
	s.client.batcher.wait = (*pacer).wait
	s.fill(background)
	call := s.reserve(background, order("a"))
	s.nextOf(1).answer()
	s.succeeds(call)
}

func TestALostBatchIsRetriedWithTheSameIDs(t *testing.T) {
	for name, lose := range map[string]func(*received){
		"unknown":         func(r *received) { r.fail(codes.Unknown) },
		"too few results": func(r *received) { r.reply(&holdfastv1.ExecuteResponse{}) },
		"unavailable":     func(r *received) { r.fail(codes.Unavailable) },
	} {
		s := newScript(t, Options{})
		slot := s.fill(background)
		calls := s.enqueue(background, order("a"), order("b"))
		slot.answer()
		batch := s.nextOf(2)
		finish := s.addInFlight(3) // so that the retries wait and are batched again
		lose(batch)
		s.until(func() bool { return s.waiting() == 2 })
		finish()
		again := s.nextOf(2)
		again.answer()
		s.succeeds(calls...)
		for _, each := range again.reserves() {
			wanted := proto.Clone(batch.reserves()[each.OrderId[0]-'a']).(*holdfastv1.ReserveRequest)
			wanted.Resent = name != "unavailable"
			if !proto.Equal(each, wanted) {
				t.Errorf("%s: %v, expected %v", name, each, wanted)
			}
		}
	}
}

func TestARefusedBatchIsSplit(t *testing.T) {
	s := newScript(t, Options{})
	slot := s.fill(background)
	calls := s.enqueue(background, order("good"), order("bad"))
	slot.answer()
	s.nextOf(2).fail(codes.InvalidArgument)
	for range calls {
		if r := s.nextOf(1); r.reserves()[0].OrderId == "bad" {
			r.fail(codes.InvalidArgument)
		} else {
			r.answer()
		}
	}
	s.succeeds(calls[0])
	failed(t, receive(t, calls[1]), ErrInvalid)
}

func TestCancellationAffectsOnlyItsOwnCall(t *testing.T) {
	s := newScript(t, Options{})
	slot := s.fill(background)
	early, cancelEarly := context.WithCancel(background)
	late, cancelLate := context.WithCancel(background)
	unsent, sent, other := s.enqueue(early, order("a")), s.enqueue(late, order("b")), s.enqueue(background, order("c"))
	cancelEarly()
	if failure := failed(t, receive(t, unsent[0]), ErrCancelled); failure.MayHaveBeenExecuted || failure.Attempts != 0 {
		t.Errorf("%+v", failure)
	}
	slot.answer()
	batch := s.nextOf(2)
	cancelLate()
	if failure := failed(t, receive(t, sent[0]), ErrCancelled); !failure.MayHaveBeenExecuted {
		t.Errorf("%+v", failure)
	}
	batch.answer()
	s.succeeds(other...)
}

func TestABatchIsCancelledWithItsLastCall(t *testing.T) {
	s := newScript(t, Options{})
	slot := s.fill(background)
	ctx, cancel := context.WithCancel(background)
	s.enqueue(ctx, order("a"), order("b"))
	slot.answer()
	batch := s.nextOf(2)
	cancel()
	receive(t, batch.ctx.Done())
}

func TestADeadlineAffectsOnlyItsOwnCall(t *testing.T) {
	s := newScript(t, Options{})
	slot := s.fill(background)
	brief, cancel := context.WithTimeout(background, 20*time.Millisecond)
	defer cancel()
	if err := receive(t, s.reserve(brief, order("unsent"))); !errors.Is(err, ErrNotExecuted) || !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("%v", err)
	}

	short := &expiring{background, time.Now().Add(10 * time.Minute), make(chan struct{})}
	s.enqueue(short, order("short"))
	long := s.enqueue(background, order("long"))
	slot.answer()
	batch := s.nextOf(2)
	if deadline, _ := batch.ctx.Deadline(); time.Until(deadline) < 10*time.Minute {
		t.Errorf("the batch ends at %v, with its shortest call", deadline)
	}
	close(short.done)
	s.until(func() bool { // the attempt has timed out, so the node is suspect
		s.client.lock.Lock()
		defer s.client.lock.Unlock()
		return s.client.endpoints.all[0].failures > 0
	})
	batch.answer()
	s.succeeds(long...)
}

func TestCloseEndsBatchedAndWaitingCalls(t *testing.T) {
	s := newScript(t, Options{})
	slot := s.fill(background)
	sent := s.enqueue(background, order("a"), order("b"))
	slot.answer()
	s.nextOf(2)
	unsent := s.enqueue(background, order("c"), order("d"))
	s.client.Close()
	for i, each := range append(sent, unsent...) {
		if failure := failed(t, receive(t, each), ErrClosed); failure.MayHaveBeenExecuted != (i < 2) {
			t.Errorf("call %d: %+v", i, failure)
		}
	}
	s.until(func() bool {
		s.client.batcher.lock.Lock()
		defer s.client.batcher.lock.Unlock()
		return len(s.client.batcher.queues) == 0
	})
}

func TestABatchHasLimits(t *testing.T) {
	s := newScript(t, Options{})
	s.fill(background)
	s.addInFlight(10 * maxBatchCalls)
	for range maxBatchCalls + 2 {
		s.reserve(background, order("small"))
	}
	s.nextOf(maxBatchCalls)
	s.until(func() bool { return s.waiting() == 2 })

	s = newScript(t, Options{})
	s.fill(background)
	large := order(strings.Repeat("x", maxBatchBytes/3))
	for range 5 {
		s.reserve(background, large)
	}
	s.nextOf(2)
	s.nextOf(2)
}

func TestCallsWaitForTheBatchInFlight(t *testing.T) {
	s := newScript(t, Options{})
	first := s.reserve(background, order("first"))
	slot := s.nextOf(1)
	finish := s.addInFlight(1)
	s.enqueue(background, order("a"), order("b"), order("c"))
	finish()
	batch := s.nextOf(3)
	s.enqueue(background, order("d"), order("e"))
	slot.answer()
	s.succeeds(first)
	s.enqueue(background, order("f"), order("g"))
	batch.answer()
	s.nextOf(4)
}

func TestABatchDoesNotWaitForASmallerRequest(t *testing.T) {
	s := newScript(t, Options{})
	s.fill(background)
	finish := s.addInFlight(3)
	s.enqueue(background, order("a"), order("b"), order("c"))
	finish()
	s.nextOf(3)
}

func TestALargeBatchOfCommandsDoesNotWait(t *testing.T) {
	s := newScript(t, Options{})
	s.fill(background)
	var calls []<-chan error
	for i := range minOverlapping {
		calls = append(calls, s.reserve(background, order(fmt.Sprint(i))))
	}
	s.nextOf(minOverlapping).answer()
	s.succeeds(calls...)
	s.until(func() bool { // the pacer has seen the round trip
		s.client.batcher.lock.Lock()
		defer s.client.batcher.lock.Unlock()
		return s.client.batcher.commands.requests == 1 && s.client.batcher.commands.fastest > 0
	})
}

func TestAWaitingCallTimesOutWithoutADeadlineInItsContext(t *testing.T) {
	for _, shared := range []time.Duration{time.Millisecond, time.Hour} {
		s := newScript(t, Options{})
		s.client.batcher.sharedTimeout = shared
		s.client.timeout = 20 * time.Millisecond
		patient, cancel := context.WithTimeout(background, time.Hour)
		s.fill(patient)
		failed(t, receive(t, s.reserve(background, order("a"))), ErrNotExecuted)
		cancel()
	}
}

func TestAnErrorHasACopyOfTheCommandAsItWasSent(t *testing.T) {
	s := newScript(t, Options{})
	own := order("a")
	call := s.reserve(background, own)
	r := s.nextOf(1)
	r.fail(codes.PermissionDenied)
	failure := failed(t, receive(t, call), ErrDenied)
	if !proto.Equal(own, order("a")) {
		t.Errorf("the caller's request was changed: %v", own)
	}
	own.Lines[0].Quantity++
	if !proto.Equal(failure.Request, r.request) {
		t.Errorf("%v, expected %v", failure.Request, r.request)
	}
}

func TestOnlyCallsWithTheSameTokenShareARequest(t *testing.T) {
	type userKey struct{}
	s := newScript(t, Options{Token: func(ctx context.Context) (string, error) { return fmt.Sprint(ctx.Value(userKey{})), nil }})
	users := []string{"ann", "bob"}
	var slots []*received
	for _, user := range users {
		ctx := context.WithValue(background, userKey{}, user)
		slots = append(slots, s.fill(ctx))
		s.enqueue(ctx, order(user), order(user))
	}
	for i, user := range users {
		slots[i].answer()
		batch := s.nextOf(2)
		if said := metadata.ValueFromIncomingContext(batch.ctx, "authorization"); len(said) != 1 || said[0] != "Bearer "+user || batch.reserves()[1].OrderId != user {
			t.Errorf("%v sent %v", said, batch.request)
		}
	}
}

func TestCallsThatAreNeverBatched(t *testing.T) {
	s := newScript(t, Options{})
	s.fill(background)
	traced := order("traced")
	traced.TraceId = "trace"
	for _, start := range []func(){
		func() {
			s.reserve(metadata.AppendToOutgoingContext(background, "traceparent", "00-1-2-01"), order("a"))
		},
		func() { s.reserve(background, traced) },
		func() { s.reserve(background, order("a"), grpc.Header(&metadata.MD{})) },
		func() { s.reserve(background, order(strings.Repeat("x", maxBatchBytes))) },
	} {
		start()
		s.nextOf(1) // although both slots are in use
	}
}

func TestClientsThatNeverBatch(t *testing.T) {
	pass := func(ctx context.Context, method string, request, reply any, conn *grpc.ClientConn, next grpc.UnaryInvoker, options ...grpc.CallOption) error {
		return next(ctx, method, request, reply, conn, options...)
	}
	for _, options := range []Options{{DisableBatching: true}, {DialOptions: []grpc.DialOption{grpc.WithUnaryInterceptor(pass)}}} {
		if s := newScript(t, options); s.client.batcher != nil {
			t.Errorf("%+v batches", options)
		}
	}
}

func TestARateLimitedClientDoesNotBatch(t *testing.T) {
	s := newScript(t, Options{})
	call := s.reserve(background, order("a"))
	r := s.next()
	if err := grpc.SetHeader(r.ctx, metadata.Pairs(metadataLimited, "1")); err != nil {
		t.Fatal(err)
	}
	r.answer()
	s.succeeds(call)
	s.fill(background)
	s.fill(background)
}

func TestWaitingReadsShareARequest(t *testing.T) {
	s := newScript(t, Options{})
	read := func(request *holdfastv1.GetStockRequest) <-chan error {
		ended := make(chan error, 1)
		go func() {
			reply, err := s.client.GetStock(background, request)
			if err == nil && (reply.Stock.Sku != request.Sku || reply.LogIndex != 42) {
				err = fmt.Errorf("%v got %v", request, reply)
			}
			ended <- err
		}()
		return ended
	}
	var slot *received
	for _, request := range []*holdfastv1.GetStockRequest{{}, {}, {MinLogIndex: 1}, {Consistency: holdfastv1.Consistency_STALE}, {MaxAge: durationpb.New(time.Second)}} {
		read(request)
		if r := s.next(); slot == nil { // two fill the slots, and the others never wait
			slot = r
		}
	}
	a, b := read(&holdfastv1.GetStockRequest{Sku: "A", Warehouse: 7}), read(&holdfastv1.GetStockRequest{Sku: "B", Warehouse: 7})
	s.until(func() bool { return s.waiting() == 2 })
	slot.answer()
	batch := s.next()
	if keys := batch.request.(*holdfastv1.BatchGetStockRequest).Keys; len(keys) != 2 || keys[1].Warehouse != 7 {
		t.Errorf("%v", keys)
	}
	batch.answer()
	s.succeeds(a, b)
}
