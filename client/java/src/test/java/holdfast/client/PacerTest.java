package holdfast.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class PacerTest {
    private final Pacer pacer = new Pacer();

    private long waitUsAfter(int requests, long roundTripMs) {
        for (int i = 0; i < requests; i++) {
            pacer.observe(roundTripMs * 1_000_000);
        }
        return Math.round(pacer.waitNs() / 1000.0);
    }

    @Test
    void onlyTheFirstCallsAndLargeBatchesOfCommandsAreDue() {
        assertTrue(Pacer.isDue(true, 1, 1));
        assertFalse(Pacer.isDue(false, 31, 2));
        assertTrue(Pacer.isDue(false, 32, 64));
        assertFalse(Pacer.isDue(false, 32, 65));
        assertFalse(Pacer.isDue(true, 32, 64));
    }

    @Test
    void theWaitFollowsTheQueuingDelay() {
        assertEquals(250, waitUsAfter(100, 20), "distant but idle nodes");
        assertEquals(2500, waitUsAfter(1, 60_000), "one stall");
        assertEquals(4000, waitUsAfter(100, 22), "busy nodes");
        assertEquals(10_000, waitUsAfter(100, 1000), "overloaded nodes");
        assertEquals(250, waitUsAfter(100, 20), "idle again");
        assertEquals(250, waitUsAfter(Pacer.BASELINE_REQUESTS, 50), "a more distant leader");
    }
}
