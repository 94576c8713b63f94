package io.millrace.compat.standby;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.FreePort;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The primary changes while its standby is down. */
@DisabledIf("io.millrace.compat.BrokerUnderTest#isApacheKafka")
class StandbyAbsenceIT {
    @Test
    void statusNamesAGapAndARewindEndsTheAccessThatOnlyTheFormerPrimaryGave() {
        try (var east = Region.single("absence-east");
                var west = Region.single("absence-west")) {
            east.write("orders", List.of("a"));
            east.grant("ann");
            west.follow(east);
            west.awaitCut();

            west.kill();
            east.write("orders", List.of("b", "c"));
            east.millrace("topic", "purge", "orders").assertSucceeded();
            east.write("orders", List.of("d"));
            west.startAgain();
            west.awaitStatus(
                    "orders: Partition 0: The primary has deleted the offsets 1 to 2 before they were copied.");
            west.awaitCut();
            assertThat(west.read("orders")).containsExactly("a", "d");

            west.kill();
            east.grant("bob");
            east.kill();
            west.startAgain();
            west.millrace("standby", "promote", "--force").assertSucceeded();
            west.grant("carl");
            east.startAgain();
            east.follow(west, "--rewind");

            east.awaitUsers("ann", "carl");
        }
    }

    @Test
    void formerPrimaryThatWasNotToldOfThePromotionRewindsOnlyTheChosenTopics() {
        try (var east = Region.single("absence-east");
                var west = Region.single("absence-west")) {
            List.of("orders", "orders.test", "private").forEach(topic -> east.write(topic, List.of("a")));
            east.grant("ann");
            west.follow(east, "--topic", "orders*", "--exclude", "*.test");
            west.awaitCut();
            east.kill();
            west.millrace("standby", "promote", "--force").assertSucceeded();
            west.write("orders", List.of("b"));
            // West does not know the new address.
            east.cluster().broker(0).listenOn("PLAINTEXT://127.0.0.1:" + FreePort.next());
            east.startAgain();

            assertThat(east.follow(west, "--rewind").out()).contains("It copies orders* but *.test");

            east.awaitCut();
            assertThat(east.read("orders")).containsExactly("a", "b");
            for (String own : List.of("orders.test", "private")) {
                east.write(own, List.of("own"));
                assertThat(east.read(own)).containsExactly("a", "own");
            }
            east.awaitUsers("ann");
        }
    }

    @Test
    void resetSettingAndCompactionDuringAShortAbsenceAreCopied() {
        try (var primary = Region.single("absence-primary", Map.of("log.cleaner.backoff.ms", "200"));
                var standby = Region.single("absence-standby");
                var producer = primary.clients().producer()) {
            primary.millrace("config", "set", "log.retention.ms=987654321").assertSucceeded();
            primary.millrace(
                            "topic",
                            "create",
                            "table",
                            "-c",
                            "cleanup.policy=compact",
                            "-c",
                            "segment.ms=100",
                            "-c",
                            "min.cleanable.dirty.ratio=0")
                    .assertSucceeded();
            assertThat(producer.send(new ProducerRecord<>("table", 0, 1L, "old", "value")))
                    .succeedsWithin(Region.LIMIT);
            standby.follow(primary, "--exclude", "own");
            standby.awaitCut();
            assertThat(standby.millrace("export").out()).contains("987654321");

            standby.kill();
            primary.millrace("config", "reset", "log.retention.ms").assertSucceeded();
            Awaitility.await("a gap").atMost(Region.LIMIT).untilAsserted(() -> {
                assertThat(producer.send(new ProducerRecord<>("table", "key", "value")))
                        .succeedsWithin(Region.LIMIT);
                assertThat(primary.clients().readAll("table", 1))
                        .extracting(ConsumerRecord::offset)
                        .doesNotContain(1L);
            });
            standby.startAgain();

            standby.awaitCut();
            standby.millrace("topic", "create", "own").assertSucceeded();
            assertThat(standby.millrace("config", "get", "--topic", "own", "retention.ms")
                            .assertSucceeded()
                            .out())
                    .contains("604800000")
                    .doesNotContain("987654321");
        }
    }

