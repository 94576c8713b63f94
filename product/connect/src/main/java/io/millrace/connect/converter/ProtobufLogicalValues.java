package io.millrace.connect.converter;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.millrace.connect.converter.value.AllowedLosses;
import io.millrace.connect.converter.value.ConnectValues;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Map;
import org.apache.kafka.connect.data.Date;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Time;
import org.apache.kafka.connect.data.Timestamp;
import org.apache.kafka.connect.errors.DataException;
import org.jspecify.annotations.Nullable;

/** Converts between Connect's decimals, dates and times and the well-known messages for them. */
final class ProtobufLogicalValues {
    static final String DECIMAL = "confluent.type.Decimal";
    static final String DATE = "google.type.Date";
    static final String TIME = "google.type.TimeOfDay";
    static final String TIMESTAMP = "google.protobuf.Timestamp";

    private static final int NANOS_PER_MILLI = 1_000_000;
    private static final Map<String, String> MESSAGES = Map.of(
            Decimal.LOGICAL_NAME,
            DECIMAL,
            Date.LOGICAL_NAME,
            DATE,
            Time.LOGICAL_NAME,
            TIME,
            Timestamp.LOGICAL_NAME,
            TIMESTAMP);

    private ProtobufLogicalValues() {}

    /** Null unless the schema has a logical type. */
    static @Nullable String messageName(Schema schema) {
        return MESSAGES.get(ConnectValues.name(schema));
    }

    static Message write(Descriptor type, Schema schema, Object logical) {
        Object value = ConnectValues.toPhysical(schema, logical);
        return switch (type.getFullName()) {
            case DECIMAL -> {
                var number = (BigDecimal) logical;
                yield message(type, ByteString.copyFrom((byte[]) value), number.precision(), number.scale());
            }
            case DATE -> {
                LocalDate date = LocalDate.ofEpochDay((Integer) value);
                yield message(type, date.getYear(), date.getMonthValue(), date.getDayOfMonth());
            }
            case TIME -> {
                Duration time = Duration.ofMillis((Integer) value);
                yield message(
                        type, (int) time.toHours(), time.toMinutesPart(), time.toSecondsPart(), time.toNanosPart());
            }
            default -> {
                Instant instant = Instant.ofEpochMilli((Long) value);
                yield message(type, instant.getEpochSecond(), instant.getNano());
            }
        };
    }

    private static Message message(Descriptor type, Object... values) {
        DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
        for (int i = 0; i < values.length; i++) {
            message.setField(type.getField(i), values[i]);
        }
        return message.build();
    }

    /** Producers write a date without year, month and day for one that is not known. */
    static boolean isEmptyDate(Message message) {
        return message.getDescriptorForType().getFullName().equals(DATE)
                && message.getAllFields().isEmpty();
    }

    /**
     * A decimal is read as text if the schema is that of a string.
     *
     * @param truncatesTimes false to fail a time that is finer than milliseconds
     */
    static Object read(Schema schema, Message message, boolean truncatesTimes) {
        String type = message.getDescriptorForType().getFullName();
        try {
            return switch (type) {
                case DECIMAL -> decimal(schema, message);
                case DATE ->
                    Date.toLogical(
                            schema,
                            Math.toIntExact(LocalDate.of(part(message, 0), part(message, 1), part(message, 2))
                                    .toEpochDay()));
                case TIME ->
                    Time.toLogical(
                            schema,
                            Math.toIntExact(Duration.ofHours(part(message, 0))
                                    .plusMinutes(part(message, 1))
                                    .plusSeconds(part(message, 2))
                                    .plusMillis(millis(part(message, 3), truncatesTimes))
                                    .toMillis()));
                default ->
                    Timestamp.toLogical(
                            schema,
                            Instant.ofEpochSecond((Long) field(message, 0))
                                    .plusMillis(millis(part(message, 1), truncatesTimes))
                                    .toEpochMilli());
            };
        } catch (DateTimeException | ArithmeticException e) {
            throw new DataException("the " + type + " does not fit Connect's type: " + e.getMessage(), e);
        }
    }

    private static int millis(int nanos, boolean truncates) {
        int millis = Math.floorDiv(nanos, NANOS_PER_MILLI);
        if (nanos % NANOS_PER_MILLI != 0 && !truncates) {
            throw AllowedLosses.rounded("Connect's times have milliseconds, so " + nanos + " ns", millis + " ms");
        }
        return millis;
    }

    /** Returns a decimal with the scale that the record has. */
    static BigDecimal decimal(Message message) {
        var unscaled = (ByteString) field(message, 0);
        return new BigDecimal(
                unscaled.isEmpty() ? BigInteger.ZERO : new BigInteger(unscaled.toByteArray()), part(message, 2));
    }

    private static Object decimal(Schema schema, Message message) {
        BigDecimal number = decimal(message);
        return schema.type() == Schema.Type.STRING ? number.toString() : ConnectValues.scaled(schema, number);
    }

    private static Object field(Message message, int index) {
        return message.getField(message.getDescriptorForType().getField(index));
    }

    private static int part(Message message, int index) {
        return (Integer) field(message, index);
    }
}
