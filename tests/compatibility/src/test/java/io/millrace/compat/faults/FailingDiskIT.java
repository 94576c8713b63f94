package io.millrace.compat.faults;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** A log directory on a disk whose reads or writes fail in the kernel. */
class FailingDiskIT {
    private static final Duration CHECKPOINT_INTERVAL = Duration.ofSeconds(5);

    private static final int PARTITIONS = 6;
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @Test
    void failedDiskTakesOnlyItsLogDirectoryOffline() throws Exception {
        MountedVolume.prerequisite();
        try (var good = MountedVolume.inMemory(300);
                var bad = MountedVolume.thin(256, 20)) {
            String goodData = good.path().resolve("data").toString();
            String badData = bad.path().resolve("data").toString();
            var broker = StartedBroker.start(
                    "FailingDiskIT",
                    Map.of("log.dirs", goodData + "," + badData, "group.initial.rebalance.delay.ms", "0"));
            try {
                var clients = new JavaClients(broker.bootstrap());
                var topic = clients.createTopic("both", PARTITIONS);
                try (var writer = new RecordWriter(clients, topic, PARTITIONS, 8_000, 100 * PARTITIONS);
                        var admin = clients.admin()) {
                    await("records in all partitions", () -> writer.acknowledged() > 50 * PARTITIONS);
                    Set<Integer> lost = partitionsIn(admin, badData, topic);
                    assertThat(lost).isNotEmpty().hasSizeLessThan(PARTITIONS);
                    writer.pauseAfter(Integer.MAX_VALUE);
                    await("the disk to fail", () -> describe(admin, badData).error() instanceof KafkaStorageException);
                    assertOtherPartitionsWork(clients, admin, topic, lost, writer);
                    writer.finish();
                    broker.kill();
                    bad.growDisk(400);
                    broker.startAgain();
                    writer.assertNothingLost();
                }
            } finally {
                broker.expectFailures(MountedVolume.DISK_ERRORS);
                broker.killIfAlive();
            }
        }
    }

    @Test
    void unreadableDataIsNeverReturnedAsRecords() throws IOException {
        MountedVolume.prerequisite();
        try (var good = MountedVolume.inMemory(100);
                var bad = MountedVolume.thin(256, 100)) {
            Path badData = bad.path().resolve("data");
            var broker = startWithoutPreallocation(good.path().resolve("data"), badData);
            try {
                var clients = new JavaClients(broker.bootstrap());
                var topic = clients.createTopic("read", 2);
                try (var writer = new RecordWriter(clients, topic, 2, 120_000, 3_001);
                        var admin = clients.admin()) {
                    await("records", () -> writer.acknowledged() > 3_000);
                    writer.finish();
                    int lost = partitionsIn(admin, badData.toString(), topic)
                            .iterator()
                            .next();
                    awaitLastCheckpoint(badData.resolve("checkpoint"));
                    bad.loseSecondHalfOf(badData.resolve("topics/" + topic + "-" + lost + "/00000000000000000000.log"));

                    List<String> read =
                            readUntilOffline(clients, admin, badData.toString(), new TopicPartition(topic, lost));
                    assertThat(read).as("read before the disk failed").hasSizeGreaterThan(100);
                    assertThat(writer.acknowledgedIn(lost)).startsWith(read.toArray(String[]::new));
                    assertThat(read).hasSizeLessThan(writer.acknowledged(lost));
                    assertThat(readAll(clients, new TopicPartition(topic, 1 - lost), writer.acknowledged(1 - lost)))
                            .containsExactlyElementsOf(writer.acknowledgedIn(1 - lost));
                }
            } finally {
                broker.expectFailures(MountedVolume.DISK_ERRORS);
                broker.killIfAlive();
            }
        }
    }

    /** The middle of a segment file is then the middle of its records. */
    private static StartedBroker startWithoutPreallocation(Path good, Path bad) {
        return StartedBroker.start(
                "FailingDiskIT", Map.of("log.dirs", good + "," + bad, "log.preallocate.busy.enable", "false"));
    }

    /** Waits until the checkpoints have ended. A write to the truncated disk could take the log directory offline before the first read. */
    private static void awaitLastCheckpoint(Path checkpoint) {
        Instant start = Instant.now();
        Awaitility.await("the last checkpoint").until(() -> {
            Instant quietSince = Instant.now().minus(CHECKPOINT_INTERVAL.plusSeconds(2));
            return start.isBefore(quietSince)
                    && modified(checkpoint).toInstant().isBefore(quietSince);
        });
    }

    private static FileTime modified(Path file) throws IOException {
        return Files.exists(file) ? Files.getLastModifiedTime(file) : FileTime.fromMillis(0);
    }

