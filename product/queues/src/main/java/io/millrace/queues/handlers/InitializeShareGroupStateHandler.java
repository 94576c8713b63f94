package io.millrace.queues.handlers;

import io.millrace.broker.api.RequestContext;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.ShareStateRequest;
import io.millrace.coordinator.share.ShareStateResult;
import io.millrace.coordinator.share.ShareStateStore;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData.PartitionData;
import org.apache.kafka.common.message.InitializeShareGroupStateResponseData;
import org.apache.kafka.common.message.InitializeShareGroupStateResponseData.InitializeStateResult;
import org.apache.kafka.common.message.InitializeShareGroupStateResponseData.PartitionResult;

/** InitializeShareGroupState, version 0: sets where a share group starts in partitions (KIP-932). For brokers only. */
public final class InitializeShareGroupStateHandler extends ShareStateHandler<InitializeShareGroupStateRequestData> {
    public InitializeShareGroupStateHandler(ShareStateStore states) {
        super(InitializeShareGroupStateRequestData.class, states);
    }

    @Override
    public CompletionStage<InitializeShareGroupStateResponseData> handle(
            RequestContext context, InitializeShareGroupStateRequestData request) {
        return submit(
                        request.topics(),
                        topic -> topic.partitions().stream()
                                .map(partition -> request(
                                        new SharePartitionKey(
                                                request.groupId(), topic.topicId(), partition.partition()),
                                        partition))
                                .toList(),
                        (topic, results) -> new InitializeStateResult()
                                .setTopicId(topic.topicId())
                                .setPartitions(results.stream()
                                        .map(result -> response(result.partition(), result.result()))
                                        .toList()))
                .thenApply(new InitializeShareGroupStateResponseData()::setResults);
    }

    private static ShareStateRequest request(SharePartitionKey key, PartitionData partition) {
        return new ShareStateRequest.Initialize(key, partition.stateEpoch(), partition.startOffset());
    }

    private static PartitionResult response(int partition, ShareStateResult result) {
        return new PartitionResult()
                .setPartition(partition)
                .setErrorCode(result.error().code())
                .setErrorMessage(result.message());
    }
}
