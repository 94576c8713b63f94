package io.millrace.coordinator.group.record;

import static io.millrace.coordinator.group.record.ConsumerGroupKey.readString;

import io.millrace.coordinator.record.RecordFieldReader;
import io.millrace.coordinator.record.RecordFieldWriter;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A record of a consumer group (KIP-848). A record without a value is a tombstone. Each value starts with its version,
 * 0, and ends with tagged fields.
 */
public sealed interface ConsumerGroupRecord extends GroupRecord {
    String group();

    /** Null for a tombstone. */
    @Nullable
    Object value();

    /** The group epoch, which increases whenever the group needs a new assignment. */
    record GroupEpoch(String group, @Nullable GroupEpochValue value) implements ConsumerGroupRecord {}

    /** The metadata of a member, as its heartbeats describe it. */
    record MemberMetadata(
            String group, String memberId, @Nullable MemberMetadataValue value) implements ConsumerGroupRecord {}

    /** The group epoch that the target assignment was computed for. Written after the members' target assignments. */
    record AssignmentEpoch(String group, @Nullable AssignmentEpochValue value) implements ConsumerGroupRecord {}

    /** The partitions that the assignor gave a member. */
    record TargetAssignment(
            String group, String memberId, @Nullable Set<AssignedPartition> value) implements ConsumerGroupRecord {}

    /** The partitions that a member owns while it moves towards its target assignment. */
    record CurrentAssignment(
            String group, String memberId, @Nullable CurrentAssignmentValue value) implements ConsumerGroupRecord {}

    /** The topics that match a regular expression to which at least one member subscribes. */
    record RegularExpression(
            String group, String regex, @Nullable ResolvedRegex value) implements ConsumerGroupRecord {}

    /** @param metadataHash hash of the subscribed topics, to detect that they have changed; tagged field 0, int64 */
    record GroupEpochValue(int epoch, long metadataHash) {
        private void write(RecordFieldWriter out) {
            writeTag(out.int32(epoch), metadataHash);
        }

        private static GroupEpochValue read(RecordFieldReader in) {
            return new GroupEpochValue(in.int32(), readTag(in));
        }
    }

    /** @param timestampMs time of the assignment, ms since the epoch; tagged field 0, int64 */
    record AssignmentEpochValue(int epoch, long timestampMs) {
        void write(RecordFieldWriter out) {
            writeTag(out.int32(epoch), timestampMs);
        }

        static AssignmentEpochValue read(RecordFieldReader in) {
            return new AssignmentEpochValue(in.int32(), readTag(in));
        }
    }

    /**
     * The topics that matched a regular expression when it was last resolved.
     *
     * @param topics topic names, sorted
     * @param metadataVersion version of the cluster metadata that the expression was resolved against
     * @param timestampMs time of the resolution, ms since the epoch
     */
    record ResolvedRegex(List<String> topics, long metadataVersion, long timestampMs) {
        public ResolvedRegex {
            topics = List.copyOf(topics);
        }

        private void write(RecordFieldWriter out) {
            out.strings(topics).int64(metadataVersion).int64(timestampMs).unsignedVarint(0);
        }

        private static ResolvedRegex read(RecordFieldReader in) {
            ResolvedRegex value = new ResolvedRegex(in.strings(), in.int64(), in.int64());
            in.skipTaggedFields();
            return value;
        }
    }

    /** Writes tagged field 0, the only one of the epoch values. It is omitted when it is 0. */
    private static void writeTag(RecordFieldWriter out, long value) {
        if (value == 0) {
            out.unsignedVarint(0);
        } else {
            out.unsignedVarint(1).tagged(0, new RecordFieldWriter().int64(value));
        }
    }

    private static long readTag(RecordFieldReader in) {
        AtomicLong value = new AtomicLong();
        in.taggedField(0, () -> value.set(in.int64()));
        return value.get();
    }

    @Override
    default ByteBuffer writeKey() {
        return switch (this) {
            case GroupEpoch _ -> ConsumerGroupKey.write(ConsumerGroupKey.GROUP_EPOCH, group());
            case MemberMetadata record ->
                ConsumerGroupKey.write(ConsumerGroupKey.MEMBER_METADATA, group(), record.memberId());
            case AssignmentEpoch _ -> ConsumerGroupKey.write(ConsumerGroupKey.ASSIGNMENT_EPOCH, group());
            case TargetAssignment record ->
                ConsumerGroupKey.write(ConsumerGroupKey.TARGET_ASSIGNMENT, group(), record.memberId());
            case CurrentAssignment record ->
                ConsumerGroupKey.write(ConsumerGroupKey.CURRENT_ASSIGNMENT, group(), record.memberId());
            case RegularExpression record ->
                ConsumerGroupKey.write(ConsumerGroupKey.REGULAR_EXPRESSION, group(), record.regex());
        };
    }

    @Override
    default @Nullable ByteBuffer writeValue() {
        return switch (this) {
            case GroupEpoch record -> GroupValues.write(record.value(), GroupEpochValue::write);
            case MemberMetadata record -> GroupValues.write(record.value(), MemberMetadataValue::write);
            case AssignmentEpoch record -> GroupValues.write(record.value(), AssignmentEpochValue::write);
            case TargetAssignment record -> GroupValues.write(record.value(), PartitionLists::writeTarget);
            case CurrentAssignment record -> GroupValues.write(record.value(), CurrentAssignmentValue::write);
            case RegularExpression record -> GroupValues.write(record.value(), ResolvedRegex::write);
        };
    }

    /**
     * Reads a record of a consumer group. Empty if the type is not one of {@link ConsumerGroupKey}.
     *
     * @param key positioned after the type
     */
    static Optional<GroupRecord> read(short type, RecordFieldReader key, @Nullable ByteBuffer value) {
        GroupRecord record = switch (type) {
            case ConsumerGroupKey.GROUP_EPOCH -> new GroupEpoch(readString(key), read(value, GroupEpochValue::read));
            case ConsumerGroupKey.MEMBER_METADATA ->
                new MemberMetadata(readString(key), readString(key), read(value, MemberMetadataValue::read));
            case ConsumerGroupKey.ASSIGNMENT_EPOCH ->
                new AssignmentEpoch(readString(key), read(value, AssignmentEpochValue::read));
            case ConsumerGroupKey.TARGET_ASSIGNMENT ->
                new TargetAssignment(readString(key), readString(key), read(value, PartitionLists::readTarget));
            case ConsumerGroupKey.CURRENT_ASSIGNMENT ->
                new CurrentAssignment(readString(key), readString(key), read(value, CurrentAssignmentValue::read));
            case ConsumerGroupKey.REGULAR_EXPRESSION ->
                new RegularExpression(readString(key), readString(key), read(value, ResolvedRegex::read));
            default -> null;
        };
        return Optional.ofNullable(record);
    }

    private static <T> @Nullable T read(@Nullable ByteBuffer value, Function<RecordFieldReader, T> fields) {
        return GroupValues.read("consumer group", value, fields);
    }
}
