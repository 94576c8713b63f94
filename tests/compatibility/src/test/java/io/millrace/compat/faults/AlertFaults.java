package io.millrace.compat.faults;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.ClusterMetadata;
import io.millrace.compat.FreePort;
import io.millrace.compat.MillraceWorker;
import io.millrace.compat.RawConnection;
import io.millrace.compat.ShiftedClock;
import io.millrace.compat.StartedBroker;
import io.millrace.compat.StartedCluster;
import io.millrace.compat.tls.Certificate;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The brokers of {@link AlertsIT}, and their faults: a cluster of three with an object store, and a single broker with two disks. Volumes in
 * memory keep the free space of this machine out of the results.
 */
final class AlertFaults implements AutoCloseable {
    /** Its only replica is on broker 2. Restore points leave it out, so its damage cannot be repaired. */
    static final TopicPartition UNREPLICATED = new TopicPartition("unreplicated", 0);

    private static final TopicPartition TIERED = new TopicPartition("tiered", 0);
    private static final String FIRST_SEGMENT = "00000000000000000000.log";
    private static final String POINT_INTERVAL = "remote.storage.restore.point.interval.ms";
    private static final String UPLOAD = ".*/\\d{20}-[^/]*\\.";
    private static final int MB = 1 << 20;

    private final Path volume;
    private final Path smallVolume;
    private final Path bucket;
    private final ShiftedClock singleClock;
    private final List<Integer> metricsPorts = List.of(FreePort.next(), FreePort.next(), FreePort.next());
    private final int singleMetricsPort = FreePort.next();
    private final StartedCluster cluster = StartedCluster.start("AlertsIT", 0, Map.of());
    private final StartedCluster single = StartedCluster.start("AlertsIT-single", 0, Map.of());

    /** @param smallVolume has 32 MB */
    AlertFaults(Path volume, Path smallVolume) throws IOException {
        this.singleClock = new ShiftedClock(volume.resolve("clock-offset"));
        this.volume = volume;
        this.smallVolume = smallVolume;
        this.bucket = volume.resolve("bucket");
    }

    StartedCluster startCluster() throws Exception {
        for (int id = 0; id < metricsPorts.size(); id++) {
            cluster.addBroker(
                    "AlertsIT",
                    Map.of(
                            "log.dirs",
                            data(id).toString(),
                            "metrics.listen",
                            metricsPorts.get(id).toString(),
                            "remote.storage.url",
                            "file://" + bucket,
                            POINT_INTERVAL,
                            "20000",
                            "remote.log.manager.task.interval.ms",
                            "500",
                            "log.retention.check.interval.ms",
                            "1000",
                            "offsets.topic.num.partitions",
                            "3",
                            "transaction.state.log.num.partitions",
                            "1",
                            "share.coordinator.state.topic.num.partitions",
                            "1",
                            "group.initial.rebalance.delay.ms",
                            "0"));
        }
        ClusterMetadata.awaitThreeVoters(cluster.clients());
        cluster.awaitMetadata();
        try (Admin admin = cluster.clients().admin()) {
            done(admin.createTopics(List.of(
                            new NewTopic(UNREPLICATED.topic(), Map.of(0, List.of(2)))
                                    .configs(Map.of("restore.point.enable", "false")),
                            new NewTopic("strict", Map.of(0, List.of(0, 1, 2)))
                                    .configs(Map.of("min.insync.replicas", "3", "max.message.bytes", "1000")),
                            new NewTopic(TIERED.topic(), Map.of(0, List.of(0)))
                                    .configs(Map.of(
                                            "remote.storage.enable",
                                            "true",
                                            "segment.bytes",
                                            "" + MB,
                                            "local.retention.bytes",
                                            "1"))))
                    .all());
        }
        cluster.awaitInSync("strict");
        write("strict", 2, 100);
        write(TIERED.topic(), 3, 600_000);
        return cluster;
    }

