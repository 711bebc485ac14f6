package holdfast.bench;

import holdfast.client.HoldfastClient;
import holdfast.v1.CommandResult;
import holdfast.v1.Line;
import holdfast.v1.ReserveRequest;
import holdfast.v1.Verdict;

import java.util.ArrayList;
import java.util.List;
import java.util.Scanner;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Reserves one unit per blocking call, as {@code holdfast bench} does. bench/clients runs it with
 * the arguments {@code ENDPOINTS CALLERS SKUS batching|plain}. For each line of input, a number of
 * milliseconds, it runs for that long and prints the number of orders placed.
 */
public final class Load {
    private Load() {}

    public static void main(String[] arguments) throws Exception {
        int callers = Integer.parseInt(arguments[1]);
        String[] skus = new String[Integer.parseInt(arguments[2])];
        for (int i = 0; i < skus.length; i++) {
            skus[i] = String.format("bench-%07d", i + 1);
        }
        ExecutorService threads = Executors.newFixedThreadPool(callers);
        try (HoldfastClient client =
                HoldfastClient.builder()
                        .endpoints(arguments[0])
                        .batching(!arguments[3].equals("plain"))
                        .build()) {
            for (Scanner input = new Scanner(System.in); input.hasNextLong(); ) {
                long endNs = System.nanoTime() + input.nextLong() * 1_000_000;
                long run = ThreadLocalRandom.current().nextLong();
                List<Callable<Long>> tasks = new ArrayList<>();
                for (int i = 0; i < callers; i++) {
                    String prefix = String.format("bench-%016x-%d-", run, i);
                    tasks.add(() -> reserveUntil(endNs, client, prefix, skus));
                }
                long orders = 0;
                for (Future<Long> each : threads.invokeAll(tasks)) {
                    orders += each.get();
                }
                System.out.println(orders);
            }
        } finally {
            threads.shutdown();
        }
    }

    private static long reserveUntil(
            long endNs, HoldfastClient client, String prefix, String[] skus) {
        long orders = 0;
        for (; System.nanoTime() < endNs; orders++) {
            String sku = skus[ThreadLocalRandom.current().nextInt(skus.length)];
            CommandResult result =
                    client.reserve(
                            ReserveRequest.newBuilder()
                                    .setOrderId(prefix + orders)
                                    .addLines(Line.newBuilder().setSku(sku).setQuantity(1))
                                    .build());
            if (result.getVerdict() != Verdict.OK) {
                throw new IllegalStateException(result.toString());
            }
        }
        return orders;
    }
}
