package holdfast.client;

/**
 * Decides when waiting reads, or waiting commands, are sent. The batcher's lock guards it.
 *
 * <p>Much of a request's cost does not depend on its size, so attempts normally wait for the
 * request in flight, and batches grow with the load. But waiting gains nothing if the nodes are
 * merely far away. The wait is therefore limited by the queuing delay: the time by which recent
 * requests were slower than the fastest one.
 */
final class Pacer {
    /** With fewer calls in flight, an attempt does not wait. */
    static final int UNBATCHED_CALLS = 2;

    /** This many commands are worth a second request in flight. */
    static final int MIN_OVERLAPPING = 32;

    static final long MIN_WAIT_NS = 250_000;
    static final long MAX_WAIT_NS = 10_000_000;

    /** The fastest round trip is measured again this often, because the leader may have moved. */
    static final int BASELINE_REQUESTS = 4096;

    private int requests; // since fastestNs was reset
    private long fastestNs;
    private long delayNs; // a moving average

    /** Returns whether the waiting attempts are sent at once. Both numbers count calls. */
    static boolean isDue(boolean isRead, int waiting, int inFlight) {
        // With two large batches, the nodes execute one while they write the other to disk.
        boolean overlaps = !isRead && waiting >= MIN_OVERLAPPING && 2 * waiting >= inFlight;
        return overlaps || inFlight < UNBATCHED_CALLS;
    }

    /** Records the round trip of an answered request. */
    void observe(long roundTripNs) {
        if (requests == 0 || roundTripNs < fastestNs) {
            fastestNs = roundTripNs;
        }
        requests = (requests + 1) % BASELINE_REQUESTS;
        delayNs += (Math.min(roundTripNs - fastestNs, MAX_WAIT_NS) - delayNs) / 8;
    }

    /** Returns how long a new batch may wait. */
    long waitNs() {
        return Math.clamp(2 * delayNs, MIN_WAIT_NS, MAX_WAIT_NS);
    }
}
