package io.millrace.coordinator.group.state;

import io.millrace.coordinator.group.record.GroupRecord;
import io.millrace.coordinator.group.record.OffsetCommitValue;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * The members of a group and their state, without its committed offsets. Immutable.
 *
 * <p>Each group type is one implementation. Classes that treat the types differently switch over this interface, so the
 * compiler finds all of them when a type is added.
 */
public sealed interface Group permits ClassicGroup, ConsumerGroup, ShareGroup, StreamsGroup {
    String groupId();

    /** Whether the group has no members. */
    boolean isEmpty();

    /** Whether the group has no members and expects none to return. Such a group is deleted when it has no offsets. */
    default boolean isUnused() {
        return isEmpty();
    }

    /** The tombstones that delete the group from the log. They do not delete its offsets. */
    List<GroupRecord> tombstones();

    /** Kafka's name of the group state, as in DescribeGroups and ListGroups. */
    String stateName();

    /** Kafka's name of the group type, as in ListGroups. */
    String typeName();

    /** The protocol type in ListGroups; empty for a group that only commits offsets. */
    default String protocolTypeName() {
        return typeName();
    }

    /**
     * Tells whether the members subscribe to a topic. Their offsets of that topic must not be deleted. If the
     * subscription is unknown, as with a custom subscription format, it includes all topics.
     */
    Predicate<String> subscription();

    /**
     * When the retention time of a committed offset started, ms since the epoch. Empty while the group keeps all of its
     * offsets.
     */
    default OptionalLong retentionStartMs(OffsetCommitValue offset) {
        return OptionalLong.of(offset.commitTimestampMs());
    }
}
