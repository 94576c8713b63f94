package io.millrace.cli.sql;

import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.base.CharMatcher;
import com.google.common.collect.EnumMultiset;
import com.google.common.collect.Multiset;
import io.millrace.cli.input.CsvNumber;
import io.millrace.formats.schema.AmbiguousValueException;
import io.millrace.formats.schema.SchemaJson;
import io.millrace.formats.schema.TimeValues;
import io.millrace.sql.syntax.SqlText;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds the SQL type of a column of CSV from all its cells, or the reason why they have no clear meaning. */
final class CsvColumn {
    private static final int DECIMAL_DIGITS_MAX = 38;
    private static final int DECIMAL_SCALE_MAX = 9;

    /** Holds every BIGINT, and leaves DuckDB room to combine decimals of different scales without rounding. */
    private static final int DECIMAL_WHOLE_DIGITS = 19;

    private static final int DOUBLE_DIGITS = 15;

    /** Times that DuckDB reads as they are, on days that every month has. They skip the slow parser of all other notations. */
    private static final Pattern PLAIN_TIME = Pattern.compile(
            "[1-9]\\d{3}-(?:0[1-9]|1[0-2])-(?:0[1-9]|1\\d|2[0-8])(?:[T ](?:[01]\\d|2[0-3]):[0-5]\\d:[0-5]\\d(?:\\.\\d{1,6})?Z?)?");

    private static final CharMatcher PLAIN_DIGITS =
            CharMatcher.inRange('0', '9').or(CharMatcher.is('.'));

    /** Postal codes and telephone numbers. */
    private static final Pattern CODE = Pattern.compile("0\\d+|\\+\\d{8,}|\\+\\d{1,3}( \\d{3}){3,}");

    private static final Pattern NOT_FINITE = Pattern.compile("(?i)nan|[+-]?inf(inity)?");
    private static final Pattern NO_VALUE =
            Pattern.compile("(?i)#?n/?a|n\\.a\\.|null|none|nil|\\\\N|[-–—?.]+|#[\\w/]+[!?]");
    private static final Pattern CLOCK = Pattern.compile("([01]?\\d|2[0-3]):[0-5]\\d(:[0-5]\\d(\\.\\d{1,6})?)?");
    private static final Pattern YEAR = Pattern.compile("\\d{4}");
    private static final Pattern OFFSET = Pattern.compile("(?i):\\d\\d[\\d.,]*( ?[AP]M)? ?(Z|UTC|GMT|[+-][\\d:]+)$");
    private static final Pattern SHORT_YEAR =
            Pattern.compile("(\\d\\d?/\\d\\d?/|\\d\\d[-.]\\d\\d[-.]|\\d\\d?-[A-Za-z]{3}-)\\d\\d( .*)?");

    private enum Kind {
        INTEGER,
        POINT,
        COMMA,
        /** Such as 1.200. */
        TWO_NUMBERS,
        NOT_FINITE,
        WITH_UNIT,
        BOOLEAN,
        CLOCK,
        DATE,
        TIMESTAMP,
        WITH_OFFSET,
        SHORT_YEAR,
        NO_VALUE,
        CODE,
        TEXT
    }

    /** @param place such as "line 2 of prices.csv" */
    private record Example(String text, String place) {
        String describe() {
            return "'" + SchemaJson.excerpt(text) + "' in " + place;
        }
    }

    /**
     * @param plain turns a cell into the text that DuckDB casts to the type
     * @param doubt why the column cannot be compared or computed with, and the option that helps. The type is then text
     */
    record Reading(
            String type,
            UnaryOperator<String> plain,
            @Nullable String doubt) {
        static final Reading TEXT = new Reading("VARCHAR", UnaryOperator.identity(), null);

        static Reading doubted(String doubt) {
            return new Reading("VARCHAR", UnaryOperator.identity(), doubt);
        }
    }

