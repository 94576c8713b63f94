package io.millrace.compat.javaclient;

import static io.millrace.compat.JavaClients.at;
import static io.millrace.compat.JavaClients.done;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.compat.BrokerUnderTest;
import io.millrace.compat.JavaClients;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Transactions of the Java producer, as {@code read_committed} consumers see them, also after failures of producer and broker. */
final class TransactionIT {
    private static final int PARTITIONS = 3;

    @RegisterExtension
    static final BrokerUnderTest BROKER = BrokerUnderTest.withDefaults();

    private final String id = BrokerUnderTest.unique("transactional");

    private static JavaClients clients() {
        return new JavaClients(BROKER.bootstrap());
    }

    private KafkaProducer<String, String> producer() {
        return producer(600_000);
    }

    private KafkaProducer<String, String> producer(int timeoutMs) {
        var producer = clients().producer(Map.of("transactional.id", id, "transaction.timeout.ms", timeoutMs));
        producer.initTransactions();
        return producer;
    }

    /** Produces one record to each partition, and waits for the acknowledgements. */
    private static void send(KafkaProducer<String, String> producer, String topic, String value) throws Exception {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            producer.send(new ProducerRecord<>(topic, partition, "k", value)).get(30, SECONDS);
        }
    }

    /** Waits until no transaction is open, and returns the values of all committed records. */
    private static List<String> committed(String topic) {
        var all = IntStream.range(0, PARTITIONS)
                .mapToObj(partition -> new TopicPartition(topic, partition))
                .toList();
        try (var reader = clients().consumer(Map.of("isolation.level", "read_committed"));
                var other = clients().consumer()) {
            reader.assign(all);
            Awaitility.await("all transactions to end")
                    .atMost(JavaClients.LIMIT)
                    .until(() -> reader.endOffsets(all).equals(other.endOffsets(all)));
            var ends = reader.endOffsets(all);
            var values = new ArrayList<String>();
            while (all.stream().anyMatch(partition -> reader.position(partition) < at(ends, partition))) {
                reader.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
            }
            return values;
        }
    }

    private TransactionDescription described(Admin admin) {
        return at(done(admin.describeTransactions(List.of(id)).all()), id);
    }

    private void awaitState(Admin admin, TransactionState state) {
        Awaitility.await(state.toString())
                .atMost(JavaClients.LIMIT)
                .until(() -> described(admin).state() == state);
    }

    @Test
    void returnsCommittedRecordsOnly() throws Exception {
        var topic = clients().createTopic("transactions", PARTITIONS);
        try (var producer = producer()) {
            for (int i = 0; i < 20; i++) {
                producer.beginTransaction();
                send(producer, topic, "v" + i);
                if (i % 2 == 0) {
                    producer.commitTransaction();
                } else {
                    producer.abortTransaction();
                }
            }
        }

        var expected = IntStream.range(0, 10 * PARTITIONS)
                .mapToObj(i -> "v" + i / PARTITIONS * 2)
                .toList();
        assertThat(committed(topic)).containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void newProducerFencesOldOne() throws Exception {
        var topic = clients().createTopic("transactions", PARTITIONS);
        try (var first = producer()) {
            first.beginTransaction();
            send(first, topic, "of the first");
            try (var second = producer()) {
                second.beginTransaction();
                send(second, topic, "of the second");
                assertThatThrownBy(first::commitTransaction)
                        .isInstanceOfAny(ProducerFencedException.class, InvalidProducerEpochException.class);
                second.commitTransaction();
            }
        }

        assertThat(committed(topic)).containsOnly("of the second").hasSize(PARTITIONS);
    }

    @Test
    void abortsTransactionAfterTimeout() throws Exception {
        var topic = clients().createTopic("transactions", PARTITIONS);
        try (var producer = producer(1_000);
                var admin = clients().admin()) {
            producer.beginTransaction();
            // The timeout may come before the acknowledgement.
            var _ = producer.send(new ProducerRecord<>(topic, "too late"));
            awaitState(admin, TransactionState.COMPLETE_ABORT);

            assertThatThrownBy(producer::commitTransaction).isInstanceOf(KafkaException.class);
        }
        try (var next = producer()) {
            next.beginTransaction();
            send(next, topic, "in time");
            next.commitTransaction();
        }

        assertThat(committed(topic)).containsOnly("in time").hasSize(PARTITIONS);
    }

    @Test
    void commitsOffsetsWithRecords() throws Exception {
        var topic = clients().createTopic("transactions", PARTITIONS);
        var partition = new TopicPartition(topic, 0);
        try (var producer = producer();
                var reader = clients().consumer(Map.of("group.id", BrokerUnderTest.unique("group")))) {
            for (long offset = 1; offset <= 4; offset++) {
                producer.beginTransaction();
                send(producer, topic, "v" + offset);
                producer.sendOffsetsToTransaction(
                        Map.of(partition, new OffsetAndMetadata(offset)), reader.groupMetadata());
                if (offset < 4) {
                    producer.commitTransaction();
                } else {
                    producer.abortTransaction();
                }
            }

            assertThat(at(reader.committed(Set.of(partition)), partition).offset())
                    .isEqualTo(3);
        }
        assertThat(committed(topic)).hasSize(3 * PARTITIONS);
    }

    @Test
    void transactionSurvivesBrokerKill() throws Exception {
        var topic = clients().createTopic("transactions", PARTITIONS);
        try (var producer = producer()) {
            producer.beginTransaction();
            send(producer, topic, "before");
            killAndRestartBroker();
            send(producer, topic, "after");
            producer.commitTransaction();
            // After this restart, the broker completes the committed transaction.
            killAndRestartBroker();
            producer.beginTransaction();
            send(producer, topic, "never");
        }

        try (var next = producer()) {
            next.beginTransaction();
            next.commitTransaction();
        }
        assertThat(committed(topic)).containsOnly("before", "after").hasSize(2 * PARTITIONS);
    }

    private static void killAndRestartBroker() {
        BROKER.broker().kill();
        BROKER.broker().startAgain();
    }

    @Test
    void administratorListsTransactionsAndFencesProducer() throws Exception {
        var topic = clients().createTopic("transactions", PARTITIONS);
        try (var producer = producer();
                var admin = clients().admin()) {
            producer.beginTransaction();
            send(producer, topic, "fenced");

            assertThat(done(admin.listTransactions().all()))
                    .filteredOn(TransactionListing::transactionalId, id)
                    .singleElement()
                    .returns(TransactionState.ONGOING, TransactionListing::state);
            assertThat(described(admin).topicPartitions()).hasSize(PARTITIONS);
            done(admin.fenceProducers(List.of(id)).all());

            assertThatThrownBy(producer::commitTransaction).isInstanceOf(KafkaException.class);
            awaitState(admin, TransactionState.EMPTY);
        }
        assertThat(committed(topic)).isEmpty();
    }

    @Test
    void administratorAbortsTransactionInOnePartition() throws Exception {
        var topic = clients().createTopic("transactions", PARTITIONS);
        var partition = new TopicPartition(topic, 0);
        try (var producer = producer();
                var admin = clients().admin()) {
            producer.beginTransaction();
            send(producer, topic, "aborted in one");
            var active = at(done(admin.describeProducers(List.of(partition)).all()), partition)
                    .activeProducers()
                    .getFirst();

            done(admin.abortTransaction(new AbortTransactionSpec(
                            partition,
                            active.producerId(),
                            (short) active.producerEpoch(),
                            active.coordinatorEpoch().orElse(0)))
                    .all());

            assertThat(at(done(admin.describeProducers(List.of(partition)).all()), partition)
                            .activeProducers()
                            .getFirst()
                            .currentTransactionStartOffset())
                    .isEmpty();
            producer.abortTransaction();
        }
        assertThat(committed(topic)).isEmpty();
    }
}
