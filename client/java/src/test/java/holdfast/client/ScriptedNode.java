package holdfast.client;

import static org.junit.jupiter.api.Assertions.assertNotNull;

import com.google.protobuf.Message;

import holdfast.v1.BatchGetStockRequest;
import holdfast.v1.BatchGetStockResponse;
import holdfast.v1.Command;
import holdfast.v1.CommandResult;
import holdfast.v1.ExecuteRequest;
import holdfast.v1.ExecuteResponse;
import holdfast.v1.GetStockRequest;
import holdfast.v1.GetStockResponse;
import holdfast.v1.ReserveRequest;
import holdfast.v1.Stock;
import holdfast.v1.Verdict;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A node that leaves each request unanswered until the test replies to it. */
final class ScriptedNode implements AutoCloseable {
    static final class Received {
        final Message request;
        final Metadata headers;
        final Metadata replyHeaders = new Metadata();
        final CompletableFuture<Void> cancelled;
        private final ServerCall<?, Message> call;

        Received(
                Message request,
                Metadata headers,
                ServerCall<?, Message> call,
                CompletableFuture<Void> cancelled) {
            this.request = request;
            this.headers = headers;
            this.call = call;
            this.cancelled = cancelled;
        }

        List<ReserveRequest> reserves() {
            if (request instanceof ReserveRequest reserve) {
                return List.of(reserve);
            }
            List<Command> commands = ((ExecuteRequest) request).getCommandsList();
            return commands.stream().map(Command::getReserve).toList();
        }

        /** Replies with OK. Each result echoes its order id or SKU. */
        void answer() {
            if (request instanceof ReserveRequest reserve) {
                reply(result(reserve));
            } else if (request instanceof GetStockRequest read) {
                reply(stock(read.getSku()));
            } else if (request instanceof ExecuteRequest) {
                ExecuteResponse.Builder reply = ExecuteResponse.newBuilder();
                reserves().forEach(each -> reply.addResults(result(each)));
                reply(reply.build());
            } else {
                BatchGetStockResponse.Builder reply = BatchGetStockResponse.newBuilder();
                ((BatchGetStockRequest) request)
                        .getKeysList()
                        .forEach(key -> reply.addStocks(stock(key.getSku())));
                reply(reply.setLogIndex(42).build());
            }
        }

        void reply(Message reply) {
            call.sendHeaders(replyHeaders);
            call.sendMessage(reply);
            call.close(Status.OK, new Metadata());
        }

        void fail(Status status) {
            Metadata trailers = new Metadata();
            trailers.put(Attempt.key("holdfast-node"), "1");
            call.close(status, trailers);
        }

        private static CommandResult result(ReserveRequest request) {
            return CommandResult.newBuilder()
                    .setVerdict(Verdict.OK)
                    .setMessage(request.getOrderId())
                    .build();
        }

        private static GetStockResponse stock(String sku) {
            return GetStockResponse.newBuilder()
                    .setVerdict(Verdict.OK)
                    .setStock(Stock.newBuilder().setSku(sku))
                    .build();
        }
    }

    private final BlockingQueue<Received> requests = new LinkedBlockingQueue<>();
    private final Server server;

    ScriptedNode() throws IOException {
        ServerServiceDefinition.Builder ledger =
                ServerServiceDefinition.builder("holdfast.v1.Ledger");
        serve(ledger, LedgerMethods.RESERVE);
        serve(ledger, LedgerMethods.EXECUTE);
        serve(ledger, LedgerMethods.GET_STOCK);
        serve(ledger, LedgerMethods.BATCH_GET_STOCK);
        serve(ledger, LedgerMethods.WATCH);
        server =
                NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                        .addService(ledger.build())
                        .build()
                        .start();
    }

    /** Returns a builder for clients whose attempts do not time out during a test. */
    HoldfastClient.Builder client() {
        return HoldfastClient.builder()
                .endpoints("127.0.0.1:" + server.getPort())
                .timeout(Duration.ofMinutes(10));
    }

    Received next() throws InterruptedException {
        Received next = requests.poll(1, TimeUnit.MINUTES);
        assertNotNull(next, "no request arrived");
        return next;
    }

    @Override
    public void close() {
        server.shutdownNow();
    }

    @SuppressWarnings("unchecked") // tests reply with the method's type
    private <Q extends Message, R extends Message> void serve(
            ServerServiceDefinition.Builder service, MethodDescriptor<Q, R> method) {
        service.addMethod(
                method,
                (call, headers) -> {
                    CompletableFuture<Void> cancelled = new CompletableFuture<>();
                    call.request(1);
                    return new ServerCall.Listener<Q>() {
                        private Q request;

                        @Override
                        public void onMessage(Q message) {
                            request = message;
                        }

                        @Override
                        public void onHalfClose() {
                            ServerCall<Q, Message> untyped = (ServerCall<Q, Message>) call;
                            requests.add(new Received(request, headers, untyped, cancelled));
                        }

                        @Override
                        public void onCancel() {
                            cancelled.complete(null);
                        }
                    };
                });
    }
}
