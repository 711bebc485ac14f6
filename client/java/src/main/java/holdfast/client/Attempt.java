package holdfast.client;

import com.google.protobuf.Message;
import holdfast.client.AttemptEnd.Kind;
import holdfast.client.Endpoints.Endpoint;
import holdfast.client.Endpoints.Route;
import holdfast.client.HoldfastException.Reason;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.ClientStreamTracer;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * One attempt at a call or watch, at one node. It tells the endpoints what came of it.
 *
 * <p>Threads: the library tells it one thing at a time, never within a call of its own.
 */
abstract class Attempt<Q extends Message, R extends Message> extends ClientCall.Listener<R> {
    private static final Metadata.Key<String> AUTHORIZATION = key("authorization");
    private static final Metadata.Key<String> NODE = key("holdfast-node");
    private static final Metadata.Key<String> LIMITED = key("holdfast-limited");
    private static final Metadata.Key<String> PAUSE = key("grpc-retry-pushback-ms");

    private final Nodes nodes;
    private final MethodDescriptor<Q, R> method;
    private final Context context;
    private final CallOptions options;
    private final Endpoint endpoint;
    private final long beganAtMs = Nodes.nowMs();
    private final Metadata headers;
    private final Metadata replyMetadata = new Metadata();
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private volatile ClientCall<Q, R> call;
    private volatile boolean wasSent;
    private volatile boolean isGivenUp;

    /**
     * @param token null: none
     * @param context from {@link Nodes#callersContext}
     * @param tried see {@link Endpoints#begin}
     * @param timeoutMs 0: any
     */
    Attempt(Nodes nodes, MethodDescriptor<Q, R> method, String token, Context context, Route route, Set<Endpoint> tried, long timeoutMs) {
        this.nodes = nodes;
        this.method = method;
        this.context = context;
        headers = credentials(token);
        endpoint = nodes.endpoints.begin(route, tried, headers);
        CallOptions traced = CallOptions.DEFAULT.withStreamTracerFactory(new Tracers());
        options = timeoutMs > 0 ? traced.withDeadlineAfter(timeoutMs, TimeUnit.MILLISECONDS) : traced;
    }

    /** Called when the request is no longer in flight: before {@link #ended}, and also after {@link #giveUp}. */
    void closed(AttemptEnd end) {}

    /** What came of it. Not after {@link #giveUp}. */
    abstract void ended(AttemptEnd end);

    /** What is wrong with what came, where the node says OK; null: nothing. */
    abstract String complaint();

    /**
     * Sends the request.
     *
     * @throws HoldfastException an interceptor has thrown; the attempt is given up
     */
    final void start(Q request, int messages) {
        Context previous = context.attach();
        try {
            Channel channel = ClientInterceptors.interceptForward(nodes.connections.to(endpoint.address), nodes.interceptors);
            call = channel.newCall(method, options);
            call.start(this, headers);
            call.request(messages);
            call.sendMessage(request);
            call.halfClose();
        } catch (RuntimeException e) {
            giveUp();
            onClose(Status.CANCELLED, new Metadata());
            throw HoldfastException.of(Reason.INVALID, false, request, "cannot send it: " + e);
        } finally {
            context.detach(previous);
        }
    }

    final void want(int messages) {
        call.request(messages);
    }

    /** Nobody waits for it any more; nothing is said against the node. */
    final void giveUp() {
        isGivenUp = true;
        if (call != null) {
            call.cancel("cancelled by the caller", null);
        }
    }

    /** Counts a failure of the node, although the request may go on. */
    final void blameNode() {
        nodes.endpoints.failed(endpoint, beganAtMs);
        nodes.mayBatch = false;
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
        if (isClosed.getAndSet(true)) {
            return;
        }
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
        closed(end);
        if (!isGivenUp) {
            ended(end);
        }
    }

    private void learn(Kind kind) {
        boolean hasFailed = kind == Kind.NOT_EXECUTED || kind == Kind.UNKNOWN;
        nodes.endpoints.learn(endpoint, new Report(replyMetadata), hasFailed).forEach(nodes::startProbe);
        if (hasFailed) {
            blameNode();
        } else {
            nodes.endpoints.answered(endpoint);
        }
        if (kind == Kind.ANSWERED || replyMetadata.containsKey(LIMITED)) {
            nodes.mayBatch = !replyMetadata.containsKey(LIMITED);
        }
    }

    /** Returns request headers with the token, unless it is null. */
    private static Metadata credentials(String token) {
        Metadata headers = new Metadata();
        if (token != null) {
            headers.put(AUTHORIZATION, "Bearer " + token);
        }
        return headers;
    }

    /**
     * Returns the client's token, or null if it has none.
     *
     * @throws HoldfastException the token source has failed
     */
    static String tokenOf(Nodes nodes) {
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
