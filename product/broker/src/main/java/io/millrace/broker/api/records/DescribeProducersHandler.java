package io.millrace.broker.api.records;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.Futures;
import io.millrace.broker.api.RequestContext;
import io.millrace.replication.Replicas;
import io.millrace.replication.partition.Partition;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.verification.LogProducer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import org.apache.kafka.common.message.DescribeProducersResponseData.ProducerState;
import org.apache.kafka.common.message.DescribeProducersResponseData.TopicResponse;
import org.apache.kafka.common.protocol.Errors;

/**
 * DescribeProducers, version 0 (KIP-664): returns the producers that a partition remembers, with their open
 * transactions. Followers respond, too, so that replicas can be compared.
 */
public record DescribeProducersHandler(Replicas replicas) implements ApiHandler<DescribeProducersRequestData> {
    @Override
    public Class<DescribeProducersRequestData> requestType() {
        return DescribeProducersRequestData.class;
    }

    @Override
    public CompletionStage<DescribeProducersResponseData> handle(
            RequestContext context, DescribeProducersRequestData request) {
        DescribeProducersResponseData response = new DescribeProducersResponseData();
        List<CompletableFuture<?>> descriptions = new ArrayList<>();
        for (TopicRequest topic : request.topics()) {
            TopicResponse topicResponse = new TopicResponse().setName(topic.name());
            response.topics().add(topicResponse);
            for (int index : topic.partitionIndexes()) {
                PartitionResponse partitionResponse = new PartitionResponse().setPartitionIndex(index);
                topicResponse.partitions().add(partitionResponse);
                descriptions.add(describe(topic.name(), partitionResponse));
            }
        }
        return Futures.allOf(descriptions).thenApply(_ -> response);
    }

    private CompletableFuture<?> describe(String topic, PartitionResponse partitionResponse) {
        var topicReplicas = replicas.topic(topic);
        Partition partition =
                topicReplicas == null ? null : topicReplicas.partition(partitionResponse.partitionIndex());
        if (topicReplicas == null || partition == null) {
            Errors error = topicReplicas == null
                    ? Errors.UNKNOWN_TOPIC_OR_PARTITION
                    : topicReplicas.missing(partitionResponse.partitionIndex());
            return CompletableFuture.completedFuture(setError(partitionResponse, error));
        }
        if (partition.isOffline()) {
            return CompletableFuture.completedFuture(setError(partitionResponse, Errors.KAFKA_STORAGE_ERROR));
        }
        // A truncation can open a transaction again, which the promotion of a standby has to find.
        return partition
                .logAfterTruncation()
                .thenCompose(_ -> partition.log())
                .thenCompose(PartitionLog::producers)
                .handle((producers, failure) -> {
                    if (failure != null) {
                        return setError(partitionResponse, Errors.forException(failure));
                    }
                    return partitionResponse.setActiveProducers(producers.stream()
                            .map(DescribeProducersHandler::state)
                            .toList());
                });
    }

    private static PartitionResponse setError(PartitionResponse partitionResponse, Errors error) {
        return partitionResponse.setErrorCode(error.code()).setErrorMessage(error.message());
    }

    private static ProducerState state(LogProducer producer) {
        return new ProducerState()
                .setProducerId(producer.producerId())
                .setProducerEpoch(producer.epoch())
                .setLastSequence(producer.lastSequence())
                .setLastTimestamp(producer.lastActiveMs())
                .setCoordinatorEpoch(producer.coordinatorEpoch())
                .setCurrentTxnStartOffset(producer.transactionStart());
    }
}
