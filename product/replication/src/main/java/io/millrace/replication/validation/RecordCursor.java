package io.millrace.replication.validation;

import java.nio.ByteBuffer;
import org.apache.kafka.common.InvalidRecordException;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the uncompressed records of a batch (format v2) without allocating objects, and checks that every
 * length fits.
 *
 * <pre>
 * length: varint  attributes: int8  timestampDelta: varlong  offsetDelta: varint
 * keyLength: varint (-1: null)  key  valueLength: varint (-1: null)  value
 * headers: varint count, each  keyLength: varint  key  valueLength: varint (-1: null)  value
 * </pre>
 *
 * <p>Source: Kafka protocol guide, "Record". Varints are zigzag. Not thread-safe.
 */
final class RecordCursor {
    /** Where the key starts in a record if each field before it has one byte. */
    private static final int KEY_POSITION_MIN = 5;

    private static final long PREFIX_MASK = (1L << (Byte.SIZE * SchemaCheck.PREFIX_BYTES)) - 1;

    private final ByteBuffer buffer;
    private final int limit;
    private final @Nullable SchemaCheck schemas;
    private final RecordLayout fields;
    private long acceptedKeyPrefix = -1;
    private long acceptedValuePrefix = -1;
    private int position;
    private int recordEnd;
    private boolean hasConsecutiveOffsets = true;
    private int largestRecordBytes;
    private int mostHeaders;

    interface Visitor {
        void visit(int index, long timestampDelta, boolean hasKey);
    }

    /**
     * @param position of the first record
     * @param schemas inspects the well-formed records, except for those with its accepted prefixes
     */
    RecordCursor(ByteBuffer buffer, int position, int limit, @Nullable SchemaCheck schemas) {
        this.schemas = schemas;
        this.fields = new RecordLayout(buffer);
        this.buffer = buffer;
        this.position = position;
        this.limit = limit;
    }

    boolean atEnd() {
        return position == limit;
    }

    /** Whether the offset delta of each record that was read is its index. */
    boolean hasConsecutiveOffsets() {
        return hasConsecutiveOffsets;
    }

    /** Size of the largest record that was read, with its length field. */
    int largestRecordBytes() {
        return largestRecordBytes;
    }

    int mostHeaders() {
        return mostHeaders;
    }

    /**
     * Moves past so many records.
     *
     * @throws InvalidRecordException if one is malformed
     */
    void read(int count, Visitor visitor) {
        for (int index = readSmall(0, count, visitor); index < count; index = readSmall(index + 1, count, visitor)) {
            readAny(index, visitor);
        }
    }

    /**
     * Reads records whose varints have at most two bytes, and returns the index of the first other one. One long holds their fields before the
     * key, which saves a third of the time. It is one method because the broker's JVM might not inline its parts (decision 0005).
     */
    private int readSmall(int first, int count, Visitor visitor) {
        int index = first;
        int start = position;
        for (; index < count && limit - start >= Long.BYTES; index++) {
            long ahead = buffer.getLong(start);
            int at = start + KEY_POSITION_MIN;
            int end;
            if (hasOneByte(ahead)) {
                end = start + 1 + ofOneByte(ahead);
                ahead <<= 16; // with the attributes
            } else if (hasTwoBytes(ahead)) {
                end = start + 2 + ofTwoBytes(ahead);
                ahead <<= 24;
                at++;
            } else {
                break;
            }
            int timestampDelta;
            if (hasOneByte(ahead)) {
                timestampDelta = ofOneByte(ahead);
                ahead <<= 8;
            } else if (hasTwoBytes(ahead)) {
                timestampDelta = ofTwoBytes(ahead);
                ahead <<= 16;
                at++;
            } else {
                break;
            }
            boolean isShort = hasOneByte(ahead);
            int offsetDelta = isShort ? ofOneByte(ahead) : ofTwoBytes(ahead);
            at += isShort ? 0 : 1;
            if (end > limit || at >= end || !(isShort || hasTwoBytes(ahead))) {
                break;
            }
            ahead <<= isShort ? 8 : 16;
            int keyField = at - 1;
            int keySize = ofOneByte(ahead); // has the right sign also if a second byte follows
            if (!hasOneByte(ahead)) {
                at = behindField((long) buffer.getShort(at - 1) << 48, at - 1);
            } else if (keySize > 0) {
                at += keySize;
            }
            if (end - at < Short.BYTES) {
                break;
            }
            int valueField = at;
            at = behindField((long) buffer.getShort(at) << 48, at);
            if (at >= end) {
                break;
            }
            if (at != end - 1 || buffer.get(at) != 0) {
                position = at;
                recordEnd = end;
                skipHeaders();
                inspect(index, keyField, valueField, at);
            } else if (schemas != null
                    && !(hasPrefix(valueField, at, acceptedValuePrefix)
                            && hasPrefix(keyField, valueField, acceptedKeyPrefix))) {
                inspect(index, keyField, valueField, at);
            }
            visitor.visit(index, timestampDelta, keySize >= 0);
            hasConsecutiveOffsets &= offsetDelta == index;
            largestRecordBytes = Math.max(largestRecordBytes, end - start);
            start = end;
        }
        position = start;
        return index;
    }

