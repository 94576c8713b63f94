package io.millrace.metadata.codec;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/** Writes fields one after another, in big endian, to a buffer that grows as needed. {@link MetadataReader} reads them. Not thread-safe. */
final class MetadataWriter {
    static final int NULL_LENGTH = -1;

    private byte[] bytes = new byte[128];
    private ByteBuffer buffer = ByteBuffer.wrap(bytes);

    MetadataWriter int8(int value) {
        ensureRoom(Byte.BYTES).put((byte) value);
        return this;
    }

    MetadataWriter int32(int value) {
        ensureRoom(Integer.BYTES).putInt(value);
        return this;
    }

    MetadataWriter int64(long value) {
        ensureRoom(Long.BYTES).putLong(value);
        return this;
    }

    MetadataWriter bool(boolean value) {
        return int8(value ? 1 : 0);
    }

    MetadataWriter uuid(Uuid value) {
        return int64(value.getMostSignificantBits()).int64(value.getLeastSignificantBits());
    }

    /** Writes the length in bytes, then UTF-8. */
    MetadataWriter string(String value) {
        return bytes(value.getBytes(StandardCharsets.UTF_8));
    }

    /** Writes the length, then the bytes. */
    MetadataWriter bytes(byte[] value) {
        int32(value.length);
        ensureRoom(value.length).put(value);
        return this;
    }

    MetadataWriter nullableString(@Nullable String value) {
        return value == null ? int32(NULL_LENGTH) : string(value);
    }

    /** Writes the number of elements, then each element. */
    <T> MetadataWriter list(Collection<T> values, Consumer<T> writeElement) {
        int32(values.size());
        values.forEach(writeElement);
        return this;
    }

    /** Writes elements that have no order as a list, in the order of their bytes. */
    <T> MetadataWriter sortedByBytes(Collection<T> values, BiConsumer<MetadataWriter, T> writeElement) {
        List<byte[]> elements = new ArrayList<>();
        for (T value : values) {
            MetadataWriter element = new MetadataWriter();
            writeElement.accept(element, value);
            elements.add(element.toBytes());
        }
        elements.sort(Arrays::compareUnsigned);
        return list(elements, element -> ensureRoom(element.length).put(element));
    }

    MetadataWriter ints(List<Integer> values) {
        return list(values, this::int32);
    }

    /** Writes the entries in the order of their keys. */
    <K extends Comparable<K>, V> MetadataWriter map(Map<K, V> values, BiConsumer<K, V> writeEntry) {
        int32(values.size());
        new TreeMap<>(values).forEach(writeEntry);
        return this;
    }

    MetadataWriter strings(Map<String, String> values) {
        return map(values, (key, value) -> string(key).string(value));
    }

    byte[] toBytes() {
        return Arrays.copyOf(bytes, buffer.position());
    }

    private ByteBuffer ensureRoom(int count) {
        if (buffer.remaining() < count) {
            int written = buffer.position();
            bytes = Arrays.copyOf(bytes, Math.max(Math.addExact(written, count), bytes.length + (bytes.length >> 1)));
            buffer = ByteBuffer.wrap(bytes).position(written);
        }
        return buffer;
    }
}
