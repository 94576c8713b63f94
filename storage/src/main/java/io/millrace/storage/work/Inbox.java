package io.millrace.storage.work;

import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A lock-free queue with many producers and one consumer (Vyukov's linked queue, whose nodes are the items). It has no limit: the threads
 * that add items have to limit their number.
 *
 * @param <T> the items. Each one can be added once, to one inbox
 */
public final class Inbox<T extends Inbox.Item> {
    /** Base class of the items. */
    public abstract static class Item {
        private final AtomicReference<@Nullable Item> next = new AtomicReference<>();
    }

    private static final class Stub extends Item {}

    private final Class<T> type;
    private final AtomicReference<Item> last;
    private Item first;

    public Inbox(Class<T> type) {
        this.type = type;
        first = new Stub();
        last = new AtomicReference<>(first);
    }

    /** Adds an item. Safe for any thread. */
    public void put(T item) {
        Item before = last.getAndSet(item);
        before.next.set(item);
    }

    /**
     * Removes the next item. Called by the consumer.
     *
     * @return null if the inbox is empty, or if another thread is just adding the next item ({@link #isEmpty} is false then)
     */
    public @Nullable T take() {
        Item next = first.next.get();
        if (next == null) {
            return null;
        }
        first.next.lazySet(null);
        first = next;
        return type.cast(next);
    }

    /** Whether there are no items. Called by the consumer. */
    public boolean isEmpty() {
        return first.equals(last.get());
    }
}
