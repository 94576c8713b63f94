package io.millrace.cli.record;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Limits the records that wait in a producer to what the brokers acknowledge in about a second. The producer's timeout includes that wait, so
 * a fixed backlog would expire behind a slow link, a quota or small batches. One thread sends, and any thread reports answers.
 */
final class SendBacklog {
    private static final int BYTES_MIN = 64 << 10;

    /** The garbage collector would copy a larger backlog again and again. */
    private static final int BYTES_MAX = 4 << 20;

    /** Counts for the objects that the producer keeps with each record. */
    private static final int RECORD_OVERHEAD_BYTES = 100;

    private static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private final LongSupplier nanos;
    private final AtomicLong answered = new AtomicLong();
    private int limit = BYTES_MIN;
    private long sent;

    /** The backlog cannot be full before so much is sent. It saves reading the other thread's count at each record. */
    private long sentMax = BYTES_MIN;

    SendBacklog(LongSupplier nanos) {
        this.nanos = nanos;
    }

    static int weight(ProducerRecord<byte[], byte[]> next) {
        int weight = RECORD_OVERHEAD_BYTES + size(next.key()) + size(next.value());
        for (Header header : next.headers()) {
            weight += header.key().length() + size(header.value());
        }
        return weight;
    }

    static int size(byte @Nullable [] bytes) {
        return bytes == null ? 0 : bytes.length;
    }

    /** @param flush waits for all answers. It runs if the backlog is full */
    void sent(int weight, Runnable flush) {
        sent += weight;
        if (sent <= sentMax) {
            return;
        }
        if (sent > answered.get() + limit) {
            long startNanos = nanos.getAsLong();
            flush.run();
            boolean wasQuick = nanos.getAsLong() - startNanos < WAIT_NANOS_MAX;
            limit = Math.clamp(wasQuick ? limit * 2 : limit / 2, BYTES_MIN, BYTES_MAX);
        }
        sentMax = answered.get() + limit;
    }

    void answered(int weight) {
        answered.addAndGet(weight);
    }
}
