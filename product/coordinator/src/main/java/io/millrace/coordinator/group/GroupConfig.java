package io.millrace.coordinator.group;

import io.millrace.coordinator.group.share.ShareGroupConfig;
import io.millrace.coordinator.group.streams.StreamsGroupConfig;
import java.util.function.IntSupplier;

/**
 * The configuration of groups and committed offsets, with Kafka's keys and defaults. {@code group.consumer.*} is in
 * {@code ConsumerGroupConfig}.
 *
 * @param offsetsTopicPartitions {@code offsets.topic.num.partitions}; cannot change once the topic exists
 * @param minSessionTimeoutMs {@code group.min.session.timeout.ms}
 * @param maxSessionTimeoutMs {@code group.max.session.timeout.ms}
 * @param initialRebalanceDelayMs {@code group.initial.rebalance.delay.ms}
 * @param maxSize {@code group.max.size}
 * @param offsetMetadataMaxBytes {@code offset.metadata.max.bytes}; compared with the number of UTF-16 units, as in
 *     Kafka
 * @param offsetsRetentionMs {@code offsets.retention.minutes}, in ms
 * @param retentionCheckIntervalMs {@code offsets.retention.check.interval.ms}
 * @param maxBatchBytes returns the current {@code max.message.bytes} of the offsets topic. The metadata and assignments
 *     of a classic group must fit in one batch, or the group cannot become stable.
 * @param maxPendingMembers maximum number of unused member IDs per group (KIP-394)
 * @param maxWaitingRequests maximum number of requests that wait for a shard; further ones get
 *     COORDINATOR_LOAD_IN_PROGRESS
 * @param share {@code group.share.*}
 * @param streams {@code group.streams.*}
 */
public record GroupConfig(
        int offsetsTopicPartitions,
        int minSessionTimeoutMs,
        int maxSessionTimeoutMs,
        int initialRebalanceDelayMs,
        int maxSize,
        int offsetMetadataMaxBytes,
        long offsetsRetentionMs,
        long retentionCheckIntervalMs,
        IntSupplier maxBatchBytes,
        int maxPendingMembers,
        int maxWaitingRequests,
        ShareGroupConfig share,
        StreamsGroupConfig streams) {
    private static final long DAY_MS = 24 * 60 * 60 * 1000L;

    public static final GroupConfig DEFAULTS = new GroupConfig(
            50,
            6_000,
            1_800_000,
            3_000,
            Integer.MAX_VALUE,
            4_096,
            7 * DAY_MS,
            600_000,
            () -> 1_048_588,
            10_000,
            10_000,
            ShareGroupConfig.DEFAULTS,
            StreamsGroupConfig.DEFAULTS);

    /** @throws IllegalArgumentException if a value is below its minimum */
    public GroupConfig {
        requireAtLeast("offsets.topic.num.partitions", offsetsTopicPartitions, 1);
        requireAtLeast("group.min.session.timeout.ms", minSessionTimeoutMs, 0);
        requireAtLeast("group.max.session.timeout.ms", maxSessionTimeoutMs, minSessionTimeoutMs);
        requireAtLeast("group.initial.rebalance.delay.ms", initialRebalanceDelayMs, 0);
        requireAtLeast("group.max.size", maxSize, 1);
        requireAtLeast("offset.metadata.max.bytes", offsetMetadataMaxBytes, 0);
        requireAtLeast("offsets.retention.minutes", offsetsRetentionMs, 1);
        requireAtLeast("offsets.retention.check.interval.ms", retentionCheckIntervalMs, 1);
        requireAtLeast("maxPendingMembers", maxPendingMembers, 1);
        requireAtLeast("maxWaitingRequests", maxWaitingRequests, 1);
    }

    private static void requireAtLeast(String key, long value, long minimum) {
        if (value < minimum) {
            throw new IllegalArgumentException(key + " is " + value + ", must be at least " + minimum);
        }
    }
}
