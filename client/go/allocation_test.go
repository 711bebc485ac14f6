package holdfast

import (
	"testing"

	"holdfast/client/go/holdfastv1"
)

// The client needs 4 allocations per call, and the node needs 9 to decode the command. The rest of the limit covers each
// request, and differences between Go releases.
func TestABatchedCommandNeedsFewAllocations(t *testing.T) {
	const calls, limit = maxBatchCalls, 16
	s := newScript(t, Options{})
	s.client.batcher.sharedTimeout = patience
	s.fill(background)
	s.addInFlight(10 * calls) // so that only a full batch is sent
	request, reply := order("order"), &holdfastv1.ExecuteResponse{}
	start, ended := make(chan struct{}), make(chan error)
	defer close(start)
	for range calls {
		reply.Results = append(reply.Results, &holdfastv1.CommandResult{Verdict: holdfastv1.Verdict_OK})
		go func() {
			for range start {
				_, err := s.client.Reserve(background, request)
				ended <- err
			}
		}()
	}
	allocations := testing.AllocsPerRun(5, func() {
		for range calls {
			start <- struct{}{}
		}
		s.next().reply(reply)
		for range calls {
			if err := <-ended; err != nil {
				t.Error(err)
			}
		}
	})
	if allocations > limit*calls {
		t.Errorf("%.1f allocations per call; the limit is %d", allocations/calls, limit)
	}
}