    @Test
    void judgesGapsByThePresentSettingsOfThePrimary() {
        try (var primary = Region.single("absence-primary", Map.of("log.cleaner.backoff.ms", "200"));
                var standby = Region.single("absence-standby");
                var producer = primary.clients().producer()) {
            List<String> topics = List.of("shorter", "compacted", "restored", "harmless");
            for (String topic : topics) {
                primary.millrace(
                                "topic",
                                "create",
                                topic,
                                "-p",
                                "1",
                                "-c",
                                "segment.ms=100",
                                "-c",
                                "min.cleanable.dirty.ratio=0",
                                "-c",
                                "cleanup.policy="
                                        + (List.of("shorter", "restored").contains(topic) ? "compact" : "delete"))
                        .assertSucceeded();
                assertThat(producer.send(new ProducerRecord<>(topic, "deleted", "value")))
                        .succeedsWithin(Region.LIMIT);
                assertThat(producer.send(
                                new ProducerRecord<>(topic, topic.equals("harmless") ? "other" : "kept", "value")))
                        .succeedsWithin(Region.LIMIT);
            }
            standby.follow(primary);
            standby.awaitCut();

            standby.kill();
            for (String topic : topics) {
                primary.millrace(
                                "config",
                                "set",
                                "--topic",
                                topic,
                                "cleanup.policy=compact,delete",
                                "delete.retention.ms=" + (topic.equals("harmless") ? "1d" : "100"))
                        .assertSucceeded();
                var _ = producer.send(new ProducerRecord<>(topic, "deleted", null));
                Awaitility.await("a gap").atMost(Region.LIMIT).untilAsserted(() -> {
                    assertThat(producer.send(new ProducerRecord<>(topic, "other", "value")))
                            .succeedsWithin(Region.LIMIT);
                    assertThat(primary.clients().readAll(topic, 1))
                            .extracting(ConsumerRecord::offset)
                            .doesNotContain(topic.equals("harmless") ? 1L : 2L);
                });
            }
            primary.millrace("config", "set", "--topic", "restored", "delete.retention.ms=1d")
                    .assertSucceeded();
            assertThat(producer.send(new ProducerRecord<>("harmless", "last", "last")))
                    .succeedsWithin(Region.LIMIT);
            standby.startAgain();

            standby.awaitStatus(
                    "shorter: Partition 0: The primary has compacted",
                    "compacted: Partition 0: The primary has compacted",
                    "restored: Partition 0: The primary has compacted");
            Awaitility.await()
                    .atMost(Region.LIMIT)
                    .untilAsserted(() -> assertThat(standby.read("harmless")).endsWith("last"));

            staysStopped(primary, standby);
        }
    }

    @Test
    void noticesTombstonesThatAnEarlierFileOfThePrimaryHasLetExpire() {
        String key = "log.cleaner.delete.retention.ms";
        try (var primary = Region.single("absence-primary", Map.of("log.cleaner.backoff.ms", "200"));
                var standby = Region.single("absence-standby")) {
            primary.millrace(
                            "topic",
                            "create",
                            "table",
                            "-p",
                            "1",
                            "-c",
                            "cleanup.policy=compact",
                            "-c",
                            "segment.ms=100",
                            "-c",
                            "min.cleanable.dirty.ratio=0")
                    .assertSucceeded();
            try (var producer = primary.clients().producer()) {
                List.of("deleted", "kept")
                        .forEach(name -> assertThat(producer.send(new ProducerRecord<>("table", name, "value")))
                                .succeedsWithin(Region.LIMIT));
            }
            standby.follow(primary);
            standby.awaitCut();

            standby.kill();
            restartWith(primary, key, "100");
            try (var producer = primary.clients().producer()) {
                var _ = producer.send(new ProducerRecord<>("table", "deleted", null));
                Awaitility.await("the end of the tombstone")
                        .atMost(Region.LIMIT)
                        .untilAsserted(() -> {
                            assertThat(producer.send(new ProducerRecord<>("table", "other", "value")))
                                    .succeedsWithin(Region.LIMIT);
                            assertThat(primary.clients().readAll("table", 1))
                                    .extracting(ConsumerRecord::key)
                                    .doesNotContain("deleted");
                        });
            }
            restartWith(primary, key, "86400000");
            standby.startAgain();

            standby.awaitStatus("this copy may have keys that are deleted");
        }
    }

    private static void restartWith(Region region, String key, String value) {
        region.kill();
        region.cluster().broker(0).set(key, value);
        region.startAgain();
    }

    @Test
    void switchBackWaitsForAPurgedTopicWithASizeLimitAndTheDrillNoticesALostPrimaryAtOnce() {
        try (var east = Region.single("absence-east");
                var west = Region.single("absence-west")) {
            east.millrace("topic", "create", "orders", "-p", "1", "-c", "retention.bytes=1000000000")
                    .assertSucceeded();
            east.write("orders", List.of("a", "b"));
            west.follow(east);
            west.awaitCut();
            east.millrace("topic", "purge", "orders").assertSucceeded();
            west.millrace("standby", "promote").assertSucceeded();

            east.awaitStatus("This cluster has deleted the offsets 0 to 1");
            assertThat(east.millrace("standby", "promote", "--dry-run")
                            .assertFailed()
                            .out())
                    .contains("would lose records")
                    .doesNotContain("could not follow");
            west.kill();
            assertThat(east.millrace("standby", "promote", "--dry-run")
                            .assertFailed()
                            .out())
                    .contains("could not follow");
        }
    }

