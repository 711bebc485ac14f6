import static holdfast.client.Verdicts.check;

import com.google.protobuf.Duration;
import com.google.protobuf.Timestamp;

import holdfast.client.LedgerClient;
import holdfast.v1.CommandResult;
import holdfast.v1.DeductRequest;
import holdfast.v1.GetStockRequest;
import holdfast.v1.HistoryRow;
import holdfast.v1.Line;
import holdfast.v1.ListHistoryRequest;
import holdfast.v1.ReleaseRequest;
import holdfast.v1.ReserveRequest;
import holdfast.v1.ReturnOrderRequest;
import holdfast.v1.Verdict;

import java.util.List;

/** The shop's use of the ledger. Every method is safe to repeat, and throws on a refusal. */
final class Shop {
    private static final Duration HOLD = Duration.newBuilder().setSeconds(15 * 60).build();

    private final LedgerClient ledger;

    Shop(LedgerClient ledger) {
        this.ledger = ledger;
    }

    long available(String sku) {
        // Without the check, an unknown SKU would look sold out.
        GetStockRequest request = GetStockRequest.newBuilder().setSku(sku).build();
        return check(ledger.getStock(request)).getStock().getAvailable();
    }

    void hold(String orderId, List<Line> lines) {
        ReserveRequest.Builder request = ReserveRequest.newBuilder().setOrderId(orderId);
        check(ledger.reserve(request.addAllLines(lines).setTtl(HOLD).build()));
    }

    void pay(String orderId) {
        check(ledger.deductAll(DeductRequest.newBuilder().setOrderId(orderId).build()));
    }

    void cancel(String orderId) {
        check(ledger.releaseAll(ReleaseRequest.newBuilder().setOrderId(orderId).build()));
    }

    /** Returns the lines to stock once, however often and however late the event is delivered. */
    void refund(String eventId, long createdSeconds, String orderId, List<Line> lines) {
        String id = "refund:" + eventId;
        String lateId = "late-refund:" + eventId;
        ReturnOrderRequest.Builder request =
                ReturnOrderRequest.newBuilder()
                        .setOrderId(orderId)
                        .addAllLines(lines)
                        .setRequestId(id)
                        .setRequestedAt(Timestamp.newBuilder().setSeconds(createdSeconds));
        CommandResult result = ledger.returnOrderLines(request.build());
        if (result.getVerdict() == Verdict.REQUEST_EXPIRED) {
            // The event is too old for its request id to detect a duplicate, but the order's
            // history still can.
            ListHistoryRequest history =
                    ListHistoryRequest.newBuilder().setOrderId(orderId).build();
            for (HistoryRow row : ledger.listHistoryIter(history)) {
                if (row.getRequestId().equals(id) || row.getRequestId().equals(lateId)) {
                    return;
                }
            }
            // The first id now stands for the refusal, so the late attempt needs its own.
            request.setRequestId(lateId).clearRequestedAt();
            result = ledger.returnOrderLines(request.build());
        }
        check(result);
    }
}
