package io.millrace.compat;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;

/**
 * Creates Java clients of the current Kafka version for one cluster. They have their default configuration, except that
 * consumers start at the earliest offset and do not commit automatically.
 *
 * @param security the TLS and SASL settings of all clients
 */
public record JavaClients(String bootstrap, Map<String, String> security) {
    public static final Duration LIMIT = Duration.ofSeconds(60);

    public JavaClients(String bootstrap) {
        this(bootstrap, Map.of());
    }

    public KafkaProducer<String, String> producer() {
        return producer(Map.of());
    }

    public KafkaProducer<String, String> producer(Map<String, Object> config) {
        var all = new HashMap<String, Object>(security);
        all.put(ProducerConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap);
        all.putAll(config);
        return new KafkaProducer<>(all, new StringSerializer(), new StringSerializer());
    }

    public KafkaConsumer<String, String> consumer() {
        return consumer(Map.of());
    }

    public KafkaConsumer<String, String> consumer(Map<String, Object> config) {
        var all = new HashMap<String, Object>(security);
        all.put(ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap);
        all.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
        all.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
        all.putAll(config);
        return new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer());
    }

    public Admin admin() {
        var all = new HashMap<String, Object>(security);
        all.put(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap);
        return Admin.create(all);
    }

    /** Creates a topic with a unique name, waits until all partitions have leaders, and returns the name. */
    public String createTopic(String prefix, int partitions, Map<String, String> config) {
        var name = BrokerUnderTest.unique(prefix);
        try (var admin = admin()) {
            var topic = new NewTopic(name, Optional.of(partitions), Optional.<Short>empty()).configs(config);
            done(admin.createTopics(List.of(topic)).all());
            awaitLeaders(admin, name, partitions);
        }
        return name;
    }

    public String createTopic(String prefix, int partitions) {
        return createTopic(prefix, partitions, Map.of());
    }

    /** Waits for leaders. Apache Kafka answers CreateTopics before its broker has the new topic's metadata. */
    public static void awaitLeaders(Admin admin, String topic, int partitions) {
        Awaitility.await("leaders of " + topic)
                .atMost(LIMIT)
                .pollInterval(Duration.ofMillis(20))
                .ignoreExceptions()
                .until(() -> {
                    var all = done(admin.describeTopics(List.of(topic)).allTopicNames());
                    var current = at(all, topic).partitions();
                    return current.size() == partitions && current.stream().allMatch(p -> p.leader() != null);
                });
    }

    /** Waits for the future and returns its result. Throws the client's exception if the request failed. */
    public static <T> T done(KafkaFuture<T> future) {
        try {
            return future.get(LIMIT.toSeconds(), SECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            throw new IllegalStateException(e);
        } catch (InterruptedException | TimeoutException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the value of a key and fails if the map does not contain it. */
    public static <K, V> V at(Map<K, V> map, K key) {
        return Objects.requireNonNull(map.get(key), () -> "no key " + key + " in " + map.keySet());
    }

    /** Polls until the consumer has returned {@code count} records, and fails if it returns more or fewer. */
    public static List<ConsumerRecord<String, String>> poll(Consumer<String, String> consumer, int count) {
        var records = new ArrayList<ConsumerRecord<String, String>>();
        long deadline = System.nanoTime() + LIMIT.toNanos();
        while (records.size() < count && System.nanoTime() < deadline) {
            consumer.poll(Duration.ofMillis(100)).forEach(records::add);
        }
        assertThat(records).hasSize(count);
        return records;
    }

    /** Reads all records of the partitions {@code 0} to {@code partitions - 1}, up to their current end offsets. */
    public List<ConsumerRecord<String, String>> readAll(String topic, int partitions) {
        return read(topic, partitions, "read_uncommitted");
    }

    /** As {@link #readAll}, without the records of aborted and open transactions. */
    public List<ConsumerRecord<String, String>> readCommitted(String topic, int partitions) {
        return read(topic, partitions, "read_committed");
    }

    private List<ConsumerRecord<String, String>> read(String topic, int partitions, String isolation) {
        var all = new ArrayList<TopicPartition>();
        for (int p = 0; p < partitions; p++) {
            all.add(new TopicPartition(topic, p));
        }
        // Closing the consumer waits for its last fetch.
        try (var consumer = consumer(Map.of(
                ConsumerConfig.ISOLATION_LEVEL_CONFIG, isolation, ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, 20))) {
            var ends = consumer.endOffsets(all);
            consumer.assign(all);
            consumer.seekToBeginning(all);
            var records = new ArrayList<ConsumerRecord<String, String>>();
            long deadline = System.nanoTime() + LIMIT.toNanos();
            while (all.stream().anyMatch(p -> consumer.position(p) < ends.getOrDefault(p, 0L))) {
                assertThat(System.nanoTime())
                        .as("deadline for reading %s", topic)
                        .isLessThan(deadline);
                consumer.poll(Duration.ofMillis(100)).forEach(records::add);
            }
            return records;
        }
    }
}
