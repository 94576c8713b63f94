package io.millrace.tables.column;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.millrace.formats.ByteText;
import io.millrace.formats.schema.NamedBranch;
import io.millrace.formats.schema.UnpairedSurrogates;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Converts a decoded value to the text from which DuckDB reads a scalar type without a loss. */
final class ColumnValues {
    private static final JsonMapper JSON = new JsonMapper();
    private static final HexFormat ESCAPES = HexFormat.of().withPrefix("\\x");
    private static final int YEAR_MAX = 9999;
    private static final int DIGITS_MAX = 400;

    private ColumnValues() {}

    /** A record within a union keeps the name of its type as a field. */
    static @Nullable Object withoutBranch(@Nullable Object value) {
        if (value instanceof NamedBranch branch) {
            return branch.isRecord() ? branch.asObject() : branch.value();
        }
        return value;
    }

    /** Returns the text from which DuckDB reads the value, or null if the value does not fit the type. */
    static @Nullable String convert(Type type, Object value) throws JsonProcessingException {
        try {
            String text = switch (type) {
                case Types.StringType _ -> text(value);
                case Types.BooleanType _ -> value instanceof Boolean ? value.toString() : null;
                case Types.IntegerType _ -> Integer.toString(decimal(value).intValueExact());
                case Types.LongType _ -> Long.toString(decimal(value).longValueExact());
                case Types.DoubleType _ -> floating(value);
                case Types.DecimalType column -> fixed(decimal(value), column);
                case Types.BinaryType _ ->
                    ESCAPES.formatHex(value instanceof String string ? Utils.utf8(string) : (byte[]) value);
                case Types.DateType _ ->
                    inRange(LocalDate.parse((String) value).atStartOfDay())
                            .toLocalDate()
                            .toString();
                case Types.TimestampType column -> time((String) value, column.shouldAdjustToUTC());
                default -> null;
            };
            return text == null || UnpairedSurrogates.occurIn(text) ? null : text;
        } catch (ClassCastException | ArithmeticException | NumberFormatException | DateTimeException otherType) {
            return null;
        }
    }

    /** Text holds every value: numbers with their digits, objects and lists as JSON. */
    static String text(Object value) throws JsonProcessingException {
        return switch (value) {
            case String string -> string;
            case byte[] bytes -> ByteText.of(bytes);
            case BigDecimal number when Math.abs((long) number.scale()) < DIGITS_MAX -> number.toPlainString();
            case Number _, Boolean _ -> value.toString();
            default -> JSON.writeValueAsString(value);
        };
    }

    /** Rounds a fraction as every reader of JSON does, but never a whole number, which can be an id. */
    private static @Nullable String floating(Object value) {
        if (value instanceof String name) { // JSON has no such numbers, so the rows of a query have their names
            return name.equals("NaN") || name.equals("Infinity") || name.equals("-Infinity") ? name : null;
        }
        Number number = (Number) value;
        if (number instanceof Double || number instanceof Float) {
            return number.toString();
        }
        boolean fits = isInteger(number) ? isExactAsDouble(number) : Double.isFinite(number.doubleValue());
        return fits ? Double.toString(number.doubleValue()) : null;
    }

    /** Returns true if the nearest double does not give these digits back. It gives back both 0.1 and 0.10000000000000001. */
    static boolean losesDigitsAsDouble(BigDecimal number) {
        double nearest = number.doubleValue();
        return !Double.isFinite(nearest)
                || (BigDecimal.valueOf(nearest).compareTo(number) != 0
                        && new BigDecimal(nearest)
                                        .round(new MathContext(number.precision()))
                                        .compareTo(number)
                                != 0);
    }

    static boolean isInteger(Number number) {
        return !(number instanceof BigDecimal || number instanceof Double || number instanceof Float);
    }

    static boolean isExactAsDouble(Number integer) {
        double rounded = integer.doubleValue();
        return Math.abs(rounded) < 0x1p53
                || (Double.isFinite(rounded)
                        && new BigDecimal(rounded).compareTo(new BigDecimal(integer.toString())) == 0);
    }

    /** Arithmetic on a number such as 1e999999999 would take minutes. */
    private static BigDecimal decimal(Object value) {
        BigDecimal number = value instanceof BigDecimal exact ? exact : new BigDecimal(((Number) value).toString());
        if (Math.abs((long) number.scale()) > DIGITS_MAX) {
            throw new ArithmeticException("too many digits");
        }
        return number;
    }

    private static @Nullable String fixed(BigDecimal number, Types.DecimalType column) {
        BigDecimal scaled = number.setScale(column.scale(), RoundingMode.UNNECESSARY);
        return scaled.precision() <= column.precision() ? scaled.toPlainString() : null;
    }

    /** Format 2 of Iceberg has microseconds. */
    private static String time(String text, boolean hasZone) {
        String iso = text.replace(' ', 'T');
        LocalDateTime time = hasZone
                ? OffsetDateTime.parse(iso)
                        .withOffsetSameInstant(ZoneOffset.UTC)
                        .toLocalDateTime()
                : LocalDateTime.parse(iso);
        return DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(inRange(time).truncatedTo(ChronoUnit.MICROS))
                + (hasZone ? "Z" : "");
    }

    private static LocalDateTime inRange(LocalDateTime time) {
        if (time.getYear() < 1 || time.getYear() > YEAR_MAX) {
            throw new DateTimeException("out of range");
        }
        return time;
    }
}
