package io.millrace.benchmarks.compare;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/** Reads the options of benchmarks/run. The script has their defaults, and passes all values as system properties. */
public final class Options {
    private Options() {}

    static String text(String option) {
        return Objects.requireNonNull(
                System.getProperty("benchmark." + option),
                "--" + option + " is not set. Start this program with benchmarks/run");
    }

    public static boolean isGiven(String option) {
        return !System.getProperty("benchmark." + option, "").isEmpty();
    }

    public static Path path(String option) {
        return Path.of(text(option)).toAbsolutePath();
    }

    public static int number(String option) {
        return Integer.parseInt(matching(option, "\\d{1,9}", "a whole number"));
    }

    static int positiveNumber(String option) {
        return Integer.parseInt(matching(option, "[1-9]\\d{0,8}", "a whole number above 0"));
    }

    static List<Integer> numbers(String option) {
        String value = matching(option, "[1-9]\\d{0,8}(,[1-9]\\d{0,8})*", "a list such as 100,4000");
        return Arrays.stream(value.split(",", -1))
                .map(Integer::valueOf)
                .distinct()
                .toList();
    }

    static int oneOrThreeBrokers() {
        return Integer.parseInt(matching("brokers", "[13]", "1 or 3"));
    }

    public static Duration seconds(String option) {
        double seconds = Double.parseDouble(matching(option, "\\d+(\\.\\d+)?", "a number of seconds"));
        return Duration.ofMillis(Math.round(seconds * 1000));
    }

    static Duration positiveSeconds(String option) {
        Duration duration = seconds(option);
        if (duration.isZero()) {
            throw new IllegalArgumentException("--" + option + " must be at least 0.001, not '" + text(option) + "'");
        }
        return duration;
    }

    /** Returns whether the option's regular expression occurs in a name. */
    public static boolean selects(String option, String name) {
        return Pattern.compile(text(option)).matcher(name).find();
    }

    /** Returns the value, if it matches a regular expression. */
    public static String matching(String option, String pattern, String description) {
        String value = text(option);
        if (!value.matches(pattern)) {
            throw new IllegalArgumentException("--" + option + " must be " + description + ", not '" + value + "'");
        }
        return value;
    }
}
