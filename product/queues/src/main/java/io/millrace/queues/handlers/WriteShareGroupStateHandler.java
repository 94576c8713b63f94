package io.millrace.queues.handlers;

import io.millrace.broker.api.RequestContext;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.ShareStateRequest;
import io.millrace.coordinator.share.ShareStateResult;
import io.millrace.coordinator.share.ShareStateStore;
import io.millrace.coordinator.share.StateBatch;
import io.millrace.queues.state.ShareStateTags;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData.PartitionData;
import org.apache.kafka.common.message.WriteShareGroupStateResponseData;
import org.apache.kafka.common.message.WriteShareGroupStateResponseData.PartitionResult;
import org.apache.kafka.common.message.WriteShareGroupStateResponseData.WriteStateResult;

/** WriteShareGroupState, versions 0 and 1: stores changes of share-partitions for the leader of the partitions (KIP-932). For brokers only. */
public final class WriteShareGroupStateHandler extends ShareStateHandler<WriteShareGroupStateRequestData> {
    public WriteShareGroupStateHandler(ShareStateStore states) {
        super(WriteShareGroupStateRequestData.class, states);
    }

    @Override
    public CompletionStage<WriteShareGroupStateResponseData> handle(
            RequestContext context, WriteShareGroupStateRequestData request) {
        return submit(
                        request.topics(),
                        topic -> topic.partitions().stream()
                                .map(partition -> request(
                                        new SharePartitionKey(
                                                request.groupId(), topic.topicId(), partition.partition()),
                                        partition))
                                .toList(),
                        (topic, results) -> new WriteStateResult()
                                .setTopicId(topic.topicId())
                                .setPartitions(results.stream()
                                        .map(result -> response(result.partition(), result.result()))
                                        .toList()))
                .thenApply(new WriteShareGroupStateResponseData()::setResults);
    }

    private static ShareStateRequest request(SharePartitionKey key, PartitionData partition) {
        return new ShareStateRequest.Write(
                key,
                partition.stateEpoch(),
                partition.leaderEpoch(),
                partition.startOffset(),
                partition.deliveryCompleteCount(),
                partition.stateBatches().stream()
                        .map(batch -> new StateBatch(
                                batch.firstOffset(),
                                batch.lastOffset(),
                                batch.deliveryState(),
                                batch.deliveryCount(),
                                ShareStateTags.waitStartMs(batch)))
                        .toList(),
                ShareStateTags.redrives(partition));
    }

    private static PartitionResult response(int partition, ShareStateResult result) {
        return new PartitionResult()
                .setPartition(partition)
                .setErrorCode(result.error().code())
                .setErrorMessage(result.message());
    }
}
