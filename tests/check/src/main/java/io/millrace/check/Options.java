package io.millrace.check;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The options of a run, which {@code ./check} has validated.
 *
 * @param suite empty for the named tests of any suite
 * @param only the tests to run, or none for all
 * @param seed replaces {@code $SEED} in the rules
 * @param jobs how many jobs run at once, or 0 to follow the load of the machine
 * @param properties {@code -D} options for all test JVMs, which win over those of the rules
 */
record Options(
        Optional<Suite> suite, List<String> only, Part part, long seed, int jobs, Path logs, List<String> properties) {

    /** The part with this number, from 1, of a suite that is split into {@code count} parts. */
    record Part(int number, int count) {}

    /** Takes {@code -D} options, and arguments of the form {@code --name=value}. An empty value stands for the default. */
    static Options parse(List<String> arguments) {
        String[] part = value(arguments, "part").orElse("1/1").split("/", -1);
        return new Options(
                value(arguments, "suite").map(Suite::of),
                value(arguments, "only")
                        .map(names -> List.of(names.split(",", -1)))
                        .orElse(List.of()),
                new Part(Integer.parseInt(part[0]), Integer.parseInt(part[1])),
                Long.parseLong(value(arguments, "seed").orElseThrow()),
                Integer.parseInt(value(arguments, "jobs").orElse("0")),
                Path.of(value(arguments, "logs").orElseThrow()),
                arguments.stream().filter(each -> each.startsWith("-D")).toList());
    }

    private static Optional<String> value(List<String> arguments, String name) {
        String prefix = "--" + name + "=";
        return arguments.stream()
                .filter(each -> each.startsWith(prefix) && each.length() > prefix.length())
                .map(each -> each.substring(prefix.length()))
                .findFirst();
    }

    /** Returns the command that runs one job of this run again. */
    String commandToRepeat(Job job) {
        var words = new ArrayList<>(List.of("./check"));
        if (suite.equals(Optional.of(Suite.SYSTEM))) {
            words.add("--system");
        } else if (suite.equals(Optional.of(Suite.RELEASE))) {
            words.add("--release --seed " + seed);
        }
        words.add("--only " + job.test().name());
        words.addAll(properties);
        return String.join(" ", words);
    }
}
