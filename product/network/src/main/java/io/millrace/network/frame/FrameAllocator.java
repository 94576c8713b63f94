package io.millrace.network.frame;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;

/** Makes a channel read into the buffers of its {@link FrameReader}, which saves a copy. */
public final class FrameAllocator extends DefaultMaxMessagesRecvByteBufAllocator {
    /** Reads from a busy socket before the next connection has its turn. Their responses are sent together. */
    private static final int READS_PER_TURN = 4;

    private final FrameReader reader;
    private boolean bypassesReader;

    public FrameAllocator(FrameReader reader) {
        this.reader = reader;
        maxMessagesPerRead(READS_PER_TURN);
    }

    /** Reads into separate buffers from now on, as TLS needs them. A channel cannot change its allocator after the first read. */
    public void bypassReader() {
        bypassesReader = true;
    }

    @Override
    public FrameHandle newHandle() {
        return new FrameHandle();
    }

    final class FrameHandle extends MaxMessageHandle {
        @Override
        public int guess() {
            return FrameReader.CHUNK_BYTES;
        }

        @Override
        public ByteBuf allocate(ByteBufAllocator allocator) {
            return bypassesReader ? allocator.directBuffer(guess()) : reader.readBuffer(allocator);
        }
    }
}
