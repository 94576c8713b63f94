package io.millrace.insight.verdict;

import io.millrace.api.report.ActivityRows;
import io.millrace.insight.activity.MemoryRow;
import io.millrace.protocol.state.StateBudget;
import io.millrace.protocol.state.StateKind;
import io.millrace.system.Amounts;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** Checks the memory budgets of the brokers. */
final class MemoryChecks {
    private static final Duration RECENT = Duration.ofHours(1);

    /** These budgets fill up in normal operation, and then replace what is idle. */
    private static final Set<String> CACHES = Set.of(StateKind.PRODUCERS.label(), StateKind.FETCH_SESSIONS.label());

    private MemoryChecks() {}

    static String budgets(Diagnosis diagnosis, List<MemoryRow> budgets) {
        for (MemoryRow row : budgets) {
            boolean isCache = CACHES.contains(row.state());
            String usage = "Broker " + row.broker() + " uses " + Amounts.bytes((double) row.usedBytes()) + " of "
                    + Amounts.bytes((double) row.limitBytes()) + " of its memory budget '" + row.state() + "'.";
            if (row.limitedAgoMs() != ActivityRows.NONE && row.limitedAgoMs() < RECENT.toMillis()) {
                diagnosis.warning(
                        usage + " " + effects(row.state()) + ": " + row.limited() + ", the last one "
                                + Amounts.duration(row.limitedAgoMs()) + " ago.",
                        row.nextStep());
            } else if (!isCache && row.usedBytes() >= row.limitBytes() / 100 * StateBudget.NEARLY_FULL_PERCENT) {
                diagnosis.warning(usage + " It is nearly full.", row.nextStep());
            }
        }
        return "All memory budgets have room.";
    }

    private static String effects(String budget) {
        if (budget.equals(StateKind.SEGMENTS.label())) {
            return "Postponed segments";
        }
        return CACHES.contains(budget) ? "Evictions" : "Refused requests";
    }
}
