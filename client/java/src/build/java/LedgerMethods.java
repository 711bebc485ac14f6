import static com.google.protobuf.DescriptorProtos.MethodOptions.IdempotencyLevel.NO_SIDE_EFFECTS;

import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.DescriptorProtos.SourceCodeInfo.Location;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Writes the interface LedgerCalls and the class LedgerMethods, which have methods for each call of the service Ledger, with the words of
 * ledger.proto: a new call is there as soon as the package is built again. The build runs it, as
 * {@code java LedgerMethods.java DESCRIPTORS SOURCE-ROOT}.
 */
final class LedgerMethods {
    private static final String HEAD =
            "package holdfast.client;\n\n"
                    + "import static io.grpc.protobuf.ProtoUtils.marshaller;\n\n"
                    + "import com.google.protobuf.Message;\n"
                    + "import io.grpc.MethodDescriptor;\n"
                    + "import io.grpc.MethodDescriptor.MethodType;\n"
                    + "import java.time.Duration;\n\n"
                    + "/** The ledger methods, generated from ledger.proto. */\n"
                    + "public abstract class LedgerMethods implements LedgerCalls {\n"
                    + "    LedgerMethods() {}\n\n"
                    + "    abstract <Q extends Message, R extends Message> R call(\n"
                    + "            MethodDescriptor<Q, R> method, Q request, Duration timeout);\n\n"
                    + "    abstract <Q extends Message, R extends Message> PendingCall<R> begin(\n"
                    + "            MethodDescriptor<Q, R> method, Q request, Duration timeout);\n\n"
                    + "    abstract Duration timeout();\n";

    /** CONSTANT, Name, name, Request, Reply, SAFE, TYPE. */
    private static final String DESCRIPTOR =
            "\n    static final MethodDescriptor<holdfast.v1.%4$s, holdfast.v1.%5$s> %1$s =\n"
                    + "            MethodDescriptor.<holdfast.v1.%4$s, holdfast.v1.%5$s>newBuilder()\n"
                    + "                    .setType(MethodType.%7$s)\n"
                    + "                    .setFullMethodName(\"holdfast.v1.Ledger/%2$s\")\n"
                    + "                    .setSafe(%6$s)\n"
                    + "                    .setRequestMarshaller(marshaller(holdfast.v1.%4$s.getDefaultInstance()))\n"
                    + "                    .setResponseMarshaller(marshaller(holdfast.v1.%5$s.getDefaultInstance()))\n"
                    + "                    .build();\n";

    private static final String METHODS =
            "\n    @Override\n    public final holdfast.v1.%5$s %3$s(holdfast.v1.%4$s request) {\n"
                    + "        return call(%1$s, request, timeout());\n    }\n"
                    + "\n    @Override\n    public final holdfast.v1.%5$s %3$s(holdfast.v1.%4$s request, Duration timeout) {\n"
                    + "        return call(%1$s, request, timeout);\n    }\n"
                    + "\n    @Override\n    public final PendingCall<holdfast.v1.%5$s> %3$sAsync(holdfast.v1.%4$s request) {\n"
                    + "        return begin(%1$s, request, timeout());\n    }\n"
                    + "\n    @Override\n    public final PendingCall<holdfast.v1.%5$s> %3$sAsync(holdfast.v1.%4$s request, Duration timeout) {\n"
                    + "        return begin(%1$s, request, timeout);\n    }\n";

    private static final String CALLS_HEAD =
            "package holdfast.client;\n\n"
                    + "import java.time.Duration;\n"
                    + "import java.util.concurrent.CompletableFuture;\n\n"
                    + "/** The part of {@link LedgerClient} that is generated from ledger.proto. */\n"
                    + "public interface LedgerCalls {";

    private static final String CALLS =
            "\n    /**\n%8$s     *\n"
                    + "     * @param request the request\n"
                    + "     * @return the reply, which may be a refusal; see {@link Verdicts}\n"
                    + "     * @throws HoldfastException if the call fails without a reply\n"
                    + "     */\n"
                    + "    default holdfast.v1.%5$s %3$s(holdfast.v1.%4$s request) {\n"
                    + "        throw new UnsupportedOperationException(\"%3$s\");\n    }\n"
                    + "\n    /**\n%8$s     *\n"
                    + "     * @param request the request\n"
                    + "     * @param timeout the timeout, including retries\n"
                    + "     * @return the reply, which may be a refusal; see {@link Verdicts}\n"
                    + "     * @throws HoldfastException if the call fails without a reply\n"
                    + "     */\n"
                    + "    default holdfast.v1.%5$s %3$s(holdfast.v1.%4$s request, Duration timeout) {\n"
                    + "        return %3$s(request);\n    }\n"
                    + "\n    /**\n%8$s     *\n"
                    + "     * @param request the request\n"
                    + "     * @return a future that completes with the reply or a {@link HoldfastException}\n"
                    + "     */\n"
                    + "    default CompletableFuture<holdfast.v1.%5$s> %3$sAsync(holdfast.v1.%4$s request) {\n"
                    + "        return CompletableFuture.completedFuture(request).thenApply(this::%3$s);\n    }\n"
                    + "\n    /**\n%8$s     *\n"
                    + "     * @param request the request\n"
                    + "     * @param timeout the timeout, including retries\n"
                    + "     * @return a future that completes with the reply or a {@link HoldfastException}\n"
                    + "     */\n"
                    + "    default CompletableFuture<holdfast.v1.%5$s> %3$sAsync(holdfast.v1.%4$s request, Duration timeout) {\n"
                    + "        return %3$sAsync(request);\n    }\n";

