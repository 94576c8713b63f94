package io.millrace.migration.backup;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;

/** Writes the fields of a backup's catalogue. */
final class CatalogueOutput {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    CatalogueOutput int8(int value) {
        out.write(value);
        return this;
    }

    CatalogueOutput bool(boolean value) {
        return int8(value ? 1 : 0);
    }

    CatalogueOutput int32(int value) {
        out.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt(value).array());
        return this;
    }

    CatalogueOutput int64(long value) {
        return int32((int) (value >>> Integer.SIZE)).int32((int) value);
    }

    CatalogueOutput string(String value) {
        byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
        int32(bytes.length);
        out.writeBytes(bytes);
        return this;
    }

    CatalogueOutput partition(TopicPartition partition) {
        return string(partition.topic()).int32(partition.partition());
    }

    CatalogueOutput strings(Map<String, String> values) {
        map(values, this::string, this::string);
        return this;
    }

    <T> void list(Collection<T> elements, Consumer<T> element) {
        int32(elements.size());
        elements.forEach(element);
    }

    <K, V> void map(Map<K, V> entries, Consumer<K> key, Consumer<V> value) {
        list(entries.entrySet(), entry -> {
            key.accept(entry.getKey());
            value.accept(entry.getValue());
        });
    }

    ByteBuffer bytes() {
        return ByteBuffer.wrap(out.toByteArray());
    }
}
