package holdfast.testing;

import holdfast.client.HoldfastClient;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A cluster of one node with an empty ledger, on a free port. It works with any test framework; for
 * JUnit, see {@link HoldfastExtension}. The node cannot outlive the JVM.
 *
 * <p>The program is the one that the system property {@code holdfastd} or the environment variable
 * {@code HOLDFASTD} names, or else {@code holdfastd} from PATH.
 */
public final class TestNode implements AutoCloseable {
    private static final int TIMEOUT_S = 60;

    private final Process process;
    private final String address;
    private final HoldfastClient client;

    private TestNode(Process process, String address) {
        this.process = process;
        this.address = address;
        Duration timeout = Duration.ofSeconds(TIMEOUT_S); // test machines are often busy
        client = HoldfastClient.builder().endpoints(address).timeout(timeout).build();
    }

    /**
     * Starts a node and waits until it serves.
     *
     * @param options more options for holdfastd
     * @return the node
     * @throws IllegalStateException if the node cannot start
     */
    public static TestNode start(String... options) {
        String named = System.getProperty("holdfastd", System.getenv("HOLDFASTD"));
        String program = named == null || named.isEmpty() ? "holdfastd" : named;
        List<String> command = new ArrayList<>(List.of(program, "--ephemeral"));
        command.addAll(List.of(options));
        Process process;
        try {
            process =
                    new ProcessBuilder(command)
                            .redirectError(ProcessBuilder.Redirect.INHERIT)
                            .start();
        } catch (IOException e) {
            throw new IllegalStateException(
                    e.getMessage() + "; install holdfastd on PATH, or set HOLDFASTD to its path",
                    e);
        }
        String address = readAddress(process);
        if (address == null) {
            throw new IllegalStateException(
                    String.format(
                            "%s ended before it was ready (exit status %d); see its error output",
                            program, stop(process)));
        }
        return new TestNode(process, address);
    }

    /**
     * Returns the node's address, for the code under test.
     *
     * @return "host:port"
     */
    public String address() {
        return address;
    }

    /**
     * Returns a client, which is closed with the node.
     *
     * @return the same client each time
     */
    public HoldfastClient client() {
        return client;
    }

    /**
     * Stops the node, which removes its data.
     *
     * @throws IllegalStateException if the node has crashed
     */
    @Override
    public void close() {
        client.close();
        int status = stop(process);
        if (status != 0) {
            throw new IllegalStateException("the test node failed with exit status " + status);
        }
    }

    /** Returns null if the node ends first. */
    private static String readAddress(Process process) {
        FutureTask<String> line =
                new FutureTask<>(process.inputReader(StandardCharsets.UTF_8)::readLine);
        Thread.ofPlatform().name("test-node-start").daemon().start(line);
        try {
            return line.get(TIMEOUT_S, TimeUnit.SECONDS);
        } catch (InterruptedException | ExecutionException | TimeoutException e) {
            process.destroy();
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            throw new IllegalStateException("the test node did not start: " + e, e);
        }
    }

    /** The node exits when its input is closed. Returns its exit status. */
    private static int stop(Process process) {
        try {
            process.getOutputStream().close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return process.onExit().orTimeout(TIMEOUT_S, TimeUnit.SECONDS).join().exitValue();
    }
}
