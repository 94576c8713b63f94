package io.millrace.coordinator.group.offsets;

import io.millrace.coordinator.group.record.GroupRecord;
import io.millrace.coordinator.group.record.OffsetCommitKey;
import io.millrace.coordinator.group.state.GroupStore;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/**
 * Creates the tombstones of committed offsets. They also discard what open transactions would commit for these offsets.
 */
public final class OffsetTombstones {
    private OffsetTombstones() {}

    static GroupRecord of(String groupId, TopicPartition partition) {
        return of(new OffsetCommitKey(groupId, partition.topic(), partition.partition()));
    }

    static GroupRecord of(OffsetCommitKey key) {
        return new GroupRecord.CommittedOffset(key, null);
    }

    /** The tombstones of all offsets of a group, including offsets that only open transactions have committed. */
    public static List<GroupRecord> ofGroup(GroupStore store, String groupId) {
        List<GroupRecord> tombstones = new ArrayList<>();
        store.forEachOffset(groupId, (partition, value) -> tombstones.add(of(groupId, partition)));
        store.pendingOffsets().keys().stream()
                .filter(key -> key.group().equals(groupId))
                .filter(key -> store.offset(groupId, new TopicPartition(key.topic(), key.partition())) == null)
                .forEach(key -> tombstones.add(of(key)));
        return tombstones;
    }
}
