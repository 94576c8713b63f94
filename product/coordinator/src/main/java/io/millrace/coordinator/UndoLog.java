package io.millrace.coordinator;

import java.util.ArrayDeque;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Undoes changes of the {@link UndoMap}s that share this log. It has one step per change, back to the oldest change that is not committed.
 * It also adds up the estimated heap of the maps. Owned by the shard's thread.
 */
public final class UndoLog {
    private final ArrayDeque<Runnable> steps = new ArrayDeque<>();
    private final OwnerSizes owners = new OwnerSizes();
    private long discarded;
    private long heapBytes;
    private @Nullable String lastOwner;

    /** The estimated heap of all entries of the maps. */
    public long heapBytes() {
        return heapBytes;
    }

    /** @param owner the group or transactional id whose state has changed, if any */
    void addHeapBytes(@Nullable String owner, long bytes) {
        heapBytes += bytes;
        if (owner != null && bytes != 0) {
            owners.add(owner, bytes);
            lastOwner = owner;
        }
    }

    OwnerSizes owners() {
        return owners;
    }

    /** The owner of the state whose size has changed last. */
    Optional<String> lastOwner() {
        return Optional.ofNullable(lastOwner);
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
