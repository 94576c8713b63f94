package io.millrace.compat.crash;

import io.millrace.compat.ForkedCommand;
import io.millrace.compat.Host;
import io.millrace.compat.Prerequisite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Delays the flushes of brokers, with a library that the dynamic linker loads before the C library. */
public final class SlowFlushes {
    private final Path directory;

    public SlowFlushes(Path directory) {
        Prerequisite.command("cc");
        this.directory = directory;
        ForkedCommand.of("cc", "-shared", "-fPIC", "-o", library().toString(), "src/test/resources/slow-flushes.c")
                .run()
                .assertSucceeded();
    }

    private Path library() {
        return directory.resolve("slow-flushes.so");
    }

    private Path delayFile(int broker) {
        return directory.resolve("delay-" + broker);
    }

    /** Returns the same host, on which {@link #set} has an effect. */
    public Host on(Host host, int broker) {
        List<String> prefix = new ArrayList<>(host.commandPrefix());
        prefix.addAll(List.of("env", "LD_PRELOAD=" + library(), "FLUSH_DELAY_FILE=" + delayFile(broker)));
        return new Host(host.address(), prefix);
    }

    public void set(int broker, Duration delay) throws IOException {
        Path next = Files.writeString(directory.resolve("next-delay"), Long.toString(delay.toMillis()));
        Files.move(next, delayFile(broker), StandardCopyOption.ATOMIC_MOVE);
    }
}
