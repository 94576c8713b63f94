package io.millrace.cli.doctor;

import io.millrace.broker.activity.ActivityQuery.Subject;
import io.millrace.broker.activity.ActivityReport;
import io.millrace.broker.tiering.StoreFinding;
import io.millrace.broker.tiering.StoreRow;
import io.millrace.cli.doctor.Diagnosis.Level;
import io.millrace.cli.output.Amounts;
import io.millrace.cli.report.ActivityClient;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.ToLongFunction;
import org.apache.kafka.clients.admin.Admin;

/** Lets the brokers test their object store, and checks their uploads, reads and restore points. */
record StoreChecks(Diagnosis diagnosis, Admin admin, IntPredicate selected) {
    /** A broker waits two seconds for its check in each round. All rounds outlast three attempts to connect. */
    private static final int ROUNDS_MAX = 12;

    /** Reports nothing for a cluster without tiered storage. */
    void run() {
        diagnosis.check("object store", () -> {
            List<StoreRow> rows = rows();
            if (rows.stream().allMatch(row -> row.url().isEmpty())) {
                return "";
            }
            diagnosis.addForAny(
                    Level.ERROR,
                    "Brokers that get no answer from the object store",
                    rows.stream().filter(StoreRow::checking).map(StoreRow::broker),
                    "Check the server, and the network between it and the brokers.");
            StoreFinding.of(rows)
                    .forEach(finding -> diagnosis.add(
                            finding.isError() ? Level.ERROR : Level.WARNING, finding.text() + '.', finding.action()));
            return summary(rows);
        });
    }

    /** Keeps the first result of each broker, because a later round can start another check. */
    private List<StoreRow> rows() {
        Map<Integer, StoreRow> rows = new TreeMap<>();
        int round = 0;
        do {
            ActivityClient.find(admin, Subject.STORE, StoreRow.CHECK, StoreRow.class).stream()
                    .map(ActivityReport::rows)
                    .flatMap(List::stream)
                    .filter(row -> selected.test(row.broker()))
                    .forEach(row -> rows.merge(row.broker(), row, (first, next) -> first.checking() ? next : first));
            round++;
        } while (round < ROUNDS_MAX && rows.values().stream().anyMatch(StoreRow::checking));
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
