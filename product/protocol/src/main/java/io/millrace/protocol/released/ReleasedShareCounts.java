package io.millrace.protocol.released;

import io.millrace.protocol.operation.OperationCall;
import io.millrace.protocol.operation.OperationReply;
import io.millrace.protocol.operation.RecordJson;
import io.millrace.protocol.operation.ShareCounts;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.protocol.ApiMessage;

/** {@link ShareCounts} as a tagged field of DescribeShareGroupOffsets: empty in the request's group, and three int64 in each partition. */
final class ReleasedShareCounts implements ReleasedEncoding {
    private static final int TAG = 10_000;

    /** The call repeats the name of the topic for each partition, so it is larger than the request. */
    private static final int PARTITIONS_MAX = 10_000;

    @Override
    public Optional<OperationCall> call(ApiMessage request) {
        if (!(request instanceof DescribeShareGroupOffsetsRequestData describe)
                || describe.groups().size() != 1) {
            return Optional.empty();
        }
        var group = describe.groups().getFirst();
        return OperationCall.field(group, TAG)
                .map(_ -> group.topics())
                .map(topics -> topics.stream()
                        .flatMap(topic ->
                                topic.partitions().stream().map(index -> new TopicPartition(topic.topicName(), index)))
                        .limit(PARTITIONS_MAX)
                        .toList())
                .filter(ids -> ids.stream().allMatch(id -> Topic.isValid(id.topic())))
                .map(ids -> ShareCounts.TYPE.call(new ShareCounts.Request(group.groupId(), ids), true));
    }

    @Override
    public ApiMessage response(ApiMessage request, OperationReply reply) {
        var group = new DescribeShareGroupOffsetsResponseGroup()
                .setGroupId(((DescribeShareGroupOffsetsRequestData) request)
                        .groups()
                        .getFirst()
                        .groupId());
        ShareCounts.TYPE.response().decode(reply.bodyOrThrow()).byPartition().forEach((id, counts) -> {
            var partition = new DescribeShareGroupOffsetsResponsePartition().setPartitionIndex(id.partition());
            ByteBuffer field = ByteBuffer.allocate(3 * Long.BYTES);
            field.putLong(counts.locked()).putLong(counts.delivered()).putLong(counts.waiting());
            group.topics()
                    .add(new DescribeShareGroupOffsetsResponseTopic()
                            .setTopicName(id.topic())
                            .setPartitions(List.of(OperationCall.withField(partition, TAG, field.flip()))));
        });
        return new DescribeShareGroupOffsetsResponseData().setGroups(List.of(group));
    }

    @Override
    public Optional<ApiMessage> request(OperationCall call) {
        if (!call.name().equals(ShareCounts.TYPE.name())) {
            return Optional.empty();
        }
        ShareCounts.Request asked = ShareCounts.TYPE.request().decode(call.body());
        var group = new DescribeShareGroupOffsetsRequestGroup().setGroupId(asked.group());
        asked.partitions().stream()
                .collect(Collectors.groupingBy(
                        TopicPartition::topic, Collectors.mapping(TopicPartition::partition, Collectors.toList())))
                .forEach((topic, indexes) -> group.topics()
                        .add(new DescribeShareGroupOffsetsRequestTopic()
                                .setTopicName(topic)
                                .setPartitions(indexes)));
        return Optional.of(new DescribeShareGroupOffsetsRequestData()
                .setGroups(List.of(OperationCall.withField(group, TAG, ByteBuffer.allocate(0)))));
    }

    @Override
    public Optional<OperationReply> reply(ApiMessage response) {
        List<ShareCounts.Row> rows = new ArrayList<>();
        var group = ((DescribeShareGroupOffsetsResponseData) response).groups().getFirst();
        for (var topic : group.topics()) {
            for (var partition : topic.partitions()) {
                var id = new TopicPartition(topic.topicName(), partition.partitionIndex());
                OperationCall.field(partition, TAG)
                        .map(field -> new ShareCounts.Counts(field.getLong(), field.getLong(), field.getLong()))
                        .ifPresent(counts -> rows.add(new ShareCounts.Row(id, counts, Optional.empty())));
            }
        }
        return Optional.of(OperationReply.of(RecordJson.encode(new ShareCounts(rows, List.of()))));
    }
}
