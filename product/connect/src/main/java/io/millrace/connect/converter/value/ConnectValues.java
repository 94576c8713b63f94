package io.millrace.connect.converter.value;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.data.ConnectSchema;
import org.apache.kafka.connect.data.Date;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Time;
import org.apache.kafka.connect.data.Timestamp;
import org.apache.kafka.connect.errors.DataException;
import org.jspecify.annotations.Nullable;

/** The rules of Connect's data that hold for all formats: nulls, defaults and logical types. */
public final class ConnectValues {
    /** A short text such as 1e999999999 would otherwise become a huge number. */
    private static final int SCALE_CHANGE_MAX = 1_000;

    private ConnectValues() {}

    public interface FieldAction {
        void accept(Field field, @Nullable Object value) throws IOException;
    }

    public interface FieldSource<E extends Exception> {
        @Nullable
        Object read(Field field) throws E;
    }

    /** Reads the fields in their order, and adds the name of the field to a failure. */
    public static <E extends Exception> Struct struct(Schema schema, FieldSource<E> source) throws E {
        List<@Nullable Object> values = new ArrayList<>(schema.fields().size());
        for (Field field : schema.fields()) {
            try {
                values.add(source.read(field));
            } catch (DataException e) {
                throw inField(field.name(), e);
            }
        }
        return NullKeepingStruct.of(schema, values);
    }

    /** The schema of a value that has none. */
    public static Schema schemaOf(Object value) {
        if (value instanceof Struct struct) {
            return struct.schema();
        }
        Schema.Type type = ConnectSchema.schemaType(value.getClass());
        if (type == null || !type.isPrimitive()) {
            throw new DataException("it is a " + value.getClass().getSimpleName()
                    + " without a schema. Let the connector emit schemas, or use JsonConverter");
        }
        return SchemaBuilder.type(type).build();
    }

    /** Passes null as it is, and adds the name of the field to a failure. */
    public static void forEachField(Schema schema, Object struct, FieldAction action) throws IOException {
        for (Field field : schema.fields()) {
            try {
                action.accept(field, ((Struct) struct).getWithoutDefault(field.name()));
            } catch (DataException | ClassCastException e) {
                throw inField(field.name(), e);
            }
        }
    }

    public static DataException inField(String name, RuntimeException cause) {
        return new DataException("field '" + name + "': " + cause.getMessage(), cause);
    }

    /** Replaces null with the default only where the schema does not allow null. */
    public static @Nullable Object orDefault(Schema schema, @Nullable Object value) {
        if (value != null || schema.isOptional()) {
            return value;
        }
        if (schema.defaultValue() == null) {
            throw new DataException("it is null, but its schema is not optional and has no default");
        }
        return schema.defaultValue();
    }

    /** The maps of Avro and JSON have only strings as keys. Other maps become arrays of entries. */
    public static boolean hasStringKeys(Schema map) {
        return map.keySchema().type() == Schema.Type.STRING && !map.keySchema().isOptional();
    }

    /** The name of the schema, or empty. */
    public static String name(Schema schema) {
        return Objects.toString(schema.name(), "");
    }

    /** Turns decimals into byte arrays, dates and times into numbers, and buffers into byte arrays. */
    public static Object toPhysical(Schema schema, Object value) {
        return switch (name(schema)) {
            case Decimal.LOGICAL_NAME -> Decimal.fromLogical(schema, (BigDecimal) value);
            case Date.LOGICAL_NAME -> Date.fromLogical(schema, (java.util.Date) value);
            case Time.LOGICAL_NAME -> Time.fromLogical(schema, (java.util.Date) value);
            case Timestamp.LOGICAL_NAME -> Timestamp.fromLogical(schema, (java.util.Date) value);
            default -> value instanceof ByteBuffer buffer ? Utils.toArray(buffer) : value;
        };
    }

    public static Object toLogical(Schema schema, Object value) {
        String name = name(schema);
        return switch (value) {
            case byte[] bytes
            when name.equals(Decimal.LOGICAL_NAME) ->
                Decimal.toLogical(schema, bytes.length == 0 ? new byte[1] : bytes);
            case Integer days when name.equals(Date.LOGICAL_NAME) -> Date.toLogical(schema, days);
            case Integer millis when name.equals(Time.LOGICAL_NAME) -> Time.toLogical(schema, millis);
            case Long millis when name.equals(Timestamp.LOGICAL_NAME) -> Timestamp.toLogical(schema, millis);
            default -> value;
        };
    }

    /** Gives a decimal the scale of its schema, without rounding. */
    public static BigDecimal scaled(Schema schema, BigDecimal number) {
        int scale = Decimal.toLogical(schema, new byte[1]).scale();
        if (Math.abs((long) scale - number.scale()) > SCALE_CHANGE_MAX
                || (number.signum() != 0 && number.stripTrailingZeros().scale() > scale)) {
            throw new DataException(number + " does not fit a decimal with the scale " + scale);
        }
        return number.setScale(scale, RoundingMode.UNNECESSARY);
    }

    /** Narrows a number to the class that Connect requires for an integer type. */
    public static Object integer(Schema.Type type, long number) {
        Number narrowed = switch (type) {
            case INT8 -> Byte.valueOf((byte) number);
            case INT16 -> Short.valueOf((short) number);
            case INT32 -> Integer.valueOf((int) number);
            default -> Long.valueOf(number);
        };
        if (narrowed.longValue() != number) {
            throw new DataException(number + " is out of the range of " + type.getName());
        }
        return narrowed;
    }

    /** Connect cannot validate a struct against a schema that has a struct in its default. */
    public static boolean canHaveDefault(Schema schema) {
        return switch (schema.type()) {
            case STRUCT -> false;
            case ARRAY -> canHaveDefault(schema.valueSchema());
            case MAP -> canHaveDefault(schema.keySchema()) && canHaveDefault(schema.valueSchema());
            default -> true;
        };
    }

    /** Requires {@link #canHaveDefault}. */
    public static Schema withDefault(Schema schema, @Nullable Object value) {
        return copy(schema, value, schema.version());
    }

    public static Schema withVersion(Schema schema, int version) {
        return copy(schema, schema.defaultValue(), version);
    }

    private static Schema copy(Schema schema, @Nullable Object defaultValue, @Nullable Integer version) {
        boolean isStruct = schema.type() == Schema.Type.STRUCT;
        return new ConnectSchema(
                schema.type(),
                schema.isOptional(),
                defaultValue,
                schema.name(),
                version,
                schema.doc(),
                schema.parameters(),
                isStruct ? schema.fields() : null,
                schema.type() == Schema.Type.MAP ? schema.keySchema() : null,
                isStruct || schema.type().isPrimitive() ? null : schema.valueSchema());
    }

    /** Whether a schema has a default that JSON can express. It has no NaN or infinity. */
    public static boolean hasJsonDefault(Schema schema) {
        return switch (schema.defaultValue()) {
            case null -> false;
            case Float number -> Float.isFinite(number);
            case Double number -> Double.isFinite(number);
            default -> true;
        };
    }
}
