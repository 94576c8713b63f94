package io.millrace.cli.transfer;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ExitCode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/** The options that choose topics. */
public final class TopicSelection {
    @Option(
            names = "--topic",
            paramLabel = "NAME",
            split = ",",
            description = "Only these topics. * stands for any characters. Default: all but the internal ones.")
    List<String> included = new ArrayList<>();

    @Option(names = "--exclude", paramLabel = "NAME", split = ",", description = "Leave these topics out.")
    List<String> excluded = new ArrayList<>();

    /** Whether no {@code --topic} is given. */
    public boolean isWholeCluster() {
        return included.isEmpty();
    }

    /** @throws CliException if a {@code --topic} matches none of the names */
    public Set<String> select(Set<String> names) {
        Set<String> selected = new TreeSet<>(included.isEmpty() ? names : Set.of());
        for (String pattern : included) {
            List<String> matching = names.stream().filter(matcher(pattern)).toList();
            if (matching.isEmpty()) {
                throw new CliException(
                        ExitCode.NOT_FOUND,
                        "The source has no topic '" + pattern + "'. Correct --topic, or omit it to get all topics.");
            }
            selected.addAll(matching);
        }
        excluded.forEach(pattern -> selected.removeIf(matcher(pattern)));
        return selected;
    }

    private static Predicate<String> matcher(String pattern) {
        return Pattern.compile(Arrays.stream(pattern.strip().split("\\*+", -1))
                        .map(Pattern::quote)
                        .collect(Collectors.joining(".*")))
                .asMatchPredicate();
    }
}
