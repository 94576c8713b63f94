package io.millrace.network.frame;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.util.concurrent.FastThreadLocal;
import org.jspecify.annotations.Nullable;

/**
 * The chunk that an event loop reads its busy connections into. Their requests are usually done before the next read, so the chunk is used
 * again. The allocator does not cache buffers of this size, and would take a lock for each.
 */
final class ReusedChunk {
    /** Holds the five requests that a producer has in flight, each with a batch of the default size. One read then gets them all. */
    static final int BYTES = 128 << 10;

    private static final FastThreadLocal<ReusedChunk> OF_THREAD = new FastThreadLocal<>() {
        @Override
        protected ReusedChunk initialValue() {
            return new ReusedChunk();
        }

        @Override
        protected void onRemoval(ReusedChunk ofEndingThread) {
            ofEndingThread.release();
        }
    };

    private @Nullable ByteBuf last;

    private ReusedChunk() {}

    /** Returns an empty chunk, which the caller releases. */
    static ByteBuf take(ByteBufAllocator allocator) {
        return OF_THREAD.get().next(allocator).retain();
    }

    private ByteBuf next(ByteBufAllocator allocator) {
        ByteBuf chunk = last;
        if (chunk != null && chunk.refCnt() == 1) {
            return chunk.clear();
        }
        release();
        chunk = allocator.directBuffer(BYTES, BYTES);
        last = chunk;
        return chunk;
    }

    private void release() {
        if (last != null) {
            last.release();
            last = null;
        }
    }
}
