package io.millrace.replication.validation;

import java.nio.ByteBuffer;
import org.apache.kafka.common.InvalidRecordException;

/**
 * Iterates over the records of an uncompressed batch (format v2) without allocating objects, and checks that every
 * length fits.
 *
 * <pre>
 * length: varint  attributes: int8  timestampDelta: varlong  offsetDelta: varint
 * keyLength: varint (-1: null)  key  valueLength: varint (-1: null)  value
 * headers: varint count, each  keyLength: varint  key  valueLength: varint (-1: null)  value
 * </pre>
 *
 * <p>Source: Kafka protocol guide, "Record". Varints are zigzag. Not thread-safe. The methods stay below 100 bytes of bytecode, so that the
 * broker's JVM inlines them (decision 0005).
 */
final class RecordCursor {
    private final ByteBuffer buffer;
    private final int limit;
    private int position;
    private int recordEnd;
    private long timestampDelta;
    private boolean hasKey;

    /** @param position of the first record */
    RecordCursor(ByteBuffer buffer, int position, int limit) {
        this.buffer = buffer;
        this.position = position;
        this.limit = limit;
    }

    boolean atEnd() {
        return position == limit;
    }

    long timestampDelta() {
        return timestampDelta;
    }

    boolean hasKey() {
        return hasKey;
    }

    /**
     * Moves past the next record.
     *
     * @throws InvalidRecordException if it is malformed
     */
    void next() {
        readSize();
        skip(1);
        timestampDelta = varlong();
        varint();
        hasKey = skipNullable();
        skipNullable();
        skipHeaders();
        if (position != recordEnd) {
            throw new InvalidRecordException("A record has " + (recordEnd - position) + " more bytes than its fields");
        }
    }

    private void readSize() {
        recordEnd = limit;
        int size = varint();
        if (size < 0 || size > limit - position) {
            throw new InvalidRecordException("A record has a size of " + size + " bytes, but only " + (limit - position)
                    + " are left in the batch");
        }
        recordEnd = position + size;
    }

    private void skipHeaders() {
        int count = varint();
        if (count < 0 || count > recordEnd - position) {
            throw new InvalidRecordException("A record has the invalid header count " + count);
        }
        for (int header = 0; header < count; header++) {
            int keySize = varint();
            if (keySize < 0) {
                throw new InvalidRecordException("A record header has the invalid key size " + keySize);
            }
            skip(keySize);
            skipNullable();
        }
    }

    private boolean skipNullable() {
        int size = varint();
        if (size >= 0) {
            skip(size);
        }
        return size >= 0;
    }

    private void skip(int bytes) {
        if (bytes > recordEnd - position) {
            throw new InvalidRecordException("A field of " + bytes + " bytes exceeds its record");
        }
        position += bytes;
    }

    /** Most varints have one or two bytes. They take one read and no loop. */
    private int varint() {
        int at = position;
        if (recordEnd - at < Short.BYTES) {
            return lastVarint();
        }
        int bytes = buffer.getShort(at);
        if (bytes >= 0) {
            return decoded(bytes >> 8, at + 1);
        }
        return (bytes & 0x80) == 0 ? decoded(((bytes >> 8) & 0x7f) | ((bytes & 0x7f) << 7), at + 2) : anyVarint();
    }

    /** A record usually ends with a header count of 0. */
    private int lastVarint() {
        return position < recordEnd && buffer.get(position) == 0 ? decoded(0, position + 1) : anyVarint();
    }

    private int decoded(int zigzag, int end) {
        position = end;
        return (zigzag >>> 1) ^ -(zigzag & 1);
    }

    private int anyVarint() {
        int raw = 0;
        for (int shift = 0; shift <= 28; shift += 7) {
            byte next = nextByte();
            raw |= (next & 0x7f) << shift;
            if (next >= 0) {
                return (raw >>> 1) ^ -(raw & 1);
            }
        }
        throw new InvalidRecordException("A varint has more than 5 bytes");
    }

    private long varlong() {
        long raw = 0;
        for (int shift = 0; shift <= 63; shift += 7) {
            byte next = nextByte();
            raw |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return (raw >>> 1) ^ -(raw & 1);
            }
        }
        throw new InvalidRecordException("A varlong has more than 10 bytes");
    }

    private byte nextByte() {
        if (position >= recordEnd) {
            throw new InvalidRecordException("A field exceeds its record");
        }
        return buffer.get(position++);
    }
}
