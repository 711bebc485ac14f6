package holdfast.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import holdfast.client.Endpoints.Endpoint;
import io.grpc.Metadata;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class EndpointsTest {
    private final List<String> dropped = new ArrayList<>();
    private long nowMs = 1_000;

    private Endpoints endpoints(int count) {
        LinkedHashSet<String> given = IntStream.range(0, count).mapToObj(i -> "node:" + (i + 1)).collect(Collectors.toCollection(LinkedHashSet::new));
        return new Endpoints(given, () -> nowMs, new Random(1), dropped::add, true);
    }

    /** Where an attempt goes that ends at once, and says nothing of the node. */
    private static String next(Endpoints endpoints) {
        Endpoint endpoint = endpoints.begin(Endpoints.Route.LEADER, Set.of(), new Metadata());
        endpoints.end(endpoint);
        return endpoint.address;
    }

    /** A hint whose probe succeeds at once. */
    private static void verifiedLeader(Endpoints endpoints, String address) {
        endpoints.leaderNamed(address, "").forEach(probe -> endpoints.endProbe(probe, true));
    }

    private String failNext(Endpoints endpoints) {
        Endpoint endpoint = endpoints.begin(Endpoints.Route.LEADER, Set.of(), new Metadata());
        endpoints.failed(endpoint, nowMs);
        endpoints.end(endpoint);
        return endpoint.address;
    }

    @Test
    void aFailedNodeIsLeftAlthoughTheThreadStalls() {
        LinkedHashSet<String> given = new LinkedHashSet<>(List.of("node:1", "node:2"));
        Endpoints endpoints = new Endpoints(given, () -> nowMs += 1_000, new Random(1), dropped::add, true);
        String failed = failNext(endpoints);
        assertNotEquals(failed, next(endpoints));
    }

    @Test
    void theNamedLeaderIsPreferred() {
        Endpoints endpoints = endpoints(3);
        verifiedLeader(endpoints, "node:3");
        assertEquals("node:3", next(endpoints));
        verifiedLeader(endpoints, "other:9");
        assertEquals("other:9", next(endpoints));
    }

    @Test
    void oneThatFailedIsLeftAlone() {
        Endpoints endpoints = endpoints(3);
        String failed = failNext(endpoints);
        verifiedLeader(endpoints, failed);
        assertNotEquals(failed, next(endpoints));
        nowMs += Endpoints.SUSPECT_MIN_MS;
        verifiedLeader(endpoints, failed);
        assertEquals(failed, next(endpoints));
    }

    @Test
    void itIsSuspectForEverLonger() {
        Endpoints endpoints = endpoints(2);
        long[] suspectForMs = {100, 200, 400, 800, 1600, 3200, 6400, 10_000, 10_000};
        for (long ms : suspectForMs) {
            verifiedLeader(endpoints, "node:1");
            nowMs++;
            assertEquals("node:1", failNext(endpoints));
            nowMs += ms - 1;
            verifiedLeader(endpoints, "node:1");
            assertEquals("node:2", next(endpoints), ms + " ms are not over");
            nowMs++;
        }
        Endpoint answering = endpoints.begin(Endpoints.Route.ANY, Set.of(), new Metadata());
        endpoints.answered(answering);
    }

    @Test
    void oneFailureCountsOnce() {
        Endpoints endpoints = endpoints(1);
        Endpoint first = endpoints.begin(Endpoints.Route.LEADER, Set.of(), new Metadata());
        nowMs += 5;
        for (int i = 0; i < 20; i++) {
            endpoints.failed(first, nowMs - 5);
        }
        nowMs += Endpoints.SUSPECT_MIN_MS;
        verifiedLeader(endpoints, "node:2"); // a place to go meanwhile
        verifiedLeader(endpoints, "node:1");
        assertEquals("node:1", next(endpoints));
    }

    @Test
    void whereAllAreSuspectTheFirstToBeOverIsAsked() {
        Endpoints endpoints = endpoints(3);
        String first = failNext(endpoints);
        nowMs += 10;
        failNext(endpoints);
        nowMs += 10;
        failNext(endpoints);
        assertEquals(first, next(endpoints));
    }

    @Test
    void leadersThatWereNamedLeaveWhenThereIsNoRoom() {
        Endpoints endpoints = endpoints(2);
        for (int i = 0; i < 100; i++) {
            nowMs++;
            verifiedLeader(endpoints, "leader:" + i);
            assertEquals("leader:" + i, next(endpoints));
        }
        assertEquals(100 + 2 - Endpoints.MOST, dropped.size());
        assertEquals("leader:0", dropped.get(0));
    }
}
