package io.millrace.formats.protobuf;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.millrace.formats.schema.AmbiguousValueException;
import io.millrace.formats.schema.SchemaJson;
import io.millrace.formats.schema.SchemaMismatchException;
import io.millrace.formats.schema.TimeValues;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Converts between times, dates and decimals and the messages that hold them. */
final class LogicalValues {
    private static final int DIGITS_MAX = 1_000;
    private static final int NANOS_PER_SECOND = 1_000_000_000;
    private static final Instant FIRST_INSTANT = Instant.parse("0001-01-01T00:00:00Z");
    private static final Instant LAST_INSTANT = Instant.parse("9999-12-31T23:59:59.999999999Z");

    private LogicalValues() {}

    /** Returns null if the message is not such a value, as a date without a year. Its fields are shown then. */
    static @Nullable Object read(WellKnownType type, Message message) {
        try {
            return switch (type) {
                case TIMESTAMP -> timestamp(number(message, 0), number(message, 1));
                case DURATION -> duration(number(message, 0), number(message, 1));
                case DATE ->
                    number(message, 0) == 0
                            ? null
                            : LocalDate.of(integer(message, 0), integer(message, 1), integer(message, 2))
                                    .toString();
                case TIME_OF_DAY ->
                    LocalTime.of(integer(message, 0), integer(message, 1), integer(message, 2), integer(message, 3))
                            .format(DateTimeFormatter.ISO_LOCAL_TIME);
                case DECIMAL -> decimal((ByteString) field(message, 0), integer(message, 2));
                default -> null;
            };
        } catch (DateTimeException _) {
            return null;
        }
    }

    private static @Nullable String timestamp(long seconds, long nanos) {
        boolean isValid = nanos >= 0
                && nanos < NANOS_PER_SECOND
                && seconds >= FIRST_INSTANT.getEpochSecond()
                && seconds <= LAST_INSTANT.getEpochSecond();
        return isValid ? Instant.ofEpochSecond(seconds, nanos).toString() : null;
    }

    private static @Nullable String duration(long seconds, long nanos) {
        if (Math.abs(nanos) >= NANOS_PER_SECOND || Long.signum(seconds) * Long.signum(nanos) < 0) {
            return null;
        }
        BigDecimal total = BigDecimal.valueOf(seconds).add(BigDecimal.valueOf(nanos, 9));
        return total.stripTrailingZeros().toPlainString() + "s";
    }

    private static @Nullable BigDecimal decimal(ByteString unscaled, int scale) {
        if (unscaled.size() > DIGITS_MAX || Math.abs((long) scale) > DIGITS_MAX) {
            return null;
        }
        return new BigDecimal(unscaled.isEmpty() ? BigInteger.ZERO : new BigInteger(unscaled.toByteArray()), scale);
    }

    /** A precision of 0 is unlimited. */
    static boolean exceedsPrecision(BigDecimal number, Message decimal) {
        int precision = integer(decimal, 1);
        return precision > 0 && number.precision() > precision;
    }

    static Message write(WellKnownType type, Descriptor message, JsonNode json, FieldPath path, TimeValues times)
            throws SchemaMismatchException {
        String text = json.asText();
        try {
            return switch (type) {
                case TIMESTAMP -> timestamp(message, times.timestamp(json, null, false));
                case DURATION -> duration(message, text);
                case DATE -> {
                    LocalDate date = times.date(json, false);
                    yield of(message, date.getYear(), date.getMonthValue(), date.getDayOfMonth());
                }
                case TIME_OF_DAY -> {
                    LocalTime time = times.timeOfDay(json, null);
                    yield of(message, time.getHour(), time.getMinute(), time.getSecond(), time.getNano());
                }
                case DECIMAL -> {
                    BigDecimal number = boundedDecimal(text);
                    ByteString unscaled =
                            ByteString.copyFrom(number.unscaledValue().toByteArray());
                    yield of(message, unscaled, number.precision(), number.scale());
                }
                default -> {
                    if (!json.isTextual()) {
                        throw path.mismatch(
                                "must be paths in a string like \"id,address.city\", not " + SchemaJson.excerpt(text));
                    }
                    yield fieldMask(message, text);
                }
            };
        } catch (AmbiguousValueException e) {
            throw path.mismatch("must be " + example(type) + ": " + e.getMessage());
        } catch (DateTimeException | ArithmeticException | NumberFormatException _) {
            throw path.mismatch("must be " + example(type) + ", not " + SchemaJson.excerpt(text));
        }
    }

    /** @throws NumberFormatException also if calculating with the number would take long */
    static BigDecimal boundedDecimal(String text) {
        BigDecimal number = text.length() > DIGITS_MAX ? null : new BigDecimal(text.strip());
        if (number == null || Math.abs((long) number.scale()) > DIGITS_MAX) {
            throw new NumberFormatException("too many digits");
        }
        return number;
    }

    private static Message timestamp(Descriptor message, Instant instant) {
        if (instant.isBefore(FIRST_INSTANT) || instant.isAfter(LAST_INSTANT)) {
            throw new DateTimeException("out of range");
        }
        return of(message, instant.getEpochSecond(), instant.getNano());
    }

    private static Message duration(Descriptor message, String text) {
        BigDecimal total;
        if (text.endsWith("s") && !text.contains("P")) {
            total = boundedDecimal(text.substring(0, text.length() - 1));
        } else {
            Duration iso = Duration.parse(text);
            total = BigDecimal.valueOf(iso.getSeconds()).add(BigDecimal.valueOf(iso.getNano(), 9));
        }
        return of(
                message,
                total.toBigInteger().longValueExact(),
                total.remainder(BigDecimal.ONE).movePointRight(9).intValueExact());
    }

    private static Message fieldMask(Descriptor message, String text) {
        return of(
                message,
                Arrays.stream(text.split(","))
                        .filter(name -> !name.isEmpty())
                        .map(name -> name.replaceAll("[A-Z]", "_$0").toLowerCase(Locale.ROOT))
                        .toList());
    }

    private static String example(WellKnownType type) {
        return switch (type) {
            case TIMESTAMP -> "a time with a zone like 2026-01-31T12:00:00Z";
            case DURATION -> "a duration like 1.5s";
            case DATE -> "a date like 2026-01-31";
            case TIME_OF_DAY -> "a time like 12:00:00";
            default -> "a decimal number like 12.50";
        };
    }

    /** @param values in the order of the fields */
    static Message of(Descriptor type, Object... values) {
        DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
        for (int i = 0; i < values.length; i++) {
            message.setField(type.getField(i), values[i]);
        }
        return message.build();
    }

    static Object field(Message message, int index) {
        return message.getField(message.getDescriptorForType().getField(index));
    }

    private static long number(Message message, int index) {
        return ((Number) field(message, index)).longValue();
    }

    private static int integer(Message message, int index) {
        return (Integer) field(message, index);
    }
}
