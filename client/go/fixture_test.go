package holdfast

import (
	"context"
	"net"
	"sync"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/grpc/test/bufconn"

	"holdfast/client/go/holdfastv1"
)

// Nodes in this process, without sockets. A client finds them by their addresses, which are names.

type node struct {
	holdfastv1.UnimplementedLedgerServer
	listener *bufconn.Listener
	// What becomes of the calls that tests make.
	reserve  func(context.Context, *holdfastv1.ReserveRequest) (*holdfastv1.CommandResult, error)
	getStock func(context.Context) error
	watch    func(*holdfastv1.WatchRequest, holdfastv1.Ledger_WatchServer) error

	lock sync.Mutex
	seen []*holdfastv1.ReserveRequest
}

func (n *node) Reserve(ctx context.Context, request *holdfastv1.ReserveRequest) (*holdfastv1.CommandResult, error) {
	n.lock.Lock()
	n.seen = append(n.seen, request)
	n.lock.Unlock()
	if n.reserve != nil {
		return n.reserve(ctx, request)
	}
	return &holdfastv1.CommandResult{Verdict: holdfastv1.Verdict_OK}, nil
}

func (n *node) GetStock(ctx context.Context, _ *holdfastv1.GetStockRequest) (*holdfastv1.GetStockResponse, error) {
	return nil, n.getStock(ctx)
}

func (n *node) Watch(request *holdfastv1.WatchRequest, stream holdfastv1.Ledger_WatchServer) error {
	return n.watch(request, stream)
}

func (n *node) attempts() []*holdfastv1.ReserveRequest {
	n.lock.Lock()
	defer n.lock.Unlock()
	return n.seen
}

type cluster map[string]*node

func newCluster(t *testing.T, addresses ...string) cluster {
	return newClusterWith(t, nil, addresses...)
}

func newClusterWith(t *testing.T, options []grpc.ServerOption, addresses ...string) cluster {
	nodes := cluster{}
	for _, address := range addresses {
		each := &node{listener: bufconn.Listen(64 << 10)}
		server := grpc.NewServer(options...)
		holdfastv1.RegisterLedgerServer(server, each)
		go server.Serve(each.listener)
		t.Cleanup(server.Stop)
		nodes[address] = each
	}
	return nodes
}

// open returns a client for which an address that is no node's is a machine that refuses connections.
func (nodes cluster) open(t *testing.T, addresses string, options Options) *Client {
	t.Helper()
	options.Dialer = func(ctx context.Context, address string) (net.Conn, error) {
		if each, ok := nodes[address]; ok {
			return each.listener.DialContext(ctx)
		}
		return nil, &net.OpError{Op: "dial", Err: net.UnknownNetworkError("nobody is there")}
	}
	client, err := Open(addresses, options)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	return client
}

// ask makes an address the one that is asked first.
func (client *Client) ask(address string) {
	client.lock.Lock()
	defer client.lock.Unlock()
	client.endpoints.preferred = client.endpoints.find(address)
}

// nodeSays is a failure as nodes mark them.
func nodeSays(ctx context.Context, code codes.Code, words string) error {
	if err := grpc.SetTrailer(ctx, metadata.Pairs(metadataNode, "7")); err != nil {
		return err
	}
	return status.Error(code, words)
}

func leaderIs(ctx context.Context, address string) error {
	return grpc.SetHeader(ctx, metadata.Pairs(metadataLeader, address))
}

func order(id string) *holdfastv1.ReserveRequest {
	return &holdfastv1.ReserveRequest{OrderId: id, Lines: []*holdfastv1.Line{{Sku: "TEAPOT", Quantity: 1}}}
}
