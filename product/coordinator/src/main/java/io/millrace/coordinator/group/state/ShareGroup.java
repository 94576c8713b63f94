package io.millrace.coordinator.group.state;

import io.millrace.coordinator.group.record.GroupRecord;
import io.millrace.coordinator.group.share.ShareGroupState;
import java.util.List;
import java.util.function.Predicate;

/** A share group (KIP-932): several members read a partition, and acknowledge each record. It commits no offsets. */
public record ShareGroup(ShareGroupState state) implements Group {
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
        return "share";
    }

    @Override
    public Predicate<String> subscription() {
        return state.subscribedTopics()::contains;
    }
}
