package io.millrace.cli.decode;

import io.millrace.cli.output.JsonText;
import io.millrace.coordinator.transaction.record.TransactionRecord;
import io.millrace.coordinator.transaction.record.TransactionValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.record.internal.Record;
import org.jspecify.annotations.Nullable;

/** Decodes the records of {@code __transaction_state}. */
final class TransactionRecords {
    private TransactionRecords() {}

    static Decoded decode(Record record) {
        return TransactionRecord.read(record.key(), record.value())
                .map(read -> Decoded.of(
                        JsonText.object("type", "transaction", "transactionalId", read.transactionalId()),
                        fields(read.value())))
                .orElseGet(() -> Decoded.raw(record, "unknown record type"));
    }

    private static @Nullable Map<String, @Nullable Object> fields(@Nullable TransactionValue value) {
        return value == null
                ? null
                : JsonText.object(
                        "producerId", value.producer().id(),
                        "producerEpoch", value.producer().epoch(),
                        "state", value.status().text(),
                        "partitions", partitions(value),
                        "timeoutMs", value.timeoutMs(),
                        "lastUpdateTimestamp", value.lastUpdateTimestampMs(),
                        "startTimestamp", value.startTimestampMs(),
                        "previousProducerId", value.taggedFields().previousProducerId(),
                        "nextProducerId", value.taggedFields().nextProducerId(),
                        "nextProducerEpoch", value.taggedFields().nextProducerEpoch(),
                        "clientTransactionVersion", value.taggedFields().clientTransactionVersion());
    }

    private static List<String> partitions(TransactionValue value) {
        List<String> partitions = new ArrayList<>();
        value.partitions().forEach((topic, ids) -> ids.forEach(id -> partitions.add(topic + '-' + id)));
        return partitions;
    }
}
