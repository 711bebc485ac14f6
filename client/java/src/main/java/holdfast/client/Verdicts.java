package holdfast.client;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;

import holdfast.v1.CheckStockResponse;
import holdfast.v1.CommandResult;
import holdfast.v1.FailedLine;
import holdfast.v1.Verdict;

/**
 * Finds refusals in the reply to any call. A batch is refused if any of its members is, and a
 * CheckStock if the lines are not available.
 *
 * <pre>{@code
 * Stock stock = Verdicts.check(ledger.getStock(request)).getStock(); // an unknown SKU throws
 * }</pre>
 */
public final class Verdicts {
    private Verdicts() {}

    /**
     * Returns whether a reply contains no refusal.
     *
     * @param reply the reply to any call
     * @return true if {@link #check} accepts it
     */
    public static boolean ok(Message reply) {
        return numberOf(cause(reply)) == Verdict.OK_VALUE;
    }

    /**
     * Throws if a reply contains a refusal. For a future, use {@code thenApply(Verdicts::check)}.
     *
     * @param reply the reply to any call
     * @param <R> its type
     * @return the reply
     * @throws VerdictException if the ledger refused the call
     */
    public static <R extends Message> R check(R reply) {
        Message cause = cause(reply);
        int verdict = numberOf(cause);
        if (verdict != Verdict.OK_VALUE) {
            throw new VerdictException(verdict, explanation(cause), reply);
        }
        return reply;
    }

    /**
     * Returns the name of a reply's verdict, for logs and responses.
     *
     * @param reply the reply to any call
     * @return such as "OK"; the number if the verdict is newer than this library
     */
    public static String name(Message reply) {
        return name(numberOf(cause(reply)));
    }

    static String name(int number) {
        Verdict known = Verdict.forNumber(number);
        return known != null ? known.name() : Integer.toString(number);
    }

    static FieldDescriptor verdictField(Message reply) {
        return reply.getDescriptorForType().findFieldByName("verdict");
    }

    /** Returns the part of a reply that decides its verdict. */
    private static Message cause(Message reply) {
        if (reply instanceof CheckStockResponse check) {
            boolean hasCause = !check.getAvailable() && check.getFailedLinesCount() > 0;
            return hasCause ? check.getFailedLines(0) : check;
        }
        if (verdictField(reply) != null) {
            return reply;
        }
        Message cause = reply;
        for (FieldDescriptor list : reply.getDescriptorForType().getFields()) {
            if (!list.isRepeated() || list.getType() != FieldDescriptor.Type.MESSAGE) {
                continue;
            }
            for (int i = 0; i < reply.getRepeatedFieldCount(list); i++) {
                Message member = (Message) reply.getRepeatedField(list, i);
                int verdict = numberOf(member);
                if (verdict == Verdict.BATCH_REFUSED_VALUE) {
                    cause = member; // unless another member has a reason of its own
                } else if (verdict != Verdict.OK_VALUE) {
                    return member;
                }
            }
        }
        return cause;
    }

    private static int numberOf(Message part) {
        if (part instanceof FailedLine line) {
            return line.getReasonValue();
        }
        if (part instanceof CheckStockResponse check && !check.getAvailable()) {
            return Verdict.INSUFFICIENT_STOCK_VALUE;
        }
        FieldDescriptor field = verdictField(part);
        return field == null
                ? Verdict.OK_VALUE
                : ((EnumValueDescriptor) part.getField(field)).getNumber();
    }

    private static String explanation(Message part) {
        if (part instanceof FailedLine line) {
            return line.getSku()
                    + ": "
                    + line.getRequested()
                    + " requested, "
                    + line.getAvailable()
                    + " available";
        }
        return part instanceof CommandResult result ? result.getMessage() : "";
    }
}
