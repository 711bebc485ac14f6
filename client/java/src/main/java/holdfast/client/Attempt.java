package holdfast.client;

import com.google.protobuf.Message;
import holdfast.client.AttemptEnd.Kind;
import holdfast.client.Endpoints.Endpoint;
import holdfast.client.HoldfastException.Reason;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.TimeUnit;

/**
 * One attempt at a call or watch, at one node. It tells the endpoints what came of it.
 *
 * <p>Threads: the library tells it one thing at a time, never within a call of its own.
 */
abstract class Attempt<Q extends Message, R extends Message> extends ClientCall.Listener<R> {
    private static final Metadata.Key<String> AUTHORIZATION = key("authorization");
    private static final Metadata.Key<String> NODE = key("holdfast-node");
    private static final Metadata.Key<String> PAUSE = key("grpc-retry-pushback-ms");

    private final Nodes nodes;
    private final Endpoint endpoint;
    private final long beganAtMs = Nodes.nowMs();
    private final ClientCall<Q, R> call;
    private final Metadata headers;
    private final Metadata replyMetadata = new Metadata();
    private volatile boolean wasSent;
    private volatile boolean isGivenUp;

    /**
     * @param timeoutMs 0: any
     * @throws HoldfastException no token is to be had
     */
    Attempt(Nodes nodes, MethodDescriptor<Q, R> method, boolean anyNode, long timeoutMs) {
        this.nodes = nodes;
        headers = credentials(nodes);
        endpoint = nodes.endpoints.begin(anyNode, headers);
        CallOptions options = CallOptions.DEFAULT.withStreamTracerFactory(new Tracers());
        if (timeoutMs > 0) {
            options = options.withDeadlineAfter(timeoutMs, TimeUnit.MILLISECONDS);
        }
        // What the caller's context says holds for the call, which may outlive this attempt.
        Context context = Context.ROOT.attach();
        try {
            call = nodes.connections.to(endpoint.address).newCall(method, options);
        } finally {
            Context.ROOT.detach(context);
        }
    }

    /** What came of it. Not after {@link #giveUp}. */
    abstract void ended(AttemptEnd end);

    /** What is wrong with what came, where the node says OK; null: nothing. */
    abstract String complaint();

    final void start(Q request, int messages) {
        call.start(this, headers);
        call.request(messages);
        call.sendMessage(request);
        call.halfClose();
    }

    final void want(int messages) {
        call.request(messages);
    }

    /** Nobody waits for it any more; nothing is said against the node. */
    final void giveUp() {
        isGivenUp = true;
        call.cancel("cancelled by the caller", null);
    }

    /** It brings nothing of use; it ends as a failure of the node. */
    final void giveUpNode(String why) {
        call.cancel(why, null);
    }

    /** Whether anything may have left this process. After giveUp, false means that it never will. */
    final boolean wasSent() {
        return wasSent;
    }

    final String address() {
        return endpoint.address;
    }

    @Override
    public final void onHeaders(Metadata reply) {
        replyMetadata.merge(reply);
    }

    @Override
    public final void onClose(Status status, Metadata trailers) {
        AttemptEnd end = AttemptEnd.of(status, trailers.containsKey(NODE), wasSent).told(trailers.get(PAUSE));
        String complaint = end.kind == Kind.ANSWERED ? complaint() : null;
        if (complaint != null) {
            end = AttemptEnd.unanswered(true, complaint);
        }
        if (!isGivenUp) {
            replyMetadata.merge(trailers);
            learn(end.kind);
        }
        nodes.endpoints.end(endpoint);
        if (!isGivenUp) {
            ended(end);
        }
    }

    private void learn(Kind kind) {
        boolean hasFailed = kind == Kind.NOT_EXECUTED || kind == Kind.UNKNOWN;
        nodes.endpoints.learn(endpoint, new Report(replyMetadata), hasFailed).forEach(nodes::startProbe);
        if (hasFailed) {
            nodes.endpoints.failed(endpoint, beganAtMs);
        } else {
            nodes.endpoints.answered(endpoint);
        }
    }

    /**
     * Returns request headers with the client's token, if it has one.
     *
     * @throws HoldfastException the token source has failed
     */
    static Metadata credentials(Nodes nodes) {
        Metadata headers = new Metadata();
        String token = tokenOf(nodes);
        if (token != null) {
            headers.put(AUTHORIZATION, "Bearer " + token);
        }
        return headers;
    }

    private static String tokenOf(Nodes nodes) {
        try {
            String token = nodes.token.get();
            if (token != null && !Tokens.isToken(token)) {
                throw new IllegalArgumentException(Tokens.RULE);
            }
            return token;
        } catch (RuntimeException e) { // the program's own code
            throw HoldfastException.of(Reason.DENIED, false, null, "cannot get the token: " + e.getMessage());
        }
    }

    static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    /** The library says UNAVAILABLE of both a connection that broke and one that never was. */
    private final class Tracers extends ClientStreamTracer.Factory {
        @Override
        public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
            return new ClientStreamTracer() {
                @Override
                public void streamCreated(Attributes transport, Metadata headers) {
                    wasSent = true;
                }
            };
        }
    }
}
