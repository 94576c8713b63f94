package io.millrace.compat.conversation;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/** The number and a checksum of records or batches, without the parts that depend on the clock or on the ids of a cluster. */
final class Digest {
    private final long startMs;
    private final CRC32C checksum = new CRC32C();
    private int count;

    Digest(Run run) {
        this.startMs = run.startMs();
    }

    void addRecord(RecordBatch batch, Record record) {
        count++;
        add(record.offset() + " " + time(batch, record.timestamp()));
        add(record.key());
        // The value of a marker is the epoch of the coordinator.
        add(batch.isControlBatch() ? null : record.value());
        for (var header : record.headers()) {
            add(header.key());
            add(ByteBuffer.wrap(header.value()));
        }
    }

    void addHeader(RecordBatch batch) {
        count++;
        add("%d %d %s %s %d %d %b %b"
                .formatted(
                        batch.baseOffset(),
                        batch.lastOffset(),
                        batch.compressionType(),
                        time(batch, batch.maxTimestamp()),
                        batch.producerEpoch(),
                        batch.baseSequence(),
                        batch.isTransactional(),
                        batch.isControlBatch()));
    }

    private String time(RecordBatch batch, long timestamp) {
        if (batch.isControlBatch() || batch.timestampType() == TimestampType.LOG_APPEND_TIME) {
            return "of the broker";
        }
        return timestamp == RecordBatch.NO_TIMESTAMP ? "none" : Long.toString(timestamp - startMs);
    }

    private void add(String text) {
        checksum.update((text + ";").getBytes(UTF_8));
    }

    private void add(@Nullable ByteBuffer bytes) {
        add(bytes == null ? "null" : Integer.toString(bytes.remaining()));
        if (bytes != null) {
            checksum.update(bytes);
        }
    }

    @Override
    public String toString() {
        return "%d (%08x)".formatted(count, checksum.getValue());
    }
}
