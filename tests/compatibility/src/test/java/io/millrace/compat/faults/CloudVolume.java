package io.millrace.compat.faults;

import io.millrace.compat.ForkedCommand;
import io.millrace.compat.Host;
import io.millrace.compat.Prerequisite;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Limits a broker's disk to 125 MB and 3,000 operations a second, and refuses direct I/O. The dynamic linker loads a library for that. */
final class CloudVolume {
    private final Path library;
    private final Path counts;

    /** The totals of all processes that have used the volume. */
    record Counts(long writtenBytes, long operations, long refusedDirectOpens) {}

    CloudVolume(Path directory) throws IOException {
        Prerequisite.command("cc");
        library = directory.resolve("cloud-volume.so");
        counts = Files.write(directory.resolve("counts"), new byte[3 * Long.BYTES]);
        ForkedCommand.of("cc", "-shared", "-fPIC", "-o", library.toString(), "src/test/resources/cloud-volume.c")
                .run()
                .assertSucceeded();
    }

    /** @param variables further variables of the environment, as {@code NAME=value} */
    Host host(String... variables) {
        List<String> prefix = List.of("env", "LD_PRELOAD=" + library, "VOLUME_COUNTS_FILE=" + counts);
        return new Host(
                Host.LOCAL.address(),
                Stream.concat(prefix.stream(), Stream.of(variables)).toList());
    }

    Counts counts() throws IOException {
        ByteBuffer numbers = ByteBuffer.wrap(Files.readAllBytes(counts)).order(ByteOrder.nativeOrder());
        return new Counts(numbers.getLong(), numbers.getLong(), numbers.getLong());
    }
}
