package io.millrace.check;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The seconds that classes and scripts took in an earlier run. They decide only when, and in which part, a job runs. */
final class RecordedTimes {
    private static final double NEW_UNIT_TEST_SECONDS = 1;
    private static final double NEW_OTHER_TEST_SECONDS = 30;

    private final Map<String, Double> secondsByName = new HashMap<>();

    /** Takes lines with the seconds and the name. A later line replaces an earlier one. */
    RecordedTimes(List<String> lines) {
        for (String line : lines) {
            String[] words = line.split(" ", -1);
            secondsByName.put(words[1], Double.parseDouble(words[0]));
        }
    }

    /** Reads the times of a suite. For a test that has just moved, it takes those of the other suites. */
    static RecordedTimes read(Path directory, Suite suite) throws IOException {
        var lines = new ArrayList<String>();
        for (Suite each : List.of(Suite.RELEASE, Suite.CHECK, Suite.SYSTEM, suite)) {
            lines.addAll(Files.readAllLines(directory.resolve(each.label() + ".txt")));
        }
        return new RecordedTimes(lines);
    }

    double seconds(Job job) {
        String name = job.test().name();
        return secondsByName.getOrDefault(name, name.endsWith("Test") ? NEW_UNIT_TEST_SECONDS : NEW_OTHER_TEST_SECONDS);
    }

    /** Splits the jobs into parts of about the same time, and returns one. The split depends only on the jobs and the times. */
    List<Job> part(List<Job> jobs, Options.Part part) {
        var longestFirst = Comparator.comparingDouble(this::seconds)
                .reversed()
                .thenComparing(job -> job.test().name());
        var totals = new double[part.count()];
        var chosen = new ArrayList<Job>();
        for (Job job : jobs.stream().sorted(longestFirst).toList()) {
            int shortest = 0;
            for (int i = 1; i < totals.length; i++) {
                shortest = totals[i] < totals[shortest] ? i : shortest;
            }
            totals[shortest] += seconds(job);
            if (shortest == part.number() - 1) {
                chosen.add(job);
            }
        }
        return chosen;
    }
}
