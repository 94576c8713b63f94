package io.millrace.storage.repair;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.TransactionMarker;
import io.millrace.storage.AbortedRecords;
import io.millrace.storage.LogDamage;
import io.millrace.storage.log.LogState;
import io.millrace.storage.log.SegmentList;
import io.millrace.storage.partition.SegmentedLog;
import io.millrace.storage.read.LogReader;
import io.millrace.storage.recovery.IntactBatches;
import io.millrace.storage.recovery.ProducerLoader;
import io.millrace.storage.segment.BatchCursor;
import io.millrace.storage.verification.LogProducer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Reads from a log what {@link GapBatches} needs to know about the transactions that are open at a damaged range. */
final class GapTransactions {
    private GapTransactions() {}

    /** @param present the producers at the end of the log */
    static GapBatches gapFor(SegmentedLog log, LogDamage range, List<LogProducer> present) throws IOException {
        LogState state = log.state();
        boolean isIndexReliable = state.incompleteProducersFrom() > range.lastOffset();
        // The latest get the free offsets first: an early one may have had its marker in damage before the log start.
        List<LogProducer> open = ProducerLoader.producersAt(log.volume(), state, range.firstOffset()).stream()
                .filter(producer -> producer.transactionStart() >= 0)
                .sorted(Comparator.comparingLong(LogProducer::transactionStart).reversed())
                .toList();
        Map<Long, GapBatches.Sequel> sequels = new HashMap<>();
        for (LogProducer producer : open) {
            // Behind damage before the log start, the writer may know a later start of the same transaction.
            if (present.stream()
                    .anyMatch(now -> now.producerId() == producer.producerId()
                            && now.transactionStart() >= 0
                            && now.transactionStart() < range.firstOffset())) {
                sequels.put(producer.producerId(), GapBatches.Sequel.STILL_OPEN);
            }
        }
        findNextMarkers(
                log,
                range.lastOffset() + 1,
                open.stream().map(LogProducer::producerId).collect(Collectors.toSet()),
                sequels);
        List<AbortedRecords> aborted =
                LogReader.abortedTransactions(state.segments(), range.firstOffset(), range.lastOffset() + 1);
        List<GapBatches.Open> transactions = new ArrayList<>();
        open.stream()
                .map(producer -> new GapBatches.Open(
                        producer,
                        aborted.stream()
                                .filter(each -> each.producerId() == producer.producerId()
                                        && each.firstOffset() < range.firstOffset())
                                .mapToLong(AbortedRecords::lastOffset)
                                .findFirst()
                                .orElse(-1),
                        sequels.getOrDefault(producer.producerId(), GapBatches.Sequel.NO_MARKER)))
                .forEach(transactions::add);
        // The indexes also know a transaction whose records were all in earlier damage.
        aborted.stream()
                .filter(each -> each.firstOffset() < range.firstOffset()
                        && range.contains(each.lastOffset())
                        && open.stream().noneMatch(producer -> producer.producerId() == each.producerId()))
                .forEach(each -> transactions.add(new GapBatches.Open(
                        producerOf(each, present), each.lastOffset(), GapBatches.Sequel.NO_MARKER)));
        SegmentList segments = state.segments();
        int index = segments.floor(range.segmentBaseOffset());
        var markers = new LostMarkers(
                log.volume().disk(),
                segments.get(index),
                segments.endOf(index, log.end().offset()),
                range);
        return new GapBatches(
                range,
                state.epochs(),
                transactions,
                isIndexReliable,
                !open.isEmpty() && markers.arePossible(),
                log.volume().nowMs());
    }

    private static LogProducer producerOf(AbortedRecords transaction, List<LogProducer> present) {
        return present.stream()
                .filter(producer -> producer.producerId() == transaction.producerId())
                .findFirst()
                .orElse(new LogProducer(transaction.producerId(), (short) 0, -1, 0, -1, transaction.firstOffset()));
    }

    private static void findNextMarkers(
            SegmentedLog log, long from, Set<Long> producers, Map<Long, GapBatches.Sequel> found) throws IOException {
        if (found.size() == producers.size()) {
            return;
        }
        SegmentList segments = log.state().segments();
        // The marker of such an abort can be in later damage.
        Map<Long, Long> nextAborts = LogReader.abortedTransactions(
                        segments, from, log.end().offset())
                .stream()
                .collect(Collectors.toMap(AbortedRecords::producerId, AbortedRecords::lastOffset, Math::min));
        for (int i = segments.floor(from); i < segments.size() && found.size() < producers.size(); i++) {
            try (var batches = IntactBatches.from(
                    log.volume().disk(),
                    segments.get(i),
                    from,
                    segments.endOf(i, log.end().offset()))) {
                while (found.size() < producers.size() && batches.next()) {
                    BatchCursor batch = batches.batch();
                    long producerId = RecordBatchFormat.producerId(batch.header(), batch.headerIndex());
                    TransactionMarker marker = batch.baseOffset() >= from
                                    && producers.contains(producerId)
                                    && RecordBatchFormat.isControl(batch.header(), batch.headerIndex())
                            ? TransactionMarker.read(batch.batch(), 0)
                            : null;
                    if (marker != null) {
                        boolean commits = marker.commit()
                                && batch.baseOffset() < nextAborts.getOrDefault(producerId, Long.MAX_VALUE);
                        found.putIfAbsent(producerId, commits ? GapBatches.Sequel.COMMIT : GapBatches.Sequel.ABORT);
                    }
                }
            }
        }
    }
}
