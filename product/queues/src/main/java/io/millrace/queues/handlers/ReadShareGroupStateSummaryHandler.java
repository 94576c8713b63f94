package io.millrace.queues.handlers;

import io.millrace.broker.api.RequestContext;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.ShareStateRequest;
import io.millrace.coordinator.share.ShareStateResult;
import io.millrace.coordinator.share.ShareStateStore;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryResponseData.PartitionResult;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryResponseData.ReadStateSummaryResult;

/** ReadShareGroupStateSummary, versions 0 and 1: returns the start offsets of share-partitions (KIP-932). For brokers only. */
public final class ReadShareGroupStateSummaryHandler extends ShareStateHandler<ReadShareGroupStateSummaryRequestData> {
    public ReadShareGroupStateSummaryHandler(ShareStateStore states) {
        super(ReadShareGroupStateSummaryRequestData.class, states);
    }

    @Override
    public CompletionStage<ReadShareGroupStateSummaryResponseData> handle(
            RequestContext context, ReadShareGroupStateSummaryRequestData request) {
        return submit(
                        request.topics(),
                        topic -> topic.partitions().stream()
                                .<ShareStateRequest>map(
                                        partition -> new ShareStateRequest.Summarize(new SharePartitionKey(
                                                request.groupId(), topic.topicId(), partition.partition())))
                                .toList(),
                        (topic, results) -> new ReadStateSummaryResult()
                                .setTopicId(topic.topicId())
                                .setPartitions(results.stream()
                                        .map(result -> response(result.partition(), result.result()))
                                        .toList()))
                .thenApply(new ReadShareGroupStateSummaryResponseData()::setResults);
    }

    private static PartitionResult response(int partition, ShareStateResult result) {
        return new PartitionResult()
                .setPartition(partition)
                .setErrorCode(result.error().code())
                .setErrorMessage(result.message())
                .setStateEpoch(result.state().stateEpoch())
                .setLeaderEpoch(result.state().leaderEpoch())
                .setStartOffset(result.state().startOffset())
                .setDeliveryCompleteCount(result.state().finishedCount());
    }
}
