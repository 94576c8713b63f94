package io.millrace.storage.check;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.storage.check.OpenTransactions.Aborted;
import io.millrace.storage.segment.BatchCursor;
import io.millrace.storage.segment.EntryCursor;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Checks that a transaction index has the aborted transactions of its segment, with the offsets that the batches show. */
final class TransactionIndexCheck {
    private static final int PRODUCER_ID = 2;
    private static final int FIRST_OFFSET = 10;
    private static final int LAST_OFFSET = 18;
    private static final int LAST_STABLE_OFFSET = 26;

    private final SegmentFiles files;
    private final EntryCursor entries;
    private final OpenTransactions open;
    private final boolean finished;
    private final ProblemReport report;
    private boolean hasEntry;
    private boolean afterDamaged;

    TransactionIndexCheck(
            SegmentFiles files, EntryCursor entries, OpenTransactions open, boolean finished, ProblemReport report)
            throws IOException {
        this.files = files;
        this.entries = entries;
        this.open = open;
        this.finished = finished;
        this.report = report;
        if (entries.remainder() != 0) {
            report.problem(files.transactionIndex(), -1, "the file ends within an entry");
        }
        next();
    }

    private void next() throws IOException {
        hasEntry = entries.next();
        if (hasEntry && entries.shortAt(0) != 0) {
            report.problem(
                    files.transactionIndex(),
                    entries.position(),
                    "the entry has an unknown version: " + entries.shortAt(0));
        }
    }

    void checkBatch(BatchCursor batch) throws IOException {
        while (hasEntry && markerOffset() < batch.baseOffset() && afterDamaged) {
            next(); // the damaged batch may be its marker
        }
        afterDamaged = false;
        while (hasEntry && markerOffset() < batch.lastOffset()) {
            reportWithoutMarker();
        }
        Aborted aborted = open.add(batch);
        if (hasEntry && markerOffset() == batch.lastOffset()) {
            compare(batch, aborted);
            next();
        } else if (aborted != null && aborted.hasRecords() && open.mustBeIndexed(batch.lastOffset(), finished)) {
            report.problem(
                    files.transactionIndex(),
                    -1,
                    "there is no entry for the transaction that ends at offset " + batch.lastOffset()
                            + ", so consumers read its records as committed");
        }
    }

    private void compare(BatchCursor batch, @Nullable Aborted aborted) {
        long producerId = producerIdOf(batch);
        if (aborted == null) {
            report("no transaction is aborted there");
        } else if (entries.longAt(PRODUCER_ID) != producerId) {
            report("the marker there has producer id " + producerId + ", but the entry has "
                    + entries.longAt(PRODUCER_ID));
        } else {
            long first = entries.longAt(FIRST_OFFSET);
            long stable = entries.longAt(LAST_STABLE_OFFSET);
            if (first != aborted.firstOffset() && !open.mayHaveStartedUnknown(first)) {
                report("the entry has first offset " + first + ", " + actualStart(aborted));
            }
            if (stable != aborted.lastStableOffset()
                    && !(stable < aborted.lastStableOffset() && open.mayHaveStartedUnknown(stable))) {
                report("the entry has last stable offset " + stable + " instead of " + aborted.lastStableOffset());
            }
        }
    }

    private static String actualStart(Aborted aborted) {
        return aborted.hasRecords()
                ? "but the transaction starts at offset " + aborted.firstOffset()
                : "but the producer has no records in the transaction";
    }

    private static long producerIdOf(BatchCursor batch) {
        return RecordBatchFormat.producerId(batch.header(), batch.headerIndex());
    }

    /** Skips a damaged batch. */
    void skipDamaged() {
        afterDamaged = true;
        open.skipUnknown();
    }

    /** @param complete whether all of the segment could be read, so that the remaining entries are wrong */
    void finish(boolean complete) throws IOException {
        while (hasEntry && complete && !afterDamaged) {
            reportWithoutMarker();
        }
        if (!complete) {
            open.skipUnknown();
        }
    }

    private void reportWithoutMarker() throws IOException {
        report("no marker is there");
        next();
    }

    private void report(String reason) {
        report.problem(
                files.transactionIndex(),
                entries.position(),
                "the entry for a transaction that ends at offset " + markerOffset() + ": " + reason);
    }

    private long markerOffset() {
        return entries.longAt(LAST_OFFSET);
    }
}
