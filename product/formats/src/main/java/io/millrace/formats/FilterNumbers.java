package io.millrace.formats;

import dev.cel.common.values.CelByteString;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Exact numbers in a filter. A double stands for its shortest decimal, so {@code 0.1 + 0.2 == 0.3}; one with more digits stays a BigDecimal. */
final class FilterNumbers {
    private static final int DIGITS_MAX = 100;
    private static final MathContext PRECISION = new MathContext(DIGITS_MAX);
    private static final Pattern NUMBER = Pattern.compile("[+-]?(\\d+\\.?\\d*|\\.\\d+)([eE][+-]?\\d{1,4})?");

    private FilterNumbers() {}

    /** Returns a double if that loses no digit, because the functions of CEL know no other fractions. */
    static Number of(BigDecimal decimal) {
        double nearest = decimal.doubleValue();
        if (Double.isFinite(nearest) && BigDecimal.valueOf(nearest).compareTo(decimal) == 0) {
            return nearest;
        }
        return decimal;
    }

    /** Returns a number itself, the number that a text spells, or null. */
    static @Nullable Number from(Object value) {
        if (value instanceof String text
                && text.length() <= DIGITS_MAX
                && NUMBER.matcher(text).matches()) {
            return new BigDecimal(text);
        }
        return value instanceof Number number ? number : null;
    }

    /** As {@link #from}, also for the forms in which serializers write a number as a key: a JSON string, and a binary integer. */
    static @Nullable Number serialized(Object value) {
        return switch (value) {
            case String text
            when text.length() > 2 && text.startsWith("\"") && text.endsWith("\"") ->
                from(text.substring(1, text.length() - 1));
            case CelByteString bytes
            when bytes.size() == Integer.BYTES || bytes.size() == Long.BYTES ->
                new BigInteger(bytes.toByteArray()).longValue();
            default -> from(value);
        };
    }

    static boolean isNaN(Number number) {
        return number instanceof Double fraction && fraction.isNaN();
    }

    static int compare(Number left, Number right) {
        if (left instanceof Long first && right instanceof Long second) {
            return first.compareTo(second);
        }
        return isFinite(left) && isFinite(right)
                ? decimal(left).compareTo(decimal(right))
                : Double.compare(left.doubleValue(), right.doubleValue());
    }

    /**
     * Two integers give an integer, unless their division has a remainder. CEL drops it, but JSON has the price 10.00 as 10.
     *
     * @throws ArithmeticException after an overflow or a division by zero
     */
    static Number calculate(String operator, Number left, Number right) {
        if (left instanceof Long first
                && right instanceof Long second
                && (!operator.equals("/") || first % second == 0)) {
            return switch (operator) {
                case "+" -> Math.addExact(first, second);
                case "-" -> Math.subtractExact(first, second);
                case "*" -> Math.multiplyExact(first, second);
                default -> Math.divideExact(first, second);
            };
        }
        if (!isFinite(left) || !isFinite(right) || (operator.equals("/") && right.doubleValue() == 0)) {
            double first = left.doubleValue();
            double second = right.doubleValue();
            return switch (operator) {
                case "+" -> first + second;
                case "-" -> first - second;
                case "*" -> first * second;
                default -> first / second;
            };
        }
        return of(
                switch (operator) {
                    case "+" -> decimal(left).add(decimal(right), PRECISION);
                    case "-" -> decimal(left).subtract(decimal(right), PRECISION);
                    case "*" -> decimal(left).multiply(decimal(right), PRECISION);
                    default -> decimal(left).divide(decimal(right), PRECISION);
                });
    }

    private static boolean isFinite(Number number) {
        return !(number instanceof Double fraction) || Double.isFinite(fraction);
    }

    private static BigDecimal decimal(Number number) {
        return number instanceof BigDecimal exact ? exact : new BigDecimal(number.toString());
    }
}
