package io.millrace.storage.damage;

import io.millrace.storage.LogDamage;
import io.millrace.storage.disk.BlockReader;
import io.millrace.storage.disk.Reads;
import io.millrace.storage.log.PartitionMetadata;
import io.millrace.storage.partition.SegmentedLog;
import io.millrace.storage.segment.SegmentDamage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/** Tells unreadable sectors, which are damage of a log, from a disk that fails as a whole. */
final class DiskFailure {
    /** With so many logs that have unreadable ranges at the same time, the disk counts as failed. */
    private static final int UNREADABLE_LOGS_MAX = 16;

    private DiskFailure() {}

    /** Whether damage has unreadable ranges, and the disk cannot read another file of the log either, or those of many other logs. */
    static boolean isBroad(CheckContext context, SegmentedLog log, SegmentDamage damage) throws IOException {
        if (!hasUnreadable(damage.ranges())) {
            return false;
        }
        long others = context.damaged().all().entrySet().stream()
                .filter(each -> log.volume().has(each.getKey()) && hasUnreadable(each.getValue()))
                .count();
        Path other = log.state().path().resolve(PartitionMetadata.NAME);
        try (BlockReader file = context.open(log.volume().disk(), other, ScanReads.UNCACHED)) {
            Reads.fully(file, ByteBuffer.allocate(1), 0);
            return file.hasUnreadable() || others >= UNREADABLE_LOGS_MAX;
        }
    }

    private static boolean hasUnreadable(List<LogDamage> ranges) {
        return ranges.stream().anyMatch(range -> range.cause() == LogDamage.Cause.UNREADABLE);
    }
}
