package io.millrace.coordinator.group.record;

import io.millrace.coordinator.group.record.ConsumerGroupRecord.AssignmentEpochValue;
import io.millrace.coordinator.record.MalformedRecordException;
import io.millrace.coordinator.record.RecordFieldReader;
import io.millrace.coordinator.record.RecordFieldWriter;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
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
    record GroupEpoch(String group, @Nullable StreamsGroupEpoch value) implements StreamsGroupRecord {
        @Override
        public ByteBuffer writeKey() {
            return ConsumerGroupKey.write(GROUP_EPOCH, group);
        }

        @Override
        public @Nullable ByteBuffer writeValue() {
            return write(value, StreamsGroupEpoch::write);
        }
    }

    /** The topology of the application. */
    record Topology(String group, @Nullable StreamsTopology value) implements StreamsGroupRecord {
        @Override
        public ByteBuffer writeKey() {
            return ConsumerGroupKey.write(TOPOLOGY, group);
        }

        @Override
        public @Nullable ByteBuffer writeValue() {
            return write(value, StreamsTopology::write);
        }
    }

    /** The metadata of a member, as its heartbeats describe it. */
    record MemberMetadata(
            String group, String memberId, @Nullable StreamsMemberMetadata value) implements StreamsGroupRecord {
        @Override
        public ByteBuffer writeKey() {
            return ConsumerGroupKey.write(MEMBER_METADATA, group, memberId);
        }

        @Override
        public @Nullable ByteBuffer writeValue() {
            return write(value, StreamsMemberMetadata::write);
        }
    }

    /** The group epoch that the target assignment was computed for. Written after the members' target assignments. */
    record AssignmentEpoch(String group, @Nullable AssignmentEpochValue value) implements StreamsGroupRecord {
        @Override
        public ByteBuffer writeKey() {
            return ConsumerGroupKey.write(ASSIGNMENT_EPOCH, group);
        }

        @Override
        public @Nullable ByteBuffer writeValue() {
            return StreamsGroupRecord.write(value, AssignmentEpoch::writeEpoch);
        }

        private static void writeEpoch(AssignmentEpochValue value, RecordFieldWriter out) {
            out.int32(value.epoch());
            if (value.timestampMs() == 0) {
                out.unsignedVarint(0);
            } else {
                out.unsignedVarint(1).tagged(0, new RecordFieldWriter().int64(value.timestampMs()));
            }
        }

        private static AssignmentEpochValue read(RecordFieldReader in) {
            int epoch = in.int32();
            AtomicLong timestampMs = new AtomicLong();
            in.taggedField(0, () -> timestampMs.set(in.int64()));
            return new AssignmentEpochValue(epoch, timestampMs.get());
        }
    }

    /** The tasks that the assignor gave a member. */
    record TargetAssignment(
            String group, String memberId, @Nullable StreamsTasks value) implements StreamsGroupRecord {
        @Override
        public ByteBuffer writeKey() {
            return ConsumerGroupKey.write(TARGET_ASSIGNMENT, group, memberId);
        }

        @Override
        public @Nullable ByteBuffer writeValue() {
            return write(value, (tasks, out) -> {
                TaskLists.write(out, tasks);
                out.unsignedVarint(0);
            });
        }
    }

    /** The tasks that a member has while it moves towards its target assignment. */
    record CurrentAssignment(
            String group, String memberId, @Nullable StreamsMemberAssignment value) implements StreamsGroupRecord {
        @Override
        public ByteBuffer writeKey() {
            return ConsumerGroupKey.write(CURRENT_ASSIGNMENT, group, memberId);
        }

        @Override
        public @Nullable ByteBuffer writeValue() {
            return write(value, StreamsMemberAssignment::write);
        }
    }

    /** @param key positioned after the type, which is one of the constants above */
    static Optional<GroupRecord> read(short type, RecordFieldReader key, @Nullable ByteBuffer value) {
        String group = ConsumerGroupKey.readString(key);
        return switch (type) {
            case GROUP_EPOCH -> Optional.of(new GroupEpoch(group, read(value, StreamsGroupEpoch::read)));
            case TOPOLOGY -> Optional.of(new Topology(group, read(value, StreamsTopology::read)));
            case ASSIGNMENT_EPOCH -> Optional.of(new AssignmentEpoch(group, read(value, AssignmentEpoch::read)));
            case MEMBER_METADATA ->
                Optional.of(new MemberMetadata(
                        group, ConsumerGroupKey.readString(key), read(value, StreamsMemberMetadata::read)));
            case TARGET_ASSIGNMENT ->
                Optional.of(
                        new TargetAssignment(group, ConsumerGroupKey.readString(key), read(value, TaskLists::read)));
            case CURRENT_ASSIGNMENT ->
                Optional.of(new CurrentAssignment(
                        group, ConsumerGroupKey.readString(key), read(value, StreamsMemberAssignment::read)));
            default -> Optional.empty();
        };
    }

    private static <T> @Nullable ByteBuffer write(@Nullable T value, BiConsumer<T, RecordFieldWriter> writer) {
        if (value == null) {
            return null;
        }
        RecordFieldWriter out = new RecordFieldWriter().int16(0);
        writer.accept(value, out);
        return out.done();
    }

    private static <T> @Nullable T read(@Nullable ByteBuffer value, Function<RecordFieldReader, T> reader) {
        if (value == null) {
            return null;
        }
        RecordFieldReader in = new RecordFieldReader(value.duplicate());
        short version = in.int16();
        if (version != 0) {
            throw new MalformedRecordException("Cannot read a streams group record of version " + version
                    + ": only version 0 is supported. Was it written by a newer version?");
        }
        return reader.apply(in);
    }
}
