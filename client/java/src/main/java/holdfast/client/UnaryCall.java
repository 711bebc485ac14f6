package holdfast.client;

import com.google.protobuf.Message;
import holdfast.client.AttemptEnd.Kind;
import holdfast.client.Endpoints.Endpoint;
import holdfast.client.Endpoints.Route;
import holdfast.client.HoldfastException.Reason;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/**
 * One call on its way to an answer: docs/guides/clients.md, "Retries".
 *
 * <p>The happy path: begin, attempt, attemptEnded. What can fail: an attempt, and then another one
 * follows after a pause, with the same request, at another node; time; the caller, who gives up; the
 * client, which is closed. Once any attempt may have been executed, no later failure says otherwise.
 */
final class UnaryCall<Q extends Message, R extends Message> implements Nodes.Ongoing {
    private final Nodes nodes;
    private final MethodDescriptor<Q, R> method;
    private final Context context;
    private final boolean isAsync;
    private final Route route;
    private final Set<Endpoint> tried; // under the lock of the endpoints
    private final long deadlineMs;
    private final long attemptMs;
    private final PendingCall<R> answer;

    // under the lock
    private Q request;
    private OneAttempt attempt;
    private BatchedAttempt batched;
    private boolean isBatchable;
    private Future<?> pause;
    private int attempts;
    private boolean isInDoubt;
    private boolean hasEnded;

    /** What was told of an attempt, where one ends the call. */
    private final class OneAttempt extends Attempt<Q, R> {
        private final Consumer<AttemptEnd> freeSlot;
        private R reply;

        OneAttempt(String token, long timeoutMs, Consumer<AttemptEnd> freeSlot) {
            super(nodes, method, token, context, route, tried, timeoutMs);
            this.freeSlot = freeSlot;
        }

        @Override
        void closed(AttemptEnd end) {
            freeSlot.accept(end);
        }

        @Override
        public void onMessage(R message) {
            reply = message;
        }

        @Override
        String complaint() {
            return Replies.complaint(answer.request(), reply);
        }

        @Override
        void ended(AttemptEnd end) {
            attemptEnded(end, address(), reply);
        }
    }

    private final class BatchedAttempt extends Batcher.Member {
        BatchedAttempt(long timeoutMs) {
            super(request, Nodes.nowMs() + timeoutMs, isAsync);
        }

        @Override
        @SuppressWarnings("unchecked") // a batch returns for each call what its own method would
        void ended(AttemptEnd end, String address, Message reply) {
            if (end.kind != Kind.REFUSED) {
                attemptEnded(end, address, (R) reply);
                return;
            }
            // One call of the batch is at fault, and none was executed. Each gets its own answer.
            synchronized (UnaryCall.this) {
                batched = null;
                isBatchable = false;
            }
            pauseEnded(AttemptEnd.unanswered(false, end.words), address);
        }
    }

    private UnaryCall(Nodes nodes, MethodDescriptor<Q, R> method, Q request, long timeoutMs, boolean isAsync) {
        this.nodes = nodes;
        this.method = method;
        this.request = request;
        this.isAsync = isAsync;
        context = nodes.callersContext();
        isBatchable = nodes.batcher != null && Batcher.takes(request);
        attemptMs = Backoff.attemptMs(timeoutMs);
        route = method.isSafe() ? routeOf(request) : Route.LEADER;
        tried = route == Route.BOUNDED ? new HashSet<>() : Set.of();
        deadlineMs = Nodes.nowMs() + timeoutMs;
        answer = new PendingCall<>(this, request);
    }

    static <Q extends Message, R extends Message> PendingCall<R> begin(
            Nodes nodes, MethodDescriptor<Q, R> method, Q request, long timeoutMs, boolean isAsync) {
        Q identified = method.isSafe() ? request : Requests.identified(request);
        UnaryCall<Q, R> call = new UnaryCall<>(nodes, method, identified, timeoutMs, isAsync);
        Reason refusal = nodes.begin(call);
        if (refusal != null) {
            call.end(refusal, "it was not sent");
        } else if (identified.getSerializedSize() > Requests.MOST_BYTES) {
            call.end(Reason.INVALID, "it has " + identified.getSerializedSize() + " bytes; the maximum is " + Requests.MOST_BYTES + ". Split it into smaller requests");
        } else {
            call.attempt();
        }
        return call.answer;
    }

