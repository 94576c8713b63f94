package io.millrace.insight.activity;

import io.millrace.api.report.ActivityRows;
import io.millrace.protocol.state.StateBudget;

/**
 * One memory budget of a broker. The component names are JSON fields.
 *
 * @param limited refusals and evictions since the start of the broker
 * @param limitedAgoMs time since the last one; {@link ActivityRows#NONE} if there was none
 * @param nextStep what to do if the budget is full
 */
public record MemoryRow(
        int broker, String state, long usedBytes, long limitBytes, long limited, long limitedAgoMs, String nextStep) {
    public static MemoryRow of(int broker, StateBudget budget) {
        return new MemoryRow(
                broker,
                budget.kind().label(),
                budget.usedBytes(),
                budget.limitBytes(),
                budget.limitedCount(),
                budget.msSinceLimited().orElse(ActivityRows.NONE),
                budget.kind().nextStep());
    }
}