    /** For a key or value whose length has at most two bytes. The long begins in the fields before it. */
    private boolean hasPrefix(int field, int end, long prefix) {
        if (prefix == SchemaCheck.ANY_PREFIX) {
            return true;
        }
        int prefixEnd = field + (buffer.get(field) < 0 ? 2 : 1) + SchemaCheck.PREFIX_BYTES;
        return prefixEnd <= end && (buffer.getLong(prefixEnd - Long.BYTES) & PREFIX_MASK) == prefix;
    }

    private void inspect(int index, int keyField, int valueField, int headers) {
        if (schemas != null) {
            schemas.inspect(index, fields.at(keyField, valueField, headers));
            acceptedKeyPrefix = schemas.acceptedKeyPrefix();
            acceptedValuePrefix = schemas.acceptedValuePrefix();
        }
    }

    /** Returns the largest int if the length of the key or value has more than two bytes. */
    private static int behindField(long ahead, int at) {
        if (hasOneByte(ahead)) {
            return at + 1 + Math.max(0, ofOneByte(ahead));
        }
        return hasTwoBytes(ahead) ? at + 2 + Math.max(0, ofTwoBytes(ahead)) : Integer.MAX_VALUE;
    }

    /** @param ahead has a varint in its highest bytes */
    private static boolean hasOneByte(long ahead) {
        return ahead >= 0;
    }

    /** For a varint that has more than one byte. */
    private static boolean hasTwoBytes(long ahead) {
        return ahead << 8 >= 0;
    }

    private static int ofOneByte(long ahead) {
        return unzigzag((int) (ahead >>> 56));
    }

    private static int ofTwoBytes(long ahead) {
        return unzigzag(((int) (ahead >>> 56) & 0x7f) | ((int) (ahead >>> 41) & 0x3f80));
    }

    private static int unzigzag(int raw) {
        return (raw >>> 1) ^ -(raw & 1);
    }

    private void readAny(int index, Visitor visitor) {
        int start = position;
        readSize();
        largestRecordBytes = Math.max(largestRecordBytes, recordEnd - start);
        skip(1);
        long timestampDelta = varlong();
        hasConsecutiveOffsets &= varint() == index;
        visitor.visit(index, timestampDelta, readFields(index, position, recordEnd));
    }

    /**
     * Moves past the key, value and headers of one record, and returns whether it has a key.
     *
     * @throws InvalidRecordException unless they fill the range exactly
     */
    boolean readFields(int index, int keyField, int end) {
        position = keyField;
        recordEnd = end;
        boolean hasKey = skipNullable();
        int valueField = position;
        skipNullable();
        int headers = position;
        skipHeaders();
        inspect(index, keyField, valueField, headers);
        return hasKey;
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

    /** The headers are a record's last field. */
    private void skipHeaders() {
        int count = varint();
        if (count < 0 || count > recordEnd - position) {
            throw new InvalidRecordException("A record has the invalid header count " + count);
        }
        mostHeaders = Math.max(mostHeaders, count);
        for (int header = 0; header < count; header++) {
            int keySize = varint();
            if (keySize < 0) {
                throw new InvalidRecordException("A record header has the invalid key size " + keySize);
            }
            skip(keySize);
            skipNullable();
        }
        if (position != recordEnd) {
            throw new InvalidRecordException("A record has " + (recordEnd - position) + " more bytes than its fields");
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

    private int varint() {
        int raw = 0;
        for (int shift = 0; shift <= 28; shift += 7) {
            byte next = nextByte();
            raw |= (next & 0x7f) << shift;
            if (next >= 0) {
                return unzigzag(raw);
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