    private final String name;
    private final TimeValues times;
    private final boolean prefersDouble;
    private final Map<Kind, Example> firsts = new EnumMap<>(Kind.class);
    private final Multiset<Kind> counts = EnumMultiset.create(Kind.class);
    private @Nullable Example first;
    private @Nullable Example firstUnclearDate;
    private @Nullable Example lastUnclearDate;
    private long cells;

    /** The most digits before and after the mark, if that is a point and if it is a comma. */
    private final int[] wholeDigits = new int[2];

    private final int[] scales = new int[2];
    private boolean hasExponent;

    /**
     * @param times is shared by the columns of a table, so that one can show the order of day and month for all
     * @param prefersDouble fractions are DOUBLE if that keeps their digits
     */
    CsvColumn(String name, TimeValues times, boolean prefersDouble) {
        this.prefersDouble = prefersDouble;
        this.name = name;
        this.times = times;
    }

    /** @param text a cell that is not blank, without the space around it */
    void examine(String text, Supplier<String> place) {
        Kind kind = kind(text, place);
        cells++;
        if (counts.add(kind, 1) == 0) {
            firsts.put(kind, new Example(text, place.get()));
            first = first == null ? firsts.get(kind) : first;
        }
    }

    /** Returns true if other columns can show the decimal mark or the order of day and month. */
    boolean dependsOnOthers() {
        return count(Kind.TWO_NUMBERS) > 0 || firstUnclearDate != null;
    }

    String firstCell() {
        return first == null ? "" : first.text();
    }

    private Kind kind(String text, Supplier<String> place) {
        CsvNumber number = CsvNumber.of(text);
        if (number.isValid()) {
            return text.charAt(0) <= '0' && CODE.matcher(text).matches() ? Kind.CODE : kind(number, text);
        }
        if (PLAIN_TIME.matcher(text).matches()) {
            return text.endsWith("Z") ? Kind.WITH_OFFSET : kindOfLocalTime(text);
        }
        if (text.equalsIgnoreCase("true") || text.equalsIgnoreCase("false")) {
            return Kind.BOOLEAN;
        }
        if (NOT_FINITE.matcher(text).matches()) {
            return Kind.NOT_FINITE;
        }
        if (NO_VALUE.matcher(text).matches()) {
            return Kind.NO_VALUE;
        }
        if (CsvNumber.of(CsvNumber.withoutUnit(text)).isValid()) {
            return Kind.WITH_UNIT;
        }
        if (CLOCK.matcher(text).matches()) {
            return Kind.CLOCK;
        }
        if (SHORT_YEAR.matcher(text).matches()) {
            return Kind.SHORT_YEAR;
        }
        // Failed attempts are slow, so they end once the column is mostly text.
        boolean mayBeTimes = count(Kind.TEXT) < 100 || 2 * count(Kind.TEXT) < cells;
        return mayBeTimes && YEAR.matcher(text).find() ? kindOfTime(text, place) : Kind.TEXT;
    }

    private Kind kind(CsvNumber number, String text) {
        for (int i = 0; i < 2; i++) {
            BigDecimal value = number.with(i == 0 ? '.' : ',');
            if (value != null) {
                wholeDigits[i] = Math.max(wholeDigits[i], value.precision() - value.scale());
                scales[i] = Math.max(scales[i], value.scale());
            }
        }
        hasExponent |= text.indexOf('e') >= 0 || text.indexOf('E') >= 0;
        if (number.isAmbiguous()) {
            return Kind.TWO_NUMBERS;
        }
        if (number.withPoint() == null) {
            return Kind.COMMA;
        }
        return number.withComma() == null ? Kind.POINT : Kind.INTEGER;
    }

    private Kind kindOfTime(String text, Supplier<String> place) {
        try {
            time(text);
        } catch (AmbiguousValueException untilAnotherDateShowsTheOrder) {
            lastUnclearDate = new Example(text, place.get());
            firstUnclearDate = firstUnclearDate == null ? lastUnclearDate : firstUnclearDate;
        } catch (DateTimeException | ArithmeticException noTime) {
            return Kind.TEXT;
        }
        return OFFSET.matcher(text).find() ? Kind.WITH_OFFSET : kindOfLocalTime(text);
    }

