package io.millrace.coordinator.group.offsets;

import io.millrace.coordinator.group.record.OffsetCommitValue;
import io.millrace.coordinator.group.state.GroupStore;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Deletion;
import io.millrace.metadata.TopicImage;
import io.millrace.protocol.KeptTopicName;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * The committed offsets as clients see them: without those of deleted topics, and with those of restored topics, even
 * before {@link DeletedTopicOffsets} has moved them.
 */
record VisibleOffsets(GroupStore store, ClusterImage image) {

    @Nullable
    OffsetCommitValue get(String groupId, TopicPartition partition) {
        String name = partition.topic();
        if (KeptTopicName.matches(name)) {
            return null;
        }
        OffsetCommitValue value = store.offset(groupId, partition);
        Uuid id = image.topic(name).map(TopicImage::id).orElse(Uuid.ZERO_UUID);
        if (value != null && isOtherTopic(image.deleted().currentId(value.topicId()), id)) {
            value = null;
        }
        if (image.deleted().isEmpty()) {
            return value;
        }
        if (value != null
                && image.deleted()
                        .deletionsOf(DeletedTopicOffsets.topicId(image, name, value))
                        .isEmpty()) {
            return value;
        }
        List<String> names = new ArrayList<>(List.of(name));
        for (Deletion deletion : image.deleted().deletionsOf(id).reversed()) {
            names.addAll(List.of(deletion.name(), KeptTopicName.of(deletion.topicId())));
        }
        for (String each : names) {
            OffsetCommitValue found = store.offset(groupId, new TopicPartition(each, partition.partition()));
            if (found != null && DeletedTopicOffsets.topicId(image, each, found).equals(id)) {
                return DeletedTopicOffsets.withTopicId(found, id);
            }
        }
        return null;
    }

    /** Whether an offset was committed for a deleted topic of the same name. Zeros stand for an unknown id. */
    static boolean isOtherTopic(Uuid committedFor, Uuid present) {
        return !committedFor.equals(Uuid.ZERO_UUID) && !present.equals(Uuid.ZERO_UUID) && !committedFor.equals(present);
    }

    void forEach(String groupId, BiConsumer<TopicPartition, OffsetCommitValue> action) {
        Set<TopicPartition> partitions = new HashSet<>();
        store.forEachOffset(groupId, (partition, value) -> {
            String name = image.topicNames()
                    .getOrDefault(DeletedTopicOffsets.topicId(image, partition.topic(), value), partition.topic());
            partitions.add(new TopicPartition(name, partition.partition()));
        });
        for (TopicPartition partition : partitions) {
            OffsetCommitValue value = get(groupId, partition);
            if (value != null) {
                action.accept(partition, value);
            }
        }
    }
}
