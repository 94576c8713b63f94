package io.millrace.coordinator;

import java.util.ArrayDeque;

/**
 * Undoes changes of the {@link UndoMap}s that share this log. It has one step per change, back to the oldest change that is not committed.
 * It also adds up the estimated heap of the maps. Owned by the shard's thread.
 */
public final class UndoLog {
    private final ArrayDeque<Runnable> steps = new ArrayDeque<>();
    private long discarded;
    private long heapBytes;

    /** The estimated heap of all entries of the maps. */
    public long heapBytes() {
        return heapBytes;
    }

    void addHeapBytes(long bytes) {
        heapBytes += bytes;
    }

    void add(Runnable step) {
        steps.addLast(step);
    }

    /** Identifies the current state, for {@link #undoTo}. */
    long mark() {
        return discarded + steps.size();
    }

    /** Undoes all changes since the mark, latest first. */
    void undoTo(long mark) {
        while (mark() > mark) {
            steps.removeLast().run();
        }
    }

    /** Discards the steps before the mark, which are no longer needed. */
    void discardBefore(long mark) {
        while (discarded < mark && !steps.isEmpty()) {
            steps.removeFirst();
            discarded++;
        }
    }
}
