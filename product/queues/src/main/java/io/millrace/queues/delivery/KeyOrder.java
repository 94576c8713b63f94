package io.millrace.queues.delivery;

import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;

/** Tracks the pending records of each key. One of them is the head, which alone may be delivered. The lowest offset succeeds it. */
final class KeyOrder {
    private static final int RECORD_BYTES = 64;
    private static final int KEY_BYTES = 200;

    private final Map<String, KeyQueue> byKey = new HashMap<>();
    private final NavigableMap<Long, KeyQueue> byOffset = new TreeMap<>();

    private static final class KeyQueue {
        private final String key;
        private final PriorityQueue<Long> behind = new PriorityQueue<>(1);
        private long head;

        KeyQueue(String key, long head) {
            this.key = key;
            this.head = head;
        }
    }

    record Head(String key, long offset) {}

    /** Adds a record, and returns whether it has to wait for another one. */
    boolean add(Long offset, String key) {
        KeyQueue queue = byKey.computeIfAbsent(key, _ -> new KeyQueue(key, offset));
        byOffset.put(offset, queue);
        return queue.head != offset && queue.behind.add(offset);
    }

    /** The head of the key of a record that has been added. */
    long headOf(long offset) {
        return Objects.requireNonNull(byOffset.get(offset)).head;
    }

    /** Makes a record that waits the head of its key. The previous head waits instead. */
    void promote(Long offset) {
        KeyQueue queue = Objects.requireNonNull(byOffset.get(offset));
        queue.behind.remove(offset);
        queue.behind.add(queue.head);
        queue.head = offset;
    }

    /** Removes records, and reports each offset that becomes a head. */
    void remove(long first, long last, LongConsumer newHeads) {
        Map<Long, KeyQueue> removed = byOffset.subMap(first, true, last, true);
        removed.forEach((offset, queue) -> {
            if (queue.head != offset) {
                queue.behind.remove(offset);
            } else if (queue.behind.isEmpty()) {
                byKey.remove(queue.key);
            } else {
                queue.head = queue.behind.remove();
                newHeads.accept(queue.head);
            }
        });
        removed.clear();
    }

    /** Reports the offsets in a range that wait for another record, each with that record. */
    void forEachHeld(long first, long last, ObjLongConsumer<Head> action) {
        byOffset.subMap(first, true, last, true).forEach((offset, queue) -> {
            if (queue.head != offset) {
                action.accept(new Head(queue.key, queue.head), offset);
            }
        });
    }

    long heapBytes() {
        return (long) RECORD_BYTES * byOffset.size() + (long) KEY_BYTES * byKey.size();
    }
}
