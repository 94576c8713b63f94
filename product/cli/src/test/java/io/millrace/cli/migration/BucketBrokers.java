package io.millrace.cli.migration;

import static org.awaitility.Awaitility.await;

import io.millrace.metadata.remote.RemoteLog;
import io.millrace.remote.log.ManifestPages;
import io.millrace.remote.log.RemoteLogReader;
import io.millrace.remote.log.RemoteSegment;
import io.millrace.remote.store.DirectoryObjectStore;
import io.millrace.remote.store.ObjectStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/** Brokers in this JVM that share an object store in a directory. */
final class BucketBrokers implements AutoCloseable {
    /** Each record of {@link #produce} gets a segment of its own. */
    static final String TIERED = " -c remote.storage.enable=true -c internal.segment.bytes=1024";

    static final String POINT_INTERVAL = "remote.storage.restore.point.interval.ms";

    private final Path directory;
    private final List<LocalCluster> running = new ArrayList<>();

    BucketBrokers(Path directory) {
        this.directory = directory;
    }

    Path file(String key) {
        return directory.resolve("bucket").resolve(key);
    }

    String url() {
        return "file://" + file("");
    }

    ObjectStore store() {
        return new DirectoryObjectStore(file(""));
    }

    /** The broker takes no restore point during a test, unless a setting says so. */
    LocalCluster start(String name, String... more) throws IOException {
        Map<String, String> settings = new HashMap<>(Map.of(
                "remote.storage.url",
                url(),
                POINT_INTERVAL,
                "86400000",
                "remote.log.manager.task.interval.ms",
                "50",
                "log.verify.interval.ms",
                "-1"));
        for (int at = 0; at < more.length; at += 2) {
            settings.put(more[at], more[at + 1]);
        }
        running.add(new LocalCluster(directory.resolve(name), settings));
        return running.getLast();
    }

    void stop(LocalCluster broker) {
        running.remove(broker);
        broker.close();
    }

    static String value(long offset) {
        return offset + "x".repeat(300);
    }

    static void produce(LocalCluster cluster, String topic, int from, int to) throws Exception {
        cluster.produce(
                topic, IntStream.range(from, to).mapToObj(BucketBrokers::value).toArray(String[]::new));
    }

    static List<String> records(int count) {
        return IntStream.range(0, count)
                .mapToObj(offset -> offset + ":" + value(offset))
                .toList();
    }

    static void until(Callable<Boolean> condition) {
        await().atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(20))
                .until(condition);
    }

    static RemoteLog pointer(LocalCluster cluster, String topic) {
        return cluster.image()
                .topic(topic)
                .flatMap(found -> cluster.image().remote().log(found.id(), 0))
                .orElse(RemoteLog.NONE);
    }

    /** Waits for the upload of a record. */
    RemoteSegment segment(LocalCluster cluster, String topic, long offset) throws IOException {
        until(() -> pointer(cluster, topic).endOffset() > offset);
        return new RemoteLogReader(pointer(cluster, topic), ManifestPages.of(store()))
                .segmentAt(offset)
                .orElseThrow();
    }

    static long localStart(LocalCluster cluster, String topic) {
        var partition = new TopicPartition(topic, 0);
        return cluster.logs()
                .offsets(List.of(partition), OffsetSpec.earliestLocal())
                .getOrDefault(partition, -1L);
    }

    /** Waits for a complete point that begins after this call. */
    static void awaitPoint(LocalCluster cluster) {
        long version = cluster.image().version();
        until(() -> cluster.image()
                .remote()
                .restorePoints()
                .latest()
                .filter(point -> point.number() > version && point.complete())
                .isPresent());
    }

    /** Returns the objects by key. */
    NavigableMap<String, ByteBuffer> objects(String prefix) throws IOException {
        NavigableMap<String, ByteBuffer> objects = new TreeMap<>();
        for (var page = store().list(prefix, "");
                !page.isEmpty();
                page = store().list(prefix, page.getLast().key())) {
            for (ObjectStore.Listed object : page) {
                // The object of a check exists only for a moment, and each start rewrites that of an owner.
                if (!object.key().matches(".*/markers/(check|owner)-.*")) {
                    objects.put(object.key(), ByteBuffer.wrap(Files.readAllBytes(file(object.key()))));
                }
            }
        }
        return objects;
    }

    @Override
    public void close() {
        running.reversed().forEach(LocalCluster::close);
        running.clear();
    }
}
