package io.millrace.cli.print;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Marks the records of an uncommitted read that are not committed. Kafka's consumer does not tell a record's transaction, so a second
 * consumer reads the same offsets as committed: a stable record that it does not get was aborted.
 */
public final class UncommittedMarks implements AutoCloseable {
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(100);

    private final Consumer<byte[], byte[]> committed;
    private final long timeoutMs;
    private final Map<TopicPartition, Window> windows = new HashMap<>();

    /** The result of one poll: the committed offsets from {@code start} to before {@code end}. */
    private record Window(long start, long end, Set<Long> offsets, String stateOfOthers) {}

    public UncommittedMarks(Consumer<byte[], byte[]> committed, long timeoutMs) {
        this.committed = committed;
        this.timeoutMs = timeoutMs;
    }

    public RecordFormatter marking(RecordFormatter formatter) {
        return (next, out) -> {
            Window window = windowOf(new TopicPartition(next.topic(), next.partition()), next.offset());
            if (window.offsets().contains(next.offset())) {
                formatter.write(next, out);
            } else {
                formatter.writeUncommitted(next, window.stateOfOthers(), out);
            }
        };
    }

    private Window windowOf(TopicPartition partition, long offset) {
        Window window = windows.get(partition);
        if (window == null || offset < window.start() || offset >= window.end()) {
            window = read(partition, offset);
            windows.put(partition, window);
        }
        return window;
    }

    private Window read(TopicPartition partition, long offset) {
        committed.assign(List.of(partition));
        if (offset >= committed.endOffsets(List.of(partition)).getOrDefault(partition, 0L)) {
            return new Window(offset, offset + 1, Set.of(), "unstable");
        }
        committed.seek(partition, offset);
        for (long waitedMs = 0; waitedMs <= timeoutMs; waitedMs += POLL_TIMEOUT.toMillis()) {
            Set<Long> offsets = committed.poll(POLL_TIMEOUT).records(partition).stream()
                    .map(ConsumerRecord::offset)
                    .collect(Collectors.toSet());
            long end = committed.position(partition);
            if (end > offset) {
                return new Window(offset, end, offsets, "aborted");
            }
        }
        throw new TimeoutException("the records of " + partition + " have not arrived in " + timeoutMs / 1000 + " s");
    }

    @Override
    public void close() {
        committed.close();
    }
}
