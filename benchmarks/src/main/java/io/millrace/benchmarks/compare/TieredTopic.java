package io.millrace.benchmarks.compare;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.HdrHistogram.Recorder;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/** A topic whose records are written to local segments, uploaded, and then read from the store. Used by one thread. */
final class TieredTopic {
    private static final int SEGMENT_BYTES = 64 << 20;

    private final MeasuredCluster cluster;
    private final Admin admin;
    private final LoadTopic topic;
    private final long writtenBytes;

    /** Creates the topic without tiered storage, and writes at least so many bytes. */
    TieredTopic(MeasuredCluster cluster, Admin admin, int partitions, long bytes) throws Exception {
        this.cluster = cluster;
        this.admin = admin;
        this.topic = cluster.createTopic(
                partitions, Map.of("segment.bytes", Integer.toString(SEGMENT_BYTES), "retention.ms", "-1"));
        try (LoadThreads producers = new ProduceLoad(100, 1024, 5, true).start(topic, new Recorder(1))) {
            producers.awaitBytes(bytes);
        }
        ServerProcesses.run("sync");
        this.writtenBytes = topic.replicaBytes(admin, brokerIds()).stream()
                .mapToLong(Long::longValue)
                .sum();
    }

    private List<Integer> brokerIds() throws Exception {
        return admin.describeCluster().nodes().get().stream().map(Node::id).toList();
    }

    LoadTopic topic() {
        return topic;
    }

    long writtenBytes() {
        return writtenBytes;
    }

    /** Turns tiered storage on, and returns when all records are in the store only. The local retention also ends the active segments. */
    void upload() throws Exception {
        List<AlterConfigOp> changes = Stream.of(
                        new ConfigEntry("remote.storage.enable", "true"), new ConfigEntry("local.retention.ms", "1"))
                .map(entry -> new AlterConfigOp(entry, AlterConfigOp.OpType.SET))
                .toList();
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()), changes))
                .all()
                .get();
        Map<TopicPartition, Long> ends = topic.offsets(admin, OffsetSpec.latest());
        cluster.processes().await("the uploads of " + topic.name(), () -> {
            Thread.sleep(100); // more requests would load the broker
            return topic.offsets(admin, OffsetSpec.earliestLocal()).equals(ends);
        });
    }

    /** Reads all records with plain fetches, which cost the client little. */
    LoadThreads.Rates fetchAll() throws IOException {
        double cpu = cluster.processes().cpuSeconds();
        long start = System.nanoTime();
        var bytes = new LongAdder();
        try (var consumer = new FetchingConsumer(topic, false)) {
            while (bytes.sum() < writtenBytes) {
                consumer.poll((_, _, size) -> bytes.add(size));
            }
        }
        return new LoadThreads.Rates(
                (cluster.processes().cpuSeconds() - cpu) * 1e9 / writtenBytes,
                writtenBytes * 1e3 / (System.nanoTime() - start));
    }

    /** Reads nine tenths of the records with Kafka's Java consumer over TLS, and returns the MB/s. */
    double consume(long bytesPerSecond) throws Exception {
        Map<String, Object> connection = cluster.tlsClient();
        long bytes = writtenBytes * 9 / 10;
        long start = System.nanoTime();
        try (var reader = new LoadThreads()) {
            reader.start(() -> topic.readFromTheStart(connection, bytesPerSecond, reader));
            reader.awaitBytes(bytes);
            return bytes * 1e3 / (System.nanoTime() - start);
        }
    }
}
