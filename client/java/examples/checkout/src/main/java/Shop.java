import static holdfast.client.Verdicts.check;

import com.google.protobuf.Duration;

import holdfast.client.LedgerClient;
import holdfast.v1.DeductRequest;
import holdfast.v1.GetOrderRequest;
import holdfast.v1.GetStockRequest;
import holdfast.v1.Line;
import holdfast.v1.Order;
import holdfast.v1.ReleaseRequest;
import holdfast.v1.ReserveRequest;
import holdfast.v1.ReturnOrderRequest;
import holdfast.v1.Verdict;

import java.util.List;
import java.util.Set;

/** The shop's use of the ledger. Every method is safe to repeat, and none authorizes shipping. */
final class Shop {
    private static final Duration HOLD = Duration.newBuilder().setSeconds(15 * 60).build();
    private static final Set<Verdict> UNITS_GONE =
            Set.of(
                    Verdict.INSUFFICIENT_STOCK,
                    Verdict.LIMIT_EXCEEDED,
                    Verdict.SKU_NOT_FOUND,
                    Verdict.WAREHOUSE_DISABLED);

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

    /** Sells a paid order, even if its hold has ended. Returns "sold", "refund" or "review". */
    String pay(String orderId) {
        // The request id makes a refusal final for one day. After that, a repeat could sell a
        // refunded order.
        DeductRequest.Builder request = DeductRequest.newBuilder().setOrderId(orderId);
        request.setReacquire(true).setRequestId("payment:" + orderId);
        Verdict verdict = ledger.deductAll(request.build()).getVerdict();
        // A replayed result can have an old order state, so read the order.
        GetOrderRequest read = GetOrderRequest.newBuilder().setOrderId(orderId).build();
        Order.State state = check(ledger.getOrder(read)).getOrder().getState();
        if (verdict == Verdict.OK && state == Order.State.DEDUCTED) {
            return "sold";
        }
        if (verdict == Verdict.OK && state == Order.State.RETURNED) { // sold, and cancelled since
            return "refund";
        }
        boolean hasEnded = state == Order.State.EXPIRED || state == Order.State.RELEASED;
        return UNITS_GONE.contains(verdict) && hasEnded ? "refund" : "review";
    }

    void cancel(String orderId) {
        ReleaseRequest.Builder request = ReleaseRequest.newBuilder().setOrderId(orderId);
        check(ledger.releaseAll(request.setUnlessConfirmed(true).build()));
    }

    /** Returns the lines to stock once, however often and however late the event is delivered. */
    void refund(String eventId, String orderId, List<Line> lines) {
        ReturnOrderRequest.Builder request =
                ReturnOrderRequest.newBuilder().setOrderId(orderId).addAllLines(lines);
        check(ledger.returnOrderLines(request.setRequestId("refund:" + eventId).build()));
    }
}
