package io.millrace.compat.javaclient;

import static io.millrace.compat.JavaClients.at;
import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.compat.BrokerUnderTest;
import io.millrace.compat.JavaClients;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Consumed offsets and produced records are committed in one transaction. */
final class TransactionalOffsetsIT {
    @RegisterExtension
    static final BrokerUnderTest BROKER =
            BrokerUnderTest.with(Map.of("group.initial.rebalance.delay.ms", "0", "offsets.topic.num.partitions", "4"));

    private final JavaClients clients = new JavaClients(BROKER.bootstrap());
    private final String input = clients.createTopic("input", 1);
    private final String output = clients.createTopic("output", 1);
    private final String group = BrokerUnderTest.unique("group");

    private KafkaProducer<String, String> producer() {
        KafkaProducer<String, String> producer =
                clients.producer(Map.of("transactional.id", BrokerUnderTest.unique("tx")));
        producer.initTransactions();
        return producer;
    }

    private KafkaConsumer<String, String> consumer() {
        return clients.consumer(Map.of("group.id", group, "isolation.level", "read_committed"));
    }

    private Map<TopicPartition, OffsetAndMetadata> offset(long offset) {
        return Map.of(new TopicPartition(input, 0), new OffsetAndMetadata(offset));
    }

    private long committed(KafkaConsumer<String, String> consumer) {
        var partition = new TopicPartition(input, 0);
        OffsetAndMetadata offset = consumer.committed(Set.of(partition)).get(partition);
        return offset == null ? -1 : offset.offset();
    }

    private void produceInputs(int records) {
        try (var producer = clients.producer()) {
            for (int i = 0; i < records; i++) {
                var _ = producer.send(new ProducerRecord<>(input, "k", "v" + i));
            }
        }
    }

    private void copy(KafkaProducer<String, String> producer, List<ConsumerRecord<String, String>> records) {
        for (var record : records) {
            var _ = producer.send(new ProducerRecord<>(output, record.key(), record.value()));
        }
    }

    @Test
    void inputOfAbortedTransactionCanBeProcessedAgain() {
        produceInputs(10);
        try (var consumer = consumer();
                var producer = producer()) {
            consumer.subscribe(List.of(input));
            var records = JavaClients.poll(consumer, 10);
            for (boolean commit : List.of(false, true)) {
                producer.beginTransaction();
                copy(producer, records);
                producer.sendOffsetsToTransaction(offset(10), consumer.groupMetadata());
                if (commit) {
                    producer.commitTransaction();
                } else {
                    producer.abortTransaction();
                }
                assertThat(committed(consumer)).isEqualTo(commit ? 10 : -1);
            }
        }
        try (var result = clients.consumer(Map.of("isolation.level", "read_committed"))) {
            result.assign(List.of(new TopicPartition(output, 0)));
            assertThat(JavaClients.poll(result, 10))
                    .extracting(ConsumerRecord::value)
                    .containsExactlyElementsOf(
                            IntStream.range(0, 10).mapToObj(i -> "v" + i).toList());
            assertThat(result.poll(Duration.ofMillis(300))).isEmpty();
        }
    }

    /** Consumers request stable offsets (KIP-447). The admin client does not, and gets the last committed one. */
    @Test
    void consumerWaitsUntilPendingOffsetIsCommitted() {
        try (var producer = producer();
                var consumer = consumer();
                var admin = clients.admin()) {
            producer.beginTransaction();
            producer.sendOffsetsToTransaction(offset(1), consumer.groupMetadata());
            producer.commitTransaction();
            producer.beginTransaction();
            producer.sendOffsetsToTransaction(offset(2), consumer.groupMetadata());

            assertThat(done(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata()))
                    .isEqualTo(offset(1));
            assertThatThrownBy(() -> consumer.committed(offset(2).keySet(), Duration.ofMillis(1500)))
                    .isInstanceOf(TimeoutException.class);

            producer.commitTransaction();
            assertThat(committed(consumer)).isEqualTo(2);
        }
    }

    @Test
    void rejectsOffsetsOfFormerMember() {
        produceInputs(1);
        try (var consumer = consumer();
                var producer = producer()) {
            consumer.subscribe(List.of(input));
            JavaClients.poll(consumer, 1);
            ConsumerGroupMetadata member = consumer.groupMetadata();
            consumer.unsubscribe();

            producer.beginTransaction();
            assertThatThrownBy(() -> producer.sendOffsetsToTransaction(offset(1), member))
                    .isInstanceOf(CommitFailedException.class);
            producer.abortTransaction();

            assertThat(committed(consumer)).isEqualTo(-1);
        }
    }

    @Test
    void commitsOffsetsOfSeveralGroupsInOneTransaction() {
        var other = BrokerUnderTest.unique("other");
        try (var producer = producer();
                var first = consumer();
                var second = clients.consumer(Map.of("group.id", other, "isolation.level", "read_committed"))) {
            producer.beginTransaction();
            producer.sendOffsetsToTransaction(offset(3), first.groupMetadata());
            producer.sendOffsetsToTransaction(offset(4), second.groupMetadata());
            var _ = producer.send(new ProducerRecord<>(output, "k", "v"));
            producer.commitTransaction();

            assertThat(committed(first)).isEqualTo(3);
            assertThat(at(second.committed(Set.of(new TopicPartition(input, 0))), new TopicPartition(input, 0))
                            .offset())
                    .isEqualTo(4);
        }
    }
}
