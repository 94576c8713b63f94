package io.millrace.coordinator.group.record;

import static io.millrace.coordinator.group.record.ConsumerGroupKey.readString;

import io.millrace.coordinator.group.record.ConsumerGroupRecord.AssignmentEpochValue;
import io.millrace.coordinator.record.RecordFieldReader;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A record of a streams group (KIP-1071). A record without a value is a tombstone. Keys are those of consumer groups
 * with other types; each value starts with its version, 0, and ends with tagged fields.
 *
 * <pre>
 *   type  Kafka's name
 *     17  StreamsGroupMetadata
 *     19  StreamsGroupMemberMetadata
 *     20  StreamsGroupTargetAssignmentMetadata
 *     21  StreamsGroupTargetAssignmentMember
 *     22  StreamsGroupCurrentMemberAssignment
 *     23  StreamsGroupTopology
 * </pre>
 */
public sealed interface StreamsGroupRecord extends GroupRecord {
    short GROUP_EPOCH = 17;
    short MEMBER_METADATA = 19;
    short ASSIGNMENT_EPOCH = 20;
    short TARGET_ASSIGNMENT = 21;
    short CURRENT_ASSIGNMENT = 22;
    short TOPOLOGY = 23;

    String group();

    /** Null for a tombstone. */
    @Nullable
    Object value();

    /** The group epoch, which increases whenever the group needs a new assignment. */
    record GroupEpoch(String group, @Nullable StreamsGroupEpoch value) implements StreamsGroupRecord {}

    /** The topology of the application. */
    record Topology(String group, @Nullable StreamsTopology value) implements StreamsGroupRecord {}

    /** The metadata of a member, as its heartbeats describe it. */
    record MemberMetadata(
            String group, String memberId, @Nullable StreamsMemberMetadata value) implements StreamsGroupRecord {}

    /** The group epoch that the target assignment was computed for. Written after the members' target assignments. */
    record AssignmentEpoch(String group, @Nullable AssignmentEpochValue value) implements StreamsGroupRecord {}

    /** The tasks that the assignor gave a member. */
    record TargetAssignment(
            String group, String memberId, @Nullable StreamsTasks value) implements StreamsGroupRecord {}

    /** The tasks that a member has while it moves towards its target assignment. */
    record CurrentAssignment(
            String group, String memberId, @Nullable StreamsMemberAssignment value) implements StreamsGroupRecord {}

    @Override
    default ByteBuffer writeKey() {
        return switch (this) {
            case GroupEpoch _ -> ConsumerGroupKey.write(GROUP_EPOCH, group());
            case Topology _ -> ConsumerGroupKey.write(TOPOLOGY, group());
            case MemberMetadata record -> ConsumerGroupKey.write(MEMBER_METADATA, group(), record.memberId());
            case AssignmentEpoch _ -> ConsumerGroupKey.write(ASSIGNMENT_EPOCH, group());
            case TargetAssignment record -> ConsumerGroupKey.write(TARGET_ASSIGNMENT, group(), record.memberId());
            case CurrentAssignment record -> ConsumerGroupKey.write(CURRENT_ASSIGNMENT, group(), record.memberId());
        };
    }

    @Override
    default @Nullable ByteBuffer writeValue() {
        return switch (this) {
            case GroupEpoch record -> GroupValues.write(record.value(), StreamsGroupEpoch::write);
            case Topology record -> GroupValues.write(record.value(), StreamsTopology::write);
            case MemberMetadata record -> GroupValues.write(record.value(), StreamsMemberMetadata::write);
            case AssignmentEpoch record -> GroupValues.write(record.value(), AssignmentEpochValue::write);
            case TargetAssignment record -> GroupValues.write(record.value(), TaskLists::writeTarget);
            case CurrentAssignment record -> GroupValues.write(record.value(), StreamsMemberAssignment::write);
        };
    }

    /** @param key positioned after the type, which is one of the constants above */
    static Optional<GroupRecord> read(short type, RecordFieldReader key, @Nullable ByteBuffer value) {
        String group = readString(key);
        GroupRecord record = switch (type) {
            case GROUP_EPOCH -> new GroupEpoch(group, read(value, StreamsGroupEpoch::read));
            case TOPOLOGY -> new Topology(group, read(value, StreamsTopology::read));
            case MEMBER_METADATA ->
                new MemberMetadata(group, readString(key), read(value, StreamsMemberMetadata::read));
            case ASSIGNMENT_EPOCH -> new AssignmentEpoch(group, read(value, AssignmentEpochValue::read));
            case TARGET_ASSIGNMENT -> new TargetAssignment(group, readString(key), read(value, TaskLists::read));
            case CURRENT_ASSIGNMENT ->
                new CurrentAssignment(group, readString(key), read(value, StreamsMemberAssignment::read));
            default -> null;
        };
        return Optional.ofNullable(record);
    }

    private static <T> @Nullable T read(@Nullable ByteBuffer value, Function<RecordFieldReader, T> fields) {
        return GroupValues.read("streams group", value, fields);
    }
}
