package io.millrace.coordinator;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.regex.MatchResult;
import org.jspecify.annotations.Nullable;

/**
 * Compiles regular expressions that clients send, and rejects those that would take too much memory. RE2/J matches in linear time, but
 * expands counted repetitions: {@code ((a{1000}){1000}){1000}} would fill the heap.
 */
public final class BoundedRegex {
    private static final int MAX_LENGTH = 10_000;

    /** Also RE2/J's limit for a single repetition count. */
    private static final int MAX_REPETITIONS = 1_000;

    /** Limit for length times repetitions, an upper bound of the number of compiled instructions. */
    private static final int MAX_SIZE = 100_000;

    /** RE2/J parses nested groups recursively. */
    private static final int MAX_GROUPS = 500;

    private static final java.util.regex.Pattern COUNT =
            java.util.regex.Pattern.compile("(\\)?)\\{([0-9]{1,4})(?:,([0-9]{0,4}))?}");

    private static final java.util.regex.Pattern UNICODE_CLASS = java.util.regex.Pattern.compile("\\\\[pP]");
    private static final int INSTRUCTION_BYTES = 100;
    private static final int UNICODE_CLASS_BYTES = 6_000;

    private BoundedRegex() {}

    /** @throws PatternSyntaxException if the text is not a regular expression, or would take too much memory */
    public static Pattern compile(String text) {
        if (text.length() > MAX_LENGTH) {
            throw new PatternSyntaxException("longer than " + MAX_LENGTH + " characters");
        }
        if (text.chars().filter(character -> character == '(').count() > MAX_GROUPS) {
            throw new PatternSyntaxException("more than " + MAX_GROUPS + " groups");
        }
        long repetitions = maxRepetitions(text);
        if (repetitions > MAX_REPETITIONS || repetitions * text.length() > MAX_SIZE) {
            throw new PatternSyntaxException("counted repetitions such as {1000} expand to too many copies");
        }
        return Pattern.compile(text);
    }

    /** Estimates the heap of a compiled expression. A Unicode class such as {@code \pL} has a table of its ranges. */
    public static long heapBytes(String text) {
        return maxRepetitions(text) * text.length() * INSTRUCTION_BYTES
                + UNICODE_CLASS.matcher(text).results().count() * UNICODE_CLASS_BYTES;
    }

    /** An upper bound of how often any part is copied. Only counts after a parenthesis multiply other counts. */
    private static long maxRepetitions(String text) {
        long groups = 1;
        int single = 1;
        for (MatchResult count : COUNT.matcher(text).results().toList()) {
            int times = Math.max(number(count.group(2)), number(count.group(3)));
            if (count.group(1).isEmpty()) {
                single = Math.max(single, times);
            } else {
                groups = Math.min(groups * times, MAX_REPETITIONS + 1);
            }
        }
        return groups * single;
    }

    /** Higher numbers count as 1: RE2/J rejects them as counts, and in an escape such as \x{2019} they are none. */
    private static int number(@Nullable String digits) {
        int number = digits == null || digits.isEmpty() ? 1 : Integer.parseInt(digits);
        return number > MAX_REPETITIONS ? 1 : Math.max(1, number);
    }
}
