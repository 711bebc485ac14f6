package holdfast.client;

import io.grpc.Metadata;

import java.util.regex.Pattern;

/** What a reply says about its cluster. Absent and malformed values are empty. */
final class Report {
    private static final Pattern CLUSTER_ID = Pattern.compile("[0-9a-f]{16}");
    private static final Pattern IDENTITY = Pattern.compile("[0-9a-f.]{16,64}");

    private static final Metadata.Key<String> CLUSTER = Attempt.key("holdfast-cluster");
    private static final Metadata.Key<String> PREDECESSOR = Attempt.key("holdfast-predecessor");
    private static final Metadata.Key<String> LEADER = Attempt.key("holdfast-leader");
    private static final Metadata.Key<String> LEADER_ID = Attempt.key("holdfast-leader-id");

    final String cluster;
    final String predecessor;
    final String leader;
    final String leaderId;

    Report(Metadata metadata) {
        cluster = id(metadata.get(CLUSTER), CLUSTER_ID);
        predecessor = id(metadata.get(PREDECESSOR), CLUSTER_ID);
        String address = metadata.get(LEADER);
        leader = address != null && Connections.isAddress(address) ? address : "";
        leaderId = id(metadata.get(LEADER_ID), IDENTITY);
    }

    private static String id(String text, Pattern pattern) {
        return text != null && pattern.matcher(text).matches() ? text : "";
    }
}
