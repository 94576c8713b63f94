package io.millrace.benchmarks.compare;

import io.millrace.protocol.wire.EncodedProduce;
import io.millrace.protocol.wire.WireConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;

/**
 * Produces 10,000 records per second in batches of 10, and measures the time until a consumer has them. It counts from when a batch was due, so a
 * pause of the server delays all later batches (no coordinated omission).
 */
final class DeliveryLoad {
    private static final ProduceLoad BATCHES = new ProduceLoad(10, 1024, 1, true);
    private static final long INTERVAL_NANOS = 1_000_000;
    /** The first batches create the logs' files. */
    private static final int UNMEASURED_BATCHES = 1000;

    private final LoadTopic topic;
    private final EncodedProduce request;
    private final long batches;
    private final long startNanos;
    private final Histogram latenciesNanos = new Histogram(3);
    private long arrived;

    DeliveryLoad(LoadTopic topic, Duration period) {
        this.topic = topic;
        this.request = BATCHES.request(topic);
        this.batches = UNMEASURED_BATCHES + period.toNanos() / INTERVAL_NANOS;
        this.startNanos = System.nanoTime();
    }

    /** Returns the latencies in nanoseconds. */
    Histogram run() throws IOException {
        try (var producer = LoopbackChannel.connect(topic.leaderPorts().getFirst());
                var threads = new LoadThreads()) {
            threads.start(() -> produce(producer));
            threads.start(() -> receiveAcknowledgements(producer));
            consume(threads);
        }
        return latenciesNanos;
    }

    private long nanosSinceDue(long batch) {
        return System.nanoTime() - startNanos - batch * INTERVAL_NANOS;
    }

    private void produce(WireConnection producer) throws IOException {
        for (long batch = 0; batch < batches; batch++) {
            while (nanosSinceDue(batch) < 0) {
                LockSupport.parkNanos(-nanosSinceDue(batch));
            }
            producer.send(request.to((int) (batch % topic.partitions())));
        }
    }

    private void receiveAcknowledgements(WireConnection producer) throws IOException {
        for (long batch = 0; batch < batches; batch++) {
            EncodedProduce.awaitAcknowledgement(producer);
        }
    }

    private void consume(LoadThreads threads) throws IOException {
        try (var consumer = new FetchingConsumer(topic, false)) {
            while (arrived < batches && threads.isRunning()) {
                consumer.poll((partition, offset, _) ->
                        arrived(offset / BATCHES.recordsPerBatch() * topic.partitions() + partition));
            }
        }
    }

    private void arrived(long batch) {
        arrived++;
        if (batch >= UNMEASURED_BATCHES) {
            latenciesNanos.recordValue(nanosSinceDue(batch));
        }
    }
}
