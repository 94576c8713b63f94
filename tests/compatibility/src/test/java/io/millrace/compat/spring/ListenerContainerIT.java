package io.millrace.compat.spring;

import static io.millrace.compat.JavaClients.at;
import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.BrokerUnderTest;
import io.millrace.compat.JavaClients;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.ConcurrentMessageListenerContainer;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.DeadLetterPublishingRecoverer;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.kafka.listener.MessageListener;
import org.springframework.kafka.transaction.KafkaTransactionManager;
import org.springframework.util.backoff.FixedBackOff;

/** Error handling and transactions of Spring Kafka's listener containers. */
final class ListenerContainerIT {
    private static final int PARTITIONS = 3;
    private static final int COUNT = 300;

    @RegisterExtension
    static final BrokerUnderTest BROKER = BrokerUnderTest.withDefaults();

    private final JavaClients clients = new JavaClients(BROKER.bootstrap());

    @Test
    void failedRecordsGoToDeadLetterTopicAndOthersAreHandled() {
        var topic = createTopicWithRecords();
        Queue<String> handled = new ConcurrentLinkedQueue<>();
        var producerFactory = producerFactory();
        var container = container(topic, record -> {
            if (record.value().endsWith("7")) {
                throw new IllegalStateException("rejected by the listener");
            }
            handled.add(record.value());
        });
        var recoverer = new DeadLetterPublishingRecoverer(new KafkaTemplate<>(producerFactory));
        container.setCommonErrorHandler(new DefaultErrorHandler(recoverer, new FixedBackOff(0, 1)));
        runUntilCommitted(container, topic);
        producerFactory.destroy();
        assertThat(handled).containsExactlyInAnyOrderElementsOf(values(i -> i % 10 != 7));
        assertThat(clients.readAll(topic + "-dlt", 1))
                .extracting(ConsumerRecord::value)
                .containsExactlyInAnyOrderElementsOf(values(i -> i % 10 == 7));
    }

    @Test
    void listenerProducesEachResultOnceDespiteFailuresAndBrokerKill() {
        var topic = createTopicWithRecords();
        var output = clients.createTopic("spring-output", PARTITIONS);
        var producerFactory = producerFactory();
        producerFactory.setTransactionIdPrefix(topic + "-");
        var template = new KafkaTemplate<>(producerFactory);
        Set<String> attempted = ConcurrentHashMap.newKeySet();
        var container = container(topic, record -> {
            var _ = template.send(output, record.partition(), record.key(), record.value());
            if (record.value().endsWith("7") && attempted.add(record.value())) {
                throw new IllegalStateException("rejected at the first attempt");
            }
            if (record.value().equals("v150")) {
                restartBrokerOnce(attempted);
            }
        });
        container
                .getContainerProperties()
                .setKafkaAwareTransactionManager(new KafkaTransactionManager<>(producerFactory));
        runUntilCommitted(container, topic);
        producerFactory.destroy();
        var results = Awaitility.await("the last markers")
                .until(() -> clients.readCommitted(output, PARTITIONS), read -> read.size() >= COUNT);
        assertThat(results).extracting(ConsumerRecord::value).containsExactlyInAnyOrderElementsOf(values(i -> true));
        for (int p = 0; p < PARTITIONS; p++) {
            int partition = p;
            assertThat(results.stream().filter(r -> r.partition() == partition))
                    .extracting(ConsumerRecord::value)
                    .isEqualTo(values(i -> i % PARTITIONS == partition));
        }
    }

    private static void restartBrokerOnce(Set<String> events) {
        if (events.add("restarted")) {
            BROKER.broker().kill();
            BROKER.broker().startAgain();
        }
    }

    private String createTopicWithRecords() {
        var topic = clients.createTopic("spring", PARTITIONS);
        try (var producer = clients.producer()) {
            for (int i = 0; i < COUNT; i++) {
                var _ = producer.send(new ProducerRecord<>(topic, i % PARTITIONS, "k", "v" + i));
            }
        }
        return topic;
    }

    private static List<String> values(IntPredicate filter) {
        return IntStream.range(0, COUNT).filter(filter).mapToObj(i -> "v" + i).toList();
    }

    private static DefaultKafkaProducerFactory<String, String> producerFactory() {
        return new DefaultKafkaProducerFactory<>(
                Map.of("bootstrap.servers", BROKER.bootstrap()), new StringSerializer(), new StringSerializer());
    }

    private static ConcurrentMessageListenerContainer<String, String> container(
            String topic, MessageListener<String, String> listener) {
        var config = new HashMap<String, Object>();
        config.put("bootstrap.servers", BROKER.bootstrap());
        config.put("group.id", topic);
        config.put("auto.offset.reset", "earliest");
        config.put("isolation.level", "read_committed");
        config.put("max.poll.records", 20);
        var consumerFactory =
                new DefaultKafkaConsumerFactory<>(config, new StringDeserializer(), new StringDeserializer());
        var properties = new ContainerProperties(topic);
        properties.setMessageListener(listener);
        var container = new ConcurrentMessageListenerContainer<>(consumerFactory, properties);
        container.setConcurrency(PARTITIONS);
        return container;
    }

    /** Runs the container until its group has committed all records. */
    private void runUntilCommitted(ConcurrentMessageListenerContainer<String, String> container, String topic) {
        container.start();
        try (var admin = clients.admin()) {
            Awaitility.await("the group to commit all records")
                    .atMost(Duration.ofMinutes(4))
                    .ignoreExceptions()
                    .untilAsserted(() -> {
                        var offsets = done(admin.listConsumerGroupOffsets(topic).partitionsToOffsetAndMetadata());
                        for (int p = 0; p < PARTITIONS; p++) {
                            long offset =
                                    at(offsets, new TopicPartition(topic, p)).offset();
                            assertThat(offset).isEqualTo(COUNT / PARTITIONS);
                        }
                    });
        } finally {
            container.stop();
        }
    }
}
