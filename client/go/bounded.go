package holdfast

import (
	"context"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/durationpb"

	"holdfast/client/go/holdfastv1"
)

// Reads with max_age go to a random node.

func isBounded(request proto.Message) bool {
	if report, ok := request.(*holdfastv1.GetReportRequest); ok && report.Consistency == holdfastv1.Consistency_STALE {
		return false // max_age limits only the reuse of a result
	}
	read, ok := request.(interface{ GetMaxAge() *durationpb.Duration })
	return ok && read.GetMaxAge() != nil
}

// chooseBounded spreads the reads evenly over the nodes that are not suspect.
func (table *endpoints) chooseBounded(now time.Time) *endpoint {
	candidates := make([]*endpoint, 0, mostEndpoints)
	for _, each := range table.all {
		if each.isUsable() && !each.suspectUntil.After(now) {
			candidates = append(candidates, each)
		}
	}
	if len(candidates) == 0 {
		return table.chooseAny(now)
	}
	return candidates[table.random.IntN(len(candidates))]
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
	client, began := call.client, time.Now()
	node, ctx := client.beginAttempt(withToken(ctx, token), func(table *endpoints, now time.Time) *endpoint {
		return call.chooseUntried(table, table.chooseBounded(now))
	}, began)
	if node == nil {
		return outcome{result: refused, refusal: ErrClosed}
	}
	check := func() error { return checkReply(call.request, reply) }
	return client.invoke(ctx, node, began, call.method, call.request, reply, check, options)
}
