package io.millrace.network.frame;

import io.millrace.protocol.ResponseFrame;
import io.millrace.storage.LogSlice;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Writable;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.jspecify.annotations.Nullable;

/**
 * Writes responses to a channel. Encoded bytes are collected in a buffer that several responses share. Large log slices
 * are sent from their file; small ones are copied into the buffer, which costs less than a system call for each. Owned
 * by one thread at a time.
 */
public class ResponseWriter implements Writable {
    /** Log slices up to this size are copied. */
    static final int COPIED_SLICE_BYTES_MAX = 16 << 10;

    private static final int SMALL_RESPONSE_BYTES_MAX = 64 << 10;

    /** Enough for the responses to a producer's five requests in flight, so that the buffer does not have to grow. */
    private static final int BUFFER_BYTES_MIN = 512;

    private final Channel channel;
    private final NetworkTraffic traffic;
    private @Nullable ByteBuf buffer;
    private boolean needsFlush;

    public ResponseWriter(Channel channel, NetworkTraffic traffic) {
        this.channel = channel;
        this.traffic = traffic;
    }

    /**
     * Adds a response.
     *
     * @throws UncheckedIOException if a log slice cannot be read. The channel then has half a response and must be
     *     closed
     */
    public void write(ResponseFrame frame) {
        // The slices of a small response are mostly copied. A buffer that grows would copy them again.
        buffer(frame.totalSize() <= SMALL_RESPONSE_BYTES_MAX ? frame.totalSize() : frame.sizeExcludingZeroCopy());
        frame.writeTo(this);
    }

    /** Passes the buffered bytes to the channel. The caller flushes it. */
    public void finish() {
        ByteBuf last = buffer;
        if (last != null) {
            buffer = null;
            traffic.sent(last.readableBytes());
            send(last);
        }
    }

    /** Sends all that was added. */
    public void flush() {
        finish();
        if (needsFlush) {
            needsFlush = false;
            channel.flush();
        }
    }

    /** Passes a buffer to the channel, which releases it. */
    void send(ByteBuf bytes) {
        needsFlush = true;
        var _ = channel.write(bytes, channel.voidPromise());
    }

    /** Releases the buffered bytes without sending them. */
    public void discard() {
        if (buffer != null) {
            buffer.release();
            buffer = null;
        }
    }

    final int bufferedBytes() {
        return buffer == null ? 0 : buffer.readableBytes();
    }

    /** The buffer, with space for the given number of further bytes. */
    ByteBuf buffer(int bytes) {
        if (buffer == null) {
            buffer = channel.alloc().directBuffer(Math.max(BUFFER_BYTES_MIN, bytes));
        }
        return buffer.ensureWritable(bytes);
    }

    @Override
    public void writeByte(byte value) {
        buffer(Byte.BYTES).writeByte(value);
    }

    @Override
    public void writeShort(short value) {
        buffer(Short.BYTES).writeShort(value);
    }

    @Override
    public void writeInt(int value) {
        buffer(Integer.BYTES).writeInt(value);
    }

    @Override
    public void writeLong(long value) {
        buffer(Long.BYTES).writeLong(value);
    }

    @Override
    public void writeDouble(double value) {
        buffer(Double.BYTES).writeDouble(value);
    }

    @Override
    public void writeByteArray(byte[] bytes) {
        buffer(bytes.length).writeBytes(bytes);
    }

    @Override
    public void writeUnsignedVarint(int value) {
        ByteBuf target = buffer(ByteUtils.sizeOfUnsignedVarint(value));
        int rest = value;
        while ((rest & ~0x7f) != 0) {
            target.writeByte((rest & 0x7f) | 0x80);
            rest >>>= 7;
        }
        target.writeByte(rest);
    }

    @Override
    public void writeVarint(int value) {
        writeUnsignedVarint((value << 1) ^ (value >> 31));
    }

    @Override
    public void writeVarlong(long value) {
        ByteBuf target = buffer(ByteUtils.sizeOfVarlong(value));
        long rest = (value << 1) ^ (value >> 63);
        while ((rest & ~0x7fL) != 0) {
            target.writeByte((int) (rest & 0x7f) | 0x80);
            rest >>>= 7;
        }
        target.writeByte((int) rest);
    }

    @Override
    public void writeByteBuffer(ByteBuffer bytes) {
        buffer(bytes.remaining()).writeBytes(bytes.duplicate());
    }

    @Override
    public void writeRecords(BaseRecords records) {
        switch (records) {
            case LogSlice slice -> writeSlice(slice);
            case MemoryRecords memory -> writeByteBuffer(memory.buffer());
            default -> throw new IllegalArgumentException("Cannot write records of " + records.getClass());
        }
    }

    private void writeSlice(LogSlice slice) {
        if (slice.sizeInBytes() > COPIED_SLICE_BYTES_MAX) {
            finish();
            sendFromFile(new LogSliceRegion(slice));
        } else if (slice.isEmpty()) {
            slice.release();
        } else {
            copy(slice);
        }
    }

    private void sendFromFile(LogSliceRegion region) {
        traffic.sent((int) region.count());
        needsFlush = true;
        var _ = channel.write(region).addListener(sent -> {
            if (!sent.isSuccess()) {
                region.transferFailed(sent.cause());
                channel.pipeline().fireExceptionCaught(sent.cause());
            }
        });
    }

    private void copy(LogSlice slice) {
        int size = slice.sizeInBytes();
        ByteBuf target = buffer(size);
        try {
            int copied = slice.copyTo(target.internalNioBuffer(target.writerIndex(), size), 0);
            if (copied < size) {
                throw new EOFException(
                        "The segment file ends " + (size - copied) + " bytes before the end of the slice");
            }
            target.writerIndex(target.writerIndex() + size);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        } finally {
            slice.release();
        }
    }
}
