package io.millrace.cli.bench;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.wire.EncodedProduce;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;

/** Decides when batches may be sent and which of them count, and keeps the results. Pure, and safe for any thread. */
final class BatchRun {
    /** Producers wait for the readers from here on, so that the rate is one that both sustain. */
    private static final long UNREAD_BYTES_MAX = 256 << 20;

    private static final long UNREAD_BATCHES_MAX = 50_000;
    private static final int DIGITS = 3;

    /** @param batchesMax the run ends early after so many, and the warm-up after a quarter of them */
    record Plan(
            int partitions, int recordsPerBatch, int batchBytes, Duration warmup, Duration duration, long batchesMax) {}

    /** A batch on its way to the broker. */
    record Sent(int partition, long nanos, int crc) {}

    /**
     * @param checkedRecords also those of the warm-up
     * @param longestPauseNanos of the acknowledgements of any partition
     */
    record Result(
            Histogram acknowledgedNanos,
            Histogram readNanos,
            double seconds,
            long checkedRecords,
            long unacknowledgedBatches,
            long longestPauseNanos,
            boolean reachedSizeLimit) {}

    private enum Phase {
        NEW,
        WARMING_UP,
        MEASURING
    }

    private final Plan plan;
    private final List<BatchLedger> ledgers;
    private final long[] lastAcknowledgedNanos;
    private final Histogram acknowledgedNanos = new Histogram(DIGITS);
    private final Histogram readNanos = new Histogram(DIGITS);
    private Phase phase = Phase.NEW;
    private long phaseStartNanos;
    private long measuredNanos;
    private long longestPauseNanos;
    private long sentBatches;
    private long acknowledgedBatches;
    private long readBatches;
    private long unreadBatchesMax = UNREAD_BATCHES_MAX;
    private boolean ended;

    BatchRun(Plan plan) {
        this.plan = plan;
        this.ledgers = IntStream.range(0, plan.partitions())
                .mapToObj(index -> new BatchLedger(index, plan.recordsPerBatch()))
                .toList();
        this.lastAcknowledgedNanos = new long[plan.partitions()];
    }

    /** Counts a batch as sent, unless the run has ended or the readers are too far behind. The first one starts the clock. */
    synchronized boolean trySend(int partition, long nowNanos) {
        long unread = acknowledgedBatches - readBatches;
        if (hasEnded(nowNanos) || unread >= unreadBatchesMax || unread * plan.batchBytes() >= UNREAD_BYTES_MAX) {
            return false;
        }
        if (phase == Phase.NEW) {
            enter(Phase.WARMING_UP, nowNanos);
        }
        if (phase == Phase.WARMING_UP
                && (nowNanos - phaseStartNanos >= plan.warmup().toNanos() || sentBatches >= plan.batchesMax() / 4)) {
            enter(Phase.MEASURING, nowNanos);
        }
        ledgers.get(partition).sent();
        if (++sentBatches >= plan.batchesMax()) {
            end(nowNanos);
        }
        return true;
    }

    /** Keeps the writers close to the readers from now on. Under a quota, reading a large backlog would take far longer than the run. */
    synchronized void readsThrottled() {
        unreadBatchesMax = plan.partitions();
    }

    private void enter(Phase next, long nowNanos) {
        phase = next;
        phaseStartNanos = nowNanos;
        Arrays.fill(lastAcknowledgedNanos, nowNanos);
    }

    synchronized boolean isWarm() {
        return phase == Phase.MEASURING;
    }

    synchronized boolean hasEnded(long nowNanos) {
        if (isWarm() && nowNanos - phaseStartNanos >= plan.duration().toNanos()) {
            end(phaseStartNanos + plan.duration().toNanos());
        }
        return ended;
    }

    /** Allows no further batches. Those in flight still count, and so does the time that they take. */
    synchronized void end(long nowNanos) {
        if (!ended && isWarm()) {
            IntStream.range(0, plan.partitions()).forEach(partition -> measureUntil(partition, nowNanos));
        }
        ended = true;
    }

    private void measureUntil(int partition, long nowNanos) {
        measuredNanos = Math.max(measuredNanos, nowNanos - phaseStartNanos);
        longestPauseNanos = Math.max(longestPauseNanos, nowNanos - lastAcknowledgedNanos[partition]);
    }

    synchronized void acknowledged(Sent batch, long offset, long nowNanos) {
        ledgers.get(batch.partition()).acknowledged(offset, batch.crc());
        acknowledgedBatches++;
        if (counts(batch.nanos())) {
            acknowledgedNanos.recordValue(nowNanos - batch.nanos());
            measureUntil(batch.partition(), nowNanos);
        }
        lastAcknowledgedNanos[batch.partition()] = nowNanos;
    }

    /** @param batch has the time at which it was sent as its stamp */
    void read(int partition, ByteBuffer batch, long nowNanos) {
        boolean hasValidCrc = RecordBatchFormat.hasValidCrc(batch, 0);
        long sentNanos = EncodedProduce.stampOf(batch);
        synchronized (this) {
            if (ledgers.get(partition)
                    .read(
                            RecordBatchFormat.baseOffset(batch, 0),
                            RecordBatchFormat.recordCount(batch, 0),
                            RecordBatchFormat.crc(batch, 0),
                            hasValidCrc)) {
                readBatches++;
                if (counts(sentNanos)) {
                    readNanos.recordValue(Math.max(0, nowNanos - sentNanos));
                }
            }
        }
    }

    private boolean counts(long sentNanos) {
        return isWarm() && sentNanos - phaseStartNanos >= 0;
    }

    synchronized long position(int partition) {
        return ledgers.get(partition).position();
    }

    synchronized boolean isReadTo(int partition, long endOffset) {
        return ledgers.get(partition).isReadTo(endOffset);
    }

    synchronized long readRecords() {
        return readBatches * plan.recordsPerBatch();
    }

    synchronized Result result() {
        return new Result(
                acknowledgedNanos.copy(),
                readNanos.copy(),
                measuredNanos / 1e9,
                acknowledgedBatches * plan.recordsPerBatch(),
                sentBatches - acknowledgedBatches,
                longestPauseNanos,
                sentBatches >= plan.batchesMax());
    }
}
