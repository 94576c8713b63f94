package io.millrace.storage.directory;

import io.millrace.protocol.KeptTopicName;
import io.millrace.protocol.UnknownTopicName;
import io.millrace.storage.LogStore;
import io.millrace.storage.LogStore.LogSize;
import io.millrace.storage.disk.Disk;
import io.millrace.storage.log.Volume;
import io.millrace.storage.partition.RelocatableLog;
import io.millrace.storage.segment.SegmentName;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Describes a log directory and the sizes of its logs, without opening any. Leaves out those of deleted topics. */
public final class LogDirDescription {
    private static final Logger LOG = LoggerFactory.getLogger(LogDirDescription.class);

    private LogDirDescription() {}

    /**
     * Describes a directory.
     *
     * @param opened returns a log if it is open
     * @param futureLogs the logs that are moving here
     */
    public static LogStore.Directory of(
            Volume volume,
            Function<TopicIdPartition, @Nullable RelocatableLog> opened,
            Map<TopicIdPartition, LogSize> futureLogs) {
        Map<TopicIdPartition, LogSize> sizes = new HashMap<>();
        for (TopicIdPartition partition : volume.assigned().values()) {
            if (KeptTopicName.matches(partition.topic()) || UnknownTopicName.matches(partition.topic())) {
                continue;
            }
            RelocatableLog log = opened.apply(partition);
            sizes.put(
                    partition,
                    log == null
                            ? new LogSize(sizeOnDisk(volume, partition), -1)
                            : new LogSize(log.sizeInBytes(), log.end().offset()));
        }
        return volume.describe(sizes, futureLogs);
    }

    /** Returns the size of a log that is not open, 0 if it has no files, was just deleted or cannot be read. */
    public static long sizeOnDisk(Volume volume, TopicIdPartition partition) {
        Path path = volume.pathOf(partition);
        Disk disk = volume.disk();
        long size = 0;
        try {
            for (String name : disk.list(path)) {
                size += name.endsWith(SegmentName.LOG) ? disk.size(path.resolve(name)) : 0;
            }
        } catch (NoSuchFileException e) {
            return 0;
        } catch (IOException e) {
            LOG.warn("Cannot read the size of {}", path, e);
        }
        return size;
    }
}
