package io.millrace.metadata.codec;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;

/**
 * Reads and writes the values of one type, in a format that follows from the type. So a part of the state needs no codec of its own.
 *
 * <pre>
 * boolean, int, long, String = int8, int32, int64, string
 * enum                       = the name of the constant, string
 * TopicPartition             = topic string, partition int32
 * record                     = its components, in their order
 * List, Optional             = [element]
 * Map                        = [key, value], sorted by their bytes
 * </pre>
 */
record ValueFields(BiConsumer<MetadataWriter, Object> writer, Function<MetadataReader, Object> reader) {

    /** @throws IllegalArgumentException if there is no format for the type */
    static ValueFields of(Type type) {
        if (type instanceof ParameterizedType generic) {
            return ofContainer(generic);
        }
        if (type instanceof Class<?> plain && (plain.isRecord() || plain.isEnum())) {
            return plain.isRecord() ? ofRecord(plain) : ofEnum(plain);
        }
        if (type.equals(boolean.class) || type.equals(Boolean.class)) {
            return new ValueFields((out, value) -> out.bool((Boolean) value), MetadataReader::bool);
        }
        if (type.equals(int.class) || type.equals(Integer.class)) {
            return new ValueFields((out, value) -> out.int32((Integer) value), MetadataReader::int32);
        }
        if (type.equals(long.class) || type.equals(Long.class)) {
            return new ValueFields((out, value) -> out.int64((Long) value), MetadataReader::int64);
        }
        if (type.equals(String.class)) {
            return new ValueFields((out, value) -> out.string((String) value), MetadataReader::string);
        }
        if (type.equals(TopicPartition.class)) {
            return new ValueFields(
                    (out, value) ->
                            out.string(((TopicPartition) value).topic()).int32(((TopicPartition) value).partition()),
                    in -> new TopicPartition(in.string(), in.int32()));
        }
        throw unsupported(type);
    }

    void write(MetadataWriter out, Object value) {
        writer.accept(out, value);
    }

    Object read(MetadataReader in) {
        return reader.apply(in);
    }

    void writeOptional(MetadataWriter out, Optional<?> value) {
        out.list(value.stream().toList(), present -> write(out, present));
    }

    Optional<Object> readOptional(MetadataReader in) {
        return in.list(1, () -> read(in)).stream().findFirst();
    }

    private static ValueFields ofContainer(ParameterizedType type) {
        ValueFields first = of(type.getActualTypeArguments()[0]);
        if (type.getRawType().equals(List.class)) {
            return new ValueFields(
                    (out, value) -> out.list((List<?>) value, element -> first.write(out, element)),
                    in -> in.list(1, () -> first.read(in)));
        }
        if (type.getRawType().equals(Optional.class)) {
            return new ValueFields((out, value) -> first.writeOptional(out, (Optional<?>) value), first::readOptional);
        }
        if (type.getRawType().equals(Map.class)) {
            ValueFields second = of(type.getActualTypeArguments()[1]);
            return new ValueFields(
                    (out, value) -> out.sortedByBytes(((Map<?, ?>) value).entrySet(), (part, entry) -> {
                        first.write(part, entry.getKey());
                        second.write(part, entry.getValue());
                    }),
                    in -> Map.copyOf(in.map(1, () -> first.read(in), () -> second.read(in))));
        }
        throw unsupported(type);
    }

    private static ValueFields ofEnum(Class<?> type) {
        return new ValueFields((out, value) -> out.string(((Enum<?>) value).name()), in -> {
            String name = in.string();
            return Arrays.stream(type.getEnumConstants())
                    .filter(constant -> ((Enum<?>) constant).name().equals(name))
                    .findFirst()
                    .orElseThrow(() -> MetadataFormatException.newer(type.getSimpleName() + ' ' + name));
        });
    }

    private static ValueFields ofRecord(Class<?> type) {
        RecordComponent[] components = type.getRecordComponents();
        List<ValueFields> fields =
                Arrays.stream(components).map(each -> of(each.getGenericType())).toList();
        return new ValueFields(
                (out, value) -> {
                    for (int i = 0; i < components.length; i++) {
                        fields.get(i).write(out, get(components[i], value));
                    }
                },
                in -> create(
                        type,
                        components,
                        fields.stream().map(field -> field.read(in)).toArray()));
    }

    private static Object get(RecordComponent component, Object value) {
        try {
            return component.getAccessor().invoke(value);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("Cannot read " + component + " of " + component.getDeclaringRecord(), e);
        }
    }

    private static Object create(Class<?> type, RecordComponent[] components, Object[] values) {
        try {
            return type.getConstructor(Arrays.stream(components)
                            .map(RecordComponent::getType)
                            .toArray(Class<?>[]::new))
                    .newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("Cannot create a " + type.getName(), e);
        }
    }

    private static IllegalArgumentException unsupported(Type type) {
        return new IllegalArgumentException("The cluster state cannot store a " + type.getTypeName());
    }
}
