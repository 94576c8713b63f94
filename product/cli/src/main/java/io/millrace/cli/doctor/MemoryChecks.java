package io.millrace.cli.doctor;

import io.millrace.broker.activity.ActivityQuery.Subject;
import io.millrace.broker.activity.ActivityReport;
import io.millrace.broker.activity.ActivityRows;
import io.millrace.broker.activity.MemoryRow;
import io.millrace.cli.output.Amounts;
import io.millrace.protocol.state.StateKind;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import org.apache.kafka.clients.admin.Admin;

/** Checks the memory budgets of the brokers. */
final class MemoryChecks {
    private static final Duration RECENT = Duration.ofHours(1);
    private static final int NEARLY_FULL_PERCENT = 70;

    /** These budgets fill up in normal operation, and then replace what is idle. */
    private static final Set<String> CACHES = Set.of(StateKind.PRODUCERS.label(), StateKind.FETCH_SESSIONS.label());

    private MemoryChecks() {}

    static String run(Diagnosis diagnosis, Admin admin, IntPredicate selected) {
        ActivityReport<MemoryRow> report = BrokerChecks.read(admin, Subject.MEMORY, "", MemoryRow.class);
        List<Integer> missing =
                report.missingBrokers().stream().filter(selected::test).toList();
        String fine = budgets(
                diagnosis,
                report.rows().stream()
                        .filter(row -> selected.test(row.broker()))
                        .toList());
        return missing.isEmpty() ? fine : fine + " Brokers that did not report theirs: " + missing + '.';
    }

    static String budgets(Diagnosis diagnosis, List<MemoryRow> budgets) {
        for (MemoryRow row : budgets) {
            boolean isCache = CACHES.contains(row.state());
            String usage = "Broker " + row.broker() + " uses " + Amounts.bytes((double) row.usedBytes()) + " of "
                    + Amounts.bytes((double) row.limitBytes()) + " of its memory budget '" + row.state() + "'.";
            if (row.limitedAgoMs() != ActivityRows.NONE && row.limitedAgoMs() < RECENT.toMillis()) {
                diagnosis.warning(
                        usage + (isCache ? " Evictions: " : " Refused requests: ") + row.limited() + ", the last one "
                                + Amounts.duration(row.limitedAgoMs()) + " ago.",
                        row.nextStep());
            } else if (!isCache && row.usedBytes() >= row.limitBytes() / 100 * NEARLY_FULL_PERCENT) {
                diagnosis.warning(usage + " It is nearly full.", row.nextStep());
            }
        }
        return "All memory budgets have room.";
    }
}
