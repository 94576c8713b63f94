package io.millrace.benchmarks.events;

import io.millrace.benchmarks.compare.BrokerProgram;
import io.millrace.benchmarks.compare.Options;
import io.millrace.benchmarks.compare.ServerProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Runs the events on one program after the other, prints the table and writes the chart. Started by benchmarks/run. */
public final class EventsBenchmark {
    private EventsBenchmark() {}

    /** Exits with 1 if anything has failed. */
    public static void main(String[] args) throws IOException {
        ServerProcesses.killAllAtExit();
        var options = EventOptions.read();
        // Kafka comes last, so that it does not suffer from clients that are still being compiled.
        List<BrokerProgram> programs = BrokerProgram.selected().reversed();
        int count = Options.number("rounds") * programs.size();
        if (count == 0) {
            throw new IllegalArgumentException("Nothing to measure. Check --servers and --rounds");
        }
        Optional<Path> kept =
                Options.isGiven("keep") ? Optional.of(Files.createDirectories(Options.path("keep"))) : Optional.empty();
        Path chart = Options.path("chart");
        Files.createDirectories(chart.resolveSibling(""));
        List<RunResult> runs = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            BrokerProgram program = programs.get(i % programs.size());
            int round = 1 + i / programs.size();
            runs.add(new EventRun(program, options).run(kept.map(path -> path.resolve(program.name() + "-" + round))));
            // The results so far are progress, so that an interruption does not lose them.
            (runs.size() == count ? System.out : System.err).print(EventTable.markdown(options.events(), runs));
            if (round == 1) {
                Files.writeString(chart, EventChart.svg(options.events(), runs, options.recordsPerSecond()));
            }
        }
        System.err.println("The chart is in " + chart);
        System.exit(runs.stream().allMatch(run -> run.failures().isEmpty()) ? 0 : 1);
    }
}
