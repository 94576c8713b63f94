package io.millrace.network.frame;

import org.jspecify.annotations.Nullable;

/**
 * Limits the memory of the frames that are partly received, so that a sender who stops or is slow cannot delay ordinary requests.
 *
 * <p>A frame's buffer grows fourfold when it is full, and each range of buffer sizes has a budget of its own. A connection only waits for a
 * larger range than the one it holds, and the largest completes any frame, so connections cannot deadlock. Buffers of the smallest range never
 * wait. While a budget is less than half used, a buffer is allocated ahead of its bytes, which saves the copies. Safe for any thread.
 */
public final class FrameMemory {
    static final int GROWTH_FACTOR = 4;

    /** The largest buffer of each range. */
    private static final int[] BUFFER_BYTES_MAX = {ReusedChunk.BYTES, 512 << 10, 2 << 20, 8 << 20, Integer.MAX_VALUE};
    /** The budget of each range, in eighths of the limit. */
    private static final int[] EIGHTHS = {2, 1, 3, 1, 1};

    private final MemoryBudget requests;
    private final MemoryBudget[] ranges = new MemoryBudget[EIGHTHS.length];

    /** @param requests the memory of complete requests. While it is used up, no frame grows beyond the smallest range */
    public FrameMemory(long bytesMax, MemoryBudget requests) {
        this.requests = requests;
        for (int i = 0; i < ranges.length; i++) {
            ranges[i] = new MemoryBudget(Math.max(1, bytesMax / 8 * EIGHTHS[i]));
        }
    }

    public long used() {
        long used = 0;
        for (MemoryBudget range : ranges) {
            used += range.used();
        }
        return used;
    }

    /** The size that follows a full buffer. */
    static int grown(int bufferBytes, int frameBytes) {
        int range = range(bufferBytes + 1);
        return Math.min(
                frameBytes,
                range == 0 ? Math.min(GROWTH_FACTOR * bufferBytes, BUFFER_BYTES_MAX[0]) : BUFFER_BYTES_MAX[range]);
    }

    private static int range(int bufferBytes) {
        int range = 0;
        while (bufferBytes > BUFFER_BYTES_MAX[range]) {
            range++;
        }
        return range;
    }

    Share newShare() {
        return new Share();
    }

    /** The one buffer of a connection that counts. Owned by its event loop. */
    final class Share {
        private int bytes;
        private @Nullable MemoryBudget missing;

        /** Replaces the buffer with one for bytes that may never come, if there is plenty of memory. */
        boolean tryAhead(int bufferBytes) {
            if (bufferBytes == bytes) {
                return true;
            }
            boolean taken = budget(bufferBytes).tryTakeIfHalfFree(bufferBytes);
            if (taken) {
                replace(bufferBytes);
            }
            return taken;
        }

        /** Replaces the buffer with one that the received bytes justify. Never fails in the smallest range. */
        boolean tryHold(int bufferBytes) {
            MemoryBudget budget = budget(bufferBytes);
            if (budget == ranges[0]) {
                budget.take(bufferBytes);
            } else if (!requests.hasRoom()) {
                missing = requests;
                return false;
            } else if (!budget.tryTake(bufferBytes)) {
                missing = budget;
                return false;
            }
            replace(bufferBytes);
            return true;
        }

        void release() {
            replace(0);
        }

        private void replace(int bufferBytes) {
            if (bytes > 0) {
                budget(bytes).giveBack(bytes);
            }
            bytes = bufferBytes;
            missing = null;
        }

        /** Whether the last {@link #tryHold} has failed. */
        boolean isWaiting() {
            return missing != null;
        }

        /** Calls back once when {@link #tryHold} may succeed. */
        void await(Runnable onRoom) {
            if (missing == null) {
                onRoom.run();
            } else {
                missing.await(onRoom);
            }
        }

        boolean delaysOthers() {
            return bytes > 0 && budget(bytes).hasWaiters();
        }

        private MemoryBudget budget(int bufferBytes) {
            return ranges[range(bufferBytes)];
        }
    }
}
