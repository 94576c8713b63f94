package io.millrace.storage.segment;

import io.millrace.storage.disk.OpenFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The indexes of a segment. If a lookup finds them damaged or missing, they are rebuilt from the batches, and the lookup is repeated. The
 * writer of an active segment continues with its own indexes. Its readers then use a copy in memory until the segment is finished. Safe for
 * any thread.
 */
final class RebuildableIndexes {
    private static final Logger LOG = LoggerFactory.getLogger(RebuildableIndexes.class);

    private final OpenFiles files;
    private volatile SegmentIndexes indexes;

    /** Indexes for the readers of the active segment if its own ones are damaged. */
    private volatile @Nullable SegmentIndexes substitute;

    private volatile boolean rebuilt;
    private boolean retired;

    RebuildableIndexes(OpenFiles files, SegmentIndexes indexes) {
        this.files = files;
        this.indexes = indexes;
    }

    /** A lookup. It throws {@link CorruptIndexException} if an index does not match the batches. */
    interface Lookup<T> {
        T in(SegmentIndexes indexes) throws IOException;
    }

    /** The indexes that the segment's writer uses, if it has one. */
    SegmentIndexes current() {
        return indexes;
    }

    /** Whether the files were rebuilt since the broker started, so that they have all entries. */
    boolean isRebuilt() {
        return rebuilt;
    }

    <T> T find(Segment segment, Lookup<T> lookup) throws IOException {
        SegmentIndexes inMemory = substitute;
        SegmentIndexes used = inMemory != null && !segment.isSealed() ? inMemory : indexes;
        try {
            return lookup.in(used);
        } catch (CorruptIndexException | NoSuchFileException e) {
            segment.log().using(FileChannel::size); // fails if the segment was deleted
            LOG.warn(
                    "Rebuilding the indexes of {} from its batches: {}",
                    segment.log().path(),
                    e instanceof CorruptIndexException ? e.getMessage() : e.getMessage() + " is missing");
            if (segment.isSealed()) {
                return lookup.in(rebuild(segment, used));
            }
            SegmentIndexes fresh = fromBatches(segment);
            substitute = fresh;
            return lookup.in(fresh);
        }
    }

    /** Rebuilds the files of a finished segment. For an active one it only drops the copy in memory. */
    void rebuild(Segment segment) throws IOException {
        substitute = null;
        if (segment.isSealed()) {
            rebuild(segment, indexes);
        }
    }

    private synchronized SegmentIndexes rebuild(Segment segment, SegmentIndexes damaged) throws IOException {
        if (indexes != damaged) {
            return indexes;
        }
        if (retired) {
            throw new NoSuchFileException(segment.log().path().toString(), null, "the segment was deleted or replaced");
        }
        SegmentIndexes fresh = fromBatches(segment);
        fresh.addTimeEntry();
        damaged.offsetFile().file().retire();
        damaged.timeFile().file().retire();
        if (!fresh.replaceFiles(files.disk())) {
            return fromBatches(segment); // only for this lookup: without space for the files, the next one tries again
        }
        rebuilt = true;
        substitute = null;
        indexes = fresh;
        return fresh;
    }

    private SegmentIndexes fromBatches(Segment segment) throws IOException {
        SegmentIndexes fresh = new SegmentIndexes(files, segment.directory(), segment.baseOffset());
        fresh.startEmpty();
        return segment.log().using(channel -> {
            BatchCursor cursor = segment.batches(channel, 0, segment.sizeInBytes(), BatchCursor.SCAN_BYTES);
            while (cursor.next() && cursor.lastOffset() - segment.baseOffset() <= Integer.MAX_VALUE) {
                fresh.add(
                        cursor.position(),
                        cursor.sizeInBytes(),
                        cursor.lastOffset(),
                        cursor.maxTimestamp(),
                        segment.indexIntervalBytes());
            }
            return fresh;
        });
    }

    /** Closes the files when their last reader is done. After this call they are not written any more. */
    synchronized void retire() {
        retired = true;
        indexes.offsetFile().file().retire();
        indexes.timeFile().file().retire();
    }
}
