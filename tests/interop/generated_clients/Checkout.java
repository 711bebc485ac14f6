import com.google.gson.Gson;
import com.google.gson.JsonObject;

import org.openapitools.client.ApiClient;
import org.openapitools.client.ApiException;
import org.openapitools.client.api.ClusterApi;
import org.openapitools.client.api.LedgerApi;
import org.openapitools.client.model.CommandResult;
import org.openapitools.client.model.DeductRequest;
import org.openapitools.client.model.LineInput;
import org.openapitools.client.model.ReserveRequest;
import org.openapitools.client.model.SetStockRequest;
import org.openapitools.client.model.SumStockRequest;

import java.util.List;
import java.util.Map;

/** A checkout against a node, given its URL and a token. Prints what it reads as JSON. */
final class Checkout {
    private Checkout() {}

    public static void main(String[] arguments) throws Exception {
        ApiClient client = new ApiClient().setBasePath(arguments[0]);
        if (!arguments[1].isEmpty()) {
            client.setBearerToken(arguments[1]);
        }
        LedgerApi ledger = new LedgerApi(client);
        ledger.setStock(
                new SetStockRequest().sku("TEAPOT").onHand(5_000_000_010L).requestId("set"));
        ledger.reserve(order("order", 3));
        CommandResult sale = ledger.deduct(new DeductRequest().orderId("order").requestId("pay"));
        String refusal = "";
        try {
            ledger.reserve(order("large", 6_000_000_000L));
        } catch (ApiException refused) {
            refusal = CommandResult.fromJson(refused.getResponseBody()).getVerdict().getValue();
        }
        Object total =
                ledger.sumStock(new SumStockRequest().skus(List.of("TEAPOT")))
                        .getSums()
                        .get(0)
                        .getOnHand();
        long node = new ClusterApi(client).status(Map.of()).getNodeId();

        // A later release may add fields and verdicts, and an older cluster has a longer log.
        JsonObject later = new Gson().fromJson(sale.toJson(), JsonObject.class);
        later.addProperty("newField", 1);
        later.addProperty("verdict", "NEW_VERDICT");
        later.addProperty("logIndex", 5_000_000_000L);
        long index = CommandResult.fromJson(later.toString()).getLogIndex();

        System.out.println(
                new Gson()
                        .toJson(
                                Map.of(
                                        "sale",
                                        sale.getVerdict().getValue(),
                                        "refusal",
                                        refusal,
                                        "total",
                                        total,
                                        "node",
                                        node,
                                        "index",
                                        index)));
    }

    private static ReserveRequest order(String id, long quantity) {
        return new ReserveRequest()
                .orderId(id)
                .addLinesItem(new LineInput().sku("TEAPOT").quantity(quantity));
    }
}
