package io.millrace.broker.api.produce;

import io.millrace.protocol.RecordBatchFormat;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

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
    private final Map<Writer, Received> lastArrivals = new ConcurrentHashMap<>();

    private volatile long sweptNanos;

    record Writer(TopicIdPartition partition, long producerId, short epoch) {}

    /** A batch that this broker has received. */
    static final class Received {
        private final int sequence;
        private final long nanos;
        private volatile boolean awaitsRetry;

        private Received(int sequence, long nanos) {
            this.sequence = sequence;
            this.nanos = nanos;
        }
    }

    /**
     * @param mayOvertake whether an earlier batch of the writer may still be missing
     * @param earlier such a batch, if this broker has itself received one
     */
    record Arrival(
            Writer writer,
            Received batch,
            boolean mayOvertake,
            @Nullable Received earlier) {
        /** Notes the error that the producer gets for this batch. */
        void answered(Errors error) {
            batch.awaitsRetry = error.exception() instanceof RetriableException;
        }

        /** Whether a retry will close a gap before this batch. An invalid batch leaves a gap for good. */
        boolean followsRetriedBatch() {
            return earlier != null && earlier.awaitsRetry;
        }
    }

    UnknownProducers(long heapBytesMax) {
        this.entriesMax = heapBytesMax / ENTRY_BYTES;
    }

    /**
     * Notes a batch with a complete header. Called in the order of the connection, before anything can refuse it for a passing reason.
     *
     * @param electedNanos the latest time at which this broker may have become the leader
     */
    Arrival arrived(TopicIdPartition partition, ByteBuffer batch, long nowNanos, long electedNanos) {
        int at = batch.position();
        var writer = new Writer(
                partition, RecordBatchFormat.producerId(batch, at), RecordBatchFormat.producerEpoch(batch, at));
        var next = new Received(RecordBatchFormat.baseSequence(batch, at), nowNanos);
        if (writer.producerId() < 0) {
            return new Arrival(writer, next, false, null);
        }
        sweep(nowNanos);
        boolean hasRoom = lastArrivals.size() < entriesMax;
        Received last = hasRoom ? lastArrivals.put(writer, next) : lastArrivals.replace(writer, next);
        // Without room to recognise its retry, a refused producer would never get through.
        boolean mayOvertake =
                last == null ? hasRoom && nowNanos - electedNanos < KEPT_NANOS : isAfter(next.sequence, last.sequence);
        return new Arrival(writer, next, mayOvertake, mayOvertake ? last : null);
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
            lastArrivals.values().removeIf(last -> nowNanos - last.nanos >= KEPT_NANOS);
        }
    }
}
