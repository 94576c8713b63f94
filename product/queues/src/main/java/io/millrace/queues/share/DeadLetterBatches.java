package io.millrace.queues.share;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.records.BatchEncoder;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the dead letters of consecutive offsets as batches. Small letters share a batch, and a large one has its own. Keeps no
 * reference to the original records. Used by one thread.
 */
final class DeadLetterBatches {
    /** Encoded bytes after which the batches should be sent. */
    private static final int FULL_BYTES = 512 << 10;

    private static final int SHARED_BYTES_MAX = 128 << 10;

    /** @param omissions number of letters without the contents of their record */
    record Batch(MemoryRecords records, long firstOffset, long lastOffset, int omissions) {
        long count() {
            return lastOffset - firstOffset + 1;
        }
    }

    /** @param isIncomplete whether the letter lacks contents that it should have */
    record Letter(@Nullable ByteBuffer key, @Nullable ByteBuffer value, List<Header> headers, boolean isIncomplete) {
        private int sizeInBytes(int index) {
            return DefaultRecord.sizeInBytes(index, 0, key, value, headers.toArray(Header[]::new));
        }

        private void writeTo(DataOutputStream out, int index) throws IOException {
            DefaultRecord.writeTo(out, index, 0, key, value, headers.toArray(Header[]::new));
        }
    }

    private final int bytesMax;
    private final int sharedBytesMax;
    private final List<Batch> batches = new ArrayList<>();
    private long encodedBytes;
    private long nextOffset;
    private String skipReason = "";

    /** The uncompressed letters of the next shared batch. */
    private final ByteArrayOutputStream pending = new ByteArrayOutputStream();

    private int pendingCount;
    private int pendingOmissions;
    private CompressionType pendingCodec = CompressionType.NONE;

    /**
     * @param bytesMax maximum size of a batch
     * @param shares whether letters may share a batch
     */
    DeadLetterBatches(long firstOffset, int bytesMax, boolean shares) {
        this.nextOffset = firstOffset;
        this.bytesMax = bytesMax;
        this.sharedBytesMax = shares ? Math.min(SHARED_BYTES_MAX, bytesMax / 2) : 0;
    }

    /** The offset that the next letter stands for. */
    long nextOffset() {
        return nextOffset;
    }

    boolean isFull() {
        return encodedBytes >= FULL_BYTES;
    }

    /**
     * Adds the letter of the next offset. Returns false and adds nothing if it has contents that do not fit into a batch.
     *
     * @param codec that of the original record, which may fit only while it is compressed
     */
    boolean add(Letter letter, CompressionType codec) throws IOException {
        if (pending.size() + (long) letter.sizeInBytes(pendingCount) > sharedBytesMax) {
            flush();
        }
        int size = letter.sizeInBytes(pendingCount);
        if (size > sharedBytesMax && !letter.isIncomplete()) {
            boolean isTooLarge = size > bytesMax - RecordBatchFormat.HEADER_SIZE;
            CompressionType used = isTooLarge && codec == CompressionType.NONE ? CompressionType.GZIP : codec;
            MemoryRecords records = encode(1, used, size, bytesMax, out -> letter.writeTo(out, 0));
            if (records != null) {
                append(new Batch(records, nextOffset, nextOffset, 0));
                nextOffset++;
            }
            return records != null;
        }
        letter.writeTo(new DataOutputStream(pending), pendingCount++);
        pendingOmissions += letter.isIncomplete() ? 1 : 0;
        pendingCodec = codec == CompressionType.NONE ? pendingCodec : codec;
        nextOffset++;
        return true;
    }

    /** Leaves the next offset without a letter, so that its record stays unfinished. */
    void skip(String reason) throws IOException {
        flush();
        skipReason = "The record at offset " + nextOffset++ + " cannot be copied. " + reason;
    }

    /** The reason of the last {@link #skip}; empty without one. */
    String skipReason() {
        return skipReason;
    }

    /** Returns the batches of all letters, in order. */
    List<Batch> finish() throws IOException {
        flush();
        return batches;
    }

    private void flush() throws IOException {
        if (pendingCount > 0) {
            MemoryRecords records =
                    encode(pendingCount, pendingCodec, pending.size(), Integer.MAX_VALUE, pending::writeTo);
            append(new Batch(
                    Objects.requireNonNull(records), nextOffset - pendingCount, nextOffset - 1, pendingOmissions));
            pending.reset();
            pendingCount = 0;
            pendingOmissions = 0;
            pendingCodec = CompressionType.NONE;
        }
    }

    private void append(Batch batch) {
        batches.add(batch);
        encodedBytes += batch.records().sizeInBytes();
    }

    /** Returns null if the batch is larger than {@code bytesMax}. */
    private static @Nullable MemoryRecords encode(
            int count, CompressionType codec, int recordBytes, int bytesMax, BatchEncoder.Records records)
            throws IOException {
        long nowMs = System.currentTimeMillis();
        ByteBuffer header = ByteBuffer.allocate(RecordBatchFormat.HEADER_SIZE);
        DefaultRecordBatch.writeHeader(
                header,
                0,
                count - 1,
                RecordBatchFormat.HEADER_SIZE,
                RecordBatch.MAGIC_VALUE_V2,
                codec,
                TimestampType.CREATE_TIME,
                nowMs,
                nowMs,
                RecordBatch.NO_PRODUCER_ID,
                RecordBatch.NO_PRODUCER_EPOCH,
                RecordBatch.NO_SEQUENCE,
                false,
                false,
                false,
                RecordBatch.NO_PARTITION_LEADER_EPOCH,
                count);
        LimitedOutput out = new LimitedOutput(codec == CompressionType.NONE ? recordBytes : 0, bytesMax);
        BatchEncoder.encode(header.clear(), Compression.of(codec).build(), records, out);
        return out.batch(header);
    }

    /** Collects the bytes behind a batch header, and discards all that follow once the batch is too large. */
    private static final class LimitedOutput extends ByteArrayOutputStream {
        private final int bytesMax;
        private boolean isTooLarge;

        LimitedOutput(int expectedBytes, int bytesMax) {
            super(RecordBatchFormat.HEADER_SIZE + expectedBytes);
            this.bytesMax = bytesMax;
            this.count = RecordBatchFormat.HEADER_SIZE;
        }

        @Override
        public synchronized void write(byte[] bytes, int at, int length) {
            isTooLarge |= length > bytesMax - count;
            if (!isTooLarge) {
                if (count + length > buf.length) {
                    buf = Arrays.copyOf(buf, Math.clamp(2L * buf.length, count + length, bytesMax));
                }
                super.write(bytes, at, length);
            }
        }

        @Nullable
        MemoryRecords batch(ByteBuffer header) {
            ByteBuffer batch = ByteBuffer.wrap(buf, 0, count).put(0, header, 0, RecordBatchFormat.HEADER_SIZE);
            return isTooLarge ? null : MemoryRecords.readableRecords(batch);
        }
    }
}
