package io.millrace.replication;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.storage.LogCopy;
import io.millrace.storage.LogRepairs;
import io.millrace.storage.PartitionLog;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicIdPartition;

/**
 * The transactions that a truncation splits: they have records before its offset, and no marker there. The log that remains aborts them, so the
 * copy of the removed part needs their earlier records too. Their outcome does not count, so that the copy of a replica that was behind is a
 * prefix of the others. No index has the start of a committed transaction.
 */
final class SplitTransactions {
    private static final long FIRST_WINDOW = 1_024;

    private final LogRepairs logs;
    private final TopicIdPartition id;
    private final long offset;

    /** The producers whose transaction has no known start yet. Each step of the search begins after the previous one has ended. */
    private final Set<Long> searched = new HashSet<>();

    /** By producer id: no earlier batch belongs to the transaction. */
    private final Map<Long, Long> starts = new HashMap<>();

    private SplitTransactions(LogRepairs logs, TopicIdPartition id, long offset) {
        this.logs = logs;
        this.id = id;
        this.offset = offset;
    }

    /** Reads the part from the offset to the end, and goes back from the offset only as far as it must. */
    static CompletableFuture<SplitTransactions> find(LogRepairs logs, PartitionLog log, long offset, long end) {
        var split = new SplitTransactions(logs, log.partition(), offset);
        long logStart = log.localStartOffset();
        if (offset <= logStart) {
            return CompletableFuture.completedFuture(split);
        }
        Set<Long> decided = new HashSet<>();
        return split.scan(offset, end, batch -> split.noteLater(batch, decided))
                .thenCompose(_ -> split.searchBack(logStart, offset, FIRST_WINDOW))
                .thenCompose(_ -> log.producers())
                .thenApply(producers -> {
                    producers.stream()
                            .filter(each -> each.transactionStart() >= 0 && each.transactionStart() < offset)
                            .forEach(open ->
                                    split.starts.put(open.producerId(), Math.max(logStart, open.transactionStart())));
                    return split;
                });
    }

    /** Only a producer's first transaction behind the offset can have begun before it. */
    private void noteLater(ByteBuffer batch, Set<Long> decided) {
        long producerId = RecordBatchFormat.producerId(batch, 0);
        if (isBoundary(batch) && decided.add(producerId) && RecordBatchFormat.isControl(batch, 0)) {
            searched.add(producerId);
        }
    }

    /** Whether no transaction of the producer has records both before this batch and from it on. */
    private static boolean isBoundary(ByteBuffer batch) {
        return RecordBatchFormat.isTransactional(batch, 0)
                && (RecordBatchFormat.isControl(batch, 0) || RecordBatchFormat.baseSequence(batch, 0) == 0);
    }

    private CompletableFuture<Void> searchBack(long logStart, long before, long window) {
        if (searched.isEmpty() || before <= logStart) {
            searched.forEach(producerId -> starts.put(producerId, logStart));
            return CompletableFuture.completedFuture(null);
        }
        long from = Math.max(logStart, before - window);
        return scan(from, before, this::noteEarlier).thenCompose(_ -> {
            searched.removeAll(starts.keySet());
            return searchBack(logStart, from, 2 * window);
        });
    }

    private void noteEarlier(ByteBuffer batch) {
        long producerId = RecordBatchFormat.producerId(batch, 0);
        if (isBoundary(batch) && searched.contains(producerId)) {
            long base = RecordBatchFormat.baseOffset(batch, 0);
            starts.put(producerId, RecordBatchFormat.isControl(batch, 0) ? base + 1 : base);
        }
    }

    private CompletableFuture<Void> scan(long from, long end, Consumer<ByteBuffer> action) {
        return from >= end
                ? CompletableFuture.completedFuture(null)
                : logs.copy(id, from, end).thenCompose(part -> {
                    batches(part).forEach(action);
                    return scan(part.endOffset(), end, action);
                });
    }

    private static List<ByteBuffer> batches(LogCopy part) {
        List<ByteBuffer> batches = new ArrayList<>();
        ByteBuffer all = part.batches();
        for (int at = all.position(); at < all.limit(); at += batches.getLast().limit()) {
            batches.add(all.slice(at, RecordBatchFormat.sizeInBytes(all, at)));
        }
        return batches;
    }

    /** Returns the offset at which the copy has to begin. */
    long start() {
        return starts.values().stream().reduce(offset, Math::min);
    }

    /** Returns the batches of a part that belong into the copy: all from the offset on, and those of these transactions before it. */
    ByteBuffer select(LogCopy part) {
        ByteBuffer selected = ByteBuffer.allocate(part.batches().remaining());
        batches(part).stream().filter(this::isNeeded).forEach(selected::put);
        return selected.flip();
    }

    private boolean isNeeded(ByteBuffer batch) {
        return RecordBatchFormat.lastOffset(batch, 0) >= offset
                || (RecordBatchFormat.isTransactional(batch, 0)
                        && RecordBatchFormat.baseOffset(batch, 0)
                                >= starts.getOrDefault(RecordBatchFormat.producerId(batch, 0), offset));
    }
}
