package holdfast.client;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.Timestamp;
import holdfast.v1.Command;
import holdfast.v1.ExecuteRequest;
import holdfast.v1.GetReportRequest;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * What makes attempts at a command one request: its id, its time, and the word that an attempt may
 * not be the first. The fields have the same names in every command.
 */
final class Requests {
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int ID_BYTES = 16; // 128 bits

    /** What a node takes, less the word that is added later. */
    static final int MOST_BYTES = (4 << 20) - 16;

    private static final Map<Descriptor, Map<String, FieldDescriptor>> FIELDS = new ConcurrentHashMap<>();

    private Requests() {}

    /**
     * The command with an id and a time where it has none. An id that is there may have been sent
     * before, by a process that is gone: so the command says {@code resent}.
     */
    static <Q extends Message> Q identified(Q request) {
        if (request instanceof ExecuteRequest execute && !execute.getAtomic()) {
            ExecuteRequest.Builder all = execute.toBuilder();
            for (int i = 0; i < all.getCommandsCount(); i++) {
                all.setCommands(i, identifiedMember(all.getCommands(i)));
            }
            return built(all);
        }
        FieldDescriptor id = field(request, "request_id");
        FieldDescriptor time = field(request, "requested_at");
        Message.Builder command = request.toBuilder();
        if (((String) request.getField(id)).isEmpty()) {
            command.setField(id, newId());
        } else {
            command.setField(field(request, "resent"), true);
        }
        if (!request.hasField(time)) {
            Instant now = Instant.now();
            command.setField(time, Timestamp.newBuilder().setSeconds(now.getEpochSecond()).setNanos(now.getNano()).build());
        }
        return built(command);
    }

    private static Command identifiedMember(Command command) {
        FieldDescriptor kind = command.getOneofFieldDescriptor(Command.getDescriptor().getOneofs().get(0));
        if (kind == null) {
            return command; // the node refuses it, and says so
        }
        return command.toBuilder().setField(kind, identified((Message) command.getField(kind))).build();
    }

    static <Q extends Message> Q resent(Q request) {
        return built(request.toBuilder().setField(field(request, "resent"), true));
    }

    /** A read that any node may answer by itself. */
    static boolean isStale(Message request) {
        FieldDescriptor consistency = find(request, "consistency");
        return consistency != null && request.hasField(consistency);
    }

    /** In a STALE report, max_age limits only the reuse of a result. */
    static boolean isBounded(Message request) {
        FieldDescriptor maxAge = find(request, "max_age");
        return maxAge != null && request.hasField(maxAge) && !(request instanceof GetReportRequest && isStale(request));
    }

    /** Returns the field, or null. Unlike findFieldByName, it does not build the field's full name each time. */
    static FieldDescriptor find(Message request, String name) {
        return FIELDS.computeIfAbsent(request.getDescriptorForType(), Requests::fieldsByName).get(name);
    }

    private static Map<String, FieldDescriptor> fieldsByName(Descriptor type) {
        return type.getFields().stream().collect(Collectors.toMap(FieldDescriptor::getName, field -> field));
    }

    private static FieldDescriptor field(Message request, String name) {
        FieldDescriptor field = find(request, name);
        if (field == null) {
            throw new IllegalArgumentException(request.getDescriptorForType().getFullName() + " has no " + name);
        }
        return field;
    }

    @SuppressWarnings("unchecked") // a message's builder builds its like
    private static <Q extends Message> Q built(Message.Builder builder) {
        return (Q) builder.build();
    }

    private static String newId() {
        byte[] random = new byte[ID_BYTES];
        RANDOM.nextBytes(random);
        return HexFormat.of().formatHex(random);
    }
}
