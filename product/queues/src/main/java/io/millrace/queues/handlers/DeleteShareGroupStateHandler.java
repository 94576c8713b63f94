package io.millrace.queues.handlers;

import io.millrace.broker.api.RequestContext;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.ShareStateRequest;
import io.millrace.coordinator.share.ShareStateResult;
import io.millrace.coordinator.share.ShareStateStore;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData;
import org.apache.kafka.common.message.DeleteShareGroupStateResponseData;
import org.apache.kafka.common.message.DeleteShareGroupStateResponseData.DeleteStateResult;
import org.apache.kafka.common.message.DeleteShareGroupStateResponseData.PartitionResult;

/** DeleteShareGroupState, version 0: deletes the state of share-partitions (KIP-932). For brokers only. */
public final class DeleteShareGroupStateHandler extends ShareStateHandler<DeleteShareGroupStateRequestData> {
    public DeleteShareGroupStateHandler(ShareStateStore states) {
        super(DeleteShareGroupStateRequestData.class, states);
    }

    @Override
    public CompletionStage<DeleteShareGroupStateResponseData> handle(
            RequestContext context, DeleteShareGroupStateRequestData request) {
        return submit(
                        request.topics(),
                        topic -> topic.partitions().stream()
                                .<ShareStateRequest>map(partition -> new ShareStateRequest.Delete(new SharePartitionKey(
                                        request.groupId(), topic.topicId(), partition.partition())))
                                .toList(),
                        (topic, results) -> new DeleteStateResult()
                                .setTopicId(topic.topicId())
                                .setPartitions(results.stream()
                                        .map(result -> response(result.partition(), result.result()))
                                        .toList()))
                .thenApply(new DeleteShareGroupStateResponseData()::setResults);
    }

    private static PartitionResult response(int partition, ShareStateResult result) {
        return new PartitionResult()
                .setPartition(partition)
                .setErrorCode(result.error().code())
                .setErrorMessage(result.message());
    }
}
