package io.millrace.cli.log;

import io.millrace.cli.output.JsonText;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.storage.inspect.LogItem;
import io.millrace.system.IoConsumer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.jspecify.annotations.Nullable;

/** The header fields and records of a batch, for output. */
final class BatchContents {
    private static final List<String> COMPRESSION_TYPES = List.of("none", "gzip", "snappy", "lz4", "zstd");

    private BatchContents() {}

    static Map<String, @Nullable Object> headerFields(LogItem.Batch batch) {
        ByteBuffer header = batch.header();
        return JsonText.object(
                "baseOffset", RecordBatchFormat.baseOffset(header, 0),
                "lastOffset", RecordBatchFormat.lastOffset(header, 0),
                "position", batch.position(),
                "size", RecordBatchFormat.sizeInBytes(header, 0),
                "records", RecordBatchFormat.recordCount(header, 0),
                "magic", RecordBatchFormat.magic(header, 0),
                "codec", compressionType(RecordBatchFormat.compressionId(header, 0)),
                "leaderEpoch", RecordBatchFormat.leaderEpoch(header, 0),
                "timestampType", RecordBatchFormat.isLogAppendTime(header, 0) ? "LogAppendTime" : "CreateTime",
                "baseTimestamp", RecordBatchFormat.baseTimestamp(header, 0),
                "maxTimestamp", RecordBatchFormat.maxTimestamp(header, 0),
                "producerId", RecordBatchFormat.producerId(header, 0),
                "producerEpoch", RecordBatchFormat.producerEpoch(header, 0),
                "baseSequence", RecordBatchFormat.baseSequence(header, 0),
                "transactional", RecordBatchFormat.isTransactional(header, 0),
                "control", RecordBatchFormat.isControl(header, 0),
                "crc", Integer.toUnsignedLong(RecordBatchFormat.crc(header, 0)),
                "intact", batch.intact());
    }

    private static String compressionType(int id) {
        return id < COMPRESSION_TYPES.size() ? COMPRESSION_TYPES.get(id) : "unknown " + id;
    }

    /** Passes on each record; none if only the header of the batch was read. */
    static void forEachRecord(LogItem.Batch batch, IoConsumer<Record> action) throws IOException {
        ByteBuffer whole = batch.bytes();
        if (whole == null) {
            return;
        }
        MutableRecordBatch records =
                MemoryRecords.readableRecords(whole).batches().iterator().next();
        try (var iterator = records.streamingIterator(BufferSupplier.NO_CACHING)) {
            while (iterator.hasNext()) {
                action.accept(iterator.next());
            }
        }
    }
}
