package io.millrace.check;

import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Prints the progress of a run, its failures, and the totals as the last line. Used by one thread. */
final class Report {
    private static final Duration PRINTED_TIME_MIN = Duration.ofSeconds(10);
    private static final int PRINTED_FAILURES_MAX = 10;
    private static final int LINES_AT_EACH_END = 60;
    private static final int SLOWEST_COUNT = 5;
    private static final Pattern FRAMEWORK_FRAME =
            Pattern.compile("^\\s+at (org\\.junit|java\\.base|io\\.millrace\\.check\\.Worker)");

    private final PrintStream out;
    private final int jobCount;
    private final Function<Job, String> commandToRepeat;
    private final Map<String, Duration> times = new TreeMap<>();
    private final List<String> failedJobs = new ArrayList<>();
    private final List<String> skipped = new ArrayList<>();
    private int finishedJobs;
    private int passed;
    private int failed;

    Report(PrintStream out, int jobCount, Function<Job, String> commandToRepeat) {
        this.out = out;
        this.jobCount = jobCount;
        this.commandToRepeat = commandToRepeat;
    }

    void finished(Job job, Outcome outcome, Duration time, Path log) {
        finishedJobs++;
        times.merge(job.test().name(), time, Duration::plus);
        passed += outcome.passed();
        failed += outcome.failures().size();
        skipped.addAll(outcome.skipped());
        boolean hasFailed = !outcome.failures().isEmpty();
        if (hasFailed || time.compareTo(PRINTED_TIME_MIN) >= 0) {
            out.printf(
                    "   [%d/%d] %s: %s, %d s%n",
                    finishedJobs,
                    jobCount,
                    job.test().simpleName(),
                    hasFailed ? outcome.failures().size() + " FAILED" : outcome.passed() + " passed",
                    time.toSeconds());
        }
        if (hasFailed) {
            outcome.failures().stream().limit(PRINTED_FAILURES_MAX).forEach(this::print);
            out.println("-- log: " + log);
            failedJobs.add(job.test().simpleName() + ". Repeat it with: " + commandToRepeat.apply(job));
        }
    }

    /** Counts a failure that belongs to no job. */
    void failed(String failure, Path log) {
        failed++;
        print(failure);
        failedJobs.add("the end of a JVM. See " + log);
    }

    /** Prints both ends of a long text, because an assertion error says at its end what was expected. */
    private void print(String failure) {
        var lines =
                failure.lines().filter(FRAMEWORK_FRAME.asPredicate().negate()).toList();
        out.print("-- ");
        for (int i = 0; i < lines.size(); i++) {
            if (i < LINES_AT_EACH_END || i >= lines.size() - LINES_AT_EACH_END) {
                out.println(lines.get(i));
            } else if (i == LINES_AT_EACH_END) {
                out.println("...");
            }
        }
    }

    /** Returns the lines for {@link RecordedTimes}. */
    List<String> times() {
        return times.entrySet().stream()
                .map(each ->
                        String.format(Locale.ROOT, "%.1f %s", each.getValue().toMillis() / 1000.0, each.getKey()))
                .toList();
    }

    /**
     * Prints the summary, and returns whether the run has passed.
     *
     * @param missingTools a line for each kind of test that cannot run on this machine
     * @param isStrict whether those count as failures
     */
    boolean summarise(List<String> missingTools, boolean isStrict, Duration total) {
        out.println("slowest: "
                + times.entrySet().stream()
                        .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                        .limit(SLOWEST_COUNT)
                        .map(each -> each.getKey().replaceFirst(".*\\.", "") + " "
                                + each.getValue().toSeconds() + " s")
                        .collect(Collectors.joining(", ")));
        skipped.forEach(each -> out.println("skipped: " + each.replace(": skipped: ", ": ")));
        missingTools.forEach(each -> out.println((isStrict ? "failed, as CHECK_STRICT is set: " : "skipped: ") + each));
        failedJobs.forEach(each -> out.println("failed: " + each));
        int failures = failed + (isStrict ? missingTools.size() : 0);
        out.println("== done in " + total.toSeconds() + " s");
        out.println(passed + " passed, " + failures + " failed, " + skipped.size() + " skipped");
        return failures == 0 && passed > 0;
    }
}
