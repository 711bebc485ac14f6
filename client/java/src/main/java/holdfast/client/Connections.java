package holdfast.client;

import io.grpc.ChannelCredentials;
import io.grpc.ConnectivityState;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** One channel of the gRPC library to each node that is needed, opened by its first attempt. */
final class Connections {
    /** A machine that is gone closes no connection: it is asked for a sign of life. */
    private static final int KEEPALIVE_S = 10;
    private static final int KEEPALIVE_TIMEOUT_S = 3;

    /** A refusal repeats its lines, so it may outgrow the request. */
    private static final int MOST_REPLY_BYTES = 16 << 20;

    private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();
    private final ChannelCredentials credentials;
    private final Executor executor;
    private volatile boolean isClosed;

    Connections(ChannelCredentials credentials, Executor executor) {
        this.credentials = credentials;
        this.executor = executor;
    }

    /** Who asks for it has waited long enough: the library's own pauses after a failure are skipped. */
    ManagedChannel to(String address) {
        ManagedChannel channel = channels.computeIfAbsent(address, this::open);
        if (isClosed) { // a probe may open a channel while the client closes
            channel.shutdownNow();
        } else if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            channel.enterIdle();
        }
        return channel;
    }

    void drop(String address) {
        ManagedChannel channel = channels.remove(address);
        if (channel != null) {
            channel.shutdown();
        }
    }

    void close() {
        isClosed = true;
        channels.values().forEach(ManagedChannel::shutdownNow);
    }

    /** Without a service config the library repeats only what has surely not reached a node. */
    private ManagedChannel open(String address) {
        return Grpc.newChannelBuilderForAddress(hostOf(address), portOf(address), credentials)
                .executor(executor)
                .disableServiceConfigLookUp()
                .proxyDetector(target -> null) // nodes stand in a private network, whatever the program's way to the web is
                .keepAliveTime(KEEPALIVE_S, TimeUnit.SECONDS)
                .keepAliveTimeout(KEEPALIVE_TIMEOUT_S, TimeUnit.SECONDS)
                .maxInboundMessageSize(MOST_REPLY_BYTES)
                .userAgent("holdfast-java")
                .build();
    }

    /** Whether it is host:port, or [address]:port for IPv6. */
    static boolean isAddress(String address) {
        int colon = address.lastIndexOf(':');
        boolean isBracketed = address.startsWith("[") && address.startsWith("]", colon - 1);
        return colon > 0
                && (isBracketed || address.indexOf(':') == colon)
                && address.substring(colon + 1).matches("[0-9]{1,5}")
                && portOf(address) >= 1
                && portOf(address) <= 65535
                && isHost(hostOf(address));
    }

    /** The library opens no channel to what a URI can't have as its host, as a name with a space or an underscore. */
    private static boolean isHost(String host) {
        try {
            return new URI(null, host, null, null).getHost() != null;
        } catch (URISyntaxException e) {
            return false;
        }
    }

    private static String hostOf(String address) {
        String host = address.substring(0, address.lastIndexOf(':'));
        return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    }

    private static int portOf(String address) {
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }
}
