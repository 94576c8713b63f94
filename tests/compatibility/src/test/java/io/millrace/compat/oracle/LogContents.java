package io.millrace.compat.oracle;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;

/** Describes the batches of a log as JSON, without the values that differ between brokers, such as append times. */
final class LogContents {
    /** An append time that is not older than this is the time of the test's own append. */
    private static final long MAX_APPEND_AGE_MS = 60_000;

    private LogContents() {}

    /** @param withRecords whether to describe the records of the batches, too */
    static void describe(MemoryRecords fetched, boolean withRecords, ArrayNode transcript) {
        var lines = transcript.addArray();
        for (var batch : fetched.batches()) {
            batch.ensureValid();
            var node = lines.addObject();
            node.put("offsets", batch.baseOffset() + ".." + batch.lastOffset());
            node.put("codec", batch.compressionType().name);
            node.put("size", batch.sizeInBytes());
            node.put("producer", batch.producerId() + "/" + batch.producerEpoch() + "/" + batch.baseSequence());
            node.put("count", batch.countOrNull());
            node.put("timestampType", batch.timestampType().name);
            if (batch.timestampType() == TimestampType.CREATE_TIME && withRecords) {
                node.put("largest", batch.maxTimestamp());
                node.put("checksum", batch.checksum());
            }
            if (withRecords) {
                addRecords(batch, node);
            }
        }
    }

    private static void addRecords(MutableRecordBatch batch, ObjectNode node) {
        var lines = node.putArray("records");
        long now = System.currentTimeMillis();
        for (Record record : batch) {
            boolean isCurrent = record.timestamp() == batch.maxTimestamp()
                    && Math.abs(now - record.timestamp()) < MAX_APPEND_AGE_MS;
            var time = batch.timestampType() == TimestampType.LOG_APPEND_TIME && isCurrent
                    ? "now"
                    : Long.toString(record.timestamp());
            lines.add("%d at %s: %s = %s %s"
                    .formatted(
                            record.offset(),
                            time,
                            text(record.key()),
                            text(record.value()),
                            Arrays.toString(record.headers())));
        }
    }

    private static String text(ByteBuffer bytes) {
        return UTF_8.decode(bytes).toString();
    }
}
