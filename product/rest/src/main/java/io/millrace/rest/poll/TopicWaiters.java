package io.millrace.rest.poll;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;

/** The requests that wait for records of one topic: its readers, or the workers of one share group. Not thread-safe. */
final class TopicWaiters {
    private final boolean compete;
    private final SequencedSet<RecordWaiter> waiters = new LinkedHashSet<>();

    /** The lowest awaited offset of each partition. It stays when a waiter leaves, because most come back at once. */
    private final Map<Integer, Long> offsets = new HashMap<>();

    /** @param compete whether a record goes to only one of them */
    TopicWaiters(boolean compete) {
        this.compete = compete;
    }

    Map<Integer, Long> offsets() {
        return offsets;
    }

    boolean isEmpty() {
        return waiters.isEmpty();
    }

    void add(RecordWaiter waiter) {
        waiters.add(waiter);
        for (int partition = 0; partition < waiter.partitionCount(); partition++) {
            await(waiter, partition);
        }
    }

    private void await(RecordWaiter waiter, int partition) {
        long offset = waiter.offset(partition);
        if (offset != RecordWaiter.NOT_AWAITED) {
            offsets.merge(partition, offset, Math::min);
        }
    }

    void remove(RecordWaiter waiter) {
        waiters.remove(waiter);
    }

    /** Wakes all readers that are behind these ends, or one worker for each partition. */
    void grown(Map<Integer, Long> ends) {
        Set<Integer> offered = new HashSet<>(ends.keySet());
        offsets.keySet().removeAll(offered);
        for (RecordWaiter waiter : List.copyOf(waiters)) {
            List<Integer> ready = offered.stream()
                    .filter(partition -> waiter.offset(partition) < ends.getOrDefault(partition, 0L))
                    .toList();
            if (ready.isEmpty()) {
                ends.keySet().forEach(partition -> await(waiter, partition));
            } else if (wake(waiter, ready) && compete) {
                offered.remove(ready.getFirst());
            }
        }
    }

    /** Wakes those that know another number of partitions; with 0 after a deletion, all. */
    void resized(int partitionCount) {
        waiters.stream()
                .filter(waiter -> waiter.partitionCount() != partitionCount)
                .toList()
                .forEach(waiter -> wake(waiter, List.of()));
    }

    private boolean wake(RecordWaiter waiter, List<Integer> ready) {
        waiters.remove(waiter);
        return waiter.woken().complete(ready);
    }
}
