package io.millrace.broker.api.produce;

import io.millrace.protocol.RecordBatchFormat;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;

/**
 * Finds the oldest unacknowledged batch of an idempotent producer that a log does not know. Safe for any thread.
 *
 * <p>A sequence above 0 from such a producer has two explanations: its state has expired, or an earlier batch was refused. The second is
 * possible if this broker has received an earlier batch and not appended it, or if it is a new leader. The batch then gets a retriable
 * error. Producers retry from their oldest batch on, so that is the first one whose sequence is not above that of the batch before it.
 *
 * <p>Other batches get no error, because some clients do not retry safely: KafkaJS reuses the sequences of the whole request.
 */
final class UnknownProducers {
    static final int ENTRY_BYTES = 120;

    /** For so long a producer can have an earlier batch in flight: the default of {@code delivery.timeout.ms}. */
    static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(2);

    private static final long SWEEP_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final long entriesMax;

    /** Has the writers whose last batch is in progress or was refused. */
    private final Map<Writer, LastBatch> lastArrivals = new ConcurrentHashMap<>();

    private volatile long sweptNanos;

    record Writer(TopicIdPartition partition, long producerId, short epoch) {}

    /**
     * @param mayOvertake whether an earlier batch of the writer may still be missing
     * @param followsUnwritten whether this broker has itself received such a batch, which its producer will send again
     */
    record Arrival(Writer writer, int sequence, long nanos, boolean mayOvertake, boolean followsUnwritten) {}

    private record LastBatch(int sequence, long nanos, boolean isTooLarge) {}

    UnknownProducers(long heapBytesMax) {
        this.entriesMax = heapBytesMax / ENTRY_BYTES;
    }

    /**
     * Notes a batch with a complete header. Called in the order of the connection, before anything can refuse it for a passing reason.
     *
     * @param electedNanos the latest time at which this broker may have become the leader
     */
    Arrival arrived(TopicIdPartition partition, ByteBuffer batch, long nowNanos, long electedNanos) {
        return note(partition, batch, nowNanos, electedNanos, false);
    }

    /**
     * Notes a batch that exceeds the topic's limit. Java's producer splits it, and sends the same sequences again. Other clients give it up,
     * so a known producer learns of the gap behind it at once.
     */
    void arrivedTooLarge(TopicIdPartition partition, ByteBuffer batch, long nowNanos) {
        note(partition, batch, nowNanos, nowNanos, true);
    }

    private Arrival note(
            TopicIdPartition partition, ByteBuffer batch, long nowNanos, long electedNanos, boolean isTooLarge) {
        int at = batch.position();
        var writer = new Writer(
                partition, RecordBatchFormat.producerId(batch, at), RecordBatchFormat.producerEpoch(batch, at));
        int sequence = RecordBatchFormat.baseSequence(batch, at);
        var arrival = new Arrival(writer, sequence, nowNanos, false, false);
        if (writer.producerId() < 0) {
            return arrival;
        }
        sweep(nowNanos);
        boolean hasRoom = lastArrivals.size() < entriesMax;
        var next = new LastBatch(sequence, nowNanos, isTooLarge);
        LastBatch last = hasRoom ? lastArrivals.put(writer, next) : lastArrivals.replace(writer, next);
        // Without room to recognise its retry, a refused producer would never get through.
        boolean mayOvertake =
                last == null ? hasRoom && nowNanos - electedNanos < KEPT_NANOS : isAfter(sequence, last.sequence());
        return mayOvertake
                ? new Arrival(writer, sequence, nowNanos, true, last != null && !last.isTooLarge())
                : arrival;
    }

    /** The log has the batch, or has refused its sequence. So the log itself checks the later sequences of that producer. */
    void settled(Arrival batch) {
        if (batch.writer().producerId() >= 0) {
            lastArrivals.remove(batch.writer());
        }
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
