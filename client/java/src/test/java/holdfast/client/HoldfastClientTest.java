package holdfast.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import holdfast.client.HoldfastException.Reason;
import holdfast.v1.GetStockRequest;
import holdfast.v1.LedgerOuterClass;
import holdfast.v1.ReserveRequest;
import holdfast.v1.WatchRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** What a client does without the ledger. The one node takes connections, and says nothing. */
class HoldfastClientTest {
    private static final ReserveRequest REQUEST = ReserveRequest.newBuilder().setOrderId("o").build();

    private ServerSocket silent;

    @BeforeEach
    void listen() throws IOException {
        silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    }

    @AfterEach
    void stop() throws IOException {
        silent.close();
    }

    private String address() {
        return "127.0.0.1:" + silent.getLocalPort();
    }

    private static HoldfastException failureOf(Runnable call) {
        return assertThrows(HoldfastException.class, call::run);
    }

    @Test
    void eachMethodOfTheLedgerCanBeCalled() {
        Set<String> methods = Arrays.stream(HoldfastClient.class.getMethods()).map(each -> each.getName().toLowerCase()).collect(Collectors.toSet());
        LedgerOuterClass.getDescriptor().findServiceByName("Ledger").getMethods()
                .forEach(each -> assertTrue(methods.contains(each.getName().toLowerCase()), each.getName()));
    }

    @Test
    void whatNobodyTookWasNotExecuted() {
        try (HoldfastClient client = HoldfastClient.open(address())) {
            HoldfastException failure = failureOf(() -> client.reserve(REQUEST, Duration.ofMillis(100)));
            assertEquals(Reason.UNREACHABLE, failure.reason());
            assertFalse(failure.mayHaveBeenExecuted());
            assertEquals("o", ((ReserveRequest) failure.request()).getOrderId());
        }
    }

    @Test
    void noProxyIsAskedFor() throws IOException {
        ProxySelector before = ProxySelector.getDefault();
        try (ServerSocket proxy = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            ProxySelector.setDefault(ProxySelector.of((InetSocketAddress) proxy.getLocalSocketAddress()));
            try (HoldfastClient client = HoldfastClient.open(address())) {
                client.reserveAsync(REQUEST, Duration.ofMinutes(1));
                silent.setSoTimeout(60_000);
                silent.accept().close();
            }
        } finally {
            ProxySelector.setDefault(before);
        }
    }

    @Test
    void cancelled() {
        try (HoldfastClient client = HoldfastClient.open(address())) {
            PendingCall<?> call = client.reserveAsync(REQUEST);
            assertTrue(call.cancel(true));
            for (Executable read : List.<Executable>of(call::join, call::get, () -> call.get(1, TimeUnit.MINUTES), () -> call.getNow(null))) {
                CancellationException cancellation = assertThrows(CancellationException.class, read);
                assertEquals(Reason.CANCELLED, assertInstanceOf(HoldfastException.class, cancellation.getCause()).reason());
            }
        }
    }

    @Test
    void interrupted() {
        try (HoldfastClient client = HoldfastClient.open(address())) {
            Thread.currentThread().interrupt();
            assertEquals(Reason.CANCELLED, failureOf(() -> client.reserve(REQUEST)).reason());
            assertTrue(Thread.interrupted());
            try (Watch watch = client.watch(WatchRequest.getDefaultInstance())) {
                Thread.currentThread().interrupt();
                assertEquals(Reason.CANCELLED, failureOf(watch::next).reason());
                assertTrue(Thread.interrupted());
                assertTrue(watch.hasNext());
            }
        }
    }

    @Test
    void closed() {
        HoldfastClient client = HoldfastClient.open(address());
        PendingCall<?> call = client.reserveAsync(REQUEST);
        Watch watch = client.watch(WatchRequest.getDefaultInstance());
        client.close();
        assertTrue(call.isCompletedExceptionally());
        assertFalse(watch.hasNext());
        assertEquals(Reason.CLOSED, failureOf(watch::next).reason());
        assertEquals(Reason.CLOSED, failureOf(() -> client.getStock(GetStockRequest.getDefaultInstance())).reason());
    }

    @Test
    void aClosedWatchDoesNotBlameTheClient() {
        try (HoldfastClient client = HoldfastClient.open(address())) {
            Watch watch = client.watch(WatchRequest.getDefaultInstance());
            watch.close();
            assertFalse(watch.hasNext());
            HoldfastException failure = failureOf(watch::next);
            assertEquals(Reason.CLOSED, failure.reason());
            assertEquals("the watch was closed", failure.getMessage());
        }
    }

    @Test
    void noThreadOutlivesItsClient() throws InterruptedException {
        try (HoldfastClient client = HoldfastClient.open(address())) {
            failureOf(() -> client.reserve(REQUEST, Duration.ofMillis(1)));
        }
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().startsWith("holdfast-")) {
                thread.join(45_000); // an open client keeps it for a minute
                assertFalse(thread.isAlive(), thread.getName());
            }
        }
    }

    @Test
    void aTokenThatIsNotToBeHad(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("token");
        try (HoldfastClient client = HoldfastClient.builder().endpoints(address()).tokenFile(file).build()) {
            assertEquals(Reason.DENIED, failureOf(() -> client.reserve(REQUEST)).reason());
            Files.writeString(file, "two words\n");
            assertEquals(Reason.DENIED, failureOf(() -> client.watch(WatchRequest.getDefaultInstance()).next()).reason());
            Files.writeString(file, "token\n");
            assertEquals(Reason.UNREACHABLE, failureOf(() -> client.reserve(REQUEST, Duration.ofMillis(100))).reason());
        }
    }

    @Test
    void optionsThatAreNone() {
        HoldfastClient.Builder builder = HoldfastClient.builder();
        for (String list : new String[] {"", "host", "host:", ":1", "host:0", "host:65536", "a:1,,b:1", "::1:70", "[::1:70", "host:1:2", "two words:1", "under_score:1"}) {
            assertThrows(IllegalArgumentException.class, () -> builder.endpoints(list), list);
        }
        String tooMany = IntStream.range(1, 18).mapToObj(port -> "host:" + port).collect(Collectors.joining(","));
        assertThrows(IllegalArgumentException.class, () -> builder.endpoints(tooMany));
        builder.endpoints("[::1]:7070, host.example:1");
        assertThrows(IllegalArgumentException.class, () -> builder.timeout(Duration.ZERO));
        assertThrows(IllegalArgumentException.class, () -> builder.timeout(Duration.ofHours(1)));
        assertThrows(IllegalArgumentException.class, () -> builder.token("two words"));
        builder.tls(Path.of("/no/such/file"));
        assertThrows(IllegalArgumentException.class, builder::build);
    }
}
