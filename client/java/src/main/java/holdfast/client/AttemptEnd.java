package holdfast.client;

import holdfast.client.HoldfastException.Reason;
import io.grpc.Status;

/** What one attempt tells about its call. See docs/guides/clients.md, "Retries". */
final class AttemptEnd {
    enum Kind {
        /** The ledger's reply is here. */
        ANSWERED,
        /** Surely not executed; another node may. */
        NOT_EXECUTED,
        /** Surely not executed; this cluster has too much to do. */
        OVERLOADED,
        /** It may have been executed. */
        UNKNOWN,
        /** Surely not executed, and asking again is of no use. */
        REFUSED
    }

    final Kind kind;
    final Reason reason;
    final String words;

    /** For so long a node that has too much to do wants to be left alone. 0: it does not say. */
    final long toldMs;

    private AttemptEnd(Kind kind, Reason reason, String words) {
        this(kind, reason, words, 0);
    }

    private AttemptEnd(Kind kind, Reason reason, String words, long toldMs) {
        this.toldMs = toldMs;
        this.kind = kind;
        this.reason = reason;
        this.words = words;
    }

    /**
     * @param isMarked a node says so itself, and no proxy or library
     * @param wasSent it may have left this process
     */
    static AttemptEnd of(Status status, boolean isMarked, boolean wasSent) {
        String words = wordsOf(status);
        return switch (status.getCode()) {
            case OK -> new AttemptEnd(Kind.ANSWERED, null, words);
            case INVALID_ARGUMENT -> refused(Reason.INVALID, words);
            case OUT_OF_RANGE -> refused(Reason.OUT_OF_RANGE, words);
            case FAILED_PRECONDITION -> refused(Reason.REFUSED, words);
            case UNAUTHENTICATED, PERMISSION_DENIED -> refused(Reason.DENIED, words);
            case UNIMPLEMENTED -> refused(Reason.UNSUPPORTED, words);
            case RESOURCE_EXHAUSTED -> isMarked ? new AttemptEnd(Kind.OVERLOADED, Reason.OVERLOADED, words) : unanswered(wasSent, words);
            case UNAVAILABLE -> unanswered(wasSent && !isMarked, words);
            default -> unanswered(wasSent, words); // nothing is promised
        };
    }

    /** The same, with what the node has told of a pause; null: nothing. */
    AttemptEnd told(String pauseMs) {
        boolean counts = kind == Kind.OVERLOADED && pauseMs != null && pauseMs.matches("[0-9]{1,9}");
        return counts ? new AttemptEnd(kind, reason, words, Long.parseLong(pauseMs)) : this;
    }

    static AttemptEnd refused(Reason reason, String words) {
        return new AttemptEnd(Kind.REFUSED, reason, words);
    }

    static AttemptEnd unanswered(boolean mayHaveBeenExecuted, String words) {
        return new AttemptEnd(mayHaveBeenExecuted ? Kind.UNKNOWN : Kind.NOT_EXECUTED, Reason.UNREACHABLE, words);
    }

    private static String wordsOf(Status status) {
        String words = status.getDescription() != null ? status.getDescription() : status.getCode().toString();
        Throwable cause = status.getCause();
        return cause != null && cause.getMessage() != null ? words + ": " + cause.getMessage() : words;
    }
}
