package io.millrace.formats.avro;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.formats.schema.AmbiguousValueException;
import io.millrace.formats.schema.InputNotation;
import io.millrace.formats.schema.TimeValues;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;

/** Converts between the stored values of logical types and what people read and write. A value outside its type's range stays as stored. */
final class AvroLogicalValues {
    /** Printing and scaling a decimal take more than linear time in its digits. */
    private static final int DIGITS_MAX = 1_000;

    private static final long NANOS_PER_SECOND = 1_000_000_000;
    private static final long SECONDS_PER_DAY = 86_400;
    private static final int UUID_BYTES = 16;
    private static final List<String> DURATION_PARTS = List.of("months", "days", "milliseconds");

    private AvroLogicalValues() {}

    /** The name of the logical type, or an empty string. */
    static String name(Schema type) {
        return type.getLogicalType() == null ? "" : type.getLogicalType().getName();
    }

    /** Also true if the library ignores the declaration, because its precision or scale is invalid. */
    static boolean declaresDecimal(Schema type) {
        return (type.getType() == Schema.Type.BYTES || type.getType() == Schema.Type.FIXED)
                && "decimal".equals(type.getProp("logicalType"));
    }

    static Object fromNumber(Schema type, long value) {
        String name = name(type);
        if (name.equals("date")) {
            return LocalDate.ofEpochDay(value).toString();
        }
        if (name.contains("time")) {
            long perSecond = unitsPerSecond(name);
            Instant time = Instant.ofEpochSecond(value / perSecond, value % perSecond * (NANOS_PER_SECOND / perSecond));
            if (name.startsWith("timestamp")) {
                return time.toString();
            }
            LocalDateTime local = LocalDateTime.ofInstant(time, ZoneOffset.UTC);
            if (name.startsWith("local")) {
                return DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(local);
            }
            if (value >= 0 && value < SECONDS_PER_DAY * perSecond) {
                return DateTimeFormatter.ISO_LOCAL_TIME.format(local);
            }
        }
        if (type.getType() == Schema.Type.INT) {
            return (int) value;
        }
        return value;
    }

    /** The stored value of a date or time. */
    static long toNumber(Schema type, JsonNode json, TimeValues times) throws AvroMismatch {
        String name = name(type);
        String example = "2026-01-31";
        try {
            Instant time;
            if (name.equals("date")) {
                return Math.toIntExact(times.date(json, true).toEpochDay());
            } else if (name.startsWith("timestamp")) {
                example = "2026-01-31T12:00:00Z";
                time = times.timestamp(json, unit(name), false);
            } else if (name.startsWith("local")) {
                example = "2026-01-31T12:00:00";
                time = times.timestamp(json, unit(name), true);
            } else {
                example = "12:00:00";
                time = times.timeOfDay(json, unit(name)).atDate(LocalDate.EPOCH).toInstant(ZoneOffset.UTC);
            }
            return BigDecimal.valueOf(time.getEpochSecond())
                    .add(BigDecimal.valueOf(time.getNano(), 9))
                    .multiply(BigDecimal.valueOf(unitsPerSecond(name)))
                    .longValueExact();
        } catch (AmbiguousValueException e) {
            throw AvroMismatch.ambiguous(String.valueOf(e.getMessage()));
        } catch (DateTimeException e) {
            throw AvroMismatch.expected("a " + name + " such as \"" + example + "\", or a whole number", json);
        } catch (ArithmeticException e) {
            throw AvroMismatch.expected("a value within the range and the precision of " + name, json);
        }
    }

    static Object fromBytes(Schema type, byte[] bytes) throws AvroMismatch {
        return switch (name(type)) {
            case "decimal" -> decimal(bytes, ((LogicalTypes.Decimal) type.getLogicalType()).getScale());
            case "big-decimal" -> {
                AvroInput input = new AvroInput(ByteBuffer.wrap(bytes));
                yield decimal(input.readBytes(input.readLength()), input.readInt());
            }
            case "uuid" -> {
                ByteBuffer halves = ByteBuffer.wrap(bytes);
                yield new UUID(halves.getLong(), halves.getLong()).toString();
            }
            case "duration" -> {
                AvroInput input = new AvroInput(ByteBuffer.wrap(bytes));
                Map<String, Object> parts = new LinkedHashMap<>();
                for (String part : DURATION_PARTS) {
                    parts.put(part, input.readLittleEndian(Integer.BYTES));
                }
                yield parts;
            }
            default -> bytes;
        };
    }

