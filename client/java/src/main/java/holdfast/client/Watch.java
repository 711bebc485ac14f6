package holdfast.client;

import holdfast.client.AttemptEnd.Kind;
import holdfast.client.HoldfastException.Reason;
import holdfast.v1.WatchEvent;
import holdfast.v1.WatchRequest;
import io.grpc.Context;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * A stream of the change feed that delivers each event once, in log order. If its node stops, is partitioned or is
 * silent for 10 s, the stream resumes on another node.
 *
 * <p>For exactly-once processing, store each event's position in the same transaction as your result, and resume from
 * it after a restart. An event without {@code change}, {@code warehouse_change} or {@code expiring} is a heartbeat:
 * there are no other events up to its position.
 */
public final class Watch implements Iterator<WatchEvent>, AutoCloseable {
    /** So many events may wait here. A program that is slow holds back its own stream only. */
    private static final int AHEAD = 64;

    /** A node says something every 2 s: one that does not for so long is not heard. */
    private static final long SILENCE_MS = 10_000;

    private final Nodes nodes;
    private final Context context;
    private final Duration patience;
    private final Nodes.Ongoing ongoing = this::end;

    // under the lock
    private final Queue<WatchEvent> events = new ArrayDeque<>();
    private WatchRequest request;
    private Stream stream;
    private int wanted;
    private int failures;
    private boolean isServed;
    private boolean mayReauthenticate; // an event has arrived since the last denial
    private String lastFailure = "no node has responded";
    private long heardAtMs = Nodes.nowMs();
    private long askedAtMs;
    private Future<?> pause;
    private HoldfastException end;

    private final class Stream extends Attempt<WatchRequest, WatchEvent> {
        /** It has sent what is no event: nothing of it counts any more. */
        private boolean isSpoilt;

        Stream() {
            super(nodes, LedgerMethods.WATCH, Attempt.tokenOf(nodes), context, Endpoints.Route.ANY, Set.of(), 0);
        }

        @Override
        public void onMessage(WatchEvent event) {
            received(event, this);
        }

        @Override
        String complaint() {
            return "the node ended the stream";
        }

        @Override
        void ended(AttemptEnd end) {
            streamEnded(end, this);
        }
    }

    private Watch(Nodes nodes, WatchRequest request, Duration patience) {
        this.nodes = nodes;
        context = nodes.callersContext();
        this.patience = patience;
        this.request = request;
    }

    static Watch begin(Nodes nodes, WatchRequest request, Duration patience) {
        Watch watch = new Watch(nodes, request, patience);
        Reason refusal = nodes.begin(watch.ongoing);
        if (refusal != null) {
            throw HoldfastException.of(refusal, false, request, "");
        }
        watch.goOn();
        return watch;
    }

    /**
     * Returns whether the stream is open or has buffered events. {@link #next} may still block.
     *
     * @return false once the stream or the client is closed
     */
    @Override
    public synchronized boolean hasNext() {
        return !events.isEmpty() || end == null || end.reason() != Reason.CLOSED;
    }

    /**
     * Waits for the next event.
     *
     * @return the event
     * @throws HoldfastException with {@link Reason#UNREACHABLE} if no node served the stream within the call
     *     timeout, or {@link Reason#CANCELLED} if the thread is interrupted; the stream stays open in both
     *     cases. Any other reason ends it. {@link Reason#OUT_OF_RANGE} means it cannot resume without a gap
     */
    @Override
    public WatchEvent next() {
        WatchEvent event = poll(patience);
        while (event == null) {
            synchronized (this) {
                if (!isServed && Nodes.nowMs() - heardAtMs >= patience.toMillis()) {
                    throw HoldfastException.of(Reason.UNREACHABLE, false, request, lastFailure);
                }
            }
            event = poll(patience);
        }
        return event;
    }

