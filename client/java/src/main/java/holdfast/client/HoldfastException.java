package holdfast.client;

import com.google.protobuf.Message;

/** Thrown when a call ends without a reply from the ledger. Refusals are returned as verdicts instead. */
public class HoldfastException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The reason for the failure. */
    public enum Reason {
        /** No node accepted the call before the deadline. It was not executed and can be retried. */
        UNREACHABLE("no node accepted the call before the deadline; it was not executed"),
        /** The cluster or this client is overloaded. The call was not executed; retry later. */
        OVERLOADED("the cluster or client is overloaded; the call was not executed"),
        /** The command may have been executed. See {@link OutcomeUnknownException}. */
        OUTCOME_UNKNOWN("the command may have been executed: retry the same request"),
        /** The request is invalid and was not executed. The message has the reason. */
        INVALID("the request is not valid"),
        /** The client lacks the required credentials or permissions. The call was not executed. */
        DENIED("the call was denied; it was not executed"),
        /** The nodes do not support this call. It was not executed. */
        UNSUPPORTED("the node does not support this call; it was not executed"),
        /** The cluster's state, such as read-only mode, does not allow the call. It was not executed. */
        REFUSED("the cluster's current state does not allow the call"),
        /** The client or the watch was closed; {@link #mayHaveBeenExecuted} tells the rest. */
        CLOSED("the client was closed"),
        /** The caller gave it up; {@link #mayHaveBeenExecuted} tells the rest. */
        CANCELLED("the caller cancelled the call"),
        /** A watch cannot resume without a gap. The message says where to restart. */
        OUT_OF_RANGE("the watch cannot resume from its position");

        private final String words;

        Reason(String words) {
            this.words = words;
        }
    }

    /** Why there is no answer. */
    private final Reason reason;

    /** Whether the command may have been executed. */
    private final boolean mayHaveBeenExecuted;

    /** What was asked; not kept when the exception is serialized. */
    private final transient Message request;

    HoldfastException(Reason reason, boolean mayHaveBeenExecuted, Message request, String details) {
        this(details.isEmpty() ? reason.words : reason.words + " (" + details + ")", reason, mayHaveBeenExecuted, request);
    }

    private HoldfastException(String message, Reason reason, boolean mayHaveBeenExecuted, Message request) {
        super(message);
        this.reason = reason;
        this.mayHaveBeenExecuted = mayHaveBeenExecuted;
        this.request = request;
    }

    static HoldfastException watchClosed(Message request) {
        return new HoldfastException("the watch was closed", Reason.CLOSED, false, request);
    }

    static HoldfastException of(Reason reason, boolean mayHaveBeenExecuted, Message request, String details) {
        return reason == Reason.OUTCOME_UNKNOWN
                ? new OutcomeUnknownException(request, details)
                : new HoldfastException(reason, mayHaveBeenExecuted, request, details);
    }

    /**
     * Returns the reason for the failure.
     *
     * @return the reason
     */
    public final Reason reason() {
        return reason;
    }

    /**
     * Returns whether the command may have been executed. If so, send {@link #request} again to get its result.
     *
     * @return false if it was definitely not executed, and for reads
     */
    public final boolean mayHaveBeenExecuted() {
        return mayHaveBeenExecuted;
    }

    /**
     * Returns the request as it was sent, with its {@code request_id} and {@code requested_at}. It is safe to send
     * again, from any process.
     *
     * @return the request; null after the exception was serialized, and if an explicit form such as {@code deductLines} rejected it
     */
    public final Message request() {
        return request;
    }
}
