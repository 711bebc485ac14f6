package holdfast.client;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;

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
 * refuses it, and the right one confirms its cluster. Older nodes neither send an identity with the
 * hint nor confirm one, so their Status is read. It blocks; closing the client ends it.
 */
final class Prober {
    /** For each step. */
    private static final long TIMEOUT_MS = 3_000;

    private static final MethodDescriptor<Empty, Empty> HEALTH =
            method("grpc.health.v1.Health/Check", Empty.getDefaultInstance());

    /** Like StatusResponse, StringValue has a string as field 1. */
    private static final MethodDescriptor<Empty, StringValue> STATUS =
            method("holdfast.v1.Cluster/Status", StringValue.getDefaultInstance());

    private Prober() {}

    static void run(Nodes nodes, Probe probe) {
        boolean isVerified = false;
        try {
            isVerified = verify(nodes, probe);
        } catch (HoldfastException noToken) {
            // The probe fails; the next call reports the reason.
        } finally {
            nodes.endpoints.endProbe(probe, isVerified);
        }
    }

    private static boolean verify(Nodes nodes, Probe probe) {
        if (!probe.target.isGiven && probe.identity.isEmpty()) {
            probe.identity = clusterOf(nodes, probe.source.address);
            if (probe.identity.isEmpty()) {
                return false;
            }
        }
        Metadata guard = new Metadata();
        Endpoints.guard(guard, probe.identity, probe.retired);
        Metadata replyHeaders = new Metadata();
        if (ask(nodes.connections.to(probe.target.address), HEALTH, guard, replyHeaders) == null) {
            return false;
        }
        if (probe.target.isGiven) {
            return true;
        }
        String cluster = new Report(replyHeaders).cluster;
        if (cluster.isEmpty()) {
            cluster = clusterOf(nodes, probe.target.address);
        }
        return !cluster.isEmpty() && probe.identity.startsWith(cluster);
    }

    /** Returns the cluster id in a node's Status, or "" if the node does not report it. */
    private static String clusterOf(Nodes nodes, String address) {
        StringValue id =
                ask(
                        nodes.connections.to(address),
                        STATUS,
                        Attempt.credentials(Attempt.tokenOf(nodes)),
                        new Metadata());
        return id == null ? "" : Report.id(id.getValue(), Report.CLUSTER_ID);
    }

    /** Returns the reply, or null if the call fails. */
    private static <R> R ask(
            Channel channel,
            MethodDescriptor<Empty, R> method,
            Metadata headers,
            Metadata replyHeaders) {
        CompletableFuture<R> answer = new CompletableFuture<>();
        ClientCall<Empty, R> call =
                channel.newCall(
                        method,
                        CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT_MS, TimeUnit.MILLISECONDS));
        call.start(
                new ClientCall.Listener<R>() {
                    private R reply;

                    @Override
                    public void onHeaders(Metadata received) {
                        replyHeaders.merge(received);
                    }

                    @Override
                    public void onMessage(R message) {
                        reply = message;
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        answer.complete(status.isOk() ? reply : null);
                    }
                },
                headers);
        call.request(1);
        call.sendMessage(Empty.getDefaultInstance());
        call.halfClose();
        return answer.join();
    }

    private static <R extends Message> MethodDescriptor<Empty, R> method(String name, R reply) {
        return MethodDescriptor.newBuilder(
                        ProtoUtils.marshaller(Empty.getDefaultInstance()),
                        ProtoUtils.marshaller(reply))
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(name)
                .build();
    }
}
