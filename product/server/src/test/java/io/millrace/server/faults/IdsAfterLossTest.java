package io.millrace.server.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.api.report.UnknownLogRow;
import io.millrace.quorum.witness.StandaloneRecovery;
import io.millrace.server.BrokerConfig;
import io.millrace.server.BrokerServer;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Producers and transactions of a single broker that has lost metadata or records. */
@Tag("system")
@Timeout(600)
class IdsAfterLossTest {
    @TempDir
    private Path root;

    /** Stays the same after a restart, so that clients can go on. */
    private int port;

    private BrokerServer start() throws IOException {
        BrokerServer broker = BrokerServer.start(BrokerConfig.of(
                Ledger.SETTINGS,
                Map.of(),
                Map.of(
                        "listen",
                        "PLAINTEXT://127.0.0.1:" + port,
                        "data.dir",
                        root.resolve("data").toString())));
        port = Ledger.port(broker);
        return broker;
    }

    private static TransactionDescription describe(Ledger ledger, String id) throws Exception {
        return ledger.admin().describeTransactions(List.of(id)).description(id).get();
    }

    private static TransactionDescription initProducer(Ledger ledger, String id) throws Exception {
        try (var producer = ledger.transactionalProducer(id)) {
            producer.initTransactions();
        }
        return describe(ledger, id);
    }

    @Test
    void olderCopyOfADirectoryAssignsOtherProducerIds() throws Exception {
        long first = newProducerId("first");
        DiskState older = DiskState.of(root);
        long lost = newProducerId("second");
        older.writeTo(root);

        assertThat(first).as("above the ids of a cluster that counts from 0").isGreaterThan(Integer.MAX_VALUE);
        assertThat(newProducerId("second")).isGreaterThan(first).isNotEqualTo(lost);
    }

    private long newProducerId(String transactionalId) throws Exception {
        try (BrokerServer broker = start();
                Ledger ledger = new Ledger(broker)) {
            return initProducer(ledger, transactionalId).producerId();
        }
    }

    @Test
    void transactionalIdGetsANewProducerIdAfterItsEpochsAreGivenUp() throws Exception {
        long producerId = newProducerId("billing");
        Path segment = root.resolve("data/topics/__transaction_state-0/00000000000000000000.log");
        long size = Files.size(segment);
        assertThat(newProducerId("billing")).isEqualTo(producerId);
        try (FileChannel channel = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            channel.truncate(size);
        }

        try (BrokerServer broker = start();
                Ledger ledger = new Ledger(broker)) {
            ledger.giveUpAllDamage();

            assertThat(initProducer(ledger, "billing").producerId()).isGreaterThan(producerId);
        }
    }

    @Test
    void transactionsEndInTopicsThatAreAdoptedBeforeOrAfterwards() throws Exception {
        try (BrokerServer broker = start();
                Ledger ledger = new Ledger(broker)) {
            ledger.create("grown", 1);
        }
        DiskState older = DiskState.of(root);
        KafkaProducer<String, String> commits;
        KafkaProducer<String, String> aborts;
        try (BrokerServer broker = start();
                Ledger ledger = new Ledger(broker)) {
            for (String topic : List.of("same", "taken", "early")) {
                ledger.create(topic, 1);
            }
            ledger.admin()
                    .createPartitions(Map.of("grown", NewPartitions.increaseTo(2)))
                    .all()
                    .get();
            aborts = begin(ledger, "aborts", "aborted");
            commits = begin(ledger, "commits", "record 0");
        }
        DiskState.of(root).with("data/meta/", older).writeTo(root);
        StandaloneRecovery.run(root.resolve("data/meta"), true);

        try (BrokerServer broker = start();
                Ledger ledger = new Ledger(broker)) {
            ledger.create("taken", 1);
            adopt(ledger, "early", "early-adopted");
            commits.commitTransaction();
            aborts.abortTransaction();
            await().atMost(Ledger.TIMEOUT)
                    .until(() -> describe(ledger, "commits").state() == TransactionState.COMPLETE_COMMIT
                            && describe(ledger, "aborts").state() == TransactionState.COMPLETE_ABORT);
        } finally {
            commits.close(Duration.ZERO);
            aborts.close(Duration.ZERO);
        }

        try (BrokerServer broker = start();
                Ledger ledger = new Ledger(broker)) {
            adopt(ledger, "taken", "taken-adopted");
            ledger.adoptAll();
            for (String topic : List.of("same", "taken-adopted", "early-adopted")) {
                ledger.assertRecords(new TopicPartition(topic, 0), 1);
            }
            ledger.assertRecords(new TopicPartition("grown", 1), 1);
        }
    }

    private static KafkaProducer<String, String> begin(Ledger ledger, String id, String value) throws Exception {
        KafkaProducer<String, String> producer = ledger.transactionalProducer(id);
        producer.initTransactions();
        producer.beginTransaction();
        for (String topic : List.of("same", "taken", "early", "grown")) {
            producer.send(new ProducerRecord<>(topic, topic.equals("grown") ? 1 : 0, "key", value))
                    .get();
        }
        return producer;
    }

    private static void adopt(Ledger ledger, String topic, String newName) throws Exception {
        UnknownLogRow log = ledger.unknownLogs().stream()
                .filter(row -> row.topic().equals(topic))
                .findFirst()
                .orElseThrow();
        ledger.adopt(log.topicId(), newName, 0);
    }
}
