package io.millrace.benchmarks.compare;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Collects the values of all rounds, and prints their medians as a Markdown table. Ratios are taken within each round, because the speed of a
 * shared machine changes between rounds. They are printed as a median with the range of the middle half.
 */
public final class ResultTable {
    record Ratio(String column, String toColumn) {}

    private final List<String> columns;
    private final List<Ratio> ratios;
    private final Map<String, Map<String, List<Double>>> rows = new LinkedHashMap<>();

    ResultTable(List<String> columns, List<Ratio> ratios) {
        this.columns = columns;
        this.ratios = ratios;
    }

    /** Also prints the value to stderr, as progress. */
    void add(String row, String column, double value) {
        rows.computeIfAbsent(row, _ -> new HashMap<>())
                .computeIfAbsent(column, _ -> new ArrayList<>())
                .add(value);
        System.err.printf("%-9s %8s  %s%n", column, rounded(value, 3), row);
    }

    boolean isEmpty() {
        return rows.isEmpty();
    }

    String markdown() {
        var text = new StringBuilder("|");
        columns.forEach(column -> text.append(" | ").append(column));
        ratios.forEach(ratio -> text.append(" | %s ÷ %s".formatted(ratio.column, ratio.toColumn)));
        text.append(" |\n").repeat("|---", 1 + columns.size() + ratios.size()).append("|\n");
        rows.forEach((row, cells) -> {
            text.append("| ").append(row);
            columns.forEach(column -> text.append(" | ").append(rounded(quantile(values(cells, column), 0.5), 3)));
            ratios.forEach(ratio ->
                    text.append(" | ").append(ratio(values(cells, ratio.column), values(cells, ratio.toColumn))));
            text.append(" |\n");
        });
        return text.toString();
    }

    private static List<Double> values(Map<String, List<Double>> cells, String column) {
        return cells.getOrDefault(column, List.of());
    }

    private static String ratio(List<Double> values, List<Double> others) {
        List<Double> byRound = IntStream.range(0, Math.min(values.size(), others.size()))
                .mapToObj(round -> values.get(round) / others.get(round))
                .toList();
        return byRound.size() < 2
                ? rounded(quantile(byRound, 0.5), 2)
                : "%s (%s–%s)"
                        .formatted(
                                rounded(quantile(byRound, 0.5), 2),
                                rounded(quantile(byRound, 0.25), 2),
                                rounded(quantile(byRound, 0.75), 2));
    }

    /** Interpolates between the two nearest values. */
    public static double quantile(List<Double> values, double share) {
        if (values.isEmpty()) {
            return Double.NaN;
        }
        List<Double> sorted = values.stream().sorted().toList();
        double rank = share * (sorted.size() - 1);
        double below = sorted.get((int) rank);
        return below + (rank % 1) * (sorted.get((int) Math.ceil(rank)) - below);
    }

    public static String rounded(double value, int digits) {
        return Double.isFinite(value)
                ? BigDecimal.valueOf(value).round(new MathContext(digits)).toPlainString()
                : "";
    }
}