    /** The stored value of a logical type on {@code bytes} or {@code fixed}. */
    static byte[] toBytes(Schema type, JsonNode json) throws AvroMismatch {
        return switch (name(type)) {
            case "decimal" -> decimalBytes(type, json);
            case "big-decimal" -> {
                BigDecimal value = number(json);
                AvroOutput output = new AvroOutput();
                output.writeWithLength(value.unscaledValue().toByteArray());
                output.writeLong(value.scale());
                yield output.toByteArray();
            }
            case "uuid" -> {
                UUID uuid = uuid(json);
                yield ByteBuffer.allocate(UUID_BYTES)
                        .putLong(uuid.getMostSignificantBits())
                        .putLong(uuid.getLeastSignificantBits())
                        .array();
            }
            default -> durationBytes(json);
        };
    }

    static UUID uuid(JsonNode json) throws AvroMismatch {
        if (!json.asText().matches("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}")) {
            throw AvroMismatch.expected("a UUID", json);
        }
        return UUID.fromString(json.asText());
    }

    /** A JSON number, or one in a string. */
    static BigDecimal number(JsonNode json) throws AvroMismatch {
        String text = json.isNumber() || json.isTextual() ? json.asText().strip() : "";
        BigDecimal value;
        try {
            value = new BigDecimal(text.length() > DIGITS_MAX ? "" : text);
        } catch (NumberFormatException e) {
            throw AvroMismatch.expected("a number", json);
        }
        if (value.scale() > DIGITS_MAX || value.scale() < -DIGITS_MAX) {
            throw AvroMismatch.expected("a number with at most " + DIGITS_MAX + " digits", json);
        }
        return value;
    }

    /** Checks the bytes that Avro's JSON encoding gives for a logical type. */
    static boolean isValid(Schema type, byte[] bytes) {
        return !(type.getLogicalType() instanceof LogicalTypes.Decimal declared)
                || (decimal(bytes, 0) instanceof BigDecimal value && value.precision() <= declared.getPrecision());
    }

    private static Object decimal(byte[] unscaled, int scale) {
        if (unscaled.length == 0 || unscaled.length > DIGITS_MAX / 2 || scale > DIGITS_MAX || scale < -DIGITS_MAX) {
            return unscaled;
        }
        return new BigDecimal(new BigInteger(unscaled), scale);
    }

    private static byte[] decimalBytes(Schema type, JsonNode json) throws AvroMismatch {
        LogicalTypes.Decimal decimal = (LogicalTypes.Decimal) type.getLogicalType();
        BigDecimal value = number(json).stripTrailingZeros();
        int wholeDigits = decimal.getPrecision() - decimal.getScale();
        if (value.scale() > decimal.getScale()
                || (value.signum() != 0 && value.precision() - value.scale() > wholeDigits)) {
            throw AvroMismatch.expected(
                    "a decimal with at most " + wholeDigits + " digits before the point and " + decimal.getScale()
                            + " after it",
                    json);
        }
        boolean fixed = type.getType() == Schema.Type.FIXED;
        if (decimal.getScale() > DIGITS_MAX || (fixed && type.getFixedSize() > DIGITS_MAX)) {
            throw new AvroMismatch("decimals with more than " + DIGITS_MAX + " digits are not supported");
        }
        byte[] unscaled = value.setScale(decimal.getScale(), RoundingMode.UNNECESSARY)
                .unscaledValue()
                .toByteArray();
        if (!fixed) {
            return unscaled;
        }
        byte[] padded = new byte[type.getFixedSize()];
        Arrays.fill(padded, (byte) (value.signum() < 0 ? -1 : 0));
        System.arraycopy(unscaled, 0, padded, padded.length - unscaled.length, unscaled.length);
        return padded;
    }

    private static byte[] durationBytes(JsonNode json) throws AvroMismatch {
        AvroOutput output = new AvroOutput();
        for (String name : DURATION_PARTS) {
            JsonNode part = json.path(name);
            if (json.size() != DURATION_PARTS.size()
                    || !part.isIntegralNumber()
                    || !part.canConvertToLong()
                    || part.longValue() >>> Integer.SIZE != 0) {
                throw AvroMismatch.expected("a duration with the unsigned 32-bit numbers " + DURATION_PARTS, json);
            }
            output.writeLittleEndian(part.longValue(), Integer.BYTES);
        }
        return output.toByteArray();
    }

    private static long unitsPerSecond(String logicalType) {
        return logicalType.endsWith("millis") ? 1_000 : logicalType.endsWith("micros") ? 1_000_000 : NANOS_PER_SECOND;
    }

    private static InputNotation.Unit unit(String logicalType) {
        return InputNotation.Unit.valueOf(logicalType.substring(logicalType.lastIndexOf('-') + 1));
    }
}
