package io.millrace.replication.partition;

import io.millrace.metadata.ClusterImage;
import io.millrace.storage.LogConfig;
import io.millrace.storage.Tiering.RemoteRange;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.CompressionType;
import org.jspecify.annotations.Nullable;

/**
 * Configuration of a topic, as its partitions use it. Names, units and defaults are those of Kafka's topic
 * configurations.
 *
 * @param log configuration of the partitions' logs
 * @param minInSyncReplicas min.insync.replicas, or {@link io.millrace.metadata.MinInSyncDefault#BY_REPLICAS}
 * @param timestampBeforeMaxMs message.timestamp.before.max.ms
 * @param timestampAfterMaxMs message.timestamp.after.max.ms
 * @param compression compression.type; null for {@code producer}, which keeps the batches as they were sent
 * @param compressionLevel compression.(gzip|lz4|zstd).level of that type; unused by the others
 * @param maxDecompressedBytes max.decompressed.message.bytes: size limit of a record in a compressed batch
 * @param schemas the validation of records against the schema registry
 * @param usesBucket whether replication.transport is bucket
 */
public record TopicSettings(
        LogConfig log,
        int minInSyncReplicas,
        long timestampBeforeMaxMs,
        long timestampAfterMaxMs,
        @Nullable CompressionType compression,
        int compressionLevel,
        int maxDecompressedBytes,
        SchemaRules schemas,
        boolean usesBucket) {

    /** No limit: the largest size that a record can have. */
    public static final int ANY_DECOMPRESSED_BYTES = Integer.MAX_VALUE - 8;

    public static final TopicSettings DEFAULTS =
            new TopicSettings(LogConfig.DEFAULTS, 1, Long.MAX_VALUE, 3_600_000L, null, 0, ANY_DECOMPRESSED_BYTES);

    /** Settings with direct replication, and without the validation of schemas. */
    public TopicSettings(
            LogConfig log,
            int minInSyncReplicas,
            long timestampBeforeMaxMs,
            long timestampAfterMaxMs,
            @Nullable CompressionType compression,
            int compressionLevel,
            int maxDecompressedBytes) {
        this(
                log,
                minInSyncReplicas,
                timestampBeforeMaxMs,
                timestampAfterMaxMs,
                compression,
                compressionLevel,
                maxDecompressedBytes,
                SchemaRules.NONE,
                false);
    }

    public boolean compacted() {
        return log.cleanup().compacts();
    }

    /**
     * Returns the settings of one partition. A tiered log gets the remote range that an image has. A compacted log keeps its tombstones
     * and transaction markers while a replica is out of sync, which may have the records that they refer to.
     */
    public TopicSettings ofPartition(ClusterImage image, Uuid topicId, int index) {
        if (!log.tiering().enabled()) {
            return compacted() && hasReplicaOutOfSync(image, topicId, index) ? with(log.keepingTombstones()) : this;
        }
        RemoteRange range = image.remote()
                .log(topicId, index)
                .map(remote -> new RemoteRange(remote.startOffset(), remote.endOffset(), remote.lastLeaderEpoch()))
                .orElse(RemoteRange.NONE);
        return with(log.with(range));
    }

    public TopicSettings cleanedBefore(long offset) {
        return with(log.cleanedBefore(offset));
    }

    /** Ignores the replicas of brokers that have left the cluster, as after the recovery of a quorum. */
    private static boolean hasReplicaOutOfSync(ClusterImage image, Uuid topicId, int index) {
        return image.topic(topicId)
                .filter(topic -> index < topic.partitions().size())
                .map(topic -> topic.partitions().get(index))
                .filter(partition -> partition.replicas().stream()
                        .anyMatch(id -> !partition.inSync().contains(id)
                                && image.brokers().containsKey(id)))
                .isPresent();
    }

    private TopicSettings with(LogConfig changed) {
        return new TopicSettings(
                changed,
                minInSyncReplicas,
                timestampBeforeMaxMs,
                timestampAfterMaxMs,
                compression,
                compressionLevel,
                maxDecompressedBytes,
                schemas,
                usesBucket);
    }
}
