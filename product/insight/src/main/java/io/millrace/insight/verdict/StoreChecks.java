package io.millrace.insight.verdict;

import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityReport;
import io.millrace.api.report.StoreRow;
import io.millrace.insight.verdict.Diagnosis.Level;
import io.millrace.system.Amounts;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** Checks the object store of the brokers, and their uploads, reads and restore points. */
record StoreChecks(Diagnosis diagnosis, CheckedReports reports) {
    /** A broker waits two seconds for its check in each round. All rounds outlast three attempts to connect. */
    private static final int ROUNDS_MAX = 12;

    /** A restore point may take its time, and one of them may fail. */
    private static final int OVERDUE_INTERVALS = 3;

    private static final long OVERDUE_MS_MIN = TimeUnit.MINUTES.toMillis(2);
    private static final String DISKS_FILL = "Records stay on the brokers' disks until they are uploaded.";

    /** Reports nothing for a cluster without tiered storage. */
    String run() {
        Set<Integer> missing = new HashSet<>();
        List<StoreRow> rows = rows(missing);
        if (rows.stream().allMatch(row -> row.url().isEmpty())) {
            return "";
        }
        rows.forEach(row -> missing.remove(row.broker()));
        reports.skip(missing);
        diagnosis.addForBrokers(
                Level.ERROR,
                "Brokers that get no answer from the object store",
                rows.stream()
                        .filter(row -> row.checking() && reports.facts().startsTests())
                        .map(StoreRow::broker),
                "Check the server, and the network between it and the brokers.");
        problems(diagnosis, rows);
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

    static void problems(Diagnosis diagnosis, List<StoreRow> rows) {
        Map<String, String> urls = brokersBy(rows, row -> row.url().isEmpty() ? "none" : row.url());
        if (urls.size() > 1) {
            List<String> parts = new ArrayList<>();
            urls.forEach((url, brokers) -> parts.add(url + " on " + brokers));
            diagnosis.error(
                    "The brokers have different values of remote.storage.url: " + String.join("; ", parts) + '.',
                    "Start all brokers with the same value.");
        }
        add(
                diagnosis,
                brokersBy(rows, StoreRow::problem),
                Level.ERROR,
                "The object store does not work for ",
                DISKS_FILL);
        add(
                diagnosis,
                brokersBy(rows, StoreRow::lostObjects),
                Level.ERROR,
                "Objects are missing or damaged, according to ",
                "'millrace cluster verify --no-download' names all of them, and the next step.");
        add(
                diagnosis,
                brokersBy(rows, StoreRow::unknownHistory),
                Level.ERROR,
                "The object store has an unknown history, according to ",
                "Decide soon: the store grows, and a cluster with older metadata takes no restore points.");
        add(
                diagnosis,
                brokersBy(rows, StoreRow::transportError),
                Level.WARNING,
                "Records have gone directly between racks in the last minute on ",
                "None is lost, but that traffic costs money. Check the object store.");
        // The errors of a broker whose check has failed have the same cause.
        List<StoreRow> working =
                rows.stream().filter(row -> row.problem().isEmpty()).toList();
        add(
                diagnosis,
                brokersBy(working, StoreRow::uploadError),
                Level.WARNING,
                "Uploads or deletions fail on ",
                DISKS_FILL);
        add(
                diagnosis,
                brokersBy(working, StoreRow::readError),
                Level.WARNING,
                "A read of remote records has failed in the last hour on ",
                "Consumers of these records wait until the read succeeds.");
        add(
                diagnosis,
                brokersBy(working, row -> row.unknownHistory().isEmpty() ? row.restorePointError() : ""),
                Level.WARNING,
                "The last restore point has failed or is incomplete on ",
                "A restore would lack newer records.");
        gapsOfRestorePoints(diagnosis, rows);
    }

    private static void gapsOfRestorePoints(Diagnosis diagnosis, List<StoreRow> rows) {
        rows.stream()
                .filter(row -> row.restorePointIntervalMs() > 0
                        && !row.unsavedConnectors().isEmpty())
                .map(StoreRow::unsavedConnectors)
                .findFirst()
                .ifPresent(topic -> diagnosis.warning(
                        "The connectors and submitted queries in " + topic
                                + " are in no restore point, because they can have passwords. A restore would lack them.",
                        "If they have only references to secrets, run: millrace config set --topic " + topic
                                + " restore.point.enable=true. If you keep them elsewhere, set that key to false."));
        rows.stream()
                .filter(StoreChecks::isRestorePointOverdue)
                .findFirst()
                .ifPresent(row -> diagnosis.warning(
                        "The latest restore point is " + TimeUnit.MILLISECONDS.toMinutes(row.restorePointAgeMs())
                                + " min old.",
                        "A restore would lack newer records. The brokers' logs name the cause."));
    }

    private static boolean isRestorePointOverdue(StoreRow row) {
        return row.restorePointIntervalMs() > 0
                && row.restorePointAgeMs() > OVERDUE_MS_MIN
                && row.restorePointAgeMs() / OVERDUE_INTERVALS > row.restorePointIntervalMs();
    }

    private static void add(Diagnosis diagnosis, Map<String, String> causes, Level level, String start, String action) {
        causes.forEach((cause, brokers) ->
                diagnosis.add(level, start + brokers + ". " + cause.replaceFirst("\\.$", "") + '.', action));
    }

    /** Names the brokers with each text that is not empty. */
    private static Map<String, String> brokersBy(List<StoreRow> rows, Function<StoreRow, String> text) {
        Map<String, String> brokers = new LinkedHashMap<>();
        for (StoreRow row : rows) {
            brokers.merge(
                    text.apply(row),
                    "broker " + row.broker(),
                    (earlier, _) -> earlier.replace("broker ", "brokers ") + ", " + row.broker());
        }
        brokers.remove("");
        return brokers;
    }
}
