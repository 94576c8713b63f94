package io.millrace.broker.access;

import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResult;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import org.apache.kafka.common.message.DescribeProducersResponseData.TopicResponse;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult;
import org.apache.kafka.common.protocol.Errors;

/** Access rules of requests for records and offsets. */
final class RecordRules {
    private static final short REFUSED = Errors.TOPIC_AUTHORIZATION_FAILED.code();
    private static final int UNKNOWN = -1;

    private RecordRules() {}

    static void addTo(AccessRules rules) {
        rules.add(ListOffsetsRequestData.class, ListOffsetsResponseData.class, RecordRules::listOffsets);
        rules.add(
                OffsetForLeaderEpochRequestData.class,
                OffsetForLeaderEpochResponseData.class,
                RecordRules::offsetForLeaderEpoch);
        rules.add(DeleteRecordsRequestData.class, DeleteRecordsResponseData.class, RecordRules::deleteRecords);
        rules.add(
                DescribeProducersRequestData.class,
                DescribeProducersResponseData.class,
                RecordRules::describeProducers);
    }

    private static Restriction<ListOffsetsResponseData> listOffsets(Caller caller, ListOffsetsRequestData request) {
        List<ListOffsetsTopic> refused =
                caller.removeRefused(request.topics(), AclOperation.DESCRIBE, ListOffsetsTopic::name);
        return Restriction.complete(response -> refused.forEach(topic -> response.topics()
                .add(new ListOffsetsTopicResponse()
                        .setName(topic.name())
                        .setPartitions(topic.partitions().stream()
                                .map(partition -> new ListOffsetsPartitionResponse()
                                        .setPartitionIndex(partition.partitionIndex())
                                        .setErrorCode(REFUSED)
                                        .setTimestamp(UNKNOWN)
                                        .setOffset(UNKNOWN))
                                .toList()))));
    }

    /** Consumers use this request, too, to detect truncation (KIP-320). */
    private static Restriction<OffsetForLeaderEpochResponseData> offsetForLeaderEpoch(
            Caller caller, OffsetForLeaderEpochRequestData request) {
        if (caller.access().allowsOnCluster(AclOperation.CLUSTER_ACTION)) {
            return Restriction.none();
        }
        List<OffsetForLeaderTopic> refused =
                caller.removeRefused(request.topics(), AclOperation.DESCRIBE, OffsetForLeaderTopic::topic);
        return Restriction.complete(response -> refused.forEach(topic -> response.topics()
                .add(new OffsetForLeaderTopicResult()
                        .setTopic(topic.topic())
                        .setPartitions(topic.partitions().stream()
                                .map(partition -> new EpochEndOffset()
                                        .setPartition(partition.partition())
                                        .setErrorCode(REFUSED))
                                .toList()))));
    }

    private static Restriction<DeleteRecordsResponseData> deleteRecords(
            Caller caller, DeleteRecordsRequestData request) {
        List<DeleteRecordsTopic> refused =
                caller.removeRefused(request.topics(), AclOperation.DELETE, DeleteRecordsTopic::name);
        return Restriction.complete(response -> {
            for (DeleteRecordsTopic topic : refused) {
                DeleteRecordsTopicResult result = new DeleteRecordsTopicResult().setName(topic.name());
                topic.partitions()
                        .forEach(partition -> result.partitions()
                                .add(new DeleteRecordsPartitionResult()
                                        .setPartitionIndex(partition.partitionIndex())
                                        .setLowWatermark(UNKNOWN)
                                        .setErrorCode(REFUSED)));
                response.topics().add(result);
            }
        });
    }

    private static Restriction<DescribeProducersResponseData> describeProducers(
            Caller caller, DescribeProducersRequestData request) {
        List<TopicRequest> refused = caller.removeRefused(request.topics(), AclOperation.READ, TopicRequest::name);
        return Restriction.complete(response -> refused.forEach(topic -> response.topics()
                .add(new TopicResponse()
                        .setName(topic.name())
                        .setPartitions(topic.partitionIndexes().stream()
                                .map(index -> new PartitionResponse()
                                        .setPartitionIndex(index)
                                        .setErrorCode(REFUSED)
                                        .setErrorMessage(Errors.TOPIC_AUTHORIZATION_FAILED.message()))
                                .toList()))));
    }
}
