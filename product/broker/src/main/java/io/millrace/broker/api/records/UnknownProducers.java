package io.millrace.broker.api.records;

import io.millrace.protocol.RecordBatchFormat;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;

/**
 * Finds the oldest unacknowledged batch of an idempotent producer that a log does not know. Safe for any thread.
 *
 * <p>A sequence above 0 from such a producer has two explanations: its state has expired, or an earlier batch was refused, perhaps by
 * another broker. Only the producer knows which. So the batch gets a retriable error. Producers retry from their oldest batch on, so
 * that is the first one whose sequence is not above that of the batch before it.
 */
final class UnknownProducers {
    static final int ENTRIES_MAX = 10_000;

    /** The default of {@code delivery.timeout.ms}. A later retry is refused once more. */
    static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(2);

    private static final long SWEEP_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Map<Writer, Arrival> lastArrivals = new ConcurrentHashMap<>();
    private volatile long sweptNanos;

    record Writer(TopicIdPartition partition, long producerId, short epoch) {}

    /** @param mayOvertake whether an earlier batch of the writer may still be missing */
    record Arrival(Writer writer, int sequence, long nanos, boolean mayOvertake) {}

    /** Notes a batch with a complete header. Called in the order of the connection, before anything can refuse it for a passing reason. */
    Arrival arrived(TopicIdPartition partition, ByteBuffer batch, long nowNanos) {
        int at = batch.position();
        var writer = new Writer(
                partition, RecordBatchFormat.producerId(batch, at), RecordBatchFormat.producerEpoch(batch, at));
        int sequence = RecordBatchFormat.baseSequence(batch, at);
        var arrival = new Arrival(writer, sequence, nowNanos, true);
        if (lastArrivals.isEmpty()) {
            return arrival;
        }
        sweep(nowNanos);
        Arrival last = lastArrivals.replace(writer, arrival);
        // Without room to recognise its retry, a refused producer would never get through.
        boolean mayOvertake = last == null ? hasRoom() : isAfter(sequence, last.sequence());
        return new Arrival(writer, sequence, nowNanos, mayOvertake);
    }

    /** The log has refused the batch because it does not know the producer. */
    void refused(Arrival batch) {
        if (hasRoom()) {
            lastArrivals.putIfAbsent(batch.writer(), batch);
        }
    }

    /** The log has the batch, and checks the sequences of its producer from now on. */
    void appended(Arrival batch) {
        if (!lastArrivals.isEmpty()) {
            lastArrivals.remove(batch.writer());
        }
    }

    private boolean hasRoom() {
        return lastArrivals.size() < ENTRIES_MAX;
    }

    /** Sequences continue with 0 after the largest integer. */
    private static boolean isAfter(int sequence, int other) {
        int distance = (sequence - other) & Integer.MAX_VALUE;
        return distance > 0 && distance < Integer.MAX_VALUE / 2;
    }

    private void sweep(long nowNanos) {
        if (Math.abs(nowNanos - sweptNanos) >= SWEEP_NANOS) {
            sweptNanos = nowNanos;
            lastArrivals.values().removeIf(last -> nowNanos - last.nanos() >= KEPT_NANOS);
        }
    }
}
