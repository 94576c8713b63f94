package io.millrace.storage.store;

import io.millrace.storage.partition.SegmentedLog;
import io.millrace.storage.producer.ProducerBudget;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;

/**
 * Keeps the producer entries of all logs within their budget. Producers whose retries have ended go first. If that is not
 * enough, the logs with the most entries lose those that were idle longest. Used by the store's timer.
 */
final class ProducerEviction {
    private static final long IDLE_SEARCH_INTERVAL_MS = TimeUnit.MINUTES.toMillis(1);

    private final ProducerBudget budget;
    private long nextIdleSearchMs = Long.MIN_VALUE;

    ProducerEviction(ProducerBudget budget) {
        this.budget = budget;
    }

    void run(List<SegmentedLog> logs, long nowMs) {
        OptionalInt kept = budget.recount(
                logs.stream().mapToInt(SegmentedLog::producerCount).toArray());
        if (kept.isEmpty()) {
            return;
        }
        // The second condition holds after the clock was set back.
        boolean idleOnly = nowMs >= nextIdleSearchMs || nowMs + IDLE_SEARCH_INTERVAL_MS < nextIdleSearchMs;
        if (idleOnly) {
            nextIdleSearchMs = nowMs + IDLE_SEARCH_INTERVAL_MS;
        }
        for (SegmentedLog log : logs) {
            if (log.producerCount() > (idleOnly ? 0 : kept.getAsInt())) {
                var _ = log.withWriter(writer -> {
                    if (idleOnly) {
                        writer.producers().expire(nowMs, ProducerBudget.RETRIES_END_MS);
                    } else {
                        writer.producers().evictDownTo(kept.getAsInt(), nowMs);
                    }
                    return writer;
                });
            }
        }
    }
}
