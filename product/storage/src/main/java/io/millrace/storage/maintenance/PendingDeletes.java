package io.millrace.storage.maintenance;

import io.millrace.storage.disk.Disk;
import io.millrace.storage.segment.Segment;
import io.millrace.storage.segment.SegmentName;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/** Renamed files and directories that are deleted after {@code file.delete.delay.ms}. Used by the maintenance thread. */
final class PendingDeletes {
    private static final List<String> SUFFIXES = List.of(
            SegmentName.LOG,
            SegmentName.OFFSET_INDEX,
            SegmentName.TIME_INDEX,
            SegmentName.TXN_INDEX,
            SegmentName.SNAPSHOT,
            SegmentName.UNREPAIRED);

    /** Limits one round: a deleted topic with thousands of partitions must not delay checkpoints. */
    private static final int MAX_PER_ROUND = 256;

    private final Disk disk;
    private final PriorityQueue<Delete> deletes = new PriorityQueue<>(Comparator.comparingLong(Delete::atMs));

    private record Delete(Path path, long atMs) {}

    PendingDeletes(Disk disk) {
        this.disk = disk;
    }

    void add(Path path, long atMs) {
        deletes.add(new Delete(path, atMs));
    }

    /** Renames the files of a segment now, and deletes them later. */
    void add(Segment segment, long atMs) throws IOException {
        for (String suffix : SUFFIXES) {
            Path file = SegmentName.path(segment.directory(), segment.baseOffset(), suffix);
            if (disk.exists(file)) {
                Path renamed = file.resolveSibling(file.getFileName() + SegmentName.DELETED);
                disk.rename(file, renamed);
                add(renamed, atMs);
            }
        }
        segment.retire();
    }

    /** Deletes what is due, up to the limit of one round. Returns whether more is due. */
    boolean deleteDue(long nowMs) throws IOException {
        for (int i = 0; i < MAX_PER_ROUND && isAnyDue(nowMs); i++) {
            delete(deletes.remove().path());
        }
        return isAnyDue(nowMs);
    }

    private boolean isAnyDue(long nowMs) {
        return !deletes.isEmpty() && deletes.element().atMs() <= nowMs;
    }

    /**
     * Frees the space of everything now. Directories stay, empty: their names tell the next start that the checkpoint's entries
     * of these logs may be outdated.
     */
    void freeAll() throws IOException {
        List<Delete> directories = new ArrayList<>();
        for (Delete each : deletes) {
            if (disk.isDirectory(each.path)) {
                empty(each.path);
                directories.add(each);
            } else {
                disk.delete(each.path);
            }
        }
        deletes.clear();
        deletes.addAll(directories);
    }

    private void delete(Path path) throws IOException {
        if (disk.isDirectory(path)) {
            empty(path);
        }
        disk.delete(path);
    }

    private void empty(Path directory) throws IOException {
        for (String name : disk.list(directory)) {
            disk.delete(directory.resolve(name));
        }
    }
}
