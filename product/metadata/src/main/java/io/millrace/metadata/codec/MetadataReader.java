package io.millrace.metadata.codec;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * Reads the fields that {@link MetadataWriter} has written. Checks each length against the remaining bytes before it allocates memory, and
 * throws a {@link MetadataFormatException} if they do not suffice.
 */
final class MetadataReader {
    private final ByteBuffer buffer;

    MetadataReader(ByteBuffer buffer) {
        this.buffer = buffer.slice();
    }

    int int8() {
        return require(Byte.BYTES).get();
    }

    int int32() {
        return require(Integer.BYTES).getInt();
    }

    long int64() {
        return require(Long.BYTES).getLong();
    }

    boolean bool() {
        int value = int8();
        if (value != 0 && value != 1) {
            throw new MetadataFormatException("Damaged metadata: " + value + " instead of a boolean");
        }
        return value == 1;
    }

    /** Reads the code of one of Kafka's constants. Only a newer version writes one that is unknown here. */
    <E extends Enum<E>> E constant(String description, Function<Byte, E> byCode, E unknown) {
        int code = int8();
        E constant = byCode.apply((byte) code);
        if (constant.equals(unknown)) {
            throw MetadataFormatException.newer(description + " " + code);
        }
        return constant;
    }

    Uuid uuid() {
        long high = int64();
        return new Uuid(high, int64());
    }

    String string() {
        return new String(bytes(), StandardCharsets.UTF_8);
    }

    byte[] bytes() {
        byte[] value = new byte[length(Byte.BYTES)];
        require(value.length).get(value);
        return value;
    }

    @Nullable
    String nullableString() {
        buffer.mark();
        if (int32() == MetadataWriter.NULL_LENGTH) {
            return null;
        }
        buffer.reset();
        return string();
    }

    /** @param minBytes minimum size of an element, which bounds the number of elements */
    <T> List<T> list(int minBytes, Supplier<T> element) {
        int count = length(minBytes);
        List<T> values = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            values.add(element.get());
        }
        return List.copyOf(values);
    }

    List<Integer> ints() {
        return list(Integer.BYTES, this::int32);
    }

    /** @param minBytes minimum size of a key with its value */
    <K, V> PMap<K, V> map(int minBytes, Supplier<K> key, Supplier<V> value) {
        PMap<K, V> map = HashTreePMap.empty();
        for (int left = length(minBytes); left > 0; left--) {
            map = map.plus(key.get(), value.get());
        }
        return map;
    }

    Map<String, String> strings() {
        int count = length(2 * Integer.BYTES);
        Map<String, String> values = new LinkedHashMap<>();
        for (int i = 0; i < count; i++) {
            String key = string();
            values.put(key, string());
        }
        return Map.copyOf(values);
    }

    void requireEnd() {
        if (buffer.hasRemaining()) {
            throw new MetadataFormatException("Damaged metadata: " + buffer.remaining() + " bytes are left over");
        }
    }

    private int length(int elementBytes) {
        int length = int32();
        if (length < 0 || (long) length * elementBytes > buffer.remaining()) {
            throw new MetadataFormatException(
                    "Damaged metadata: length " + length + " with only " + buffer.remaining() + " bytes left");
        }
        return length;
    }

    private ByteBuffer require(int count) {
        if (buffer.remaining() < count) {
            throw new MetadataFormatException(
                    "Damaged metadata: " + count + " bytes expected, but only " + buffer.remaining() + " left");
        }
        return buffer;
    }
}
