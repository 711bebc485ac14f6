package holdfast

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"holdfast/client/go/holdfastv1"
)

// The rules of attempts are held against nodes that misbehave by tests/clients, for all languages alike. Here is what Go adds to them.

func failed(t *testing.T, err error, kind Kind) *Error {
	t.Helper()
	var failure *Error
	if !errors.As(err, &failure) || !errors.Is(err, kind) {
		t.Fatalf("%v, not %q", err, kind)
	}
	return failure
}

func TestWhatWasNeverSentIsNoDoubt(t *testing.T) {
	nodes := newCluster(t, "a:1")
	client := nodes.open(t, "gone:1,a:1", Options{})
	client.ask("gone:1")
	result, err := client.Reserve(context.Background(), order("one"))
	if err != nil || result.Verdict != holdfastv1.Verdict_OK {
		t.Fatal(result, err)
	}
	if seen := nodes["a:1"].attempts(); len(seen) != 1 || seen[0].Resent {
		t.Errorf("%v: no attempt before this one had left", seen)
	}
}

func TestNobodyIsThere(t *testing.T) {
	client := cluster{}.open(t, "gone:1", Options{Timeout: 200 * time.Millisecond})
	_, err := client.Reserve(context.Background(), order("one"))
	failure := failed(t, err, ErrNotExecuted)
	if failure.MayHaveBeenExecuted || !errors.Is(err, context.DeadlineExceeded) || status.Code(err) != codes.Unavailable {
		t.Errorf("%+v", failure)
	}
	for _, part := range []string{"Reserve: not executed", "gone:1", "nobody is there"} {
		if !strings.Contains(err.Error(), part) {
			t.Errorf("%q lacks %q", err, part)
		}
	}
}

// hangs answers nobody, and tells when it is asked.
func hangs(asked chan<- struct{}) func(context.Context, *holdfastv1.ReserveRequest) (*holdfastv1.CommandResult, error) {
	return func(ctx context.Context, _ *holdfastv1.ReserveRequest) (*holdfastv1.CommandResult, error) {
		asked <- struct{}{}
		<-ctx.Done()
		return nil, ctx.Err()
	}
}

func TestACancelledCallEndsAtOnce(t *testing.T) {
	nodes := newCluster(t, "a:1")
	asked := make(chan struct{}, 10)
	nodes["a:1"].reserve = hangs(asked)
	client := nodes.open(t, "a:1", Options{Timeout: time.Hour})
	ctx, cancel := context.WithCancel(context.Background())
	go func() {
		<-asked
		cancel()
	}()
	_, err := client.Reserve(ctx, order("one"))
	failure := failed(t, err, ErrCancelled)
	if !failure.MayHaveBeenExecuted || !errors.Is(err, context.Canceled) || failure.Request.(*holdfastv1.ReserveRequest).RequestId == "" {
		t.Errorf("%+v", failure)
	}
	// Before the first attempt there is no doubt.
	_, err = client.Reserve(ctx, order("two"))
	if failure := failed(t, err, ErrCancelled); failure.MayHaveBeenExecuted || failure.Attempts != 0 {
		t.Errorf("%+v", failure)
	}
	if client.endpoints.all[0].failures != 0 {
		t.Error("the node is suspect, because the program was impatient")
	}
}

func TestTimeIsUpBeforeTheCall(t *testing.T) {
	nodes := newCluster(t, "a:1")
	client := nodes.open(t, "a:1", Options{})
	ctx, cancel := context.WithTimeout(context.Background(), -time.Second)
	defer cancel()
	_, err := client.Reserve(ctx, order("one"))
	failure := failed(t, err, ErrNotExecuted)
	if failure.Attempts != 0 || !errors.Is(err, context.DeadlineExceeded) || client.endpoints.all[0].failures != 0 {
		t.Errorf("%+v", failure)
	}
}

