package io.millrace.standby.machine;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.StandbyMarks;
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
        for (TopicDefinition topic : copies) {
            if (topic.compacted() || topic.limit(TopicConfig.RETENTION_BYTES_CONFIG) >= 0) {
                continue;
            }
            long retentionMs = topic.limit(TopicConfig.RETENTION_MS_CONFIG);
            for (TopicPartition partition : CopyQueries.partitions(topic.name(), topic.partitions())) {
                long own = starts.own().getOrDefault(partition, 0L);
                if (own > starts.ofPrimary().getOrDefault(partition, Long.MAX_VALUE)
                        && own <= copyStart(at.image(), partition)) {
                    keptSinceMs.put(partition, retentionMs < 0 ? 0 : Math.max(0, at.now.timeMs() - retentionMs));
                }
            }
        }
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
