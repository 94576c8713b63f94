import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicCollection;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Produces 1,000 records per second to a topic of its own, and measures the time from when each record was due until
 * its acknowledgement. Shows how another operation affects clients.
 */
final class LatencyProbe implements AutoCloseable {
    private static final String TOPIC = "probe";
    private static final int PARTITIONS = 4;
    private static final long INTERVAL_NANOS = 1_000_000;

    private final KafkaProducer<byte[], byte[]> producer;
    private final List<Double> latenciesMs = new ArrayList<>();
    private final AtomicInteger failed = new AtomicInteger();
    private final Thread thread;
    private volatile boolean stopping;

    LatencyProbe(KafkaConnection connection, KafkaProducer<byte[], byte[]> producer) throws Exception {
        this.producer = producer;
        CreatableTopicCollection topics = new CreatableTopicCollection();
        topics.add(
                new CreatableTopic().setName(TOPIC).setNumPartitions(PARTITIONS).setReplicationFactor((short) 1));
        connection.send(
                ApiKeys.CREATE_TOPICS,
                (short) 7,
                new CreateTopicsRequestData().setTopics(topics).setTimeoutMs(60_000));
        producer.partitionsFor(TOPIC);
        thread = Thread.ofPlatform().start(this::produce);
    }

    private void produce() {
        long start = System.nanoTime();
        for (long i = 0; !stopping; i++) {
            long due = start + i * INTERVAL_NANOS;
            while (System.nanoTime() < due) {
                LockSupport.parkNanos(due - System.nanoTime());
            }
            producer.send(new ProducerRecord<>(TOPIC, (int) (i % PARTITIONS), null, new byte[100]), (_, failure) -> {
                if (failure != null) {
                    failed.incrementAndGet();
                }
                synchronized (latenciesMs) {
                    latenciesMs.add((System.nanoTime() - due) / 1e6);
                }
            });
        }
    }

    /** Discards the latencies so far. */
    void reset() {
        synchronized (latenciesMs) {
            latenciesMs.clear();
        }
    }

    void addTo(BenchmarkResult result) {
        double[] sorted;
        synchronized (latenciesMs) {
            sorted = latenciesMs.stream().mapToDouble(ms -> ms).sorted().toArray();
        }
        result.put("probe_records", sorted.length).put("probe_failed", failed.get());
        for (double quantile : new double[] {0.5, 0.99, 1}) {
            int index = (int) Math.min(sorted.length - 1, sorted.length * quantile);
            result.put("probe_p" + (int) (quantile * 100) + "_ms", sorted[index]);
        }
    }

    @Override
    public void close() throws InterruptedException {
        stopping = true;
        thread.join();
        producer.close();
    }
}
