package io.millrace.compat.standby;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.compat.JavaClients;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIf;

/** What a change of the roles does with transactional producers. The link has the topic "orders", and leaves out "local". */
@DisabledIf("io.millrace.compat.BrokerUnderTest#isApacheKafka")
class StandbyTransactionsIT {
    private final Region east = Region.single("offsets-east");
    private final Region west = Region.single("offsets-west");

    @BeforeEach
    void link() {
        east.write("orders", List.of("a", "b"));
        east.write("local", List.of("c", "d"));
        west.follow(east, "--exclude", "local");
        west.awaitCut();
    }

    @AfterEach
    void stop() {
        east.close();
        west.close();
    }

    @Test
    void plannedSwitchFencesOnlyTheTransactionWithAnOffsetOfTheLink() {
        try (var linked = begin(east, "etl", "orders");
                var unrelated = begin(east, "other", "local")) {
            west.millrace("standby", "promote").assertSucceeded();

            assertThatThrownBy(linked::commitTransaction).isInstanceOf(ProducerFencedException.class);
            unrelated.commitTransaction();
            awaitOffset(east, "other", "local", 2);
        }
    }

    @Test
    void clusterThatIsNoPrimaryRefusesOnlyTheCommitsOfReadOnlyOffsets() {
        try (var first = begin(east, "first", "orders");
                var second = begin(east, "second", "orders");
                var unrelated = begin(east, "other", "local");
                var later = begin(east, "later", "local")) {
            west.millrace("standby", "promote", "--force").assertSucceeded();
            east.awaitStatus("was promoted by force");

            assertThatThrownBy(first::commitTransaction).isInstanceOf(ProducerFencedException.class);
            unrelated.commitTransaction();

            east.follow(west, "--rewind");
            assertThatThrownBy(second::commitTransaction).isInstanceOf(ProducerFencedException.class);
            east.awaitCut();
            later.commitTransaction();
            awaitOffset(east, "later", "local", 2);
        }
    }

    /** At one id per second, as with a single call of the admin client, the promotion would exceed the command's timeout. */
    @Test
    void promotionFencesHundredsOfIdleProducers() {
        List<String> ids =
                IntStream.range(0, 500).mapToObj(number -> "idle" + number).toList();
        try (var whole = Region.single("offsets-whole");
                Admin admin = whole.clients().admin()) {
            ids.stream()
                    .map(id -> admin.fenceProducers(List.of(id)).all())
                    .toList()
                    .forEach(JavaClients::done);
            whole.follow(east);
            whole.awaitCut();

            whole.millrace("standby", "promote", "--force", "--detach").assertSucceeded();

            assertThat(done(admin.describeTransactions(ids).all()).values())
                    .hasSameSizeAs(ids)
                    .allMatch(transaction -> transaction.producerEpoch() > 0);
        }
    }

    /** Returns a producer whose open transaction has moved the group to offset 2. */
    private static Producer<String, String> begin(Region region, String group, String topic) {
        var producer = region.clients().producer(Map.of("transactional.id", group, "transaction.timeout.ms", 600_000));
        try (var consumer = region.clients().consumer(Map.of("group.id", group))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.sendOffsetsToTransaction(
                    Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(2)), consumer.groupMetadata());
        }
        return producer;
    }

    /** A stable offset shows that the transaction has ended. */
    private static void awaitOffset(Region region, String group, String topic, long offset) {
        var stable = new ListConsumerGroupOffsetsOptions().requireStable(true);
        try (Admin admin = region.clients().admin()) {
            Awaitility.await()
                    .atMost(Region.LIMIT)
                    .untilAsserted(() -> assertThat(done(admin.listConsumerGroupOffsets(group, stable)
                                    .partitionsToOffsetAndMetadata()))
                            .isEqualTo(Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset))));
        }
    }
}
