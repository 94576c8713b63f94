package io.millrace.compat.standby;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIf;

/** Records reach a standby before the settings and the cuts that belong to them. */
@DisabledIf("io.millrace.compat.BrokerUnderTest#isApacheKafka")
class StandbyCleanupIT {
    private static final Map<String, String> EAGER =
            Map.of("log.cleaner.backoff.ms", "100", "log.retention.check.interval.ms", "100");
    private static final Map<String, String> TABLE =
            Map.of("cleanup.policy", "compact", "segment.ms", "1", "min.cleanable.dirty.ratio", "0");

    @Test
    void forcedPromotionKeepsTheValueOfTheCutWhileLaterOnesWereCopied() {
        try (var primary = Region.single("cleanup-primary", Map.of("log.cleaner.backoff.ms", "3600000"));
                var standby = Region.single("cleanup-standby", EAGER);
                Admin admin = primary.clients().admin();
                Admin own = standby.clients().admin();
                var producer = primary.clients().producer(Map.of("transactional.id", "writer"))) {
            producer.initTransactions();
            done(admin.createTopics(List.of(new NewTopic("table", Map.of(0, List.of(0))).configs(TABLE)))
                    .all());
            commit(producer, "key", "kept");
            standby.follow(primary, "--exclude", "own", "--exclude-group", "billing");
            done(own.createTopics(List.of(new NewTopic("own", Map.of(0, List.of(0))).configs(TABLE)))
                    .all());
            standby.holdUpCuts(primary, "cleanup-primary", Map.of());

            for (int i = 0; i < 20; i++) {
                commit(producer, "key", "later");
            }
            var open = primary.clients().producer(Map.of("transactional.id", "open"));
            open.initTransactions();
            open.beginTransaction();
            assertThat(open.send(new ProducerRecord<>("table", "key", "open"))).succeedsWithin(Region.LIMIT);
            open.close(Duration.ZERO);
            commit(producer, "key", "behind the open one");
            Awaitility.await()
                    .atMost(Region.LIMIT)
                    .untilAsserted(() ->
                            assertThat(standby.status().path("atRisk").asLong()).isGreaterThanOrEqualTo(42));
            awaitCompaction(standby, "own");
            primary.kill();
            var partition = new TopicPartition("table", 0);
            try (var member = member(standby, "table")) {
                member.commitSync(Map.of(partition, new OffsetAndMetadata(40)));
                standby.millrace("standby", "promote", "--force").assertSucceeded();
            }

            assertThat(done(own.listConsumerGroupOffsets("billing").partitionsToOffsetAndMetadata())
                            .values())
                    .singleElement()
                    .matches(committed -> committed.offset() <= 3);
            assertThat(standby.read("table")).startsWith("kept");
            standby.millrace("topic", "adopt", "table", "--as", "removed").assertSucceeded();
            Awaitility.await()
                    .atMost(Region.LIMIT)
                    .untilAsserted(() -> assertThat(standby.clients().readCommitted("removed", 1))
                            .extracting(ConsumerRecord::value)
                            .hasSize(21)
                            .endsWith("later", "behind the open one"));
        }
    }

    @Test
    void queueWithAWorkerInTheStandbyGetsThePrimarysOffsets() {
        var partition = new TopicPartition("jobs", 0);
        try (var primary = Region.single("worker-primary");
                var standby = Region.single("worker-standby");
                Admin admin = primary.clients().admin();
                Admin own = standby.clients().admin();
                var worker = new KafkaShareConsumer<>(
                        Map.of("bootstrap.servers", standby.cluster().bootstrap(), "group.id", "workers"),
                        new StringDeserializer(),
                        new StringDeserializer())) {
            primary.write("jobs", List.of("a", "b"));
            standby.write("local", List.of("c"));
            standby.follow(primary, "--topic", "jobs");
            worker.subscribe(Set.of("local"));
            Awaitility.await()
                    .atMost(Region.LIMIT)
                    .pollInSameThread()
                    .ignoreExceptions()
                    .until(() -> {
                        worker.poll(Duration.ofMillis(100));
                        return done(own.describeShareGroups(List.of("workers")).all()).values().stream()
                                .anyMatch(group -> !group.members().isEmpty());
                    });

            done(admin.alterShareGroupOffsets("workers", Map.of(partition, 1L)).all());

            Awaitility.await()
                    .atMost(Region.LIMIT)
                    .untilAsserted(() -> assertThat(
                                    done(own.listShareGroupOffsets(Map.of("workers", new ListShareGroupOffsetsSpec()))
                                            .partitionsToOffsetInfo("workers")))
                            .hasEntrySatisfying(
                                    partition,
                                    state -> assertThat(state)
                                            .isNotNull()
                                            .returns(1L, SharePartitionOffsetInfo::startOffset)));
        }
    }

    /** Returns a member of the group billing that has its partitions. */
    private static Consumer<String, String> member(Region region, String topic) {
        var member = region.clients().consumer(Map.of("group.id", "billing", "enable.auto.commit", "false"));
        member.subscribe(Set.of(topic));
        Awaitility.await().atMost(Region.LIMIT).pollInSameThread().until(() -> {
            member.poll(Duration.ofMillis(100));
            return !member.assignment().isEmpty();
        });
        return member;
    }