    private static Kind kindOfLocalTime(String text) {
        return text.indexOf(':') < 0 ? Kind.DATE : Kind.TIMESTAMP;
    }

    private String time(String text) throws AmbiguousValueException {
        boolean isLocal = !OFFSET.matcher(text).find();
        var time = LocalDateTime.ofInstant(times.timestamp(TextNode.valueOf(text), null, isLocal), ZoneOffset.UTC);
        return DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(time) + (isLocal ? "" : "Z");
    }

    /** The decimal marks that the column shows, if it has only numbers. */
    Set<Character> shownMarks() {
        return Stream.of('.', ',')
                .filter(mark -> numbers() == cells && count(mark == '.' ? Kind.POINT : Kind.COMMA) > 0)
                .collect(Collectors.toSet());
    }

    /**
     * @param givenMark the user's choice
     * @param tableMarks the {@link #shownMarks} of all columns
     * @param hasCommaSeparator programs that separate cells with commas write a decimal point
     */
    Reading reading(@Nullable Character givenMark, Set<Character> tableMarks, boolean hasCommaSeparator) {
        long dates = count(Kind.DATE, Kind.TIMESTAMP, Kind.WITH_OFFSET);
        if (cells == count(Kind.NO_VALUE, Kind.NOT_FINITE) || count(Kind.CODE) > 0) {
            return Reading.TEXT;
        }
        if (count(Kind.BOOLEAN) == cells || count(Kind.CLOCK) == cells) {
            return new Reading(count(Kind.BOOLEAN) > 0 ? "BOOLEAN" : "TIME", String::strip, null);
        }
        if (numbers() == cells) {
            return numbers(givenMark != null ? givenMark : likelyMark(tableMarks, hasCommaSeparator));
        }
        return dates == cells ? dates() : mixture(dates);
    }

    private @Nullable Character likelyMark(Set<Character> tableMarks, boolean hasCommaSeparator) {
        if (count(Kind.POINT, Kind.COMMA) > 0 || count(Kind.TWO_NUMBERS) == 0) {
            return count(Kind.COMMA) > count(Kind.POINT) ? ',' : '.';
        }
        if (tableMarks.size() == 1) {
            return tableMarks.iterator().next();
        }
        // Beside 950, the number 1.200 may well be 1200.
        boolean isPoint = tableMarks.isEmpty() && hasCommaSeparator && count(Kind.INTEGER) == 0 && scales[1] == 0;
        return isPoint ? '.' : null;
    }

    private Reading numbers(@Nullable Character mark) {
        if (mark == null) {
            return Reading.doubted(example(Kind.TWO_NUMBERS)
                    + " has two meanings. Add decimal_separator = '.' or decimal_separator = ','");
        }
        Kind contrary = mark == '.' ? Kind.COMMA : Kind.POINT;
        if (count(contrary) > 0) {
            return Reading.doubted(
                    example(contrary) + " is not a number with the decimal mark '" + mark + "'. " + asText());
        }
        int scale = scales[mark == '.' ? 0 : 1];
        int digits = wholeDigits[mark == '.' ? 0 : 1] + scale;
        if (scale == 0 && digits > DECIMAL_DIGITS_MAX && !hasExponent) {
            return Reading.TEXT;
        }
        String type;
        if (hasExponent || count(Kind.NOT_FINITE) > 0 || scale > DECIMAL_SCALE_MAX || digits > DECIMAL_DIGITS_MAX) {
            type = "DOUBLE";
        } else if (scale == 0 && digits < DECIMAL_WHOLE_DIGITS) {
            type = "BIGINT";
        } else if (prefersDouble && digits <= DOUBLE_DIGITS) {
            type = "DOUBLE";
        } else {
            int width = digits - scale <= DECIMAL_WHOLE_DIGITS ? DECIMAL_WHOLE_DIGITS + scale : DECIMAL_DIGITS_MAX;
            type = "DECIMAL(" + width + ',' + scale + ')';
        }
        return new Reading(
                type,
                cell -> {
                    if (mark == '.' && PLAIN_DIGITS.matchesAllOf(cell)) {
                        return cell;
                    }
                    BigDecimal value = CsvNumber.of(cell.strip()).with(mark);
                    return value == null ? cell : value.toPlainString();
                },
                null);
    }

