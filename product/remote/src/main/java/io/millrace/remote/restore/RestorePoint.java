package io.millrace.remote.restore;

import io.millrace.remote.log.ObjectNames;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;

/**
 * The contents of a restore point.
 *
 * @param partitions those of the topics whose records the point has
 */
public record RestorePoint(
        PointSummary summary,
        SavedMetadata metadata,
        List<SavedPartition> partitions,
        List<SavedGroup> groups,
        SavedSchemas schemas) {

    /** Returns the records and schemas in packs, without the chunks that are blocks of segments. */
    public Stream<ObjectRange> packRanges() {
        return Stream.concat(
                        partitions.stream()
                                .flatMap(partition -> partition.chunks().stream())
                                .map(TailChunk::bytes),
                        schemas.pages().stream().map(SavedSchemas.Page::bytes))
                .filter(range -> ObjectNames.parse(range.key()).isEmpty());
    }

    /** Leaves out topics, with their records and the offsets of groups in them. */
    RestorePoint without(Set<Uuid> topicIds) {
        if (topicIds.isEmpty()) {
            return this;
        }
        List<SavedPartition> others = partitions.stream()
                .filter(saved -> !topicIds.contains(saved.id().topicId()))
                .toList();
        Map<TopicIdPartition, Long> ends =
                others.stream().collect(Collectors.toMap(SavedPartition::id, SavedPartition::endOffset));
        List<SavedGroup> otherGroups = groups.stream()
                .map(group -> group.within(ends))
                .filter(group -> !group.offsets().isEmpty())
                .toList();
        return new RestorePoint(summary, metadata.without(topicIds), others, otherGroups, schemas);
    }
}
