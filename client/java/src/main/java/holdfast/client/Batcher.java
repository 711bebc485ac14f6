package holdfast.client;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;

import holdfast.client.AttemptEnd.Kind;
import holdfast.v1.BatchGetStockRequest;
import holdfast.v1.BatchGetStockResponse;
import holdfast.v1.Command;
import holdfast.v1.ExecuteRequest;
import holdfast.v1.ExecuteResponse;
import holdfast.v1.GetStockRequest;

import io.grpc.Context;
import io.grpc.MethodDescriptor;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * Sends the attempts of concurrent calls as one request: commands as an Execute, and linearizable
 * GetStock calls as a BatchGetStock. A batch replaces only one attempt, so each call keeps its own
 * retries, deadline and cancellation. {@link Pacer} decides when a batch is sent.
 *
 * <p>Threads: calls hold their own lock when they enter the batcher, so the batcher never calls a
 * member while it holds its lock.
 */
final class Batcher {
    static final int MAX_CALLS = 256;
    static final int MAX_BYTES = 32 << 10;

    /** The field of Command for each request type. */
    private static final Map<Descriptor, FieldDescriptor> COMMANDS =
            Command.getDescriptor().getFields().stream()
                    .collect(Collectors.toMap(FieldDescriptor::getMessageType, field -> field));

    /** An attempt in a queue or in a batch. */
    abstract static class Member {
        private final Message request;
        private final long untilMs;
        private final boolean mayBlock;

        // Guarded by the batcher's lock.
        private Queue queue;
        private Batch<?, ?> batch;
        private boolean hasLeft;

        /**
         * Creates a member.
         *
         * @param mayBlock an answer may run the application's code
         */
        Member(Message request, long untilMs, boolean mayBlock) {
            this.request = request;
            this.untilMs = untilMs;
            this.mayBlock = mayBlock;
        }

        /** Called once, unless the member leaves first. The reply is null without an answer. */
        abstract void ended(AttemptEnd end, String address, Message reply);
    }

    /** The attempts that may share a request: it has one method and one token. */
    private static final class Queue {
        final boolean isRead;
        final String token;
        final ArrayDeque<Member> waiting = new ArrayDeque<>();
        int inFlight; // calls, not requests
        long waitEndsNs; // for the first waiting attempt
        boolean hasTimer;

        Queue(boolean isRead, String token) {
            this.isRead = isRead;
            this.token = token;
        }
    }

    private final Nodes nodes;
    private final ToLongFunction<Pacer> waitNs;
    private final Pacer commandPacer = new Pacer();
    private final Pacer readPacer = new Pacer();

    // By token, which may be null. A queue exists while it has requests in flight.
    private final Map<String, Queue> commands = new HashMap<>();
    private final Map<String, Queue> reads = new HashMap<>();

    Batcher(Nodes nodes, ToLongFunction<Pacer> waitNs) {
        this.nodes = nodes;
        this.waitNs = waitNs;
    }

    /** Returns whether a batch would carry everything that the request says on its own. */
    static boolean takes(Message request) {
        if (request instanceof GetStockRequest read) {
            return read.getConsistencyValue() == 0
                    && read.getMinLogIndex() == 0
                    && !read.hasMaxAge()
                    && read.getUnknownFields().asMap().isEmpty()
                    && read.getSerializedSize() < MAX_BYTES;
        }
        return COMMANDS.containsKey(request.getDescriptorForType())
                && !request.hasField(Requests.find(request, "trace_id"))
                && request.getSerializedSize() < MAX_BYTES;
    }

    /**
     * Queues the member and returns null, unless the attempt can be sent at once. In that case the
     * caller sends it, and passes its end to the returned function.
     */
    synchronized Consumer<AttemptEnd> join(Member member, String token) {
        boolean isRead = member.request instanceof GetStockRequest;
        Queue queue = queues(isRead).computeIfAbsent(token, key -> new Queue(isRead, key));
        if (queue.waiting.isEmpty()) {
            long nowNs = System.nanoTime();
            if (Pacer.isDue(isRead, 1, queue.inFlight)) {
                queue.inFlight++;
                return end -> finish(queue, 1, end, System.nanoTime() - nowNs);
            }
            queue.waitEndsNs = nowNs + waitNs.applyAsLong(pacer(queue));
        }
        member.queue = queue;
        queue.waiting.add(member);
        int waiting = queue.waiting.size();
        if (waiting == MAX_CALLS || Pacer.isDue(isRead, waiting, queue.inFlight)) {
            flush(queue);
        } else if (!queue.hasTimer) {
            startTimer(queue);
        }
        return null;
    }

