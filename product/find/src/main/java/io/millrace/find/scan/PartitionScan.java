package io.millrace.find.scan;

import io.millrace.find.filter.BlockIndexer;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.records.FetchedBatches;
import io.millrace.remote.read.ReadRequest;
import io.millrace.remote.read.ReadResult;
import io.millrace.replication.partition.Partition;
import io.millrace.storage.LogDamage;
import io.millrace.storage.LogPosition;
import io.millrace.storage.LogSlice;
import io.millrace.storage.PartitionLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.internal.Record;
import org.jspecify.annotations.Nullable;

/**
 * Reads one partition for one step. Used once.
 *
 * <p>It also reads behind the last stable offset, because a record that does not match cannot change the answer, however its transaction
 * ends. So only a match waits for an open transaction.
 */
final class PartitionScan implements FetchedBatches.Visitor {
    private static final String OPEN_TRANSACTION =
            "An open transaction holds back a matching record. Search again when it has ended; see 'millrace transaction list'";

    private final ScanStep step;
    private final Partition partition;
    private final PartitionLog log;
    private final ReadPlan plan;
    private final OffsetSpan span;
    private final TopicPartition id;
    private long next;
    private long stableOffset;
    private @Nullable String problem;
    private @Nullable BlockIndexer indexer;

    /** The offset behind the batch that is being read. */
    private long batchEnd;

    /** The offset of a match that is not stable. */
    private long heldOffset = Long.MAX_VALUE;

    PartitionScan(ScanStep step, Partition partition, PartitionLog log, ReadPlan plan, OffsetSpan span) {
        this.step = step;
        this.partition = partition;
        this.log = log;
        this.plan = plan;
        this.span = span;
        this.id = span.id();
        this.next = span.next();
    }

    /** Returns what is left to read. */
    OffsetSpan run(LogPosition committed) {
        stableOffset = partition.lastStable(committed).offset();
        boolean goesOn = true;
        while (goesOn && problem == null && next < span.end() && step.mayRead()) {
            ReadPlan.Stretch stretch = plan.from(Math.max(next, log.logStartOffset()), span.end());
            next = stretch.start();
            if (next < span.end()) {
                goesOn = tryToRead(stretch, committed);
            }
        }
        OffsetSpan rest = span.between(next, span.end());
        return problem == null ? rest : rest.stoppedBy(problem);
    }

    /** Returns false if the records have to be downloaded first. */
    private boolean tryToRead(ReadPlan.Stretch stretch, LogPosition committed) {
        int bytesMax = stretch.isSingle() ? 1 : Math.clamp(step.pace().readBytesMax(), 1, ScanStep.READ_BYTES);
        var request = new ReadRequest(next, bytesMax, committed, true, true, stretch.isSingle(), true);
        try {
            switch (step.reads().read(log, request)) {
                case ReadResult.Records records -> read(stretch, records, committed);
                case ReadResult.Waiting waiting -> {
                    problem = waiting.failure();
                    if (problem == null) {
                        step.waitsForDownload();
                    }
                    return false;
                }
            }
        } catch (OffsetOutOfRangeException e) {
            problem = next < log.logStartOffset() ? null : "The log was truncated during the search. Search again";
        } catch (IOException | KafkaException e) {
            skipKnownDamage(String.valueOf(e.getMessage()));
        }
        return true;
    }

    private void skipKnownDamage(String failure) {
        Optional<LogDamage> damage =
                log.damage().stream().filter(range -> range.contains(next)).findFirst();
        if (damage.isPresent()) {
            skipTo(damage.get().lastOffset() + 1, "The records are damaged. Run 'millrace doctor'");
        } else {
            problem = failure;
        }
    }

    private void skipTo(long offset, String reason) {
        long end = Math.clamp(offset, next + 1, span.end());
        step.add(new SearchGap(span.topic(), span.partition(), next, end - 1, false, reason));
        next = end;
    }

    private void read(ReadPlan.Stretch stretch, ReadResult.Records records, LogPosition committed) throws IOException {
        LogSlice slice = records.slice();
        int readBytes = 0;
        try {
            if (slice.isEmpty()) {
                passEmptyEnd(committed);
                return;
            }
            ByteBuffer page = step.buffer().clear();
            slice.copyTo(page, 0);
            readBytes = slice.sizeInBytes();
            visit(stretch, records, page.flip());
        } finally {
            slice.release();
            step.worked(readBytes);
        }
    }

    /** Compaction can leave a log without batches at its end. An empty read also precedes the report of damage. */
    private void passEmptyEnd(LogPosition committed) {
        if (span.end() <= Math.min(committed.offset(), log.compactedTo())) {
            next = span.end();
        } else {
            problem = "The leader returns no records there. Search again, or run 'millrace doctor'";
        }
    }

    private void visit(ReadPlan.Stretch stretch, ReadResult.Records records, ByteBuffer page) {
        LogSlice slice = records.slice();
        long start = next;
        indexer = stretch.indexer();
        batchEnd = start;
        var batches = new FetchedBatches(span.partition(), start, stretch.end(), this);
        try {
            batches.read(page, aborted(records), (_, size) -> {
                ByteBuffer whole = ByteBuffer.allocate(Math.min(size, slice.sizeInBytes()));
                slice.copyTo(whole, 0);
                return whole.flip();
            });
            next = Math.min(batches.nextOffset(), heldOffset);
            if (next == start && problem == null) {
                problem = "The leader returns no whole batch there. Search again, or run 'millrace doctor'";
            }
            plan.finished(start, next, slice.sizeInBytes());
        } catch (FetchedBatches.DamageException e) {
            next = batches.nextOffset();
            slice.failedToRead(e);
            problem = e.getMessage() + ". Run 'millrace doctor'";
        } catch (IOException e) {
            next = batches.nextOffset();
            skipTo(batchEnd, String.valueOf(e.getMessage()));
        }
    }

    private static List<AbortedTransaction> aborted(ReadResult.Records records) {
        return records.aborted().stream()
                .map(each -> new AbortedTransaction()
                        .setProducerId(each.producerId())
                        .setFirstOffset(each.firstOffset()))
                .toList();
    }

    /** An overdue read visits one more record, at which it stops. */
    @Override
    public boolean wants(ByteBuffer batch) {
        batchEnd = RecordBatchFormat.lastOffset(batch, 0) + 1;
        boolean isWhole = batch.limit() == RecordBatchFormat.sizeInBytes(batch, 0);
        return indexer == null || !isWhole || isOverdue() || !indexer.addIfUnwanted(batch);
    }

    @Override
    public boolean visit(int index, Record entry) {
        if (indexer != null) {
            indexer.add(entry);
        }
        long offset = entry.offset();
        if (step.selection().selects(id, entry, reason -> unexamined(offset, reason))) {
            if (offset >= stableOffset) {
                heldOffset = offset;
                problem = OPEN_TRANSACTION;
                return false;
            }
            step.add(span, entry);
        }
        return !isOverdue();
    }

    private void unexamined(long offset, String reason) {
        step.add(new SearchGap(span.topic(), span.partition(), offset, offset, true, reason));
    }

    private boolean isOverdue() {
        return step.pace().isOverdue();
    }

    @Override
    public long heapBytes(long recordBytes, long headerBytes) {
        return step.selection().heapBytes(recordBytes, headerBytes);
    }
}
