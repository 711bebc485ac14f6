package holdfast.client;

import holdfast.client.HoldfastException.Reason;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * What all calls and watches of one client share: endpoints, connections, time, and the end.
 *
 * <p>Threads: whatever may run a program's code - the end of a call, the making of a token - runs
 * in {@code threads}, of which there are as many as it takes, and which end by themselves; the timer
 * hands such things there.
 */
final class Nodes {
    /** As many calls and watches may be under way at once. */
    static final int MOST_ONGOING = 16_384;

    /** A call or watch that the end of the client ends. */
    interface Ongoing {
        void stop(Reason reason);
    }

    final Endpoints endpoints;
    final Connections connections;
    final Supplier<String> token;
    final List<ClientInterceptor> interceptors;

    /** Null if the client does not batch. */
    final Batcher batcher;

    /**
     * The last attempt was answered, and showed no rate limit. Nodes count a batch differently from its calls. And a call
     * that leaves a batch must assume that it was sent, which would be wrong while no node is reachable.
     */
    volatile boolean mayBatch;

    private final ThreadPoolExecutor threads =
            new ThreadPoolExecutor(0, Integer.MAX_VALUE, 1, TimeUnit.MINUTES, new SynchronousQueue<>(), daemon("holdfast-client"));
    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1, daemon("holdfast-timer"));
    private final Set<Ongoing> ongoing = ConcurrentHashMap.newKeySet();
    private volatile boolean isClosed;

    Nodes(HoldfastClient.Builder options) {
        timer.setRemoveOnCancelPolicy(true);
        connections = new Connections(options.security.credentials(timer), threads);
        endpoints = new Endpoints(options.endpoints, Nodes::nowMs, new Random(), connections::drop, options.leaderHints);
        token = options.token;
        interceptors = List.copyOf(options.interceptors);
        batcher = options.batching && interceptors.isEmpty() ? new Batcher(this, options.batchWaitNs) : null;
        connections.to(endpoints.first()).getState(true); // it connects now, and not in the first call's time
    }

    static long nowMs() {
        return System.nanoTime() / 1_000_000;
    }

    static double random() {
        return ThreadLocalRandom.current().nextDouble();
    }

    /** Runs it in so many milliseconds, unless the client is closed before. */
    Future<?> later(long ms, Runnable task) {
        return onTimerThread(TimeUnit.MILLISECONDS.toNanos(ms), () -> threads.execute(task));
    }

    /** Like {@link #later}, for a task that neither blocks nor runs the application's code. */
    Future<?> onTimerThread(long ns, Runnable task) {
        try {
            return timer.schedule(task, ns, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException closed) {
            return null; // what is ongoing has been stopped, or is about to be
        }
    }

    void execute(Runnable task) {
        threads.execute(task);
    }

    /** Returns the context for all attempts of a new call. Interceptors see the caller's values, but not its deadline. */
    Context callersContext() {
        return interceptors.isEmpty() ? Context.ROOT : Context.current().fork();
    }

    boolean isClosed() {
        return isClosed;
    }

    void startProbe(Endpoints.Probe probe) {
        threads.execute(() -> Prober.run(this, probe));
    }

    /** Why it can't begin; null: it has begun. */
    Reason begin(Ongoing call) {
        ongoing.add(call);
        Reason refusal = isClosed ? Reason.CLOSED : ongoing.size() > MOST_ONGOING ? Reason.OVERLOADED : null;
        if (refusal != null) {
            ongoing.remove(call);
        }
        return refusal;
    }

    void end(Ongoing call) {
        ongoing.remove(call);
    }

    /** Ends all that is under way; nothing begins any more. */
    void close() {
        isClosed = true;
        ongoing.forEach(call -> call.stop(Reason.CLOSED));
        timer.shutdownNow();
        connections.close();
        threads.setKeepAliveTime(1, TimeUnit.MILLISECONDS); // not shut down: the library still tells how its calls have ended
    }

    private static ThreadFactory daemon(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        };
    }
}
