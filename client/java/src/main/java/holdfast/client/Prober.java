package holdfast.client;

import com.google.protobuf.Empty;

import holdfast.client.Endpoints.Probe;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Verifies the address in a leader hint, with a health check without credentials: the wrong node
 * refuses it, and the right one confirms its cluster. It blocks; closing the client ends it.
 */
final class Prober {
    private static final long TIMEOUT_MS = 3_000;

    private static final MethodDescriptor<Empty, Empty> HEALTH =
            MethodDescriptor.newBuilder(
                            ProtoUtils.marshaller(Empty.getDefaultInstance()),
                            ProtoUtils.marshaller(Empty.getDefaultInstance()))
                    .setType(MethodDescriptor.MethodType.UNARY)
                    .setFullMethodName("grpc.health.v1.Health/Check")
                    .build();

    private Prober() {}

    static void run(Nodes nodes, Probe probe) {
        boolean isVerified = false;
        try {
            isVerified = verify(nodes, probe);
        } catch (HoldfastException e) {
            // The probe fails; the next call reports the reason.
        } finally {
            nodes.endpoints.endProbe(probe, isVerified);
        }
    }

    private static boolean verify(Nodes nodes, Probe probe) {
        Metadata guard = new Metadata();
        Endpoints.guard(guard, probe.identity, probe.retired);
        Metadata replyHeaders = new Metadata();
        if (!isHealthy(nodes.connections.to(probe.target.address), guard, replyHeaders)) {
            return false;
        }
        if (probe.target.isGiven) {
            return true;
        }
        String cluster = new Report(replyHeaders).cluster;
        return !cluster.isEmpty() && probe.identity.startsWith(cluster);
    }

    private static boolean isHealthy(Channel channel, Metadata headers, Metadata replyHeaders) {
        CompletableFuture<Boolean> answer = new CompletableFuture<>();
        ClientCall<Empty, Empty> call =
                channel.newCall(
                        HEALTH,
                        CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_MS, TimeUnit.MILLISECONDS));
        call.start(
                new ClientCall.Listener<Empty>() {
                    @Override
                    public void onHeaders(Metadata received) {
                        replyHeaders.merge(received);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        answer.complete(status.isOk());
                    }
                },
                headers);
        call.request(1);
        call.sendMessage(Empty.getDefaultInstance());
        call.halfClose();
        return answer.join();
    }
}
