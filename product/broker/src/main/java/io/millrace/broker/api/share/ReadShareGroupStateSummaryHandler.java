package io.millrace.broker.api.share;

import io.millrace.broker.api.ApiHandler;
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
import org.apache.kafka.common.protocol.ApiKeys;

/** ReadShareGroupStateSummary, versions 0 and 1: returns the start offsets of share-partitions (KIP-932). For brokers only. */
public final class ReadShareGroupStateSummaryHandler implements ApiHandler<ReadShareGroupStateSummaryRequestData> {
    private final ShareStateStore states;

    /** @param states the share coordinator on this broker */
    public ReadShareGroupStateSummaryHandler(ShareStateStore states) {
        this.states = states;
    }

    @Override
    public ApiKeys key() {
        return ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY;
    }

    @Override
    public Class<ReadShareGroupStateSummaryRequestData> requestType() {
        return ReadShareGroupStateSummaryRequestData.class;
    }

    @Override
    public void authorize(RequestContext context, ReadShareGroupStateSummaryRequestData request) {
        ShareStateRequests.requireBroker(context);
    }

    @Override
    public CompletionStage<ReadShareGroupStateSummaryResponseData> handle(
            RequestContext context, ReadShareGroupStateSummaryRequestData request) {
        return ShareStateRequests.submit(
                        states,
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