    private static Route routeOf(Message read) {
        if (Requests.isBounded(read)) {
            return Route.BOUNDED;
        }
        return Requests.isStale(read) ? Route.ANY : Route.LEADER;
    }

    private void attempt() {
        try {
            synchronized (this) {
                if (hasEnded) {
                    return;
                }
                if (isInDoubt) {
                    request = Requests.resent(request);
                }
                String token = Attempt.tokenOf(nodes);
                long timeoutMs = Math.min(Math.max(1, deadlineMs - Nodes.nowMs()), attemptMs);
                attempts++;
                Consumer<AttemptEnd> freeSlot = end -> {};
                if (isBatchable && nodes.mayBatch && timeoutMs > Backoff.LAST_ATTEMPT_MS) {
                    BatchedAttempt member = new BatchedAttempt(timeoutMs);
                    freeSlot = nodes.batcher.join(member, token);
                    if (freeSlot == null) {
                        batched = member;
                        return;
                    }
                }
                attempt = new OneAttempt(token, timeoutMs, freeSlot);
                attempt.start(request, 2); // a second reply would be a mistake, and is told as one
            }
        } catch (HoldfastException unsent) {
            end(unsent.reason(), unsent.getMessage());
        }
    }

    private void attemptEnded(AttemptEnd end, String address, R reply) {
        synchronized (this) {
            if (hasEnded) {
                return;
            }
            isInDoubt |= end.kind == Kind.UNKNOWN && !method.isSafe();
            attempt = null;
            batched = null;
            if (end.kind != Kind.ANSWERED && end.kind != Kind.REFUSED) {
                long pauseMs = Backoff.pauseMs(attempts, end.toldMs, deadlineMs - Nodes.nowMs(), Nodes.random());
                if (end.kind != Kind.OVERLOADED && attempts <= Backoff.ELECTION_ATTEMPTS) {
                    pauseMs = Math.min(pauseMs, Backoff.ELECTION_PAUSE_MS);
                }
                if (pauseMs > 0) {
                    pause = nodes.later(pauseMs, () -> pauseEnded(end, address));
                    return;
                }
            }
            hasEnded = end.kind == Kind.ANSWERED;
        }
        if (end.kind == Kind.ANSWERED) {
            nodes.end(this);
            answer.complete(reply);
        } else {
            endAfter(end, address);
        }
    }

    /** It may have taken longer than it should. An attempt without time would make unknown what is known. */
    private void pauseEnded(AttemptEnd end, String address) {
        if (Nodes.nowMs() < deadlineMs) {
            attempt();
        } else {
            endAfter(end, address);
        }
    }

    private void endAfter(AttemptEnd end, String address) {
        end(end.reason, "attempt " + attempts + ", " + address + ": " + end.words);
    }

    @Override
    public void stop(Reason reason) {
        end(reason, "");
    }

    /** Ends it without an answer, unless it has ended. */
    private void end(Reason reason, String words) {
        boolean mayHaveBeenExecuted;
        synchronized (this) {
            if (hasEnded) {
                return;
            }
            hasEnded = true;
            if (pause != null) {
                pause.cancel(false);
            }
            if (attempt != null) {
                attempt.giveUp();
                isInDoubt |= attempt.wasSent() && !method.isSafe();
            }
            if (batched != null) {
                isInDoubt |= nodes.batcher.leave(batched) && !method.isSafe();
            }
            mayHaveBeenExecuted = isInDoubt;
        }
        nodes.end(this);
        boolean isStopped = reason == Reason.CLOSED || reason == Reason.CANCELLED;
        Reason told = mayHaveBeenExecuted && !isStopped ? Reason.OUTCOME_UNKNOWN : reason;
        answer.fail(HoldfastException.of(told, mayHaveBeenExecuted, answer.request(), words));
    }
}