    private static void commit(Producer<String, String> producer, String key, String value) {
        producer.beginTransaction();
        var _ = producer.send(new ProducerRecord<>("table", key, value));
        producer.commitTransaction();
    }

    private static void awaitCompaction(Region region, String topic) {
        awaitCompaction(region, region, topic);
    }

    private static void awaitCompaction(Region written, Region read, String topic) {
        try (var producer = written.clients().producer()) {
            Awaitility.await("a gap").atMost(Region.LIMIT).untilAsserted(() -> {
                assertThat(producer.send(new ProducerRecord<>(topic, "key", "value")))
                        .succeedsWithin(Region.LIMIT);
                assertThat(read.clients().readAll(topic, 1))
                        .extracting(ConsumerRecord::offset)
                        .isNotEmpty()
                        .doesNotContain(0L);
            });
        }
    }

    @Test
    void cleansCopiesOnlyUnderTheSettingsOfTheirRecords() {
        try (var primary = Region.single("cleanup-primary", Map.of("log.cleaner.backoff.ms", "3600000"));
                var standby = Region.single("cleanup-standby", EAGER);
                Admin admin = primary.clients().admin();
                var producer = primary.clients().producer()) {
            Map<String, String> hour = Map.of("retention.ms", "3600000");
            done(admin.createTopics(List.of(
                            new NewTopic("table", 1, (short) 1).configs(TABLE),
                            new NewTopic("expiring", 1, (short) 1).configs(hour),
                            new NewTopic("lengthened", 1, (short) 1).configs(hour)))
                    .all());
            standby.follow(primary);
            standby.awaitCut();

            primary.millrace("config", "set", "--topic", "lengthened", "retention.ms=-1")
                    .assertSucceeded();
            long oldMs = System.currentTimeMillis() - Duration.ofHours(2).toMillis();
            for (String topic : List.of("lengthened", "expiring")) {
                assertThat(producer.send(new ProducerRecord<>(topic, 0, oldMs, "key", "old")))
                        .succeedsWithin(Region.LIMIT);
            }
            standby.awaitCut();

            awaitCompaction(primary, standby, "table");
            countsOpenTransactionsAsAtRisk(primary, standby);
            Awaitility.await()
                    .atMost(Region.LIMIT)
                    .until(() -> standby.read("expiring").isEmpty());
            assertThat(standby.read("lengthened")).containsExactly("old");
        }
    }

    private static void countsOpenTransactionsAsAtRisk(Region primary, Region standby) {
        try (var producer =
                primary.clients().producer(Map.of("transactional.id", "open", "transaction.timeout.ms", 600_000))) {
            producer.initTransactions();
            producer.beginTransaction();
            assertThat(producer.send(new ProducerRecord<>("table", "key", "open")))
                    .succeedsWithin(Region.LIMIT);
            standby.awaitCut();
            assertThat(standby.status().path("atRisk").asLong()).isEqualTo(1);
            producer.abortTransaction();
        }
    }

    @Test
    void groupWithAMemberInTheStandbyContinuesAtThePrimarysOffset() {
        var partition = new TopicPartition("orders", 0);
        try (var primary = Region.single("members-primary");
                var standby = Region.single("members-standby");
                Admin admin = primary.clients().admin();
                Admin own = standby.clients().admin()) {
            primary.write("orders", List.of("a", "b", "c"));
            standby.follow(primary, "--topic", "orders");
            standby.awaitCut();
            try (var member = member(standby, "orders")) {
                member.seek(partition, 3);
                done(admin.alterConsumerGroupOffsets("billing", Map.of(partition, new OffsetAndMetadata(1)))
                        .all());
                standby.awaitCut();
                assertThat(done(own.listConsumerGroupOffsets("billing").partitionsToOffsetAndMetadata())
                                .values())
                        .extracting(OffsetAndMetadata::offset)
                        .containsExactly(1L);

                assertThat(standby.millrace("standby", "promote", "--force")
                                .assertSucceeded()
                                .out())
                        .contains("--rewind --topic orders\n");

                List<String> values = new ArrayList<>();
                Awaitility.await().atMost(Region.LIMIT).pollInSameThread().untilAsserted(() -> {
                    member.poll(Duration.ofMillis(100)).forEach(next -> values.add(next.value()));
                    assertThat(values).containsExactly("b", "c");
                });
            }
        }
    }

    @Test
    void plannedSwitchWaitsForADeletedGroupThatHasMembersInTheStandby() {
        try (var primary = Region.single("deleted-primary");
                var standby = Region.single("deleted-standby");
                Admin admin = primary.clients().admin()) {
            primary.write("orders", List.of("a"));
            done(admin.alterConsumerGroupOffsets(
                            "billing", Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(1)))
                    .all());
            standby.follow(primary);
            standby.awaitCut();
            try (var _ = member(standby, "orders")) {
                done(admin.deleteConsumerGroups(List.of("billing")).all());

                standby.awaitStatus("These groups do not get the primary's offsets", "billing");
                assertThat(standby.millrace("doctor").out()).contains("billing");
                assertThat(standby.millrace("standby", "promote").assertFailed().err())
                        .contains("billing");
            }
        }
    }
}
