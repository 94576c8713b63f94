package io.millrace.coordinator.group.offsets;

import io.millrace.coordinator.group.record.GroupRecord;
import io.millrace.coordinator.group.record.OffsetCommitKey;
import io.millrace.coordinator.group.record.OffsetCommitValue;
import io.millrace.coordinator.group.state.Group;
import io.millrace.coordinator.group.state.GroupStore;
import io.millrace.metadata.ClusterImage;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import org.apache.kafka.common.Uuid;

/** Finds the offsets of deleted topics in all groups of a shard, including those of open transactions. */
public final class DeletedTopicOffsets {
    private DeletedTopicOffsets() {}

    /**
     * Returns tombstones for the offsets of these topics.
     *
     * @param names names of deleted topics; topics that were created again under these names keep their offsets
     */
    public static List<GroupRecord> tombstones(GroupStore store, ClusterImage image, List<String> names) {
        Set<String> deleted = new HashSet<>(names);
        return tombstones(
                store,
                (key, value) -> deleted.contains(key.topic()) && (!hasTopicId(value) || isDeleted(value, image)));
    }

    /**
     * Returns tombstones for the offsets of topics that were deleted while no broker led the shard. Returns none if the
     * image has no cluster yet.
     */
    public static List<GroupRecord> tombstones(GroupStore store, ClusterImage image) {
        if (image.clusterId().equals(Uuid.ZERO_UUID)) {
            return List.of();
        }
        return tombstones(store, (key, value) -> hasTopicId(value) && isDeleted(value, image));
    }

    private static boolean hasTopicId(OffsetCommitValue value) {
        return !value.topicId().equals(Uuid.ZERO_UUID);
    }

    private static boolean isDeleted(OffsetCommitValue value, ClusterImage image) {
        return !image.topicNames().containsKey(value.topicId());
    }

    private static List<GroupRecord> tombstones(
            GroupStore store, BiPredicate<OffsetCommitKey, OffsetCommitValue> condition) {
        Set<OffsetCommitKey> deleted = new LinkedHashSet<>();
        BiConsumer<OffsetCommitKey, OffsetCommitValue> check = (key, value) -> {
            if (condition.test(key, value)) {
                deleted.add(key);
            }
        };
        for (Group group : store.groups()) {
            store.forEachOffset(
                    group.groupId(),
                    (partition, value) -> check.accept(
                            new OffsetCommitKey(group.groupId(), partition.topic(), partition.partition()), value));
        }
        store.pendingOffsets().forEach(check);
        return deleted.stream().map(OffsetTombstones::of).toList();
    }
}
