package holdfast.client;

import io.grpc.Metadata;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Which node to ask next. Connections are somebody else's.
 *
 * <p>One endpoint is preferred, the leader as far as is known. A reply that names the leader moves
 * that there; a failure of the preferred one moves it on. An endpoint that failed is suspect for a
 * while, which doubles with each further failure: it is not chosen while another can be, and not
 * preferred because somebody names it, for nodes go on naming a leader that has just died. Any node
 * takes any call, so a wrong choice costs a detour and never an answer.
 *
 * <p>That holds only within one cluster. Configured endpoints are trusted, but an address from a
 * leader hint gets no calls until a background probe has verified it ({@link Prober}), and every later
 * call to it names the expected node. A restored cluster names its predecessor; from then on every
 * call lists the predecessor as retired. The wrong node refuses such a call.
 */
final class Endpoints {
    static final int MOST_GIVEN = 16;
    static final int MOST = 32;
    static final long SUSPECT_MIN_MS = 100;
    static final long SUSPECT_MAX_MS = 10_000;
    static final int MAX_RETIRED = 8;

    /** Which nodes suit a call. */
    enum Route {
        LEADER,
        ANY,
        /** A read with max_age. */
        BOUNDED
    }

    private static final Metadata.Key<String> EXPECT = Attempt.key("holdfast-expect");
    private static final Metadata.Key<String> RETIRED = Attempt.key("holdfast-retired");

    /** A node's address, and what became of the attempts there. */
    static final class Endpoint {
        final String address;
        final boolean isGiven;
        private int failures;
        private long failedAtMs;
        private long suspectUntilMs = Long.MIN_VALUE;
        private long usedAtMs;
        private int attempts;

        /** It is reachable and, unless it was given, known to be the hinted node. */
        private boolean isVerified;

        /** A probe is in flight. */
        private boolean isProbed;

        /** Expected of a hinted node. */
        private String identity = "";

        private Endpoint(String address, boolean isGiven) {
            this.address = address;
            this.isGiven = isGiven;
        }
    }

    /** One verification of an endpoint; its runner must call {@link #endProbe}. */
    final class Probe {
        final Endpoint target;
        final String retired = String.join(",", retiredClusters);
        private final long beganInGeneration = generation;
        private final long beganAtMs = clockMs.getAsLong();

        /** Empty for a configured endpoint. */
        final String identity;

        private Probe(Endpoint target) {
            this.target = target;
            identity = target.identity;
        }
    }

    private final List<Endpoint> all = new ArrayList<>();
    private final LongSupplier clockMs;
    private final Random random;
    private final Consumer<String> onDropped;
    private final boolean followsHints;
    private Endpoint preferred;

    /** As a configured endpoint last reported it. */
    private String cluster = "";

    /** Newest first. */
    private final List<String> retiredClusters = new ArrayList<>();

    /** Grows when hinted addresses are forgotten. */
    private long generation;

    /**
     * @param given at least one, and at most MOST_GIVEN
     * @param onDropped is told of an address that is not used any more, under the lock
     */
    Endpoints(LinkedHashSet<String> given, LongSupplier clockMs, Random random, Consumer<String> onDropped, boolean followsHints) {
        this.followsHints = followsHints;
        given.forEach(address -> all.add(new Endpoint(address, true)));
        this.clockMs = clockMs;
        this.random = random;
        this.onDropped = onDropped;
        preferred = all.get(random.nextInt(all.size())); // many clients spread
    }

    /** Where the first attempt is likely to go. */
    synchronized String first() {
        return preferred.address;
    }

    /**
     * The endpoint for the next attempt, until {@link #end}. Adds its guard to the headers.
     *
     * @param tried the call's earlier endpoints; used and updated only for {@link Route#BOUNDED}
     */
    synchronized Endpoint begin(Route route, Set<Endpoint> tried, Metadata headers) {
        Endpoint chosen = choose(route, clockMs.getAsLong());
        if (route == Route.BOUNDED && !tried.add(chosen)) {
            chosen = chooseUntried(chosen, tried);
        }
        chosen.attempts++;
        chosen.usedAtMs = clockMs.getAsLong();
        guard(headers, chosen.identity, String.join(",", retiredClusters));
        return chosen;
    }

    private Endpoint choose(Route route, long nowMs) {
        if (route == Route.BOUNDED) {
            List<Endpoint> candidates = new ArrayList<>(all);
            candidates.removeIf(each -> !(each.isGiven || each.isVerified) || each.suspectUntilMs > nowMs);
            if (!candidates.isEmpty()) {
                return candidates.get(random.nextInt(candidates.size()));
            }
        }
        return chooseFrom(route == Route.LEADER ? all.indexOf(preferred) : random.nextInt(all.size()), nowMs);
    }

    /**
     * Starts again with {@code first} once all are tried. Without a quorum, the one node that can
     * answer a read with max_age is suspect too, because it fails all other calls.
     */
    private Endpoint chooseUntried(Endpoint first, Set<Endpoint> tried) {
        for (Endpoint each : all) {
            if ((each.isGiven || each.isVerified) && tried.add(each)) {
                return each;
            }
        }
        tried.retainAll(Set.of(first));
        return first;
    }

    /** Adds the metadata that makes the wrong node refuse a request. */
    static void guard(Metadata headers, String identity, String retired) {
        if (!identity.isEmpty()) {
            headers.put(EXPECT, identity);
        }
        if (!retired.isEmpty()) {
            headers.put(RETIRED, retired);
        }
    }

