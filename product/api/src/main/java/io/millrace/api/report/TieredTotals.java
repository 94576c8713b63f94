package io.millrace.api.report;

import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * The sums of the {@link TieredRow}s of one topic. The component names are JSON fields.
 *
 * @param uploadError that of the first partition with one
 */
public record TieredTotals(
        long localBytes,
        long remoteBytes,
        long inheritedBytes,
        long remoteSegments,
        long uploadLagBytes,
        String uploadError,
        long restorePointAgeMs) {

    /** Returns empty for a topic that is not tiered. */
    public static Optional<TieredTotals> of(List<TieredRow> rows) {
        return rows.stream()
                .findFirst()
                .map(first -> new TieredTotals(
                        sum(rows, TieredRow::localBytes),
                        sum(rows, TieredRow::remoteBytes),
                        sum(rows, TieredRow::inheritedBytes),
                        sum(rows, TieredRow::remoteSegments),
                        sum(rows, TieredRow::uploadLagBytes),
                        rows.stream()
                                .map(TieredRow::uploadError)
                                .filter(error -> !error.isEmpty())
                                .findFirst()
                                .orElse(""),
                        first.restorePointAgeMs()));
    }

    private static long sum(List<TieredRow> rows, ToLongFunction<TieredRow> value) {
        return rows.stream().mapToLong(value).filter(known -> known > 0).sum();
    }
}
