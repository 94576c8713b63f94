package io.millrace.system;

import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Matches names with patterns in which * stands for any characters. */
public final class Wildcards {
    private Wildcards() {}

    public static Predicate<String> matcher(String pattern) {
        return Pattern.compile(Arrays.stream(pattern.strip().split("\\*+", -1))
                        .map(Pattern::quote)
                        .collect(Collectors.joining(".*")))
                .asMatchPredicate();
    }

    /**
     * Accepts the names that match an included pattern and no excluded one.
     *
     * @param included empty for all names
     */
    public static Predicate<String> selector(List<String> included, List<String> excluded) {
        return any(included).or(_ -> included.isEmpty()).and(any(excluded).negate());
    }

    private static Predicate<String> any(List<String> patterns) {
        return patterns.stream().map(Wildcards::matcher).reduce(_ -> false, Predicate::or);
    }
}