    /** The disk has lost the second half of the only batch. The broker can read the header, and sendfile fails later. */
    @Test
    void logDirectoryGoesOfflineWhenSendfileFails() throws Exception {
        MountedVolume.prerequisite();
        try (var good = MountedVolume.inMemory(100);
                var bad = MountedVolume.thin(256, 100)) {
            Path badData = bad.path().resolve("data");
            var broker = startWithoutPreallocation(good.path().resolve("data"), badData);
            try {
                var clients = new JavaClients(broker.bootstrap());
                var topic = clients.createTopic("sent", 2, Map.of("max.message.bytes", "9000000"));
                try (var producer = clients.producer(Map.of("max.request.size", 9_000_000));
                        var admin = clients.admin()) {
                    for (int partition = 0; partition < 2; partition++) {
                        producer.send(new ProducerRecord<>(topic, partition, null, "v".repeat(8_000_000)))
                                .get(30, TimeUnit.SECONDS);
                    }
                    int lost = partitionsIn(admin, badData.toString(), topic)
                            .iterator()
                            .next();
                    awaitLastCheckpoint(badData.resolve("checkpoint"));
                    bad.loseSecondHalfOf(badData.resolve("topics/" + topic + "-" + lost + "/00000000000000000000.log"));

                    assertThat(readUntilOffline(clients, admin, badData.toString(), new TopicPartition(topic, lost)))
                            .isEmpty();
                    assertThat(readAll(clients, new TopicPartition(topic, 1 - lost), 1))
                            .hasSize(1);
                    assertThat(broker.log()).contains(badData.toString());
                }
            } finally {
                broker.expectFailures(MountedVolume.DISK_ERRORS);
                broker.killIfAlive();
            }
        }
    }

    @Test
    void brokerStopsWithReasonWhenAllDisksHaveFailed() {
        MountedVolume.prerequisite();
        try (var bad = MountedVolume.thin(256, 20)) {
            var broker = StartedBroker.start(
                    "FailingDiskIT",
                    Map.of("log.dirs", bad.path().resolve("data").toString()));
            try {
                var clients = new JavaClients(broker.bootstrap());
                var topic = clients.createTopic("only", 1);
                try (var _ = new RecordWriter(clients, topic, 1, 2_000)) {
                    await("the broker to stop", () -> !broker.isAlive());
                }
                assertThat(broker.log()).contains("The broker has stopped: the data directory " + bad.path());
                assertThat(broker.exitCode()).isEqualTo(1);
            } finally {
                broker.expectFailures(MountedVolume.DISK_ERRORS);
                broker.killIfAlive();
            }
        }
    }

    private static List<String> readUntilOffline(
            JavaClients clients, Admin admin, String directory, TopicPartition partition) {
        List<String> read = new ArrayList<>();
        try (var consumer = clients.consumer()) {
            consumer.assign(List.of(partition));
            long deadline = System.nanoTime() + LIMIT.toNanos();
            while (!(describe(admin, directory).error() instanceof KafkaStorageException)) {
                assertThat(System.nanoTime()).as("time until the disk fails").isLessThan(deadline);
                consumer.poll(Duration.ofMillis(100)).forEach(record -> read.add(record.value()));
            }
        }
        return read;
    }

    private static List<String> readAll(JavaClients clients, TopicPartition partition, int count) {
        try (var consumer = clients.consumer()) {
            consumer.assign(List.of(partition));
            return JavaClients.poll(consumer, count).stream()
                    .map(ConsumerRecord::value)
                    .toList();
        }
    }

    private static void assertOtherPartitionsWork(
            JavaClients clients, Admin admin, String topic, Set<Integer> lost, RecordWriter writer) throws Exception {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            int index = partition;
            if (!lost.contains(partition)) {
                int before = writer.acknowledged(partition);
                await("partition " + partition + " to accept records", () -> writer.acknowledged(index) > before);
            }
        }
        Awaitility.await()
                .untilAsserted(() -> JavaClients.at(
                                done(admin.describeTopics(List.of(topic)).allTopicNames()), topic)
                        .partitions()
                        .forEach(each -> assertThat(each.leader() == null)
                                .as("partition %d has no leader", each.partition())
                                .isEqualTo(lost.contains(each.partition()))));
        var newTopic = clients.createTopic("created-afterwards", 4);
        try (var producer = clients.producer()) {
            for (int partition = 0; partition < 4; partition++) {
                assertThat(producer.send(new ProducerRecord<>(newTopic, partition, null, "v"))
                                .get(20, TimeUnit.SECONDS)
                                .offset())
                        .isZero();
            }
        }
        int offline = lost.iterator().next();
        try (var producer = clients.producer(
                Map.of("delivery.timeout.ms", 3_000, "request.timeout.ms", 2_000, "max.block.ms", 3_000))) {
            assertThat(producer.send(new ProducerRecord<>(topic, offline, null, "v")))
                    .as("an append to the failed disk")
                    .failsWithin(20, TimeUnit.SECONDS)
                    .withThrowableOfType(ExecutionException.class);
        }
    }

    private static Set<Integer> partitionsIn(Admin admin, String directory, String topic) {
        Set<Integer> found = new TreeSet<>();
        describe(admin, directory).replicaInfos().keySet().stream()
                .filter(partition -> partition.topic().equals(topic))
                .map(TopicPartition::partition)
                .forEach(found::add);
        return found;
    }

    private static LogDirDescription describe(Admin admin, String directory) {
        return JavaClients.at(
                JavaClients.at(done(admin.describeLogDirs(List.of(0)).allDescriptions()), 0), directory);
    }

    private static void await(String what, BooleanSupplier condition) {
        Awaitility.await(what).atMost(LIMIT).pollInterval(Duration.ofMillis(50)).until(condition::getAsBoolean);
    }
}
