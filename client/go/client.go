// Package holdfast is a client for Holdfast, a replicated stock ledger. It finds the leader, retries commands with the
// same request id, and distinguishes refusals, commands that were not executed, and unknown outcomes.
//
//	client, err := holdfast.Open("127.0.0.1:7070,127.0.0.1:7071,127.0.0.1:7072", holdfast.Options{})
//	…
//	result, err := client.Reserve(ctx, &holdfastv1.ReserveRequest{OrderId: "order-1", Lines: []*holdfastv1.Line{{Sku: "TEAPOT", Quantity: 2}}})
//
// Client has every method of the Ledger service (package holdfastv1). Refusals are returned in result.Verdict, and Check
// turns them into errors. All other errors have the type *Error. Package holdfasttest starts a node for a test.
package holdfast

//go:generate ./generate

import (
	"context"
	"crypto/tls"
	"fmt"
	"math/rand/v2"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/keepalive"

	"holdfast/client/go/holdfastv1"
)

// What a reply may have: a refusal repeats its lines, so it may outgrow the request.
const mostReplyBytes = 16 << 20

// With a fixed flow-control window, gRPC does not follow each reply with a ping to estimate the bandwidth.
const windowBytes = 4 << 20

// Options configures a Client. The zero value suits a cluster without TLS or tokens.
type Options struct {
	// The timeout of a call, including retries, if its context has no deadline. Default: 10 s.
	Timeout time.Duration
	// The TLS configuration, or nil for plaintext. See TLSFiles.
	TLS *tls.Config
	// The source of the authentication token, or nil for none. See Token and TokenFile.
	Token TokenSource
	// Additional gRPC options, such as interceptors or a stats handler that trace each attempt. They may depend on each
	// call's context, so a client with any DialOptions does not batch calls.
	DialOptions []grpc.DialOption
	// DisableLeaderHints restricts the client to the addresses given to Open; followers forward its commands. By
	// default the client calls the leader directly, after it has verified in the background that the address in a
	// follower's hint is reachable and leads to that leader.
	DisableLeaderHints bool
	// DisableBatching sends each call in a request of its own. By default, when two calls are in flight, further
	// commands and GetStock calls wait briefly, at most 10 ms, and are sent together.
	DisableBatching bool
	// Dialer opens the connections to nodes, for example through a tunnel. Default: TCP.
	Dialer func(ctx context.Context, address string) (net.Conn, error)
}

// Client calls the ledger. It is safe for concurrent use, so one Client can serve a whole process.
//
// A call returns no later than its context ends. A stream from Watch resumes on another node after a failure.
//
// In a test, &Client{LedgerClient: mock} is a Client whose methods all call the mock.
type Client struct {
	holdfastv1.LedgerClient

	timeout time.Duration
	token   TokenSource
	closing chan struct{} // closed by Close

	batcher *batcher // nil if batching is off
	// The last reply showed no rate limit. Nodes count a batch differently from its calls, so batching requires this.
	isUnlimited atomic.Bool

	lock      sync.Mutex // of all that follows
	isClosed  bool
	endpoints *endpoints
	random    *rand.Rand
}

// Open creates a client for the given node addresses, "host:port,host:port". It does not wait for a connection. The
// list need not include the leader.
func Open(addresses string, options Options) (*Client, error) {
	if options.Timeout < 0 {
		return nil, fmt.Errorf("holdfast: Options.Timeout is %v; it must not be negative", options.Timeout)
	}
	random := rand.New(rand.NewPCG(rand.Uint64(), rand.Uint64()))
	client := &Client{timeout: options.Timeout, token: options.Token, closing: make(chan struct{}), random: random}
	if client.timeout == 0 {
		client.timeout = defaultTimeout
	}
	table, err := newEndpoints(addresses, options.dial, client.random)
	if err != nil {
		return nil, fmt.Errorf("holdfast: %w", err)
	}
	if !options.DisableBatching && len(options.DialOptions) == 0 {
		client.batcher = newBatcher(client)
	}
	table.ignoresHints = options.DisableLeaderHints
	client.endpoints = table
	client.LedgerClient = holdfastv1.NewLedgerClient((*connection)(client))
	return client, nil
}

// Close closes the client. Calls in flight return ErrClosed.
func (client *Client) Close() {
	client.lock.Lock()
	defer client.lock.Unlock()
	if !client.isClosed && client.closing != nil { // a Client around a mock has nothing to close
		client.isClosed = true
		close(client.closing)
		client.endpoints.close()
	}
}

// A connection to one node, which is made when it is needed.
func (options *Options) dial(address string) (*grpc.ClientConn, error) {
	security := insecure.NewCredentials()
	if options.TLS != nil {
		security = credentials.NewTLS(options.TLS)
	}
	own := []grpc.DialOption{
		grpc.WithTransportCredentials(security),
		grpc.WithDisableRetry(), // we do it, and say so
		grpc.WithDisableServiceConfig(),
		grpc.WithNoProxy(),
		grpc.WithStaticStreamWindowSize(windowBytes),
		grpc.WithStaticConnWindowSize(windowBytes),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(mostReplyBytes)),
		// A machine that is gone closes no connection: it is asked for a sign of life.
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Second, Timeout: 3 * time.Second}),
		// A node that comes back is found within a second, not within gRPC's two minutes.
		grpc.WithConnectParams(grpc.ConnectParams{
			Backoff:           backoff.Config{BaseDelay: 50 * time.Millisecond, Multiplier: 2, Jitter: 0.2, MaxDelay: time.Second},
			MinConnectTimeout: 3 * time.Second,
		}),
	}
	if options.Dialer != nil {
		own = append(own, grpc.WithContextDialer(options.Dialer))
	}
	// passthrough: a name is looked up anew for each connection, for a node may come back under another address.
	return grpc.NewClient("passthrough:///"+address, append(own, options.DialOptions...)...)
}

// wait returns early when the context ends or the client is closed.
func (client *Client) wait(ctx context.Context, pause time.Duration) {
	timer := time.NewTimer(pause)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-ctx.Done():
	case <-client.closing:
	}
}

// interruption returns why a call is to end now, whatever its attempts have met, or "".
func (client *Client) interruption(ctx context.Context) Kind {
	select {
	case <-client.closing:
		return ErrClosed
	default:
	}
	if ctx.Err() == context.Canceled {
		return ErrCancelled
	}
	return ""
}
