package io.millrace.storage.producer;

import io.millrace.protocol.state.StateBudget;
import io.millrace.protocol.state.StateBudget.Priority;
import io.millrace.protocol.state.StateKind;
import java.util.Arrays;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Divides the heap for producer entries between the logs of a store. Safe for any thread.
 *
 * <p>Logs count their new entries here, and the store replaces that count by the true one from time to time. So logs that are
 * closed, moved or reopened need not give anything back. Near the limit, the store lets the logs with the most entries
 * evict some. At the limit, a log with more than an equal share evicts at once, which also bounds recovery.
 */
public final class ProducerBudget {
    /** An entry with three of its five batches. */
    public static final int ENTRY_BYTES = 300;

    /** Five times the default of {@code delivery.timeout.ms}: a producer that was idle so long retries no batch. */
    public static final long RETRIES_END_MS = TimeUnit.MINUTES.toMillis(10);

    private static final int PER_LOG_MAX = 100_000;

    private final StateBudget budget;
    private final int perLogMax;
    private final AtomicInteger logsWithEntries = new AtomicInteger();

    public ProducerBudget(StateBudget budget) {
        this(budget, Math.clamp(budget.limitBytes() / ENTRY_BYTES, 1, PER_LOG_MAX));
    }

    private ProducerBudget(StateBudget budget, int perLogMax) {
        this.budget = budget;
        this.perLogMax = perLogMax;
    }

    /** Returns a budget that limits each log, but not their sum. */
    public static ProducerBudget perLog(int maxProducers) {
        return new ProducerBudget(StateBudget.unlimited(StateKind.PRODUCERS), maxProducers);
    }

    /** Maximum number of entries of a single log. */
    public int perLogMax() {
        return perLogMax;
    }

    /**
     * Counts a new entry of a log.
     *
     * @param entries the entries of that log, with the new one
     * @return how many entries the log may keep
     */
    int added(int entries) {
        budget.add(ENTRY_BYTES);
        int logs = entries == 1 ? logsWithEntries.incrementAndGet() : logsWithEntries.get();
        return budget.usedBytes() <= budget.limitBytes()
                ? perLogMax
                : Math.clamp(budget.limitBytes() / ENTRY_BYTES / Math.max(1, logs), 1, perLogMax);
    }

    /** Only the eviction of a producer that may still retry a batch is reported: the retry would be written again. */
    void evicted(long idleMs) {
        budget.add(-ENTRY_BYTES);
        if (idleMs < RETRIES_END_MS) {
            budget.limited("Evicted the entry of a recent producer from a partition, which cannot detect its retries");
        }
    }

    /** Whether a {@link #recount} would lead to evictions, unless the count is too high. */
    public boolean isNearLimit() {
        return budget.usedBytes() > budget.limitBytes(Priority.ADDITION);
    }

    /**
     * Takes the true number of entries.
     *
     * @param entries of each open log
     * @return the most entries that a log may keep, so that the sum has room again; empty if it has room now
     */
    public OptionalInt recount(int[] entries) {
        long total = Arrays.stream(entries).asLongStream().sum();
        budget.measured(total * ENTRY_BYTES);
        logsWithEntries.set(
                (int) Arrays.stream(entries).filter(count -> count > 0).count());
        if (!isNearLimit()) {
            return OptionalInt.empty();
        }
        int[] ascending = Arrays.stream(entries).sorted().toArray();
        long left = budget.limitBytes(Priority.NEW) / ENTRY_BYTES;
        int smaller = 0;
        while (smaller < ascending.length - 1 && ascending[smaller] <= left / (ascending.length - smaller)) {
            left -= ascending[smaller++];
        }
        return OptionalInt.of(Math.clamp(left / (ascending.length - smaller), 1, perLogMax));
    }
}