    synchronized void end(Endpoint endpoint) {
        endpoint.attempts--;
    }

    synchronized void answered(Endpoint endpoint) {
        endpoint.failures = 0;
        endpoint.suspectUntilMs = Long.MIN_VALUE;
    }

    /**
     * It did not answer, or could not help. One failure counts once, however many attempts it ended:
     * those that began before it was seen say nothing new.
     */
    synchronized void failed(Endpoint endpoint, long beganAtMs) {
        if (endpoint.failures > 0 && beganAtMs <= endpoint.failedAtMs) {
            return;
        }
        long suspectMs = Math.min(SUSPECT_MAX_MS, SUSPECT_MIN_MS << Math.min(endpoint.failures, 10));
        endpoint.failures++;
        endpoint.failedAtMs = clockMs.getAsLong();
        endpoint.suspectUntilMs = endpoint.failedAtMs + suspectMs;
        if (endpoint == preferred) {
            preferred = chooseFrom(all.indexOf(endpoint), endpoint.failedAtMs);
        }
    }

    /** Takes in the report of an attempt, and returns the probes that the caller must run. */
    synchronized List<Probe> learn(Endpoint endpoint, Report report, boolean hasFailed) {
        List<Probe> probes = new ArrayList<>();
        if (!(endpoint.isGiven || endpoint.isVerified) || retiredClusters.contains(report.cluster)) {
            return probes; // an attempt that began before the client knew better
        }
        if (endpoint.isGiven) {
            endpoint.isVerified = true;
            enterCluster(report.cluster);
        }
        retire(report.predecessor);
        if (followsHints && !report.leader.isEmpty()) {
            probes.addAll(leaderNamed(report.leader, report.leaderId));
        }
        if (hasFailed) {
            // A failure that names the cluster comes from the right node, for example during an election.
            endpoint.isVerified &= !report.cluster.isEmpty();
            // If the configured endpoints are down, no further hint will come: earlier ones are all there is.
            for (Endpoint earlier : all) {
                if (earlier != endpoint && !earlier.identity.isEmpty()) {
                    probes.addAll(probeIfDue(earlier));
                }
            }
        }
        return probes;
    }

    /** Records a hint. The leader need not be among the configured endpoints. */
    synchronized List<Probe> leaderNamed(String address, String identity) {
        Endpoint leader = all.stream().filter(each -> each.address.equals(address)).findFirst().orElse(null);
        if (leader == null && makeRoom()) {
            leader = new Endpoint(address, false);
            all.add(leader);
        }
        if (leader == null || leader.isProbed) {
            return List.of();
        }
        boolean isKnown = leader.isVerified && identity.equals(leader.identity);
        if (!leader.isGiven && !isKnown) {
            leader.isVerified = false;
            leader.identity = identity;
        }
        prefer(leader);
        return probeIfDue(leader);
    }

    synchronized void endProbe(Probe probe, boolean isVerified) {
        probe.target.isProbed = false;
        end(probe.target);
        if (probe.beganInGeneration != generation) {
            return;
        }
        if (isVerified) {
            probe.target.isVerified = true;
            prefer(probe.target);
        } else {
            failed(probe.target, probe.beganAtMs);
        }
    }

    private List<Probe> probeIfDue(Endpoint target) {
        if (target.isVerified || target.isProbed || isSuspect(target)) {
            return List.of();
        }
        target.isProbed = true;
        target.usedAtMs = clockMs.getAsLong();
        target.attempts++;
        return List.of(new Probe(target));
    }

    private void prefer(Endpoint endpoint) {
        if (endpoint.isVerified && !isSuspect(endpoint)) {
            preferred = endpoint;
        }
    }

    private void enterCluster(String reported) {
        if (reported.isEmpty() || reported.equals(cluster)) {
            return;
        }
        cluster = reported;
        generation++;
        for (Endpoint each : all) {
            if (!each.isGiven) {
                each.isVerified = false;
                each.identity = "";
            }
        }
    }

    private void retire(String predecessor) {
        if (!predecessor.isEmpty() && !retiredClusters.contains(predecessor)) {
            retiredClusters.add(0, predecessor);
            if (retiredClusters.size() > MAX_RETIRED) {
                retiredClusters.remove(MAX_RETIRED);
            }
        }
    }

    private boolean isSuspect(Endpoint endpoint) {
        return endpoint.suspectUntilMs > clockMs.getAsLong();
    }

    /** The first from this one on that is not suspect; else the one whose time is over first. */
    private Endpoint chooseFrom(int first, long nowMs) {
        Endpoint best = null;
        for (int step = 0; step < all.size(); step++) {
            Endpoint each = all.get((first + step) % all.size());
            if (!each.isGiven && !each.isVerified) {
                continue;
            }
            if (each.suspectUntilMs <= nowMs) {
                return each;
            }
            if (best == null || each.suspectUntilMs < best.suspectUntilMs) {
                best = each;
            }
        }
        return best;
    }

    /** Drops the idle one that has been unused for longest, if need be; false: all are in use. */
    private boolean makeRoom() {
        if (all.size() < MOST) {
            return true;
        }
        Endpoint oldest = all.stream()
                .filter(each -> !each.isGiven && each.attempts == 0 && each != preferred)
                .min(Comparator.comparingLong(each -> each.usedAtMs))
                .orElse(null);
        if (oldest != null) {
            all.remove(oldest);
            onDropped.accept(oldest.address);
        }
        return oldest != null;
    }
}
