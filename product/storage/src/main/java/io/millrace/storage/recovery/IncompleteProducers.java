package io.millrace.storage.recovery;

import io.millrace.storage.disk.Disk;
import io.millrace.storage.segment.SegmentName;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Marks a log whose producers were loaded across damage. Producer snapshots and transaction indexes may then be wrong behind an
 * offset, also after the repair, until the log is loaded from intact batches. The mark is the name of an empty file, so it needs no space.
 */
public final class IncompleteProducers {
    /** The offset of a log without the mark. */
    public static final long NONE = Long.MAX_VALUE;

    private static final String SUFFIX = ".incomplete";

    private IncompleteProducers() {}

    /** Returns the lowest marked offset among the names of a log's files. */
    static long offsetIn(List<String> names) {
        return names.stream()
                .flatMapToLong(name -> SegmentName.offsetOf(name, SUFFIX).stream())
                .min()
                .orElse(NONE);
    }

    public static void mark(Disk disk, Path log, long offset) throws IOException {
        disk.openToWrite(SegmentName.path(log, offset, SUFFIX)).close();
        disk.syncDirectory(log);
    }

    /** Removes the marks, once the deletion of the wrong snapshots is durable. */
    static void clear(Disk disk, Path log) throws IOException {
        disk.syncDirectory(log);
        for (String name : disk.list(log)) {
            if (name.endsWith(SUFFIX)) {
                disk.delete(log.resolve(name));
            }
        }
    }
}
