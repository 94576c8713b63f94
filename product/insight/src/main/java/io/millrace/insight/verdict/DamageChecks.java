package io.millrace.insight.verdict;

import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityReport;
import io.millrace.api.report.ActivityRows.BrokerRow;
import io.millrace.api.report.DamageRow;
import io.millrace.insight.activity.LogFileRow;
import io.millrace.insight.verdict.Diagnosis.Level;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Checks the damaged records that the brokers know of. */
final class DamageChecks {
    private static final int NAMED_MAX = 20;
    private static final int SEARCH_REQUESTS_MAX = 5;

    private DamageChecks() {}

    /** @param brokers the brokers that have sent their state */
    static String run(Diagnosis diagnosis, CheckedReports reports, List<BrokerRow> brokers) {
        if (reports.facts().startsTests()) {
            checkFiles(diagnosis, reports);
        }
        List<Integer> all = brokers.stream().map(BrokerRow::broker).toList();
        ActivityReport<DamageRow> report = reports.facts()
                .report(Subject.DAMAGE, "", DamageRow.class)
                .orElse(new ActivityReport<>(List.of(), all, false));
        List<DamageRow> rows = reports.ofSelected(report, DamageRow::broker).stream()
                .sorted(Comparator.comparing(DamageRow::repairsItself))
                .toList();
        rows.stream()
                .limit(NAMED_MAX)
                .forEach(row ->
                        diagnosis.add(row.repairsItself() ? Level.WARNING : Level.ERROR, row.finding(), row.action()));
        if (rows.size() > NAMED_MAX) {
            diagnosis.warning(
                    (rows.size() - NAMED_MAX) + " more ranges are damaged.", "'millrace cluster verify' lists all.");
        }
        for (BrokerRow broker : brokers) {
            if (broker.corruptBatches() > 0 && rows.stream().noneMatch(row -> row.broker() == broker.broker())) {
                earlierDamage(diagnosis, broker, report.missingBrokers().contains(broker.broker()));
            }
        }
        return "No damaged records are known.";
    }

    private static void earlierDamage(Diagnosis diagnosis, BrokerRow broker, boolean isUnknown) {
        if (isUnknown) {
            diagnosis.error(
                    "Broker " + broker.broker() + " has read corrupt batches.",
                    "Run 'millrace doctor --data DIR' on its machine.");
        } else {
            diagnosis.warning(
                    "Broker " + broker.broker() + " has no damaged records now, but has found some since its start.",
                    "Its log names them. Check its disks and memory, and run 'millrace cluster verify'.");
        }
    }

    /** Comes first, because the search adds lost segments to the known damage. */
    private static void checkFiles(Diagnosis diagnosis, CheckedReports reports) {
        List<LogFileRow> rows;
        int requests = 0;
        do {
            rows = reports.facts().report(Subject.FILES, "", LogFileRow.class).stream()
                    .flatMap(report -> report.rows().stream())
                    .filter(row -> reports.selected().test(row.broker()))
                    .toList();
            requests++;
        } while (requests < SEARCH_REQUESTS_MAX
                && places(rows, LogFileRow.SEARCHING).findAny().isPresent());
        diagnosis.addForAny(
                Level.WARNING,
                "Disks have lost the last records of logs",
                places(rows, LogFileRow.LOST_END),
                "The brokers copy them from other replicas, if there are any. 'millrace cluster verify' shows the result.");
        diagnosis.addForAny(
                Level.WARNING,
                "Brokers keep records that belong to no replica",
                places(rows, LogFileRow.RETURNED),
                "Check that no topic lacks them, and then delete these directories.");
        diagnosis.addForAny(
                Level.WARNING,
                "Logs cannot be compacted, and keep growing",
                places(rows, LogFileRow.UNCLEANABLE),
                "The broker's log has the reason. 'millrace cluster verify' names unreadable batches, and how to delete them.");
        diagnosis.addForAny(
                Level.WARNING,
                "The search for lost files has failed",
                places(rows, LogFileRow.FAILED),
                "Run 'millrace cluster verify'.");
        diagnosis.addForAny(
                Level.SKIPPED,
                "The search for lost files has not ended",
                places(rows, LogFileRow.SEARCHING),
                "Run this command again.");
    }

    private static Stream<String> places(List<LogFileRow> rows, String kind) {
        return rows.stream()
                .filter(row -> row.kind().equals(kind))
                .map(row -> (row.detail() + " on broker " + row.broker()).strip());
    }
}
