package io.millrace.coordinator.group.record;

import io.millrace.coordinator.record.MalformedRecordException;
import io.millrace.coordinator.record.RecordFieldReader;
import io.millrace.coordinator.record.RecordFieldWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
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
    record GroupEpoch(String group, @Nullable GroupEpochValue value) implements ConsumerGroupRecord {
        @Override
        public ByteBuffer writeKey() {
            return ConsumerGroupKey.write(ConsumerGroupKey.GROUP_EPOCH, group);
        }

        @Override
        public @Nullable ByteBuffer writeValue() {
            return value == null ? null : value.write();
        }
    }

    /** The metadata of a member, as its heartbeats describe it. */
    record MemberMetadata(
            String group, String memberId, @Nullable MemberMetadataValue value) implements ConsumerGroupRecord {
        @Override
        public ByteBuffer writeKey() {
            return ConsumerGroupKey.write(ConsumerGroupKey.MEMBER_METADATA, group, memberId);
        }

        @Override
        public @Nullable ByteBuffer writeValue() {
            return value == null ? null : value.write();
        }
    }

    /** The group epoch that the target assignment was computed for. Written after the members' target assignments. */
    record AssignmentEpoch(String group, @Nullable AssignmentEpochValue value) implements ConsumerGroupRecord {
        @Override
        public ByteBuffer writeKey() {
            return ConsumerGroupKey.write(ConsumerGroupKey.ASSIGNMENT_EPOCH, group);
        }

        @Override
        public @Nullable ByteBuffer writeValue() {
            return value == null ? null : value.write();
        }
    }

    /** The partitions that the assignor gave a member. */
    record TargetAssignment(
            String group, String memberId, @Nullable Set<AssignedPartition> value) implements ConsumerGroupRecord {
        @Override
        public ByteBuffer writeKey() {
            return ConsumerGroupKey.write(ConsumerGroupKey.TARGET_ASSIGNMENT, group, memberId);
        }

        @Override
        public @Nullable ByteBuffer writeValue() {
            if (value == null) {
                return null;
            }
            RecordFieldWriter out = new RecordFieldWriter().int16(0);
            PartitionLists.write(out, value);
            return out.unsignedVarint(0).done();
        }

        private static Set<AssignedPartition> read(RecordFieldReader in) {
            Set<AssignedPartition> partitions = PartitionLists.read(in);
            in.skipTaggedFields();
            return partitions;
        }
    }

    /** The partitions that a member owns while it moves towards its target assignment. */
    record CurrentAssignment(
            String group, String memberId, @Nullable CurrentAssignmentValue value) implements ConsumerGroupRecord {
        @Override
        public ByteBuffer writeKey() {
            return ConsumerGroupKey.write(ConsumerGroupKey.CURRENT_ASSIGNMENT, group, memberId);
        }

        @Override
        public @Nullable ByteBuffer writeValue() {
            return value == null ? null : value.write();
        }
    }

    /** The topics that match a regular expression to which at least one member subscribes. */
    record RegularExpression(
            String group, String regex, @Nullable ResolvedRegex value) implements ConsumerGroupRecord {
        @Override
        public ByteBuffer writeKey() {
            return ConsumerGroupKey.write(ConsumerGroupKey.REGULAR_EXPRESSION, group, regex);
        }

        @Override
        public @Nullable ByteBuffer writeValue() {
            return value == null ? null : value.write();
        }
    }

    /** @param metadataHash hash of the subscribed topics, to detect that they have changed; tagged field 0, int64 */
    record GroupEpochValue(int epoch, long metadataHash) {
        private ByteBuffer write() {
            RecordFieldWriter out = new RecordFieldWriter().int16(0).int32(epoch);
            return writeTag(out, metadataHash).done();
        }

        private static GroupEpochValue read(RecordFieldReader in) {
            return new GroupEpochValue(in.int32(), readTag(in));
        }
    }

    /** @param timestampMs time of the assignment, ms since the epoch; tagged field 0, int64 */
    record AssignmentEpochValue(int epoch, long timestampMs) {
        private ByteBuffer write() {
            RecordFieldWriter out = new RecordFieldWriter().int16(0).int32(epoch);
            return writeTag(out, timestampMs).done();
        }

        private static AssignmentEpochValue read(RecordFieldReader in) {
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

        private ByteBuffer write() {
            RecordFieldWriter out = new RecordFieldWriter().int16(0).arraySize(topics.size(), true);
            topics.forEach(topic -> out.string(topic, true));
            return out.int64(metadataVersion)
                    .int64(timestampMs)
                    .unsignedVarint(0)
                    .done();
        }

        private static ResolvedRegex read(RecordFieldReader in) {
            List<String> topics = new ArrayList<>();
            for (int left = in.arraySize(true); left > 0; left--) {
                topics.add(in.string(true));
            }
            ResolvedRegex value = new ResolvedRegex(topics, in.int64(), in.int64());
            in.skipTaggedFields();
            return value;
        }
    }

    /** Writes tagged field 0, the only one of the epoch values. It is omitted when it is 0. */
    private static RecordFieldWriter writeTag(RecordFieldWriter out, long value) {
        return value == 0
                ? out.unsignedVarint(0)
                : out.unsignedVarint(1).tagged(0, new RecordFieldWriter().int64(value));
    }

    private static long readTag(RecordFieldReader in) {
        AtomicLong value = new AtomicLong();
        in.taggedField(0, () -> value.set(in.int64()));
        return value.get();
    }

    /**
     * Reads a record of a consumer group. Empty if the type is not one of {@link ConsumerGroupKey}.
     *
     * @param key positioned after the type
     */
    static Optional<GroupRecord> read(short type, RecordFieldReader key, @Nullable ByteBuffer value) {
        return switch (type) {
            case ConsumerGroupKey.GROUP_EPOCH ->
                Optional.of(new GroupEpoch(ConsumerGroupKey.readString(key), read(value, GroupEpochValue::read)));
            case ConsumerGroupKey.MEMBER_METADATA ->
                Optional.of(new MemberMetadata(
                        ConsumerGroupKey.readString(key),
                        ConsumerGroupKey.readString(key),
                        read(value, MemberMetadataValue::read)));
            case ConsumerGroupKey.ASSIGNMENT_EPOCH ->
                Optional.of(
                        new AssignmentEpoch(ConsumerGroupKey.readString(key), read(value, AssignmentEpochValue::read)));
            case ConsumerGroupKey.TARGET_ASSIGNMENT ->
                Optional.of(new TargetAssignment(
                        ConsumerGroupKey.readString(key),
                        ConsumerGroupKey.readString(key),
                        read(value, TargetAssignment::read)));
            case ConsumerGroupKey.CURRENT_ASSIGNMENT ->
                Optional.of(new CurrentAssignment(
                        ConsumerGroupKey.readString(key),
                        ConsumerGroupKey.readString(key),
                        read(value, CurrentAssignmentValue::read)));
            case ConsumerGroupKey.REGULAR_EXPRESSION ->
                Optional.of(new RegularExpression(
                        ConsumerGroupKey.readString(key),
                        ConsumerGroupKey.readString(key),
                        read(value, ResolvedRegex::read)));
            default -> Optional.empty();
        };
    }

    private static <T> @Nullable T read(@Nullable ByteBuffer value, Function<RecordFieldReader, T> reader) {
        if (value == null) {
            return null;
        }
        RecordFieldReader in = new RecordFieldReader(value.duplicate());
        short version = in.int16();
        if (version != 0) {
            throw new MalformedRecordException("Cannot read a consumer group record of version " + version
                    + ": only version 0 is supported. Was it written by a newer version?");
        }
        return reader.apply(in);
    }
}
