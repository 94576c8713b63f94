package io.millrace.network.frame;

import io.millrace.protocol.state.BudgetUsage;
import io.millrace.security.admission.Requester;
import io.millrace.security.admission.SharedBudget;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory of the frames that are partly received, so that a sender who stops or is slow cannot delay ordinary requests.
 *
 * <p>A frame's buffer grows fourfold when it is full, and each range of buffer sizes has a budget of its own. A connection only waits for a
 * larger range than the one it holds, and the largest completes any frame, so connections cannot deadlock. Buffers of the smallest range never
 * wait. While much of a user's share is free, a buffer is allocated ahead of its bytes, which saves the copies. Safe for any thread.
 */
public final class FrameMemory {
    static final int GROWTH_FACTOR = 4;

    /** The largest buffer of each range. */
    private static final int[] BUFFER_BYTES_MAX = {ReusedChunk.BYTES, 512 << 10, 2 << 20, 8 << 20, Integer.MAX_VALUE};
    /** The budget of each range, in eighths of the limit. */
    private static final int[] EIGHTHS = {2, 1, 3, 1, 1};

    private final SharedBudget requests;
    private final SharedBudget[] ranges = new SharedBudget[EIGHTHS.length];

    /** @param requests the memory of complete requests. While a share of it is used up, no frame of that user grows beyond the smallest range */
    public FrameMemory(long bytesMax, SharedBudget requests) {
        this.requests = requests;
        for (int i = 0; i < ranges.length; i++) {
            ranges[i] = new SharedBudget("memory for partly received requests", bytesMax / 8 * EIGHTHS[i]);
        }
    }

    public BudgetUsage usage() {
        return Stream.of(ranges)
                .map(SharedBudget::usage)
                .reduce(BudgetUsage::plus)
                .orElseThrow();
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
        private Requester requester = Requester.BROKERS;
        private int bytes;
        /** The account that has the bytes. */
        private SharedBudget.@Nullable Account charged;

        private SharedBudget.@Nullable Account missing;

        /** Sets the owner of further buffers. */
        void chargeTo(Requester sender) {
            requester = sender;
        }

        /** Replaces the buffer with one for bytes that may never come, if a quarter of the share stays free. */
        boolean tryAhead(int bufferBytes) {
            if (bufferBytes == bytes) {
                return true;
            }
            SharedBudget.Account account = account(bufferBytes);
            boolean taken = account.held() + bufferBytes <= account.share() / 4 * 3 && account.takeIfRoom(bufferBytes);
            if (taken) {
                replace(bufferBytes, account);
            }
            return taken;
        }

        /** Replaces the buffer with one that the received bytes justify. Never fails in the smallest range. */
        boolean tryHold(int bufferBytes) {
            SharedBudget.Account account = account(bufferBytes);
            if (range(bufferBytes) == 0) {
                account.take(bufferBytes);
            } else if (!requests.account(requester).hasRoom()) {
                missing = requests.account(requester);
                return false;
            } else if (!account.takeIfRoom(bufferBytes)) {
                missing = account;
                return false;
            }
            replace(bufferBytes, account);
            return true;
        }

        void release() {
            replace(0, null);
        }

        private void replace(int bufferBytes, SharedBudget.@Nullable Account account) {
            if (charged != null) {
                charged.giveBack(bytes);
            }
            bytes = bufferBytes;
            charged = account;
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
                missing.awaitRoom(onRoom);
            }
        }

        boolean delaysOthers() {
            return bytes > 0 && ranges[range(bytes)].hasWaiters();
        }

        private SharedBudget.Account account(int bufferBytes) {
            return ranges[range(bufferBytes)].account(requester);
        }
    }
}
