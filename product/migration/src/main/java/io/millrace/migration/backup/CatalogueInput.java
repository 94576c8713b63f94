package io.millrace.migration.backup;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/** Reads the composite fields that {@link CatalogueOutput} has written, and advances the buffer. */
record CatalogueInput(ByteBuffer bytes) {
    boolean bool() {
        return bytes.get() != 0;
    }

    String string() {
        int size = bytes.getInt();
        ByteBuffer text = bytes.slice(bytes.position(), size);
        bytes.position(bytes.position() + size);
        return StandardCharsets.UTF_8.decode(text).toString();
    }

    TopicPartition partition() {
        return new TopicPartition(string(), bytes.getInt());
    }

    Map<String, String> strings() {
        return map(this::string, this::string);
    }

    <T> List<T> list(Supplier<T> element) {
        List<T> elements = new ArrayList<>();
        for (int remaining = bytes.getInt(); remaining > 0; remaining--) {
            elements.add(element.get());
        }
        return elements;
    }

    <K, V> Map<K, V> map(Supplier<K> key, Supplier<V> value) {
        return list(() -> Map.entry(key.get(), value.get())).stream()
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }
}
