package io.millrace.coordinator.group.state;

import io.millrace.coordinator.group.record.GroupRecord;
import io.millrace.coordinator.group.streams.StreamsGroupState;
import java.util.List;
import java.util.function.Predicate;

/** A streams group (KIP-1071): the coordinator assigns the tasks of a Kafka Streams application. */
public record StreamsGroup(StreamsGroupState state) implements Group {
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
        return "streams";
    }

    @Override
    public Predicate<String> subscription() {
        return state.inputTopics()::contains;
    }
}
