package io.millrace.compat.crash;

import io.millrace.compat.StartedBroker;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** Damages a closed segment of a running broker, and waits until the broker has repaired it without any command. */
final class SegmentFaults {
    /** Long, because the machine may be busy with other tests. */
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final BrokerDisk disk;
    private final Path segment;
    private final byte[] intact;
    private final int position;

    /** Chooses a place in the first partition of the topic. */
    SegmentFaults(StartedBroker broker, String topic, Random random) {
        broker.expectFailures("are damaged");
        disk = new BrokerDisk(broker);
        Path partition = disk.data().resolve("topics").resolve(topic + "-0");
        List<Path> segments = Awaitility.await("a closed segment of " + topic)
                .atMost(TIMEOUT)
                .until(() -> segments(partition), found -> found.size() > 2);
        // The broker may still be closing the last but one.
        segment = segments.get(random.nextInt(segments.size() - 2));
        try {
            intact = Files.readAllBytes(segment);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        position = random.nextInt(intact.length);
    }

    private static List<Path> segments(Path partition) throws IOException {
        try (Stream<Path> files = Files.list(partition)) {
            return files.filter(file -> file.toString().endsWith(".log"))
                    .sorted()
                    .toList();
        }
    }

    void flipByte() {
        try (var file = new RandomAccessFile(segment.toFile(), "rwd")) {
            file.seek(position);
            file.write(~intact[position]);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        awaitRepair();
    }

    void loseSector() {
        disk.loseBlock(segment, position);
        awaitRepair();
    }

    private void awaitRepair() {
        Awaitility.await("the repair of byte " + position + " of " + segment)
                .atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> Arrays.equals(Files.readAllBytes(segment), intact));
    }
}
