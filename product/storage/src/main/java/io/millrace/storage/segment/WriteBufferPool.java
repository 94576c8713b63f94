package io.millrace.storage.segment;

import io.millrace.storage.disk.BlockFile;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/** The memory for the {@link WriteBuffer}s of one log directory. Safe for any thread. */
public final class WriteBufferPool {
    static final int BUFFERS_PER_BROKER = 64;

    private final Deque<ByteBuffer> free = new ArrayDeque<>();
    private int unallocated;

    public WriteBufferPool(int logDirectories) {
        this.unallocated = BUFFERS_PER_BROKER / logDirectories;
    }

    /**
     * Returns null if all buffers are in use.
     *
     * @param bytes the same for all calls
     */
    synchronized @Nullable ByteBuffer take(int bytes) {
        if (free.isEmpty() && unallocated > 0) {
            unallocated--;
            return BlockFile.buffer(bytes).slice(0, bytes);
        }
        return free.poll();
    }

    synchronized void giveBack(ByteBuffer buffer) {
        free.push(buffer.clear());
    }
}
