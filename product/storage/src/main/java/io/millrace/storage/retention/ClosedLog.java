package io.millrace.storage.retention;

import static io.millrace.system.CheckSchedule.NEVER_MS;
import static io.millrace.system.CheckSchedule.NOW_MS;

import io.millrace.storage.LogConfig;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.log.Volume;
import io.millrace.storage.segment.SegmentName;
import io.millrace.storage.segment.TimeIndexEnd;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.TreeMap;
import org.apache.kafka.common.TopicIdPartition;

/** Determines from names, sizes and time indexes when a log that is not open will have something to delete or to compact. */
final class ClosedLog {
    private final Volume volume;
    private final Path path;
    private final LogConfig config;
    private final TreeMap<Long, Long> segmentBytes = new TreeMap<>();
    private final long size;

    private ClosedLog(Volume volume, Path path, LogConfig config) throws IOException {
        this.volume = volume;
        this.path = path;
        this.config = config;
        Disk disk = volume.disk();
        for (String name : disk.list(path)) {
            var base = SegmentName.offsetOf(name, SegmentName.LOG);
            if (base.isPresent()) {
                segmentBytes.put(base.getAsLong(), disk.size(path.resolve(name)));
            }
        }
        this.size = segmentBytes.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Returns the time, or {@code NEVER_MS} if that needs new records first. */
    static long dueMs(Volume volume, TopicIdPartition partition, LogConfig config) throws IOException {
        try {
            ClosedLog log = new ClosedLog(volume, volume.pathOf(partition), config);
            long cleanedTo = volume.cleanedOffsets().cleanedTo(partition);
            return log.size == 0 ? NEVER_MS : Math.min(log.retentionDueMs(), log.compactionDueMs(cleanedTo));
        } catch (NoSuchFileException e) {
            return NEVER_MS; // the log was deleted or opened meanwhile
        }
    }

    private long retentionDueMs() throws IOException {
        long bytesMax = config.retentionBytesOnDisk();
        long ageMsMax = config.retentionMsOnDisk();
        boolean hasDeletedRecords = config.tiering().remote().startOffset() > segmentBytes.firstKey();
        if (hasDeletedRecords || (bytesMax >= 0 && size > bytesMax)) {
            return NOW_MS;
        }
        return ageMsMax < 0 ? NEVER_MS : expirationMs(segmentBytes.firstKey(), ageMsMax);
    }

    private long expirationMs(long base, long retentionMs) throws IOException {
        Disk disk = volume.disk();
        long latest = TimeIndexEnd.read(disk, path, base).orElse(-1L);
        if (!RetentionRules.givesAge(latest, config, volume.nowMs())) {
            latest = disk.lastModifiedMs(SegmentName.path(path, base, SegmentName.LOG));
        }
        return RetentionRules.expirationMs(latest, retentionMs);
    }

    /** An estimate: the cleaner decides after the log is opened. */
    private long compactionDueMs(long cleanedTo) {
        long last = segmentBytes.lastKey();
        if (config.cleanup().compactionLagMsMax() < Long.MAX_VALUE
                && segmentBytes.lastEntry().getValue() > 0) {
            return NOW_MS; // the open log ends its last segment in time
        }
        if (!config.cleanup().compacts() || cleanedTo >= last) {
            return NEVER_MS;
        }
        Long firstDirty = segmentBytes.floorKey(cleanedTo);
        long dirty = segmentBytes.subMap(firstDirty == null ? cleanedTo : firstDirty, last).values().stream()
                .mapToLong(Long::longValue)
                .sum();
        LogConfig.Compaction compaction = config.cleanup().compaction();
        boolean isDue = compaction.maxLagMs() < Long.MAX_VALUE
                || dirty
                        >= compaction.minDirtyRatio()
                                * (size - segmentBytes.lastEntry().getValue());
        return dirty > 0 && isDue ? NOW_MS : NEVER_MS;
    }
}
