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
            String group, String memberId, @Nullable ShareMemberMetadata value) implements ShareGroupRecord {
        @Override
        public ByteBuffer writeKey() {
            return ConsumerGroupKey.write(MEMBER_METADATA, group, memberId);
        }

        @Override
        public @Nullable ByteBuffer writeValue() {
            if (value == null) {
                return null;
            }
            RecordFieldWriter out = new RecordFieldWriter().int16(0).string(value.rackId(), true);
            out.string(value.clientId(), true).string(value.clientHost(), true);
            out.arraySize(value.topics().size(), true);
            value.topics().forEach(topic -> out.string(topic, true));
            return out.unsignedVarint(0).done();
        }

        private static ShareMemberMetadata read(RecordFieldReader in) {
            String rackId = in.nullableString(true);
            String clientId = in.string(true);
            String clientHost = in.string(true);
            List<String> topics = new ArrayList<>();
            for (int left = in.arraySize(true); left > 0; left--) {
                topics.add(in.string(true));
            }
            return new ShareMemberMetadata(rackId, clientId, clientHost, topics);
        }
    }

    /**
     * The group epoch, which increases whenever the group needs a new assignment.
     *
     * @param value epoch and hash of the subscribed topics
     */
    record GroupEpoch(String group, ConsumerGroupRecord.@Nullable GroupEpochValue value) implements ShareGroupRecord {
        @Override
        public ByteBuffer writeKey() {
            return ConsumerGroupKey.write(GROUP_EPOCH, group);
        }

        @Override
        public @Nullable ByteBuffer writeValue() {
            return value == null
                    ? null
                    : new RecordFieldWriter()
                            .int16(0)
                            .int32(value.epoch())
                            .int64(value.metadataHash())
                            .unsignedVarint(0)
                            .done();
        }
    }

    /** The group epoch that the target assignment was computed for. Written after the members' target assignments. */
    record AssignmentEpoch(String group, ConsumerGroupRecord.@Nullable AssignmentEpochValue value)
            implements ShareGroupRecord {
        @Override
        public ByteBuffer writeKey() {
            return ConsumerGroupKey.write(ASSIGNMENT_EPOCH, group);
        }

        @Override
        public @Nullable ByteBuffer writeValue() {
            if (value == null) {
                return null;
            }
            RecordFieldWriter out = new RecordFieldWriter().int16(0).int32(value.epoch());
            return value.timestampMs() == 0
                    ? out.unsignedVarint(0).done()
                    : out.unsignedVarint(1)
                            .tagged(0, new RecordFieldWriter().int64(value.timestampMs()))
                            .done();
        }

        private static ConsumerGroupRecord.AssignmentEpochValue read(RecordFieldReader in) {
            int epoch = in.int32();
            AtomicLong timestampMs = new AtomicLong();
            in.taggedField(0, () -> timestampMs.set(in.int64()));
            return new ConsumerGroupRecord.AssignmentEpochValue(epoch, timestampMs.get());
        }
    }

    /** The partitions that the assignor gave a member. */
    record TargetAssignment(
            String group, String memberId, @Nullable Set<AssignedPartition> value) implements ShareGroupRecord {
        @Override
        public ByteBuffer writeKey() {
            return ConsumerGroupKey.write(TARGET_ASSIGNMENT, group, memberId);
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
    }

    /** The partitions that a member reads, and its epoch. */
    record CurrentAssignment(
            String group, String memberId, @Nullable ShareMemberAssignment value) implements ShareGroupRecord {
        /** The only state: members of share groups never wait for each other. */
        private static final int STABLE = 0;

        @Override
        public ByteBuffer writeKey() {
            return ConsumerGroupKey.write(CURRENT_ASSIGNMENT, group, memberId);
        }

        @Override
        public @Nullable ByteBuffer writeValue() {
            if (value == null) {
                return null;
            }
            RecordFieldWriter out =
                    new RecordFieldWriter().int16(0).int32(value.epoch()).int32(value.previousEpoch());
            out.int8(STABLE);
            PartitionLists.write(out, value.partitions());
            return out.unsignedVarint(0).done();
        }

        private static ShareMemberAssignment read(RecordFieldReader in) {
            int epoch = in.int32();
            int previousEpoch = in.int32();
            in.skip(Byte.BYTES);
            return new ShareMemberAssignment(epoch, previousEpoch, PartitionLists.read(in));
        }
    }

    /**
     * The partitions whose delivery state belongs to the group. Kafka also lists those whose state is being initialized
     * or deleted. Here the leaders of the partitions initialize it, so the first and the last list are empty.
     */
    record StatePartitions(String group, @Nullable List<ShareStateTopic> value) implements ShareGroupRecord {
        @Override
        public ByteBuffer writeKey() {
            return ConsumerGroupKey.write(STATE_PARTITIONS, group);
        }

        @Override
        public @Nullable ByteBuffer writeValue() {
            if (value == null) {
                return null;
            }
            RecordFieldWriter out = new RecordFieldWriter().int16(0).arraySize(0, true);
            out.arraySize(value.size(), true);
            for (ShareStateTopic topic : value) {
                out.uuid(topic.id()).string(topic.name(), true);
                out.arraySize(topic.partitions().size(), true);
                topic.partitions().forEach(out::int32);
                out.unsignedVarint(0);
            }
            return out.arraySize(0, true).unsignedVarint(0).done();
        }

        private static List<ShareStateTopic> read(RecordFieldReader in) {
            List<ShareStateTopic> topics = new ArrayList<>(readTopics(in));
            topics.addAll(readTopics(in));
            return List.copyOf(topics);
        }

        private static List<ShareStateTopic> readTopics(RecordFieldReader in) {
            List<ShareStateTopic> topics = new ArrayList<>();
            for (int left = in.arraySize(true); left > 0; left--) {
                var id = in.uuid();
                String name = in.string(true);
                List<Integer> partitions = new ArrayList<>();
                for (int partitionsLeft = in.arraySize(true); partitionsLeft > 0; partitionsLeft--) {
                    partitions.add(in.int32());
                }
                in.skipTaggedFields();
                topics.add(new ShareStateTopic(id, name, partitions));
            }
            return topics;
        }
    }

    /** @param key positioned after the type, which is one of the constants above */
    static Optional<GroupRecord> read(short type, RecordFieldReader key, @Nullable ByteBuffer value) {
        String group = ConsumerGroupKey.readString(key);
        return switch (type) {
            case MEMBER_METADATA ->
                Optional.of(
                        new MemberMetadata(group, ConsumerGroupKey.readString(key), read(value, MemberMetadata::read)));
            case GROUP_EPOCH ->
                Optional.of(new GroupEpoch(
                        group, read(value, in -> new ConsumerGroupRecord.GroupEpochValue(in.int32(), in.int64()))));
            case ASSIGNMENT_EPOCH -> Optional.of(new AssignmentEpoch(group, read(value, AssignmentEpoch::read)));
            case TARGET_ASSIGNMENT ->
                Optional.of(new TargetAssignment(
                        group, ConsumerGroupKey.readString(key), read(value, PartitionLists::read)));
            case CURRENT_ASSIGNMENT ->
                Optional.of(new CurrentAssignment(
                        group, ConsumerGroupKey.readString(key), read(value, CurrentAssignment::read)));
            case STATE_PARTITIONS -> Optional.of(new StatePartitions(group, read(value, StatePartitions::read)));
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
            throw new MalformedRecordException("Cannot read a share group record of version " + version
                    + ": only version 0 is supported. Was it written by a newer version?");
        }
        return reader.apply(in);
    }
}