func TestARequestThatIsTooLarge(t *testing.T) {
	nodes := newCluster(t, "a:1")
	client := nodes.open(t, "a:1", Options{})
	large := order("one")
	large.Remark = strings.Repeat("x", maxRequestBytes)
	_, err := client.Reserve(context.Background(), large)
	if failure := failed(t, err, ErrInvalid); failure.Attempts != 0 || !strings.Contains(err.Error(), "split it into smaller requests") {
		t.Errorf("%v", err)
	}
}

func TestATextThatIsNoUTF8(t *testing.T) {
	client := newCluster(t, "a:1").open(t, "a:1", Options{})
	_, err := client.Reserve(context.Background(), order("caf\xe9"))
	if failure := failed(t, err, ErrInvalid); failure.Attempts != 0 {
		t.Errorf("%v", err)
	}
}

func TestAnEmptyListDoesNotMeanAll(t *testing.T) {
	client := newCluster(t, "a:1").open(t, "a:1", Options{})
	release := &holdfastv1.ReleaseRequest{OrderId: "one", Lines: []*holdfastv1.Line{}}
	_, err := client.Release(context.Background(), release)
	failed(t, err, ErrInvalid)
	batch := &holdfastv1.ExecuteRequest{Commands: []*holdfastv1.Command{{Command: &holdfastv1.Command_Release{Release: release}}}}
	_, err = client.Execute(context.Background(), batch)
	failed(t, err, ErrInvalid)
	release.Lines = nil
	_, err = client.Release(context.Background(), release)
	failed(t, err, ErrUnsupported) // it was sent
}

func TestCloseEndsWhatIsUnderWay(t *testing.T) {
	nodes := newCluster(t, "a:1")
	asked := make(chan struct{}, 10)
	nodes["a:1"].reserve = hangs(asked)
	client := nodes.open(t, "a:1", Options{Timeout: time.Hour})
	go func() {
		<-asked
		client.Close()
		client.Close() // once more does nothing
	}()
	_, err := client.Reserve(context.Background(), order("one"))
	if failure := failed(t, err, ErrClosed); !failure.MayHaveBeenExecuted {
		t.Errorf("%+v", failure)
	}
	_, err = client.Reserve(context.Background(), order("two"))
	if failure := failed(t, err, ErrClosed); failure.MayHaveBeenExecuted {
		t.Errorf("%+v", failure)
	}
}

func TestADoubtStays(t *testing.T) {
	nodes := newCluster(t, "a:1")
	count := 0
	nodes["a:1"].reserve = func(ctx context.Context, _ *holdfastv1.ReserveRequest) (*holdfastv1.CommandResult, error) {
		if count++; count == 1 {
			return &holdfastv1.CommandResult{}, nil // no verdict: no answer
		}
		return nil, nodeSays(ctx, codes.InvalidArgument, "no such field")
	}
	client := nodes.open(t, "a:1", Options{})
	_, err := client.Reserve(context.Background(), order("one"))
	failure := failed(t, err, ErrOutcomeUnknown)
	if failure.Attempts != 2 || !failure.Request.(*holdfastv1.ReserveRequest).Resent {
		t.Errorf("%+v", failure)
	}
}

func TestReadsAreNeverInDoubt(t *testing.T) {
	nodes := newCluster(t, "a:1")
	var count atomic.Int32
	nodes["a:1"].getStock = func(ctx context.Context) error {
		if count.Add(1) == 1 {
			return nodeSays(ctx, codes.Unavailable, "no quorum")
		}
		<-ctx.Done()
		return ctx.Err()
	}
	client := nodes.open(t, "a:1", Options{Timeout: time.Second})
	_, err := client.GetStock(context.Background(), &holdfastv1.GetStockRequest{Sku: "TEAPOT"})
	failure := failed(t, err, ErrNotExecuted)
	if failure.Request != nil || failure.MayHaveBeenExecuted || failure.Attempts < 2 {
		t.Errorf("%+v", failure)
	}
	if !strings.Contains(err.Error(), "no quorum") {
		t.Errorf("%q does not say why", err)
	}
}

