package io.millrace.benchmarks.events;

import io.millrace.benchmarks.compare.ResultTable;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Prints the medians of all rounds as a Markdown table, and below it the count of records and the failures of each run. */
final class EventTable {
    private static final List<String> FIGURES = List.of(
            "p99, ms",
            "÷ quiet",
            "Longest pause, ms",
            "Delivery p99, ms",
            "Longest delivery, ms",
            "Duration, s",
            "Idle, %");

    private EventTable() {}

    static String markdown(List<Event> events, List<RunResult> runs) {
        var text = new StringBuilder("| Event | Program | " + String.join(" | ", FIGURES) + " |\n");
        text.repeat("|---", 2 + FIGURES.size()).append("|\n");
        for (Event event : events) {
            for (String program :
                    runs.stream().map(RunResult::program).distinct().toList()) {
                List<RunResult> rounds = runs.stream()
                        .filter(run -> run.program().equals(program))
                        .toList();
                text.append("| %s | %s | %s |\n".formatted(event.label, program, cells(event, rounds)));
            }
        }
        text.append('\n');
        for (RunResult run : runs) {
            text.append("- %s: read %s of %s acknowledged records.\n"
                    .formatted(run.program(), run.acknowledged() - run.unread(), run.acknowledged()));
            run.failures().forEach(failure -> text.append("  - " + failure + "\n"));
        }
        return text.toString();
    }

    private static String cells(Event event, List<RunResult> rounds) {
        List<List<Double>> figures = rounds.stream()
                .flatMap(run -> run.phase(event).map(phase -> figures(run, phase)).stream())
                .toList();
        if (figures.isEmpty()) {
            return rounds.getFirst().whyMissing(event) + " |".repeat(FIGURES.size() - 1);
        }
        return IntStream.range(0, FIGURES.size())
                .mapToObj(column ->
                        figures.stream().map(round -> round.get(column)).toList())
                .map(values -> ResultTable.rounded(ResultTable.quantile(values, 0.5), 3))
                .collect(Collectors.joining(" | "));
    }

    private static List<Double> figures(RunResult run, Phase phase) {
        double quietMs =
                run.phase(Event.QUIET).map(quiet -> quiet.acknowledgementMs(99)).orElse(Double.NaN);
        return List.of(
                phase.acknowledgementMs(99),
                phase.acknowledgementMs(99) / quietMs,
                phase.acknowledgementMs(100),
                phase.deliveryMs(99),
                phase.deliveryMs(100),
                phase.eventSeconds(),
                phase.idlePercent());
    }
}
