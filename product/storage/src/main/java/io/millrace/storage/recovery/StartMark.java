package io.millrace.storage.recovery;

import io.millrace.storage.disk.Disk;
import io.millrace.storage.segment.SegmentName;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Records a log's new local start when the volume has no space for the checkpoint, so that the segments before it do not count as
 * lost. The mark is the name of an empty file.
 */
public final class StartMark {
    static final String SUFFIX = ".start";

    private StartMark() {}

    /** Returns the highest marked offset among the names of a log's files, 0 without one. */
    static long offsetIn(List<String> names) {
        return names.stream()
                .flatMapToLong(name -> SegmentName.offsetOf(name, SUFFIX).stream())
                .max()
                .orElse(0);
    }

    /** Raises the mark durably. */
    public static void raise(Disk disk, Path log, long offset) throws IOException {
        long before = offsetIn(disk.list(log));
        if (offset > before) {
            disk.openToWrite(SegmentName.path(log, offset, SUFFIX)).close();
            disk.syncDirectory(log);
            disk.delete(SegmentName.path(log, before, SUFFIX));
        }
    }
}
