package io.millrace.benchmarks.compare;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Collects the values of all rounds, and prints their medians as a Markdown table with the ratio of the second column to the first. */
final class ResultTable {
    private final List<String> columns;
    private final Map<String, Map<String, List<Double>>> rows = new LinkedHashMap<>();

    ResultTable(String... columns) {
        this.columns = List.of(columns);
    }

    /** Also prints the value to stderr, as progress. */
    void add(String row, String column, double value) {
        rows.computeIfAbsent(row, _ -> new HashMap<>())
                .computeIfAbsent(column, _ -> new ArrayList<>())
                .add(value);
        System.err.printf("%-9s %8s  %s%n", column, rounded(value, 3), row);
    }

    String markdown() {
        var text = new StringBuilder(
                "| | %s | %s ÷ %s |\n".formatted(String.join(" | ", columns), columns.get(1), columns.get(0)));
        text.repeat("|---", columns.size() + 2).append("|\n");
        rows.forEach((row, cells) -> {
            List<Double> medians = columns.stream()
                    .map(column -> median(cells.getOrDefault(column, List.of())))
                    .toList();
            text.append("| ").append(row);
            medians.forEach(median -> text.append(" | ").append(rounded(median, 3)));
            text.append(" | ")
                    .append(rounded(medians.get(1) / medians.get(0), 2))
                    .append(" |\n");
        });
        return text.toString();
    }

    private static double median(List<Double> values) {
        List<Double> sorted = values.stream().sorted().toList();
        return sorted.isEmpty()
                ? Double.NaN
                : (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
    }

    private static String rounded(double value, int digits) {
        return Double.isFinite(value)
                ? BigDecimal.valueOf(value).round(new MathContext(digits)).toPlainString()
                : "";
    }
}
