package io.millrace.benchmarks.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Linux's counters for the brokers at one time. They depend much less on the machine than times do. A counter that the machine lacks is NaN.
 *
 * @param writes calls of write and its variants, but not of send
 * @param reads calls of read and its variants, but not of recv
 * @param sleepsByThread voluntary context switches, each of which ends with a wake-up
 */
record KernelCounts(double writes, double reads, Map<Path, Double> sleepsByThread) {
    static KernelCounts of(List<Process> processes) throws IOException {
        double writes = 0;
        double reads = 0;
        Map<Path, Double> sleeps = new HashMap<>();
        for (Process process : processes) {
            Path directory = Path.of("/proc", Long.toString(process.pid()));
            writes += counter(directory.resolve("io"), "syscw");
            reads += counter(directory.resolve("io"), "syscr");
            try (Stream<Path> threads = Files.list(directory.resolve("task"))) {
                threads.forEach(
                        thread -> sleeps.put(thread, counter(thread.resolve("status"), "voluntary_ctxt_switches")));
            }
        }
        sleeps.values().removeIf(count -> count.isNaN());
        return new KernelCounts(writes, reads, sleeps);
    }

    private static double counter(Path file, String key) {
        try {
            return Files.readAllLines(file).stream()
                    .filter(line -> line.startsWith(key + ":"))
                    .mapToDouble(line -> Long.parseLong(line.replaceAll("\\D", "")))
                    .findFirst()
                    .orElse(Double.NaN);
        } catch (IOException missingOrThreadHasEnded) {
            return Double.NaN;
        }
    }

    /** Returns the growth of each counter by its name. The wake-ups of threads that have ended meanwhile are missing. */
    Map<String, Double> since(KernelCounts before) {
        Map<String, Double> growth = new LinkedHashMap<>();
        growth.put("writes", writes - before.writes);
        growth.put("reads", reads - before.reads);
        growth.put(
                "wake-ups",
                sleepsByThread.entrySet().stream()
                        .mapToDouble(
                                thread -> thread.getValue() - before.sleepsByThread.getOrDefault(thread.getKey(), 0.0))
                        .sum());
        return growth;
    }
}
