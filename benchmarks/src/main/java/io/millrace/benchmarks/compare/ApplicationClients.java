package io.millrace.benchmarks.compare;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.ByteBufferDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.jspecify.annotations.Nullable;

/**
 * Runs a load with Kafka's Java clients over TLS: two producers, and one consumer for each group. Times count from when a record was due, so
 * a pause of the brokers delays all later records (no coordinated omission). Closing throws the first failure of a client.
 */
public final class ApplicationClients implements ObservedClients {
    private static final int PRODUCERS = 2;
    private static final int KEYS = 100_000;

    /** Without a rate, the producers are at most so many records ahead of the consumers. */
    private static final int LAG_MAX = 100_000;

    /** Shorter pauses would take more CPU from the brokers than the records do. */
    private static final long PAUSE_NANOS_MIN = 1_000_000;

    private final ApplicationLoad load;
    private final String topic;
    private final Map<String, Object> connection;
    private final List<byte[]> preparedValues;
    private final LoadThreads threads = new LoadThreads();
    private final AtomicInteger assignedGroups = new AtomicInteger();
    private final AtomicReference<@Nullable Exception> sendFailure = new AtomicReference<>();
    private final LongAdder acknowledged = new LongAdder();
    private final LongAdder delivered = new LongAdder();
    private final Recorder acknowledgementNanos = new Recorder(3);
    private final Recorder deliveryNanos = new Recorder(3);
    private final AtomicInteger finishedProducers = new AtomicInteger();
    private final Pause producersPause = new Pause(threads);
    private final Pause consumersPause = new Pause(threads);
    private volatile boolean isSending = true;
    private Observer onAcknowledgement = (_, _, _, _) -> {};
    private Observer onDelivery = (_, _, _, _) -> {};

    /** What the clients and brokers did in a period of time. Cores are those of all brokers. */
    record Window(
            double cores,
            double compilerCores,
            double recordsPerSecond,
            Histogram acknowledgementNanos,
            Histogram deliveryNanos) {}

    static double p99Ms(Histogram nanos) {
        return nanos.getValueAtPercentile(99) / 1e6;
    }

    public ApplicationClients(ApplicationLoad load, LoadTopic topic, Map<String, Object> connection) {
        this(load, topic, connection, List.of());
    }

    /** @param preparedValues sent in turn instead of an access log. They carry no time, so deliveries are not timed */
    public ApplicationClients(
            ApplicationLoad load, LoadTopic topic, Map<String, Object> connection, List<byte[]> preparedValues) {
        this.preparedValues = preparedValues;
        this.load = load;
        this.topic = topic.name();
        this.connection = connection;
    }

    @Override
    public void observe(Observer acknowledgements, Observer deliveries) {
        onAcknowledgement = acknowledgements;
        onDelivery = deliveries;
    }

    @Override
    public void finishSending(ServerProcesses brokers) throws Exception {
        isSending = false;
        brokers.await("the last acknowledgements", () -> finishedProducers.get() == PRODUCERS || !threads.isRunning());
    }

    @Override
    public void start(ServerProcesses brokers) throws Exception {
        for (int i = 0; i < load.groups(); i++) {
            String group = topic + "-group-" + i;
            threads.start(() -> consume(group));
        }
        brokers.await("the consumer groups", () -> assignedGroups.get() == load.groups() || !threads.isRunning());
        for (int i = 0; i < PRODUCERS; i++) {
            int index = i;
            threads.start(() -> produce(index));
        }
        brokers.await("the first record", () -> completedRecords() > 0 || !threads.isRunning());
    }

    @Override
    public boolean isRunning() {
        return threads.isRunning();
    }

    /**
     * Returns when all records are delivered. The clients stay connected and in their groups, but neither fetch nor commit until {@link #resume}. That has
     * to be within five minutes, their max.poll.interval.ms.
     */
    void pause(ServerProcesses brokers) throws Exception {
        producersPause.begin();
        brokers.await(
                "the last records of a turn",
                () -> (producersPause.waitingThreads() == PRODUCERS && completedRecords() >= acknowledgedRecords())
                        || !threads.isRunning());
        consumersPause.begin();
    }

    void resume() {
        consumersPause.end();
        producersPause.end();
    }

    /** Returns the times of the acknowledgements since the last call or measurement. */
    Histogram takeAcknowledgementNanos() {
        return acknowledgementNanos.getIntervalHistogram();
    }

    long acknowledgedRecords() {
        return acknowledged.sum();
    }

    long acknowledgedBytes() {
        return acknowledgedRecords() * load.records().bytes();
    }

    /** Waits until so many bytes are acknowledged, or a client has failed. */
    void awaitAcknowledged(long bytes) {
        threads.awaitBytes(bytes);
    }

    private long completedRecords() {
        return load.groups() == 0 ? acknowledged.sum() : delivered.sum() / load.groups();
    }