    /**
     * Waits up to the given time for the next event.
     *
     * @param timeout zero or more
     * @return the event, or null if none arrived
     * @throws HoldfastException as {@link #next} does
     */
    public synchronized WatchEvent poll(Duration timeout) {
        long untilNs = System.nanoTime() + timeout.toNanos();
        while (events.isEmpty() && end == null) {
            long leftNs = untilNs - System.nanoTime();
            if (leftNs <= 0) {
                return null;
            }
            try {
                TimeUnit.NANOSECONDS.timedWait(this, Math.max(leftNs, 1_000_000));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw HoldfastException.of(Reason.CANCELLED, false, request, "the thread was interrupted; the stream is still open");
            }
        }
        if (events.isEmpty()) {
            throw (HoldfastException) end.fillInStackTrace();
        }
        WatchEvent event = events.remove();
        if (events.size() + wanted <= AHEAD / 2) {
            goOn();
        }
        return event;
    }

    /** Closes the stream and wakes any thread that is waiting for an event. */
    @Override
    public synchronized void close() {
        end(HoldfastException.watchClosed(request));
    }

    private void end(Reason reason) {
        end(HoldfastException.of(reason, false, request, ""));
    }

    private synchronized void end(HoldfastException why) {
        if (end != null) {
            return;
        }
        end = why;
        if (pause != null) {
            pause.cancel(false);
        }
        if (stream != null) {
            stream.giveUp();
        }
        nodes.end(ongoing);
        notifyAll();
    }

    /** Asks for as many events as there is room for; of a new stream, if none is open. */
    private synchronized void goOn() {
        int more = AHEAD - events.size() - wanted;
        if (end != null || pause != null || more == 0) {
            return; // poll goes on when there is room, and what ends the pause
        }
        wanted += more;
        if (stream != null) {
            stream.want(more);
            return;
        }
        try {
            stream = new Stream();
            askedAtMs = Nodes.nowMs();
            stream.start(request, more);
            expect(stream, SILENCE_MS);
        } catch (HoldfastException noToken) {
            end(noToken);
        }
    }

    private synchronized void received(WatchEvent event, Stream from) {
        if (from != stream || end != null || from.isSpoilt) {
            return;
        }
        if (event.getPosition().isEmpty()) { // to go on from there would leave a gap
            from.isSpoilt = true;
            from.giveUpNode("invalid event: it has no position");
            return;
        }
        events.add(event);
        wanted--;
        failures = 0;
        isServed = true;
        mayReauthenticate = true;
        heardAtMs = Nodes.nowMs();
        request = request.toBuilder().setPosition(event.getPosition()).setFromOldest(false).build();
        notifyAll();
    }

    /** Gives the node up if it still says nothing then, and something was asked for. */
    private void expect(Stream from, long withinMs) {
        nodes.later(withinMs, () -> {
            synchronized (this) {
                long silentMs = Nodes.nowMs() - Math.max(heardAtMs, askedAtMs);
                if (from != stream || end != null) {
                    return;
                }
                if (wanted > 0 && silentMs >= SILENCE_MS) {
                    from.giveUpNode("the node was silent for too long");
                } else {
                    expect(from, wanted > 0 ? SILENCE_MS - silentMs : SILENCE_MS);
                }
            }
        });
    }

    private synchronized void streamEnded(AttemptEnd how, Stream ended) {
        stream = null;
        wanted = 0;
        if (end != null) {
            return;
        }
        if (how.reason == Reason.DENIED && mayReauthenticate) {
            mayReauthenticate = false; // the token may have been rotated since the stream was opened
        } else if (how.kind == Kind.REFUSED) {
            end(HoldfastException.of(how.reason, false, request, ended.address() + ": " + how.words));
            return;
        }
        failures++;
        isServed = false;
        lastFailure = ended.address() + ": " + how.words;
        pause = nodes.later(Backoff.pauseMs(failures, how.toldMs, Long.MAX_VALUE, Nodes.random()), () -> {
            synchronized (this) {
                pause = null;
                goOn();
            }
        });
    }
}
