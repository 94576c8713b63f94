package io.millrace.storage.cache;

import io.millrace.storage.LogConfig;
import io.millrace.storage.LogPosition;
import io.millrace.storage.log.LogState;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the pages of one log that can leave the page cache: they are flushed, lie before the cached tail, and all readers have passed them.
 * Used by the thread that holds the log's writer role.
 */
public final class PassedPages {
    /** Linux caches in blocks of up to this size, and keeps a block of which only a part is dropped. */
    private static final int BLOCK_BYTES = 2 << 20;

    private final LogState state;
    private final CacheAllowance allowance;
    private final LongSupplier nowMs;
    private long seenTailOffset;

    /** The pages before this position were dropped, or stay. */
    private LogPosition decided;

    /** The end of the next range. It stays until it is passed, because a reader that lags would never pass the start of the tail. */
    private @Nullable LogPosition next;

    /** A part of a segment's file. */
    public record Range(long segmentBaseOffset, int from, int bytes) {}

    public PassedPages(LogState state, CacheAllowance allowance, LongSupplier nowMs) {
        this.state = state;
        this.allowance = allowance;
        this.nowMs = nowMs;
        this.decided = state.cachedTail().start();
        this.seenTailOffset = decided.offset();
    }

    /** Returns the range to drop after a write, or null. */
    public @Nullable Range take() {
        LogPosition tail = state.cachedTail().start();
        if (tail.offset() == seenTailOffset) {
            return null;
        }
        seenTailOffset = tail.offset();
        LogPosition end = next == null ? tail : next;
        long now = nowMs.getAsLong();
        if (end.offset() > Math.min(state.flushed().offset(), state.readers().lowest(now))) {
            next = end;
            return null;
        }
        next = null;
        int from = decided.segmentBaseOffset() == end.segmentBaseOffset() ? blockStart(decided) : 0;
        int bytes = blockStart(end) - from;
        decided = end;
        return bytes == 0 || isReadAgain(state.config()) || allowance.take(bytes, now)
                ? null
                : new Range(end.segmentBaseOffset(), from, bytes);
    }

    private static int blockStart(LogPosition position) {
        return position.position() - position.position() % BLOCK_BYTES;
    }

    /** Compaction and uploads read every record once more. */
    private static boolean isReadAgain(LogConfig config) {
        return config.cleanup().compacts() || config.tiering().enabled();
    }
}
