package holdfast

import (
	"testing"
	"time"
)

func TestWhenWaitingAttemptsAreDue(t *testing.T) {
	for _, each := range []struct {
		waiting, inFlight int
		reads, commands   bool
	}{
		{1, 0, true, true},
		{1, 1, true, true},
		{1, 2, false, false},
		{31, 2, false, false},
		{32, 64, false, true},
		{32, 65, false, false},
		{200, 400, false, true},
	} {
		if isDue(true, each.waiting, each.inFlight) != each.reads || isDue(false, each.waiting, each.inFlight) != each.commands {
			t.Errorf("expected %+v", each)
		}
	}
}

func TestTheWaitFollowsTheQueuingDelay(t *testing.T) {
	const ms = time.Millisecond
	var p pacer
	for _, step := range []struct {
		name            string
		requests        int
		roundTrip, wait time.Duration
	}{
		{"distant but idle nodes", 100, 20 * ms, minBatchWait},
		{"one stall", 1, time.Minute, maxBatchWait / 4},
		{"busy nodes", 100, 22 * ms, 4 * ms},
		{"overloaded nodes", 100, time.Second, maxBatchWait},
		{"idle again", 100, 20 * ms, minBatchWait},
		{"a more distant leader", baselineRequests, 50 * ms, minBatchWait},
	} {
		for i := 0; i < step.requests; i++ {
			p.observe(step.roundTrip)
		}
		if wait := p.wait().Round(time.Microsecond); wait != step.wait {
			t.Errorf("%s: %v, expected %v", step.name, wait, step.wait)
		}
	}
}
