package io.millrace.protocol.records;

import io.millrace.protocol.RecordBatchFormat;
import java.io.Closeable;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * Reads the records of a batch (format v2) without loading them, whatever their size and number of headers. Checks that the fields of each fill
 * exactly its size. Kafka's iterator that skips keys and values does not check that, so it accepts records that no consumer can read.
 *
 * <pre>
 * length: varint  attributes: int8  timestampDelta: varlong  offsetDelta: varint
 * keyLength: varint (-1: null)  key  valueLength: varint (-1: null)  value
 * headers: varint count, each  keyLength: varint  key  valueLength: varint (-1: null)  value
 * </pre>
 *
 * <p>Malformed records cause an {@link InvalidRecordException}, and data that cannot be decompressed a {@code CorruptRecordException}. An {@link
 * IOException} is a failure to read or write. Used by one thread.
 */
public final class RecordStream implements Closeable {
    /** Size limit for a check of one decompressed batch. It bounds the time that a few bytes can cost. */
    public static final int DECOMPRESSED_BYTES_MAX = 1 << 30;

    private static final int USUAL_COMPRESSION_RATIO = 4;

    private final RecordInput in;
    private final long baseOffset;
    private final long baseTimestamp;
    private final long maxTimestamp;
    private final boolean logAppendTime;
    private int recordsLeft;

    private Field unread = Field.NONE;
    private long recordEnd;
    private int size;
    private long timestampDelta;
    private int offsetDelta;
    private int keySize;
    private int valueSize;
    private int headerCount;
    private int headerBytes;

    /** The first field of the present record that has not been read. */
    private enum Field {
        KEY,
        VALUE,
        NONE
    }

    private RecordStream(ByteBuffer header, int at, RecordInput in) {
        this.in = in;
        this.baseOffset = RecordBatchFormat.baseOffset(header, at);
        this.baseTimestamp = RecordBatchFormat.baseTimestamp(header, at);
        this.maxTimestamp = RecordBatchFormat.maxTimestamp(header, at);
        this.logAppendTime = RecordBatchFormat.isLogAppendTime(header, at);
        this.recordsLeft = RecordBatchFormat.recordCount(header, at);
    }

    /** Reads the batch between position and limit. That takes the memory {@link BatchMemory#toStream}, which the caller reserves. */
    public static RecordStream of(ByteBuffer batch) {
        int at = batch.position();
        boolean compressed = RecordBatchFormat.compressionId(batch, at) != CompressionType.NONE.id;
        InputStream records = RecordBatchFormat.recordCount(batch, at) == 0
                ? InputStream.nullInputStream()
                : Decompression.open(batch);
        long expectedBytes = (long) batch.remaining() * (compressed ? USUAL_COMPRESSION_RATIO : 1);
        return new RecordStream(batch, at, new RecordInput(records, compressed, expectedBytes));
    }

    /** Reads an uncompressed batch of which only the header is in memory. */
    public static RecordStream ofUncompressed(ByteBuffer header, int at, InputStream records) {
        return new RecordStream(header, at, new RecordInput(records, false, RecordBatchFormat.sizeInBytes(header, at)));
    }

    /** Skips the rest of the present record, and reads the next one up to its key. */
    public boolean next() throws IOException {
        finish();
        if (recordsLeft <= 0) {
            if (!in.isAtEnd()) {
                throw new InvalidRecordException("The record batch has more bytes than its records");
            }
            return false;
        }
        recordsLeft--;
        size = in.varint();
        requireRange("size", size, Integer.MAX_VALUE);
        recordEnd = in.position() + size;
        skip(1);
        timestampDelta = in.varlong();
        offsetDelta = in.varint();
        keySize = in.varint();
        unread = Field.KEY;
        return true;
    }

    /**
     * Checks all remaining records.
     *
     * @throws RecordTooLargeException if they exceed {@link #DECOMPRESSED_BYTES_MAX}
     */
    public void skipAll() throws IOException {
        while (next()) {
            if (recordEnd > DECOMPRESSED_BYTES_MAX) {
                throw new RecordTooLargeException("The records claim more than " + DECOMPRESSED_BYTES_MAX
                        + " bytes when decompressed, and were not checked to their end");
            }
        }
    }

