package io.millrace.storage.check;

import io.millrace.storage.disk.BlockReader;
import io.millrace.storage.segment.BatchCursor;
import io.millrace.storage.segment.EntryCursor;
import io.millrace.system.IoFunction;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Compares the three indexes of a segment with its batches, for a check in a running broker. It only notes which indexes have to be rebuilt. Used
 * by one thread.
 */
public final class IndexChecks implements AutoCloseable {
    private final List<BlockReader> opened = new ArrayList<>();
    private final SegmentFiles files;
    private final boolean finished;
    private final OffsetIndexCheck offsets;
    private final TimeIndexCheck times;
    private final TransactionIndexCheck transactions;
    private final int lookupFiles;
    private boolean lookupsWrong;
    private boolean transactionsWrong;

    /**
     * Opens the indexes.
     *
     * @param finished whether the segment and its indexes are written completely
     * @param open the open transactions at the start of the segment. Afterwards it has those at the end
     */
    public IndexChecks(
            IoFunction<Path, BlockReader> opener, SegmentFiles files, boolean finished, OpenTransactions open)
            throws IOException {
        this.files = files;
        this.finished = finished;
        open.startSegment(files.baseOffset());
        try {
            offsets = new OffsetIndexCheck(
                    files, entries(opener, files.offsetIndex(), EntryCursor.OFFSET_ENTRY), this::report);
            times = new TimeIndexCheck(files, entries(opener, files.timeIndex(), EntryCursor.TIME_ENTRY), this::report);
            lookupFiles = opened.size();
            EntryCursor aborted = entries(opener, files.transactionIndex(), EntryCursor.TRANSACTION_ENTRY);
            transactions = new TransactionIndexCheck(files, aborted, open, finished, this::report);
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    private EntryCursor entries(IoFunction<Path, BlockReader> opener, Path file, int entrySize) throws IOException {
        try {
            opened.add(opener.apply(file));
            return EntryCursor.of(opened.getLast(), entrySize);
        } catch (NoSuchFileException e) {
            return EntryCursor.empty(entrySize);
        }
    }

    private void report(Path file, long position, String description) {
        boolean ofTransactions = file.equals(files.transactionIndex());
        transactionsWrong |= ofTransactions;
        lookupsWrong |= !ofTransactions;
    }

    /** Whether offset index and time index agree on another last offset than the next batch has. */
    public boolean contradict(BatchCursor batch) {
        long indexed = offsets.offsetAt(batch.position());
        return indexed >= 0 && indexed != batch.lastOffset() && times.isNextEntry(batch.maxTimestamp(), indexed);
    }

    /** Checks the entries up to the next batch. No batch before it may be damaged. */
    public void checkBatch(BatchCursor batch) throws IOException {
        offsets.checkBatch(batch);
        times.checkBatch(batch);
        transactions.checkBatch(batch);
    }

    /** Checks the entries behind the last batch. */
    public void finish() throws IOException {
        offsets.finish(finished);
        times.finish(finished, finished);
        transactions.finish(finished);
    }

    /** Whether the offset index or the time index has to be rebuilt. Those of an unfinished segment are not judged: their ends are in memory. */
    public boolean areLookupsDamaged() {
        return finished && (lookupsWrong || hasUnreadable(opened.subList(0, lookupFiles)));
    }

    public boolean areTransactionsDamaged() {
        return transactionsWrong || hasUnreadable(opened.subList(lookupFiles, opened.size()));
    }

    private static boolean hasUnreadable(List<BlockReader> readers) {
        return readers.stream().anyMatch(BlockReader::hasUnreadable);
    }

    @Override
    public void close() throws IOException {
        for (BlockReader file : opened) {
            file.close();
        }
    }
}
