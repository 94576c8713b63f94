package io.millrace.broker.api.records;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.LogOpener;
import io.millrace.broker.api.RequestContext;
import io.millrace.replication.Replicas;
import io.millrace.replication.partition.Partition;
import io.millrace.storage.PartitionLog;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult;
import org.apache.kafka.common.protocol.Errors;

/** OffsetForLeaderEpoch, versions 2 to 4: returns the end offset of a leader epoch (KIP-101, 279, 320). */
public record OffsetForLeaderEpochHandler(Replicas replicas) implements ApiHandler<OffsetForLeaderEpochRequestData> {
    @Override
    public Class<OffsetForLeaderEpochRequestData> requestType() {
        return OffsetForLeaderEpochRequestData.class;
    }

    @Override
    public CompletionStage<OffsetForLeaderEpochResponseData> handle(
            RequestContext context, OffsetForLeaderEpochRequestData request) {
        CompletableFuture<OffsetForLeaderEpochResponseData> future = new CompletableFuture<>();
        LogOpener logs = new LogOpener();
        for (OffsetForLeaderTopic topic : request.topics()) {
            topic.partitions().forEach(requested -> logs.add(replicas.partition(topic.topic(), requested.partition())));
        }
        logs.whenReady(context, () -> future.complete(response(request)));
        return future;
    }

    private OffsetForLeaderEpochResponseData response(OffsetForLeaderEpochRequestData request) {
        OffsetForLeaderEpochResponseData response = new OffsetForLeaderEpochResponseData();
        for (OffsetForLeaderTopic topic : request.topics()) {
            OffsetForLeaderTopicResult result = new OffsetForLeaderTopicResult().setTopic(topic.topic());
            topic.partitions().forEach(requested -> result.partitions().add(endOffset(topic.topic(), requested)));
            response.topics().add(result);
        }
        return response;
    }

    private EpochEndOffset endOffset(String topic, OffsetForLeaderPartition requested) {
        EpochEndOffset result = new EpochEndOffset().setPartition(requested.partition());
        var topicReplicas = replicas.topic(topic);
        if (topicReplicas == null) {
            return result.setErrorCode(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
        }
        Partition partition = topicReplicas.partition(requested.partition());
        if (partition == null) {
            return result.setErrorCode(
                    topicReplicas.missing(requested.partition()).code());
        }
        Errors accessError = partition.check(requested.currentLeaderEpoch());
        PartitionLog log = partition.logIfOpen();
        if (accessError != Errors.NONE || log == null) {
            Errors error = accessError != Errors.NONE ? accessError : Errors.KAFKA_STORAGE_ERROR;
            return result.setErrorCode(error.code());
        }
        OptionalLong copiedEnd = partition.endOfCopiedEpoch(requested.leaderEpoch());
        if (copiedEnd.isPresent()) {
            return result.setLeaderEpoch(requested.leaderEpoch()).setEndOffset(copiedEnd.getAsLong());
        }
        try {
            log.endOf(requested.leaderEpoch(), partition.leaderEpoch())
                    .ifPresent(end -> result.setLeaderEpoch(end.leaderEpoch()).setEndOffset(end.endOffset()));
            return result;
        } catch (ApiException e) {
            return result.setErrorCode(Errors.forException(e).code());
        }
    }
}
