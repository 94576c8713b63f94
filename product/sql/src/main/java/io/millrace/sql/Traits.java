package io.millrace.sql;

import io.millrace.formats.schema.DeclaredType;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The kinds and sizes of values as bits, so that those of all values of a field combine with OR. Chooses the SQL type that holds them all. */
final class Traits {
    static final int BOOLEAN = 1;
    static final int NUMBER = 1 << 1;
    static final int TEXT = 1 << 2;
    static final int BYTES = 1 << 3;
    static final int DATE = 1 << 4;
    static final int TIME = 1 << 5;
    static final int LOCAL_TIMESTAMP = 1 << 6;
    static final int TIMESTAMP = 1 << 7;
    static final int OBJECT = 1 << 8;
    static final int MAP = 1 << 9;
    static final int LIST = 1 << 10;
    static final int KINDS = (1 << 11) - 1;

    /** The kinds whose order is not that of their text. */
    static final int ORDERED_KINDS = NUMBER | DATE | TIME | LOCAL_TIMESTAMP | TIMESTAMP;

    /** The field occurs, if only as null. */
    static final int PRESENT = 1 << 11;

    static final int FRACTION = 1 << 12;
    static final int BEYOND_BIGINT = 1 << 13;

    /** A DOUBLE would lose digits, or the schema declares a decimal. */
    static final int EXACT = 1 << 14;

    /** Only a DOUBLE can hold it. */
    static final int FLOATING = 1 << 16;

    static final int NANOSECONDS = 1 << 17;

    /** Outside the years that a timestamp in nanoseconds can hold. */
    static final int DISTANT = 1 << 18;

    /** An object with too many names for a STRUCT. */
    static final int WIDE = 1 << 19;

    /** The query reads fields of a value that is not an object. */
    static final int WITHOUT_FIELDS = 1 << 20;

    private static final List<String> NAMES = List.of(
            "booleans",
            "numbers",
            "text",
            "bytes",
            "dates",
            "times",
            "local timestamps",
            "timestamps",
            "objects",
            "maps",
            "lists");
    private static final int DECIMAL_DIGITS = 38;

    /** Holds every BIGINT, and leaves DuckDB room to combine decimals of different scales without rounding. */
    private static final int PREFERRED_WHOLE_DIGITS = 19;

    /** With more, the product of two decimals overflows early. */
    private static final int PREFERRED_SCALE_MAX = 9;

    private Traits() {}

    static boolean has(int traits, int all) {
        return (traits & all) == all;
    }

    static boolean isMixed(int traits) {
        return Integer.bitCount(traits & KINDS) > 1;
    }

    static String describe(int traits) {
        return IntStream.range(0, NAMES.size())
                .filter(bit -> has(traits, 1 << bit))
                .mapToObj(NAMES::get)
                .collect(Collectors.joining(" and "));
    }

    /** Returns true if every type but text would drop digits of some value. */
    static boolean fitsOnlyText(int traits, int wholeDigits, int scale) {
        return has(traits, NANOSECONDS | DISTANT)
                || (has(traits, EXACT) && (has(traits, FLOATING) || (long) wholeDigits + scale > DECIMAL_DIGITS));
    }

    /** @param prefersDecimal for fractions that a DOUBLE could hold too */
    static String scalarType(int traits, int wholeDigits, int scale, boolean prefersDecimal) {
        if (fitsOnlyText(traits, wholeDigits, scale)) {
            return "VARCHAR";
        }
        String unit = has(traits, NANOSECONDS) ? "_NS" : "";
        return switch (traits & KINDS) {
            case BOOLEAN -> "BOOLEAN";
            case NUMBER -> numberType(traits, wholeDigits, scale, prefersDecimal);
            case DATE -> "DATE";
            case TIME -> "TIME" + unit;
            case LOCAL_TIMESTAMP -> "TIMESTAMP" + unit;
            case TIMESTAMP -> "TIMESTAMPTZ" + unit;
            default -> "VARCHAR";
        };
    }

    private static String numberType(int traits, int wholeDigits, int scale, boolean prefersDecimal) {
        if ((traits & (FRACTION | BEYOND_BIGINT | FLOATING)) == 0) {
            return "BIGINT";
        }
        boolean isShort = wholeDigits <= PREFERRED_WHOLE_DIGITS && scale <= PREFERRED_SCALE_MAX;
        if (has(traits, EXACT)) {
            return "DECIMAL(" + (isShort && scale > 0 ? PREFERRED_WHOLE_DIGITS + scale : DECIMAL_DIGITS) + ',' + scale
                    + ')';
        }
        return prefersDecimal && isShort && !has(traits, FLOATING)
                ? "DECIMAL(" + (PREFERRED_WHOLE_DIGITS + scale) + ',' + scale + ')'
                : "DOUBLE";
    }

    /** A string counts as the declared time only if it is one, because DuckDB would turn any other into NULL. */
    static int ofString(CharSequence text, DeclaredType.Kind declared) {
        try {
            return switch (declared) {
                case DATE -> ofTime(DATE, LocalDate.parse(text).atStartOfDay(), text);
                case TIME -> ofTime(TIME, LocalTime.parse(text).atDate(LocalDate.EPOCH), text);
                case LOCAL_TIMESTAMP -> ofTime(LOCAL_TIMESTAMP, LocalDateTime.parse(text), text);
                case TIMESTAMP ->
                    ofTime(
                            TIMESTAMP,
                            Instant.parse(text).atOffset(ZoneOffset.UTC).toLocalDateTime(),
                            text);
                default -> TEXT;
            };
        } catch (DateTimeException notATime) {
            return TEXT;
        }
    }

    private static int ofTime(int kind, LocalDateTime time, CharSequence text) {
        boolean isLeapSecond = text.toString().contains(":60");
        if (!Character.isDigit(text.charAt(0)) || isLeapSecond || text.chars().anyMatch(Character::isLowerCase)) {
            return TEXT;
        }
        return kind
                | (time.toLocalTime().toNanoOfDay() % 1000 == 0 ? 0 : NANOSECONDS)
                | (time.getYear() > 1677 && time.getYear() < 2262 ? 0 : DISTANT);
    }
}
