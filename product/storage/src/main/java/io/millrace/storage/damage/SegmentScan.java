package io.millrace.storage.damage;

import io.millrace.storage.LogDamage;
import io.millrace.storage.check.DamageScan;
import io.millrace.storage.check.IndexChecks;
import io.millrace.storage.check.OpenTransactions;
import io.millrace.storage.check.SegmentBounds;
import io.millrace.storage.check.SegmentFiles;
import io.millrace.storage.disk.BlockReader;
import io.millrace.storage.segment.BatchCursor;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentDamage;
import io.millrace.system.IoFunction;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads one segment in steps, from an offset on. A scan from its start also checks its indexes. Used by one thread. */
final class SegmentScan implements AutoCloseable {
    /** A scan starts at the segment's start if so many entries of the index do not lead to an intact batch. */
    private static final int INDEX_ENTRIES_MAX = 64;

    /** A step decompresses about so many times the bytes that it may read. */
    private static final long DECOMPRESSED_FACTOR = 16;

    private final Segment segment;
    private final SegmentBounds bounds;
    private final BlockReader file;
    private final @Nullable IndexChecks indexes;
    private final DamageScan scan;
    private final int from;
    private boolean atEnd;

    /**
     * Opens the files.
     *
     * @param open the open transactions before the segment, if its indexes are to be checked
     */
    SegmentScan(
            IoFunction<Path, BlockReader> opener,
            Segment segment,
            SegmentBounds bounds,
            long fromOffset,
            boolean finished,
            @Nullable OpenTransactions open)
            throws IOException {
        this.segment = segment;
        this.bounds = bounds;
        this.file = opener.apply(segment.log().path());
        try {
            BatchCursor before = intactBatchBefore(fromOffset);
            IndexChecks checks = open == null || before != null || !segment.hasFinalNames()
                    ? null
                    : new IndexChecks(
                            opener, new SegmentFiles(segment.directory(), segment.baseOffset()), finished, open);
            this.indexes = checks;
            this.from = before == null ? 0 : before.endPosition();
            this.scan = new DamageScan(
                    file,
                    bounds,
                    from,
                    before == null ? bounds.baseOffset() : before.lastOffset() + 1,
                    batch -> checks != null && checks.contradict(batch));
        } catch (IOException e) {
            file.close();
            throw e;
        }
    }

    /** Returns a batch before an offset that matches its checksum and its entry in the index. */
    private @Nullable BatchCursor intactBatchBefore(long offset) throws IOException {
        int limit = (int) Math.min(bounds.size(), file.size());
        long before = offset;
        for (int i = 0; i < INDEX_ENTRIES_MAX && before > bounds.baseOffset(); i++) {
            Segment.IndexedBatch entry = segment.indexedBatchBefore(before);
            if (entry == null) {
                return null;
            }
            BatchCursor batch = new BatchCursor(file, entry.position(), limit, 0);
            if (batch.next()
                    && batch.lastOffset() == entry.lastOffset()
                    && batch.hasValidChecksum()
                    && !file.isUnreadable(batch.position(), batch.endPosition())) {
                return batch;
            }
            before = entry.lastOffset();
        }
        return null;
    }

    /**
     * Reads about so many bytes, but not beyond the first intact batch at or behind an offset.
     *
     * @param records gets each intact batch, and returns how many bytes it has decompressed
     * @return the bytes that were checked
     */
    int step(int bytes, long toOffset, IoFunction<BatchCursor, Long> records) throws IOException {
        int start = scan.position();
        long decompressed = 0;
        while (!atEnd
                && scan.position() - start < bytes
                && decompressed < DECOMPRESSED_FACTOR * bytes
                && !isBeyond(toOffset)) {
            atEnd = !scan.next();
            if (indexes != null && !scan.hasFound()) {
                if (atEnd) {
                    indexes.finish();
                } else {
                    indexes.checkBatch(scan.batch());
                }
            }
            decompressed += atEnd ? 0 : records.apply(scan.batch());
        }
        return scan.position() - start;
    }

    /** Whether the scan has passed an offset. Behind the last batch it always goes on to the end. */
    boolean isBeyond(long offset) {
        return scan.nextOffset() > offset && (atEnd || scan.position() < bounds.size());
    }

    boolean isAtEnd() {
        return atEnd;
    }

    Segment segment() {
        return segment;
    }

    long endOffset() {
        return bounds.endOffset();
    }

    long nextOffset() {
        return scan.nextOffset();
    }

    List<LogDamage> found() {
        return scan.found();
    }

    /** Returns the segment's damage without what this scan has found intact. */
    SegmentDamage confirmed(SegmentDamage known) {
        return known.without(from, scan.position()).with(scan.found());
    }

    /** Returns the check of the indexes if it has seen all batches. */
    Optional<IndexChecks> checkedIndexes() {
        return atEnd && !scan.hasFound() ? Optional.ofNullable(indexes) : Optional.empty();
    }

    @Override
    public void close() throws IOException {
        try (file) {
            if (indexes != null) {
                indexes.close();
            }
        }
    }
}
