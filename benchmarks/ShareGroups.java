import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Recorder;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Measures a share group on one partition with Kafka's own clients, with records of 100 bytes.
 *
 * <pre>
 * ShareGroups.java share --bootstrap HOST:PORT --pid PID [--consumers 1,10,100] [--rate 2000] [--seconds 4] [--label TEXT]
 * </pre>
 *
 * For each number of consumers, it first produces as fast as they acknowledge, and then at a fixed rate. Latency is the time
 * from the planned send of a record until the broker has confirmed its acknowledgement. An unreported run warms up.
 */
final class ShareGroups {
    private static final int BACKLOG_MAX = 20_000;
    private static final long SECOND_NS = 1_000_000_000L;

    private final String name = "share-" + UUID.randomUUID();
    private final BenchmarkOptions options;
    private final AtomicLong acknowledged = new AtomicLong();
    private final Recorder latencyNs = new Recorder(3);
    private volatile boolean stopped;
    private long sent;

    private ShareGroups(BenchmarkOptions options) {
        this.options = options;
    }

    public static void main(String[] args) throws Exception {
        BenchmarkOptions options = BenchmarkOptions.parse(args);
        new ShareGroups(options).run(4, options.number("warm-up", 10));
        for (String consumers : options.text("consumers", "1,10,100").split(",")) {
            new ShareGroups(options)
                    .run(Integer.parseInt(consumers), options.number("seconds", 4))
                    .print();
        }
    }

    private BenchmarkResult run(int consumers, int seconds) throws Exception {
        Map<String, Object> config = Map.of("bootstrap.servers", options.bootstrap(), "linger.ms", 0);
        var result = new BenchmarkResult("share", options).put("consumers", consumers);
        try (var admin = Admin.create(config);
                var producer = new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
                var threads = Executors.newCachedThreadPool()) {
            createTopicAndGroup(admin);
            List<Future<?>> members = new ArrayList<>();
            try {
                for (int i = 0; i < consumers; i++) {
                    members.add(threads.submit(this::consume));
                }
                send(producer, System.nanoTime());
                await(() -> acknowledged.get() >= sent && assignedMembers(admin) == consumers);
                measureThroughput(producer, seconds, result);
                measureLatency(producer, seconds, result);
            } finally {
                stopped = true;
                for (Future<?> member : members) {
                    member.get();
                }
            }
        }
        return result.put("repeated", acknowledged.get() - sent);
    }

    private void createTopicAndGroup(Admin admin) throws Exception {
        var earliest =
                new AlterConfigOp(new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, name), List.of(earliest)))
                .all()
                .get();
        admin.createTopics(List.of(new NewTopic(name, 1, (short) 1))).all().get();
    }

    private long assignedMembers(Admin admin) throws Exception {
        return admin.describeShareGroups(List.of(name)).all().get().get(name).members().stream()
                .filter(member -> !member.assignment().topicPartitions().isEmpty())
                .count();
    }

    private void measureThroughput(KafkaProducer<byte[], byte[]> producer, int seconds, BenchmarkResult result)
            throws Exception {
        int pid = options.number("pid", 0);
        double cpuBefore = ProcessUsage.cpuSeconds(pid);
        long before = acknowledged.get();
        long endNs = System.nanoTime() + seconds * SECOND_NS;
        while (System.nanoTime() < endNs) {
            if (sent - acknowledged.get() < BACKLOG_MAX) {
                send(producer, System.nanoTime());
            } else {
                Thread.sleep(5);
            }
        }
        long records = acknowledged.get() - before;
        result.put("records_per_s", records / seconds)
                .put("broker_cpu_s_per_million", (ProcessUsage.cpuSeconds(pid) - cpuBefore) * 1e6 / records);
        await(() -> acknowledged.get() >= sent);
    }

    private void measureLatency(KafkaProducer<byte[], byte[]> producer, int seconds, BenchmarkResult result)
            throws Exception {
        int rate = options.number("rate", 2000);
        latencyNs.reset();
        long startNs = System.nanoTime();
        for (long i = 0; i < (long) rate * seconds; i++) {
            long plannedNs = startNs + i * SECOND_NS / rate;
            while (System.nanoTime() < plannedNs) {
                LockSupport.parkNanos(plannedNs - System.nanoTime());
            }
            send(producer, plannedNs);
        }
        await(() -> acknowledged.get() >= sent);
        var histogram = latencyNs.getIntervalHistogram();
        result.put("rate", rate)
                .put("p50_ms", histogram.getValueAtPercentile(50) / 1e6)
                .put("p99_ms", histogram.getValueAtPercentile(99) / 1e6);
    }

    private void send(KafkaProducer<byte[], byte[]> producer, long plannedNs) {
        producer.send(new ProducerRecord<>(
                name, ByteBuffer.allocate(100).putLong(plannedNs).array()));
        sent++;
    }

    private void consume() {
        Map<String, Object> config = Map.of(
                "bootstrap.servers",
                options.bootstrap(),
                "group.id",
                name,
                "metric.reporters",
                "",
                "enable.metrics.push",
                false);
        try (var consumer =
                new KafkaShareConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.subscribe(List.of(name));
            while (!stopped) {
                var records = consumer.poll(Duration.ofMillis(500));
                if (!records.isEmpty()
                        && consumer.commitSync().values().stream().allMatch(Optional::isEmpty)) {
                    long nowNs = System.nanoTime();
                    records.forEach(record -> latencyNs.recordValue(
                            nowNs - ByteBuffer.wrap(record.value()).getLong()));
                    acknowledged.addAndGet(records.count());
                }
            }
        }
    }

    private void await(Callable<Boolean> condition) throws Exception {
        long deadlineNs = System.nanoTime() + 120 * SECOND_NS;
        while (!condition.call()) {
            if (System.nanoTime() > deadlineNs) {
                throw new IllegalStateException(
                        "The group has stalled at " + acknowledged + " of " + sent + " records. See the broker's log.");
            }
            Thread.sleep(100);
        }
    }
}