    Map<String, List<Integer>> scrapeJobs() {
        return Map.of("millrace", metricsPorts, "single", List.of(singleMetricsPort));
    }

    void commit(String group, long offset) {
        try (Admin admin = cluster.clients().admin()) {
            done(admin.alterConsumerGroupOffsets(group, Map.of(UNREPLICATED, new OffsetAndMetadata(offset)))
                    .all());
        }
    }

    /** Rejects the job of a new queue. Without its dead-letter topic, the job stays unfinished. */
    void rejectJob(String queue, boolean hasDeadLetterTopic) throws Exception {
        StartedBroker broker = cluster.broker(0);
        assertThat(broker.millrace("queue", "create", queue, "--topic", queue).exitCode())
                .isZero();
        if (!hasDeadLetterTopic) {
            try (Admin admin = cluster.clients().admin()) {
                done(admin.deleteTopics(List.of("dlq." + queue)).all());
            }
            cluster.awaitMetadata();
        }
        write(queue, 1, 10);
        assertThat(broker.millrace("consume", queue, "--share", queue, "--reject", "--count", "1")
                        .exitCode())
                .isZero();
    }

    /** Deletes the first job of a new queue, and accepts the second. */
    void purgeJob(String queue) throws Exception {
        StartedBroker broker = cluster.broker(0);
        assertThat(broker.millrace("topic", "create", queue, "-p", "1").exitCode())
                .isZero();
        assertThat(broker.millrace("queue", "create", queue, "--topic", queue).exitCode())
                .isZero();
        write(queue, 1, 10);
        assertThat(broker.millrace("topic", "purge", queue).exitCode()).isZero();
        write(queue, 1, 10);
        assertThat(broker.millrace("consume", queue, "--share", queue, "--count", "1")
                        .exitCode())
                .isZero();
    }

    void sendTooLargeRecord() {
        assertThatThrownBy(() -> write("strict", 1, 2_000)).hasCauseInstanceOf(RecordTooLargeException.class);
    }

    void addUnknownHistory() throws IOException {
        cluster.brokers().forEach(StartedBroker::expectFailuresUntilRestart);
        configure(POINT_INTERVAL, "1000");
        Path root = object(".*/roots/\\d+");
        Files.writeString(
                root.resolveSibling(root.getFileName().toString().replaceFirst("\\d{6}$", "999999")),
                "another cluster");
    }

    void flipBit() throws IOException {
        try (var file = new RandomAccessFile(firstSegment(1, "strict").toFile(), "rw")) {
            file.seek(100);
            file.write('x' ^ 1);
        }
        configure("log.verify.interval.ms", "2000");
    }

    void loseObject() throws IOException {
        await("eviction").atMost(AlertsIT.PATIENCE).until(() -> Files.notExists(firstSegment(0, TIERED.topic())));
        Files.delete(object(UPLOAD + "log"));
    }

    void readLostObject() throws IOException {
        var partition = new FetchRequestData.FetchPartition().setPartitionMaxBytes(MB);
        var request = new FetchRequestData()
                .setMaxWaitMs(100)
                .setTopics(List.of(new FetchRequestData.FetchTopic()
                        .setTopic(TIERED.topic())
                        .setPartitions(List.of(partition))));
        try (var connection = new RawConnection(cluster.broker(0).port())) {
            connection.send(ApiKeys.FETCH, (short) 12, request);
        }
    }

    /** Puts a file in the place of the partition's folder. */
    void blockUploads() throws Exception {
        Path folder = object(UPLOAD + "index").resolveSibling("");
        Files.move(folder, volume.resolve("moved"));
        Files.createFile(folder);
        write(TIERED.topic(), 2, 600_000);
    }

