package io.millrace.network;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/** Reads the records of a topic with Kafka's consumer, as text that tests can compare. */
public final class StoredRecords {
    private StoredRecords() {}

    /** The records of partition 0 as KEY VALUE HEADER=VALUE..., with a character for each byte, and single quotes for double ones. */
    public static List<String> read(Map<String, Object> client, String topic) {
        var partition = new TopicPartition(topic, 0);
        var settings = new HashMap<>(client);
        settings.put("fetch.max.wait.ms", 10);
        List<String> records = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(List.of(partition));
            long end = consumer.position(partition);
            consumer.seek(partition, 0);
            while (records.size() < end) {
                for (var each : consumer.poll(Duration.ofMinutes(1))) {
                    var line = new StringJoiner(" ").add(latin(each.key())).add(latin(each.value()));
                    each.headers().forEach(header -> line.add(header.key() + '=' + latin(header.value())));
                    records.add(line.toString().replace('"', '\''));
                }
            }
        }
        return records;
    }

    public static String latin(byte @Nullable [] bytes) {
        return bytes == null ? "-" : new String(bytes, StandardCharsets.ISO_8859_1);
    }
}
