package holdfast

import (
	"strconv"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
)

// This file has the retry policy: how to classify an attempt, and how long to wait before the next one. It uses neither
// the clock nor the network.

const (
	defaultTimeout = 10 * time.Second
	// The minimum timeout of an attempt. Otherwise an attempt gets a quarter of the call's timeout, so that a node that
	// hangs cannot use all of it.
	shortestAttempt = 500 * time.Millisecond
	// The time reserved for the last attempt. A shorter attempt would probably time out, and so turn a known outcome
	// into an unknown one.
	lastAttempt   = 50 * time.Millisecond
	shortestPause = 10 * time.Millisecond
	longestPause  = 500 * time.Millisecond
	// The first electionAttempts attempts outlast an election. They are at most electionPause apart, so that the backoff
	// adds little to a failover.
	electionAttempts = 10
	electionPause    = 200 * time.Millisecond
)

// result classifies one attempt.
type result int

const (
	answered    result = iota // the ledger replied
	notExecuted               // not executed; another node may succeed
	overloaded                // not executed; the cluster is overloaded
	inDoubt                   // possibly executed
	refused                   // not executed; every node would refuse it
)

// evidence is what is known about a failed attempt, besides its status.
type evidence struct {
	isMarked bool // the status comes from a node, not from a proxy or the local gRPC library
	isSent   bool // the request may have been sent
}

// classify returns the result of an attempt. For `refused` it also returns the kind of error that ends the call.
func classify(code codes.Code, seen evidence) (result, Kind) {
	switch code {
	case codes.OK:
		return answered, ""
	case codes.InvalidArgument:
		return refused, ErrInvalid
	case codes.OutOfRange:
		return refused, ErrOutOfRange
	case codes.FailedPrecondition:
		return refused, ErrRefused
	case codes.PermissionDenied, codes.Unauthenticated:
		return refused, ErrDenied
	case codes.Unimplemented:
		return refused, ErrUnsupported
	}
	switch {
	case !seen.isSent:
		return notExecuted, ""
	case seen.isMarked && code == codes.Unavailable:
		return notExecuted, ""
	case seen.isMarked && code == codes.ResourceExhausted:
		return overloaded, ""
	}
	return inDoubt, ""
}

// attemptTimeout returns how long one attempt of a call may take.
func attemptTimeout(timeout time.Duration) time.Duration {
	return max(timeout/4, shortestAttempt)
}

// toldPause returns the retry delay that an overloaded node requested, or 0 if there is none.
func toldPause(last result, trailer metadata.MD) time.Duration {
	if told := trailer[metadataPause]; last == overloaded && len(told) > 0 {
		if ms, err := strconv.ParseUint(told[0], 10, 32); err == nil {
			return time.Duration(ms) * time.Millisecond
		}
	}
	return 0
}

// pauseAfter returns the delay before the next attempt, or 0 if too little time is left for one. The delay doubles with
// each attempt, and the jitter `chance` (0 to 1) removes up to half of it. It is at least the delay `told` that a node
// requested, unless the last attempt would then begin too late.
func pauseAfter(attempts int, told, left time.Duration, chance float64) time.Duration {
	if left <= lastAttempt {
		return 0
	}
	pause := shortestPause
	for i := 1; i < attempts && pause < longestPause; i++ {
		pause *= 2
	}
	pause = min(pause, longestPause)
	pause -= time.Duration(chance * float64(pause/2))
	if pause < told { // with jitter, so that clients do not all retry at once
		pause = told + time.Duration(chance*float64(told/4))
	}
	return min(pause, left-lastAttempt)
}
