package io.millrace.system;

import java.util.List;
import java.util.function.Predicate;

/** Matches names with patterns in which * stands for any characters. */
public final class Wildcards {
    private Wildcards() {}

    /** Uses no regular expression, because a client's pattern with many asterisks would make it backtrack. */
    public static Predicate<String> matcher(String pattern) {
        String[] parts = pattern.strip().split("\\*", -1);
        return parts.length == 1 ? parts[0]::equals : name -> hasInOrder(name, parts);
    }

    private static boolean hasInOrder(String name, String[] parts) {
        int at = name.startsWith(parts[0]) ? parts[0].length() : -1;
        for (int i = 1; i < parts.length - 1 && at >= 0; i++) {
            int found = name.indexOf(parts[i], at);
            at = found < 0 ? -1 : found + parts[i].length();
        }
        return at >= 0 && name.substring(at).endsWith(parts[parts.length - 1]);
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
