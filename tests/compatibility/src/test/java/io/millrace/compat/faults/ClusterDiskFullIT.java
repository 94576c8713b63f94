package io.millrace.compat.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.millrace.compat.ClusterMetadata;
import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** The disks of three brokers become full, and later have space again. */
class ClusterDiskFullIT {
    private static final String TOPIC = "orders";
    private static final String WIDE = "wide";
    private static final int WIDE_PARTITIONS = 50;
    private static final int MB = 1 << 20;

    /** More megabytes than the volume has left. */
    private static final int RECORDS = 20;

    @Test
    void otherBrokersTakeOverAndTheReserveStaysFree() throws Exception {
        MountedVolume.prerequisite();
        try (var volume = MountedVolume.inMemory(64);
                var cluster = StartedCluster.start("full", 2, Map.of("replica.lag.time.max.ms", "600000"));
                var admin = cluster.clients().admin()) {
            cluster.addBroker(
                    "full",
                    Map.of(
                            "log.dirs",
                            volume.path().resolve("data").toString(),
                            "log.dir.reserve.bytes",
                            "" + 16 * MB));
            ClusterMetadata.awaitThreeVoters(cluster.clients());
            JavaClients.done(admin.createTopics(List.of(new NewTopic(TOPIC, Map.of(0, List.of(2, 0, 1)))))
                    .all());
            cluster.awaitInSync(TOPIC);

            Path filler = Files.write(volume.path().resolve("filler"), new byte[50 * MB]);
            Awaitility.await("another leader")
                    .atMost(Duration.ofMinutes(2))
                    .until(() -> partition(admin).leader().id() != 2);
            cluster.awaitMetadata();
            try (var producer = cluster.clients().producer()) {
                for (int i = 0; i < RECORDS; i++) {
                    producer.send(new ProducerRecord<>(TOPIC, "x".repeat(900_000)))
                            .get();
                }
            }
            cluster.awaitMetadata();
            assertThat(partition(admin).isr()).extracting(Node::id).containsOnly(0, 1);
            assertThat(volume.usableBytes()).isGreaterThan(8 * MB);

            Files.delete(filler);
            cluster.awaitInSync(TOPIC);
            assertThat(cluster.clients().readAll(TOPIC, 1)).hasSize(RECORDS);
        }
    }

    @Test
    void offsetCommitsLeaveSpaceForTheMetadataSoThatATopicCanBeDeleted() throws Exception {
        MountedVolume.prerequisite();
        try (var first = MountedVolume.inMemory(64);
                var second = MountedVolume.inMemory(64);
                var third = MountedVolume.inMemory(64);
                var cluster = StartedCluster.start("all-full", 0, Map.of())) {
            List<MountedVolume> volumes = List.of(first, second, third);
            for (MountedVolume volume : volumes) {
                cluster.addBroker(
                        "all-full",
                        Map.of(
                                "log.dirs",
                                volume.path().resolve("data").toString(),
                                "log.dir.reserve.bytes",
                                "" + 16 * MB,
                                "offsets.topic.num.partitions",
                                "1"));
            }
            cluster.brokers().forEach(broker -> broker.expectFailures(MountedVolume.DISK_ERRORS));
            ClusterMetadata.awaitThreeVoters(cluster.clients());
            try (var admin = cluster.clients().admin()) {
                JavaClients.done(admin.createTopics(List.of(
                                new NewTopic(TOPIC, 1, (short) 3), new NewTopic(WIDE, WIDE_PARTITIONS, (short) 1)))
                        .all());
                cluster.awaitInSync(TOPIC);
                awaitCommit(admin);
                try (var producer = cluster.clients().producer(Map.of("retries", 0))) {
                    repeatUntilRejected(() -> producer.send(new ProducerRecord<>(TOPIC, "x".repeat(900_000)))
                            .get());
                }
                repeatUntilRejected(() -> commit(admin));
                assertThat(volumes).allMatch(volume -> volume.usableBytes() > 4 * MB);

                assertThat(JavaClients.done(
                                admin.listConsumerGroupOffsets("group").partitionsToOffsetAndMetadata()))
                        .hasSize(WIDE_PARTITIONS);
                assertThat(cluster.brokers())
                        .anyMatch(
                                broker -> broker.log().contains("The log has rejected an append: KAFKA_STORAGE_ERROR"));

                cluster.broker(0).millrace("topic", "delete", TOPIC, "--now").assertSucceeded();

                awaitCommit(admin);
            }
        }
    }

    @Test
    void offsetCommitsDoNotWaitForAFollowerWhoseReserveIsUsedUp() throws Exception {
        MountedVolume.prerequisite();
        var settings = Map.of("replica.lag.time.max.ms", "600000", "offsets.topic.num.partitions", "1");
        try (var volume = MountedVolume.inMemory(64);
                var cluster = StartedCluster.start("full-follower", 2, settings);
                var admin = cluster.clients().admin()) {
            Map<String, String> small = new HashMap<>(settings);
            small.put("log.dirs", volume.path().resolve("data").toString());
            small.put("log.dir.reserve.bytes", "" + 16 * MB);
            cluster.addBroker("full-follower", small);
            cluster.broker(2).expectFailures(MountedVolume.DISK_ERRORS);
            ClusterMetadata.awaitThreeVoters(cluster.clients());
            JavaClients.done(admin.createTopics(List.of(new NewTopic(WIDE, WIDE_PARTITIONS, (short) 1)))
                    .all());
            awaitCommit(admin);
            cluster.awaitInSync("__consumer_offsets");

            Files.write(volume.path().resolve("filler"), new byte[(int) volume.usableBytes() - 4 * MB]);
            Awaitility.await()
                    .atMost(Duration.ofMinutes(2))
                    .until(() -> cluster.broker(2).log().contains("only for the metadata"));

            awaitCommit(admin);
        }
    }

