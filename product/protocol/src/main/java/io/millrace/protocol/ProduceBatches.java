package io.millrace.protocol;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/** The body of a produce request. */
public record ProduceBatches(@Nullable String transactionalId, short acks, int timeoutMs, List<TopicBatches> topics)
        implements HandCodedMessage {
    public static final short FIRST_VERSION_WITH_TOPIC_IDS = 13;
    static final short FIRST_FLEXIBLE_VERSION = 9;

    /** Has either a name or an id, depending on the version. The other one is empty or zero. */
    public record TopicBatches(String name, Uuid id, List<PartitionBatch> partitions) {}

    /** @param records a slice of the request's frame, not validated. Its position and limit belong to the handler */
    public record PartitionBatch(int index, @Nullable ByteBuffer records) {
        private PartitionProduceData toGenerated() {
            return new PartitionProduceData()
                    .setIndex(index)
                    .setRecords(
                            records == null
                                    ? null
                                    : MemoryRecords.readableRecords(
                                            records.duplicate().clear()));
        }
    }

    @Override
    public ProduceRequestData toGenerated() {
        var request = new ProduceRequestData()
                .setTransactionalId(transactionalId)
                .setAcks(acks)
                .setTimeoutMs(timeoutMs);
        for (TopicBatches topic : topics) {
            request.topicData()
                    .add(new TopicProduceData()
                            .setName(topic.name)
                            .setTopicId(topic.id)
                            .setPartitionData(topic.partitions.stream()
                                    .map(PartitionBatch::toGenerated)
                                    .toList()));
        }
        return request;
    }
}
