package io.millrace.coordinator.group.state;

import io.millrace.coordinator.group.consumer.ConsumerGroupState;
import io.millrace.coordinator.group.record.GroupRecord;
import java.util.List;
import java.util.function.Predicate;

/** A consumer group (KIP-848): the coordinator assigns the partitions, and the members learn of them by heartbeats. */
public record ConsumerGroup(ConsumerGroupState state) implements Group {
    @Override
    public String groupId() {
        return state.groupId();
    }

    @Override
    public boolean isEmpty() {
        return state.isEmpty();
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
        return "consumer";
    }

    @Override
    public Predicate<String> subscription() {
        return state.subscribedTopics()::contains;
    }
}
