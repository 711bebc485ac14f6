package holdfast.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import holdfast.client.HoldfastException.Reason;
import holdfast.client.ScriptedNode.Received;
import holdfast.v1.CommandResult;
import holdfast.v1.ReserveRequest;
import holdfast.v1.WatchRequest;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Scope;
import io.opentelemetry.context.propagation.ContextPropagators;
import io.opentelemetry.instrumentation.grpc.v1_6.GrpcTelemetry;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

@Timeout(120)
class InterceptorTest {
    private static final ReserveRequest ORDER = ReserveRequest.newBuilder().setOrderId("o").build();
    private static final String TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";

    /** Returns an interceptor that runs an action before each attempt. */
    static ClientInterceptor before(Runnable action) {
        return new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                    MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                action.run();
                return next.newCall(method, options);
            }
        };
    }

    @Test
    void openTelemetryPropagatesTheTraceToEveryAttempt() throws Exception {
        OpenTelemetry openTelemetry =
                OpenTelemetry.propagating(
                        ContextPropagators.create(W3CTraceContextPropagator.getInstance()));
        ClientInterceptor tracing = GrpcTelemetry.create(openTelemetry).createClientInterceptor();
        SpanContext parent =
                SpanContext.create(
                        TRACE,
                        "00f067aa0ba902b7",
                        TraceFlags.getSampled(),
                        TraceState.getDefault());
        try (ScriptedNode node = new ScriptedNode();
                HoldfastClient client = node.client().interceptors(tracing).build()) {
            Scope scope = Span.wrap(parent).makeCurrent();
            client.reserveAsync(ORDER);
            client.watch(WatchRequest.getDefaultInstance());
            scope.close();
            int reserves = 0;
            int watches = 0;
            while (reserves < 3 || watches < 3) { // retries begin on the client's threads
                Received attempt = node.next();
                String header = attempt.headers.get(Attempt.key("traceparent"));
                assertTrue(header != null && header.startsWith("00-" + TRACE + "-"), header);
                if ((attempt.request instanceof WatchRequest ? ++watches : ++reserves) < 3) {
                    attempt.fail(Status.UNAVAILABLE);
                }
            }
        }
    }

    @Test
    void interceptorsRunInOrderWithTheCallersValuesButNotItsCancellation() throws Exception {
        Context.Key<String> user = Context.key("user");
        List<String> seen = new CopyOnWriteArrayList<>();
        ClientInterceptor first = before(() -> seen.add("first " + user.get()));
        ClientInterceptor second = before(() -> seen.add("second"));
        try (ScriptedNode node = new ScriptedNode();
                HoldfastClient client = node.client().interceptors(first, second).build()) {
            Context.CancellableContext caller =
                    Context.current().withValue(user, "ann").withCancellation();
            PendingCall<CommandResult> call = caller.call(() -> client.reserveAsync(ORDER));
            caller.cancel(null);
            node.next().fail(Status.UNAVAILABLE);
            node.next().answer();
            call.get();
            assertEquals(List.of("first ann", "second", "first ann", "second"), seen);
        }
    }

    @Test
    void anInterceptorThatThrowsEndsTheCall() throws Exception {
        ClientInterceptor broken =
                before(() -> {
                    throw new IllegalStateException("no tenant");
                });
        try (ScriptedNode node = new ScriptedNode();
                HoldfastClient client = node.client().interceptors(broken).build()) {
            HoldfastException failure =
                    assertThrows(HoldfastException.class, () -> client.reserve(ORDER));
            assertEquals(Reason.INVALID, failure.reason());
            assertFalse(failure.mayHaveBeenExecuted());
            assertTrue(failure.getMessage().contains("no tenant"), failure.getMessage());
        }
    }
}
