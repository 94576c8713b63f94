package io.millrace.cli.migration;

import static io.millrace.cli.migration.BucketBrokers.POINT_INTERVAL;
import static io.millrace.cli.migration.BucketBrokers.TIERED;
import static io.millrace.cli.migration.BucketBrokers.awaitPoint;
import static io.millrace.cli.migration.BucketBrokers.localStart;
import static io.millrace.cli.migration.BucketBrokers.pointer;
import static io.millrace.cli.migration.BucketBrokers.produce;
import static io.millrace.cli.migration.BucketBrokers.records;
import static io.millrace.cli.migration.BucketBrokers.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.command.ExitCode;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.remote.log.ObjectNames;
import io.millrace.remote.log.RemoteSegment;
import io.millrace.remote.log.SegmentIndex;
import io.millrace.remote.restore.PointKeys;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when brokers notice lost objects, and which copies they use for a repair. */
@Timeout(300)
@Tag("system")
class LostObjectsTest {
    private final Path directory;
    private final BucketBrokers bucket;

    LostObjectsTest(@TempDir Path directory) {
        this.directory = directory;
        this.bucket = new BucketBrokers(directory);
    }

    @AfterEach
    void stop() {
        bucket.close();
    }

    /** Uploads the offsets 0 to 3, and returns the object with offset 1. */
    private Path fill(LocalCluster broker) throws Exception {
        broker.run("topic create events" + TIERED);
        produce(broker, "events", 0, 5);
        bucket.segment(broker, "events", 3);
        return bucket.file(bucket.segment(broker, "events", 1).dataKey());
    }

    private static void evict(LocalCluster broker, long expectedStart) {
        broker.run("config set --topic events local.retention.bytes=1");
        until(() -> localStart(broker, "events") == expectedStart);
    }

