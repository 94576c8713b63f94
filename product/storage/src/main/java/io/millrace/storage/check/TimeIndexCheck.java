package io.millrace.storage.check;

import io.millrace.storage.segment.BatchCursor;
import io.millrace.storage.segment.EntryCursor;
import java.io.IOException;

/** Checks that each entry of a time index has the largest timestamp so far and the last offset of the first batch with it. */
final class TimeIndexCheck {
    private static final int OFFSET = 8;

    private final SegmentFiles files;
    private final EntryCursor entries;
    private final ProblemReport report;
    private boolean hasEntry;
    private long largest = -1;
    private long lastEntry = -1;

    TimeIndexCheck(SegmentFiles files, EntryCursor entries, ProblemReport report) throws IOException {
        this.files = files;
        this.entries = entries;
        this.report = report;
        if (entries.remainder() != 0) {
            report.problem(files.timeIndex(), -1, "the file ends within an entry");
        }
        next();
    }

    private void next() throws IOException {
        hasEntry = entries.next() && !entries.isPreallocated();
    }

    void checkBatch(BatchCursor batch) throws IOException {
        while (hasEntry && offset() < batch.lastOffset()) {
            reportEntry("no batch ends there");
        }
        boolean larger = batch.maxTimestamp() > largest;
        largest = Math.max(largest, batch.maxTimestamp());
        while (hasEntry && offset() == batch.lastOffset()) {
            if (!larger) {
                reportEntry("an earlier batch has the same or a larger timestamp");
            } else if (timestampMs() != batch.maxTimestamp()) {
                reportEntry("the largest timestamp of the batch is " + batch.maxTimestamp());
            } else {
                lastEntry = timestampMs();
                next();
                larger = false;
            }
        }
    }

    boolean isNextEntry(long timestampMs, long offset) {
        return hasEntry && timestampMs() == timestampMs && offset() == offset;
    }

    /** Skips a damaged batch. The largest timestamp is unknown from here on, so the remaining entries are not checked. */
    void skipDamaged() {
        hasEntry = false;
        largest = lastEntry;
    }

    /**
     * Checks the end of the index.
     *
     * @param complete whether all of the segment could be read
     * @param finished whether nothing more is written to the segment, so that its index must be complete
     */
    void finish(boolean complete, boolean finished) throws IOException {
        while (hasEntry && complete) {
            reportEntry("no batch ends there");
        }
        if (complete && finished && lastEntry != largest) {
            report.problem(
                    files.timeIndex(),
                    -1,
                    "the last entry has timestamp " + lastEntry + ", but the largest timestamp of the segment is "
                            + largest);
        }
    }

    private void reportEntry(String reason) throws IOException {
        report.problem(
                files.timeIndex(),
                entries.position(),
                "the entry for timestamp " + timestampMs() + " has offset " + offset() + ": " + reason);
        next();
    }

    private long timestampMs() {
        return entries.longAt(0);
    }

    private long offset() {
        return files.baseOffset() + entries.intAt(OFFSET);
    }
}
