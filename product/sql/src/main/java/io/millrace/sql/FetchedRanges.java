package io.millrace.sql;

import io.millrace.formats.TimeRange;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The records of a topic between fixed offsets. Each pass has its own consumer.
 *
 * @param ends exclusive
 * @param times selects among those records
 * @param consumers creates consumers that do not reset their offsets
 * @param timeout for a pass that makes no progress
 * @param beforePoll throws to end a pass
 */
public record FetchedRanges(
        Map<TopicPartition, Long> starts,
        Map<TopicPartition, Long> ends,
        TimeRange times,
        Supplier<Consumer<byte[], byte[]>> consumers,
        Duration timeout,
        Runnable beforePoll)
        implements RecordSource {
    private static final Duration POLL_TIMEOUT = Duration.ofMillis(100);

    @Override
    public Cursor open() {
        return size() == 0 ? () -> null : new Pass();
    }

    @Override
    public long size() {
        return starts.entrySet().stream()
                .mapToLong(start -> Math.max(0, end(start.getKey()) - start.getValue()))
                .sum();
    }

    private long end(TopicPartition partition) {
        return Objects.requireNonNull(ends.get(partition));
    }

    private final class Pass implements Cursor {
        private final Consumer<byte[], byte[]> consumer = consumers.get();
        private final Set<TopicPartition> unfinished = new HashSet<>();
        private final Queue<ConsumerRecord<byte[], byte[]>> fetched = new ArrayDeque<>();

        Pass() {
            Map<TopicPartition, Long> positions = new HashMap<>(starts);
            positions.entrySet().removeIf(start -> start.getValue() >= end(start.getKey()));
            unfinished.addAll(positions.keySet());
            consumer.assign(positions.keySet());
            positions.forEach(consumer::seek);
        }

        @Override
        public @Nullable ConsumerRecord<byte[], byte[]> next() {
            // Counts polls instead of time, so that a suspended command continues.
            long emptyPolls = 0;
            while (fetched.isEmpty() && !unfinished.isEmpty()) {
                beforePoll.run();
                emptyPolls = poll() ? 0 : emptyPolls + 1;
                if (emptyPolls * POLL_TIMEOUT.toMillis() > timeout.toMillis()) {
                    throw new TimeoutException("the remaining records of "
                            + unfinished.iterator().next() + " have not arrived in " + timeout.toSeconds() + " s");
                }
            }
            return fetched.poll();
        }

        /** Returns true if a position has advanced, if only past aborted records. */
        private boolean poll() {
            try {
                var records = consumer.poll(POLL_TIMEOUT);
                for (TopicPartition partition : records.partitions()) {
                    long end = end(partition);
                    records.records(partition).stream()
                            .filter(record -> record.offset() < end && times.contains(record.timestamp()))
                            .forEach(fetched::add);
                }
                records.nextOffsets().forEach((partition, next) -> {
                    if (next.offset() >= end(partition) && unfinished.remove(partition)) {
                        consumer.pause(List.of(partition));
                    }
                });
                return !records.nextOffsets().isEmpty();
            } catch (OffsetOutOfRangeException e) {
                Map.Entry<TopicPartition, Long> lost =
                        e.offsetOutOfRangePartitions().entrySet().iterator().next();
                throw QueryException.failed(
                        "Offset " + lost.getValue() + " of " + lost.getKey()
                                + " was deleted while the query ran, so the result would be incomplete. Run it again, with a --from that is within the retention.",
                        e);
            }
        }

        @Override
        public void close() {
            consumer.close(CloseOptions.timeout(Duration.ofSeconds(1)));
        }
    }
}
