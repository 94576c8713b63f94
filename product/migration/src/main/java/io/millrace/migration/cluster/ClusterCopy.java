package io.millrace.migration.cluster;

import com.google.common.collect.Maps;
import io.millrace.api.standby.DescribeReadOnlyCall;
import io.millrace.client.RequestRetries;
import io.millrace.migration.MigrationException;
import io.millrace.migration.records.BatchCounts;
import io.millrace.migration.records.BatchSource;
import io.millrace.migration.records.ClusterLogs;
import io.millrace.migration.records.LogComparison;
import io.millrace.migration.records.PartitionCopy;
import io.millrace.migration.records.PartitionRange;
import io.millrace.migration.records.PartitionWorkers;
import io.millrace.protocol.ConnectTopics;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.PolicyViolationException;

/** Brings a Millrace cluster to the state of a snapshot. Each call copies only what is missing. Used by one thread. */
public final class ClusterCopy {
    private static final Set<String> RETENTION_KEYS =
            Set.of(TopicConfig.RETENTION_MS_CONFIG, TopicConfig.RETENTION_BYTES_CONFIG);

    private final BatchSource source;
    private final String sourceId;
    private final StoppedTopics stopped;
    private final ClusterLogs target;
    private final boolean verifyAll;
    private final PartitionWorkers workers;
    private final TransferWarnings warnings;
    private final TopicChanges changes;
    private final TopicCopy topics;
    private final GroupCopy groups;
    private final OffsetRenewal renewal;
    private final ConnectorCopy connectors;
    private final PolicyCopy policies;
    private final BatchCounts copied = new BatchCounts();
    private final Map<TopicPartition, PartitionCopy> partitions = new ConcurrentHashMap<>();

    private final Map<TopicPartition, Long> startOffsets = new HashMap<>();
    /** The partitions that the target is known to have. */
    private final Set<TopicPartition> prepared = new HashSet<>();

    /** The partitions in which each queue is set up. */
    private final Map<String, Set<TopicPartition>> queuePartitions = new HashMap<>();

    private final Set<String> handledStops = new HashSet<>();

    /** The topics in which the target had records before the copy. */
    private final Set<String> withRecords = new HashSet<>();

    /** @param sourceId of the cluster; empty if it is not known */
    public ClusterCopy(
            BatchSource source,
            String sourceId,
            ClusterLogs target,
            CopySettings settings,
            PartitionWorkers workers,
            StoppedTopics stopped,
            TransferWarnings warnings) {
        this.sourceId = sourceId;
        this.stopped = stopped;
        this.source = source;
        this.target = target;
        this.verifyAll = settings.verifiesAll();
        this.workers = workers;
        this.warnings = warnings;
        PolicyWrites writes = settings.writes().orElseGet(() -> new AdminPolicyWrites(target.admin()));
        this.changes = settings.changes().orElseGet(() -> new AdminTopicChanges(target.admin()));
        this.topics = new TopicCopy(target.admin(), changes, settings.replicas(), warnings);
        this.policies = new PolicyCopy(
                target.admin(),
                writes,
                settings.passwords(),
                warnings,
                () -> !changes.ownsSettings() && topics.hasOtherTopics());
        this.groups = new GroupCopy(target.admin(), writes, warnings);
        this.renewal = new OffsetRenewal(target.admin(), writes, warnings);
        this.connectors = new ConnectorCopy(source, target, warnings);
    }

    /**
     * Groups follow the records that they refer to. Policies come last, because quotas would slow the copy down.
     *
     * @param configs as for {@link #copyQueues}
     */
    public void copy(ClusterSnapshot snapshot, Map<ConfigResource, Map<String, String>> configs) {
        copyTopics(snapshot, existing -> {
            List<TopicPartition> unchecked = existing.stream()
                    .filter(each -> !partitions.containsKey(each))
                    .toList();
            unchecked.stream().map(TopicPartition::topic).distinct().forEach(this::stopIfReadOnly);
            Map<TopicPartition, Long> ends = target.offsets(unchecked, OffsetSpec.latest());
            resume(snapshot, ends);
            Maps.filterValues(ends, end -> end > 0).keySet().forEach(each -> withRecords.add(each.topic()));
        });
        copyQueues(running(snapshot), configs);
        copyRecords(running(snapshot));
        copyStartOffsets(running(snapshot).ranges());
        copyGroupsAndPolicies(running(snapshot));
        copyConnectors(snapshot);
    }