    @Test
    void groupThatBeginsWhileNoCutIsPossibleSkipsNothingAfterAFailover() {
        try (var primary = Region.single("absence-primary");
                var standby = Region.single("absence-standby");
                Admin there = primary.clients().admin();
                Admin here = standby.clients().admin()) {
            var orders = new TopicPartition("orders", 0);
            primary.write("orders", List.of("a"));
            done(there.alterConsumerGroupOffsets("early", Map.of(orders, new OffsetAndMetadata(1)))
                    .all());
            standby.follow(primary);
            standby.holdUpCuts(primary, "absence-primary", Map.of());

            done(there.alterConsumerGroupOffsets("late", Map.of(orders, new OffsetAndMetadata(1)))
                    .all());
            done(there.alterShareGroupOffsets("queue", Map.of(orders, 1L)).all());
            primary.write("orders", List.of("b"));
            Awaitility.await().atMost(Region.LIMIT).ignoreExceptions().untilAsserted(() -> {
                assertThat(standby.read("orders")).containsExactly("a", "b");
                assertThat(done(here.listGroups().all()))
                        .extracting(GroupListing::groupId)
                        .contains("late", "queue");
            });
            primary.kill();
            standby.millrace("standby", "promote", "--force").assertSucceeded();

            assertThat(done(here.listConsumerGroupOffsets("late").partitionsToOffsetAndMetadata()))
                    .extractingByKey(orders)
                    .extracting(OffsetAndMetadata::offset)
                    .isEqualTo(0L);
        }
    }

    /** Neither a longer time for tombstones nor a restart without the primary hides a stop or a delayed change. */
    private static void staysStopped(Region primary, Region standby) {
        primary.millrace("config", "set", "--topic", "shorter", "delete.retention.ms=1d")
                .assertSucceeded();
        Awaitility.await()
                .atMost(Region.LIMIT)
                .until(() -> standby.millrace("config", "get", "--topic", "shorter", "delete.retention.ms")
                        .out()
                        .contains("86400000"));
        standby.kill();
        standby.startAgain();
        standby.awaitStatus(": following", "shorter: Partition 0: The primary has compacted");

        primary.millrace("config", "set", "--topic", "harmless", "retention.ms=1h")
                .assertSucceeded();
        Awaitility.await()
                .atMost(Region.LIMIT)
                .until(() -> standby.status().toString().contains("retention.ms=3600000"));
        primary.kill();
        standby.kill();
        standby.startAgain();
        assertThat(standby.millrace("standby", "promote", "--force")
                        .assertSucceeded()
                        .err())
                .contains(
                        "shorter: Partition 0: The primary has compacted",
                        "retention.ms=3600000",
                        "transactions that were open");
    }

    @ParameterizedTest
    @ValueSource(strings = {"compact", "delete"})
    void compactedTopicStopsIfItHasMissedATombstone(String firstPolicy) {
        try (var primary = Region.single("absence-primary", Map.of("log.cleaner.backoff.ms", "200"));
                var standby = Region.single("absence-standby");
                Admin admin = primary.clients().admin();
                var producer = primary.clients().producer()) {
            done(admin.createTopics(List.of(new NewTopic("table", 1, (short) 1)
                            .configs(Map.of(
                                    "cleanup.policy",
                                    firstPolicy,
                                    "segment.ms",
                                    "100",
                                    "delete.retention.ms",
                                    "100",
                                    "min.cleanable.dirty.ratio",
                                    "0"))))
                    .all());
            assertThat(producer.send(new ProducerRecord<>("table", "deleted", "value")))
                    .succeedsWithin(Region.LIMIT);
            standby.follow(primary, "--exclude", "own");
            standby.awaitCut();
            primary.millrace("config", "set", "cleanup.policy=compact", "--topic", "table")
                    .assertSucceeded();
            Awaitility.await("the end of the first policy")
                    .atMost(Region.LIMIT)
                    .until(() -> !standby.millrace("config", "get", "cleanup.policy", "--topic", "table")
                            .assertSucceeded()
                            .out()
                            .contains("delete"));

            standby.kill();
            // The first responses after the restart have no gap.
            for (int key = 0; key < 12; key++) {
                var _ = producer.send(new ProducerRecord<>("table", "large" + key, "x".repeat(700_000)));
            }
            var _ = producer.send(new ProducerRecord<>("table", "deleted", null));
            Awaitility.await("the end of the tombstone").atMost(Region.LIMIT).untilAsserted(() -> {
                assertThat(producer.send(new ProducerRecord<>("table", "other", "value")))
                        .succeedsWithin(Region.LIMIT);
                assertThat(primary.clients().readAll("table", 1))
                        .extracting(ConsumerRecord::key)
                        .doesNotContain("deleted");
            });
            standby.startAgain();

            standby.awaitStatus("this copy may have keys that are deleted");
        }
    }
}