    /** Withdraws a member, and returns whether it may have been sent. */
    synchronized boolean leave(Member member) {
        if (member.batch == null) {
            member.queue.waiting.remove(member);
            return false;
        }
        member.batch.remove(member);
        return true;
    }

    synchronized int waiting() {
        return commands.values().stream().mapToInt(queue -> queue.waiting.size()).sum()
                + reads.values().stream().mapToInt(queue -> queue.waiting.size()).sum();
    }

    private Map<String, Queue> queues(boolean isRead) {
        return isRead ? reads : commands;
    }

    private Pacer pacer(Queue queue) {
        return queue.isRead ? readPacer : commandPacer;
    }

    /** The timer outlives a batch that is sent earlier, because each start wakes a thread. */
    private void startTimer(Queue queue) {
        queue.hasTimer = true;
        nodes.onTimerThread(queue.waitEndsNs - System.nanoTime(), () -> timerEnded(queue));
    }

    private synchronized void timerEnded(Queue queue) {
        queue.hasTimer = false;
        if (queue.waitEndsNs - System.nanoTime() <= 0) {
            flush(queue);
        } else if (!queue.waiting.isEmpty()) {
            startTimer(queue);
        }
    }

    /** Ends a request that had this many calls. */
    private synchronized void finish(Queue queue, int calls, AttemptEnd end, long roundTripNs) {
        if (end.kind == Kind.ANSWERED) {
            pacer(queue).observe(roundTripNs);
        }
        queue.inFlight -= calls;
        int waiting = queue.waiting.size();
        // A batch does not wait for smaller requests that are still in flight.
        if (waiting >= queue.inFlight || Pacer.isDue(queue.isRead, waiting, queue.inFlight)) {
            flush(queue);
        }
        if (queue.inFlight == 0) {
            queues(queue.isRead).remove(queue.token);
        }
    }

    /** Sends all waiting attempts. A closing client ends them itself. */
    private void flush(Queue queue) {
        while (!queue.waiting.isEmpty() && !nodes.isClosed()) {
            List<Member> members = take(queue);
            if (!members.isEmpty()) {
                queue.inFlight += members.size();
                if (queue.isRead) {
                    sendReads(queue, members);
                } else {
                    sendCommands(queue, members);
                }
            }
        }
    }

    /** Removes the members of the next batch from the queue, and ends those that are too late. */
    private List<Member> take(Queue queue) {
        List<Member> members = new ArrayList<>();
        long nowMs = Nodes.nowMs();
        int bytes = 0;
        while (!queue.waiting.isEmpty() && members.size() < MAX_CALLS) {
            bytes += queue.waiting.peek().request.getSerializedSize();
            if (bytes > MAX_BYTES && !members.isEmpty()) {
                break;
            }
            Member member = queue.waiting.remove();
            if (member.untilMs > nowMs) {
                members.add(member);
            } else {
                AttemptEnd end = AttemptEnd.unanswered(false, "it timed out in the client's queue");
                nodes.execute(() -> member.ended(end, "not sent", null));
            }
        }
        return members;
    }

    private void sendCommands(Queue queue, List<Member> members) {
        ExecuteRequest.Builder request = ExecuteRequest.newBuilder();
        Command.Builder command = Command.newBuilder(); // reused, because it is large
        for (Member each : members) {
            FieldDescriptor kind = COMMANDS.get(each.request.getDescriptorForType());
            request.addCommands(command.setField(kind, each.request));
        }
        new Batch<>(queue, members, LedgerMethods.EXECUTE, request.build()).send();
    }

