package io.millrace.compat.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.JavaClients;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Compacted and tiered topics and queues arrive whole, and work after a promotion. */
@DisabledIf("io.millrace.compat.BrokerUnderTest#isApacheKafka")
class StandbyContentsIT {
    private static final String COMPACTED = "compacted";
    private static final String TIERED = "tiered";
    private static final String FIRST_SEGMENT = "data/topics/tiered-0/00000000000000000000.log";

    private static Region withBucket(String name, Path bucket) {
        return Region.single(
                name,
                Map.of(
                        "remote.storage.url", "file://" + bucket,
                        "remote.log.manager.task.interval.ms", "500",
                        "log.retention.check.interval.ms", "500",
                        "log.cleaner.backoff.ms", "500",
                        "share.coordinator.state.topic.num.partitions", "1"));
    }

    private static void write(Region region, String topic, int count, int bytes) {
        try (var producer = region.clients().producer()) {
            for (int i = 0; i < count; i++) {
                assertThat(producer.send(new ProducerRecord<>(topic, "key" + i % 3, i + "x".repeat(bytes))))
                        .succeedsWithin(Region.LIMIT);
            }
        }
    }

    private static List<String> records(Region region, String topic) {
        return region.clients().readAll(topic, 1).stream()
                .map(record -> record.offset() + " " + record.timestamp() + " " + record.key() + " "
                        + record.value().hashCode())
                .toList();
    }

    private static void awaitEviction(Region region) {
        Awaitility.await("eviction")
                .atMost(Region.LIMIT)
                .until(() -> Files.notExists(region.cluster().broker(0).home().resolve(FIRST_SEGMENT)));
    }

    @Test
    void copiesLogsWithGapsAndFromTheBucket(@TempDir Path first, @TempDir Path second) {
        try (var primary = withBucket("contents-primary", first);
                var standby = withBucket("contents-standby", second);
                Admin admin = primary.clients().admin()) {
            JavaClients.done(admin.createTopics(List.of(
                            new NewTopic(COMPACTED, 1, (short) 1)
                                    .configs(Map.of("cleanup.policy", "compact", "segment.bytes", "1048576")),
                            tieredTopic()))
                    .all());
            write(primary, COMPACTED, 25, 200_000);
            write(primary, TIERED, 25, 200_000);
            Awaitility.await("compaction")
                    .atMost(Region.LIMIT)
                    .until(() -> records(primary, COMPACTED).size() < 15);
            awaitEviction(primary);

            standby.follow(primary);
            standby.awaitCut();
            awaitEviction(standby);
            standby.millrace("standby", "promote").assertSucceeded();
            write(standby, COMPACTED, 1, 1);
            write(standby, TIERED, 1, 1);
            primary.awaitCut();

            assertThat(records(standby, TIERED)).hasSize(26).isEqualTo(records(primary, TIERED));
            // Each cluster compacts by itself.
            List<String> latest = records(primary, COMPACTED).reversed().subList(0, 3);
            assertThat(records(standby, COMPACTED).reversed())
                    .hasSizeLessThan(16)
                    .startsWith(latest.toArray(String[]::new));
        }
    }

    private static NewTopic tieredTopic() {
        return new NewTopic(TIERED, 1, (short) 1)
                .configs(Map.of(
                        "remote.storage.enable", "true", "segment.bytes", "1048576", "local.retention.bytes", "1"));
    }

