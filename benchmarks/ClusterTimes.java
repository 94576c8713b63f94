import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Measurements of a running cluster, for benchmarks/cluster-times and benchmarks/client-pauses. */
public final class ClusterTimes {
    private static final String USAGE = """
        usage: java -cp 'LIBS/*' ClusterTimes.java MODE

          pause BOOTSTRAP SECONDS       longest time without an acknowledgement, for each of six partitions
          acks BOOTSTRAP SECONDS        latency of acknowledgements at 2,000 records per second
          copy BOOTSTRAP BROKER MB      throughput of moving a partition from broker 0 to another one
          read BOOTSTRAP TOPIC          print the partition of each record, until killed
        """;
    private static final int PARTITIONS = 6;
    private static final int ACKS_PER_SECOND = 2_000;

    private ClusterTimes() {}

    public static void main(String[] args) throws Exception {
        switch (args.length == 0 ? "" : args[0]) {
            case "pause" -> pause(args[1], Integer.parseInt(args[2]));
            case "acks" -> acks(args[1], Integer.parseInt(args[2]));
            case "copy" -> copy(args[1], Integer.parseInt(args[2]), Integer.parseInt(args[3]));
            case "read" -> read(args[1], args[2]);
            default -> {
                System.err.print(USAGE);
                System.exit(2);
            }
        }
    }

    /** Writes with a producer's default settings to partitions with three replicas. */
    private static void pause(String bootstrap, int seconds) throws Exception {
        String topic = createReplicatedTopic(bootstrap, "pause");
        long[] lastNanos = new long[PARTITIONS];
        long[] longestNanos = new long[PARTITIONS];
        long end = System.nanoTime() + seconds * 1_000_000_000L;
        try (KafkaProducer<byte[], byte[]> producer = producer(bootstrap)) {
            while (System.nanoTime() < end) {
                for (int i = 0; i < PARTITIONS; i++) {
                    int partition = i;
                    producer.send(new ProducerRecord<>(topic, partition, null, new byte[10]), (_, failure) -> {
                        long now = System.nanoTime();
                        if (lastNanos[partition] != 0) {
                            longestNanos[partition] = Math.max(longestNanos[partition], now - lastNanos[partition]);
                        }
                        lastNanos[partition] = now;
                        if (failure != null) {
                            System.err.println(failure);
                        }
                    });
                }
                Thread.sleep(5);
            }
        }
        System.out.println("longest pause of each partition, ms: "
                + Arrays.stream(longestNanos)
                        .mapToObj(nanos -> Long.toString(nanos / 1_000_000))
                        .collect(Collectors.joining(" ")));
    }

    /** Writes with a producer's default settings. The latency counts from when each record was due. */
    private static void acks(String bootstrap, int seconds) throws Exception {
        String topic = createReplicatedTopic(bootstrap, "acks");
        List<Long> latencies = Collections.synchronizedList(new ArrayList<>());
        AtomicInteger failed = new AtomicInteger();
        try (KafkaProducer<byte[], byte[]> producer = producer(bootstrap)) {
            for (int i = 0; i < ACKS_PER_SECOND; i++) {
                producer.send(new ProducerRecord<>(topic, i % PARTITIONS, null, new byte[1000])); // warm-up
            }
            producer.flush();
            long start = System.nanoTime();
            for (long i = 0; i < (long) ACKS_PER_SECOND * seconds; i++) {
                long due = start + i * 1_000_000_000 / ACKS_PER_SECOND;
                while (System.nanoTime() < due) {
                    Thread.sleep(1);
                }
                producer.send(
                        new ProducerRecord<>(topic, (int) (i % PARTITIONS), null, new byte[1000]), (_, failure) -> {
                            latencies.add(System.nanoTime() - due);
                            if (failure != null) {
                                failed.incrementAndGet();
                            }
                        });
            }
        }
        long[] sorted = latencies.stream().mapToLong(Long::longValue).sorted().toArray();
        System.out.printf(
                "acknowledged after p50 %.1f, p99 %.1f, max %.0f ms; %d of %d failed%n",
                sorted[sorted.length / 2] / 1e6,
                sorted[sorted.length * 99 / 100] / 1e6,
                sorted[sorted.length - 1] / 1e6,
                failed.get(),
                sorted.length);
    }

    private static String createReplicatedTopic(String bootstrap, String prefix) throws Exception {
        String topic = prefix + System.currentTimeMillis();
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
            admin.createTopics(List.of(new NewTopic(topic, PARTITIONS, (short) 3)))
                    .all()
                    .get();
        }
        return topic;
    }

    private static void copy(String bootstrap, int targetBroker, int megabytes) throws Exception {
        TopicPartition partition = new TopicPartition("copy" + System.currentTimeMillis(), 0);
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap));
                KafkaProducer<byte[], byte[]> producer = producer(bootstrap)) {
            admin.createTopics(List.of(new NewTopic(partition.topic(), Map.of(0, List.of(0)))))
                    .all()
                    .get();
            byte[] value = new byte[500_000];
            new Random(1).nextBytes(value);
            for (int i = 0; i < 2 * megabytes; i++) {
                producer.send(new ProducerRecord<>(partition.topic(), 0, null, value));
            }
            producer.flush();
            long start = System.nanoTime();
            NewPartitionReassignment target = new NewPartitionReassignment(List.of(targetBroker));
            admin.alterPartitionReassignments(Map.of(partition, Optional.of(target)))
                    .all()
                    .get();
            while (!admin.listPartitionReassignments().reassignments().get().isEmpty()) {
                Thread.sleep(10);
            }
            double seconds = (System.nanoTime() - start) / 1e9;
            System.out.printf("%d MB copied in %.2f s: %.0f MB/s%n", megabytes, seconds, megabytes / seconds);
        }
    }

    /** Reads with a consumer's default settings. */
    private static void read(String bootstrap, String topic) {
        Map<String, Object> config =
                Map.of("bootstrap.servers", bootstrap, "group.id", "java", "auto.offset.reset", "earliest");
        try (KafkaConsumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(topic));
            while (true) {
                consumer.poll(Duration.ofMillis(100)).forEach(received -> System.out.println(received.partition()));
            }
        }
    }

    private static KafkaProducer<byte[], byte[]> producer(String bootstrap) {
        return new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap), new ByteArraySerializer(), new ByteArraySerializer());
    }
}
