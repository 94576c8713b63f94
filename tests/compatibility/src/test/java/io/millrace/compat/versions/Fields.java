package io.millrace.compat.versions;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.jspecify.annotations.Nullable;

/**
 * Values for the fields of requests, by the names in Kafka's schemas. Generates any request at any version from them.
 *
 * <p>A name may start with the API key or the enclosing field, as in {@code FETCH.max_bytes} or {@code configs.name},
 * and then takes precedence. An array has one element. A field without a value is null, or else zero or empty.
 */
final class Fields {
    /** Fills a structure that would otherwise be null. */
    static final Object PRESENT = new Object();

    /** Makes a field null, or an array empty if it cannot be null. */
    static final Object ABSENT = new Object();

    /** Makes an array empty. */
    static final Object EMPTY = new Object();

    private final Map<String, Object> values;

    Fields() {
        this(Map.of());
    }

    private Fields(Map<String, Object> values) {
        this.values = new HashMap<>(values);
    }

    /** A value that depends on other values. */
    private record Derived(Function<Fields, Object> value) {}

    Fields copy() {
        return new Fields(values);
    }

    /** @param names separated by spaces */
    Fields set(String names, Object value) {
        for (var name : names.split(" ", -1)) {
            values.put(name, value);
        }
        return this;
    }

    Fields derive(String names, Function<Fields, Object> value) {
        return set(names, new Derived(value));
    }

    /** Gives fields the value that another name has when a request is generated. */
    Fields alias(String names, String other) {
        return derive(names, fields -> fields.get(other));
    }

    Object get(String name) {
        var value = Objects.requireNonNull(values.get(name), name);
        return value instanceof Derived derived ? derived.value().apply(this) : value;
    }

    long number(String name) {
        return ((Number) get(name)).longValue();
    }

    ApiMessage request(ApiKeys key, short version) {
        var schema = key.messageType.requestSchemas()[version];
        var body = struct(key, "", schema);
        var bytes = ByteBuffer.allocate(schema.sizeOf(body));
        schema.write(bytes, body);
        var request = key.messageType.newRequest();
        request.read(new ByteBufferAccessor(bytes.flip()), version);
        return request;
    }

    private Struct struct(ApiKeys key, String parent, Schema schema) {
        var struct = new Struct(schema);
        for (BoundField field : schema.fields()) {
            var name = field.def.name;
            var given = List.of(key + "." + name, parent + "." + name, name).stream()
                    .filter(values::containsKey)
                    .findFirst()
                    .map(this::get);
            struct.set(field, value(key, name, field.def.type, given.orElse(null)));
        }
        return struct;
    }

    private @Nullable Object value(ApiKeys key, String name, Type type, @Nullable Object given) {
        if (type instanceof TaggedFields) {
            return new TreeMap<Integer, Object>();
        } else if (type.isNullable() && (given == null || ABSENT.equals(given))) {
            return null;
        } else if (type instanceof Schema schema) {
            return struct(key, name, schema);
        } else if (type.isArray()) {
            var element = type.arrayElementType().orElseThrow();
            var elements = new ArrayList<@Nullable Object>();
            if (given instanceof List<?> several) {
                several.forEach(each -> elements.add(value(key, name, element, each)));
            } else if (!ABSENT.equals(given) && !EMPTY.equals(given) && (given != null || element instanceof Schema)) {
                elements.add(value(key, name, element, given == null ? PRESENT : given));
            }
            return elements.toArray();
        }
        return given == null || ABSENT.equals(given) ? zero(type.toString()) : converted(type.toString(), given);
    }

    private static Object zero(String type) {
        return switch (type) {
            case "BOOLEAN" -> false;
            case "UUID" -> Uuid.ZERO_UUID;
            case "STRING", "COMPACT_STRING" -> "";
            case "BYTES", "COMPACT_BYTES" -> ByteBuffer.allocate(0);
            default -> converted(type, 0);
        };
    }

    private static Object converted(String type, Object given) {
        if (given instanceof Number number) {
            return switch (type) {
                case "INT8" -> Byte.valueOf(number.byteValue());
                case "INT16" -> Short.valueOf(number.shortValue());
                case "INT32", "UINT16" -> Integer.valueOf(number.intValue());
                case "INT64" -> Long.valueOf(number.longValue());
                default -> given;
            };
        }
        return given instanceof byte[] bytes ? ByteBuffer.wrap(bytes) : given;
    }
}
