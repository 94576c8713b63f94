package io.millrace.coordinator;

import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.function.Predicate;

/** The timers of one shard, at most one per command. Owned by the shard's thread. */
final class Timers<C> {
    /** May contain timers that an earlier one for the same command has replaced. */
    private final PriorityQueue<Timer<C>> queue = new PriorityQueue<>(Comparator.comparingLong(Timer::atMs));

    private final Map<C, Long> earliest = new HashMap<>();

    /** Adds a timer unless one with an equal command fires no later. */
    void add(Timer<C> timer) {
        Long existing = earliest.get(timer.command());
        if (existing == null || existing > timer.atMs()) {
            earliest.put(timer.command(), timer.atMs());
            queue.add(timer);
            if (queue.size() > 2 * earliest.size()) {
                removeIf(_ -> false);
            }
        }
    }

    /** Removes the timers of these commands, and all that were replaced. */
    void removeIf(Predicate<C> isObsolete) {
        earliest.keySet().removeIf(isObsolete);
        queue.removeIf(timer -> !Long.valueOf(timer.atMs()).equals(earliest.get(timer.command())));
    }

    OptionalLong nextMs() {
        Timer<C> first = queue.peek();
        return first == null ? OptionalLong.empty() : OptionalLong.of(first.atMs());
    }

    /** Removes the next timer that is due, and returns its command. */
    Optional<C> pollDue(long nowMs) {
        Timer<C> first = queue.peek();
        while (first != null && first.atMs() <= nowMs) {
            queue.remove();
            if (earliest.remove(first.command(), first.atMs())) {
                return Optional.of(first.command());
            }
            first = queue.peek();
        }
        return Optional.empty();
    }

    void clear() {
        queue.clear();
        earliest.clear();
    }
}
