package io.millrace.replication.validation;

import java.io.IOException;
import java.io.InputStream;
import org.apache.kafka.common.InvalidRecordException;

/**
 * Reads the records of a decompressed stream without keeping them in memory, and checks that the fields of each fill exactly
 * its size. Kafka's iterator that skips keys and values does not check that, so it accepts records that no consumer can read.
 * {@link RecordCursor} shows the format. Not thread-safe.
 */
final class RecordStream {
    /** Empty headers compress to almost nothing, but take about 100 bytes of heap each when the record is read. */
    static final int HEADERS_MAX = 100_000;

    private static final int VARINT_BYTES_MAX = 5;
    private static final int VARLONG_BYTES_MAX = 10;

    private final InputStream in;
    private final int recordBytesMax;
    private long position;
    private long recordEnd;

    RecordStream(InputStream in, int recordBytesMax) {
        this.in = in;
        this.recordBytesMax = recordBytesMax;
    }

    /** The fields of a record that validation needs. */
    record Fields(long timestampDelta, int offsetDelta, boolean hasKey) {}

    /** Number of bytes read so far. */
    long position() {
        return position;
    }

    /** @throws InvalidRecordException if the record is malformed or too large */
    Fields next() throws IOException {
        recordEnd = Long.MAX_VALUE;
        int size = varint();
        requireRange("size", size, recordBytesMax);
        recordEnd = position + size;
        skip(1);
        Fields fields = new Fields(varlong(), varint(), skipNullable());
        skipNullable();
        int headers = varint();
        requireRange("header count", headers, HEADERS_MAX);
        for (int i = 0; i < headers; i++) {
            skip(varint());
            skipNullable();
        }
        if (position != recordEnd) {
            throw new InvalidRecordException("The fields of a record do not add up to its size of " + size + " bytes");
        }
        return fields;
    }

    void requireEnd() throws IOException {
        if (in.read() >= 0) {
            throw new InvalidRecordException("The record batch has more bytes than its records");
        }
    }

    private static void requireRange(String name, int value, long max) {
        if (value < 0 || value > max) {
            throw new InvalidRecordException("A record has the " + name + " " + value + "; allowed are 0 to " + max);
        }
    }

    private boolean skipNullable() throws IOException {
        int size = varint();
        skip(Math.max(0, size));
        return size >= 0;
    }

    private void skip(int bytes) throws IOException {
        requireRange("field size", bytes, recordEnd - position);
        long end = position + bytes;
        while (position < end) {
            long skipped = in.skip(end - position);
            if (skipped > 0) {
                position += skipped;
            } else {
                nextByte();
            }
        }
    }

    private int varint() throws IOException {
        int zigzag = (int) unsigned(VARINT_BYTES_MAX);
        return (zigzag >>> 1) ^ -(zigzag & 1);
    }

    private long varlong() throws IOException {
        long zigzag = unsigned(VARLONG_BYTES_MAX);
        return (zigzag >>> 1) ^ -(zigzag & 1);
    }

    private long unsigned(int bytesMax) throws IOException {
        long value = 0;
        for (int i = 0; i < bytesMax; i++) {
            int next = nextByte();
            value |= (next & 0x7fL) << (7 * i);
            if (next < 0x80) {
                return value;
            }
        }
        throw new InvalidRecordException("A number in a record has more than " + bytesMax + " bytes");
    }

    private int nextByte() throws IOException {
        int next = in.read();
        if (next < 0) {
            throw new InvalidRecordException("The record batch ends before its last record is complete");
        }
        position++;
        return next;
    }
}