    void loseAllWorkers() throws IOException {
        Path connector = Files.writeString(volume.resolve("orphan.properties"), """
                name=orphan
                connector.class=MirrorHeartbeatConnector
                source.cluster.alias=a
                target.cluster.alias=b
                target.cluster.bootstrap.servers=%s
                heartbeats.topic.replication.factor=-1
                """.formatted(
                        cluster.broker(0).bootstrap()));
        try (var _ = new MillraceWorker(volume, cluster.broker(0))) {
            cluster.broker(0)
                    .millrace("connector", "create", connector.toString())
                    .assertSucceeded();
        }
    }

    void stopBroker() {
        cluster.broker(2).stop();
    }

    void restartWithLostRecordsAndUnknownLog() throws IOException {
        Path segment = firstSegment(2, UNREPLICATED.topic());
        Path unknown = Files.createDirectory(data(2).resolve("topics/forgotten-0"));
        Files.writeString(unknown.resolve("partition.metadata"), "version: 0\ntopic_id: " + Uuid.randomUuid() + "\n");
        Files.move(segment, unknown.resolve(FIRST_SEGMENT));
        restart(cluster.broker(2));
    }

    void restartBroker() {
        cluster.broker(1).kill();
        restart(cluster.broker(1));
    }

    void killMajority() {
        cluster.broker(1).kill();
        cluster.broker(2).kill();
    }

    /** The certificate is valid for three days. */
    void startSingleBrokerWithExpiringCertificate() throws Exception {
        single.addBroker(
                "AlertsIT-single",
                singleClock.host(),
                Map.of(
                        "log.dirs",
                        volume.resolve("single") + "," + smallVolume.resolve("data"),
                        "log.dir.reserve.bytes",
                        "" + 4 * MB,
                        "metrics.listen",
                        "" + singleMetricsPort,
                        "listener.security.protocol.map",
                        "PLAINTEXT:SSL",
                        "ssl.keystore.location",
                        Certificate.of(volume, "broker").pem().toString()));
    }

    void setClockOfSingleBrokerForward() throws IOException {
        singleClock.set("+7h");
    }

    void fillDiskExcept(int freeMegabytes) throws IOException {
        Files.write(
                smallVolume.resolve("filler" + freeMegabytes),
                new byte[(int) Files.getFileStore(smallVolume).getUsableSpace() - freeMegabytes * MB]);
    }

    void restartWithoutDisk() throws IOException {
        single.broker(0).stop();
        Files.move(smallVolume.resolve("data"), smallVolume.resolve("unmounted"));
        restart(single.broker(0));
    }

    void stopSingleBroker() {
        single.broker(0).stop();
    }

    private static void restart(StartedBroker broker) {
        long logStart = broker.logLength();
        broker.startAgain();
        broker.expectFailuresUntilRestart();
        broker.expectFailuresSince(logStart);
    }

    private Path data(int broker) {
        return volume.resolve("broker" + broker);
    }

    private Path firstSegment(int broker, String topic) {
        return data(broker).resolve("topics/" + topic + "-0/" + FIRST_SEGMENT);
    }

    /** Waits for the first object that matches. A listing fails if the brokers remove a file meanwhile. */
    private Path object(String regex) {
        return await(regex)
                .atMost(AlertsIT.PATIENCE)
                .ignoreException(UncheckedIOException.class)
                .until(
                        () -> {
                            try (Stream<Path> files = Files.walk(bucket)) {
                                return files.filter(file -> file.toString().matches(regex))
                                        .sorted()
                                        .findFirst();
                            }
                        },
                        Optional::isPresent)
                .orElseThrow();
    }

    private void write(String topic, int count, int bytes) throws Exception {
        try (var producer = cluster.clients().producer()) {
            for (int i = 0; i < count; i++) {
                producer.send(new ProducerRecord<>(topic, "x".repeat(bytes))).get();
            }
        }
    }

    private void configure(String key, String value) {
        try (Admin admin = cluster.clients().admin()) {
            done(admin.incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.BROKER, ""),
                            List.of(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET))))
                    .all());
        }
    }

    @Override
    public void close() {
        cluster.killIfAlive();
        single.killIfAlive();
    }
}
