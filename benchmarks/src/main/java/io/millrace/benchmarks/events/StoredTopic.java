package io.millrace.benchmarks.events;

import io.millrace.benchmarks.compare.LoadThreads;
import io.millrace.benchmarks.compare.LoadTopic;
import io.millrace.benchmarks.compare.MeasuredCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.IntegerSerializer;

/** A topic with old records in closed segments, and the background work on it. Each key occurs twice. */
final class StoredTopic {
    private static final int PARTITIONS = 12;
    private static final int VALUE_BYTES = 1_000;
    private static final long SEGMENT_MS = Duration.ofDays(1).toMillis();

    /** At full speed the consumer itself would fill the machine. */
    private static final long READ_BYTES_PER_SECOND = 20_000_000;

    /** Half of the values, and the headers of their records. */
    private static final double COMPACTED_SHARE_MAX = 0.55;

    private final MeasuredCluster cluster;
    private final ClusterAdmin admin;
    private final LoadTopic topic;
    private final int recordsPerPartition;

    /** Creates and fills the topic, and removes it from the page cache. */
    StoredTopic(MeasuredCluster cluster, ClusterAdmin admin, int megabytes) throws Exception {
        this.cluster = cluster;
        this.admin = admin;
        this.topic = cluster.createTopic(PARTITIONS, Map.of("segment.ms", Long.toString(SEGMENT_MS)));
        this.recordsPerPartition = megabytes * (1_000_000 / VALUE_BYTES) / PARTITIONS;
        fill();
        admin.await(
                "each replica of " + topic.name() + " is filled",
                () -> allReplicaSizes(bytes -> bytes > partitionBytes()));
        cluster.processes().evict(topic.name());
    }

    private long partitionBytes() {
        return (long) recordsPerPartition * VALUE_BYTES;
    }

    /** The last record of each partition is later than segment.ms allows, and so closes the segment of the others. */
    private void fill() throws Exception {
        byte[] value = new byte[VALUE_BYTES];
        new Random(1).nextBytes(value);
        long oldMs = System.currentTimeMillis() - 2 * SEGMENT_MS;
        Map<String, Object> settings =
                Map.of("bootstrap.servers", cluster.bootstrapServers(), "batch.size", 256 << 10, "linger.ms", 100);
        try (var producer = new KafkaProducer<>(settings, new IntegerSerializer(), new ByteArraySerializer())) {
            for (int i = 0; i < recordsPerPartition * PARTITIONS; i++) {
                var _ = producer.send(
                        new ProducerRecord<>(topic.name(), i % PARTITIONS, oldMs, i / PARTITIONS / 2, value));
            }
            producer.flush();
            for (int partition = 0; partition < PARTITIONS; partition++) {
                var _ = producer.send(new ProducerRecord<>(topic.name(), partition, -1, new byte[0]));
            }
        }
        if (!allOffsetsReach(OffsetSpec.latest(), recordsPerPartition + 1L)) {
            throw new IOException("The brokers have not accepted all records of " + topic.name());
        }
    }

    void read() throws Exception {
        Map<String, Object> connection = cluster.tlsClient();
        try (var reader = new LoadThreads()) {
            reader.start(() -> topic.readFromTheStart(connection, READ_BYTES_PER_SECOND, reader));
            admin.await("all old records are read", () -> reader.movedBytes() == PARTITIONS * partitionBytes());
        }
    }

    void compact() throws Exception {
        admin.set(ConfigResource.Type.TOPIC, topic.name(), Map.of("cleanup.policy", "compact"));
        admin.await(
                "each replica has shrunk to half",
                () -> allReplicaSizes(
                        bytes -> bytes >= partitionBytes() / 2 && bytes < COMPACTED_SHARE_MAX * partitionBytes()));
    }

    void upload() throws Exception {
        admin.set(
                ConfigResource.Type.TOPIC,
                topic.name(),
                Map.of("remote.storage.enable", "true", "local.retention.ms", Long.toString(SEGMENT_MS)));
        admin.await(
                "the leaders have the old records in tiered storage only",
                () -> allOffsetsReach(OffsetSpec.earliestLocal(), recordsPerPartition)
                        && offsets(OffsetSpec.earliest()).allMatch(offset -> offset == 0));
    }

    private boolean allOffsetsReach(OffsetSpec spec, long minimum) throws Exception {
        return offsets(spec).allMatch(offset -> offset >= minimum);
    }

    private Stream<Long> offsets(OffsetSpec spec) throws Exception {
        return topic.offsets(admin.client(), spec).values().stream();
    }

    private boolean allReplicaSizes(Predicate<Long> condition) throws Exception {
        List<Integer> brokers = IntStream.range(0, ClusterAdmin.BROKERS).boxed().toList();
        List<Long> sizes = topic.replicaBytes(admin.client(), brokers);
        return sizes.size() == PARTITIONS * topic.replicas() && sizes.stream().allMatch(condition);
    }
}
