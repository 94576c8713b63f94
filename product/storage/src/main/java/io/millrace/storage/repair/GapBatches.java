package io.millrace.storage.repair;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.TransactionMarker;
import io.millrace.storage.LogDamage;
import io.millrace.storage.LogRepairs;
import io.millrace.storage.log.LeaderEpochs;
import io.millrace.storage.verification.LogProducer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.apache.kafka.common.errors.PolicyViolationException;

/**
 * Makes the batches that take the place of offsets that are given up: transaction markers that were lost with them, and batches without
 * records for the rest, which consumers and followers pass as they pass compacted ones. Pure.
 */
final class GapBatches {
    private static final int NONE = -1;

    private final LogDamage range;
    private final LeaderEpochs epochs;
    private final NavigableMap<Long, ByteBuffer> markers = new TreeMap<>();
    private final List<LogRepairs.Offsets> abortedWithoutProof = new ArrayList<>();

    /** What follows the range for a transaction that is open at its start. */
    enum Sequel {
        /** The producer's next marker, or the lack of one. */
        COMMIT,
        ABORT,
        NO_MARKER,
        /** The log knows that the transaction has not ended. */
        STILL_OPEN
    }

    /**
     * A transaction that is open at the start of the range.
     *
     * @param abortOffset offset of its abort marker according to the transaction indexes, -1 if they have none
     */
    record Open(LogProducer producer, long abortOffset, Sequel sequel) {}

    /**
     * @param isIndexReliable whether the transaction indexes were written while the range was intact. Otherwise a lost marker may have been
     *     either kind, and its transaction is aborted
     */
    GapBatches(
            LogDamage range,
            LeaderEpochs epochs,
            List<Open> transactions,
            boolean isIndexReliable,
            boolean mayHaveMarkers,
            long nowMs) {
        this.range = range;
        this.epochs = epochs;
        transactions.stream()
                .filter(open -> range.contains(open.abortOffset()))
                .forEach(open -> markers.put(open.abortOffset(), marker(open, false, nowMs)));
        List<Open> undecided = transactions.stream()
                .filter(open -> !range.contains(open.abortOffset()) && (!isIndexReliable || open.abortOffset() < 0))
                .sorted(Comparator.comparing(open -> open.sequel() == Sequel.ABORT))
                .toList();
        for (Open open : mayHaveMarkers ? undecided : List.<Open>of()) {
            if (!isIndexReliable) {
                abort(open, nowMs);
            } else if (open.sequel() == Sequel.ABORT || open.sequel() == Sequel.NO_MARKER) {
                freeOffset().ifPresent(offset -> markers.put(offset, marker(open, true, nowMs)));
            }
        }
    }

    /** Without a free offset, the producer's next abort marker ends this transaction too. */
    private void abort(Open open, long nowMs) {
        abortedWithoutProof.add(new LogRepairs.Offsets(open.producer().transactionStart(), range.firstOffset() - 1));
        OptionalLong offset = freeOffset();
        if (offset.isPresent()) {
            markers.put(offset.getAsLong(), marker(open, false, nowMs));
        } else if (open.sequel() != Sequel.ABORT) {
            throw new PolicyViolationException("Offsets " + range.firstOffset() + " to " + range.lastOffset()
                    + " may have had the marker of any of several transactions, so aborted records could become visible."
                    + " Delete the records up to there instead: millrace topic purge TOPIC --before TIME");
        }
    }

    private OptionalLong freeOffset() {
        return LongStream.rangeClosed(range.firstOffset(), range.lastOffset())
                .filter(offset -> !markers.containsKey(offset))
                .findFirst();
    }

    private static ByteBuffer marker(Open open, boolean commit, long nowMs) {
        LogProducer producer = open.producer();
        return new TransactionMarker(commit, Math.max(0, producer.coordinatorEpoch()))
                .batch(nowMs, producer.producerId(), producer.epoch());
    }

    /** See {@link LogRepairs.Loss#aborted}. */
    List<LogRepairs.Offsets> abortedWithoutProof() {
        return abortedWithoutProof;
    }

    /** Such a transaction may have been committed, and its records are intact. So only the user can decide to hide them. */
    void refuseAbortsWithoutProof() {
        if (!abortedWithoutProof.isEmpty()) {
            throw new PolicyViolationException("Offsets " + range.firstOffset() + " to " + range.lastOffset()
                    + " may have had the marker of a transaction within the offsets " + abortedWithoutProof
                    + ". Giving them up aborts that transaction, even if it was committed."
                    + " Save its records with 'millrace consume -X isolation.level=read_uncommitted' if you need them."
                    + " Then run the command again with --abort-transactions.");
        }
    }

    /** Returns batches for all offsets of the range. */
    ByteBuffer batches() {
        NavigableSet<Long> starts = new TreeSet<>(List.of(range.firstOffset(), range.lastOffset() + 1));
        epochs.starts().stream()
                .map(LeaderEpochs.Start::offset)
                .filter(range::contains)
                .forEach(starts::add);
        markers.keySet().forEach(offset -> starts.addAll(List.of(offset, offset + 1)));
        ByteBuffer all = ByteBuffer.allocate(starts.size() * LostMarkers.MARKER_BYTES);
        for (long start : starts.headSet(range.lastOffset(), true)) {
            int epoch = epochs.epochAt(start).orElse(NONE);
            ByteBuffer marker = markers.get(start);
            if (marker == null) {
                all.put(RecordBatchFormat.emptyBatch(start, Objects.requireNonNull(starts.higher(start)) - 1, epoch));
            } else {
                RecordBatchFormat.assign(marker, 0, start, epoch);
                all.put(marker.duplicate());
            }
        }
        return all.flip();
    }
}
