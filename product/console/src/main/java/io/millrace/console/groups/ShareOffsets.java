package io.millrace.console.groups;

import io.millrace.broker.lag.ConsumerLag.PartitionLag;
import io.millrace.console.view.ConsoleException;
import io.millrace.console.view.ConsoleView;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.protocol.ShareCountsField;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the state of a share group's records, and sets its start offsets. The caller has required the permission on the group. */
record ShareOffsets(ConsoleView view, String group) {
    private static final Logger LOG = LoggerFactory.getLogger(ShareOffsets.class);
    private static final short DESCRIBE_VERSION = 1;
    private static final short ALTER_VERSION = 0;

    /** Asks the leaders, because only they know the locks. The partitions of a leader that does not answer are missing. */
    Map<TopicPartition, ShareCountsField> counts(List<PartitionLag> lags) {
        Map<String, TopicImage> topics =
                view.topics().stream().collect(Collectors.toMap(TopicImage::name, topic -> topic));
        Map<Integer, Map<String, List<Integer>>> byLeader = new HashMap<>();
        for (PartitionLag lag : lags) {
            TopicPartition id = lag.partition();
            ConsoleView.partition(topics.get(id.topic()), id.partition())
                    .filter(PartitionImage::hasLeader)
                    .ifPresent(partition -> byLeader.computeIfAbsent(partition.leader(), _ -> new HashMap<>())
                            .computeIfAbsent(id.topic(), _ -> new ArrayList<>())
                            .add(id.partition()));
        }
        Map<TopicPartition, ShareCountsField> counts = new HashMap<>();
        byLeader.forEach((leader, partitions) -> {
            try {
                addCounts(leader, partitions, counts);
            } catch (IOException e) {
                LOG.debug("Broker {} does not count the records of the share group {}", leader, group, e);
            }
        });
        return counts;
    }

    private void addCounts(
            int leader, Map<String, List<Integer>> partitions, Map<TopicPartition, ShareCountsField> counts)
            throws IOException {
        var asked = new DescribeShareGroupOffsetsRequestGroup()
                .setGroupId(group)
                .setTopics(partitions.entrySet().stream()
                        .map(topic -> new DescribeShareGroupOffsetsRequestTopic()
                                .setTopicName(topic.getKey())
                                .setPartitions(topic.getValue()))
                        .toList());
        ShareCountsField.request(asked);
        var request = new DescribeShareGroupOffsetsRequestData().setGroups(List.of(asked));
        var response = view.send(leader, DESCRIBE_VERSION, request, new DescribeShareGroupOffsetsResponseData());
        for (var topic : response.groups().getFirst().topics()) {
            for (var partition : topic.partitions()) {
                TopicPartition id = new TopicPartition(topic.topicName(), partition.partitionIndex());
                ShareCountsField.read(partition).ifPresent(found -> counts.put(id, found));
            }
        }
    }

    /** @param targets partitions of the topic */
    void set(int coordinator, String topic, Map<TopicPartition, Long> targets) throws ConsoleException, IOException {
        var request = new AlterShareGroupOffsetsRequestData().setGroupId(group);
        request.topics()
                .add(new AlterShareGroupOffsetsRequestTopic()
                        .setTopicName(topic)
                        .setPartitions(targets.entrySet().stream()
                                .map(target -> new AlterShareGroupOffsetsRequestPartition()
                                        .setPartitionIndex(target.getKey().partition())
                                        .setStartOffset(target.getValue()))
                                .toList()));
        var response = view.send(coordinator, ALTER_VERSION, request, new AlterShareGroupOffsetsResponseData());
        if (response.errorCode() == Errors.NON_EMPTY_GROUP.code()) {
            throw OffsetReset.hasMembers(group);
        }
        ConsoleException.requireNoError(response.errorCode(), response.errorMessage());
        for (var altered : response.responses()) {
            for (var partition : altered.partitions()) {
                ConsoleException.requireNoError(partition.errorCode(), partition.errorMessage());
            }
        }
    }
}
