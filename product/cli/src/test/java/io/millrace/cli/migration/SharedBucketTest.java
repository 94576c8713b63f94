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
import static org.awaitility.Awaitility.await;

import io.millrace.cli.command.ExitCode;
import io.millrace.remote.restore.PointStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs a cluster beside a copy of it, in one object store. */
@Timeout(300)
class SharedBucketTest {
    private static final String COPIED = "copied or moved data directory";

    private final Path directory;
    private final BucketBrokers bucket;
    private LocalCluster original;
    private Path segment;

    SharedBucketTest(@TempDir Path directory) {
        this.directory = directory;
        this.bucket = new BucketBrokers(directory);
    }

    private LocalCluster start(String name, String pointIntervalMs) throws IOException {
        return bucket.start(
                name,
                POINT_INTERVAL,
                pointIntervalMs,
                "remote.storage.delete.delay.ms",
                "0",
                "remote.storage.restore.point.retention.ms",
                "0",
                "log.retention.check.interval.ms",
                "50");
    }

    @BeforeEach
    void fill() throws Exception {
        original = start("original", "100");
        original.run("topic create events -c local.retention.bytes=1" + TIERED);
        produce(original, "events", 0, 4);
        segment = bucket.file(bucket.segment(original, "events", 0).dataKey());
        until(() -> localStart(original, "events") > 0);
        awaitPoint(original);
    }

    @AfterEach
    void stop() {
        bucket.close();
    }

    private static void deleteRecords(LocalCluster cluster) throws Exception {
        cluster.logs()
                .admin()
                .deleteRecords(Map.of(new TopicPartition("events", 0), RecordsToDelete.beforeOffset(2)))
                .all()
                .get();
    }

    private void cloneDisks() throws IOException {
        bucket.stop(original);
        Path from = directory.resolve("original");
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(
                        file,
                        directory.resolve("clone").resolve(from.relativize(file)),
                        StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }

    private static String awaitDoctor(LocalCluster cluster, String text) {
        return await().atMost(Duration.ofMinutes(1))
                .ignoreExceptionsInstanceOf(AssertionError.class)
                .until(() -> cluster.run(ExitCode.FAILED, "doctor"), output -> output.contains(text));
    }

    @Test
    void restoredClusterKeepsRecordsThatTheOriginalDeletesLater() throws Exception {
        bucket.stop(original);
        LocalCluster copy = start("copy", "0");
        copy.run("restore " + bucket.url());
        until(() -> localStart(copy, "events") > 0);

        original = start("original", "100");
        deleteRecords(original);
        until(() -> Files.notExists(segment));

        assertThat(pointer(copy, "events").inheritedBytes()).isZero();
        assertThat(copy.read("events")).isEqualTo(records(4));
    }

    @Test
    void restoreContinuesWithALaterPointOfARunningOriginal() throws Exception {
        String restore =
                "restore " + bucket.url() + " --cluster=" + original.image().clusterId();
        bucket.stop(original);
        LocalCluster copy = start("copy", "0");
        copy.run(restore);
        original = start("original", "100");
        produce(original, "events", 4, 7);
        awaitPoint(original);
        bucket.stop(original);
        long later = new PointStore(bucket.store(), original.image().clusterId())
                .numbers()
                .getFirst();

        copy.run(restore + " --point " + later);

        assertThat(copy.read("events")).isEqualTo(records(7));
    }

    @Test
    void restoreReadsAPartitionWithALostSegmentInPlaceAndSaysSo() throws Exception {
        bucket.stop(original);
        Path aside = Files.move(segment, directory.resolve("aside"));
        LocalCluster copy = start("copy", "0");

        assertThat(copy.run(ExitCode.FAILED, "restore " + bucket.url()))
                .contains(segment.getFileName() + " is missing", "are not copied");

        Files.move(aside, segment);
        assertThat(copy.read("events")).isEqualTo(records(4));
    }

    @Test
    void cloneDeletesNoSegmentUntilTheOriginalIsGivenUp() throws Exception {
        cloneDisks();
        LocalCluster clone = start("clone", "100");
        awaitPoint(clone);
        original = start("original", "100");
        awaitDoctor(original, "does not know");

        deleteRecords(clone);
        until(() -> !awaitDoctor(clone, "Uploads or deletions fail").contains(COPIED));
        String advice = awaitDoctor(clone, "A second cluster");

        assertThat(original.read("events")).isEqualTo(records(4));

        bucket.stop(original);
        follow(clone, advice);
        until(() -> Files.notExists(segment));
    }

    private static void follow(LocalCluster cluster, String advice) {
        cluster.run(advice.replaceFirst("(?s).*(config set \\S+history=[\\w-]+).*", "$1"));
    }

    @Test
    void cloneDeletesNothingWhileTheOriginalIsStopped() throws Exception {
        cloneDisks();
        var before = bucket.objects(original.image().clusterId() + "/");
        LocalCluster clone = start("clone", "100");

        clone.run("topic delete events --now --yes");
        for (int point = 0; point < 5; point++) {
            awaitPoint(clone);
        }
        assertThat(awaitDoctor(clone, COPIED)).contains("millrace restore");
        bucket.stop(clone);

        assertThat(bucket.objects(original.image().clusterId() + "/")).containsAllEntriesOf(before);
        original = start("original", "100");
        follow(original, awaitDoctor(original, "does not know"));
        awaitPoint(original);
        assertThat(original.read("events")).isEqualTo(records(4));
    }

    @Test
    void movedClusterDeletesSegmentsAfterOneDecision() throws Exception {
        cloneDisks();
        LocalCluster moved = start("clone", "100");
        deleteRecords(moved);
        String advice = awaitDoctor(moved, "Uploads or deletions fail");
        assertThat(segment).exists();

        follow(moved, advice);

        until(() -> Files.notExists(segment));
    }

    @Test
    void cloneWithoutRestorePointsLeavesThoseOfTheOriginal() throws Exception {
        cloneDisks();
        String roots = original.image().clusterId() + "/restore-points/roots/";
        var before = bucket.objects(roots).keySet();

        LocalCluster clone = bucket.start("clone", POINT_INTERVAL, "0");
        String advice = awaitDoctor(clone, COPIED);

        assertThat(bucket.objects(roots).keySet()).isEqualTo(before);
        follow(clone, advice);
        clone.run("config set remote.storage.delete.delay.ms=0");
        until(() -> bucket.store().list(roots, "").isEmpty());
    }
}
