import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.FieldNamingPolicy;
import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonParseException;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;

import holdfast.client.HoldfastClient;
import holdfast.client.HoldfastException;
import holdfast.client.VerdictException;
import holdfast.v1.Line;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;

/**
 * An HTTP checkout service. It keeps no state of its own, and every request is safe to repeat.
 *
 * <p>It does not authorize shipping, because a repeated payment is OK too. A shop stores the first
 * answer to each order's payment, and checks the order before dispatch, as
 * docs/guides/order-database.md shows.
 *
 * <pre>
 * HOLDFAST_ENDPOINTS=127.0.0.1:7070 PORT=8080 mvn compile exec:java
 * curl -X PUT localhost:8080/orders/order-1 --json '{"lines": [{"sku": "TEAPOT", "quantity": 2}]}'
 * curl -X POST localhost:8080/orders/order-1/pay
 * </pre>
 */
public final class Checkout implements HttpHandler {
    private static final Gson JSON =
            new GsonBuilder()
                    .setFieldNamingPolicy(FieldNamingPolicy.LOWER_CASE_WITH_UNDERSCORES)
                    .create();

    private record Item(String sku, long quantity) {}

    private record Cart(List<Item> lines) {}

    /** What the payment provider sends. A real service verifies its signature first. */
    private record RefundEvent(
            String id, String orderId, List<Item> lines, Map<String, Object> metadata) {}

    private final Shop shop;

    private Checkout(Shop shop) {
        this.shop = shop;
    }

    public static void main(String[] arguments) throws IOException {
        Map<String, String> settings = System.getenv();
        String endpoints = settings.getOrDefault("HOLDFAST_ENDPOINTS", "127.0.0.1:7070");
        int port = Integer.parseInt(settings.getOrDefault("PORT", "8080"));
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", port), 0);
        server.createContext("/", new Checkout(new Shop(HoldfastClient.open(endpoints))));
        server.setExecutor(Executors.newFixedThreadPool(64));
        server.start();
        System.out.println("listening on http://127.0.0.1:" + server.getAddress().getPort());
    }

    @Override
    public void handle(HttpExchange exchange) throws IOException {
        try {
            route(exchange);
        } catch (VerdictException e) {
            String verdict = e.verdict().name();
            int status = verdict.endsWith("_NOT_FOUND") ? 404 : 409;
            respond(exchange, status, Map.of("verdict", verdict));
        } catch (JsonParseException e) {
            respond(exchange, 400, Map.of("error", e.getMessage()));
        } catch (HoldfastException e) {
            // After a 503 the caller repeats its request, which is safe even if the outcome is
            // unknown.
            int status = e.reason() == HoldfastException.Reason.INVALID ? 400 : 503;
            respond(exchange, status, Map.of("error", e.getMessage()));
        } finally {
            exchange.close();
        }
    }

    private void route(HttpExchange exchange) throws IOException {
        String route = exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath();
        String[] parts = route.split("/");
        Map<String, ?> body = Map.of("verdict", "OK");
        if (route.matches("GET /stock/[^/]+")) {
            body = Map.of("sku", parts[2], "available", shop.available(parts[2]));
        } else if (route.matches("PUT /orders/[^/]+")) {
            shop.hold(parts[2], lines(read(exchange, Cart.class).lines));
        } else if (route.matches("POST /orders/[^/]+/pay")) {
            String outcome = shop.pay(parts[2]);
            if (!outcome.equals("sold")) {
                respond(exchange, 409, Map.of("action", outcome));
                return;
            }
        } else if (route.matches("POST /orders/[^/]+/cancel")) {
            shop.cancel(parts[2]);
        } else if (route.equals("POST /webhooks/refund")) {
            RefundEvent event = read(exchange, RefundEvent.class);
            require(event.id != null && !event.id.isEmpty(), "id");
            require(event.orderId != null, "order_id");
            // The shop sets this metadata if it refunds units that are already back in stock.
            if (event.metadata == null || !"no".equals(event.metadata.get("restock"))) {
                shop.refund(event.id, event.orderId, lines(event.lines));
            }
        } else {
            respond(exchange, 404, Map.of("error", "no such path"));
            return;
        }
        respond(exchange, 200, body);
    }

    private static List<Line> lines(List<Item> items) {
        require(items != null, "lines");
        List<Line> lines = new ArrayList<>();
        for (Item item : items) {
            require(item != null && item.sku != null, "sku");
            lines.add(Line.newBuilder().setSku(item.sku).setQuantity(item.quantity).build());
        }
        return lines;
    }

    private static <T> T read(HttpExchange exchange, Class<T> type) throws IOException {
        T body =
                JSON.fromJson(
                        new String(exchange.getRequestBody().readNBytes(1 << 20), UTF_8), type);
        require(body != null, "the body");
        return body;
    }

    private static void require(boolean isPresent, String name) {
        if (!isPresent) {
            throw new JsonParseException(name + " is missing");
        }
    }

    private static void respond(HttpExchange exchange, int status, Map<String, ?> body)
            throws IOException {
        byte[] bytes = JSON.toJson(body).getBytes(UTF_8);
        exchange.getResponseHeaders().set("Content-Type", "application/json");
        exchange.sendResponseHeaders(status, bytes.length);
        exchange.getResponseBody().write(bytes);
    }
}
