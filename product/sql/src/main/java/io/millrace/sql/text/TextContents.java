package io.millrace.sql.text;

import com.google.common.base.CharMatcher;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Keeps an example of each layout of the numbers and times among the strings of one field. Texts of one layout sort as their values do. Safe for any thread. */
public final class TextContents {
    private static final int LENGTH_MAX = 40;

    /** More layouts than times that sort together can have. */
    private static final int LAYOUTS_MAX = 100;

    /** The days of a hundred years. */
    private static final int MIDNIGHTS_MAX = 36_525;

    private static final CharMatcher DIGIT = CharMatcher.inRange('0', '9');
    private static final CharMatcher NUMERAL = DIGIT.or(CharMatcher.anyOf(".,"));
    private static final CharMatcher AROUND_NUMBER =
            CharMatcher.anyOf(" +-%$€£¥").precomputed();
    private static final CharMatcher FRACTION_SIGN = CharMatcher.anyOf(".,eE");
    private static final Pattern SCIENTIFIC = Pattern.compile("\\d(\\.\\d+)?[eE][+-]?\\d{1,3}");

    /** The layouts of times that do not start with their largest unit, or not with a fixed number of digits. */
    private static final Pattern UNSORTABLE_TIME = Pattern.compile(
            """
            \\d\\d?[./-]\\d\\d?[./-]\\d{4}([\\sT,].*)? | \\d\\d?/\\d\\d?/\\d\\d(\\s.*)? | \\d{4}/(\\d/\\d\\d?|\\d\\d/\\d)(\\s.*)?
            | ([a-z]+,?\\s)? (\\d\\d?[\\s/-]MONTH[\\s/-]\\d\\d | MONTH\\s+\\d\\d?,?\\s\\d\\d[\\d:]) .*
            | \\d(:\\d\\d){1,2} | \\d\\d?(:\\d\\d){1,2}\\s?[ap]m
            """.replace("MONTH", "(jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec)[a-z]*"),
            Pattern.COMMENTS | Pattern.CASE_INSENSITIVE);

    /** Only the first strings are matched against that pattern, which is too slow for all. */
    private final AtomicInteger samplesLeft = new AtomicInteger(20);

    private final Map<String, String> numbers = new ConcurrentHashMap<>();
    private final Map<TimeLayout, String> times = new ConcurrentHashMap<>();
    private final Set<String> midnights = ConcurrentHashMap.newKeySet();
    private final LongAdder numberCount = new LongAdder();
    private final LongAdder otherCount = new LongAdder();
    private volatile @Nullable String unsortableTime;
    private volatile @Nullable String fraction;

    public void add(String text) {
        if (text.isEmpty()) {
            return;
        }
        if (samplesLeft.get() > 0) {
            sample(text);
        }
        char start = text.charAt(0);
        boolean mayMatch = text.length() <= LENGTH_MAX && (start <= '9' || AROUND_NUMBER.matches(start));
        boolean isNumber = mayMatch && isNumber(text);
        if (fraction == null && (isNumber ? FRACTION_SIGN.matchesAnyOf(text) : text.indexOf('.') >= 0)) {
            fraction = text;
        }
        if (isNumber) {
            numberCount.increment();
            keep(numbers, numberLayout(text), text);
            return;
        }
        otherCount.increment();
        if (mayMatch) {
            TimeLayout.of(text).ifPresent(layout -> {
                keep(times, layout, text);
                if (layout.isMidnight(text) && midnights.size() < MIDNIGHTS_MAX) {
                    midnights.add(text.substring(0, TimeLayout.DATE.length()));
                }
            });
        }
    }

    /** Returns true if the text is a day such as 2026-01-31, and no time is exactly its start. */
    boolean lacksMidnightOf(String day) {
        return numberLayout(day).equals(TimeLayout.DATE)
                && midnights.size() < MIDNIGHTS_MAX
                && !midnights.contains(day);
    }

    private static <T> void keep(Map<T, String> examples, T layout, String text) {
        if (!examples.containsKey(layout) && examples.size() < LAYOUTS_MAX) {
            examples.putIfAbsent(layout, text);
        }
    }

    private void sample(String text) {
        samplesLeft.decrementAndGet();
        if (text.length() <= LENGTH_MAX && UNSORTABLE_TIME.matcher(text).matches()) {
            unsortableTime = text;
            samplesLeft.set(0);
        }
    }

    /** Versions and IP addresses, which have several dots, are not numbers. */
    static boolean isNumber(String text) {
        String bare = AROUND_NUMBER.trimFrom(text);
        if (NUMERAL.matchesAllOf(bare)) {
            return DIGIT.matchesAnyOf(bare) && (bare.indexOf('.') == bare.lastIndexOf('.') || bare.contains(","));
        }
        return bare.length() > 2
                && !DIGIT.matches(bare.charAt(1))
                && SCIENTIFIC.matcher(bare).matches();
    }

    static String numberLayout(String number) {
        return DIGIT.replaceFrom(number, '0');
    }

    /** A few numbers among names are meant as text. */
    boolean hasManyNumbers() {
        return numberCount.sum() > 0 && 2 * numberCount.sum() >= otherCount.sum();
    }

    List<String> numbers() {
        return numbers.values().stream().sorted().toList();
    }

    List<String> times() {
        return times.values().stream().sorted().toList();
    }

    Optional<String> unsortableTime() {
        return Optional.ofNullable(unsortableTime);
    }

    /** Returns a text that has a fraction, or of which a part could be one. */
    Optional<String> fraction() {
        return Optional.ofNullable(fraction);
    }
}