    /** Each change of the in-sync replicas would use up more of the space that is kept for the metadata. */
    @Test
    void twoFullFollowersStayOutOfSyncUntilTheyHaveSpace() throws Exception {
        MountedVolume.prerequisite();
        try (var volume = MountedVolume.inMemory(96);
                var cluster = StartedCluster.start("full-followers", 1, Map.of("replica.lag.time.max.ms", "3000"));
                var admin = cluster.clients().admin()) {
            for (String directory : List.of("one", "two")) {
                cluster.addBroker(
                        "full-followers",
                        Map.of(
                                "log.dirs",
                                volume.path().resolve(directory).toString(),
                                "log.dir.reserve.bytes",
                                "" + 32 * MB));
            }
            cluster.brokers().forEach(broker -> broker.expectFailures(MountedVolume.DISK_ERRORS));
            ClusterMetadata.awaitThreeVoters(cluster.clients());
            JavaClients.done(admin.createTopics(List.of(new NewTopic(TOPIC, Map.of(0, List.of(0, 1, 2)))))
                    .all());
            cluster.awaitInSync(TOPIC);

            Path filler = Files.write(volume.path().resolve("filler"), new byte[(int) volume.usableBytes() - 24 * MB]);
            try (var producer = cluster.clients().producer(Map.of("acks", "1", "enable.idempotence", false))) {
                Awaitility.await("no follower in sync")
                        .atMost(Duration.ofMinutes(2))
                        .until(() -> {
                            producer.send(new ProducerRecord<>(TOPIC, "x")).get();
                            return partition(admin).isr().size() == 1;
                        });
            }
            cluster.awaitMetadata();
            long changes = metadataEnd(admin);
            Awaitility.await("no further changes")
                    .during(Duration.ofSeconds(5))
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> metadataEnd(admin) <= changes + 1);

            Files.delete(filler);
            cluster.awaitInSync(TOPIC);
        }
    }

    private static long metadataEnd(Admin admin) {
        return JavaClients.done(admin.describeMetadataQuorum().quorumInfo()).highWatermark();
    }

    @Test
    void shorterRetentionFreesAFullVolumeBeforeTheNextCheck() throws Exception {
        MountedVolume.prerequisite();
        try (var volume = MountedVolume.inMemory(64);
                var cluster = StartedCluster.start(
                        "full-retention",
                        1,
                        Map.of(
                                "log.dirs",
                                volume.path().resolve("data").toString(),
                                "log.dir.reserve.bytes",
                                "" + 16 * MB,
                                "log.retention.check.interval.ms",
                                "3600000"));
                var producer = cluster.clients().producer(Map.of("retries", 0))) {
            cluster.broker(0).expectFailures(MountedVolume.DISK_ERRORS);
            Callable<?> write = () -> producer.send(new ProducerRecord<>(TOPIC, "x".repeat(900_000)))
                    .get();
            repeatUntilRejected(write);

            cluster.broker(0)
                    .millrace("config", "set", "--topic", TOPIC, "retention.ms=1")
                    .assertSucceeded();

            Awaitility.await().atMost(Duration.ofMinutes(2)).until(() -> volume.usableBytes() > 32 * MB);
        }
    }

    /** Ends at the latest when the volumes must be full. */
    private static void repeatUntilRejected(Callable<?> write) {
        assertThatExceptionOfType(ExecutionException.class).isThrownBy(() -> {
            for (int i = 0; i < 1_000; i++) {
                write.call();
            }
        });
    }

    private static void awaitCommit(Admin admin) {
        Awaitility.await("a commit")
                .atMost(Duration.ofMinutes(2))
                .ignoreException(ExecutionException.class)
                .until(() -> commit(admin));
    }

    /** Writes 200 KB. */
    private static boolean commit(Admin admin) throws ExecutionException, InterruptedException {
        Map<TopicPartition, OffsetAndMetadata> offsets = IntStream.range(0, WIDE_PARTITIONS)
                .boxed()
                .collect(Collectors.toMap(
                        index -> new TopicPartition(WIDE, index), _ -> new OffsetAndMetadata(0, "x".repeat(4_000))));
        admin.alterConsumerGroupOffsets("group", offsets, new AlterConsumerGroupOffsetsOptions().timeoutMs(15_000))
                .all()
                .get();
        return true;
    }

    private static TopicPartitionInfo partition(Admin admin) {
        return JavaClients.at(
                        JavaClients.done(admin.describeTopics(List.of(TOPIC)).allTopicNames()), TOPIC)
                .partitions()
                .getFirst();
    }
}
