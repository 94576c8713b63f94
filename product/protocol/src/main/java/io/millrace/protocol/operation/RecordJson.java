package io.millrace.protocol.operation;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * Converts records to JSON and back. Components can be strings, whole numbers, double, boolean, enums, {@link TopicPartition}, records, lists,
 * maps and optionals. Unknown fields are skipped and missing ones are empty or zero, so that versions can read each other's records.
 *
 * <p>It uses no ObjectMapper, whose classes would be in the broker's AOT cache and load at each start.
 */
public final class RecordJson {
    /** Jackson would keep the field names of all requests. */
    private static final JsonFactory JSON = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .build();

    private static final Map<Class<?>, Shape> SHAPES = new ConcurrentHashMap<>();
    private static final Map<Type, Function<String, Object>> PRIMITIVES = Map.of(
            byte.class,
            Byte::valueOf,
            short.class,
            Short::valueOf,
            int.class,
            Integer::valueOf,
            Integer.class,
            Integer::valueOf,
            long.class,
            Long::valueOf,
            Long.class,
            Long::valueOf,
            double.class,
            Double::valueOf,
            boolean.class,
            RecordJson::bool);

    /** For a stored record that has got an optional component, and has to keep the bytes of an earlier release without it. */
    public interface OmitsEmptyOptionals {}

    private record Shape(List<RecordComponent> components, Constructor<?> constructor) {}

    private record PartitionName(String topic, int partition) {}

    private RecordJson() {}

    private static Shape shape(Class<?> type) {
        List<RecordComponent> components = List.of(type.getRecordComponents());
        components.forEach(component -> component.getAccessor().setAccessible(true));
        try {
            Constructor<?> constructor = type.getDeclaredConstructor(
                    components.stream().map(RecordComponent::getType).toArray(Class<?>[]::new));
            constructor.setAccessible(true);
            return new Shape(components, constructor);
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException(type + " has no canonical constructor", e);
        }
    }

    /** Returns the components of a record by name, in their order. */
    public static Map<String, Object> fields(Record record) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (RecordComponent component :
                SHAPES.computeIfAbsent(record.getClass(), RecordJson::shape).components()) {
            try {
                fields.put(component.getName(), component.getAccessor().invoke(record));
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("Cannot read " + component, e);
            }
        }
        return fields;
    }

    public static ByteBuffer encode(Object value) {
        return ByteBuffer.wrap(Utils.utf8(write(value)));
    }

    public static String write(Object value) {
        StringWriter text = new StringWriter();
        try (JsonGenerator json = JSON.createGenerator(text)) {
            write(json, value);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot write JSON to memory", e);
        }
        return text.toString();
    }

    private static void write(JsonGenerator json, @Nullable Object value) throws IOException {
        switch (value) {
            case Record record -> {
                Map<String, Object> fields = fields(record);
                if (record instanceof OmitsEmptyOptionals) {
                    fields.values().removeIf(field -> field instanceof Optional<?> optional && optional.isEmpty());
                }
                write(json, fields);
            }
            case TopicPartition id -> write(json, new PartitionName(id.topic(), id.partition()));
            case Optional<?> optional -> write(json, optional.orElse(null));
            case Enum<?> constant -> json.writeString(constant.name());
            case Map<?, ?> map -> {
                json.writeStartObject();
                for (Map.Entry<?, ?> field : map.entrySet()) {
                    json.writeFieldName(field.getKey().toString());
                    write(json, field.getValue());
                }
                json.writeEndObject();
            }
            case List<?> list -> {
                json.writeStartArray();
                for (Object item : list) {
                    write(json, item);
                }
                json.writeEndArray();
            }
            case null, default -> json.writePOJO(value);
        }
    }

    public static <T> T decode(Class<T> type, ByteBuffer bytes) {
        return read(type, Utils.utf8(bytes));
    }

    /**
     * Reads a JSON object. Values of the type {@code Object} become maps, lists and scalars, which {@link #bind} accepts.
     *
     * @throws IllegalArgumentException if the text is malformed, or does not fit the type
     */
    public static <T> T read(Class<T> type, String text) {
        try (JsonParser json = JSON.createParser(text)) {
            if (json.nextToken() != JsonToken.START_OBJECT) {
                throw new IllegalArgumentException("Expected a JSON object");
            }
            return bind(type, tree(json));
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private static @Nullable Object tree(JsonParser json) throws IOException {
        return switch (json.currentToken()) {
            case START_OBJECT -> {
                Map<String, @Nullable Object> fields = new LinkedHashMap<>();
                for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
                    json.nextToken();
                    fields.put(name, tree(json));
                }
                yield fields;
            }
            case START_ARRAY -> {
                List<@Nullable Object> items = new ArrayList<>();
                while (json.nextToken() != JsonToken.END_ARRAY) {
                    items.add(tree(json));
                }
                yield items;
            }
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> json.getNumberValue();
            case VALUE_TRUE, VALUE_FALSE -> json.getBooleanValue();
            default -> json.getValueAsString();
        };
    }

    public static <T> T bind(Class<T> type, @Nullable Object tree) {
        try {
            return type.cast(value(type, tree));
        } catch (ClassCastException e) {
            throw new IllegalArgumentException("A field of " + type.getSimpleName() + " has the wrong type", e);
        }
    }

    private static Object value(Type type, @Nullable Object tree) {
        Function<String, Object> primitive = PRIMITIVES.get(type);
        if (primitive != null) {
            return primitive.apply(Objects.toString(tree, "0"));
        }
        return switch (type) {
            case ParameterizedType generic -> container(generic.getRawType(), generic.getActualTypeArguments(), tree);
            case Class<?> plain
            when plain.isRecord() -> record(SHAPES.computeIfAbsent(plain, RecordJson::shape), object(tree));
            case Class<?> plain
            when plain.isEnum() ->
                Stream.of(plain.getEnumConstants())
                        .filter(each -> ((Enum<?>) each).name().equals(tree))
                        .findFirst()
                        .orElseThrow(() -> new IllegalArgumentException(tree + " is no " + plain.getSimpleName()));
            case Class<?> plain
            when plain == TopicPartition.class -> {
                PartitionName name = bind(PartitionName.class, tree);
                yield new TopicPartition(name.topic(), name.partition());
            }
            default -> ((Class<?>) type).cast(tree == null ? "" : tree);
        };
    }

    private static boolean bool(String text) {
        return switch (text) {
            case "true" -> true;
            case "false", "0" -> false;
            default -> throw new IllegalArgumentException("Expected true or false");
        };
    }

    private static Map<?, ?> object(@Nullable Object tree) {
        return tree == null ? Map.of() : (Map<?, ?>) tree;
    }

    private static Object container(Type type, Type[] arguments, @Nullable Object tree) {
        if (type.equals(Optional.class)) {
            return Optional.ofNullable(tree).map(present -> value(arguments[0], present));
        }
        if (type.equals(Map.class)) {
            Map<Object, Object> map = new LinkedHashMap<>();
            object(tree).forEach((key, item) -> map.put(value(arguments[0], key), value(arguments[1], item)));
            return map;
        }
        return tree == null
                ? List.of()
                : ((List<?>) tree)
                        .stream().map(item -> value(arguments[0], item)).toList();
    }

    private static Object record(Shape shape, Map<?, ?> fields) {
        try {
            return shape.constructor()
                    .newInstance(shape.components().stream()
                            .map(component -> value(component.getGenericType(), fields.get(component.getName())))
                            .toArray());
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(
                    Objects.requireNonNullElse(e.getCause(), e).getMessage(), e);
        }
    }
}
