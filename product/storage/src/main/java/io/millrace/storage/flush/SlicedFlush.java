package io.millrace.storage.flush;

import io.millrace.storage.flush.LogFlush.Flushed;
import io.millrace.storage.segment.SegmentWriter;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.LongSupplier;

/**
 * Flushes a log slice by slice, so that the flushes of other logs find little in the disk's queue. Only the ordinary flush at the end counts as
 * durable. One thread calls {@link #run}; the other methods are safe for any thread.
 */
final class SlicedFlush {
    static final int SLICE_BYTES_MIN = 1 << 20;

    /** Each slice waits for the disk. With this limit they get larger on a disk that would otherwise fall behind the appends. */
    static final int SLICES_MAX = 256;

    /** A slice that takes longer shows a queue that is full anyway. */
    static final long SLICE_MS_MAX = 250;

    private final LogFlush log;
    private final LongSupplier nowMs;
    private final CompletableFuture<Flushed> outcome = new CompletableFuture<>();
    private volatile boolean hurried;

    SlicedFlush(LogFlush log, LongSupplier nowMs) {
        this.log = log;
        this.nowMs = nowMs;
    }

    LogFlush log() {
        return log;
    }

    void run() {
        try {
            flushSlices();
            outcome.complete(log.flush());
        } catch (IOException | RuntimeException e) {
            outcome.completeExceptionally(e);
        } catch (Error e) {
            outcome.completeExceptionally(e);
            throw e;
        }
    }

    private void flushSlices() throws IOException {
        // Half of the slices are left for what is appended meanwhile.
        long sliceBytes = Math.max(SLICE_BYTES_MIN, log.unflushedBytes() / (SLICES_MAX / 2));
        int slices = 0;
        for (SegmentWriter writer : log.writers()) {
            for (long at = log.flushedBytes(writer);
                    at + sliceBytes < writer.segment().sizeInBytes();
                    at += sliceBytes) {
                if (hurried || log.isAwaited() || ++slices > SLICES_MAX || !flushSlice(writer, at, sliceBytes)) {
                    return;
                }
            }
        }
    }

    /** Returns whether further slices are of use. */
    private boolean flushSlice(SegmentWriter writer, long from, long bytes) throws IOException {
        long startMs = nowMs.getAsLong();
        writer.forceRange(from, bytes);
        return nowMs.getAsLong() - startMs <= SLICE_MS_MAX;
    }

    /** Lets the rest be flushed at once, because a truncation or a stop waits. */
    void hurry() {
        hurried = true;
    }

    boolean isDone() {
        return outcome.isDone();
    }

    /** Waits until the flush has ended. */
    Flushed result() throws IOException {
        try {
            return outcome.join();
        } catch (CompletionException e) {
            throw new IOException("a flush has failed", e);
        }
    }
}
