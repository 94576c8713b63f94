package io.millrace.migration.backup;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.migration.records.BatchSource;
import io.millrace.migration.records.PartitionRange;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.connector.ConnectTopics;
import io.millrace.protocol.connector.SecretText;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;

/** Reads a cluster, and hides the passwords in the topics of Kafka Connect. References such as <code>${env:NAME}</code> stay. */
record WithoutPasswords(BatchSource source) implements BatchSource {
    private static final JsonMapper JSON = new JsonMapper();

    @Override
    public List<ByteBuffer> read(PartitionRange range) {
        String topic = range.partition().topic();
        List<ByteBuffer> batches = source.read(range);
        return ConnectTopics.hasConfigs(topic) || ConnectTopics.hasStatuses(topic)
                ? batches.stream().map(WithoutPasswords::hide).toList()
                : batches;
    }

    private static ByteBuffer hide(ByteBuffer bytes) {
        RecordBatch batch = MemoryRecords.readableRecords(bytes.duplicate())
                .batches()
                .iterator()
                .next();
        if (batch.isControlBatch() || RecordBatchFormat.recordCount(bytes, 0) == 0) {
            return bytes;
        }
        boolean changed = false;
        try (MemoryRecordsBuilder builder = MemoryRecords.builder(
                ByteBuffer.allocate(bytes.remaining()),
                batch.magic(),
                Compression.NONE,
                batch.timestampType(),
                batch.baseOffset(),
                batch.maxTimestamp(),
                batch.producerId(),
                batch.producerEpoch(),
                batch.baseSequence(),
                batch.isTransactional(),
                batch.partitionLeaderEpoch())) {
            for (Record record : batch) {
                ByteBuffer value = record.hasValue() ? hideInValue(record.value()) : null;
                changed |= !Objects.equals(value, record.value());
                builder.appendWithOffset(record.offset(), record.timestamp(), record.key(), value, record.headers());
            }
            builder.overrideLastOffset(batch.lastOffset());
            return changed ? builder.build().buffer() : bytes;
        }
    }

    /** Connectors and tasks have {@code properties}. A status can have the {@code trace} of an error that quotes them. */
    private static ByteBuffer hideInValue(ByteBuffer value) {
        String text = Utils.utf8(value.duplicate());
        JsonNode root;
        try {
            root = JSON.readTree(text);
        } catch (JsonProcessingException notWrittenByAWorker) {
            return value;
        }
        JsonNode original = root.deepCopy();
        if (root.path("properties") instanceof ObjectNode properties) {
            original.path("properties").properties().stream()
                    .filter(setting -> setting.getValue().isTextual())
                    .forEach(setting -> properties.put(
                            setting.getKey(),
                            SecretText.hide(setting.getKey(), setting.getValue().asText(), false)));
        }
        if (root instanceof ObjectNode status && status.hasNonNull("trace")) {
            status.putNull("trace");
        }
        return root.equals(original) ? value : ByteBuffer.wrap(Utils.utf8(root.toString()));
    }

    @Override
    public long startOffset(TopicPartition partition) {
        return source.startOffset(partition);
    }

    @Override
    public long endOffset(TopicPartition partition) {
        return source.endOffset(partition);
    }
}
