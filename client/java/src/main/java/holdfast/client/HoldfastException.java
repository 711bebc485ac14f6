package holdfast.client;

import com.google.protobuf.Message;

/**
 * A call that ended without the ledger's answer. A refusal is none of these: it is an answer, with
 * a verdict.
 */
public class HoldfastException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Why there is no answer. */
    public enum Reason {
        /** No node could execute it in time; surely not executed. Again, when it suits. */
        UNREACHABLE("no node could take the call in time; it was not executed"),
        /** The cluster, or this client, has too much to do; surely not executed. Again, later. */
        OVERLOADED("there is too much to do; the call was not executed"),
        /** It may have been executed: see {@link OutcomeUnknownException}. */
        OUTCOME_UNKNOWN("the command may have been executed: give the same request again"),
        /** The request breaks a rule of form; surely not executed. The message says which. */
        INVALID("the request is not valid"),
        /** The nodes ask for credentials or rights that this client lacks; surely not executed. */
        DENIED("the call was denied; it was not executed"),
        /** The nodes do not know this call; surely not executed. */
        UNSUPPORTED("the node does not know this call; it was not executed"),
        /** Not possible now, and surely not executed: the ledger is read-only, for example. */
        REFUSED("the call is not possible now"),
        /** The client or the watch was closed; {@link #mayHaveBeenExecuted} tells the rest. */
        CLOSED("the client was closed"),
        /** The caller gave it up; {@link #mayHaveBeenExecuted} tells the rest. */
        CANCELLED("the caller cancelled the call"),
        /** A watch can't go on from its position without a gap. The message says where to begin. */
        OUT_OF_RANGE("the watch can't go on from its position");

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
     * Why there is no answer.
     *
     * @return the reason
     */
    public final Reason reason() {
        return reason;
    }

    /**
     * Whether a command may have been executed. If so, only the same {@link #request} again tells.
     *
     * @return false if it surely was not, and for reads
     */
    public final boolean mayHaveBeenExecuted() {
        return mayHaveBeenExecuted;
    }

    /**
     * What was asked, with the {@code request_id} and {@code requested_at} of all attempts. Given
     * again, in a later call or by another process, it is the same request, and is executed once.
     *
     * @return the request; null after the exception was serialized
     */
    public final Message request() {
        return request;
    }
}
