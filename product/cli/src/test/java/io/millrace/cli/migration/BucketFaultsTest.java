package io.millrace.cli.migration;

import static io.millrace.cli.migration.BucketBrokers.POINT_INTERVAL;
import static io.millrace.cli.migration.BucketBrokers.TIERED;
import static io.millrace.cli.migration.BucketBrokers.awaitPoint;
import static io.millrace.cli.migration.BucketBrokers.localStart;
import static io.millrace.cli.migration.BucketBrokers.pointer;
import static io.millrace.cli.migration.BucketBrokers.produce;
import static io.millrace.cli.migration.BucketBrokers.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.command.ExitCode;
import io.millrace.metadata.ClusterImage;
import io.millrace.remote.log.RemoteSegment;
import io.millrace.remote.restore.ObjectRange;
import io.millrace.remote.restore.PointKeys;
import io.millrace.remote.restore.PointStore;
import io.millrace.remote.restore.PointSummary;
import io.millrace.remote.restore.StoredPoint;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Applies each fault to each kind of object in a bucket. The broker has all records of the topic "kept", and has evicted "evicted". */
@Timeout(600)
@Tag("system")
class BucketFaultsTest {
    /** Enough segments for two pages. */
    private static final int RECORDS = 131;

    /** The last record of the second page. */
    private static final int HIT_OFFSET = 127;

    private final BucketBrokers bucket;
    private final LocalCluster target;
    private final StoredPoint point;
    private final String cluster;
    private final NavigableMap<String, ByteBuffer> intact;
    private LocalCluster source;

    private enum Kind {
        SEGMENT(".*\\.log"),
        INDEX(".*\\.index"),
        MANIFEST(".*\\.manifest"),
        PAGE(".*\\.page\\d+"),
        ROOT(".*/roots/\\d+"),
        TAIL_PACK(".*/packs/.*"),
        CATALOGUE_PACK(".*/packs/.*"),
        MARKER(".*/markers/\\d+-.*");

        private final String keys;

        Kind(String keys) {
            this.keys = keys;
        }
    }

    /** Objects never change, so the older version of one is an earlier object of its kind. */
    private enum Fault {
        MISSING,
        EMPTY,
        CUT,
        WRONG_BIT,
        ZEROED_SECTOR,
        OLDER_VERSION
    }

    /** @param position of a byte that is in use */
    private record Place(String key, int position) {
        static Place of(ObjectRange range) {
            return new Place(range.key(), (int) range.position() + range.size() / 2);
        }
    }

    BucketFaultsTest(@TempDir Path directory) throws Exception {
        bucket = new BucketBrokers(directory);
        source = bucket.start("source");
        for (String topic : List.of("kept", "evicted")) {
            source.run("topic create " + topic + TIERED + " -c durability=memory");
            produce(source, topic, 0, RECORDS - 1);
            bucket.segment(source, topic, RECORDS - 3);
            produce(source, topic, RECORDS - 1, RECORDS);
            bucket.segment(source, topic, RECORDS - 2);
        }
        source.run("config set --topic evicted local.retention.bytes=1");
        until(() -> localStart(source, "evicted") == RECORDS - 1);
        source.run("config set " + POINT_INTERVAL + "=100");
        awaitPoint(source);
        awaitPoint(source);
        source.run("config set " + POINT_INTERVAL + "=86400000");
        restartSource();
        ClusterImage image = source.image();
        cluster = image.clusterId().toString();
        point = new PointStore(bucket.store(), image.clusterId())
                .read(image.remote().restorePoints().latest().orElseThrow().number());
        target = bucket.start("target", POINT_INTERVAL, "0");
        intact = bucket.objects(cluster + '/');
    }

    /** Empties the caches. Afterwards the broker checks its objects only on request. */
    private void restartSource() throws IOException {
        bucket.stop(source);
        source = bucket.start("source", "remote.log.manager.task.interval.ms", "86400000");
    }

    @AfterEach
    void stop() {
        bucket.close();
    }

    @TestFactory
    Stream<DynamicTest> noticesEachFaultAndDestroysNothing() {
        assertThat(intact.keySet())
                .as("each kind of object needs cases")
                .filteredOn(key -> Stream.of(Kind.values()).noneMatch(kind -> key.matches(kind.keys)))
                .isEmpty();
        assertThat(restore(ExitCode.DONE)).contains("Verified all records");
        assertThat(source.run("cluster verify")).contains("All records are intact");
        return Stream.of(Kind.values())
                .flatMap(kind -> Stream.of(Fault.values())
                        .map(fault -> DynamicTest.dynamicTest(kind + " " + fault, () -> run(kind, fault))));
    }

    private String restore(int exitCode) {
        return target.run(
                exitCode,
                "restore " + bucket.url() + " --verify --cluster=" + cluster + " --point "
                        + point.contents().summary().number());
    }

    private void run(Kind kind, Fault fault) throws Exception {
        Place kept = place(kind, "kept");
        Place evicted = place(kind, "evicted");
        try {
            apply(fault, kind, kept);
            apply(fault, kind, evicted);
            boolean isHealed = switch (kind) {
                case SEGMENT -> checkPartitionObject(evicted.key(), false);
                case INDEX, MANIFEST, PAGE -> checkPartitionObject(evicted.key(), true);
                case ROOT, TAIL_PACK, CATALOGUE_PACK -> checkPointObject(evicted.key());
                case MARKER -> checkMarker(evicted.key(), fault);
            };
            if (!isHealed || kind == Kind.INDEX) { // a rebuilt index has other times of producers
                putBack(evicted.key());
            }
            Map<String, ByteBuffer> after = bucket.objects(cluster + '/');
            assertThat(intact.keySet())
                    .as("changed objects")
                    .filteredOn(key -> !Objects.equals(after.get(key), intact.get(key)))
                    .isEmpty();
        } finally {
            putBack(kept.key());
            putBack(evicted.key());
        }
    }

