package io.millrace.storage.recovery;

import io.millrace.storage.disk.CheckedFile;
import io.millrace.storage.disk.CorruptFileException;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.log.LogState;
import io.millrace.storage.log.SealedSegments;
import io.millrace.storage.segment.CleanedSegment;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces segments by the compacted or repaired segment that was made from them, so that a crash leaves either the old files or the new
 * ones:
 *
 * <ol>
 *   <li>The new files are flushed under temporary names, and a file {@code swap.prepared} names what they replace. Nothing after
 *     that needs space on the disk.
 *   <li>That file is renamed to {@code swap}. From then on the replacement is completed, now or when the log is next opened.
 *   <li>The new files get the names of the first replaced segment. The files of the others are deleted.
 *   <li>The file {@code swap} is deleted.
 * </ol>
 *
 * Temporary files without a file {@code swap} are deleted. That file is a {@link CheckedFile} with these contents:
 *
 * <pre>
 *  0  4  number of segments that are replaced
 *  4  1  1 if the new segment has a transaction index, else 0
 *  5     base offsets of the replaced segments, 8 bytes each. The new segment has the first one
 * </pre>
 *
 * Only segments that lie completely before the checkpointed recovery point are replaced. See {@link LogState#recoveryPoint}.
 */
public final class SegmentSwap {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentSwap.class);
    private static final CheckedFile FORMAT = new CheckedFile(0x4d4c5357, (short) 1);
    private static final String FILE = "swap";
    private static final String PREPARED = "swap.prepared";

    private SegmentSwap() {}

    /** Prepares {@link #run}. An earlier preparation that was not run is replaced. */
    public static void prepare(Disk disk, List<Segment> replaced, Segment by) throws IOException {
        boolean indexed = !by.transactions().isEmpty();
        ByteBuffer contents = ByteBuffer.allocate(5 + replaced.size() * Long.BYTES)
                .putInt(replaced.size())
                .put((byte) (indexed ? 1 : 0));
        replaced.forEach(segment -> contents.putLong(segment.baseOffset()));
        FORMAT.write(disk, by.directory().resolve(PREPARED), contents.flip());
    }

    /**
     * Replaces the files of the first segment. The caller deletes those of the others, and then calls {@link #finish}.
     *
     * @return the replaced file if it is damaged, and kept for a limited time
     */
    public static Optional<DamagedFiles.Kept> run(Disk disk, List<Segment> replaced, Segment by, long nowMs)
            throws IOException {
        disk.rename(by.directory().resolve(PREPARED), by.directory().resolve(FILE));
        disk.delete(by.directory().resolve(SealedSegments.FILE));
        disk.syncDirectory(by.directory());
        replaced.getFirst().retire();
        Optional<DamagedFiles.Kept> kept = replaced.getFirst().damage().isEmpty()
                ? Optional.empty()
                : DamagedFiles.keep(disk, replaced.getFirst(), by.damage().isEmpty(), nowMs);
        by.replaceOriginal();
        if (by.transactions().isEmpty()) {
            disk.delete(SegmentName.path(by.directory(), by.baseOffset(), SegmentName.TXN_INDEX));
        }
        return kept;
    }

    public static void finish(Disk disk, Path log) throws IOException {
        disk.syncDirectory(log);
        disk.delete(log.resolve(FILE));
        disk.syncDirectory(log);
    }

    /**
     * Completes a replacement that a crash interrupted, and deletes temporary files.
     *
     * @return the names of the log's files after that
     */
    static List<String> recover(Disk disk, Path log) throws IOException {
        List<String> names = disk.list(log);
        Optional<ByteBuffer> contents = names.contains(FILE) ? read(disk, log) : Optional.empty();
        if (contents.isPresent()) {
            disk.syncDirectory(log); // a killed process may have left the file's name in the page cache only
            disk.delete(log.resolve(SealedSegments.FILE));
            redo(disk, log, contents.get());
            finish(disk, log);
            names = disk.list(log);
        }
        List<String> rest = new ArrayList<>();
        for (String name : names) {
            if (name.endsWith(SegmentName.CLEANED) || name.equals(PREPARED)) {
                disk.delete(log.resolve(name));
            } else {
                rest.add(name);
            }
        }
        return rest;
    }

    /** Returns the base offsets of segments whose replacement has started and is not complete. */
    public static List<Long> inProgress(Disk disk, Path log) throws IOException {
        List<Long> bases = new ArrayList<>();
        read(disk, log).ifPresent(contents -> {
            int count = contents.getInt();
            contents.get();
            for (int i = 0; i < count; i++) {
                bases.add(contents.getLong());
            }
        });
        return bases;
    }

    private static Optional<ByteBuffer> read(Disk disk, Path log) throws IOException {
        try {
            return FORMAT.read(disk, log.resolve(FILE));
        } catch (CorruptFileException e) {
            LOG.error(
                    "{}. The file is ignored", e.getMessage()); // it is written atomically, so the disk has damaged it
            return Optional.empty();
        }
    }

    private static void redo(Disk disk, Path log, ByteBuffer contents) throws IOException {
        int count = contents.getInt();
        boolean indexed = contents.get() == 1;
        long base = contents.getLong();
        for (String suffix : CleanedSegment.SUFFIXES) {
            Path fresh = CleanedSegment.file(log, base, suffix);
            if (disk.exists(fresh)) {
                disk.rename(fresh, SegmentName.path(log, base, suffix));
            }
        }
        if (!indexed) {
            disk.delete(SegmentName.path(log, base, SegmentName.TXN_INDEX));
        }
        for (int i = 1; i < count; i++) {
            long other = contents.getLong();
            for (String suffix : CleanedSegment.SUFFIXES) {
                disk.delete(SegmentName.path(log, other, suffix));
            }
        }
        LOG.info("{}: completed the interrupted replacement of the segment at {}", log, base);
    }
}
