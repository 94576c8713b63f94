package io.millrace.queues.share;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.records.LoadedBatch;
import io.millrace.protocol.records.RecordStream;
import io.millrace.queues.delivery.AcquiredRange;
import io.millrace.queues.delivery.OffsetRanges;
import io.millrace.queues.delivery.OffsetRanges.Range;
import io.millrace.queues.share.SliceBatches.Batch;
import io.millrace.storage.LogSlice;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the acquired records out of their batches, so that a member does not get those of others again and again. A trimmed batch keeps
 * its header, as after compaction, and is not compressed. A batch stays as it is if that is smaller. Used by one thread.
 */
final class TrimmedBatches {
    private static final Logger LOG = LoggerFactory.getLogger(TrimmedBatches.class);
    private static final int COPY_BYTES_MAX = 2 << 20;

    /** If the acquired records are so much of their batches, sending the file costs less than a copy. */
    private static final double ZERO_COPY_SHARE = 0.875;

    private static final int COMPRESSION_BITS = 7;

    private final SliceBatches slice;
    private final OffsetRanges<Boolean> acquired = new OffsetRanges<>();

    private TrimmedBatches(SliceBatches slice, List<AcquiredRange> ranges) {
        this.slice = slice;
        ranges.forEach(range -> acquired.put(range.firstOffset(), range.lastOffset(), true));
    }

    /** Returns a part of the slice, which takes it over, or else a copy, and releases the slice. */
    static BaseRecords of(SliceBatches slice, List<AcquiredRange> ranges) {
        LogSlice whole = slice.part(ranges);
        try {
            MemoryRecords copy = new TrimmedBatches(slice, ranges).copy(whole.sizeInBytes());
            if (copy != null) {
                whole.release();
                return copy;
            }
        } catch (IOException | KafkaException e) {
            LOG.debug(
                    "A member gets the whole batches from offset {}",
                    ranges.getFirst().firstOffset(),
                    e);
        }
        return whole;
    }

    private List<Range<Boolean>> ranges(Batch batch) {
        return acquired.between(batch.firstOffset(), batch.lastOffset());
    }

    private long count(Batch batch) {
        long count = 0;
        for (Range<Boolean> range : ranges(batch)) {
            count += range.size();
        }
        return Math.min(count, batch.recordCount());
    }

    /** Returns null if a copy saves too little, or is too large. */
    private @Nullable MemoryRecords copy(int wholeBytes) throws IOException {
        List<Batch> needed =
                slice.batches().stream().filter(batch -> count(batch) > 0).toList();
        long expectedBytes = needed.stream()
                .mapToLong(batch -> batch.size() * count(batch) / batch.recordCount())
                .sum();
        if (expectedBytes >= ZERO_COPY_SHARE * wholeBytes || expectedBytes > COPY_BYTES_MAX) {
            return null;
        }
        var out = new ByteArrayOutputStream((int) expectedBytes + needed.size() * RecordBatchFormat.HEADER_SIZE);
        for (Batch batch : needed) {
            try (LoadedBatch loaded = slice.load(batch)) {
                ByteBuffer bytes =
                        count(batch) == batch.recordCount() ? loaded.bytes() : trim(loaded.bytes(), ranges(batch));
                if (bytes.remaining() > COPY_BYTES_MAX - out.size()) {
                    return null;
                }
                out.write(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
            }
        }
        return MemoryRecords.readableRecords(ByteBuffer.wrap(out.toByteArray()));
    }

    private static ByteBuffer trim(ByteBuffer batch, List<Range<Boolean>> ranges) throws IOException {
        if (!RecordBatchFormat.hasValidCrc(batch, 0)) {
            return batch; // a new checksum would hide the damage
        }
        var bytes = new ByteArrayOutputStream();
        bytes.write(batch.array(), batch.arrayOffset(), RecordBatchFormat.HEADER_SIZE);
        int count = 0;
        try (RecordStream records = RecordStream.of(batch.duplicate());
                var out = new DataOutputStream(bytes)) {
            int index = 0;
            while (records.next() && records.offset() <= ranges.getLast().last()) {
                while (records.offset() > ranges.get(index).last()) {
                    index++;
                }
                if (records.offset() >= ranges.get(index).first()) {
                    if (records.sizeInBytes() > Math.min(batch.remaining(), COPY_BYTES_MAX) - bytes.size()) {
                        return batch;
                    }
                    records.copyTo(out, records.timestamp() - RecordBatchFormat.baseTimestamp(batch, 0), (int)
                            (records.offset() - RecordBatchFormat.baseOffset(batch, 0)));
                    count++;
                }
            }
        }
        ByteBuffer trimmed = ByteBuffer.wrap(bytes.toByteArray());
        trimmed.putInt(RecordBatchFormat.LENGTH, trimmed.limit() - RecordBatchFormat.LOG_OVERHEAD)
                .putShort(RecordBatchFormat.ATTRIBUTES, (short)
                        (RecordBatchFormat.attributes(batch, 0) & ~COMPRESSION_BITS))
                .putInt(RecordBatchFormat.RECORD_COUNT, count);
        return trimmed.putInt(RecordBatchFormat.CRC, RecordBatchFormat.computeCrc(trimmed, 0));
    }
}
