package io.millrace.coordinator.group.record;

import static io.millrace.coordinator.group.record.ConsumerGroupKey.readString;

import io.millrace.coordinator.group.record.ConsumerGroupRecord.AssignmentEpochValue;
import io.millrace.coordinator.group.record.ConsumerGroupRecord.GroupEpochValue;
import io.millrace.coordinator.record.RecordFieldReader;
import io.millrace.coordinator.record.RecordFieldWriter;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A record of a share group (KIP-932). A record without a value is a tombstone. Keys are those of consumer groups with
 * other types; each value starts with its version, 0, and ends with tagged fields.
 *
 * <pre>
 *   type  Kafka's name
 *     10  ShareGroupMemberMetadata
 *     11  ShareGroupMetadata
 *     12  ShareGroupTargetAssignmentMetadata
 *     13  ShareGroupTargetAssignmentMember
 *     14  ShareGroupCurrentMemberAssignment
 *     15  ShareGroupStatePartitionMetadata
 * </pre>
 */
public sealed interface ShareGroupRecord extends GroupRecord {
    short MEMBER_METADATA = 10;
    short GROUP_EPOCH = 11;
    short ASSIGNMENT_EPOCH = 12;
    short TARGET_ASSIGNMENT = 13;
    short CURRENT_ASSIGNMENT = 14;
    short STATE_PARTITIONS = 15;

    String group();

    /** Null for a tombstone. */
    @Nullable
    Object value();

    /** The metadata of a member, as its heartbeats describe it. */
    record MemberMetadata(
            String group, String memberId, @Nullable ShareMemberMetadata value) implements ShareGroupRecord {}

    /**
     * The group epoch, which increases whenever the group needs a new assignment.
     *
     * @param value epoch and hash of the subscribed topics
     */
    record GroupEpoch(String group, @Nullable GroupEpochValue value) implements ShareGroupRecord {}

    /** The group epoch that the target assignment was computed for. Written after the members' target assignments. */
    record AssignmentEpoch(String group, @Nullable AssignmentEpochValue value) implements ShareGroupRecord {}

    /** The partitions that the assignor gave a member. */
    record TargetAssignment(
            String group, String memberId, @Nullable Set<AssignedPartition> value) implements ShareGroupRecord {}

    /** The partitions that a member reads, and its epoch. */
    record CurrentAssignment(
            String group, String memberId, @Nullable ShareMemberAssignment value) implements ShareGroupRecord {}

    /**
     * The partitions whose delivery state belongs to the group. Kafka also lists those whose state is being initialized
     * or deleted. Here the leaders of the partitions initialize it, so the first and the last list are empty.
     */
    record StatePartitions(String group, @Nullable List<ShareStateTopic> value) implements ShareGroupRecord {}

    @Override
    default ByteBuffer writeKey() {
        return switch (this) {
            case MemberMetadata record -> ConsumerGroupKey.write(MEMBER_METADATA, group(), record.memberId());
            case GroupEpoch _ -> ConsumerGroupKey.write(GROUP_EPOCH, group());
            case AssignmentEpoch _ -> ConsumerGroupKey.write(ASSIGNMENT_EPOCH, group());
            case TargetAssignment record -> ConsumerGroupKey.write(TARGET_ASSIGNMENT, group(), record.memberId());
            case CurrentAssignment record -> ConsumerGroupKey.write(CURRENT_ASSIGNMENT, group(), record.memberId());
            case StatePartitions _ -> ConsumerGroupKey.write(STATE_PARTITIONS, group());
        };
    }

    @Override
    default @Nullable ByteBuffer writeValue() {
        return switch (this) {
            case MemberMetadata record -> GroupValues.write(record.value(), ShareMemberMetadata::write);
            case GroupEpoch record -> GroupValues.write(record.value(), ShareGroupRecord::writeEpoch);
            case AssignmentEpoch record -> GroupValues.write(record.value(), AssignmentEpochValue::write);
            case TargetAssignment record -> GroupValues.write(record.value(), PartitionLists::writeTarget);
            case CurrentAssignment record -> GroupValues.write(record.value(), ShareMemberAssignment::write);
            case StatePartitions record -> GroupValues.write(record.value(), ShareStateTopic::writeAll);
        };
    }

    /** Unlike in consumer groups, the hash is not a tagged field. */
    private static void writeEpoch(GroupEpochValue value, RecordFieldWriter out) {
        out.int32(value.epoch()).int64(value.metadataHash()).unsignedVarint(0);
    }

    /** @param key positioned after the type, which is one of the constants above */
    static Optional<GroupRecord> read(short type, RecordFieldReader key, @Nullable ByteBuffer value) {
        String group = readString(key);
        GroupRecord record = switch (type) {
            case MEMBER_METADATA -> new MemberMetadata(group, readString(key), read(value, ShareMemberMetadata::read));
            case GROUP_EPOCH -> new GroupEpoch(group, read(value, in -> new GroupEpochValue(in.int32(), in.int64())));
            case ASSIGNMENT_EPOCH -> new AssignmentEpoch(group, read(value, AssignmentEpochValue::read));
            case TARGET_ASSIGNMENT -> new TargetAssignment(group, readString(key), read(value, PartitionLists::read));
            case CURRENT_ASSIGNMENT ->
                new CurrentAssignment(group, readString(key), read(value, ShareMemberAssignment::read));
            case STATE_PARTITIONS -> new StatePartitions(group, read(value, ShareStateTopic::readAll));
            default -> null;
        };
        return Optional.ofNullable(record);
    }

    private static <T> @Nullable T read(@Nullable ByteBuffer value, Function<RecordFieldReader, T> fields) {
        return GroupValues.read("share group", value, fields);
    }
}