    /** name, Request, Reply, Item, the field of the items. */
    private static final String ITERATOR =
            "\n    /**\n     * Iterates over all pages of {@link #%1$s(holdfast.v1.%2$s)}.\n     *\n"
                    + "     * @param request the request for the first page\n"
                    + "     * @return the items\n"
                    + "     */\n"
                    + "    default Pages<holdfast.v1.%4$s> %1$sIter(holdfast.v1.%2$s request) {\n"
                    + "        return new Pages<>(request.getPageToken(), token -> %1$s(request.toBuilder().setPageToken(token).build()),\n"
                    + "                holdfast.v1.%3$s::get%5$sList, holdfast.v1.%3$s::getNextPageToken);\n    }\n";

    private LedgerMethods() {}

    public static void main(String[] arguments) throws IOException {
        FileDescriptorSet files = FileDescriptorSet.parseFrom(Files.readAllBytes(Path.of(arguments[0])));
        Path directory = Files.createDirectories(Path.of(arguments[1], "holdfast", "client"));
        StringBuilder source = new StringBuilder(HEAD);
        StringBuilder calls = new StringBuilder(CALLS_HEAD);
        for (FileDescriptorProto file : files.getFileList()) {
            for (int service = 0; service < file.getServiceCount(); service++) {
                writeService(source, calls, file, service);
            }
        }
        Files.writeString(directory.resolve("LedgerMethods.java"), source.append("}\n"));
        Files.writeString(directory.resolve("LedgerCalls.java"), calls.append("}\n"));
    }

    private static void writeService(StringBuilder source, StringBuilder calls, FileDescriptorProto file, int number) {
        ServiceDescriptorProto service = file.getService(number);
        for (int i = 0; i < service.getMethodCount(); i++) {
            MethodDescriptorProto method = service.getMethod(i);
            String name = method.getName();
            Object[] words = {
                name.replaceAll("(?<=[a-z])(?=[A-Z])", "_").toUpperCase(),
                name,
                Character.toLowerCase(name.charAt(0)) + name.substring(1),
                typeName(method.getInputType()),
                typeName(method.getOutputType()),
                method.getOptions().getIdempotencyLevel() == NO_SIDE_EFFECTS,
                method.getServerStreaming() ? "SERVER_STREAMING" : "UNARY",
                commentOn(file, List.of(FileDescriptorProto.SERVICE_FIELD_NUMBER, number, ServiceDescriptorProto.METHOD_FIELD_NUMBER, i)),
            };
            source.append(String.format(DESCRIPTOR, words));
            if (!method.getServerStreaming()) {
                source.append(String.format(METHODS, words));
                calls.append(String.format(CALLS, words));
                itemsOf(file, typeName(method.getOutputType())).ifPresent(items -> {
                    String field = Character.toUpperCase(items.getJsonName().charAt(0)) + items.getJsonName().substring(1);
                    calls.append(String.format(ITERATOR, words[2], words[3], words[4], typeName(items.getTypeName()), field));
                });
            }
        }
    }

    /** Returns the list of items, if the reply is a page. It is the reply's first list. */
    private static Optional<FieldDescriptorProto> itemsOf(FileDescriptorProto file, String reply) {
        return file.getMessageTypeList().stream()
                .filter(message -> message.getName().equals(reply))
                .filter(message -> message.getFieldList().stream().anyMatch(field -> field.getName().equals("next_page_token")))
                .flatMap(message -> message.getFieldList().stream())
                .filter(field -> field.getLabel() == FieldDescriptorProto.Label.LABEL_REPEATED)
                .findFirst();
    }

    private static String typeName(String fullName) {
        return fullName.substring(fullName.lastIndexOf('.') + 1);
    }

    /** As lines of javadoc. */
    private static String commentOn(FileDescriptorProto file, List<Integer> path) {
        for (Location location : file.getSourceCodeInfo().getLocationList()) {
            if (location.getPathList().equals(path)) {
                String text = location.getLeadingComments().strip();
                text = text.replace("&", "&amp;").replace("<", "&lt;").replace("@", "&#64;").replace("*/", "*&#47;");
                return text.lines().map(line -> "     * " + line.strip() + "\n").reduce("", String::concat);
            }
        }
        throw new IllegalArgumentException("ledger.proto has no comment for method: " + path);
    }
}
