package io.millrace.compat.javaclient;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.BrokerUnderTest;
import io.millrace.compat.JavaClients;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;
import org.awaitility.Awaitility;

/**
 * A Kafka Streams application with {@code group.protocol=streams} that counts words. It needs a repartition topic and a
 * changelog topic, which the broker creates.
 */
final class StreamsWordCount {
    static final int PARTITIONS = 4;

    private static final Duration LIMIT = Duration.ofMinutes(3);

    private final JavaClients clients;
    private final String guarantee;
    private final Path stateDirectories;
    private final String input;
    private final String output;
    private final String application = BrokerUnderTest.unique("word-count");
    private final Map<String, Long> expected = new HashMap<>();

    StreamsWordCount(JavaClients clients, String guarantee, Path stateDirectories) {
        this.clients = clients;
        this.guarantee = guarantee;
        this.stateDirectories = stateDirectories;
        this.input = clients.createTopic("words", PARTITIONS);
        this.output = clients.createTopic("counts", 1);
    }

    String application() {
        return application;
    }

    String input() {
        return input;
    }

    private Topology topology() {
        var builder = new StreamsBuilder();
        builder.stream(input, Consumed.with(Serdes.String(), Serdes.String()))
                .groupBy((_, word) -> word)
                .count(Materialized.as("counts"))
                .toStream()
                .mapValues(count -> Long.toString(count))
                .to(output, Produced.with(Serdes.String(), Serdes.String()));
        return builder.build();
    }

    /** Starts an instance of the application with its own state directory. */
    KafkaStreams start(String instance) {
        return start(instance, StreamThreadExceptionResponse.SHUTDOWN_CLIENT);
    }

    KafkaStreams start(String instance, StreamThreadExceptionResponse onFailure) {
        var config = new Properties();
        config.putAll(Map.of(
                StreamsConfig.BOOTSTRAP_SERVERS_CONFIG,
                clients.bootstrap(),
                StreamsConfig.APPLICATION_ID_CONFIG,
                application,
                StreamsConfig.CLIENT_ID_CONFIG,
                instance,
                StreamsConfig.GROUP_PROTOCOL_CONFIG,
                "streams",
                StreamsConfig.STATE_DIR_CONFIG,
                stateDirectories.resolve(instance).toString(),
                StreamsConfig.PROCESSING_GUARANTEE_CONFIG,
                guarantee,
                StreamsConfig.COMMIT_INTERVAL_MS_CONFIG,
                100,
                StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG,
                0,
                StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG,
                Serdes.StringSerde.class,
                StreamsConfig.DEFAULT_VALUE_SERDE_CLASS_CONFIG,
                Serdes.StringSerde.class));
        var streams = new KafkaStreams(topology(), config);
        streams.setUncaughtExceptionHandler(_ -> onFailure);
        streams.start();
        return streams;
    }

    /** Writes each word so many times, spread over the partitions. */
    void write(List<String> words, int times) {
        try (var producer = clients.producer()) {
            for (int i = 0; i < times; i++) {
                for (String word : words) {
                    var _ = producer.send(new ProducerRecord<>(input, i % PARTITIONS, null, word));
                    expected.merge(word, 1L, Long::sum);
                }
            }
        }
    }

    /** Waits until the last count of each word is the number of times that it was written. */
    void awaitCounts() {
        Awaitility.await("counts of " + application)
                .atMost(LIMIT)
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(this::assertCounts);
    }

    void assertCounts() {
        assertThat(results().stream()
                        .collect(Collectors.toMap(
                                ConsumerRecord::key, record -> Long.parseLong(record.value()), (_, latest) -> latest)))
                .isEqualTo(expected);
    }

    /** All committed results, in their order. */
    List<ConsumerRecord<String, String>> results() {
        return clients.readCommitted(output, 1);
    }

    long writtenWords() {
        return expected.values().stream().mapToLong(Long::longValue).sum();
    }
}
