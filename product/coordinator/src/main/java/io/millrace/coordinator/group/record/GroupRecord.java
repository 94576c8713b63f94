package io.millrace.coordinator.group.record;

import io.millrace.coordinator.record.MalformedRecordException;
import io.millrace.coordinator.record.RecordFieldReader;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A record of {@code __consumer_offsets}. A record without a value is a tombstone.
 *
 * <p>The records of a new group type are a sealed interface of their own, permitted here and read by {@link #read}.
 */
public sealed interface GroupRecord
        permits GroupRecord.CommittedOffset,
                GroupRecord.GroupMetadata,
                ConsumerGroupRecord,
                ShareGroupRecord,
                StreamsGroupRecord {
    /** A committed offset of any group. */
    record CommittedOffset(OffsetCommitKey key, @Nullable OffsetCommitValue value) implements GroupRecord {
        @Override
        public ByteBuffer writeKey() {
            return key.write();
        }

        @Override
        public @Nullable ByteBuffer writeValue() {
            return value == null ? null : value.write();
        }
    }

    /** The state of a classic group in one generation. */
    record GroupMetadata(GroupMetadataKey key, @Nullable GroupMetadataValue value) implements GroupRecord {
        @Override
        public ByteBuffer writeKey() {
            return key.write();
        }

        @Override
        public @Nullable ByteBuffer writeValue() {
            return value == null ? null : value.write();
        }
    }

    ByteBuffer writeKey();

    @Nullable
    ByteBuffer writeValue();

    /** Reads the type of a record, which Kafka calls the version of its key. */
    static short type(ByteBuffer key) {
        return new RecordFieldReader(key.duplicate()).int16();
    }

    /**
     * Reads a record. Empty if its type is not supported.
     *
     * @throws MalformedRecordException if the key or the value is truncated, has an invalid length or a version that is
     *     not supported
     */
    static Optional<GroupRecord> read(ByteBuffer key, @Nullable ByteBuffer value) {
        RecordFieldReader in = new RecordFieldReader(key.duplicate());
        short type = in.int16();
        return switch (type) {
            case OffsetCommitKey.LEGACY_VERSION, OffsetCommitKey.VERSION ->
                Optional.of(new CommittedOffset(
                        OffsetCommitKey.read(in), value == null ? null : OffsetCommitValue.read(value.duplicate())));
            case GroupMetadataKey.VERSION ->
                Optional.of(new GroupMetadata(
                        GroupMetadataKey.read(in), value == null ? null : GroupMetadataValue.read(value.duplicate())));
            case ShareGroupRecord.MEMBER_METADATA,
                    ShareGroupRecord.GROUP_EPOCH,
                    ShareGroupRecord.ASSIGNMENT_EPOCH,
                    ShareGroupRecord.TARGET_ASSIGNMENT,
                    ShareGroupRecord.CURRENT_ASSIGNMENT,
                    ShareGroupRecord.STATE_PARTITIONS -> ShareGroupRecord.read(type, in, value);
            case StreamsGroupRecord.GROUP_EPOCH,
                    StreamsGroupRecord.MEMBER_METADATA,
                    StreamsGroupRecord.ASSIGNMENT_EPOCH,
                    StreamsGroupRecord.TARGET_ASSIGNMENT,
                    StreamsGroupRecord.CURRENT_ASSIGNMENT,
                    StreamsGroupRecord.TOPOLOGY -> StreamsGroupRecord.read(type, in, value);
            default -> ConsumerGroupRecord.read(type, in, value);
        };
    }
}
