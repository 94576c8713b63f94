package io.millrace.benchmarks.compare;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.network.Selectable;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * The least work that a command on Kafka's Java client can do: a loop that sends one value again and again, or one that polls and counts.
 * The clients have the settings of the commands.
 */
final class BareClient {
    private BareClient() {}

    /** The arguments are produce or consume, the broker, a topic of one partition, the number of records, and the size of a value. */
    static void main(String[] arguments) {
        Map<String, Object> config = new HashMap<>();
        config.put(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG, arguments[1]);
        config.put(CommonClientConfigs.RECEIVE_BUFFER_CONFIG, Selectable.USE_DEFAULT_BUFFER_SIZE);
        config.put(CommonClientConfigs.SEND_BUFFER_CONFIG, Selectable.USE_DEFAULT_BUFFER_SIZE);
        config.put(CommonClientConfigs.ENABLE_METRICS_PUSH_CONFIG, false);
        config.put(CommonClientConfigs.METRIC_REPORTER_CLASSES_CONFIG, "");
        int records = Integer.parseInt(arguments[3]);
        if (arguments[0].equals("produce")) {
            produce(config, arguments[2], records, new byte[Integer.parseInt(arguments[4])]);
        } else {
            consume(config, new TopicPartition(arguments[2], 0), records);
        }
    }

    private static void produce(Map<String, Object> config, String topic, int records, byte[] value) {
        config.put(ProducerConfig.BATCH_SIZE_CONFIG, 256 << 10);
        config.put(ProducerConfig.BUFFER_MEMORY_CONFIG, 2 << 20); // about the backlog of the command
        try (var producer = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (int i = 0; i < records; i++) {
                var _ = producer.send(new ProducerRecord<>(topic, value)); // the consumer finds a loss
            }
        }
    }

    private static void consume(Map<String, Object> config, TopicPartition partition, int records) {
        config.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
        try (var consumer = new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(List.of(partition));
            int read = 0;
            while (read < records) {
                int polled = consumer.poll(Duration.ofMinutes(1)).count();
                if (polled == 0) {
                    throw new IllegalStateException("Only " + read + " of " + records + " records have arrived");
                }
                read += polled;
            }
        }
    }
}
