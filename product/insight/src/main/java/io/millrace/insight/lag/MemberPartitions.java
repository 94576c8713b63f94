package io.millrace.insight.lag;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerProtocolAssignment;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroupMember;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData.TopicInfo;
import org.apache.kafka.common.protocol.ByteBufferAccessor;

/** Finds the partitions of a described member, for each type of group. */
public final class MemberPartitions {
    private MemberPartitions() {}

    /** Reads a version (int16) and a ConsumerProtocolAssignment. Empty if the member is not a consumer, or has another format. */
    public static Stream<TopicPartition> of(DescribedGroupMember member) {
        ByteBuffer buffer = ByteBuffer.wrap(member.memberAssignment());
        short version = buffer.remaining() < Short.BYTES ? -1 : buffer.getShort();
        if (version < 0) {
            return Stream.empty();
        }
        try {
            short known = (short) Math.min(version, ConsumerProtocolAssignment.HIGHEST_SUPPORTED_VERSION);
            return new ConsumerProtocolAssignment(new ByteBufferAccessor(buffer), known)
                    .assignedPartitions().stream().flatMap(topic -> partitions(topic.topic(), topic.partitions()));
        } catch (RuntimeException otherFormat) {
            return Stream.empty(); // the group's clients define the format
        }
    }

    public static Stream<TopicPartition> of(ConsumerGroupDescribeResponseData.Member member) {
        return member.assignment().topicPartitions().stream()
                .flatMap(topic -> partitions(topic.topicName(), topic.partitions()));
    }

    public static Stream<TopicPartition> of(ShareGroupDescribeResponseData.Member member) {
        return member.assignment().topicPartitions().stream()
                .flatMap(topic -> partitions(topic.topicName(), topic.partitions()));
    }

    /** Returns the input partitions of the active tasks. A task can have a number that one of its topics has no partition for. */
    public static Stream<TopicPartition> of(
            StreamsGroupDescribeResponseData.DescribedGroup group, StreamsGroupDescribeResponseData.Member member) {
        if (group.topology() == null || group.topology().subtopologies() == null) {
            return Stream.empty();
        }
        return member.assignment().activeTasks().stream()
                .flatMap(tasks -> group.topology().subtopologies().stream()
                        .filter(subtopology -> subtopology.subtopologyId().equals(tasks.subtopologyId()))
                        .flatMap(MemberPartitions::inputs)
                        .flatMap(topic -> partitions(topic, tasks.partitions())));
    }

    private static Stream<String> inputs(Subtopology subtopology) {
        return Stream.concat(
                subtopology.sourceTopics().stream(),
                subtopology.repartitionSourceTopics().stream().map(TopicInfo::name));
    }

    private static Stream<TopicPartition> partitions(String topic, List<Integer> indexes) {
        return indexes.stream().filter(index -> index >= 0).sorted().map(index -> new TopicPartition(topic, index));
    }
}
