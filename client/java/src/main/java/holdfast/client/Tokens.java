package holdfast.client;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;

/** What says who calls, in the header {@code authorization}. */
final class Tokens {
    static final String RULE = "a token must be 1 to 8192 ASCII characters without spaces";

    private Tokens() {}

    static boolean isToken(String token) {
        return token.length() <= 8192 && token.matches("[!-~]+");
    }

    /** Read for each attempt: whoever renews the token writes the file anew. */
    static Supplier<String> ofFile(Path file) {
        return () -> {
            try {
                return Files.readString(file).strip();
            } catch (IOException e) {
                throw new UncheckedIOException("cannot read " + file + ": " + e, e);
            }
        };
    }
}
