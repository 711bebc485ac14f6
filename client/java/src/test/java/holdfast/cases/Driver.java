package holdfast.cases;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.util.JsonFormat;
import holdfast.client.HoldfastClient;
import holdfast.client.HoldfastException;
import holdfast.client.PendingCall;
import holdfast.client.Watch;
import holdfast.v1.GetStockRequest;
import holdfast.v1.WatchEvent;
import holdfast.v1.WatchRequest;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The package under the cases that all clients pass: tests/clients/driver.py has the protocol. */
public final class Driver {
    private static final long DEFAULT_TIMEOUT_MS = 10_000;

    private final Map<Integer, PendingCall<?>> calls = new ConcurrentHashMap<>();
    private HoldfastClient client;

    private Driver() {}

    public static void main(String[] arguments) throws Exception {
        warmUp();
        Driver driver = new Driver();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            driver.take(JsonParser.parseString(line).getAsJsonObject());
        }
    }

    /** The first call of a JVM loads hundreds of classes. On a busy machine that takes longer than a case has time. */
    private static void warmUp() throws IOException {
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)).build().start();
        try (HoldfastClient client = HoldfastClient.open("127.0.0.1:" + server.getPort())) {
            client.getStock(GetStockRequest.getDefaultInstance(), Duration.ofMinutes(10));
        } catch (HoldfastException e) {
            if (e.reason() != HoldfastException.Reason.UNSUPPORTED) { // all that this server says
                throw e;
            }
        } finally {
            server.shutdownNow();
        }
    }

    private void take(JsonObject line) throws Exception {
        int id = line.get("id").getAsInt();
        if (line.has("open")) {
            open(line.getAsJsonObject("open"));
            JsonObject opened = outcome("ok");
            JsonArray lacks = new JsonArray();
            lacks.add("absence"); // a message of Java can't tell an on_hand of 0 from none
            opened.add("lacks", lacks);
            say(id, opened);
        } else if (line.has("call")) {
            call(id, line);
        } else if (line.has("watch")) {
            WatchRequest.Builder request = WatchRequest.newBuilder();
            parse(line.get("watch"), request);
            Watch watch = client.watch(request.build());
            new Thread(() -> say(id, follow(watch, line.get("events").getAsInt()))).start();
        } else if (line.has("cancel")) {
            PendingCall<?> call = calls.get(line.get("cancel").getAsInt());
            if (call != null) {
                call.cancel(true);
            }
            say(id, outcome("ok"));
        } else {
            client.close();
            say(id, outcome("ok"));
        }
    }

    private void open(JsonObject options) {
        HoldfastClient.Builder builder = HoldfastClient.builder().endpoints(options.get("endpoints").getAsString());
        if (options.has("token")) {
            builder.token(options.get("token").getAsString());
        }
        if (options.has("tokenFile")) {
            builder.tokenFile(Path.of(options.get("tokenFile").getAsString()));
        }
        if (options.has("tls")) {
            builder.tls(Path.of(options.getAsJsonObject("tls").get("caFile").getAsString()));
        }
        if (options.has("leaderHints")) {
            builder.leaderHints(options.get("leaderHints").getAsBoolean());
        }
        client = builder.build();
    }

    private void call(int id, JsonObject line) throws Exception {
        String name = line.get("call").getAsString();
        String wanted = Character.toLowerCase(name.charAt(0)) + name.substring(1) + "Async";
        Method method = Arrays.stream(HoldfastClient.class.getMethods())
                .filter(each -> each.getName().equals(wanted) && each.getParameterCount() == 2 && !each.isBridge())
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no method " + wanted));
        Message.Builder request = (Message.Builder) method.getParameterTypes()[0].getMethod("newBuilder").invoke(null);
        parse(line.get("request"), request);
        Duration timeout = Duration.ofMillis(line.has("timeoutMs") ? line.get("timeoutMs").getAsLong() : DEFAULT_TIMEOUT_MS);
        begin(id, method, request.build(), timeout);
    }

    private void begin(int id, Method method, Message request, Duration timeout) throws IllegalAccessException, InvocationTargetException {
        PendingCall<?> call = (PendingCall<?>) method.invoke(client, request, timeout);
        calls.put(id, call);
        call.whenComplete((answer, failure) -> {
            calls.remove(id);
            if (failure != null) {
                say(id, failed(failure));
                return;
            }
            JsonObject answered = outcome("answer");
            answered.add("result", json(answer));
            Object requestId = call.request().getDescriptorForType().findFieldByName("request_id") == null
                    ? null
                    : call.request().getField(call.request().getDescriptorForType().findFieldByName("request_id"));
            if (requestId != null) {
                answered.addProperty("requestId", (String) requestId);
            }
            say(id, answered);
        });
    }

    private static JsonObject follow(Watch watch, int count) {
        try (watch) {
            JsonArray events = new JsonArray();
            while (events.size() < count) {
                WatchEvent event = next(watch);
                if (event.hasChange() || event.hasWarehouseChange()) {
                    events.add(json(event));
                }
            }
            JsonObject answered = outcome("answer");
            answered.add("events", events);
            return answered;
        } catch (HoldfastException e) {
            return failed(e);
        }
    }

    private static WatchEvent next(Watch watch) {
        while (true) {
            try {
                return watch.next();
            } catch (HoldfastException e) {
                if (e.reason() != HoldfastException.Reason.UNREACHABLE) { // it goes on when a node serves it
                    throw e;
                }
            }
        }
    }

    private static JsonObject failed(Throwable failure) {
        HoldfastException why = (HoldfastException) (failure instanceof HoldfastException ? failure : failure.getCause());
        JsonObject failed = outcome(nameOf(why.reason()));
        failed.addProperty("message", why.getMessage());
        failed.addProperty("mayHaveBeenExecuted", why.mayHaveBeenExecuted());
        failed.add("request", json(why.request()));
        return failed;
    }

    private static String nameOf(HoldfastException.Reason reason) {
        return switch (reason) {
            case UNREACHABLE, OVERLOADED -> "notExecuted";
            case OUTCOME_UNKNOWN -> "unknown";
            case OUT_OF_RANGE -> "outOfRange";
            default -> reason.name().toLowerCase();
        };
    }

    private static JsonObject outcome(String name) {
        JsonObject outcome = new JsonObject();
        outcome.addProperty("outcome", name);
        return outcome;
    }

    private static void parse(JsonElement json, Message.Builder into) throws IOException {
        JsonFormat.parser().merge(json.toString(), into);
    }

    private static JsonElement json(MessageOrBuilder message) {
        try {
            return JsonParser.parseString(JsonFormat.printer().print(message));
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void say(int id, JsonObject outcome) {
        outcome.addProperty("id", id);
        synchronized (System.out) {
            System.out.println(outcome);
        }
    }
}
