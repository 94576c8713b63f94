package io.millrace.queues.share;

import io.millrace.coordinator.share.Redrives;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.ShareState;
import io.millrace.coordinator.share.ShareStateRequest;
import io.millrace.coordinator.share.ShareStateResult;
import io.millrace.coordinator.share.StateBatch;
import io.millrace.protocol.BrokerRequests;
import io.millrace.queues.state.ShareStateTags;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData;
import org.apache.kafka.common.message.DeleteShareGroupStateResponseData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryResponseData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Sends requests about share-partitions to the share coordinator on another broker, in Kafka's messages. */
final class ShareStateMessages {
    private ShareStateMessages() {}

    static CompletableFuture<ShareStateResult> send(BrokerRequests brokers, int broker, ShareStateRequest request) {
        return switch (request) {
            case ShareStateRequest.Read read -> read(brokers, broker, read);
            case ShareStateRequest.Summarize summarize -> summarize(brokers, broker, summarize.partition());
            case ShareStateRequest.Initialize initialize -> initialize(brokers, broker, initialize);
            case ShareStateRequest.Write write -> write(brokers, broker, write);
            case ShareStateRequest.Delete delete -> delete(brokers, broker, delete.partition());
        };
    }

    private static ShareStateResult result(short errorCode, @Nullable String message, ShareState state) {
        return new ShareStateResult(Errors.forCode(errorCode), message, state);
    }

    private static CompletableFuture<ShareStateResult> read(
            BrokerRequests brokers, int broker, ShareStateRequest.Read read) {
        SharePartitionKey key = read.partition();
        var request = new ReadShareGroupStateRequestData()
                .setGroupId(key.groupId())
                .setTopics(List.of(new ReadShareGroupStateRequestData.ReadStateData()
                        .setTopicId(key.topicId())
                        .setPartitions(List.of(new ReadShareGroupStateRequestData.PartitionData()
                                .setPartition(key.partition())
                                .setLeaderEpoch(read.leaderEpoch())))));
        return brokers.sendLatest(broker, request, new ReadShareGroupStateResponseData())
                .thenApply(response -> {
                    var found = response.results().getFirst().partitions().getFirst();
                    List<StateBatch> batches = found.stateBatches().stream()
                            .map(batch -> new StateBatch(
                                    batch.firstOffset(),
                                    batch.lastOffset(),
                                    batch.deliveryState(),
                                    batch.deliveryCount(),
                                    ShareStateTags.waitStartMs(batch)))
                            .toList();
                    ShareState state = new ShareState(
                            0,
                            found.stateEpoch(),
                            read.leaderEpoch(),
                            found.startOffset(),
                            -1,
                            0,
                            0,
                            batches,
                            ShareStateTags.redrives(found));
                    return result(found.errorCode(), found.errorMessage(), state);
                });
    }

    private static CompletableFuture<ShareStateResult> summarize(
            BrokerRequests brokers, int broker, SharePartitionKey key) {
        var request = new ReadShareGroupStateSummaryRequestData()
                .setGroupId(key.groupId())
                .setTopics(List.of(new ReadShareGroupStateSummaryRequestData.ReadStateSummaryData()
                        .setTopicId(key.topicId())
                        .setPartitions(List.of(new ReadShareGroupStateSummaryRequestData.PartitionData()
                                .setPartition(key.partition())
                                .setLeaderEpoch(-1)))));
        return brokers.sendLatest(broker, request, new ReadShareGroupStateSummaryResponseData())
                .thenApply(response -> {
                    var found = response.results().getFirst().partitions().getFirst();
                    ShareState state = new ShareState(
                            0,
                            found.stateEpoch(),
                            found.leaderEpoch(),
                            found.startOffset(),
                            found.deliveryCompleteCount(),
                            0,
                            0,
                            List.of(),
                            Redrives.NONE);
                    return result(found.errorCode(), found.errorMessage(), state);
                });
    }

    private static CompletableFuture<ShareStateResult> initialize(
            BrokerRequests brokers, int broker, ShareStateRequest.Initialize initialize) {
        SharePartitionKey key = initialize.partition();
        var request = new InitializeShareGroupStateRequestData()
                .setGroupId(key.groupId())
                .setTopics(List.of(new InitializeShareGroupStateRequestData.InitializeStateData()
                        .setTopicId(key.topicId())
                        .setPartitions(List.of(new InitializeShareGroupStateRequestData.PartitionData()
                                .setPartition(key.partition())
                                .setStateEpoch(initialize.stateEpoch())
                                .setStartOffset(initialize.startOffset())))));
        return brokers.sendLatest(broker, request, new InitializeShareGroupStateResponseData())
                .thenApply(
                        response -> response.results().getFirst().partitions().getFirst())
                .thenApply(done -> result(done.errorCode(), done.errorMessage(), ShareState.NONE));
    }

    private static CompletableFuture<ShareStateResult> write(
            BrokerRequests brokers, int broker, ShareStateRequest.Write write) {
        SharePartitionKey key = write.partition();
        var batches = write.batches().stream()
                .map(batch -> ShareStateTags.withWaitStart(
                                batch.waitStartMs(), new WriteShareGroupStateRequestData.StateBatch())
                        .setFirstOffset(batch.firstOffset())
                        .setLastOffset(batch.lastOffset())
                        .setDeliveryState(batch.deliveryState())
                        .setDeliveryCount(batch.deliveryCount()))
                .toList();
        var request = new WriteShareGroupStateRequestData()
                .setGroupId(key.groupId())
                .setTopics(List.of(new WriteShareGroupStateRequestData.WriteStateData()
                        .setTopicId(key.topicId())
                        .setPartitions(List.of(ShareStateTags.withRedrives(
                                        write.redrives(), new WriteShareGroupStateRequestData.PartitionData())
                                .setPartition(key.partition())
                                .setStateEpoch(write.stateEpoch())
                                .setLeaderEpoch(write.leaderEpoch())
                                .setStartOffset(write.startOffset())
                                .setDeliveryCompleteCount(write.finishedCount())
                                .setStateBatches(batches)))));
        return brokers.sendLatest(broker, request, new WriteShareGroupStateResponseData())
                .thenApply(
                        response -> response.results().getFirst().partitions().getFirst())
                .thenApply(done -> result(done.errorCode(), done.errorMessage(), ShareState.NONE));
    }

    private static CompletableFuture<ShareStateResult> delete(
            BrokerRequests brokers, int broker, SharePartitionKey key) {
        var request = new DeleteShareGroupStateRequestData()
                .setGroupId(key.groupId())
                .setTopics(List.of(new DeleteShareGroupStateRequestData.DeleteStateData()
                        .setTopicId(key.topicId())
                        .setPartitions(List.of(
                                new DeleteShareGroupStateRequestData.PartitionData().setPartition(key.partition())))));
        return brokers.sendLatest(broker, request, new DeleteShareGroupStateResponseData())
                .thenApply(
                        response -> response.results().getFirst().partitions().getFirst())
                .thenApply(done -> result(done.errorCode(), done.errorMessage(), ShareState.NONE));
    }
}
