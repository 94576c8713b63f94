package io.millrace.compat.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.JavaClients;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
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
                            new NewTopic(TIERED, 1, (short) 1)
                                    .configs(Map.of(
                                            "remote.storage.enable",
                                            "true",
                                            "segment.bytes",
                                            "1048576",
                                            "local.retention.bytes",
                                            "1"))))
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

    @Test
    void queueGoesOnAfterAFailoverWithItsDeadLetters(@TempDir Path first, @TempDir Path second) {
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

            standby.follow(primary);
            standby.awaitCut();
            primary.kill();
            standby.millrace("standby", "promote", "--force").assertSucceeded();

            assertThat(take(standby, "--count", "1")).containsExactly("0xx");
            standby.millrace("queue", "redrive", "workers").assertSucceeded();
            assertThat(take(standby, "--count", "1")).containsExactly("0x");
        }
    }

    private static List<String> take(Region region, String... options) {
        return region.millrace(Stream.concat(Stream.of("consume", "jobs", "--share", "workers"), Stream.of(options))
                        .toArray(String[]::new))
                .assertSucceeded()
                .lines();
    }
}
