package io.millrace.storage.work;

import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A lock-free queue with many producers and one consumer. Producers push onto a stack, whose nodes are the items, and the consumer reverses that.
 * So a producer touches no item of another thread, and no item is kept after it was taken. There is no limit: the threads that add items have to
 * limit their number.
 *
 * @param <T> the items. Each one can be added once, to one inbox
 */
public final class Inbox<T extends Inbox.Item> {
    /** Base class of the items. */
    public abstract static class Item {
        private @Nullable Item next;
    }

    private final Class<T> type;

    /** The items that the consumer has not seen, the newest first. */
    private final AtomicReference<@Nullable Item> added = new AtomicReference<>();

    /** The items before those, the oldest first. */
    private @Nullable Item first;

    public Inbox(Class<T> type) {
        this.type = type;
    }

    /** Adds an item. Safe for any thread. */
    public void put(T item) {
        Item newest = item;
        do {
            newest.next = added.get();
        } while (!added.compareAndSet(newest.next, newest));
    }

    /** Removes the next item, or returns null if there is none. Called by the consumer. */
    public @Nullable T take() {
        Item oldest = first == null && added.get() != null ? reverse(added.getAndSet(null)) : first;
        if (oldest == null) {
            return null;
        }
        first = oldest.next;
        oldest.next = null;
        return type.cast(oldest);
    }

    private static @Nullable Item reverse(@Nullable Item newest) {
        Item reversed = null;
        Item rest = newest;
        while (rest != null) {
            Item item = rest;
            rest = item.next;
            item.next = reversed;
            reversed = item;
        }
        return reversed;
    }

    /** Whether there are no items. Called by the consumer. */
    public boolean isEmpty() {
        return first == null && added.get() == null;
    }
}