    /**
     * Says that the source is a backup, which may be older than the target. Groups then keep their offsets, and topics the settings that were
     * made for them. A topic with records also keeps its defaults. Of two retentions the longer applies, because the other would delete records. Call it before any copy.
     *
     * @param chosenKeys the settings that the user has chosen, which are set in any case
     */
    public void keepPresentState(Set<String> chosenKeys) {
        groups.keepOffsets();
        topics.keepSettings((topic, present, saved) -> !chosenKeys.contains(present.name())
                && (RETENTION_KEYS.contains(present.name())
                        ? isShorter(saved, present.value())
                        : withRecords.contains(topic)
                                || present.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG));
    }

    /** A negative value is no limit, so it counts as the largest. */
    private static boolean isShorter(String retention, String other) {
        return Long.compareUnsigned(Long.parseLong(retention.strip()), Long.parseLong(other.strip())) < 0;
    }

    /** This comes before the comparison, whose advice would be to delete what may be the last copy of a lost primary. */
    private void stopIfReadOnly(String topic) {
        if (target.admin()
                .find(DescribeReadOnlyCall.TYPE, new DescribeReadOnlyCall.Request(topic, ""))
                .filter(DescribeReadOnlyCall.Result::isReadOnly)
                .isPresent()) {
            stopped.stop(
                    topic,
                    "Topic " + topic
                            + " is read-only in the target, because another cluster is its primary. Copy it into that cluster,"
                            + " or leave it out with --exclude " + topic
                            + ". If the primary is lost, see 'millrace standby status'.");
        }
    }

    /** Lets the connectors of a snapshot arrive stopped, so that a trial does not write to the systems of the original. Call it before any copy. */
    public void restoreConnectorsStopped(ClusterSnapshot snapshot) {
        snapshot.topicNames().stream().filter(ConnectTopics::hasConfigs).forEach(topic -> {
            connectors.addStopped(topic);
            handledStops.add(topic);
        });
    }

    /** Copies the topics of Connect that are no exact copies. */
    public void copyConnectors(ClusterSnapshot snapshot) {
        connectors.copy(snapshot);
    }

    /** Reports the topics that have stopped, and leaves them out. */
    public ClusterSnapshot running(ClusterSnapshot snapshot) {
        stopped.reasons().forEach((topic, reason) -> {
            if (!handledStops.contains(topic)) {
                if (ConnectTopics.isStorage(topic) && topics.exists(topic)) {
                    connectors.add(topic);
                } else {
                    warnings.addStoppedTopic(topic, reason);
                }
                handledStops.add(topic);
            }
        });
        return snapshot.without(handledStops);
    }

    /**
     * Stops the topics that were replaced on either side, or that have other records behind the copied ones.
     *
     * @param snapshot may be later than the one that {@link #copy} has just completed
     */
    public void stopChangedTopics(ClusterSnapshot snapshot) {
        topics.stopReplaced(snapshot.topics(), stopped);
        List<PartitionRange> ranges = running(snapshot).ranges().stream()
                .filter(range -> prepared.contains(range.partition()))
                .toList();
        Map<TopicPartition, Long> ends =
                target.offsets(ranges.stream().map(PartitionRange::partition).toList(), OffsetSpec.latest());
        for (PartitionRange range : ranges) {
            stopped.attempt(range.partition().topic(), () -> {
                if (ends.getOrDefault(range.partition(), 0L) > position(range)) {
                    throw LogComparison.differs(
                            range.partition(), "a client has written to it at offset " + position(range));
                }
                if (range.end() < position(range)) {
                    throw LogComparison.differs(
                            range.partition(),
                            "it ends at offset " + position(range) + ", the source at " + range.end());
                }
            });
        }
    }

    /** Keeps the offsets of the snapshot's groups from expiring in the target, if it is called often enough. Needs no source. */
    public void renewOffsets(ClusterSnapshot snapshot) {
        // The name of a stopped topic may belong to another topic now.
        renewal.renewIfDue(
                snapshot.groups(),
                group -> groups.copiedOffsets(group, partition -> !stopped.contains(partition.topic())));
    }

