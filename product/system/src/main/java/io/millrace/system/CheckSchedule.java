package io.millrace.system;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Chooses the partitions that a round of a periodic check looks at, so that idle ones add no cost. A round gets those that are due. Some
 * rounds get all, which finds the changes that nobody has reported: with 20,000 partitions, every twentieth. Safe for any thread.
 */
public final class CheckSchedule<K> {
    public static final long NOW_MS = Long.MIN_VALUE;
    public static final long NEVER_MS = Long.MAX_VALUE;

    /** On average, a round gets at most this many partitions that are not due. */
    public static final int IDLE_PER_ROUND = 1_000;

    private final Map<K, Due<K>> byKey = new HashMap<>();
    private final NavigableSet<Due<K>> byTime =
            new TreeSet<>(Comparator.<Due<K>>comparingLong(Due::ms).thenComparingLong(Due::sequence));
    private long sequence;
    private int roundsUntilAll;

    private record Due<K>(K key, long ms, long sequence) {}

    /** Makes a partition due at a time, unless it is due earlier. */
    public synchronized void dueAt(K key, long ms) {
        Due<K> present = byKey.get(key);
        if (ms >= (present == null ? NEVER_MS : present.ms)) {
            return;
        }
        if (present != null) {
            byTime.remove(present);
        }
        Due<K> due = new Due<>(key, ms, sequence++);
        byKey.put(key, due);
        byTime.add(due);
    }

    /** Makes a partition due in the next round. */
    public void dueNow(K key) {
        dueAt(key, NOW_MS);
    }

    /** Returns the partitions of the next round, which are no longer due. They may have been deleted. The first round gets all. */
    public synchronized Collection<K> nextRound(long nowMs, Supplier<? extends Collection<K>> all) {
        if (roundsUntilAll == 0) {
            byKey.clear();
            byTime.clear();
            Collection<K> keys = all.get();
            roundsUntilAll = Math.max(0, keys.size() - 1) / IDLE_PER_ROUND;
            return keys;
        }
        roundsUntilAll--;
        List<K> due = new ArrayList<>();
        while (!byTime.isEmpty() && byTime.first().ms <= nowMs) {
            K key = byTime.removeFirst().key;
            byKey.remove(key);
            due.add(key);
        }
        return due;
    }
}