func TestATokenIsReadAnew(t *testing.T) {
	nodes := newCluster(t, "a:1")
	var said []string
	nodes["a:1"].reserve = func(ctx context.Context, _ *holdfastv1.ReserveRequest) (*holdfastv1.CommandResult, error) {
		sent, _ := metadata.FromIncomingContext(ctx)
		said = append(said, sent.Get("authorization")...)
		return &holdfastv1.CommandResult{Verdict: holdfastv1.Verdict_OK}, nil
	}
	file := filepath.Join(t.TempDir(), "token")
	client := nodes.open(t, "a:1", Options{Token: TokenFile(file)})
	for _, token := range []string{"first\n", "second"} {
		if err := os.WriteFile(file, []byte(token), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := client.Reserve(context.Background(), order("one")); err != nil {
			t.Fatal(err)
		}
	}
	if strings.Join(said, ", ") != "Bearer first, Bearer second" {
		t.Errorf("%q", said)
	}
	for _, token := range []string{"", "two words", "mañana"} {
		if err := os.WriteFile(file, []byte(token), 0o600); err != nil {
			t.Fatal(err)
		}
		_, err := client.Reserve(context.Background(), order("one"))
		failed(t, err, ErrDenied)
	}
	os.Remove(file)
	_, err := client.Reserve(context.Background(), order("one"))
	if failure := failed(t, err, ErrDenied); failure.MayHaveBeenExecuted || !strings.Contains(err.Error(), file) {
		t.Errorf("%v", err)
	}
}

func TestATokenIsNotWaitedForLongerThanACall(t *testing.T) {
	slow := func(ctx context.Context) (string, error) {
		<-ctx.Done()
		return "", ctx.Err()
	}
	client := newCluster(t, "a:1").open(t, "a:1", Options{Token: slow})
	ctx, cancel := context.WithCancel(context.Background())
	time.AfterFunc(10*time.Millisecond, cancel)
	_, err := client.Reserve(ctx, order("one"))
	failed(t, err, ErrCancelled)
}

func TestManyAtOnce(t *testing.T) {
	nodes := newCluster(t, "a:1", "b:1", "c:1")
	for address, each := range nodes {
		each.reserve = func(ctx context.Context, _ *holdfastv1.ReserveRequest) (*holdfastv1.CommandResult, error) {
			if address != "c:1" && time.Now().UnixNano()%3 == 0 {
				return nil, nodeSays(ctx, codes.Unavailable, "no leader")
			}
			return &holdfastv1.CommandResult{Verdict: holdfastv1.Verdict_OK}, leaderIs(ctx, "c:1")
		}
	}
	client := nodes.open(t, "a:1,b:1", Options{Timeout: time.Minute, DisableBatching: true})
	var all sync.WaitGroup
	for range 50 {
		all.Go(func() {
			for range 10 {
				if _, err := client.Reserve(context.Background(), order("one")); err != nil {
					t.Error(err)
				}
			}
		})
	}
	all.Wait()
	ids := map[string]bool{}
	for _, each := range nodes {
		for _, seen := range each.attempts() {
			ids[seen.RequestId] = true
		}
	}
	if len(ids) != 500 {
		t.Errorf("%d requests, not 500", len(ids))
	}
}

func TestANilRequestIsAnEmptyOne(t *testing.T) {
	nodes := newCluster(t, "a:1")
	nodes["a:1"].watch = func(_ *holdfastv1.WatchRequest, stream holdfastv1.Ledger_WatchServer) error {
		return stream.Send(&holdfastv1.WatchEvent{Position: "first"})
	}
	client := nodes.open(t, "a:1", Options{Timeout: time.Minute})
	if _, err := client.Reserve(context.Background(), nil); err != nil { // a real node would refuse it
		t.Error(err)
	}
	events, err := client.Watch(context.Background(), nil)
	if err != nil {
		t.Fatal(err)
	}
	if event, err := events.Recv(); err != nil || event.Position != "first" {
		t.Errorf("%v, %v", event, err)
	}
}
