package io.millrace.queues.handlers;

import io.millrace.broker.api.RequestContext;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.ShareStateRequest;
import io.millrace.coordinator.share.ShareStateResult;
import io.millrace.coordinator.share.ShareStateStore;
import io.millrace.queues.state.ShareStateTags;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData.PartitionData;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData.PartitionResult;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData.ReadStateResult;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData.StateBatch;
import org.apache.kafka.common.protocol.Errors;

/** ReadShareGroupState, version 0: returns the state of share-partitions to the leader of the partitions (KIP-932). For brokers only. */
public final class ReadShareGroupStateHandler extends ShareStateHandler<ReadShareGroupStateRequestData> {
    public ReadShareGroupStateHandler(ShareStateStore states) {
        super(ReadShareGroupStateRequestData.class, states);
    }

    @Override
    public CompletionStage<ReadShareGroupStateResponseData> handle(
            RequestContext context, ReadShareGroupStateRequestData request) {
        return submit(
                        request.topics(),
                        topic -> topic.partitions().stream()
                                .map(partition -> request(
                                        new SharePartitionKey(
                                                request.groupId(), topic.topicId(), partition.partition()),
                                        partition))
                                .toList(),
                        (topic, results) -> new ReadStateResult()
                                .setTopicId(topic.topicId())
                                .setPartitions(results.stream()
                                        .map(result -> response(result.partition(), result.result()))
                                        .toList()))
                .thenApply(new ReadShareGroupStateResponseData()::setResults);
    }

    private static ShareStateRequest request(SharePartitionKey key, PartitionData partition) {
        return new ShareStateRequest.Read(key, partition.leaderEpoch());
    }

    private static PartitionResult response(int partition, ShareStateResult result) {
        return ShareStateTags.withRedrives(result.state().redrives(), new PartitionResult())
                .setPartition(partition)
                .setErrorCode(result.error().code())
                .setErrorMessage(result.message())
                .setStateEpoch(result.state().stateEpoch())
                .setStartOffset(result.error() == Errors.NONE ? result.state().startOffset() : 0)
                .setStateBatches(result.state().batches().stream()
                        .map(batch -> ShareStateTags.withWaitStart(batch.waitStartMs(), new StateBatch())
                                .setFirstOffset(batch.firstOffset())
                                .setLastOffset(batch.lastOffset())
                                .setDeliveryState(batch.deliveryState())
                                .setDeliveryCount(batch.deliveryCount()))
                        .toList());
    }
}
