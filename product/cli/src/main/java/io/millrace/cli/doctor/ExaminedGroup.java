package io.millrace.cli.doctor;

import static io.millrace.cli.command.AdminCommand.await;

import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.client.OffsetReader;
import io.millrace.insight.verdict.GroupFacts;
import io.millrace.insight.verdict.GroupFacts.GroupMember;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.admin.StreamsGroupMemberDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;

/** Reads the members and offsets of a consumer, share or streams group. */
record ExaminedGroup(String id, GroupFacts facts) {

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
                    .map(each -> member(each.memberId(), each.clientId(), each.clientHost(), inputs(group, each)));
            return new ExaminedGroup(id, new GroupFacts(type, group.groupState(), members.toList(), false));
        }
        if (type == GroupType.SHARE) {
            var group = await(admin.describeShareGroups(ids).describedGroups().get(id));
            var members = group.members().stream()
                    .map(each -> member(
                            each.consumerId(),
                            each.clientId(),
                            each.host(),
                            each.assignment().topicPartitions()));
            return new ExaminedGroup(id, new GroupFacts(type, group.groupState(), members.toList(), false));
        }
        var group = AdminCommand.describeConsumerGroup(admin, id);
        var members = group.members().stream()
                .map(each -> member(
                        each.consumerId(),
                        each.clientId(),
                        each.host(),
                        each.assignment().topicPartitions()));
        return new ExaminedGroup(
                id, new GroupFacts(type, group.groupState(), members.toList(), group.isSimpleConsumerGroup()));
    }

    private static GroupMember member(String id, String client, String host, Set<TopicPartition> partitions) {
        return new GroupMember(id, client, host, partitions, partitions.isEmpty());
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
        return facts.type() == GroupType.STREAMS ? 35 : 7;
    }

    /** Reads the committed offsets, or the start offsets of a share group. */
    Map<TopicPartition, Long> offsets(Admin admin) {
        var reader = new OffsetReader(admin);
        return facts.type() == GroupType.SHARE
                ? present(reader.shareStates(id), SharePartitionOffsetInfo::startOffset)
                : present(reader.committed(id), OffsetAndMetadata::offset);
    }

    private static <T> Map<TopicPartition, Long> present(Map<TopicPartition, T> listed, Function<T, Long> offset) {
        return listed.entrySet().stream()
                .filter(entry -> entry.getValue() != null)
                .collect(Collectors.toMap(Map.Entry::getKey, entry -> offset.apply(entry.getValue())));
    }
}
