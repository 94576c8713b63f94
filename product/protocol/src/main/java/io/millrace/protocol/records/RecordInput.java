package io.millrace.protocol.records;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import org.apache.kafka.common.InvalidRecordException;

/** Reads numbers and bytes from the records of a batch, through a small buffer. Not thread-safe. */
final class RecordInput implements Closeable {
    private static final int VARINT_BYTES_MAX = 5;
    private static final int VARLONG_BYTES_MAX = 10;
    private static final int BUFFER_BYTES_MIN = 256;
    private static final int BUFFER_BYTES_MAX = 16 << 10;

    private final InputStream in;
    private final boolean decompresses;
    private final byte[] buffer;
    private long bufferStart;
    private int next;
    private int end;

    /** Receives bytes piece by piece. */
    interface Sink {
        void write(byte[] bytes, int at, int length) throws IOException;
    }

    /** @param decompresses whether a failure of the stream means corrupt data rather than a failed read */
    RecordInput(InputStream in, boolean decompresses, long expectedBytes) {
        this.in = in;
        this.decompresses = decompresses;
        this.buffer = new byte[Math.clamp(expectedBytes, BUFFER_BYTES_MIN, BUFFER_BYTES_MAX)];
    }

    /** Number of bytes read so far. */
    long position() {
        return bufferStart + next;
    }

    boolean isAtEnd() throws IOException {
        return next == end && !fill();
    }

    int varint() throws IOException {
        int zigzag = (int) unsigned(VARINT_BYTES_MAX);
        return (zigzag >>> 1) ^ -(zigzag & 1);
    }

    long varlong() throws IOException {
        long zigzag = unsigned(VARLONG_BYTES_MAX);
        return (zigzag >>> 1) ^ -(zigzag & 1);
    }

    private long unsigned(int bytesMax) throws IOException {
        long value = 0;
        for (int i = 0; i < bytesMax; i++) {
            requireMore();
            byte part = buffer[next++];
            value |= (part & 0x7fL) << (7 * i);
            if (part >= 0) {
                return value;
            }
        }
        throw new InvalidRecordException("A number in a record has more than " + bytesMax + " bytes");
    }

    void skip(int bytes) throws IOException {
        if (bytes <= end - next) {
            next += bytes;
        } else {
            transfer(bytes, (_, _, _) -> {});
        }
    }

    void transfer(int bytes, Sink sink) throws IOException {
        int left = bytes;
        while (left > 0) {
            requireMore();
            int length = Math.min(left, end - next);
            sink.write(buffer, next, length);
            next += length;
            left -= length;
        }
    }

    private void requireMore() throws IOException {
        if (isAtEnd()) {
            throw new InvalidRecordException("The record batch ends before its last record is complete");
        }
    }

    private boolean fill() throws IOException {
        bufferStart += end;
        next = 0;
        end = 0;
        try {
            // Like Kafka's consumer, take a read of no bytes for the end. An empty LZ4 block causes one.
            end = decompresses ? Math.max(0, in.read(buffer)) : in.readNBytes(buffer, 0, buffer.length);
        } catch (IOException | RuntimeException failure) {
            if (decompresses) {
                throw Decompression.failed(failure);
            }
            throw failure;
        }
        return end > 0;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
