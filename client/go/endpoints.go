package holdfast

import (
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/grpc"
)

// Which node to ask next. One is preferred: the leader, as far as is known. An answer that names the leader moves it there, and a failure
// moves it on. A node that has failed is suspect for a while: it is not asked while another one can be, even where others name it, for
// they go on naming a leader that has just died. Any node takes any call, so a wrong choice costs a detour and never an answer.

const (
	mostGiven       = 16
	mostEndpoints   = 32 // with the leaders that nodes have named
	shortestSuspect = 100 * time.Millisecond
	longestSuspect  = 10 * time.Second
)

type endpoint struct {
	address      string
	conn         *grpc.ClientConn
	isGiven      bool // by the program: it stays
	calls        int  // under way: it stays while there are any
	failures     int  // in a row
	failedAt     time.Time
	suspectUntil time.Time
	usedAt       time.Time
	isVerified   bool   // it is reachable and, unless it was given, known to be the hinted node (hints.go)
	isProbed     bool   // a probe is in flight
	identity     string // expected of a hinted node
}

func (each *endpoint) isUsable() bool {
	return each.isGiven || each.isVerified
}

// The caller holds a lock, and says what time it is.
type endpoints struct {
	all       []*endpoint
	preferred *endpoint
	dial      func(address string) (*grpc.ClientConn, error)
	random    *rand.Rand

	ignoresHints bool
	cluster      string // as a configured endpoint last reported it
	retired      string // cluster ids, comma-separated, newest first
	generation   int    // grows when hinted addresses are forgotten
}

func checkAddress(address string) error {
	host, port, err := net.SplitHostPort(address)
	number, noNumber := strconv.ParseUint(port, 10, 16)
	if err != nil || host == "" || noNumber != nil || number == 0 {
		return fmt.Errorf("invalid address %q; expected host:port", address)
	}
	return nil
}

// newEndpoints takes "host:port,host:port". One of them, by chance, is asked first: many clients spread over the nodes.
func newEndpoints(list string, dial func(string) (*grpc.ClientConn, error), random *rand.Rand) (*endpoints, error) {
	table := &endpoints{dial: dial, random: random}
	for address := range strings.SplitSeq(list, ",") {
		address = strings.TrimSpace(address)
		if err := checkAddress(address); err != nil {
			table.close()
			return nil, err
		}
		if table.find(address) != nil {
			continue
		}
		if len(table.all) == mostGiven {
			table.close()
			return nil, fmt.Errorf("more than %d addresses; list only some of the nodes", mostGiven)
		}
		if err := table.add(&endpoint{address: address, isGiven: true}); err != nil {
			table.close()
			return nil, err
		}
	}
	table.preferred = table.all[table.random.IntN(len(table.all))]
	return table, nil
}

func (table *endpoints) find(address string) *endpoint {
	for _, each := range table.all {
		if each.address == address {
			return each
		}
	}
	return nil
}

func (table *endpoints) add(each *endpoint) error {
	conn, err := table.dial(each.address)
	if err != nil {
		return fmt.Errorf("%s: %w", each.address, err)
	}
	each.conn = conn
	table.all = append(table.all, each)
	return nil
}

func (table *endpoints) close() {
	for _, each := range table.all {
		each.conn.Close()
	}
}

// choose returns the preferred one, or the next that is not suspect; where all are, the one whose time is over first.
func (table *endpoints) choose(now time.Time) *endpoint {
	first := slices.Index(table.all, table.preferred)
	if first < 0 {
		panic("the preferred endpoint stays in the table")
	}
	return table.chooseFrom(first, now)
}

// chooseAny is for what need not go to the leader.
func (table *endpoints) chooseAny(now time.Time) *endpoint {
	return table.chooseFrom(table.random.IntN(len(table.all)), now)
}

func (table *endpoints) chooseFrom(first int, now time.Time) *endpoint {
	var best *endpoint
	for step := range table.all {
		each := table.all[(first+step)%len(table.all)]
		if !each.isUsable() {
			continue
		}
		if !each.suspectUntil.After(now) {
			return each
		}
		if best == nil || each.suspectUntil.Before(best.suspectUntil) {
			best = each
		}
	}
	return best
}

func (table *endpoints) begin(each *endpoint, now time.Time) {
	each.calls++
	each.usedAt = now
}

func (table *endpoints) end(each *endpoint) {
	each.calls--
}

func (table *endpoints) hasAnswered(each *endpoint) {
	each.failures = 0
	each.suspectUntil = time.Time{}
}

// hasFailed counts one failure once, however many calls it has ended: those that began before the last one was seen say nothing new.
func (table *endpoints) hasFailed(each *endpoint, began, now time.Time) {
	if each.failures > 0 && !began.After(each.failedAt) {
		return
	}
	suspect := shortestSuspect
	for i := 0; i < each.failures && suspect < longestSuspect; i++ {
		suspect *= 2
	}
	each.failures++
	each.failedAt = now
	each.suspectUntil = now.Add(min(suspect, longestSuspect))
	if each == table.preferred {
		table.preferred = table.choose(now)
	}
}

// leaderIs records a leader hint and returns its endpoint, or nil if the hint is ignored: for example because the address
// is invalid or the table is full.
func (table *endpoints) leaderIs(address, identity string, now time.Time) *endpoint {
	if address == "" || table.ignoresHints || checkAddress(address) != nil {
		return nil
	}
	named := table.find(address)
	if named == nil {
		if len(table.all) >= mostEndpoints && !table.dropOne() {
			return nil
		}
		named = &endpoint{address: address, usedAt: now}
		if table.add(named) != nil {
			return nil
		}
	}
	if named.isProbed {
		return nil
	}
	isKnown := named.isVerified && identity == named.identity
	if !named.isGiven && !isKnown {
		named.isVerified, named.identity = false, identity
	}
	table.prefer(named, now)
	return named
}

func (table *endpoints) prefer(each *endpoint, now time.Time) {
	if each.isVerified && !each.suspectUntil.After(now) {
		table.preferred = each
	}
}

// dropOne makes room: the idle one that was named, and has not been used for longest, goes.
func (table *endpoints) dropOne() bool {
	oldest := -1
	for i, each := range table.all {
		if each.isGiven || each.calls > 0 || each == table.preferred {
			continue
		}
		if oldest < 0 || each.usedAt.Before(table.all[oldest].usedAt) {
			oldest = i
		}
	}
	if oldest < 0 {
		return false
	}
	table.all[oldest].conn.Close()
	table.all = slices.Delete(table.all, oldest, oldest+1)
	return true
}