    public long offset() {
        return baseOffset + offsetDelta;
    }

    public long timestamp() {
        return logAppendTime ? maxTimestamp : baseTimestamp + timestampDelta;
    }

    public boolean hasKey() {
        return keySize >= 0;
    }

    /** The size that the record claims, without its length field. */
    public int sizeInBytes() {
        return size;
    }

    /** Size of the decompressed records up to the end of the present one. */
    public long endPosition() {
        return recordEnd;
    }

    /** Passes the key to a digest. Must be the first call that reads on from {@link #next}. */
    public void digestKey(MessageDigest digest) throws IOException {
        requireUnreadKey();
        in.transfer(fieldSize(Math.max(0, keySize)), digest::update);
        readValueSize();
    }

    /** Writes the key to a stream. Must be the first call that reads on from {@link #next}. */
    public void copyKeyTo(OutputStream out) throws IOException {
        requireUnreadKey();
        in.transfer(fieldSize(Math.max(0, keySize)), out::write);
        readValueSize();
    }

    /** Reads on to the value. */
    public boolean hasValue() throws IOException {
        skipKey();
        return valueSize >= 0;
    }

    /** Reads on to the end of the record. */
    public int headerCount() throws IOException {
        finish();
        return headerCount;
    }

    /** Reads on to the end of the record. */
    public int headerBytes() throws IOException {
        finish();
        return headerBytes;
    }

    /** Writes the record with other deltas, without checking its fields. Must be the only call that reads on from {@link #next}. */
    public void copyTo(DataOutputStream out, long newTimestampDelta, int newOffsetDelta) throws IOException {
        requireUnreadKey();
        int rest = fieldSize((int) (recordEnd - in.position()));
        int start = 1
                + ByteUtils.sizeOfVarlong(newTimestampDelta)
                + ByteUtils.sizeOfVarint(newOffsetDelta)
                + ByteUtils.sizeOfVarint(keySize);
        ByteUtils.writeVarint(start + rest, out);
        out.write(0); // the attributes have no meaning
        ByteUtils.writeVarlong(newTimestampDelta, out);
        ByteUtils.writeVarint(newOffsetDelta, out);
        ByteUtils.writeVarint(keySize, out);
        in.transfer(rest, out::write);
        unread = Field.NONE;
    }

    /**
     * Appends key, value and headers with their lengths to a buffer, without checking them. They are smaller than {@link #sizeInBytes}. Must be
     * the only call that reads on from {@link #next}.
     */
    public void loadFields(ByteBuffer into) throws IOException {
        requireUnreadKey();
        int rest = fieldSize((int) (recordEnd - in.position()));
        ByteUtils.writeVarint(keySize, into);
        in.transfer(rest, into::put);
        unread = Field.NONE;
    }

    private void requireUnreadKey() {
        if (unread != Field.KEY) {
            throw new IllegalStateException("The key of the record has been read already");
        }
    }

    private void skipKey() throws IOException {
        if (unread == Field.KEY) {
            skip(Math.max(0, keySize));
            readValueSize();
        }
    }

    private void readValueSize() throws IOException {
        valueSize = in.varint();
        unread = Field.VALUE;
    }

    private void finish() throws IOException {
        if (unread == Field.NONE) {
            return;
        }
        skipKey();
        skip(Math.max(0, valueSize));
        headerCount = in.varint();
        requireRange("header count", headerCount, recordEnd - in.position());
        headerBytes = (int) (recordEnd - in.position());
        for (int i = 0; i < headerCount; i++) {
            skip(in.varint());
            skip(Math.max(0, in.varint()));
        }
        if (in.position() != recordEnd) {
            throw new InvalidRecordException("The fields of a record do not add up to its size of " + size + " bytes");
        }
        unread = Field.NONE;
    }

    private void skip(int bytes) throws IOException {
        in.skip(fieldSize(bytes));
    }

    private int fieldSize(int bytes) {
        requireRange("field size", bytes, recordEnd - in.position());
        return bytes;
    }

    /** @throws InvalidRecordException unless the value is from 0 to {@code max} */
    public static void requireRange(String name, int value, long max) {
        if (value < 0 || value > max) {
            throw new InvalidRecordException("A record has the " + name + " " + value + "; allowed are 0 to " + max);
        }
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