    private Reading dates() {
        for (Example unclear : Stream.of(firstUnclearDate, lastUnclearDate)
                .filter(Objects::nonNull)
                .toList()) {
            try {
                time(unclear.text());
            } catch (AmbiguousValueException stillUnclear) {
                return Reading.doubted(
                        unclear.describe() + " may start with the day or the month. " + formatAdvice(unclear.text()));
            }
        }
        String type = count(Kind.TIMESTAMP) > 0 ? "TIMESTAMP" : "DATE";
        return new Reading(
                count(Kind.WITH_OFFSET) > 0 ? "TIMESTAMPTZ" : type,
                cell -> {
                    try {
                        return PLAIN_TIME.matcher(cell).matches() ? cell : time(cell.strip());
                    } catch (AmbiguousValueException e) {
                        throw new DateTimeException(
                                "'" + cell + "' has another order of day and month than other dates", e);
                    }
                },
                null);
    }

    /** Integers among other text are usually codes, such as A17 and 204. Amounts and dates are not. */
    private Reading mixture(long dates) {
        if (count(Kind.SHORT_YEAR) > 0 && count(Kind.SHORT_YEAR, Kind.NO_VALUE) + dates == cells) {
            return Reading.doubted(example(Kind.SHORT_YEAR) + " has no year of four digits. "
                    + formatAdvice(
                            Objects.requireNonNull(firsts.get(Kind.SHORT_YEAR)).text()));
        }
        if (numbers() + count(Kind.NO_VALUE) == cells || dates + count(Kind.NO_VALUE) == cells) {
            return Reading.doubted(example(Kind.NO_VALUE) + " is no " + (dates > 0 ? "date" : "number")
                    + ". If it stands for no value, add nullstr = "
                    + SqlText.literal(
                            Objects.requireNonNull(firsts.get(Kind.NO_VALUE)).text()));
        }
        boolean hasAmounts = count(Kind.POINT, Kind.COMMA, Kind.TWO_NUMBERS, Kind.WITH_UNIT) > 0
                && 2 * (numbers() + count(Kind.WITH_UNIT)) >= cells;
        if (hasAmounts || 2 * dates > cells) {
            Kind odd = Stream.of(Kind.WITH_UNIT, Kind.TEXT, Kind.NO_VALUE, Kind.INTEGER)
                    .filter(firsts::containsKey)
                    .findFirst()
                    .orElseGet(() -> firsts.keySet().iterator().next());
            return Reading.doubted(example(odd) + " is no plain " + (hasAmounts ? "number. " : "date. ") + asText());
        }
        return Reading.TEXT;
    }

    private String asText() {
        return "To read the column as text, add types = {" + SqlText.literal(name) + ": 'VARCHAR'}";
    }

    private static String formatAdvice(String example) {
        String year = YEAR.matcher(example).find() ? "%Y" : "%y";
        String separator = example.replaceFirst("^\\d+(.).*", "$1");
        String format = String.join(separator, "%d", "%m", year);
        return "Name the format, as in "
                + (example.indexOf(':') < 0 ? "dateformat = '" + format : "timestampformat = '" + format + " %H:%M:%S")
                + "'";
    }

    private String example(Kind kind) {
        return Objects.requireNonNull(firsts.get(kind)).describe();
    }

    private long numbers() {
        return count(Kind.INTEGER, Kind.POINT, Kind.COMMA, Kind.TWO_NUMBERS, Kind.NOT_FINITE);
    }

    private long count(Kind... kinds) {
        long sum = 0;
        for (Kind kind : kinds) {
            sum += counts.count(kind);
        }
        return sum;
    }
}
