package io.millrace.storage.check;

import io.millrace.storage.segment.BatchCursor;
import io.millrace.storage.segment.EntryCursor;
import java.io.IOException;

/** Checks that each entry of an offset index has the position and the last offset of a batch. */
final class OffsetIndexCheck {
    private static final int POSITION = 4;

    private final SegmentFiles files;
    private final EntryCursor entries;
    private final ProblemReport report;
    private boolean hasEntry;

    OffsetIndexCheck(SegmentFiles files, EntryCursor entries, ProblemReport report) throws IOException {
        this.files = files;
        this.entries = entries;
        this.report = report;
        if (entries.remainder() != 0) {
            report.problem(files.offsetIndex(), -1, "the file ends within an entry");
        }
        next();
    }

    private void next() throws IOException {
        hasEntry = entries.next() && !entries.isPreallocated();
    }

    void checkBatch(BatchCursor batch) throws IOException {
        while (hasEntry && position() < batch.position()) {
            reportWithoutBatch();
        }
        if (hasEntry && position() == batch.position()) {
            if (offset() != batch.lastOffset()) {
                report.problem(
                        files.offsetIndex(),
                        entries.position(),
                        "the entry for position " + position() + " has offset " + offset()
                                + ", but the batch there ends at offset " + batch.lastOffset());
            }
            next();
        }
    }

    /** Returns the offset of the next entry if it has this position, else -1. */
    long offsetAt(int position) {
        return hasEntry && position() == position ? offset() : -1;
    }

    /** Skips the entries of a damaged batch. */
    void skipDamaged(int position) throws IOException {
        while (hasEntry && position() < position) {
            reportWithoutBatch();
        }
        while (hasEntry && position() == position) {
            next();
        }
    }

    /** @param complete whether all of the segment could be read, so that the remaining entries are wrong */
    void finish(boolean complete) throws IOException {
        while (hasEntry && complete) {
            reportWithoutBatch();
        }
    }

    private void reportWithoutBatch() throws IOException {
        report.problem(
                files.offsetIndex(),
                entries.position(),
                "the entry for offset " + offset() + " has position " + position() + ", but no batch starts there");
        next();
    }

    private long offset() {
        return files.baseOffset() + entries.intAt(0);
    }

    private long position() {
        return entries.intAt(POSITION);
    }
}
