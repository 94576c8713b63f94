package io.millrace.coordinator.group.consumer.upgrade;

import io.millrace.coordinator.group.consumer.ClusterTopics;
import io.millrace.coordinator.group.consumer.ConsumerMember;
import io.millrace.coordinator.group.record.AssignedPartition;
import io.millrace.coordinator.group.record.MemberMetadataValue.ClassicMetadata;
import io.millrace.coordinator.record.ImmutableBytes;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.ConsumerProtocolAssignment;
import org.apache.kafka.common.message.ConsumerProtocolSubscription;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.jspecify.annotations.Nullable;

/**
 * The subscription of a consumer in the classic protocol. Consumers write it for the group leader, which assigns the
 * partitions. When the coordinator assigns them instead, it reads the subscriptions and writes the assignments.
 *
 * <p>Both formats start with their version, an int16. Newer versions only add fields at the end, so they are read as
 * the highest supported one.
 */
public record ClassicSubscription(short version, ConsumerProtocolSubscription message) {
    /** Empty if the metadata is not a valid subscription, because clients may use any format. */
    public static Optional<ClassicSubscription> read(ImmutableBytes metadata) {
        try {
            ByteBuffer bytes = ByteBuffer.wrap(metadata.bytes());
            short version = (short) Math.min(bytes.getShort(), ConsumerProtocolSubscription.HIGHEST_SUPPORTED_VERSION);
            return Optional.of(new ClassicSubscription(
                    version, new ConsumerProtocolSubscription(new ByteBufferAccessor(bytes), version)));
        } catch (RuntimeException invalid) {
            // Kafka's generated classes throw several types of exceptions, depending on which length is invalid.
            return Optional.empty();
        }
    }

    /** Reads the subscription of a member's first protocol. All of its protocols have the same topics. */
    static Optional<ClassicSubscription> read(ClassicMetadata classic) {
        return classic.protocols().stream().findFirst().flatMap(protocol -> read(protocol.metadata()));
    }

    public List<String> topics() {
        return message.topics();
    }

    @Nullable
    String rackId() {
        return message.rackId();
    }

    /** The partitions that the member still owns, without those of deleted topics. */
    Set<AssignedPartition> ownedPartitions(ClusterTopics topics) {
        Set<AssignedPartition> owned = new HashSet<>();
        message.ownedPartitions()
                .forEach(topic -> topic.partitions()
                        .forEach(index -> topics.partition(topic.topic(), index).ifPresent(owned::add)));
        return owned;
    }

    /**
     * Writes the current assignment of a classic member as a group leader would, in the version of the member's
     * subscription.
     */
    static ImmutableBytes currentAssignment(ConsumerMember member, ClusterTopics topics) {
        short version = read(Objects.requireNonNull(member.metadata().classic()))
                .map(ClassicSubscription::version)
                .orElse((short) 0);
        ConsumerProtocolAssignment message = new ConsumerProtocolAssignment();
        member.assignment().assigned().keySet().stream().sorted().forEach(partition -> {
            String name = topics.name(partition.topicId());
            if (name != null) {
                ConsumerProtocolAssignment.TopicPartition topic =
                        message.assignedPartitions().find(name);
                if (topic == null) {
                    topic = new ConsumerProtocolAssignment.TopicPartition().setTopic(name);
                    message.assignedPartitions().add(topic);
                }
                topic.partitions().add(partition.index());
            }
        });
        ByteBuffer bytes = MessageUtil.toVersionPrefixedByteBuffer(version, message);
        byte[] array = new byte[bytes.remaining()];
        bytes.get(array);
        return ImmutableBytes.of(array);
    }

    /** Reads the partitions of an assignment that a group leader has written, without those of deleted topics. */
    static Set<AssignedPartition> assignedPartitions(ImmutableBytes assignment, ClusterTopics topics) {
        Set<AssignedPartition> partitions = new HashSet<>();
        readAssignment(assignment)
                .ifPresent(message -> message.assignedPartitions()
                        .forEach(topic -> topic.partitions()
                                .forEach(index ->
                                        topics.partition(topic.topic(), index).ifPresent(partitions::add))));
        return partitions;
    }

    /** Whether the bytes are a valid assignment. No bytes are an empty assignment. */
    static boolean isValidAssignment(ImmutableBytes assignment) {
        return assignment.size() == 0 || readAssignment(assignment).isPresent();
    }

    /** Whether the assignment has user data, which only a custom assignor understands. */
    static boolean hasUserData(ImmutableBytes assignment) {
        return readAssignment(assignment)
                .map(ConsumerProtocolAssignment::userData)
                .filter(ByteBuffer::hasRemaining)
                .isPresent();
    }

    private static Optional<ConsumerProtocolAssignment> readAssignment(ImmutableBytes assignment) {
        try {
            ByteBuffer bytes = ByteBuffer.wrap(assignment.bytes());
            short version = (short) Math.min(bytes.getShort(), ConsumerProtocolAssignment.HIGHEST_SUPPORTED_VERSION);
            return Optional.of(new ConsumerProtocolAssignment(new ByteBufferAccessor(bytes), version));
        } catch (RuntimeException invalid) {
            return Optional.empty();
        }
    }
}
