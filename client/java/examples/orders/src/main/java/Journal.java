import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** Records each step twice: its request id, time and input before it is sent, and the id alone when it is done. */
final class Journal implements AutoCloseable {
    /** One request. Every retry uses the same id and time. */
    static final class Step {
        final String id;
        final Instant at;
        final List<String> words;

        Step(String id, Instant at, List<String> words) {
            this.id = id;
            this.at = at;
            this.words = words;
        }
    }

    private final RandomAccessFile file;

    Journal(Path path) throws IOException {
        file = new RandomAccessFile(path.toFile(), "rw");
    }

    /** Returns the unfinished steps, which may or may not have been executed. */
    List<Step> left() throws IOException {
        byte[] bytes = new byte[Math.toIntExact(file.length())];
        file.seek(0);
        file.readFully(bytes);
        int whole = bytes.length; // an incomplete last line was never sent
        while (whole > 0 && bytes[whole - 1] != '\n') {
            whole--;
        }
        file.setLength(whole);
        file.seek(whole);
        Map<String, Step> left = new LinkedHashMap<>();
        new String(bytes, 0, whole, StandardCharsets.UTF_8).lines().map(line -> List.of(line.split(" "))).forEach(line -> {
            if (line.size() == 1) {
                left.remove(line.get(0));
            } else {
                left.put(line.get(0), new Step(line.get(0), Instant.parse(line.get(1)), line.subList(2, line.size())));
            }
        });
        return new ArrayList<>(left.values());
    }

    Step begin(List<String> words) throws IOException {
        Step step = new Step(UUID.randomUUID().toString(), Instant.now(), words);
        write(step.id + " " + step.at + " " + String.join(" ", words));
        return step;
    }

    void end(Step step) throws IOException {
        write(step.id);
    }

    /** Returns once the line is on disk. */
    private void write(String line) throws IOException {
        file.write((line + "\n").getBytes(StandardCharsets.UTF_8));
        file.getFD().sync();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
