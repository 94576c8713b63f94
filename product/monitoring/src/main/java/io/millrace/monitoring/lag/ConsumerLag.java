package io.millrace.monitoring.lag;

import io.millrace.monitoring.lag.LeaderLogs.Range;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;

/** Computes the lag of groups from their positions. Safe for any thread; may block. */
public final class ConsumerLag {
    public static final long UNKNOWN = -1;
    /** Time for reading timestamps. What takes longer is reported as {@link #UNKNOWN}. */
    private static final long TIMESTAMPS_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    private final LeaderLogs logs;
    /** Timestamps that the last computation needed. Most groups have not moved when the next one runs. */
    private volatile Map<Position, Long> known = Map.of();

    public ConsumerLag(LeaderLogs logs) {
        this.logs = logs;
    }

    /**
     * Lag of a group in one partition.
     *
     * @param committed negative if the group has no offset; {@code records} and {@code behindMs} are 0 then
     * @param records number of offsets that the group has not consumed. Records that were deleted do not count
     * @param behindMs time since the oldest record that the group has not consumed was written; 0 without lag,
     *     {@link #UNKNOWN} if it could not be read
     */
    public record PartitionLag(TopicPartition partition, long committed, Range range, long records, long behindMs) {
        /** Whether the partition has records that no lag counts, because the group has no offset in it. */
        public boolean isLeftOut() {
            return committed < 0 && range.end() > range.start();
        }
    }

    private record Position(TopicPartition partition, long offset) {}

    /**
     * Computes the lag of groups.
     *
     * @param positions by group
     * @return the lag for each group and partition. Partitions whose leader does not answer are missing
     */
    public Map<String, List<PartitionLag>> of(Map<String, Map<TopicPartition, GroupPosition>> positions, long nowMs) {
        Set<TopicPartition> partitions = new HashSet<>();
        positions.values().forEach(offsets -> partitions.addAll(offsets.keySet()));
        Map<TopicPartition, Range> ranges = logs.ranges(partitions);
        Map<Position, Long> before = known;
        Map<Position, Long> timestamps = new HashMap<>();
        long deadlineNanos = System.nanoTime() + TIMESTAMPS_NANOS_MAX;
        Map<String, List<PartitionLag>> lags = new HashMap<>();
        positions.forEach((group, offsets) -> {
            List<PartitionLag> ofGroup = new ArrayList<>();
            offsets.forEach((partition, at) -> {
                Range range = ranges.get(partition);
                if (range != null) {
                    long behindMs = 0;
                    if (at.unread(range) > 0) {
                        Position next = new Position(partition, Math.max(at.offset(), range.start()));
                        Long writtenBefore = before.get(next);
                        long writtenMs = timestamps.computeIfAbsent(
                                next,
                                position -> writtenBefore == null ? timestamp(position, deadlineNanos) : writtenBefore);
                        behindMs = writtenMs < 0 ? UNKNOWN : Math.max(0, nowMs - writtenMs);
                    }
                    ofGroup.add(new PartitionLag(partition, at.offset(), range, at.unread(range), behindMs));
                }
            });
            lags.put(group, ofGroup);
        });
        timestamps.values().removeIf(writtenMs -> writtenMs == UNKNOWN);
        known = timestamps;
        return lags;
    }

    private long timestamp(Position position, long deadlineNanos) {
        if (System.nanoTime() - deadlineNanos > 0) {
            return UNKNOWN;
        }
        try {
            return logs.writtenAt(position.partition(), position.offset()).orElse(UNKNOWN);
        } catch (IOException e) {
            return UNKNOWN;
        }
    }
}