    /** @param check gets the partitions that the target already has, before anything is changed */
    public void copyTopics(ClusterSnapshot snapshot, Consumer<List<TopicPartition>> check) {
        topics.copy(snapshot.topics(), sourceId, stopped, names -> TopicOrigins.read(target.admin(), names), check);
        prepared.addAll(running(snapshot).partitions());
    }

    /**
     * Sets up the queues of a snapshot before their records arrive. Otherwise the target's retention would delete the unfinished jobs
     * that the source has kept beyond {@code retention.ms}.
     *
     * @param configs has the source's configuration of the share groups, also if the snapshot has no policies
     */
    public void copyQueues(ClusterSnapshot snapshot, Map<ConfigResource, Map<String, String>> configs) {
        for (GroupPositions queue : snapshot.queues(configs)) {
            if (!queue.offsets().keySet().equals(queuePartitions.get(queue.group()))) {
                policies.copyQueue(queue.resource(), configs.getOrDefault(queue.resource(), Map.of()));
                groups.startAtBeginning(queue);
                queuePartitions.put(queue.group(), queue.offsets().keySet());
            }
        }
    }

    public void copyRecords(ClusterSnapshot snapshot) {
        List<PartitionRange> missing = snapshot.ranges().stream()
                .filter(range -> position(range) != range.end())
                .map(range -> range.from(position(range)))
                .toList();
        Map<String, Long> tombstoneRetentionMs = snapshot.topics().stream()
                .filter(TopicDefinition::compacted)
                .collect(Collectors.toMap(TopicDefinition::name, TopicDefinition::tombstoneRetentionMs));
        Map<TopicPartition, PartitionRange> whole =
                snapshot.ranges().stream().collect(Collectors.toMap(PartitionRange::partition, range -> range));
        workers.run(
                "Copying",
                missing,
                (range, progress) -> stopped.attempt(
                        range.partition().topic(),
                        () -> partitions
                                .computeIfAbsent(range.partition(), _ -> new PartitionCopy(source, target, range, 0))
                                .copy(
                                        whole.getOrDefault(range.partition(), range),
                                        tombstoneRetentionMs.getOrDefault(
                                                range.partition().topic(), 0L),
                                        copied.andThen(progress))));
    }

    /** Takes these policies of the target for those of an earlier copy, so that they are removed if the source lacks them. */
    public void assumeCopied(ClusterPolicies earlier) {
        policies.assumeCopied(earlier);
    }

    public void copyGroupsAndPolicies(ClusterSnapshot snapshot) {
        groups.copy(snapshot.groups());
        policies.copy(snapshot.policies());
    }

    /**
     * Lets the copies of partitions continue at their ends in the target. Stops the topics that do not end with records of the source.
     */
    public void resume(ClusterSnapshot snapshot, Map<TopicPartition, Long> ends) {
        workers.run(
                "Checking the target",
                snapshot.ranges().stream()
                        .filter(range -> ends.containsKey(range.partition()))
                        .toList(),
                (range, _) -> stopped.attempt(
                        range.partition().topic(), () -> resume(range, ends.getOrDefault(range.partition(), 0L))));
    }

    private void resume(PartitionRange range, long end) {
        var copy = new PartitionCopy(source, target, range, end);
        if (ConnectTopics.isStorage(range.partition().topic())) {
            // Workers write without producer ids, so their last record can pass for one that the source has compacted.
            new LogComparison(source, target).compare(range.until(end), (_, _) -> {});
        }
        partitions.put(range.partition(), copy);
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
                try {
                    if (!RequestRetries.call(() -> changes.deleteRecords(partition, range.start()))) {
                        continue;
                    }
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
                running(snapshot).ranges().stream()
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
        return connectors.lag(snapshot)
                + snapshot.ranges().stream()
                        .filter(range -> !connectors.contains(range.partition().topic()))
                        .mapToLong(range -> Math.max(0, range.end() - position(range)))
                        .sum();
    }

    public boolean hasCopiedGroups(ClusterSnapshot snapshot) {
        return groups.hasCopied(running(snapshot).groups());
    }

    public BatchCounts copied() {
        return copied;
    }
}
