package holdfast.client;

import com.google.protobuf.Message;

/**
 * Thrown when a command may have been executed. Send {@link #request} again, now or after a restart, to get its result.
 * It is executed only once.
 */
public final class OutcomeUnknownException extends HoldfastException {
    private static final long serialVersionUID = 1;

    OutcomeUnknownException(Message request, String details) {
        super(Reason.OUTCOME_UNKNOWN, true, request, details);
    }
}
