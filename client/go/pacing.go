package holdfast

import "time"

// This file decides when waiting attempts are sent. It has no clock and no network.
//
// Much of a request's cost does not depend on its size, so attempts normally wait for the request in flight, and batches
// grow with the load. But waiting gains nothing if the nodes are merely far away. The wait is therefore limited by the
// queuing delay: the time by which recent requests were slower than the fastest one.

const (
	unbatchedCalls = 2  // with fewer calls in flight, an attempt does not wait
	minOverlapping = 32 // commands that are worth a second request in flight

	minBatchWait = 250 * time.Microsecond
	maxBatchWait = 10 * time.Millisecond

	// The fastest round trip is measured again after this many requests, because the leader may have moved.
	baselineRequests = 4096
)

// isDue reports whether the waiting attempts are sent before their wait ends. Both numbers count calls, not requests.
func isDue(isRead bool, waiting, inFlight int) bool {
	// With two large batches of commands, the nodes execute one while they write the other to disk.
	overlaps := !isRead && waiting >= minOverlapping && 2*waiting >= inFlight
	return overlaps || inFlight < unbatchedCalls
}

// A pacer estimates the queuing delay of reads, or of commands.
type pacer struct {
	requests int // since fastest was reset
	fastest  time.Duration
	delay    time.Duration // a moving average
}

// observe records the round trip of an answered request.
func (p *pacer) observe(roundTrip time.Duration) {
	if p.requests == 0 || roundTrip < p.fastest {
		p.fastest = roundTrip
	}
	p.requests = (p.requests + 1) % baselineRequests
	p.delay += (min(roundTrip-p.fastest, maxBatchWait) - p.delay) / 8
}

// wait returns how long a new batch may wait.
func (p *pacer) wait() time.Duration {
	return min(max(2*p.delay, minBatchWait), maxBatchWait)
}
