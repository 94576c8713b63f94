package io.millrace.simulation.cluster;

import io.millrace.coordinator.Timestamps;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.MetadataLog;
import io.millrace.replication.Replicas;
import io.millrace.replication.comparison.LogSummary;
import io.millrace.replication.comparison.LogSummaryField;
import io.millrace.replication.partition.Partition;
import io.millrace.storage.LogConfig.Durability;
import io.millrace.storage.PartitionLog;
import java.util.List;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;

/** Classic bugs of replicated logs. A run with one of them tests that the simulation finds it. */
public enum PlantedBug {
    NONE,
    /** A follower truncates its log to its own high watermark instead of asking the new leader for the end of the epoch (KIP-101). */
    TRUNCATES_TO_HIGH_WATERMARK,
    /** A follower does not send the epoch of its last record, so that the leader cannot find a diverging log. */
    SKIPS_EPOCH_CHECK,
    /** Records count as durable before they are flushed. */
    ACKNOWLEDGES_BEFORE_FLUSH,
    /** Records count as durable on a follower before it has flushed them. */
    COUNTS_FETCHED_AS_DURABLE,
    /** Replicas that are not in sync can become leader. */
    ELECTS_OUT_OF_SYNC_REPLICAS,
    /** The transaction coordinator accepts requests of fenced producers. */
    SKIPS_FENCING,
    /** The transaction coordinator sends replies and markers before the outcome is committed. */
    SENDS_MARKERS_BEFORE_COMMIT,
    /** Offsets of a transaction are visible before the transaction is committed. */
    COMMITS_PENDING_OFFSETS,
    /** A partition of a consumer group is assigned to another member before its owner has released it. */
    REASSIGNS_BEFORE_RELEASE,
    /** The acknowledgements of a share group are confirmed before the share coordinator has them. */
    CONFIRMS_BEFORE_STATE_IS_WRITTEN,
    /** The stored start offset of a share group passes records that are not finished. */
    STORES_DELIVERED_AS_FINISHED,
    /** The locks of a share group expire before their time. */
    EXPIRES_LOCKS_EARLY,
    /** A follower drops the response to an overtaken fetch, whose high watermarks the leader does not repeat. */
    DROPS_OVERTAKEN_RESPONSES,
    /** A follower that has lost its leader does not get rid of its consumers. */
    KEEPS_CONSUMERS_AT_STALE_FOLLOWER;

    public boolean needsRackReaders() {
        return this == DROPS_OVERTAKEN_RESPONSES || this == KEEPS_CONSUMERS_AT_STALE_FOLLOWER;
    }

    public boolean needsShareGroup() {
        return this == CONFIRMS_BEFORE_STATE_IS_WRITTEN
                || this == STORES_DELIVERED_AS_FINISHED
                || this == EXPIRES_LOCKS_EARLY;
    }

    /** The time by which the locks of share groups expire. */
    Timestamps lockTime(Timestamps now) {
        return this == EXPIRES_LOCKS_EARLY ? new Timestamps(now.wallMs(), 4 * now.steadyMs()) : now;
    }

    /** Alters the fetch requests of followers. */
    void alter(FetchRequestData request) {
        request.topics().forEach(topic -> topic.partitions().forEach(this::alter));
    }

    private void alter(FetchPartition partition) {
        if (this == SKIPS_EPOCH_CHECK || this == TRUNCATES_TO_HIGH_WATERMARK) {
            partition.setLastFetchedEpoch(-1);
        }
        if (this == COUNTS_FETCHED_AS_DURABLE && LogSummaryField.read(partition) != null) {
            // With the true summary of the follower's log, a leader would notice that it has lost records, and hand
            // over.
            partition.unknownTaggedFields().clear();
            LogSummaryField.add(partition, new LogSummary(0, 0, 0, 0, 0, List.of()));
        }
    }

    /** The durability that a topic's logs have on this broker. */
    Durability durability(Durability configured, ClusterImage image, String topic, int brokerId) {
        boolean isWeakened = this == ACKNOWLEDGES_BEFORE_FLUSH
                || (this == COUNTS_FETCHED_AS_DURABLE && !leadsAnyPartition(image, topic, brokerId));
        return isWeakened ? Durability.MEMORY : configured;
    }

    private static boolean leadsAnyPartition(ClusterImage image, String topic, int brokerId) {
        return image.topic(topic).stream()
                .flatMap(found -> found.partitions().stream())
                .anyMatch(partition -> partition.leader() == brokerId);
    }

    /** Called after the replicas have followed a change of the image. */
    MetadataLog.ImageListener listener(Replicas replicas) {
        return this == TRUNCATES_TO_HIGH_WATERMARK
                ? (before, after, delta) -> truncate(replicas, before, after, delta)
                : (before, after, delta) -> {};
    }

    private static void truncate(Replicas replicas, ClusterImage before, ClusterImage after, ImageDelta delta) {
        for (int index = 0; delta.topics().contains(WorkloadTopics.PLAIN) && index < 8; index++) {
            Partition partition = replicas.partition(WorkloadTopics.PLAIN, index);
            PartitionLog log = partition == null ? null : partition.logIfOpen();
            if (partition != null
                    && log != null
                    && partition.leader() != replicas.brokerId()
                    && leaderEpoch(before, index) < leaderEpoch(after, index)) {
                var _ = log.truncate(partition.highWatermark().offset());
            }
        }
    }

    private static int leaderEpoch(ClusterImage image, int index) {
        return image.topic(WorkloadTopics.PLAIN)
                .map(topic -> topic.partitions().get(index).leaderEpoch())
                .orElse(-1);
    }
}
