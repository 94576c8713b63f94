package io.millrace.storage.check;

import io.millrace.storage.disk.Disk;
import io.millrace.storage.segment.BatchCursor;
import io.millrace.storage.segment.EntryCursor;
import io.millrace.storage.segment.PreallocatedTail;
import java.io.IOException;
import java.nio.channels.FileChannel;

/**
 * Checks one segment: its batches, and the indexes against them. A running broker may append at the same time, because the indexes are
 * opened before the batches are read, and the size of the file is read first.
 */
public final class SegmentCheck {
    private final Disk disk;
    private final SegmentFiles files;
    private final SegmentRules rules;
    private final ProblemReport report;
    private long batches;

    /**
     * The extent of the check.
     *
     * @param finished whether nothing more is written to the segment, so that its indexes must be complete
     * @param records whether the records in the batches are checked too
     */
    public record SegmentRules(boolean finished, boolean records) {}

    public SegmentCheck(Disk disk, SegmentFiles files, SegmentRules rules, ProblemReport report) {
        this.disk = disk;
        this.files = files;
        this.rules = rules;
        this.report = report;
    }

    /** Number of batches in the segment. */
    public long batches() {
        return batches;
    }

    /**
     * Checks the segment.
     *
     * @param order the check of the previous segments, which continues with this one
     * @param open the open transactions at the start of the segment. Afterwards it has those at the end
     * @return size of the segment in bytes
     */
    public long run(BatchOrder order, OpenTransactions open) throws IOException {
        order.startSegment(files, report);
        open.startSegment(files.baseOffset());
        try (EntryCursor offsets = EntryCursor.open(disk, files.offsetIndex(), EntryCursor.OFFSET_ENTRY);
                EntryCursor times = EntryCursor.open(disk, files.timeIndex(), EntryCursor.TIME_ENTRY);
                EntryCursor aborted = EntryCursor.open(disk, files.transactionIndex(), EntryCursor.TRANSACTION_ENTRY);
                FileChannel log = disk.openToRead(files.log())) {
            OffsetIndexCheck offsetIndex = new OffsetIndexCheck(files, offsets, report);
            TimeIndexCheck timeIndex = new TimeIndexCheck(files, times, report);
            TransactionIndexCheck transactions =
                    new TransactionIndexCheck(files, aborted, open, rules.finished(), report);
            int size = PreallocatedTail.writtenBytes(log, 0);
            BatchCursor cursor = new BatchCursor(log, 0, size, BatchCursor.SCAN_BYTES);
            boolean allValid = true;
            while (cursor.next()) {
                batches++;
                if (check(cursor, order)) {
                    offsetIndex.checkBatch(cursor);
                    timeIndex.checkBatch(cursor);
                    transactions.checkBatch(cursor);
                } else {
                    allValid = false;
                    offsetIndex.skipDamaged(cursor.position());
                    timeIndex.skipDamaged();
                    transactions.skipDamaged();
                }
            }
            boolean complete = cursor.position() == size || isGrowing(log, size);
            if (!complete) {
                report.problem(files.log(), cursor.position(), incompleteEnd(size - cursor.position()));
                order.skipDamaged();
            }
            offsetIndex.finish(complete);
            timeIndex.finish(complete && allValid, rules.finished());
            transactions.finish(complete);
            return size;
        }
    }

    /** Whether the broker was appending the last batch when it was read. */
    private boolean isGrowing(FileChannel log, int size) throws IOException {
        return !rules.finished() && log.size() > size;
    }

    private static String incompleteEnd(int bytes) {
        return "the last " + bytes + " bytes are not a complete batch";
    }

    /** Checks a batch. Returns false if its checksum does not match, so that its contents mean nothing. */
    private boolean check(BatchCursor batch, BatchOrder order) throws IOException {
        if (!batch.hasValidChecksum()) {
            report.problem(
                    files.log(),
                    batch.position(),
                    "the checksum of the batch at offset " + batch.baseOffset() + " does not match its "
                            + batch.sizeInBytes() + " bytes");
            order.skipDamaged();
            return false;
        }
        order.checkBatch(files, batch, report);
        if (rules.records()) {
            int position = batch.position();
            long offset = batch.baseOffset();
            RecordsCheck.problem(batch)
                    .ifPresent(problem ->
                            report.problem(files.log(), position, "the batch at offset " + offset + ": " + problem));
        }
        return true;
    }
}
