package io.millrace.api.table;

import io.millrace.api.report.ActivityRows;
import io.millrace.system.Amounts;
import java.util.List;

/**
 * The one state of a table, for {@code status}, {@code doctor} and the console. Pure.
 *
 * @param lag the records that wait, or -1 if that is unknown
 * @param lagMs the age of the oldest of them, or -1
 * @param problem a sentence; empty if the table needs no attention
 */
public record TableHealth(String state, long lag, long lagMs, String problem) {
    /**
     * A table whose records wait and whose commit is so late has no writer. A backlog that is being written is no problem, and neither are
     * records that wait for the next run of a job.
     */
    private static final long SILENT_MS_MAX = 600_000;

    /** @param lags may have the rows of other groups */
    public static TableHealth of(TableList.Row row, List<ActivityRows.LagRow> lags, long nowMs) {
        String group = TableNames.group(row.name());
        List<ActivityRows.LagRow> own =
                lags.stream().filter(each -> each.group().equals(group)).toList();
        boolean isKnown = !own.isEmpty() && own.stream().allMatch(each -> each.lag() >= 0);
        long lag = isKnown ? own.stream().mapToLong(ActivityRows.LagRow::lag).sum() : -1;
        long lagMs = isKnown
                ? own.stream().mapToLong(ActivityRows.LagRow::lagMs).max().orElse(0)
                : -1;
        if (!row.table().problem().isEmpty()) {
            return new TableHealth("failed", lag, lagMs, row.table().problem());
        }
        long intervalMs = row.table().totals().intervalMs();
        long silentMs = Math.min(lagMs, nowMs - row.table().totals().committedMs());
        if (lag > 0 && intervalMs > 0 && silentMs - intervalMs > SILENT_MS_MAX) {
            return new TableHealth(
                    "stalled",
                    lag,
                    lagMs,
                    "Records have waited for " + Amounts.duration(lagMs) + ", and no process commits them.");
        }
        return new TableHealth(!isKnown ? "unknown" : lag == 0 ? "current" : "behind", lag, lagMs, "");
    }
}
