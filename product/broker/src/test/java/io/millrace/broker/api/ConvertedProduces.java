package io.millrace.broker.api;

import io.millrace.broker.api.produce.ProduceHandler;
import io.millrace.protocol.HandCodedMessage;
import io.millrace.protocol.ProduceBatches;
import io.millrace.protocol.ProduceBatches.PartitionBatch;
import io.millrace.protocol.ProduceBatches.TopicBatches;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/** Lets tests use Kafka's message classes for produce requests. */
record ConvertedProduces(ProduceHandler handler) implements ApiHandler<ProduceRequestData> {
    @Override
    public ApiKeys key() {
        return ApiKeys.PRODUCE;
    }

    @Override
    public Class<ProduceRequestData> requestType() {
        return ProduceRequestData.class;
    }

    @Override
    public CompletionStage<@Nullable ApiMessage> handle(RequestContext context, ProduceRequestData request) {
        List<TopicBatches> topics = request.topicData().stream()
                .map(topic -> new TopicBatches(
                        topic.name(),
                        topic.topicId(),
                        topic.partitionData().stream()
                                .map(ConvertedProduces::batch)
                                .toList()))
                .toList();
        return handler.handle(
                        context,
                        new ProduceBatches(request.transactionalId(), request.acks(), request.timeoutMs(), topics))
                .<@Nullable ApiMessage>thenApply(
                        response -> response instanceof HandCodedMessage own ? own.toGenerated() : response);
    }

    private static PartitionBatch batch(ProduceRequestData.PartitionProduceData data) {
        return new PartitionBatch(
                data.index(), data.records() instanceof MemoryRecords records ? records.buffer() : null);
    }
}
