package io.millrace.api.report;

import io.millrace.protocol.operation.RecordJson;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;

/**
 * The answer to a query.
 *
 * @param missingBrokers brokers that are down or did not answer in full, so that rows are missing
 * @param truncated whether rows were left out because there are too many
 */
public record ActivityReport<R extends Record>(List<R> rows, List<Integer> missingBrokers, boolean truncated) {
    public static final int ROWS_MAX = 20_000;

    private record Untyped(List<Object> rows, List<Integer> missingBrokers, boolean truncated) {}

    /** Keeps the first rows, up to the limit. */
    public static <R extends Record> ActivityReport<R> of(
            Stream<R> rows, List<Integer> missingBrokers, boolean truncated) {
        List<R> first = rows.limit(ROWS_MAX + 1).toList();
        return new ActivityReport<>(
                first.subList(0, Math.min(ROWS_MAX, first.size())),
                missingBrokers,
                truncated || first.size() > ROWS_MAX);
    }

    public static <R extends Record> ActivityReport<R> decode(Class<R> type, ByteBuffer json) {
        Untyped report = RecordJson.decode(Untyped.class, json);
        return new ActivityReport<>(
                report.rows().stream().map(row -> RecordJson.bind(type, row)).toList(),
                report.missingBrokers(),
                report.truncated());
    }
}
