package io.millrace.standby.machine;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.remote.RemoteLog;
import io.millrace.metadata.standby.CopyGap;
import io.millrace.migration.cluster.TopicDefinition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;

/**
 * Finds the records that this cluster has deleted as the primary, and that the present primary still keeps, because its promotion has undone a
 * purge or a shorter retention. A promotion of this cluster would lose them.
 */
final class PurgedRecords {
    private PurgedRecords() {}

    /** Returns the offset up to which a copy has records from before it began. */
    static long copyStart(ClusterImage image, TopicPartition partition) {
        return StandbyMarks.of(image, partition.topic())
                .rewind()
                .endOf(partition.partition(), -1)
                .orElse(0);
    }

    /** The clusters apply the same retention at different times, so records that the primary may delete anyway do not count. */
    static Step find(Situation at, List<TopicDefinition> copies, DelayedLosses.Starts starts, Supplier<Step> then) {
        Map<TopicPartition, Long> keptSinceMs = new HashMap<>();
        Map<TopicPartition, Long> bytesMax = new HashMap<>();
        for (TopicDefinition topic : copies) {
            long retentionMs = topic.deletes() ? topic.limit(TopicConfig.RETENTION_MS_CONFIG) : -1;
            long retentionBytes = topic.deletes() ? topic.limit(TopicConfig.RETENTION_BYTES_CONFIG) : -1;
            for (TopicPartition partition : CopyQueries.partitions(topic.name(), topic.partitions())) {
                long own = starts.own().getOrDefault(partition, 0L);
                if (own > starts.ofPrimary().getOrDefault(partition, Long.MAX_VALUE)
                        && own <= copyStart(at.image(), partition)) {
                    keptSinceMs.put(partition, retentionMs < 0 ? 0 : Math.max(0, at.now.timeMs() - retentionMs));
                    if (retentionBytes >= 0) {
                        bytesMax.put(partition, retentionBytes);
                    }
                }
            }
        }
        // retention.bytes never leaves a log smaller than the limit, so a smaller one has lost its first records in
        // another way.
        return bytesMax.isEmpty()
                ? findKept(at, keptSinceMs, starts, then)
                : new Step.ReadSizes(sizes -> {
                    bytesMax.forEach((partition, limit) -> {
                        if (sizes.getOrDefault(partition, 0L) + uploadedBytes(at.image(), partition) >= limit) {
                            keptSinceMs.remove(partition);
                        }
                    });
                    return findKept(at, keptSinceMs, starts, then);
                });
    }

    private static long uploadedBytes(ClusterImage image, TopicPartition partition) {
        return image.topic(partition.topic())
                .flatMap(topic -> image.remote().log(topic.id(), partition.partition()))
                .map(RemoteLog::sizeInBytes)
                .orElse(0L);
    }

    private static Step findKept(
            Situation at, Map<TopicPartition, Long> keptSinceMs, DelayedLosses.Starts starts, Supplier<Step> then) {
        Function<Map<TopicPartition, Long>, Step> note = firstKept -> {
            Map<TopicPartition, CopyGap> missing = new HashMap<>();
            firstKept.forEach((partition, first) -> {
                long own = starts.own().getOrDefault(partition, 0L);
                if (first >= 0 && first < own) {
                    missing.put(partition, new CopyGap(first, own - 1));
                }
            });
            at.found.purged = missing;
            return then.get();
        };
        return keptSinceMs.isEmpty() ? note.apply(Map.of()) : new Step.FindTimes(keptSinceMs, note);
    }
}
