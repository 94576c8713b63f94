package io.millrace.server.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.api.admin.AdoptCall;
import io.millrace.api.admin.DiscardCall;
import io.millrace.api.admin.GiveUpCall;
import io.millrace.api.report.ActivityQuery;
import io.millrace.api.report.DamageRow;
import io.millrace.api.report.ReportCall;
import io.millrace.api.report.UnknownLogRow;
import io.millrace.api.report.VerifyCall;
import io.millrace.api.report.VerifyRow;
import io.millrace.protocol.operation.OperationClient;
import io.millrace.server.BrokerServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/** Clients that write a known history in two parts, and check it. */
final class Ledger implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(60);
    static final TopicPartition EARLY = new TopicPartition("early", 0);
    static final TopicPartition ADDED = new TopicPartition("early", 1);
    static final TopicPartition LATE = new TopicPartition("late", 0);
    static final int RECORDS = 10;

    /** Few and small files. */
    static final Map<String, String> SETTINGS = Map.of(
            "offsets.topic.num.partitions",
            "2",
            "transaction.state.log.num.partitions",
            "1",
            "log.index.size.max.bytes",
            "4096",
            "log.index.interval.bytes",
            "200",
            "auto.create.topics.enable",
            "false",
            "num.network.threads",
            "1");

    private final Map<String, Object> config;
    private final Admin admin;
    private final OperationClient operations;

    Ledger(BrokerServer broker) {
        config = Map.of(
                "bootstrap.servers",
                "127.0.0.1:" + port(broker),
                "fetch.max.wait.ms",
                10,
                "retry.backoff.ms",
                20,
                "isolation.level",
                "read_committed",
                "auto.offset.reset",
                "earliest",
                "enable.metrics.push",
                false);
        admin = Admin.create(config);
        operations = broker.operations().asBroker();
    }

    static int port(BrokerServer broker) {
        return broker.addresses().values().iterator().next().getPort();
    }

    Admin admin() {
        return admin;
    }

    void writeFirstPart(int replicas) throws Exception {
        create(EARLY.topic(), replicas);
        write(EARLY, 0);
    }

    void writeSecondPart(int replicas) throws Exception {
        write(EARLY, RECORDS);
        abortTransaction();
        admin.createPartitions(Map.of(ADDED.topic(), NewPartitions.increaseTo(2)))
                .all()
                .get();
        write(ADDED, 0);
        create(LATE.topic(), replicas);
        write(LATE, 0);
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> admin.alterConsumerGroupOffsets("readers", Map.of(LATE, new OffsetAndMetadata(7)))
                        .all()
                        .get());
    }

    void create(String topic, int replicas) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) replicas)))
                .all()
                .get();
    }

    KafkaProducer<String, String> transactionalProducer(String id) {
        Map<String, Object> transactional = new HashMap<>(config);
        transactional.put("transactional.id", id);
        transactional.put("transaction.timeout.ms", 600_000);
        transactional.put("reconnect.backoff.max.ms", 100);
        return new KafkaProducer<>(transactional, new StringSerializer(), new StringSerializer());
    }

    private void abortTransaction() throws Exception {
        var producer = transactionalProducer("aborts");
        try {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(EARLY.topic(), 0, "key", "aborted"))
                    .get();
            producer.abortTransaction();
        } finally {
            producer.close(Duration.ZERO);
        }
    }

    void write(TopicPartition partition, int first) throws Exception {
        var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
        try {
            for (int number = first; number < first + RECORDS; number++) {
                producer.send(new ProducerRecord<>(partition.topic(), partition.partition(), "key", "record " + number))
                        .get();
            }
        } finally {
            producer.close(Duration.ZERO);
        }
    }

    /** A null value is a tombstone. */
    void put(String topic, String key, @Nullable String value) throws Exception {
        var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
        try {
            producer.send(new ProducerRecord<>(topic, key, value)).get();
        } finally {
            producer.close(Duration.ZERO);
        }
    }

    /** Also writes more records, which fails or is ignored if leader epochs or producer ids are used again. */
    void assertComplete() throws Exception {
        assertThat(admin.listTopics().names().get()).contains(EARLY.topic(), LATE.topic());
        write(EARLY, 2 * RECORDS);
        assertRecords(EARLY, 3 * RECORDS);
        assertRecords(ADDED, RECORDS);
        assertRecords(LATE, RECORDS);
        await().pollDelay(Duration.ZERO)
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(admin.listConsumerGroupOffsets("readers")
                                .partitionsToOffsetAndMetadata()
                                .get())
                        .containsEntry(LATE, new OffsetAndMetadata(7)));
    }

    void assertRecords(TopicPartition partition, int count) {
        List<String> values = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            await("the last record of " + partition)
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .atMost(TIMEOUT)
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
                        return values.contains("record " + (count - 1));
                    });
        }
        assertThat(values)
                .isEqualTo(IntStream.range(0, count)
                        .mapToObj(number -> "record " + number)
                        .toList());
    }

    /** Checks all logs as {@code millrace cluster verify} does. */
    List<DamageRow> damage() throws Exception {
        var check = new VerifyCall.Request(1, Integer.MAX_VALUE, "");
        await().atMost(TIMEOUT)
                .until(() -> operations.call(VerifyCall.Target.LOGS.type(), check).rows().stream()
                        .allMatch(VerifyRow::finished));
        return report(ActivityQuery.Subject.DAMAGE, "", DamageRow.class);
    }

    <R extends Record> List<R> report(ActivityQuery.Subject subject, String argument, Class<R> type) throws Exception {
        return ReportCall.read(operations, subject, argument, type).rows();
    }

    List<UnknownLogRow> unknownLogs() throws Exception {
        return report(ActivityQuery.Subject.UNKNOWN, "", UnknownLogRow.class);
    }

    /** Waits for some: until its leader has taken over, the lost end of a log is a failure of the check, and no range to give up. */
    void giveUpAllDamage() {
        for (DamageRow row : await().atMost(TIMEOUT).until(this::damage, rows -> !rows.isEmpty())) {
            operations.call(
                    GiveUpCall.TYPE,
                    new GiveUpCall.Request(
                            row.broker(),
                            row.topic(),
                            row.partition(),
                            row.firstOffset(),
                            row.lastOffset(),
                            false,
                            false));
        }
    }

    void adoptAll() throws Exception {
        for (String id :
                unknownLogs().stream().map(UnknownLogRow::topicId).distinct().toList()) {
            adopt(id, "", 0);
        }
    }

    void adopt(String topicId, String name, int partitions) {
        operations.call(AdoptCall.TYPE, new AdoptCall.Request(topicId, name, partitions, false));
    }

    void discard(String topicId) {
        operations.call(DiscardCall.TYPE, new DiscardCall.Request(0, topicId));
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}