    private void sendReads(Queue queue, List<Member> members) {
        BatchGetStockRequest.Builder request = BatchGetStockRequest.newBuilder();
        for (Member each : members) {
            GetStockRequest read = (GetStockRequest) each.request;
            request.addKeysBuilder().setSku(read.getSku()).setWarehouse(read.getWarehouse());
        }
        new Batch<>(queue, members, LedgerMethods.BATCH_GET_STOCK, request.build()).send();
    }

    /** Returns, by position, the reply that each call's own method would have returned. */
    private static IntFunction<Message> partsOf(Message reply) {
        if (reply instanceof ExecuteResponse response) {
            return response::getResults;
        }
        BatchGetStockResponse stocks = (BatchGetStockResponse) reply;
        return i -> stocks.getStocks(i).toBuilder().setLogIndex(stocks.getLogIndex()).build();
    }

    private static long latestMs(List<Member> members) {
        return members.stream().mapToLong(member -> member.untilMs).max().orElseThrow();
    }

    /** A request in flight. It lasts as long as any member waits for it. */
    private final class Batch<Q extends Message, R extends Message> extends Attempt<Q, R> {
        private final Queue queue;
        private final List<Member> members;
        private final Q request;
        private final long beganNs = System.nanoTime();
        private R reply;

        // Guarded by the batcher's lock.
        private int remaining;
        private Future<?> timer;

        Batch(Queue queue, List<Member> members, MethodDescriptor<Q, R> method, Q request) {
            super(
                    nodes,
                    method,
                    queue.token,
                    Context.ROOT,
                    Endpoints.Route.LEADER,
                    Set.of(),
                    Math.max(1, latestMs(members) - Nodes.nowMs()));
            this.queue = queue;
            this.members = members;
            this.request = request;
            remaining = members.size();
        }

        void send() {
            members.forEach(member -> member.batch = this);
            start(request, 2);
            awaitFirstDeadline();
        }

        void remove(Member member) {
            if (!member.hasLeft) {
                member.hasLeft = true;
                if (--remaining == 0) {
                    giveUp();
                }
            }
        }

        private void awaitFirstDeadline() {
            members.stream()
                    .filter(member -> !member.hasLeft)
                    .mapToLong(member -> member.untilMs)
                    .min()
                    .ifPresent(ms -> timer = nodes.later(ms - Nodes.nowMs(), this::expire));
        }

        /** Ends the attempts whose time is up. The others keep waiting. */
        private void expire() {
            synchronized (Batcher.this) {
                AttemptEnd end = AttemptEnd.unanswered(true, "the attempt timed out");
                for (Member member : members) {
                    if (!member.hasLeft && member.untilMs <= Nodes.nowMs()) {
                        blameNode();
                        remove(member);
                        nodes.execute(() -> member.ended(end, address(), null));
                    }
                }
                awaitFirstDeadline();
            }
        }

        @Override
        public void onMessage(R message) {
            reply = message;
        }

        @Override
        String complaint() {
            return Replies.complaint(request, reply);
        }

        @Override
        void closed(AttemptEnd end) {
            long roundTripNs = System.nanoTime() - beganNs;
            List<Integer> present = new ArrayList<>();
            synchronized (Batcher.this) {
                if (timer != null) {
                    timer.cancel(false);
                }
                for (int i = 0; i < members.size(); i++) {
                    if (!members.get(i).hasLeft) {
                        members.get(i).hasLeft = true;
                        present.add(i);
                    }
                }
            }
            boolean isAnswered = end.kind == Kind.ANSWERED;
            IntFunction<Message> parts = isAnswered ? partsOf(reply) : i -> null;
            for (int i : present) {
                Member member = members.get(i);
                Runnable delivery = () -> member.ended(end, address(), parts.apply(i));
                if (isAnswered && !member.mayBlock) {
                    delivery.run();
                } else { // one call's callback or token source must not delay the others
                    nodes.execute(delivery);
                }
            }
            finish(queue, members.size(), end, roundTripNs);
        }

        @Override
        void ended(AttemptEnd end) {
            // closed() has informed the members.
        }
    }
}
