package io.millrace.migration.cluster;

import static io.millrace.migration.admin.AdminResponses.await;

import io.millrace.migration.MigrationException;
import io.millrace.migration.admin.RequestRetries;
import io.millrace.migration.records.BatchCounts;
import io.millrace.migration.records.BatchSource;
import io.millrace.migration.records.ClusterLogs;
import io.millrace.migration.records.LogComparison;
import io.millrace.migration.records.PartitionCopy;
import io.millrace.migration.records.PartitionRange;
import io.millrace.migration.records.PartitionWorkers;
import io.millrace.protocol.RecordBatchFormat;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.PolicyViolationException;

/** Brings a Millrace cluster to the state of a snapshot. Each call copies only what is missing. Used by one thread. */
public final class ClusterCopy {
    private final BatchSource source;
    private final ClusterLogs target;
    private final boolean verifyAll;
    private final PartitionWorkers workers;
    private final TransferWarnings warnings;
    private final TopicCopy topics;
    private final GroupCopy groups;
    private final PolicyCopy policies;
    private final BatchCounts copied = new BatchCounts();
    private final Map<TopicPartition, PartitionCopy> partitions = new ConcurrentHashMap<>();
    private final Map<String, Long> oldestTimestamps = new ConcurrentHashMap<>();
    private final Map<TopicPartition, Long> startOffsets = new HashMap<>();

    public ClusterCopy(
            BatchSource source,
            ClusterLogs target,
            CopySettings settings,
            PartitionWorkers workers,
            TransferWarnings warnings) {
        this.source = source;
        this.target = target;
        this.verifyAll = settings.verifiesAll();
        this.workers = workers;
        this.warnings = warnings;
        this.policies = new PolicyCopy(target.admin(), settings.passwords(), warnings);
        this.topics = new TopicCopy(target.admin(), settings.replicas(), warnings);
        this.groups = new GroupCopy(target.admin(), warnings);
    }

    /** Groups follow the records that they refer to. Policies come last, because quotas would slow the copy down. */
    public void copy(ClusterSnapshot snapshot) {
        copyTopics(
                snapshot,
                existing -> resume(
                        snapshot,
                        target.offsets(
                                existing.stream()
                                        .filter(each -> !partitions.containsKey(each))
                                        .toList(),
                                OffsetSpec.latest())));
        copyRecords(snapshot);
        copyStartOffsets(snapshot.ranges());
        copyGroupsAndPolicies(snapshot);
    }

    /** @param check gets the partitions that the target already has, before anything is changed */
    public void copyTopics(ClusterSnapshot snapshot, Consumer<List<TopicPartition>> check) {
        topics.copy(snapshot.topics(), check);
    }

    public void copyRecords(ClusterSnapshot snapshot) {
        List<PartitionRange> missing = snapshot.ranges().stream()
                .filter(range -> position(range) != range.end())
                .map(range -> range.from(position(range)))
                .toList();
        workers.run(
                "Copying",
                missing,
                (range, progress) -> partitions
                        .computeIfAbsent(range.partition(), _ -> new PartitionCopy(source, target, range, 0))
                        .copy(range, copied.andThen((offsets, batches) -> {
                            noteTimestamps(range.partition().topic(), batches);
                            progress.advanced(offsets, batches);
                        })));
    }

    public void copyGroupsAndPolicies(ClusterSnapshot snapshot) {
        groups.copy(snapshot.groups());
        policies.copy(snapshot.policies());
    }

    private void noteTimestamps(String topic, List<ByteBuffer> batches) {
        batches.stream()
                .mapToLong(batch -> RecordBatchFormat.maxTimestamp(batch, 0))
                .filter(timestamp -> timestamp >= 0)
                .min()
                .ifPresent(oldest -> noteTimestamp(topic, oldest));
    }

    /** Lets {@link #warnOfExpiredRecords} know of records, also of those that the target gets without a copy. */
    public void noteTimestamp(String topic, long timestampMs) {
        oldestTimestamps.merge(topic, timestampMs, Math::min);
    }

    /** Warns of the topics whose retention is going to delete copied records at once. */
    public void warnOfExpiredRecords(ClusterSnapshot snapshot, long nowMs) {
        List<String> expired = snapshot.topics().stream()
                .filter(topic -> nowMs - oldestTimestamps.getOrDefault(topic.name(), nowMs) > topic.retentionMs())
                .map(TopicDefinition::name)
                .toList();
        if (!expired.isEmpty()) {
            warnings.add("These topics have records that are older than their retention.ms, which the broker deletes: "
                    + String.join(", ", expired)
                    + ". To keep them, delete the topics and restore them with --config retention.ms=-1.");
        }
    }

    /**
     * Lets the copies of partitions continue at their ends in the target.
     *
     * @throws MigrationException if one does not end with records of the source
     */
    public void resume(ClusterSnapshot snapshot, Map<TopicPartition, Long> ends) {
        workers.run(
                "Checking the target",
                snapshot.ranges().stream()
                        .filter(range -> ends.containsKey(range.partition()))
                        .toList(),
                (range, _) -> partitions.put(
                        range.partition(),
                        new PartitionCopy(source, target, range, ends.getOrDefault(range.partition(), 0L))));
    }

    private long position(PartitionRange range) {
        PartitionCopy copy = partitions.get(range.partition());
        return copy == null ? 0 : copy.position();
    }

    /** Deletes the copied records that the source has deleted, and the empty batches before the first record. */
    public void copyStartOffsets(List<PartitionRange> ranges) {
        for (PartitionRange range : ranges) {
            TopicPartition partition = range.partition();
            if (range.start() > startOffsets.getOrDefault(partition, 0L)) {
                var request = Map.of(partition, RecordsToDelete.beforeOffset(range.start()));
                try {
                    RequestRetries.call(() -> await(target.admin()
                            .deleteRecords(request)
                            .lowWatermarks()
                            .get(partition)));
                } catch (PolicyViolationException e) {
                    warnings.add(
                            "Topic " + partition.topic()
                                    + " has lower log start offsets in the target, because cleanup.policy=compact does not allow changing them. The records keep their offsets.");
                }
                startOffsets.put(partition, range.start());
            }
        }
    }

    /**
     * Compares the target with a snapshot that has been copied.
     *
     * @return the number of records that were compared
     * @throws MigrationException if they differ
     */
    public long verify(ClusterSnapshot snapshot) {
        var equal = new AtomicLong();
        workers.run(
                "Verifying",
                snapshot.ranges().stream()
                        .map(range -> verifyAll ? range : range.from(range.end() - 1))
                        .toList(),
                (range, progress) -> {
                    var comparison = new LogComparison(source, target);
                    equal.addAndGet(
                            verifyAll ? comparison.compareAll(range, progress) : comparison.compare(range, progress));
                });
        return equal.get();
    }

    /** The number of offsets in the snapshot that are not copied. */
    public long lag(ClusterSnapshot snapshot) {
        return snapshot.ranges().stream()
                .mapToLong(range -> Math.max(0, range.end() - position(range)))
                .sum();
    }

    public boolean hasCopiedGroups(ClusterSnapshot snapshot) {
        return groups.hasCopied(snapshot.groups());
    }

    public BatchCounts copied() {
        return copied;
    }
}
