package io.millrace.broker.tiering;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * A problem of tiered storage, for {@code doctor} and the console.
 *
 * @param isError false for a warning
 * @param text without a full stop at its end
 */
public record StoreFinding(boolean isError, String text, String action) {
    /** A restore point may take its time, and one of them may fail. */
    private static final int OVERDUE_INTERVALS = 3;

    private static final long OVERDUE_MS_MIN = TimeUnit.MINUTES.toMillis(2);
    private static final String DISKS_FILL = "Records stay on the brokers' disks until they are uploaded.";

    public static List<StoreFinding> of(List<StoreRow> rows) {
        List<StoreFinding> found = new ArrayList<>();
        Map<String, String> urls = brokersBy(rows, row -> row.url().isEmpty() ? "none" : row.url());
        if (urls.size() > 1) {
            List<String> parts = new ArrayList<>();
            urls.forEach((url, brokers) -> parts.add(url + " on " + brokers));
            found.add(new StoreFinding(
                    true,
                    "The brokers have different values of remote.storage.url: " + String.join("; ", parts),
                    "Start all brokers with the same value."));
        }
        add(found, brokersBy(rows, StoreRow::problem), true, "The object store does not work for ", DISKS_FILL);
        add(
                found,
                brokersBy(rows, StoreRow::lostObjects),
                true,
                "Objects are missing or damaged, according to ",
                "'millrace cluster verify --no-download' names all of them, and the next step.");
        add(
                found,
                brokersBy(rows, StoreRow::unknownHistory),
                true,
                "The object store has an unknown history, according to ",
                "Restore or discard it. Until then, new records are in no restore point.");
        // The errors of a broker whose check has failed have the same cause.
        List<StoreRow> working =
                rows.stream().filter(row -> row.problem().isEmpty()).toList();
        add(found, brokersBy(working, StoreRow::uploadError), false, "Uploads or deletions fail on ", DISKS_FILL);
        add(
                found,
                brokersBy(working, StoreRow::readError),
                false,
                "A read of remote records has failed in the last hour on ",
                "Consumers of these records wait until the read succeeds.");
        add(
                found,
                brokersBy(working, row -> row.unknownHistory().isEmpty() ? row.restorePointError() : ""),
                false,
                "The last restore point has failed or is incomplete on ",
                "A restore would lack newer records.");
        rows.stream()
                .filter(StoreFinding::isRestorePointOverdue)
                .findFirst()
                .ifPresent(row -> found.add(new StoreFinding(
                        false,
                        "The latest restore point is " + TimeUnit.MILLISECONDS.toMinutes(row.restorePointAgeMs())
                                + " min old",
                        "A restore would lack newer records. The brokers' logs name the cause.")));
        return found;
    }

    private static boolean isRestorePointOverdue(StoreRow row) {
        return row.restorePointIntervalMs() > 0
                && row.restorePointAgeMs() > OVERDUE_MS_MIN
                && row.restorePointAgeMs() / OVERDUE_INTERVALS > row.restorePointIntervalMs();
    }

    private static void add(
            List<StoreFinding> found, Map<String, String> causes, boolean isError, String start, String action) {
        causes.forEach((cause, brokers) ->
                found.add(new StoreFinding(isError, start + brokers + ". " + cause.replaceFirst("\\.$", ""), action)));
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
