package io.millrace.benchmarks.compare;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** One partition of jobs, and Kafka's share consumers, which pause while it is filled. A job counts when its acknowledgement is confirmed. */
final class ShareLoad implements AutoCloseable {
    private static final int KEYS = 1_000;
    private static final Duration POLL = Duration.ofMillis(10);

    private final MeasuredCluster cluster;
    private final Map<String, Object> client;
    private final String name;
    private final LoadThreads workers = new LoadThreads();
    private final LongAdder finished = new LongAdder();
    private long sent;
    private volatile boolean isPaused;

    ShareLoad(MeasuredCluster cluster) throws Exception {
        this.cluster = cluster;
        this.client = Map.of("bootstrap.servers", cluster.bootstrapServers());
        this.name = cluster.createTopic(1, Map.of()).name();
    }

    /** Returns when all workers have the partition. */
    void start(Map<String, String> groupSettings) throws Exception {
        Map<String, String> settings = new HashMap<>(groupSettings);
        settings.put("share.auto.offset.reset", "earliest");
        List<AlterConfigOp> changes = settings.entrySet().stream()
                .map(each ->
                        new AlterConfigOp(new ConfigEntry(each.getKey(), each.getValue()), AlterConfigOp.OpType.SET))
                .toList();
        try (Admin admin = Admin.create(client)) {
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, name), changes))
                    .all()
                    .get();
            for (int i = 0; i < Queues.WORKERS; i++) {
                workers.start(this::work);
            }
            fill(1);
            finish();
            cluster.processes()
                    .await(
                            "the workers",
                            () -> Queues.WORKERS
                                    == admin.describeShareGroups(List.of(name)).all().get().values().stream()
                                            .flatMap(group -> group.members().stream())
                                            .filter(member -> !member.assignment()
                                                    .topicPartitions()
                                                    .isEmpty())
                                            .count());
        }
    }

    private void work() {
        Map<String, Object> settings = new HashMap<>(client);
        // A worker's acknowledgements wait behind its fetch, so a long wait would count at the end of each backlog.
        settings.putAll(Map.of("group.id", name, "fetch.max.wait.ms", (int) POLL.toMillis()));
        try (var worker =
                new KafkaShareConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            worker.setAcknowledgementCommitCallback((offsets, failure) -> {
                if (failure == null) {
                    offsets.values().forEach(each -> finished.add(each.size()));
                }
            });
            worker.subscribe(List.of(name));
            while (workers.isRunning()) {
                if (isPaused) {
                    LockSupport.parkNanos(1_000_000);
                } else {
                    worker.poll(POLL);
                }
            }
        }
    }

    void fill(int jobs) {
        isPaused = true;
        byte[] job = new byte[Queues.JOB_BYTES];
        try (var producer = new KafkaProducer<>(client, new StringSerializer(), new ByteArraySerializer())) {
            for (int i = 0; i < jobs; i++) {
                var _ = producer.send(new ProducerRecord<>(name, "key-" + i % KEYS, job));
            }
        }
        sent += jobs;
    }

    /** Returns the seconds that the workers need for the backlog. */
    double finish() throws Exception {
        long start = System.nanoTime();
        isPaused = false;
        cluster.processes().await("the end of the backlog", () -> finished.sum() >= sent || !workers.isRunning());
        return (System.nanoTime() - start) / 1e9;
    }

    @Override
    public void close() {
        workers.close();
    }
}
