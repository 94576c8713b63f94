package io.millrace.cli.cluster;

import io.millrace.api.report.ActivityReport;
import io.millrace.api.report.VerifyRow;
import io.millrace.system.Amounts;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Follows a check on all brokers through the reports that they send. */
final class VerifyProgress {
    /** A broker that is missing in so many reports in a row is not waited for. */
    private static final int MISSED_MAX = 3;

    private static final String NO_ANSWER = "It does not answer";

    private final Map<Integer, VerifyRow> brokers = new TreeMap<>();
    private final Map<Integer, Integer> missed = new HashMap<>();

    void add(ActivityReport<VerifyRow> report) {
        Set<Integer> present = new HashSet<>(report.missingBrokers());
        for (VerifyRow row : report.rows()) {
            present.add(row.broker());
            missed.remove(row.broker());
            if (!isFinished(row.broker())) {
                brokers.put(row.broker(), row);
            }
        }
        report.missingBrokers().forEach(broker -> missed.merge(broker, 1, Integer::sum));
        // A broker that was removed from the cluster meanwhile has no logs to check.
        brokers.keySet().retainAll(present);
        missed.keySet().retainAll(present);
    }

    private boolean isFinished(int broker) {
        VerifyRow row = brokers.get(broker);
        return row != null && row.finished();
    }

    /** Whether each broker has finished or is not waited for. */
    boolean hasEnded() {
        return ids().allMatch(broker -> isFinished(broker) || missed.getOrDefault(broker, 0) >= MISSED_MAX);
    }

    private Stream<Integer> ids() {
        return Stream.concat(brokers.keySet().stream(), missed.keySet().stream())
                .distinct()
                .sorted();
    }

    /** Returns a row for each broker. One that has not finished has a failure. */
    List<VerifyRow> results() {
        return ids().map(broker -> {
                    VerifyRow row = brokers.getOrDefault(broker, VerifyRow.unchecked(broker, ""));
                    return isFinished(broker) ? row : row.withFailure(NO_ANSWER);
                })
                .toList();
    }

    String text() {
        return "Checked " + sum(VerifyRow::finishedLogs) + " of " + sum(VerifyRow::logs) + " logs, "
                + Amounts.bytes((double) sum(VerifyRow::bytes)) + ". Damaged ranges: " + sum(VerifyRow::damagedRanges)
                + '.';
    }

    long sum(ToLongFunction<VerifyRow> value) {
        return brokers.values().stream().mapToLong(value).sum();
    }
}