    private static void damage(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(new byte[] {'?'}), 200);
            channel.force(false);
        }
    }

    private Path localSegment(String topic, long offset) {
        return directory.resolve("a/topics/%s-0/%020d.log".formatted(topic, offset));
    }

    @ParameterizedTest
    @ValueSource(strings = {POINT_INTERVAL, "log.verify.interval.ms"})
    void uploadsMissingSegmentAgainWithoutBeingAsked(String interval) throws Exception {
        Path object = fill(bucket.start("a", interval, "100"));
        byte[] contents = Files.readAllBytes(object);
        for (int round = 0; round < 2; round++) {
            Files.delete(object);
            until(() -> Files.exists(object));
            assertThat(object).hasBinaryContent(contents);
        }
    }

    @Test
    void uploadsWholeLogAgainBeforeItIsEvicted() throws Exception {
        LocalCluster broker = bucket.start("a");
        fill(broker);
        bucket.store()
                .delete(List.copyOf(
                        bucket.objects(broker.image().clusterId() + "/topics/").keySet()));

        evict(broker, 4);

        assertThat(broker.read("events")).isEqualTo(records(5));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void repairsWrongBitBeforeEvictionUnlessDownloadsAreOff(boolean downloads) throws Exception {
        LocalCluster broker = bucket.start("a");
        if (!downloads) {
            broker.run("config set remote.storage.verify.downloads=false");
        }
        Path object = fill(broker);
        byte[] contents = Files.readAllBytes(object);
        damage(object);

        evict(broker, 4);

        assertThat(Arrays.equals(contents, Files.readAllBytes(object))).isEqualTo(downloads);
    }

    @Test
    void backgroundCheckRepairsWrongBit() throws Exception {
        Path object = fill(bucket.start("a", "log.verify.interval.ms", "100"));
        byte[] contents = Files.readAllBytes(object);

        damage(object);

        until(() -> Arrays.equals(contents, Files.readAllBytes(object)));
    }

    @Test
    void rebuildsIndexesOfEvictedSegmentsWithTheirTransactions() throws Exception {
        LocalCluster broker = bucket.start("a", "transaction.state.log.num.partitions", "1");
        broker.run("topic create events" + TIERED);
        try (var producer = broker.producer(Map.of("transactional.id", "writer"))) {
            producer.initTransactions();
            for (boolean commits : List.of(false, true, false)) {
                producer.beginTransaction();
                for (int i = 0; i < 2; i++) {
                    producer.send(new ProducerRecord<>("events", "key", "x".repeat(600)))
                            .get();
                }
                if (commits) {
                    producer.commitTransaction();
                } else {
                    producer.abortTransaction();
                }
            }
        }
        evict(broker, 7);

        Map<RemoteSegment, SegmentIndex> originals = new HashMap<>();
        for (long offset : List.of(0L, 1L, 3L, 6L)) {
            RemoteSegment segment = bucket.segment(broker, "events", offset);
            originals.put(segment, SegmentIndex.read(bucket.store(), segment));
            Files.write(bucket.file(segment.indexKey()), new byte[0]);
        }

        broker.run("cluster verify --no-download --topic events");

        for (var each : originals.entrySet()) {
            SegmentIndex original = each.getValue();
            SegmentIndex rebuilt = SegmentIndex.read(bucket.store(), each.getKey());
            assertThat(rebuilt.blocks()).isEqualTo(original.blocks());
            assertThat(rebuilt.abortedTransactions()).isEqualTo(original.abortedTransactions());
            assertThat(rebuilt.snapshot().epochs())
                    .isEqualTo(original.snapshot().epochs());
            assertThat(rebuilt.snapshot().producers().remaining())
                    .isEqualTo(original.snapshot().producers().remaining());
        }
        assertThat(broker.read("events")).hasSize(2);
    }

    @Test
    void keepsSegmentWhoseObjectCannotBeUploadedAgain() throws Exception {
        LocalCluster broker = bucket.start("a");
        Files.delete(fill(broker));
        damage(localSegment("events", 1));

        evict(broker, 1);

        assertThat(broker.run(ExitCode.FAILED, "doctor")).contains("events-0 at offsets 1 to 1 cannot be read");
        assertThat(localStart(broker, "events")).isEqualTo(1);
        broker.logs()
                .admin()
                .deleteRecords(Map.of(new TopicPartition("events", 0), RecordsToDelete.beforeOffset(2)))
                .all()
                .get();
        until(() -> pointer(broker, "events").startOffset() == 2);
        assertThat(broker.run("cluster verify")).contains("All records are intact");
    }

    @Test
    void remembersDamageThatOnlyADownloadFinds() throws Exception {
        LocalCluster broker = bucket.start("a");
        Path object = fill(broker);
        byte[] contents = Files.readAllBytes(object);
        evict(broker, 4);
        damage(object);

        assertThat(broker.run("cluster verify --no-download")).contains("all remote segments exist");
        assertThat(broker.run(ExitCode.FAILED, "cluster verify --json"))
                .contains("\"type\":\"lostObjects\",\"topic\":\"events\",\"partition\":0,\"firstOffset\":1,");
        broker.run(ExitCode.FAILED, "cluster verify --no-download");
        Files.write(object, contents);
        broker.run("cluster verify --no-download");
    }

    @Test
    void followerUploadsWhatItsLeaderHasEvicted() throws Exception {
        LocalCluster leader = bucket.start("a", "log.local.retention.bytes", "1");
        bucket.start("b", "join", leader.bootstrap());
        until(() -> leader.image().brokers().values().stream()
                        .filter(BrokerRegistration::active)
                        .count()
                == 2);
        var topic = new NewTopic("events", Map.of(0, List.of(0, 1)))
                .configs(Map.of("remote.storage.enable", "true", "internal.segment.bytes", "1024"));
        leader.logs().admin().createTopics(List.of(topic)).all().get();
        produce(leader, "events", 0, 5);
        until(() -> localStart(leader, "events") == 4);
        damage(bucket.file(bucket.segment(leader, "events", 1).dataKey()));

        assertThat(leader.run("cluster verify")).contains("All damaged records are repaired");
        assertThat(leader.read("events")).isEqualTo(records(5));
    }

    @Test
    void leavesManifestAloneThatALaterHistoryHasReplaced() throws Exception {
        LocalCluster broker = bucket.start("a");
        fill(broker);
        String manifest = pointer(broker, "events").manifest();
        Files.move(
                bucket.file(manifest),
                bucket.file(ObjectNames.before(ObjectNames.folderOf(manifest), 9) + "-999-0123456789abcdef.manifest"));

        assertThat(broker.run(ExitCode.FAILED, "cluster verify")).contains(manifest + " is missing");
    }

    @Test
    void restoresNoEmptyPointInsteadOfADamagedOne() throws Exception {
        LocalCluster source = bucket.start("a", POINT_INTERVAL, "100");
        awaitPoint(source);
        var keys = new PointKeys(source.image().clusterId());
        bucket.stop(source);
        bucket.store().put(keys.root(999_999), new byte[1]);

        LocalCluster target = bucket.start("b");

        assertThat(target.run(ExitCode.FAILED, "restore " + bucket.url())).contains("Nothing was changed");
    }

    @Test
    void namesLostObjectsThatOnlyRestorePointsNeed() throws Exception {
        LocalCluster broker = bucket.start("a", POINT_INTERVAL, "100");
        Path segment = fill(broker);
        Path manifest = bucket.file(pointer(broker, "events").manifest());
        awaitPoint(broker);
        bucket.stop(broker);
        LocalCluster later = bucket.start("a");
        later.logs()
                .admin()
                .deleteRecords(Map.of(new TopicPartition("events", 0), RecordsToDelete.beforeOffset(2)))
                .all()
                .get();
        produce(later, "events", 5, 6);
        bucket.segment(later, "events", 4);
        until(() -> pointer(later, "events").startOffset() == 2);

        String list = "restore " + bucket.url() + " --list --point "
                + later.image().remote().restorePoints().latest().orElseThrow().number();
        assertThat(later.run(list)).contains(" complete");
        for (Path object : List.of(manifest, segment)) {
            Path aside = Files.move(object, directory.resolve("aside"));
            assertThat(later.run(ExitCode.FAILED, "cluster verify --no-download"))
                    .contains("cannot be restored completely", object.getFileName() + " is missing");
            assertThat(later.run(list)).contains("incomplete", object.getFileName() + " is missing");
            assertThat(later.run(list + " --json"))
                    .contains("\"complete\":false,\"damaged\":false", object.getFileName() + " is missing");
            Files.move(aside, object);
        }
        damage(segment);
        later.run("cluster verify --no-download");
        assertThat(later.run(ExitCode.FAILED, "cluster verify")).contains(segment.getFileName() + " is damaged");
        later.run(ExitCode.FAILED, "cluster verify --no-download");
    }

    @Test
    void repairsLostFilesOfCompactedLogsFromRestorePoint() throws Exception {
        LocalCluster broker = bucket.start(
                "a",
                POINT_INTERVAL,
                "100",
                "log.cleaner.backoff.ms",
                "50",
                "transaction.state.log.num.partitions",
                "1");
        List<String> topics = List.of("before", "after");
        for (String topic : topics) {
            broker.run("topic create " + topic + " -c cleanup.policy=compact -c internal.segment.bytes=1024"
                    + " -c min.cleanable.dirty.ratio=0 -c min.compaction.lag.ms=86400000");
            try (var producer = broker.producer(Map.of("transactional.id", topic))) {
                producer.initTransactions();
                producer.beginTransaction();
                producer.send(new ProducerRecord<>(topic, "aborted", "aborted")).get();
                producer.abortTransaction();
            }
            until(() -> broker.logs().endOffset(new TopicPartition(topic, 0)) == 2);
            produce(broker, topic, 0, 2);
            produce(broker, topic, 1, 5);
        }
        // One log is compacted before its point, and one after it.
        List<String> expected = compact(broker, "before");
        topics.forEach(topic -> broker.run("config set --topic " + topic + " restore.point.enable=true"));
        awaitPoint(broker);
        compact(broker, "after");
        bucket.stop(broker);
        Utils.delete(directory.resolve("a/topics/before-0").toFile());
        Files.delete(localSegment("after", 0));

        LocalCluster restarted = bucket.start("a");

        for (String topic : topics) {
            until(() -> restarted.read(topic).containsAll(expected));
            assertThat(restarted.read(topic)).doesNotContain("0:aborted");
        }
    }

    private static List<String> compact(LocalCluster broker, String topic) {
        broker.run("config set --topic " + topic + " min.compaction.lag.ms=0");
        until(() -> broker.read(topic).size() == 5);
        return broker.read(topic);
    }

    @Test
    void repairsLocalRecordsFromRestorePoint() throws Exception {
        LocalCluster broker = bucket.start("a", POINT_INTERVAL, "100");
        broker.run("topic create events -c remote.storage.enable=true");
        broker.run("topic create state -c cleanup.policy=compact -c restore.point.enable=true");
        List<String> topics = List.of("events", "state");
        for (String topic : topics) {
            produce(broker, topic, 0, 3);
        }
        awaitPoint(broker);
        bucket.stop(broker);
        // The restarted broker takes no restore point, so only `cluster verify` can find the damage.
        LocalCluster restarted = bucket.start("a");
        for (String topic : topics) {
            assertThat(restarted.read(topic)).isEqualTo(records(3));
            damage(localSegment(topic, 0));
            assertThat(restarted.run("cluster verify --topic " + topic)).contains("All damaged records are repaired");
            assertThat(restarted.read(topic)).isEqualTo(records(3));
        }
    }
}
