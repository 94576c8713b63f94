package io.millrace.sql;

import com.google.common.base.CharMatcher;
import io.millrace.sql.syntax.FieldRoles;
import io.millrace.sql.syntax.FieldRoles.Role;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Notices numbers and times among the strings of one field, because their order as text can be wrong. Safe for any thread. */
final class TextContents {
    private static final int LENGTH_MAX = 40;
    private static final int DATE_LENGTH = 10;
    private static final CharMatcher DIGIT = CharMatcher.inRange('0', '9');
    private static final CharMatcher NUMERAL = DIGIT.or(CharMatcher.anyOf(".,"));
    private static final Pattern TIME = Pattern.compile("\\d{4}-\\d\\d-\\d\\d([T ]\\d\\d:\\d\\d.*)?");
    private static final Pattern OFFSET = Pattern.compile(".{16,}[+-](?!00:?00$)[\\d:]+");

    private final AtomicReference<@Nullable String> firstTime = new AtomicReference<>();
    private final LongAdder numbers = new LongAdder();
    private final LongAdder others = new LongAdder();
    private volatile String firstNumber = "";

    /** A time with another layout or offset than the first. */
    private volatile @Nullable String otherTime;

    void add(String text) {
        if (text.isEmpty()) {
            return;
        }
        boolean mayMatch = text.length() <= LENGTH_MAX && text.charAt(0) <= '9';
        if (mayMatch && isNumber(text)) {
            numbers.increment();
            if (firstNumber.isEmpty()) {
                firstNumber = text;
            }
            return;
        }
        others.increment();
        if (mayMatch && text.length() >= DATE_LENGTH && text.charAt(4) == '-' && text.charAt(7) == '-') {
            addTime(text);
        }
    }

    private static boolean isNumber(String text) {
        return NUMERAL.matchesAllOf(text.startsWith("-") ? text.substring(1) : text) && DIGIT.matchesAnyOf(text);
    }

    /** A few numbers among names are meant as text. */
    private boolean hasManyNumbers() {
        return numbers.sum() > 0 && 2 * numbers.sum() >= others.sum();
    }

    private void addTime(String text) {
        String known = firstTime.get();
        if (otherTime == null
                && (known == null || !haveSameLayout(known, text))
                && TIME.matcher(text).matches()) {
            String first = firstTime.compareAndExchange(null, text);
            if (first != null && !haveSameLayout(first, text)) {
                otherTime = text;
            }
        }
    }

    /** Only the digits before the offset may differ. */
    private static boolean haveSameLayout(String one, String other) {
        boolean isOffset = false;
        for (int i = 0; i < one.length() && one.length() == other.length(); i++) {
            char next = one.charAt(i);
            isOffset |= i > DATE_LENGTH && (next == '+' || next == '-');
            if (next != other.charAt(i)
                    && (isOffset || !Character.isDigit(next) || !Character.isDigit(other.charAt(i)))) {
                return false;
            }
        }
        return one.length() == other.length();
    }

    boolean hasNumbersOrTimes() {
        return hasManyNumbers() || firstTime.get() != null;
    }

    Optional<String> warning(String path, String name, FieldRoles roles) {
        boolean isOrdered = roles.has(name, Role.ORDERED);
        if (hasManyNumbers() && isOrdered) {
            return Optional.of(
                    path + " is text with numbers such as '" + firstNumber + "', so '9' counts as more than '10'."
                            + " Write " + path + "::DOUBLE, or use TRY_CAST if some values are not numbers.");
        }
        String first = firstTime.get();
        if (first == null || !(isOrdered || roles.has(name, Role.MATCHED))) {
            return Optional.empty();
        }
        return Optional.ofNullable(otherTime)
                .or(() -> roles.comparedTexts(name).stream()
                        .filter(text -> TIME.matcher(text).matches() && !haveSameLayout(first, text))
                        .findFirst())
                .or(() -> roles.boundingDays(name).stream()
                        .filter(_ -> OFFSET.matcher(first).matches())
                        .findFirst())
                .map(other -> path + " is text, so times such as '" + first + "' and '" + other
                        + "' are compared letter by letter. Write " + path + "::TIMESTAMPTZ.");
    }
}
