package io.millrace.broker.activity;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The answer to a query.
 *
 * @param missingBrokers brokers that are down or did not answer in full, so that rows are missing
 * @param truncated whether rows were left out because there are too many
 */
public record ActivityReport<R extends Record>(List<R> rows, List<Integer> missingBrokers, boolean truncated) {
    static final int ROWS_MAX = 20_000;
    private static final String MISSING = "missing.brokers";
    private static final String TRUNCATED = "truncated";

    /** Keeps the first rows, up to the limit. */
    static <R extends Record> ActivityReport<R> of(Stream<R> rows, List<Integer> missingBrokers, boolean truncated) {
        List<R> first = rows.limit(ROWS_MAX + 1).toList();
        return new ActivityReport<>(
                first.subList(0, Math.min(ROWS_MAX, first.size())),
                missingBrokers,
                truncated || first.size() > ROWS_MAX);
    }

    /** Encodes the report as configuration entries. Each row is a JSON object under its index. */
    public Map<String, String> entries() {
        Map<String, String> entries = new LinkedHashMap<>();
        rows.forEach(row -> entries.put(Integer.toString(entries.size()), RowJson.write(row)));
        entries.put(MISSING, missingBrokers.stream().map(String::valueOf).collect(Collectors.joining(",")));
        entries.put(TRUNCATED, Boolean.toString(truncated));
        return entries;
    }

    /** Decodes the result of {@link #entries}. */
    public static <R extends Record> ActivityReport<R> parse(Class<R> type, Map<String, String> entries)
            throws IOException {
        List<R> rows = new ArrayList<>();
        for (String row = entries.get("0"); row != null; row = entries.get(Integer.toString(rows.size()))) {
            rows.add(RowJson.read(type, row));
        }
        List<Integer> missing = Stream.of(entries.getOrDefault(MISSING, "").split(",", -1))
                .filter(id -> !id.isEmpty())
                .map(Integer::valueOf)
                .toList();
        return new ActivityReport<>(rows, missing, Boolean.parseBoolean(entries.get(TRUNCATED)));
    }
}
