package holdfast.client;

import holdfast.client.AttemptEnd.Kind;
import holdfast.client.HoldfastException.Reason;
import holdfast.v1.WatchEvent;
import holdfast.v1.WatchRequest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * What happens in the ledger, each change once, in the order of the log, whichever node sends it.
 * When that one stops, is cut off or says nothing for 10 s, another one is asked for what follows the
 * last event that came.
 *
 * <p>Once is what you keep: write the event's position down together with what you have made of it,
 * and begin with it after a restart. An event with neither {@code change} nor {@code expiring} says
 * that there is no other news up to its position.
 */
public final class Watch implements Iterator<WatchEvent>, AutoCloseable {
    /** So many events may wait here. A program that is slow holds back its own stream only. */
    private static final int AHEAD = 64;

    /** A node says something every 2 s: one that does not for so long is not heard. */
    private static final long SILENCE_MS = 10_000;

    private final Nodes nodes;
    private final Duration patience;
    private final Nodes.Ongoing ongoing = this::end;

    // under the lock
    private final Queue<WatchEvent> events = new ArrayDeque<>();
    private WatchRequest request;
    private Stream stream;
    private int wanted;
    private int failures;
    private boolean isServed;
    private String lastFailure = "no node has answered";
    private long heardAtMs = Nodes.nowMs();
    private long askedAtMs;
    private Future<?> pause;
    private HoldfastException end;

    private final class Stream extends Attempt<WatchRequest, WatchEvent> {
        /** It has sent what is no event: nothing of it counts any more. */
        private boolean isSpoilt;

        Stream() {
            super(nodes, LedgerMethods.WATCH, true, 0);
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
     * Whether it is open, or has events that came before. The next one need not be there yet.
     *
     * @return false once it, or the client, was closed
     */
    @Override
    public synchronized boolean hasNext() {
        return !events.isEmpty() || end == null || end.reason() != Reason.CLOSED;
    }

    /**
     * Waits for the next event, for as long as a node serves the stream.
     *
     * @return the event
     * @throws HoldfastException with {@link Reason#UNREACHABLE} if no node has served the stream for as
     *     long as a call may take: call again, and it goes on when one does. With {@link
     *     Reason#CANCELLED} if the thread is interrupted; the stream is still open. Else the stream has
     *     ended; with {@link Reason#OUT_OF_RANGE} because it can't go on from its position without a gap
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
     * Waits for the next event for so long at most.
     *
     * @param timeout zero or more
     * @return the event, or null: none has come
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

    /** Ends the stream. A thread that waits for an event is told so. */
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
            from.giveUpNode("the answer is no event: it has no position");
            return;
        }
        events.add(event);
        wanted--;
        failures = 0;
        isServed = true;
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
        if (how.kind == Kind.REFUSED) {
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
