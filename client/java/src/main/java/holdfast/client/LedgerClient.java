package holdfast.client;

import holdfast.client.HoldfastException.Reason;
import holdfast.v1.CommandResult;
import holdfast.v1.DeductRequest;
import holdfast.v1.OpenCountRequest;
import holdfast.v1.PostCountRequest;
import holdfast.v1.ReceiveTransferRequest;
import holdfast.v1.ReleaseRequest;
import holdfast.v1.ReturnOrderRequest;
import holdfast.v1.SetStockRequest;
import holdfast.v1.WatchRequest;

/**
 * The calls of {@link HoldfastClient}. Depend on this interface to replace the ledger in unit
 * tests. A fake overrides only the plain methods that the test needs, such as {@code
 * reserve(request)}: all other forms of a call delegate to them.
 *
 * <p>In the API, no lines means all lines, and an omitted {@code on_hand} is 0. The methods
 * declared here make the caller say what it means. They throw a {@link HoldfastException} with
 * {@link Reason#INVALID}, before anything is sent, if the request says otherwise.
 */
public interface LedgerClient extends LedgerCalls {
    /**
     * Opens a stream of the change feed.
     *
     * @param request the start position and filters
     * @return the stream
     */
    default Watch watch(WatchRequest request) {
        throw new UnsupportedOperationException("watch");
    }

    /**
     * Creates a stock level or sets its on-hand quantity.
     *
     * @param sku the SKU
     * @param warehouse its warehouse; 0 means 1
     * @param onHand the quantity
     * @return the reply, which may be a refusal
     */
    default CommandResult setOnHand(String sku, int warehouse, long onHand) {
        return setOnHand(sku, warehouse, onHand, SetStockRequest.getDefaultInstance());
    }

    /**
     * Creates a stock level or sets its on-hand quantity.
     *
     * @param sku the SKU
     * @param warehouse its warehouse; 0 means 1
     * @param onHand the quantity
     * @param more the other fields, such as {@code reason} or {@code request_id}
     * @return the reply, which may be a refusal
     */
    default CommandResult setOnHand(String sku, int warehouse, long onHand, SetStockRequest more) {
        require(
                more.getSku().isEmpty() && more.getWarehouse() == 0 && more.getOnHand() == 0,
                "it sets sku, warehouse or on_hand; pass them only as arguments");
        return setStock(
                more.toBuilder().setSku(sku).setWarehouse(warehouse).setOnHand(onHand).build());
    }

    /**
     * Sells all units that the order holds.
     *
     * @param request a request without lines
     * @return the reply, which may be a refusal
     */
    default CommandResult deductAll(DeductRequest request) {
        requireNoLines(request.getLinesCount(), "deduct");
        return deduct(request);
    }

    /**
     * Sells the given lines of the order.
     *
     * @param request a request with at least one line
     * @return the reply, which may be a refusal
     */
    default CommandResult deductLines(DeductRequest request) {
        requireLines(request.getLinesCount(), "deduct");
        return deduct(request);
    }

    /**
     * Releases all units that the order holds.
     *
     * @param request a request without lines
     * @return the reply, which may be a refusal
     */
    default CommandResult releaseAll(ReleaseRequest request) {
        requireNoLines(request.getLinesCount(), "release");
        return release(request);
    }

    /**
     * Releases the given lines of the order.
     *
     * @param request a request with at least one line
     * @return the reply, which may be a refusal
     */
    default CommandResult releaseLines(ReleaseRequest request) {
        requireLines(request.getLinesCount(), "release");
        return release(request);
    }

    /**
     * Returns all sold units of the order to stock.
     *
     * @param request a request without lines
     * @return the reply, which may be a refusal
     */
    default CommandResult returnOrderAll(ReturnOrderRequest request) {
        requireNoLines(request.getLinesCount(), "returnOrder");
        return returnOrder(request.toBuilder().setAll(true).build());
    }

    /**
     * Returns the given lines of the order to stock.
     *
     * @param request a request with at least one line
     * @return the reply, which may be a refusal
     */
    default CommandResult returnOrderLines(ReturnOrderRequest request) {
        requireLines(request.getLinesCount(), "returnOrder");
        return returnOrder(request);
    }

    /**
     * Receives the rest of the transfer.
     *
     * @param request a request without lines
     * @return the reply, which may be a refusal
     */
    default CommandResult receiveTransferAll(ReceiveTransferRequest request) {
        requireNoLines(request.getLinesCount(), "receiveTransfer");
        return receiveTransfer(request);
    }

    /**
     * Receives the given lines of the transfer.
     *
     * @param request a request with at least one line
     * @return the reply, which may be a refusal
     */
    default CommandResult receiveTransferLines(ReceiveTransferRequest request) {
        requireLines(request.getLinesCount(), "receiveTransfer");
        return receiveTransfer(request);
    }

    /**
     * Opens a count of the whole warehouse.
     *
     * @param request a request without lines
     * @return the reply, which may be a refusal
     */
    default CommandResult openCountAll(OpenCountRequest request) {
        requireNoLines(request.getLinesCount(), "openCount");
        return openCount(request);
    }

    /**
     * Opens a count of the given SKUs.
     *
     * @param request a request with at least one line
     * @return the reply, which may be a refusal
     */
    default CommandResult openCountLines(OpenCountRequest request) {
        requireLines(request.getLinesCount(), "openCount");
        return openCount(request);
    }

    /**
     * Posts the counted lines, up to 10,000 in a call.
     *
     * @param request a request without lines
     * @return the reply, which may be a refusal
     */
    default CommandResult postCountAll(PostCountRequest request) {
        requireNoLines(request.getLinesCount(), "postCount");
        return postCount(request);
    }

    /**
     * Posts the given SKUs of the count.
     *
     * @param request a request with at least one line
     * @return the reply, which may be a refusal
     */
    default CommandResult postCountLines(PostCountRequest request) {
        requireLines(request.getLinesCount(), "postCount");
        return postCount(request);
    }

    private static void requireNoLines(int count, String method) {
        require(count == 0, "it has lines; omit them, or call " + method + "Lines");
    }

    private static void requireLines(int count, String method) {
        require(count > 0, "it has no lines; to select all lines, call " + method + "All");
    }

    /** The exception has no request: sending it with the plain method would be the very mistake. */
    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw HoldfastException.of(Reason.INVALID, false, null, problem);
        }
    }
}
