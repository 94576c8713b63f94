package io.millrace.remote.verify;

import io.millrace.remote.log.UnreadableRange;
import org.apache.kafka.common.TopicPartition;

/**
 * Missing or damaged objects that were not uploaded again. The component names are JSON fields.
 *
 * @param topic empty for a restore point, whose partition and offsets are -1
 * @param key the first of the objects
 * @param needed false if only restore points before the latest one need it
 */
public record ObjectLoss(
        String topic,
        int partition,
        long firstOffset,
        long lastOffset,
        String key,
        boolean needed,
        String finding,
        String action) {
    static ObjectLoss of(TopicPartition partition, UnreadableRange range) {
        return new ObjectLoss(
                partition.topic(),
                partition.partition(),
                range.startOffset(),
                range.endOffset() - 1,
                range.key(),
                true,
                range.describe(partition),
                "Put the objects back from an earlier version or a copy of the bucket, or start a broker that has these records. Otherwise delete the records before offset "
                        + range.endOffset() + ". Replicas do not evict what they have of them.");
    }

    static ObjectLoss ofPoint(long number, boolean isLatest, String key, String cause) {
        return new ObjectLoss(
                "",
                -1,
                -1,
                -1,
                key,
                isLatest,
                "Restore point " + number + " cannot be restored completely. " + cause + '.',
                isLatest
                        ? "Wait for the next restore point, which uploads the contents again. If none comes, 'millrace doctor' says why."
                        : "Restore a later point, or put the object back from an earlier version or a copy of the bucket.");
    }
}
