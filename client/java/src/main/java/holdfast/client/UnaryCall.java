package holdfast.client;

import com.google.protobuf.Message;
import holdfast.client.AttemptEnd.Kind;
import holdfast.client.HoldfastException.Reason;
import io.grpc.MethodDescriptor;
import java.util.concurrent.Future;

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
    private final boolean isStale;
    private final long deadlineMs;
    private final long attemptMs;
    private final PendingCall<R> answer;

    // under the lock
    private Q request;
    private OneAttempt attempt;
    private Future<?> pause;
    private int attempts;
    private boolean isInDoubt;
    private boolean hasEnded;

    /** What was told of an attempt, where one ends the call. */
    private final class OneAttempt extends Attempt<Q, R> {
        private R reply;

        OneAttempt(long timeoutMs) {
            super(nodes, method, isStale, timeoutMs);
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
            attemptEnded(end, this);
        }
    }

    private UnaryCall(Nodes nodes, MethodDescriptor<Q, R> method, Q request, long timeoutMs) {
        this.nodes = nodes;
        this.method = method;
        this.request = request;
        attemptMs = Backoff.attemptMs(timeoutMs);
        isStale = method.isSafe() && Requests.isStale(request);
        deadlineMs = Nodes.nowMs() + timeoutMs;
        answer = new PendingCall<>(this, request);
    }

    static <Q extends Message, R extends Message> PendingCall<R> begin(
            Nodes nodes, MethodDescriptor<Q, R> method, Q request, long timeoutMs) {
        Q identified = method.isSafe() ? request : Requests.identified(request);
        UnaryCall<Q, R> call = new UnaryCall<>(nodes, method, identified, timeoutMs);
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

    private void attempt() {
        try {
            synchronized (this) {
                if (hasEnded) {
                    return;
                }
                if (isInDoubt) {
                    request = Requests.resent(request);
                }
                long leftMs = Math.max(1, deadlineMs - Nodes.nowMs());
                attempt = new OneAttempt(Math.min(leftMs, attemptMs));
                attempts++;
                attempt.start(request, 2); // a second reply would be a mistake, and is told as one
            }
        } catch (HoldfastException noToken) {
            end(noToken.reason(), noToken.getMessage());
        }
    }

    private void attemptEnded(AttemptEnd end, OneAttempt ended) {
        synchronized (this) {
            if (hasEnded) {
                return;
            }
            isInDoubt |= end.kind == Kind.UNKNOWN && !method.isSafe();
            attempt = null;
            if (end.kind != Kind.ANSWERED && end.kind != Kind.REFUSED) {
                long pauseMs = Backoff.pauseMs(attempts, end.toldMs, deadlineMs - Nodes.nowMs(), Nodes.random());
                if (end.kind != Kind.OVERLOADED && attempts <= Backoff.ELECTION_ATTEMPTS) {
                    pauseMs = Math.min(pauseMs, Backoff.ELECTION_PAUSE_MS);
                }
                if (pauseMs > 0) {
                    pause = nodes.later(pauseMs, () -> pauseEnded(end, ended));
                    return;
                }
            }
            hasEnded = end.kind == Kind.ANSWERED;
        }
        if (end.kind == Kind.ANSWERED) {
            nodes.end(this);
            answer.complete(ended.reply);
        } else {
            endAfter(end, ended);
        }
    }

    /** It may have taken longer than it should. An attempt without time would make unknown what is known. */
    private void pauseEnded(AttemptEnd end, OneAttempt ended) {
        if (Nodes.nowMs() < deadlineMs) {
            attempt();
        } else {
            endAfter(end, ended);
        }
    }

    private void endAfter(AttemptEnd end, OneAttempt last) {
        end(end.reason, "attempt " + attempts + ", " + last.address() + ": " + end.words);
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
            mayHaveBeenExecuted = isInDoubt;
        }
        nodes.end(this);
        boolean isStopped = reason == Reason.CLOSED || reason == Reason.CANCELLED;
        Reason told = mayHaveBeenExecuted && !isStopped ? Reason.OUTCOME_UNKNOWN : reason;
        answer.fail(HoldfastException.of(told, mayHaveBeenExecuted, answer.request(), words));
    }
}
