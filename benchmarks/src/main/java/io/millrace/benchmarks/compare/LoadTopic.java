package io.millrace.benchmarks.compare;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteBufferDeserializer;

/**
 * A topic that exists for one measurement.
 *
 * @param leaderPorts the port of each partition's leader
 */
public record LoadTopic(String name, int replicas, List<Integer> leaderPorts) {
    public int partitions() {
        return leaderPorts.size();
    }

    public Map<TopicPartition, Long> offsets(Admin admin, OffsetSpec spec) throws Exception {
        Map<TopicPartition, OffsetSpec> asked = IntStream.range(0, partitions())
                .boxed()
                .collect(Collectors.toMap(index -> new TopicPartition(name, index), _ -> spec));
        return admin.listOffsets(asked).all().get().entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, each -> each.getValue().offset()));
    }

    /** Returns the size of each replica on these brokers. */
    public List<Long> replicaBytes(Admin admin, List<Integer> brokers) throws Exception {
        return admin.describeLogDirs(brokers).allDescriptions().get().values().stream()
                .flatMap(directories -> directories.values().stream())
                .flatMap(directory -> directory.replicaInfos().entrySet().stream())
                .filter(replica -> replica.getKey().topic().equals(name))
                .map(replica -> replica.getValue().size())
                .toList();
    }

    /** Reads with Kafka's Java consumer until the reader is closed, and reports the bytes of the values to it. */
    public void readFromTheStart(Map<String, Object> connection, long bytesPerSecond, LoadThreads reader) {
        var settings = new HashMap<>(connection);
        settings.put("auto.offset.reset", "earliest");
        try (var consumer = new KafkaConsumer<>(settings, new ByteBufferDeserializer(), new ByteBufferDeserializer())) {
            consumer.assign(IntStream.range(0, partitions())
                    .mapToObj(i -> new TopicPartition(name, i))
                    .toList());
            long start = System.nanoTime();
            long bytes = 0;
            while (reader.isRunning()) {
                for (var each : consumer.poll(Duration.ofMillis(100))) {
                    bytes += each.serializedValueSize();
                    reader.moved(each.serializedValueSize());
                }
                LockSupport.parkNanos(start + (long) (bytes * 1e9 / bytesPerSecond) - System.nanoTime());
            }
        }
    }
}
