package holdfast

import (
	"context"
	"regexp"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/types/known/emptypb"
)

// A client stays in its cluster. Configured endpoints are trusted. An address from a leader hint may be unreachable
// from here, or lead to another cluster, so it gets no calls until a background probe has verified it. Every later
// call to it names the expected node, and any other node refuses the call.
//
// A restored cluster names its predecessor. From then on every call lists the predecessor as retired, and its nodes
// refuse the call.

const (
	metadataCluster     = "holdfast-cluster"
	metadataPredecessor = "holdfast-predecessor"
	metadataLeaderID    = "holdfast-leader-id"
	metadataExpect      = "holdfast-expect"
	metadataRetired     = "holdfast-retired"

	healthMethod = "/grpc.health.v1.Health/Check"
	probeTimeout = 3 * time.Second
	maxRetired   = 8
)

var (
	clusterPattern  = regexp.MustCompile(`^[0-9a-f]{16}$`)
	identityPattern = regexp.MustCompile(`^[0-9a-f.]{16,64}$`)
)

// report is what a reply says about its cluster. Absent and malformed ids are empty.
type report struct {
	cluster, predecessor, leader, leaderID string
}

func reportOf(parts ...metadata.MD) report {
	first := func(name string, pattern *regexp.Regexp) string {
		for _, part := range parts {
			if values := part[name]; len(values) > 0 && (pattern == nil || pattern.MatchString(values[0])) {
				return values[0]
			}
		}
		return ""
	}
	return report{
		cluster:     first(metadataCluster, clusterPattern),
		predecessor: first(metadataPredecessor, clusterPattern),
		leader:      first(metadataLeader, nil),
		leaderID:    first(metadataLeaderID, identityPattern),
	}
}

type probe struct {
	target     *endpoint
	identity   string // empty for a configured endpoint
	retired    string
	generation int
	began      time.Time
}

// guard adds the metadata that makes the wrong node refuse a request.
func guard(ctx context.Context, identity, retired string) context.Context {
	if identity != "" {
		ctx = metadata.AppendToOutgoingContext(ctx, metadataExpect, identity)
	}
	if retired != "" {
		ctx = metadata.AppendToOutgoingContext(ctx, metadataRetired, retired)
	}
	return ctx
}

// ---- the table; the caller holds the lock ----

// learn takes in the report of an attempt, and returns the probes that the caller must run.
func (table *endpoints) learn(node *endpoint, told report, hasFailed bool, now time.Time) []*probe {
	if !node.isUsable() || table.isRetired(told.cluster) {
		return nil // an attempt that began before the client knew better
	}
	if node.isGiven {
		node.isVerified = true
		if told.cluster != "" && told.cluster != table.cluster {
			table.cluster = told.cluster
			table.forgetHinted()
		}
	}
	table.retire(told.predecessor)
	var probes []*probe
	if leader := table.leaderIs(told.leader, told.leaderID, now); leader != nil {
		probes = table.probeIfDue(probes, leader, now)
	}
	if hasFailed {
		// A failure that names the cluster comes from the right node, for example during an election.
		node.isVerified = node.isVerified && told.cluster != ""
		// If the configured endpoints are down, no further hint will come: earlier ones are all there is.
		for _, each := range table.all {
			if each != node && each.identity != "" {
				probes = table.probeIfDue(probes, each, now)
			}
		}
	}
	return probes
}

func (table *endpoints) isRetired(cluster string) bool {
	return cluster != "" && strings.Contains(table.retired, cluster)
}

func (table *endpoints) retire(cluster string) {
	if cluster == "" || table.isRetired(cluster) {
		return
	}
	ids := strings.Split(strings.TrimSuffix(cluster+","+table.retired, ","), ",")
	if len(ids) > maxRetired {
		ids = ids[:maxRetired]
	}
	table.retired = strings.Join(ids, ",")
}

func (table *endpoints) forgetHinted() {
	table.generation++
	for _, each := range table.all {
		if !each.isGiven {
			each.isVerified, each.identity = false, ""
		}
	}
}

func (table *endpoints) probeIfDue(probes []*probe, target *endpoint, now time.Time) []*probe {
	if target.isVerified || target.isProbed || target.suspectUntil.After(now) {
		return probes
	}
	target.isProbed = true
	table.begin(target, now)
	return append(probes, &probe{target, target.identity, table.retired, table.generation, now})
}

func (table *endpoints) endProbe(p *probe, isVerified bool, now time.Time) {
	p.target.isProbed = false
	table.end(p.target)
	if p.generation != table.generation {
		return
	}
	if isVerified {
		p.target.isVerified = true
		table.prefer(p.target, now)
	} else {
		table.hasFailed(p.target, p.began, now)
	}
}

// ---- probes ----

// learn is called with the lock held. Closing the client closes its connections, which ends the probes.
func (client *Client) learn(node *endpoint, told report, hasFailed bool, now time.Time) {
	for _, each := range client.endpoints.learn(node, told, hasFailed, now) {
		go func(p *probe) {
			isVerified := client.verify(p)
			client.lock.Lock()
			defer client.lock.Unlock()
			client.endpoints.endProbe(p, isVerified, time.Now())
		}(each)
	}
}

// verify sends a health check without credentials: the wrong node refuses it, and the right one confirms its cluster.
func (client *Client) verify(p *probe) bool {
	ctx, cancel := context.WithTimeout(guard(context.Background(), p.identity, p.retired), probeTimeout)
	defer cancel()
	var header metadata.MD
	if p.target.conn.Invoke(ctx, healthMethod, &emptypb.Empty{}, &emptypb.Empty{}, grpc.Header(&header)) != nil {
		return false
	}
	if p.target.isGiven {
		return true
	}
	cluster := reportOf(header).cluster
	return cluster != "" && strings.HasPrefix(p.identity, cluster)
}
