package io.millrace.benchmarks.events;

import io.millrace.benchmarks.compare.LoadThreads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** Records the steps of a run and the machine's idle share, and writes them with the latencies. Times are in UTC, to match with the brokers' logs. */
final class Timeline {
    private final String program;
    private final Instant start = Instant.now();
    private final long startNanos = System.nanoTime();
    private final NavigableMap<Long, String> steps = new TreeMap<>();
    private final Map<Long, Double> idlePercentBySecond = new ConcurrentHashMap<>();

    Timeline(String program) {
        this.program = program;
    }

    /** Also prints the step to stderr, as progress. */
    void note(String step) {
        long now = System.nanoTime();
        steps.put(now, step);
        System.err.printf("%-24s %-9s %s%n", time(now), program, step);
    }

    /** Runs until the threads are closed. */
    void sampleCpu(LoadThreads threads) throws IOException, InterruptedException {
        CpuTicks before = CpuTicks.read();
        for (long second = 0; threads.isRunning(); second++) {
            Thread.sleep(Duration.ofNanos(nanos(second + 1) - System.nanoTime()));
            CpuTicks now = CpuTicks.read();
            idlePercentBySecond.put(second, now.idlePercentSince(before));
            before = now;
        }
    }

    void write(Path directory, RecordTimes times) throws IOException {
        Files.write(
                directory.resolve("steps.log"),
                steps.entrySet().stream()
                        .map(step -> time(step.getKey()) + " " + step.getValue())
                        .toList());
        List<RecordTimes.Sample> samples = times.dueBetween(startNanos, System.nanoTime());
        var records = new ArrayList<>(List.of("due,partition,acknowledgement_ms,delivery_ms"));
        samples.forEach(each -> records.add(String.format(
                Locale.ROOT,
                "%s,%d,%.1f,%.1f",
                time(each.dueNanos()),
                each.partition(),
                each.acknowledgementMs(),
                each.deliveryMs())));
        Files.write(directory.resolve("records.csv"), records);
        var seconds = new ArrayList<>(List.of("due,records,p50_ms,p99_ms,delivery_p99_ms,idle_percent,steps"));
        RecordTimes.bySecond(samples, startNanos).forEach((second, due) -> seconds.add(row(second, due)));
        Files.write(directory.resolve("seconds.csv"), seconds);
    }

    private String row(long second, List<RecordTimes.Sample> due) {
        return String.format(
                Locale.ROOT,
                "%s,%d,%.1f,%.1f,%.1f,%.0f,\"%s\"",
                time(nanos(second)),
                due.size(),
                RecordTimes.percentile(due, RecordTimes.Sample::acknowledgementMs, 50),
                RecordTimes.percentile(due, RecordTimes.Sample::acknowledgementMs, 99),
                RecordTimes.percentile(due, RecordTimes.Sample::deliveryMs, 99),
                idlePercentBySecond.getOrDefault(second, Double.NaN),
                String.join("; ", steps.subMap(nanos(second), nanos(second + 1)).values())
                        .replace("\"", "\"\""));
    }

    private long nanos(long second) {
        return startNanos + second * 1_000_000_000;
    }

    private Instant time(long nanos) {
        return start.plusNanos(nanos - startNanos).truncatedTo(ChronoUnit.MILLIS);
    }
}
