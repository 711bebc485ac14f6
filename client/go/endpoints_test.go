package holdfast

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"
)

var start = time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)

func after(ms int) time.Time { return start.Add(time.Duration(ms) * time.Millisecond) }

func newTable(t *testing.T, list string) *endpoints {
	t.Helper()
	options := Options{}
	table, err := newEndpoints(list, options.dial, rand.New(rand.NewPCG(1, 1)))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(table.close)
	table.preferred = table.all[0]
	return table
}

func (table *endpoints) expect(t *testing.T, now time.Time, address string) {
	t.Helper()
	if got := table.choose(now).address; got != address {
		t.Errorf("%s is asked, not %s", got, address)
	}
}

// verifiedLeaderIs is a hint whose probe succeeds at once.
func (table *endpoints) verifiedLeaderIs(address string, now time.Time) {
	if leader := table.leaderIs(address, "", now); leader != nil {
		for _, each := range table.probeIfDue(nil, leader, now) {
			table.endProbe(each, true, now)
		}
	}
}

func TestOnlyRecentPredecessorsAreKept(t *testing.T) {
	table := newTable(t, "a:1")
	id := func(i int) string { return fmt.Sprintf("%016x", i) }
	for i := 0; i <= maxRetired; i++ {
		table.retire(id(i))
		table.retire(id(i))
	}
	if table.isRetired(id(0)) || !table.isRetired(id(1)) || strings.Count(table.retired, ",") != maxRetired-1 {
		t.Errorf("retired: %s", table.retired)
	}
}

func TestAddresses(t *testing.T) {
	if table := newTable(t, "a:1, b:2,a:1,[::1]:3"); len(table.all) != 3 || table.all[2].address != "[::1]:3" {
		t.Errorf("%d addresses", len(table.all))
	}
	many := make([]string, mostGiven+1)
	for i := range many {
		many[i] = fmt.Sprintf("node-%d:7070", i)
	}
	for _, list := range []string{"", "a", "a:", ":1", "a:0", "a:65536", "a:http", "a:1,,b:2", "a:1,", strings.Join(many, ",")} {
		options := Options{}
		if _, err := newEndpoints(list, options.dial, rand.New(rand.NewPCG(1, 1))); err == nil {
			t.Errorf("%q was taken", list)
		}
	}
}

func TestANodeThatFailsIsNotAskedForAWhile(t *testing.T) {
	table := newTable(t, "a:1,b:1,c:1")
	a := table.find("a:1")
	table.hasFailed(a, after(0), after(10))
	table.expect(t, after(10), "b:1")
	table.verifiedLeaderIs("a:1", after(50)) // by a node that has not noticed
	table.expect(t, after(50), "b:1")
	table.verifiedLeaderIs("a:1", after(110))
	table.expect(t, after(110), "a:1")

	// Twice as long with each further failure, up to ten seconds, until it answers.
	at := 1000
	for _, suspect := range []int{200, 400, 800, 1600, 3200, 6400, 10000, 10000} {
		table.hasFailed(a, after(at), after(at+1))
		if got := a.suspectUntil.Sub(after(at + 1)); got != time.Duration(suspect)*time.Millisecond {
			t.Errorf("suspect for %v, not %d ms", got, suspect)
		}
		at += 20000
	}
	table.hasAnswered(a)
	table.hasFailed(a, after(at), after(at+1))
	if got := a.suspectUntil.Sub(after(at + 1)); got != shortestSuspect {
		t.Errorf("suspect for %v after an answer", got)
	}
}

func TestAFailureCountsOnce(t *testing.T) {
	table := newTable(t, "a:1,b:1")
	a := table.all[0]
	for i := range 100 { // calls that a dying node has ended together
		table.hasFailed(a, after(i), after(100+i))
	}
	if a.failures != 1 {
		t.Errorf("%d failures", a.failures)
	}
}

func TestWhereAllAreSuspect(t *testing.T) {
	table := newTable(t, "a:1,b:1,c:1")
	table.hasFailed(table.find("b:1"), after(0), after(1))
	table.hasFailed(table.find("c:1"), after(0), after(2))
	table.hasFailed(table.find("a:1"), after(0), after(3))
	table.expect(t, after(4), "b:1") // whose time is over first
}

func TestLeadersAreKeptWhileThereIsRoom(t *testing.T) {
	table := newTable(t, "a:1,b:1")
	busy := "leader-0:1"
	for i := range 3 * mostEndpoints {
		address := fmt.Sprintf("leader-%d:1", i)
		table.verifiedLeaderIs(address, after(i))
		table.expect(t, after(i), address)
		if address == busy {
			table.begin(table.preferred, after(i))
		}
	}
	if len(table.all) != mostEndpoints {
		t.Errorf("%d endpoints", len(table.all))
	}
	for _, address := range []string{"a:1", "b:1", busy} {
		if table.find(address) == nil {
			t.Errorf("%s is gone", address)
		}
	}
	table.end(table.find(busy))
	before := table.preferred.address
	for _, address := range []string{"nonsense", "", ":"} {
		table.verifiedLeaderIs(address, after(1000))
	}
	table.expect(t, after(1000), before)
}

func TestNoPlaceForALeader(t *testing.T) {
	table := newTable(t, "a:1")
	for i := 1; i < mostEndpoints; i++ {
		table.verifiedLeaderIs(fmt.Sprintf("leader-%d:1", i), after(i))
		table.begin(table.preferred, after(i))
	}
	before := table.preferred
	table.verifiedLeaderIs("one-more:1", after(1000))
	if table.preferred != before || table.find("one-more:1") != nil {
		t.Error("calls are under way to all of them, and one was dropped")
	}
}
