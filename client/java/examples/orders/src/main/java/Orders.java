import com.google.protobuf.Duration;
import com.google.protobuf.Timestamp;
import holdfast.client.HoldfastClient;
import holdfast.client.HoldfastException;
import holdfast.v1.CheckStockRequest;
import holdfast.v1.CommandResult;
import holdfast.v1.DeductRequest;
import holdfast.v1.FailedLine;
import holdfast.v1.Line;
import holdfast.v1.ReleaseRequest;
import holdfast.v1.ReserveRequest;
import holdfast.v1.ReturnOrderRequest;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A small order service that handles carts, payments, cancellations and refunds with Holdfast. It reads one step per
 * line:
 *
 * <pre>
 * cart order-1 TEAPOT=2 MUG=1
 * pay order-1
 * refund order-1
 * cart order-2 TEAPOT=1
 * cancel order-2
 * </pre>
 *
 * Each step is written to a journal, with its request id, before it is sent. After a crash, restart the program with
 * the same journal: it retries unfinished steps with the same ids, so nothing is executed twice.
 */
public final class Orders {
    private static final int HELD_FOR_S = 900;

    private final HoldfastClient ledger;
    private final Journal journal;

    private Orders(HoldfastClient ledger, Journal journal) {
        this.ledger = ledger;
        this.journal = journal;
    }

    public static void main(String[] arguments) throws IOException {
        if (arguments.length != 2) {
            System.err.println("usage: Orders HOST:PORT,HOST:PORT,... JOURNAL");
            System.exit(2);
        }
        try (HoldfastClient ledger = HoldfastClient.open(arguments[0]); Journal journal = new Journal(Path.of(arguments[1]))) {
            Orders orders = new Orders(ledger, journal);
            for (Journal.Step step : journal.left()) {
                orders.finish(step);
            }
            BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                orders.take(line);
            }
        }
    }

    private void take(String line) throws IOException {
        if (line.matches("cart \\S+( \\S+=[1-9]\\d{0,8})+|(pay|cancel|refund) \\S+")) {
            finish(journal.begin(List.of(line.split(" ")))); // from here on it is executed exactly once
        } else {
            System.err.println(line + ": expected cart ORDER SKU=QUANTITY... or pay|cancel|refund ORDER");
        }
    }

    private void finish(Journal.Step step) throws IOException {
        System.out.println(step.words.get(0) + " " + step.words.get(1) + ": " + ask(step));
        journal.end(step);
    }

    private static String describe(FailedLine line) {
        return ", " + line.getSku() + ": " + line.getRequested() + " wanted, " + line.getAvailable() + " available";
    }

    /** Retries the same request until the ledger returns a verdict. */
    private String ask(Journal.Step step) {
        while (true) {
            try {
                CommandResult result = askOnce(step); // a refusal is a normal result
                return result.getVerdict() + result.getFailedLinesList().stream().map(Orders::describe).collect(Collectors.joining());
            } catch (HoldfastException e) {
                switch (e.reason()) {
                    case UNREACHABLE:
                    case OVERLOADED:
                    case OUTCOME_UNKNOWN:
                        System.err.println(e.getMessage() + "; retrying");
                        break;
                    case INVALID: // retrying cannot help, and would block later steps
                        return "INVALID, " + e.getMessage();
                    default: // unexpected: the step stays in the journal
                        throw e;
                }
            }
        }
    }

    private CommandResult askOnce(Journal.Step step) {
        String order = step.words.get(1);
        Timestamp at = Timestamp.newBuilder().setSeconds(step.at.getEpochSecond()).setNanos(step.at.getNano()).build();
        switch (step.words.get(0)) {
            case "cart":
                return cart(step, order, at);
            case "pay":
                return ledger.deduct(DeductRequest.newBuilder().setOrderId(order).setRequestId(step.id).setRequestedAt(at).build());
            case "cancel":
                return ledger.release(ReleaseRequest.newBuilder().setOrderId(order).setRequestId(step.id).setRequestedAt(at).build());
            default:
                return ledger.returnOrder(ReturnOrderRequest.newBuilder().setOrderId(order).setRequestId(step.id).setRequestedAt(at).build());
        }
    }

    private CommandResult cart(Journal.Step step, String order, Timestamp at) {
        List<Line> lines = step.words.stream().skip(2).map(Orders::line).collect(Collectors.toList());
        if (!ledger.checkStock(CheckStockRequest.newBuilder().addAllLines(lines).build()).getAvailable()) {
            System.err.println(order + ": stock may be insufficient"); // advisory only: the Reserve decides
        }
        return ledger.reserve(ReserveRequest.newBuilder()
                .setOrderId(order)
                .addAllLines(lines)
                .setTtl(Duration.newBuilder().setSeconds(HELD_FOR_S))
                .setRequestId(step.id)
                .setRequestedAt(at)
                .build());
    }

    private static Line line(String word) {
        int equals = word.lastIndexOf('=');
        return Line.newBuilder().setSku(word.substring(0, equals)).setQuantity(Long.parseLong(word.substring(equals + 1))).build();
    }
}
