package io.millrace.storage.retention;

import io.millrace.storage.LogConfig;
import io.millrace.storage.log.Volume;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.TopicIdPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers when closed logs will have something to delete or to compact. Nothing is written to a closed log, so its files are
 * read once, and a sweep over thousands of such logs is cheap. Used by one sweep at a time.
 */
final class RetentionDueTimes {
    private static final Logger LOG = LoggerFactory.getLogger(RetentionDueTimes.class);

    private Map<TopicIdPartition, DueTime> known = Map.of();
    private Map<TopicIdPartition, DueTime> next = new HashMap<>();

    /** Valid as long as the log has this configuration. */
    private record DueTime(LogConfig config, long ms) {}

    boolean isDue(Volume volume, TopicIdPartition partition, LogConfig config) {
        DueTime due = known.get(partition);
        if (due == null || !due.config.equals(config)) {
            due = new DueTime(config, dueMs(volume, partition, config));
        }
        next.put(partition, due);
        return due.ms <= volume.expiryMs();
    }

    private static long dueMs(Volume volume, TopicIdPartition partition, LogConfig config) {
        try {
            return ClosedLog.dueMs(volume, partition, config);
        } catch (IOException e) {
            LOG.warn("Cannot read the age of {}. Its retention is not applied before it is opened", partition, e);
            return ClosedLog.NEVER_MS;
        }
    }

    /** Forgets the logs that the sweep did not ask for. */
    void endSweep() {
        known = next;
        next = new HashMap<>();
    }
}
