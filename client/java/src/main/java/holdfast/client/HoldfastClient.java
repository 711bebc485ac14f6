package holdfast.client;

import com.google.protobuf.Message;
import holdfast.v1.WatchRequest;
import io.grpc.MethodDescriptor;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.function.Supplier;

/**
 * A cluster of Holdfast, as its callers see it: one client serves a process, from many threads.
 *
 * <p>Each command is sent until the ledger has answered, to one node after another, as one request:
 * it happens once. A refusal is an answer. Look at its verdict:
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
public final class HoldfastClient extends LedgerMethods implements AutoCloseable {
    private static final Duration LONGEST_TIMEOUT = Duration.ofMinutes(10);

    private final Nodes nodes;
    private final Duration timeout;

    private HoldfastClient(Builder options) {
        nodes = new Nodes(options.endpoints, options.security, options.token, options.leaderHints);
        timeout = options.timeout;
    }

    /**
     * A client with all defaults. It does not wait for a connection.
     *
     * @param endpoints some nodes of the cluster, as "host:port,host:port"
     * @return the client
     */
    public static HoldfastClient open(String endpoints) {
        return builder().endpoints(endpoints).build();
    }

    /**
     * Makes a client with TLS, a token, or another timeout.
     *
     * @return a builder with all defaults
     */
    public static Builder builder() {
        return new Builder();
    }

    /**
     * The command with the {@code request_id} and {@code requested_at} that the client would give it.
     * Who writes that down before the call can give the same request again after a crash: it happens
     * once.
     *
     * @param command any request that changes the ledger
     * @param <Q> its type
     * @return the same, with an identity; what it had of it stays
     */
    public static <Q extends Message> Q identified(Q command) {
        return Requests.identified(command);
    }

    /**
     * Follows what happens in the ledger.
     *
     * @param request where to begin, and what to show
     * @return the events, until it is closed
     */
    public Watch watch(WatchRequest request) {
        return Watch.begin(nodes, request, timeout);
    }

    /** Ends every call and watch that is under way. Nothing can be called any more. */
    @Override
    public void close() {
        nodes.close();
    }

    @Override
    <Q extends Message, R extends Message> R call(MethodDescriptor<Q, R> method, Q request, Duration within) {
        return begin(method, request, within).await();
    }

    @Override
    <Q extends Message, R extends Message> PendingCall<R> begin(MethodDescriptor<Q, R> method, Q request, Duration within) {
        return UnaryCall.begin(nodes, method, request, checked(within).toMillis());
    }

    @Override
    Duration timeout() {
        return timeout;
    }

    private static Duration checked(Duration timeout) {
        if (timeout.toMillis() < 1 || timeout.compareTo(LONGEST_TIMEOUT) > 0) {
            throw new IllegalArgumentException("a timeout of " + timeout + "; from 1 ms to " + LONGEST_TIMEOUT);
        }
        return timeout;
    }

    /** Makes clients. */
    public static final class Builder {
        private LinkedHashSet<String> endpoints = new LinkedHashSet<>(Arrays.asList("127.0.0.1:7070"));
        private Duration timeout = Duration.ofSeconds(10);
        private Supplier<String> token = () -> null;
        private boolean leaderHints = true;
        private final Security security = new Security();

        private Builder() {}

        /**
         * Some nodes of the cluster, 1 to 16; the leader is found from them. Default: 127.0.0.1:7070.
         *
         * @param list "host:port,host:port"; IPv6 as "[::1]:7070"
         * @return this
         */
        public Builder endpoints(String list) {
            LinkedHashSet<String> given = new LinkedHashSet<>(Arrays.asList(list.strip().split("\\s*,\\s*", -1)));
            if (given.size() > Endpoints.MOST_GIVEN) {
                throw new IllegalArgumentException(given.size() + " endpoints; at most " + Endpoints.MOST_GIVEN + ": some of the nodes are enough");
            }
            for (String address : given) {
                if (!Connections.isAddress(address)) {
                    throw new IllegalArgumentException("\"" + address + "\" in \"" + list + "\" is no host:port");
                }
            }
            endpoints = given;
            return this;
        }

        /**
         * How long a call may take, with all attempts, where it does not say so itself.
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
         * Who calls, for nodes that ask.
         *
         * @param bearer a token, as "holdfast user token add" makes one, or a JWT
         * @return this
         */
        public Builder token(String bearer) {
            if (!Tokens.isToken(bearer)) {
                throw new IllegalArgumentException(Tokens.RULE);
            }
            return token(() -> bearer);
        }

        /**
         * The same, with a token that changes.
         *
         * @param source is asked for each attempt, by many threads; null: nobody calls
         * @return this
         */
        public Builder token(Supplier<String> source) {
            token = source;
            return this;
        }

        /**
         * The same, from a file, which is read for each attempt.
         *
         * @param file has the token and nothing else
         * @return this
         */
        public Builder tokenFile(Path file) {
            return token(Tokens.ofFile(file));
        }

        /**
         * Nodes speak TLS, with certificates that this system trusts.
         *
         * @return this
         */
        public Builder tls() {
            security.use();
            return this;
        }

        /**
         * Nodes speak TLS, with certificates of these authorities.
         *
         * @param caFile in PEM; it is read again when it has changed
         * @return this
         */
        public Builder tls(Path caFile) {
            security.trust(caFile);
            return this;
        }

        /**
         * Who this client is, for nodes that ask for a certificate.
         *
         * @param certificateFile in PEM, with those between it and the authority's
         * @param keyFile its private key, in PEM (PKCS #8). Both are read again when they have changed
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
         * @throws IllegalArgumentException if a file with certificates can't be used
         */
        public HoldfastClient build() {
            return new HoldfastClient(this);
        }
    }
}
