package io.millrace.coordinator.group.state;

import io.millrace.coordinator.group.record.GroupRecord;
import io.millrace.coordinator.group.record.OffsetCommitValue;
import io.millrace.coordinator.group.share.ShareGroupState;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;

/** A share group (KIP-932): several members read a partition, and acknowledge each record. It commits no offsets. */
public record ShareGroup(ShareGroupState state) implements Group {
    private static final String TYPE = "share";

    @Override
    public String groupId() {
        return state.groupId();
    }

    @Override
    public boolean isEmpty() {
        return state.isEmpty();
    }

    /** The delivery state outlives the members, so only a request deletes the group. */
    @Override
    public boolean isUnused() {
        return false;
    }

    @Override
    public List<GroupRecord> tombstones() {
        return List.copyOf(state.tombstones());
    }

    @Override
    public String stateName() {
        return state.stateName();
    }

    @Override
    public String typeName() {
        return TYPE;
    }

    @Override
    public String protocolTypeName() {
        return TYPE;
    }

    @Override
    public Predicate<String> subscription() {
        return state.subscribedTopics()::contains;
    }

    @Override
    public OptionalLong retentionStartMs(OffsetCommitValue offset) {
        return OptionalLong.of(offset.commitTimestampMs());
    }
}
