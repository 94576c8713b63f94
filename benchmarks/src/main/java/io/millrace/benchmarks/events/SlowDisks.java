package io.millrace.benchmarks.events;

import io.millrace.benchmarks.compare.Options;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;

/**
 * Delays the flushes of one broker, with a library that the dynamic linker loads before the C library.
 *
 * @param directory for that library and the delays
 */
record SlowDisks(Path directory) {
    void compile() throws IOException, InterruptedException {
        String source = Options.path("slow-flushes").toString();
        var compiler =
                new ProcessBuilder("cc", "-shared", "-fPIC", "-o", library().toString(), source);
        if (compiler.inheritIO().start().waitFor() != 0) {
            throw new IOException("Cannot compile " + source + ". Leave out the event 'Slow disk' with --events");
        }
    }

    /** The words before the command of a broker. */
    List<String> commandPrefix(int broker) {
        return List.of("env", "LD_PRELOAD=" + library(), "FLUSH_DELAY_FILE=" + delayFile(broker));
    }

    void delay(int broker, Duration delay) throws IOException {
        Path next = Files.writeString(directory.resolve("next-delay"), Long.toString(delay.toMillis()));
        Files.move(next, delayFile(broker), StandardCopyOption.ATOMIC_MOVE);
    }

    private Path library() {
        return directory.resolve("slow-flushes.so");
    }

    private Path delayFile(int broker) {
        return directory.resolve("delay-" + broker);
    }
}
