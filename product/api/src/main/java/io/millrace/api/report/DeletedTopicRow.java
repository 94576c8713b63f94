package io.millrace.api.report;

import io.millrace.metadata.ClusterImage;
import java.util.Comparator;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/**
 * A deleted topic that can be restored. Its component names are JSON fields.
 *
 * @param remainingMs time until its files are freed, unless a disk needs the space earlier
 * @param sizeBytes all replicas together
 */
public record DeletedTopicRow(
        String topic, String topicId, int partitions, long deletedMs, long remainingMs, long sizeBytes) {

    public static final Comparator<DeletedTopicRow> NEWEST_FIRST =
            Comparator.comparingLong(DeletedTopicRow::deletedMs).reversed();

    /** @param sizes of this broker's replicas, by topic id */
    public static Stream<DeletedTopicRow> of(ClusterImage image, Map<Uuid, Long> sizes, long retentionMs, long nowMs) {
        return image.deleted().kept().values().stream()
                .map(kept -> new DeletedTopicRow(
                        kept.name(),
                        kept.id().toString(),
                        kept.topic().partitions().size(),
                        kept.deletedMs(),
                        Math.max(0, retentionMs - Math.max(0, nowMs - kept.deletedMs())),
                        sizes.getOrDefault(kept.id(), 0L)));
    }

    public DeletedTopicRow plus(DeletedTopicRow other) {
        return new DeletedTopicRow(
                topic,
                topicId,
                partitions,
                deletedMs,
                Math.min(remainingMs, other.remainingMs),
                sizeBytes + other.sizeBytes);
    }
}