    @Test
    void uploadsWaitForTheCut(@TempDir Path first, @TempDir Path second) {
        try (var primary = withBucket("contents-primary", first);
                var standby = withBucket("contents-standby", second);
                Admin admin = primary.clients().admin()) {
            JavaClients.done(admin.createTopics(List.of(tieredTopic())).all());
            standby.follow(primary);
            standby.holdUpCuts(primary, "contents-primary", Map.of("remote.storage.url", "file://" + first));
            try (var producer = primary.clients().producer(Map.of("transactional.id", "writer"))) {
                producer.initTransactions();
                producer.beginTransaction();
                var _ = producer.send(new ProducerRecord<>(TIERED, "key", "in a transaction"));
                producer.commitTransaction();
            }

            write(primary, TIERED, 25, 200_000);
            awaitEviction(primary);
            Awaitility.await()
                    .atMost(Region.LIMIT)
                    .until(() -> standby.read(TIERED).size() == 26);
            // The limits are raised every five seconds, each time to the offsets of the time before.
            Awaitility.await("no upload")
                    .during(Duration.ofSeconds(15))
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> Files.exists(standby.cluster().broker(0).home().resolve(FIRST_SEGMENT)));

            primary.cluster().broker(2).startAgain();
            awaitEviction(standby);
        }
    }

    @Test
    void tieredCopyOfACompactedTopicStaysStoppedAfterARestartWithoutThePrimary(
            @TempDir Path first, @TempDir Path second) {
        try (var primary = withBucket("contents-primary", first);
                var standby = withBucket("contents-standby", second);
                Admin admin = primary.clients().admin()) {
            JavaClients.done(admin.createTopics(List.of(tieredTopic())).all());
            write(primary, TIERED, 1, 1);
            primary.write("purged", List.of("a"));
            standby.follow(primary);
            standby.awaitCut();

            primary.millrace("topic", "purge", "purged").assertSucceeded();
            Awaitility.await()
                    .atMost(Region.LIMIT)
                    .until(() -> standby.status().toString().contains("its first 1 offsets"));
            primary.millrace(
                            "config",
                            "set",
                            "--topic",
                            TIERED,
                            "remote.storage.enable=false",
                            "remote.log.delete.on.disable=true")
                    .assertSucceeded();
            primary.millrace("config", "set", "--topic", TIERED, "cleanup.policy=compact")
                    .assertSucceeded();
            standby.awaitStatus(
                    "tiered: The primary compacts it", "purged: The primary has deleted its first 1 offsets");
            primary.write("later", List.of("copied"));
            Awaitility.await()
                    .atMost(Region.LIMIT)
                    .ignoreExceptions()
                    .until(() -> standby.read("later").equals(List.of("copied")));
            primary.kill();
            standby.kill();
            standby.startAgain();

            standby.awaitStatus("tiered: The primary compacts it");
            assertThat(standby.millrace("standby", "promote", "--force")
                            .assertSucceeded()
                            .describe())
                    .contains("The primary compacts it", "purged: The primary has deleted its first offsets");
            assertThat(standby.read(TIERED)).hasSize(1);
        }
    }

    @Test
    void queueOfAChosenTopicGoesOnAfterAFailoverWithItsDeadLetters(@TempDir Path first, @TempDir Path second) {
        try (var primary = withBucket("contents-primary", first);
                var standby = withBucket("contents-standby", second)) {
            primary.millrace("topic", "create", "jobs", "--partitions", "1").assertSucceeded();
            primary.millrace("queue", "create", "workers", "--topic", "jobs").assertSucceeded();
            write(primary, "jobs", 1, 0);
            assertThat(take(primary, "--count", "1")).containsExactly("0");
            write(primary, "jobs", 1, 1);
            assertThat(take(primary, "--count", "1", "--reject")).containsExactly("0x");
            Awaitility.await("the dead letter")
                    .atMost(Region.LIMIT)
                    .until(() -> !records(primary, "dlq.workers").isEmpty());
            write(primary, "jobs", 1, 2);

            standby.follow(primary, "--topic", "jobs");
            standby.awaitCut();
            primary.kill();
            standby.millrace("standby", "promote", "--force").assertSucceeded();

            assertThat(take(standby, "--count", "1")).containsExactly("0xx");
            standby.millrace("queue", "redrive", "workers", "--copied-since", "beginning")
                    .assertSucceeded();
            assertThat(take(standby, "--count", "1")).containsExactly("0x");
        }
    }

    @Test
    void letterThatWasRedrivenAfterASwitchDoesNotReturnAfterTheWayBack(@TempDir Path first, @TempDir Path second) {
        try (var east = withBucket("contents-primary", first);
                var west = withBucket("contents-standby", second)) {
            east.millrace("topic", "create", "jobs", "--partitions", "1").assertSucceeded();
            east.millrace("queue", "create", "workers", "--topic", "jobs").assertSucceeded();
            reject(east, "early", 1);
            west.follow(east);
            west.awaitCut();
            west.millrace("standby", "promote").assertSucceeded();
            west.millrace("queue", "redrive", "workers", "--copied-since", "beginning")
                    .assertSucceeded();
            assertThat(take(west, "--count", "1")).containsExactly("early");
            east.awaitCut();
            east.millrace("standby", "promote").assertSucceeded();
            reject(east, "late", 2);

            assertThat(east.millrace("queue", "redrive", "workers").err()).contains("--copied-since TIME");

            east.millrace("queue", "redrive", "workers", "--copied-since", "end")
                    .assertSucceeded();
            assertThat(take(east, "--count", "1")).containsExactly("late");
        }
    }

    private static void reject(Region region, String job, int letters) {
        region.write("jobs", List.of(job));
        assertThat(take(region, "--count", "1", "--reject")).containsExactly(job);
        Awaitility.await("the dead letter")
                .atMost(Region.LIMIT)
                .until(() -> records(region, "dlq.workers").size() == letters);
    }

    @Test
    void switchRepeatsNoFinishedJobAndKeepsNoDeletedGroup(@TempDir Path first, @TempDir Path second) {
        try (var primary = withBucket("contents-primary", first);
                var standby = withBucket("contents-standby", second);
                Admin source = primary.clients().admin();
                Admin target = standby.clients().admin()) {
            primary.millrace("topic", "create", "jobs", "--partitions", "1").assertSucceeded();
            primary.millrace("queue", "create", "workers", "--topic", "jobs").assertSucceeded();
            primary.write("jobs", List.of("waits", "done", "done too"));
            finishAllButTheFirst(primary);
            JavaClients.done(source.alterConsumerGroupOffsets(
                            "readers", Map.of(new TopicPartition("jobs", 0), new OffsetAndMetadata(2)))
                    .all());
            standby.follow(primary);
            standby.awaitCut();
            JavaClients.done(source.deleteConsumerGroups(List.of("readers")).all());
            var jobs = new TopicPartition("jobs", 0);
            JavaClients.done(source.alterConsumerGroupOffsets("tried", Map.of(jobs, new OffsetAndMetadata(1)))
                    .all());
            standby.awaitCut();
            assertThat(JavaClients.done(target.listGroups().all()))
                    .extracting(GroupListing::groupId)
                    .doesNotContain("readers");
            assertThat(target.alterConsumerGroupOffsets("tried", Map.of(jobs, new OffsetAndMetadata(3)))
                            .all())
                    .failsWithin(Region.LIMIT)
                    .withThrowableThat()
                    .withCauseInstanceOf(PolicyViolationException.class);

            standby.millrace("standby", "promote").assertSucceeded();

            standby.write("jobs", List.of("new"));
            assertThat(take(standby, "--count", "2")).containsExactlyInAnyOrder("waits", "new");
            assertThat(JavaClients.done(
                            target.listConsumerGroupOffsets("readers").partitionsToOffsetAndMetadata()))
                    .isEmpty();
            assertThat(JavaClients.done(target.listConsumerGroupOffsets("tried").partitionsToOffsetAndMetadata()))
                    .containsExactly(Map.entry(jobs, new OffsetAndMetadata(1)));
        }
    }

    @Test
    void queueSkipsNoJobWhoseOffsetTheOldPrimaryHadFinished(@TempDir Path first, @TempDir Path second) {
        try (var east = withBucket("contents-primary", first);
                var west = withBucket("contents-standby", second)) {
            east.millrace("topic", "create", "jobs", "--partitions", "1").assertSucceeded();
            east.millrace("queue", "create", "workers", "--topic", "jobs").assertSucceeded();
            west.follow(east);
            west.awaitCut();
            west.kill();
            east.write("jobs", List.of("lost", "lost and done", "lost and done too"));
            finishAllButTheFirst(east);
            east.kill();
            west.startAgain();
            west.millrace("standby", "promote", "--force").assertSucceeded();
            east.startAgain();
            east.follow(west, "--rewind");
            east.awaitCut();

            east.millrace("standby", "promote").assertSucceeded();

            east.write("jobs", List.of("a", "b", "c", "d"));
            assertThat(take(east, "--count", "3")).containsExactly("a", "b", "c");
        }
    }

    private static void finishAllButTheFirst(Region region) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                region.cluster().bootstrap(),
                "group.id",
                "workers",
                "share.acknowledgement.mode",
                "explicit");
        try (var worker = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            worker.subscribe(List.of("jobs"));
            Awaitility.await().atMost(Region.LIMIT).pollInSameThread().until(() -> {
                boolean hasLast = false;
                for (ConsumerRecord<String, String> job : worker.poll(Duration.ofSeconds(1))) {
                    worker.acknowledge(job, job.offset() == 0 ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);
                    hasLast |= job.offset() == 2;
                }
                return hasLast;
            });
            assertThat(worker.commitSync().values()).allMatch(Optional::isEmpty);
        }
    }

    private static List<String> take(Region region, String... options) {
        return region.millrace(Stream.concat(Stream.of("consume", "jobs", "--share", "workers"), Stream.of(options))
                        .toArray(String[]::new))
                .assertSucceeded()
                .lines();
    }
}
