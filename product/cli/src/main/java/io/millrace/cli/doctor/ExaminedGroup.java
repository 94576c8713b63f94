package io.millrace.cli.doctor;

import static io.millrace.cli.command.AdminCommand.await;

import io.millrace.cli.command.CliException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.admin.StreamsGroupMemberDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;

/**
 * The state and the members of a consumer, share or streams group.
 *
 * @param isStandalone whether its consumers assign partitions themselves and commit without joining, as those of Flink do
 */
record ExaminedGroup(String id, GroupType type, GroupState state, List<Member> members, boolean isStandalone) {
    record Member(String clientId, String host, Set<TopicPartition> partitions) {}

    static ExaminedGroup read(Admin admin, String id) {
        GroupType type = await(admin.listGroups().valid()).stream()
                .filter(each -> each.groupId().equals(id))
                .findFirst()
                .orElseThrow(() -> CliException.groupNotFound(id))
                .type()
                .orElse(GroupType.CLASSIC);
        List<String> ids = List.of(id);
        if (type == GroupType.STREAMS) {
            var group = await(admin.describeStreamsGroups(ids).describedGroups().get(id));
            var members = group.members().stream()
                    .map(each -> new Member(each.clientId(), each.clientHost(), inputs(group, each)));
            return new ExaminedGroup(id, type, group.groupState(), members.toList(), false);
        }
        if (type == GroupType.SHARE) {
            var group = await(admin.describeShareGroups(ids).describedGroups().get(id));
            var members = group.members().stream()
                    .map(each -> new Member(
                            each.clientId(), each.host(), each.assignment().topicPartitions()));
            return new ExaminedGroup(id, type, group.groupState(), members.toList(), false);
        }
        var group = await(admin.describeConsumerGroups(ids).describedGroups().get(id));
        var members = group.members().stream()
                .map(each -> new Member(
                        each.clientId(), each.host(), each.assignment().topicPartitions()));
        return new ExaminedGroup(id, type, group.groupState(), members.toList(), group.isSimpleConsumerGroup());
    }

    /** Returns the input partitions of a member's active tasks. */
    private static Set<TopicPartition> inputs(StreamsGroupDescription group, StreamsGroupMemberDescription member) {
        Set<TopicPartition> inputs = new HashSet<>();
        for (var tasks : member.assignment().activeTasks()) {
            group.subtopologies().stream()
                    .filter(each -> each.subtopologyId().equals(tasks.subtopologyId()))
                    .flatMap(each -> Stream.concat(
                            each.sourceTopics().stream(), each.repartitionSourceTopics().keySet().stream()))
                    .forEach(
                            topic -> tasks.partitions().forEach(index -> inputs.add(new TopicPartition(topic, index))));
        }
        return inputs;
    }

    /** A little more than the default commit interval: 30 s in Kafka Streams, 5 s in a consumer. */
    int secondsUntilCommit() {
        return type == GroupType.STREAMS ? 35 : 7;
    }

    /** Reads the committed offsets, or the start offsets of a share group. */
    Map<TopicPartition, Long> offsets(Admin admin) {
        if (type == GroupType.SHARE) {
            var listed = admin.listShareGroupOffsets(Map.of(id, new ListShareGroupOffsetsSpec()));
            return present(await(listed.partitionsToOffsetInfo(id)), SharePartitionOffsetInfo::startOffset);
        }
        return present(
                await(admin.listConsumerGroupOffsets(id).partitionsToOffsetAndMetadata()), OffsetAndMetadata::offset);
    }

    private static <T> Map<TopicPartition, Long> present(Map<TopicPartition, T> listed, Function<T, Long> offset) {
        return listed.entrySet().stream()
                .filter(entry -> entry.getValue() != null)
                .collect(Collectors.toMap(Map.Entry::getKey, entry -> offset.apply(entry.getValue())));
    }
}
