package holdfast.client;

import com.google.protobuf.Message;

import holdfast.v1.Verdict;

/**
 * A refusal by the ledger, thrown by {@link Verdicts#check} and by iterators. It is not a {@link
 * HoldfastException}, which means that there was no reply.
 */
public final class VerdictException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The verdict's number. */
    private final int verdict;

    private final transient Message reply;

    VerdictException(int verdict, String explanation, Message reply) {
        super(Verdicts.name(verdict) + (explanation.isEmpty() ? "" : ": " + explanation));
        this.verdict = verdict;
        this.reply = reply;
    }

    /**
     * Returns the verdict. For a batch, it is that of the first member that was refused for a
     * reason of its own.
     *
     * @return the verdict; UNRECOGNIZED if it is newer than this library
     */
    public Verdict verdict() {
        Verdict known = Verdict.forNumber(verdict);
        return known != null ? known : Verdict.UNRECOGNIZED;
    }

    /**
     * Returns the whole reply.
     *
     * @return the reply; null after the exception was serialized
     */
    public Message reply() {
        return reply;
    }
}
