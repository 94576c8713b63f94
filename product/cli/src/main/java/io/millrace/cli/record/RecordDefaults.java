package io.millrace.cli.record;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Values for all records of one {@code produce} command. Those given on an input line take precedence.
 *
 * @param partition null to choose it by key
 * @param key null for none
 * @param headers come before those of the line
 */
public record RecordDefaults(
        String topic, @Nullable Integer partition, @Nullable String key, List<Header> headers) {
    public RecordDefaults {
        headers = List.copyOf(headers);
    }

    byte @Nullable [] keyOr(byte @Nullable [] lineKey) {
        return lineKey != null || key == null ? lineKey : key.getBytes(StandardCharsets.UTF_8);
    }

    ProducerRecord<byte[], byte[]> toRecord(byte @Nullable [] lineKey, byte @Nullable [] value) {
        return new ProducerRecord<>(topic, partition, null, keyOr(lineKey), value, headers);
    }
}
