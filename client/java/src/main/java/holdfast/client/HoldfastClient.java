package holdfast.client;

import com.google.protobuf.Message;
import holdfast.v1.WatchRequest;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * A thread-safe client for a Holdfast cluster. One client can serve a whole process.
 *
 * <p>Commands are retried across nodes with the same request id, so each is executed only once.
 * Refusals are returned, not thrown, so check the verdict, or pass the reply to {@link Verdicts#check}:
 *
 * <pre>{@code
 * try (HoldfastClient ledger = HoldfastClient.open("127.0.0.1:7070,127.0.0.1:7071,127.0.0.1:7072")) {
 *     CommandResult result = ledger.reserve(ReserveRequest.newBuilder()
 *             .setOrderId("order-7")
 *             .addLines(Line.newBuilder().setSku("TEAPOT").setQuantity(1))
 *             .build());
 *     System.out.println(result.getVerdict() + ": " + result.getMessage());
 * }
 * }</pre>
 */
public final class HoldfastClient extends LedgerMethods implements LedgerClient, AutoCloseable {
    private static final Duration LONGEST_TIMEOUT = Duration.ofMinutes(10);

    final Nodes nodes;
    private final Duration timeout;

    private HoldfastClient(Builder options) {
        nodes = new Nodes(options);
        timeout = options.timeout;
    }

    /**
     * Opens a client with default settings. Does not wait for a connection.
     *
     * @param endpoints node addresses, as "host:port,host:port"
     * @return the client
     */
    public static HoldfastClient open(String endpoints) {
        return builder().endpoints(endpoints).build();
    }

    /**
     * Creates a builder, for setting TLS, a token or a timeout.
     *
     * @return a builder with default settings
     */
    public static Builder builder() {
        return new Builder();
    }

    /**
     * Adds a {@code request_id} and {@code requested_at} to a command. Store the result before the call, so that you
     * can retry it safely after a crash.
     *
     * @param command any request that changes the ledger
     * @param <Q> its type
     * @return the command with both fields set; existing values are kept
     */
    public static <Q extends Message> Q identified(Q command) {
        return Requests.identified(command);
    }

    /**
     * Opens a stream of the change feed.
     *
     * @param request the start position and filters
     * @return the stream
     */
    @Override
    public Watch watch(WatchRequest request) {
        return Watch.begin(nodes, request, timeout);
    }

    /** Closes the client and ends all calls and watches in flight. */
    @Override
    public void close() {
        nodes.close();
    }

    @Override
    <Q extends Message, R extends Message> R call(MethodDescriptor<Q, R> method, Q request, Duration within) {
        return UnaryCall.begin(nodes, method, request, checked(within).toMillis(), false).await();
    }

    @Override
    <Q extends Message, R extends Message> PendingCall<R> begin(MethodDescriptor<Q, R> method, Q request, Duration within) {
        return UnaryCall.begin(nodes, method, request, checked(within).toMillis(), true);
    }

    @Override
    Duration timeout() {
        return timeout;
    }

    private static Duration checked(Duration timeout) {
        if (timeout.toMillis() < 1 || timeout.compareTo(LONGEST_TIMEOUT) > 0) {
            throw new IllegalArgumentException("timeout is " + timeout + "; it must be 1 ms to " + LONGEST_TIMEOUT);
        }
        return timeout;
    }

    /** Builds a client. */
    public static final class Builder {
        LinkedHashSet<String> endpoints = new LinkedHashSet<>(Arrays.asList("127.0.0.1:7070"));
        private Duration timeout = Duration.ofSeconds(10);
        Supplier<String> token = () -> null;
        boolean leaderHints = true;
        boolean batching = true;
        ToLongFunction<Pacer> batchWaitNs = Pacer::waitNs;
        final List<ClientInterceptor> interceptors = new ArrayList<>();
        final Security security = new Security();

        private Builder() {}

        /**
         * Sets 1 to 16 node addresses, which need not include the leader. Default: 127.0.0.1:7070.
         *
         * @param list "host:port,host:port"; IPv6 as "[::1]:7070"
         * @return this
         */
        public Builder endpoints(String list) {
            LinkedHashSet<String> given = new LinkedHashSet<>(Arrays.asList(list.strip().split("\\s*,\\s*", -1)));
            if (given.size() > Endpoints.MOST_GIVEN) {
                throw new IllegalArgumentException(given.size() + " endpoints given; the maximum is " + Endpoints.MOST_GIVEN);
            }
            for (String address : given) {
                if (!Connections.isAddress(address)) {
                    throw new IllegalArgumentException("invalid address \"" + address + "\" in \"" + list + "\"; expected host:port");
                }
            }
            endpoints = given;
            return this;
        }

        /**
         * Sets the default timeout of a call, including retries.
         *
         * @param most up to 10 minutes; default: 10 seconds
         * @return this
         */
        public Builder timeout(Duration most) {
            timeout = checked(most);
            return this;
        }

        /**
         * Turns leader hints on or off. With hints, the client calls the leader directly, after it has
         * verified in the background that the address in a follower's hint is reachable and leads to that
         * leader. Without them it calls only its endpoints, and followers forward its commands.
         *
         * @param follow default: true
         * @return this
         */
        public Builder leaderHints(boolean follow) {
            leaderHints = follow;
            return this;
        }

        /**
         * Turns batching on or off. When two calls are in flight, further commands and GetStock calls wait up
         * to 10 ms and are sent together. Each keeps its own request id, timeout, cancellation and result.
         *
         * @param enabled default: true
         * @return this
         */
        public Builder batching(boolean enabled) {
            batching = enabled;
            return this;
        }

        /**
         * Adds gRPC interceptors, for example for tracing. They run in the given order for each attempt, in the
         * caller's {@link io.grpc.Context}. A client with interceptors does not batch calls.
         *
         * @param more the interceptors
         * @return this
         */
        public Builder interceptors(ClientInterceptor... more) {
            interceptors.addAll(List.of(more));
            return this;
        }

        /**
         * Sets the authentication token.
         *
         * @param bearer a token from "holdfast user token add", or a JWT
         * @return this
         */
        public Builder token(String bearer) {
            if (!Tokens.isToken(bearer)) {
                throw new IllegalArgumentException(Tokens.RULE);
            }
            return token(() -> bearer);
        }

        /**
         * Sets a supplier of the authentication token, for tokens that change.
         *
         * @param source called for each attempt, from any thread; null for no token
         * @return this
         */
        public Builder token(Supplier<String> source) {
            token = source;
            return this;
        }

        /**
         * Reads the authentication token from a file for each attempt.
         *
         * @param file a file that contains only the token
         * @return this
         */
        public Builder tokenFile(Path file) {
            return token(Tokens.ofFile(file));
        }

        /**
         * Enables TLS with the system's trust store.
         *
         * @return this
         */
        public Builder tls() {
            security.use();
            return this;
        }

        /**
         * Enables TLS with the given certificate authorities.
         *
         * @param caFile a PEM file, reloaded when it changes
         * @return this
         */
        public Builder tls(Path caFile) {
            security.trust(caFile);
            return this;
        }

        /**
         * Sets the client certificate. Both files are reloaded when they change.
         *
         * @param certificateFile the certificate and any intermediates, in PEM
         * @param keyFile its private key, in PEM (PKCS #8)
         * @return this
         */
        public Builder certificate(Path certificateFile, Path keyFile) {
            security.show(certificateFile, keyFile);
            return this;
        }

        /**
         * Opens a client. It does not wait for a connection, so it can be opened while the cluster is
         * down.
         *
         * @return the client
         * @throws IllegalArgumentException if a certificate or key file is invalid
         */
        public HoldfastClient build() {
            return new HoldfastClient(this);
        }
    }
}
