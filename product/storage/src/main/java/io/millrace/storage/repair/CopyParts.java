package io.millrace.storage.repair;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.storage.LogCopy;
import io.millrace.storage.LogRepairs;
import io.millrace.storage.log.LogState;
import io.millrace.storage.partition.SegmentedLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.CorruptRecordException;

/** Requests a range of offsets from another replica part by part, and rejects the parts that do not belong into this log. */
record CopyParts(SegmentedLog log, LogRepairs.Source source) {
    /** Receives the parts in order, on a thread that may block. */
    interface Receiver {
        void accept(long fromOffset, LogCopy part) throws IOException;
    }

    /** Returns each batch in a buffer of its own. Throws a {@link CorruptRecordException} unless they are complete, intact and in order. */
    static List<ByteBuffer> checkedBatches(ByteBuffer bytes) {
        List<ByteBuffer> batches = new ArrayList<>();
        long nextOffset = 0;
        int at = bytes.position();
        while (at < bytes.limit()) {
            if (!RecordBatchFormat.isIntact(bytes, at, bytes.limit())
                    || RecordBatchFormat.baseOffset(bytes, at) < nextOffset) {
                throw new CorruptRecordException("the batch at byte " + at + " of the copy is damaged");
            }
            int size = RecordBatchFormat.sizeInBytes(bytes, at);
            batches.add(bytes.slice(at, size));
            nextOffset = RecordBatchFormat.lastOffset(bytes, at) + 1;
            at += size;
        }
        return batches;
    }

    CompletableFuture<Void> read(long from, long to, Receiver receiver) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        readNext(from, to, receiver, done);
        return done;
    }

    private void readNext(long from, long to, Receiver receiver, CompletableFuture<Void> done) {
        if (from >= to) {
            done.complete(null);
            return;
        }
        var _ = source.read(from, to)
                .thenAcceptAsync(
                        part -> {
                            if (part.endOffset() <= from || part.endOffset() > to) {
                                throw new CorruptRecordException(
                                        "the copy of the offsets from " + from + " ends at " + part.endOffset());
                            }
                            RepairRun.run(
                                    log,
                                    () -> receiver.accept(
                                            from,
                                            !part.intact() || hasSameHistory(part, to)
                                                    ? part
                                                    : LogCopy.missing(part.endOffset(), part.origin())));
                            readNext(part.endOffset(), to, receiver, done);
                        },
                        log.volume().helpers())
                .exceptionally(failure -> {
                    done.completeExceptionally(failure);
                    return null;
                });
    }

    /**
     * Two logs with the same leader epoch at an offset have the same records up to there (KIP-101). So a replica that is out of sync can
     * be the source, but not for records that it has from a deposed leader.
     */
    private boolean hasSameHistory(LogCopy part, long requestEnd) {
        LogState state = log.state();
        int epochBehind = state.epochs().epochAt(requestEnd).orElse(-1);
        if (requestEnd < state.end().offset() && epochBehind >= 0 && epochBehind == part.epochBehindRequest()) {
            return true;
        }
        int epoch = state.epochs().epochAt(part.endOffset() - 1).orElse(-1);
        // An epoch that starts in a damaged range behind the recovery point, or among compacted batches, is recorded
        // too late.
        boolean mayStartLate = state.incompleteProducersFrom() < part.endOffset() && epoch != epochBehind;
        boolean isCompacted = part.origin().compacted() || RepairRun.isCompacted(log);
        boolean isCommitted = part.endOffset() <= part.origin().committed();
        return (epoch == part.epoch() && !mayStartLate) || (isCommitted && (mayStartLate || isCompacted));
    }
}