    private boolean checkPartitionObject(String key, boolean needsNoRecords) throws Exception {
        assertThat(restore(ExitCode.FAILED))
                .containsAnyOf(key, pointer(source, "kept").manifest())
                .doesNotContain("Verified all");
        restartSource();
        until(this::fetchFails);
        if (needsNoRecords) {
            assertThat(source.run("cluster verify")).contains("All damaged records are repaired");
        } else {
            assertThat(source.run(ExitCode.FAILED, "cluster verify"))
                    .contains("evicted-0 at offsets 127 to 127", key)
                    .doesNotContain("kept-0");
        }
        return needsNoRecords;
    }

    private boolean checkPointObject(String key) {
        assertThat(restore(
                        key.contains("/roots/") && Files.notExists(bucket.file(key))
                                ? ExitCode.NOT_FOUND
                                : ExitCode.FAILED))
                .containsAnyOf(key, "has no restore point");
        assertThat(source.run(ExitCode.FAILED, "cluster verify")).contains(key, "cannot be restored");
        return false;
    }

    /** Only its existence matters. */
    private boolean checkMarker(String key, Fault fault) {
        boolean isMissing = fault == Fault.MISSING;
        assertThat(source.run(isMissing ? ExitCode.FAILED : ExitCode.DONE, "cluster verify"))
                .contains(isMissing ? key : "All records are intact");
        return false;
    }

    /** Returns false while the download runs. The error must not make a consumer skip records. */
    private boolean fetchFails() throws Exception {
        var wanted = new FetchRequest.PartitionData(
                source.image().topic("evicted").orElseThrow().id(), HIT_OFFSET, -1, 1, Optional.empty());
        var request = FetchRequest.Builder.forConsumer(
                ApiKeys.FETCH.latestVersion(), 10, 1, Map.of(new TopicPartition("evicted", 0), wanted));
        Node broker =
                source.logs().admin().describeCluster().nodes().get().iterator().next();
        var answer = ((FetchResponse) source.logs().send(broker, request))
                .data()
                .responses()
                .getFirst()
                .partitions()
                .getFirst();
        Errors error = Errors.forCode(answer.errorCode());
        assertThat(FetchResponse.recordsSize(answer)).isZero();
        assertThat(error).isIn(Errors.NONE, Errors.NOT_LEADER_OR_FOLLOWER, Errors.CORRUPT_MESSAGE);
        return error != Errors.NONE;
    }

    private Place place(Kind kind, String topic) throws IOException {
        RemoteSegment segment = bucket.segment(source, topic, HIT_OFFSET);
        PointSummary summary = point.contents().summary();
        return switch (kind) {
            case SEGMENT -> middle(segment.dataKey());
            case INDEX -> middle(segment.indexKey());
            case MANIFEST -> middle(pointer(source, topic).manifest());
            case PAGE -> middle(segment.stem() + ".page1");
            case ROOT -> middle(new PointKeys(summary.clusterId()).root(summary.number()));
            case TAIL_PACK ->
                Place.of(point.contents()
                        .partitions()
                        .getFirst()
                        .chunks()
                        .getFirst()
                        .bytes());
            case CATALOGUE_PACK -> Place.of(point.pages().values().iterator().next());
            case MARKER -> middle(Objects.requireNonNull(intact.ceilingKey(cluster + "/markers/")));
        };
    }

    private Place middle(String key) {
        return new Place(key, bytes(key).length / 2);
    }

    private byte[] bytes(String key) {
        return Objects.requireNonNull(intact.get(key), key).array().clone();
    }

    private void putBack(String key) throws IOException {
        Files.write(bucket.file(key), bytes(key));
    }

    private void apply(Fault fault, Kind kind, Place place) throws IOException {
        Path file = bucket.file(place.key());
        byte[] bytes = bytes(place.key());
        int at = place.position();
        switch (fault) {
            case MISSING -> Files.deleteIfExists(file);
            case EMPTY -> Files.write(file, new byte[0]);
            case CUT -> Files.write(file, Arrays.copyOf(bytes, at));
            case WRONG_BIT -> {
                bytes[at] ^= 1;
                Files.write(file, bytes);
            }
            case ZEROED_SECTOR -> {
                Arrays.fill(bytes, at / 512 * 512, Math.min(bytes.length, at / 512 * 512 + 512), (byte) 0);
                Files.write(file, bytes);
            }
            case OLDER_VERSION -> Files.write(file, bytes(neighbour(kind, place.key())));
        }
    }

    /** Prefers the object before. Packs have random names, and there is only one marker. */
    private String neighbour(Kind kind, String key) {
        return Stream.concat(
                        intact.headMap(key, false).descendingKeySet().stream(),
                        intact.tailMap(key, false).keySet().stream())
                .filter(other -> other.matches(kind.keys))
                .findFirst()
                .orElse(key);
    }
}
