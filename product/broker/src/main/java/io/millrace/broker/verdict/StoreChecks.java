package io.millrace.broker.verdict;

import io.millrace.broker.activity.ActivityQuery.Subject;
import io.millrace.broker.activity.ActivityReport;
import io.millrace.broker.tiering.StoreFinding;
import io.millrace.broker.tiering.StoreRow;
import io.millrace.broker.verdict.Diagnosis.Level;
import io.millrace.system.Amounts;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/** Checks the object store of the brokers, and their uploads, reads and restore points. */
record StoreChecks(Diagnosis diagnosis, CheckedReports reports) {
    /** A broker waits two seconds for its check in each round. All rounds outlast three attempts to connect. */
    private static final int ROUNDS_MAX = 12;

    /** Reports nothing for a cluster without tiered storage. */
    String run() {
        Set<Integer> missing = new HashSet<>();
        List<StoreRow> rows = rows(missing);
        if (rows.stream().allMatch(row -> row.url().isEmpty())) {
            return "";
        }
        rows.forEach(row -> missing.remove(row.broker()));
        reports.skip(missing);
        diagnosis.addForAny(
                Level.ERROR,
                "Brokers that get no answer from the object store",
                rows.stream()
                        .filter(row -> row.checking() && reports.facts().startsTests())
                        .map(StoreRow::broker),
                "Check the server, and the network between it and the brokers.");
        StoreFinding.of(rows)
                .forEach(finding -> diagnosis.add(
                        finding.isError() ? Level.ERROR : Level.WARNING, finding.text() + '.', finding.action()));
        return summary(rows);
    }

    /** Keeps the first result of each broker, because a later round can start another check. */
    private List<StoreRow> rows(Set<Integer> missing) {
        boolean tests = reports.facts().startsTests();
        Map<Integer, StoreRow> rows = new TreeMap<>();
        int round = 0;
        do {
            var report = reports.facts().report(Subject.STORE, tests ? StoreRow.CHECK : "", StoreRow.class);
            report.map(ActivityReport::missingBrokers).ifPresent(missing::addAll);
            report.stream()
                    .flatMap(found -> found.rows().stream())
                    .filter(row -> reports.selected().test(row.broker()))
                    .forEach(row -> rows.merge(row.broker(), row, (first, next) -> first.checking() ? next : first));
            round++;
        } while (tests && round < ROUNDS_MAX && rows.values().stream().anyMatch(StoreRow::checking));
        return List.copyOf(rows.values());
    }

    private static String summary(List<StoreRow> rows) {
        StoreRow first = rows.getFirst();
        String restorePoint = first.restorePointAgeMs() < 0
                ? "There is no restore point yet."
                : "The latest restore point is " + Amounts.duration(first.restorePointAgeMs()) + " old.";
        return first.url() + " works. It has " + Amounts.bytes((double) sum(rows, StoreRow::remoteBytes))
                + " of records; " + Amounts.bytes((double) sum(rows, StoreRow::uploadLagBytes)) + " wait for upload. "
                + sum(rows, StoreRow::failedRequests) + " of " + sum(rows, StoreRow::requests)
                + " requests have failed. "
                + (first.restorePointIntervalMs() == 0 ? "Restore points are off." : restorePoint);
    }

    private static long sum(List<StoreRow> rows, ToLongFunction<StoreRow> value) {
        return rows.stream().mapToLong(value).sum();
    }
}
