package holdfast

import (
	"context"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/durationpb"

	"holdfast/client/go/holdfastv1"
)

// Reads with max_age go to a random node. A node of an older release refuses them, and is then skipped for a while. If
// no other node is available, it gets a linearizable read instead, which meets any max_age.

// A node that refused max_age gets it again after this time, because it may have been upgraded.
const olderPeriod = 10 * time.Second

func isBounded(request proto.Message) bool {
	if report, ok := request.(*holdfastv1.GetReportRequest); ok && report.Consistency == holdfastv1.Consistency_STALE {
		return false // max_age limits only the reuse of a result, which older nodes support
	}
	read, ok := request.(interface{ GetMaxAge() *durationpb.Duration })
	return ok && read.GetMaxAge() != nil
}

func asLinearizable(request proto.Message) proto.Message {
	message := proto.Clone(request).ProtoReflect()
	fields := message.Descriptor().Fields()
	message.Clear(fields.ByName("max_age"))
	message.Clear(fields.ByName("consistency"))
	return message.Interface()
}

// isOlderNode matches messages, because released nodes have no code for this refusal.
func isOlderNode(err error) bool {
	code := statusCode(err)
	return code == codes.Unimplemented || (code == codes.InvalidArgument &&
		(strings.Contains(words(err), "this node is older than the client") ||
			strings.Contains(words(err), "max_age requires the consistency STALE")))
}

// chooseBounded returns a node of an older release only if all others are suspect.
func (table *endpoints) chooseBounded(now time.Time) *endpoint {
	candidates := make([]*endpoint, 0, mostEndpoints)
	for _, each := range table.all {
		if each.isUsable() && !each.suspectUntil.After(now) && !each.olderUntil.After(now) {
			candidates = append(candidates, each)
		}
	}
	if len(candidates) == 0 {
		return table.chooseAny(now)
	}
	return candidates[table.random.Intn(len(candidates))]
}

// chooseUntried returns first, or another node if the call has tried that one. It starts again once all are tried.
// Without a quorum, the one node that can answer is suspect too, because it fails all other calls.
func (call *call) chooseUntried(table *endpoints, first *endpoint) *endpoint {
	if call.tried != nil {
		for _, each := range append([]*endpoint{first}, table.all...) {
			if each.isUsable() && !call.tried[each] {
				call.tried[each] = true
				return each
			}
		}
	}
	call.tried = map[*endpoint]bool{first: true}
	return first
}

// sendBounded makes one attempt of a read with max_age.
func (call *call) sendBounded(ctx context.Context, token string, reply any, options []grpc.CallOption) outcome {
	ctx, cancel := context.WithDeadline(ctx, call.until)
	defer cancel()
	client, began, isOlder := call.client, time.Now(), false
	node, ctx := client.beginAttempt(withToken(ctx, token), func(table *endpoints, now time.Time) *endpoint {
		chosen := call.chooseUntried(table, table.chooseBounded(now))
		isOlder = chosen.olderUntil.After(now)
		return chosen
	}, began)
	if node == nil {
		return outcome{result: refused, refusal: ErrClosed}
	}
	request := call.request
	if isOlder {
		request = asLinearizable(request)
	}
	check := func() error { return checkReply(request, reply) }
	ended := client.invoke(ctx, node, began, call.method, request, reply, check, options)
	if !isOlder && isOlderNode(ended.err) {
		client.lock.Lock()
		defer client.lock.Unlock()
		node.olderUntil = time.Now().Add(olderPeriod)
		call.tried = nil // the node can still take a linearizable read
		ended.result, ended.refusal = notExecuted, ""
	}
	return ended
}
