package io.millrace.storage.check;

import io.millrace.storage.segment.BatchCursor;
import java.util.OptionalInt;
import java.util.function.LongFunction;

/**
 * Checks the offsets and leader epochs of a log's batches. Both are outside the checksum of a batch. So they can only be compared with
 * those of the previous batches, and the epochs with the checkpoint.
 */
public final class BatchOrder {
    private static final long UNKNOWN = -1;

    private final long gapsUpTo;
    private final LongFunction<OptionalInt> knownEpochs;
    private long expected = UNKNOWN;

    /** The next offset if the base offset of the last batch is wrong. Only the next batch shows which one it is. */
    private long alternative = UNKNOWN;

    private int epoch = -1;

    /**
     * Starts before the first batch.
     *
     * @param gapsUpTo offset up to which offsets may be missing, as in a compacted log
     * @param knownEpochs returns the leader epoch in which the record at an offset was written, empty if it is unknown
     */
    public BatchOrder(long gapsUpTo, LongFunction<OptionalInt> knownEpochs) {
        this.gapsUpTo = gapsUpTo;
        this.knownEpochs = knownEpochs;
    }

    /** Returns the offset behind the last batch, -1 if there was none or if it is damaged. */
    public long nextOffset() {
        return expected;
    }

    /** Checks the base offset of the next segment. */
    void startSegment(SegmentFiles files, ProblemReport report) {
        long base = files.baseOffset();
        if (expected != UNKNOWN && base != expected && base != alternative && !mayBeGapBefore(base)) {
            report.problem(
                    files.log(),
                    0,
                    base < expected
                            ? "the segment starts at offset " + base + ", but the previous one ends at offset "
                                    + (expected - 1)
                            : missing(expected, base));
        }
        if (base > expected || expected == UNKNOWN) {
            expected = base;
            alternative = UNKNOWN;
        }
    }

    /** Checks the next batch, whose checksum matches. */
    void checkBatch(SegmentFiles files, BatchCursor batch, ProblemReport report) {
        long base = batch.baseOffset();
        long next = batch.lastOffset() + 1;
        boolean follows = base == expected || base == alternative || expected == UNKNOWN;
        boolean valid = follows || mayBeGapBefore(base);
        if (!valid) {
            report.problem(
                    files.log(),
                    batch.position(),
                    base < expected
                            ? "the batch has offset " + base + " instead of " + expected
                            : missing(expected, base));
        }
        alternative = valid ? UNKNOWN : expected + (batch.lastOffset() - base) + 1;
        expected = next;
        checkEpoch(files, batch, report);
    }

    private boolean mayBeGapBefore(long base) {
        return base > expected && base <= gapsUpTo;
    }

    private static String missing(long from, long to) {
        return "offsets " + from + " to " + (to - 1)
                + " are missing. If the log is compacted, verify it with --compacted";
    }

    private void checkEpoch(SegmentFiles files, BatchCursor batch, ProblemReport report) {
        OptionalInt known = knownEpochs.apply(batch.baseOffset());
        int written = batch.leaderEpoch();
        if (known.isPresent() && known.getAsInt() != written) {
            report.problem(
                    files.log(),
                    batch.position(),
                    "the batch at offset " + batch.baseOffset() + " has leader epoch " + written
                            + ", but the checkpoint says " + known.getAsInt());
        } else if (known.isEmpty() && written < epoch) {
            report.problem(
                    files.log(),
                    batch.position(),
                    "the batch at offset " + batch.baseOffset() + " has leader epoch " + written
                            + ", but the previous one has epoch " + epoch);
        } else {
            epoch = written;
        }
    }

    /** Skips a damaged batch. */
    void skipDamaged() {
        expected = UNKNOWN;
        alternative = UNKNOWN;
    }
}