    /** Takes longer than the period if no record arrives in it. */
    Window measure(ServerProcesses brokers, Duration period) throws Exception {
        acknowledgementNanos.reset();
        deliveryNanos.reset();
        double compiler = brokers.compilerSeconds();
        double cpu = brokers.cpuSeconds();
        long records = completedRecords();
        long bytes = acknowledgedBytes();
        long start = System.nanoTime();
        Thread.sleep(period);
        brokers.await(
                "more records",
                () -> (completedRecords() > records && acknowledgedBytes() > bytes) || !threads.isRunning());
        double seconds = (System.nanoTime() - start) / 1e9;
        return new Window(
                (brokers.cpuSeconds() - cpu) / seconds,
                Math.max(0, brokers.compilerSeconds() - compiler) / seconds,
                (completedRecords() - records) / seconds,
                acknowledgementNanos.getIntervalHistogram(),
                deliveryNanos.getIntervalHistogram());
    }

    private void produce(int index) throws Exception {
        var settings = new HashMap<>(connection);
        settings.putAll(load.producer());
        int perTransaction = load.records().perTransaction();
        if (perTransaction > 0) {
            settings.put("transactional.id", topic + "-producer-" + index);
        }
        var values = new AccessLog(index);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new ByteArraySerializer())) {
            producer.partitionsFor(topic);
            if (perTransaction > 0) {
                producer.initTransactions();
            }
            long start = System.nanoTime();
            for (long sent = 0; isSending && threads.isRunning() && sendFailure.get() == null; ) {
                if (producersPause.hasBegun()) {
                    producer.flush();
                    producersPause.awaitEnd();
                    start = System.nanoTime() - nanosUntilDue(sent);
                    continue;
                }
                if (perTransaction > 0) {
                    producer.beginTransaction();
                }
                for (int i = 0; i < Math.max(1, perTransaction); i++, sent++) {
                    send(producer, values, sent * PRODUCERS + index, awaitDue(start, sent));
                }
                if (perTransaction > 0) {
                    producer.commitTransaction();
                }
            }
        }
        Exception failure = sendFailure.get();
        if (failure != null) {
            throw failure;
        }
        finishedProducers.incrementAndGet();
    }

    /** Returns the time at which a producer's next record is due. */
    private long awaitDue(long startNanos, long sent) {
        if (!load.hasFixedRate()) {
            while (sent * PRODUCERS - completedRecords() > LAG_MAX && threads.isRunning()) {
                LockSupport.parkNanos(PAUSE_NANOS_MIN);
            }
            return System.nanoTime();
        }
        long due = startNanos + nanosUntilDue(sent);
        for (long early = due - System.nanoTime(); early > 0; early = due - System.nanoTime()) {
            LockSupport.parkNanos(Math.max(PAUSE_NANOS_MIN, early));
        }
        return due;
    }

    private long nanosUntilDue(long sent) {
        return load.hasFixedRate() ? (long) (sent * 1e9 * PRODUCERS / load.recordsPerSecond()) : 0;
    }

    private void send(Producer<String, byte[]> producer, AccessLog values, long number, long dueNanos) {
        byte[] value = preparedValues.isEmpty()
                ? values.nextValue(load.records().bytes(), dueNanos)
                : preparedValues.get((int) (number % preparedValues.size()));
        int bytes = value.length;
        String key = load.records().keyed() ? "customer-" + number % KEYS : null;
        var _ = producer.send(new ProducerRecord<>(topic, key, value), (written, failure) -> {
            if (failure == null) {
                long now = System.nanoTime();
                acknowledgementNanos.recordValue(now - dueNanos);
                onAcknowledgement.accept(written.partition(), written.offset(), dueNanos, now);
                acknowledged.increment();
                threads.moved(bytes);
            } else {
                sendFailure.compareAndSet(null, failure);
            }
        });
    }

    private void consume(String group) throws InterruptedException {
        var settings = new HashMap<>(connection);
        settings.putAll(
                Map.of("group.id", group, "auto.offset.reset", "earliest", "isolation.level", "read_committed"));
        try (var consumer = new KafkaConsumer<>(settings, new ByteBufferDeserializer(), new ByteBufferDeserializer())) {
            consumer.subscribe(List.of(topic));
            while (consumer.assignment().isEmpty() && threads.isRunning()) {
                consumer.poll(Duration.ofMillis(100));
            }
            assignedGroups.incrementAndGet();
            while (threads.isRunning()) {
                var records = consumer.poll(Duration.ofMillis(500));
                long now = System.nanoTime();
                if (preparedValues.isEmpty()) {
                    for (var each : records) {
                        long due = AccessLog.dueNanos(each.value());
                        deliveryNanos.recordValue(now - due);
                        onDelivery.accept(each.partition(), each.offset(), due, now);
                    }
                }
                delivered.add(records.count());
                consumersPause.awaitEnd();
            }
        }
    }

    @Override
    public void close() {
        threads.close();
    }
}
