package io.millrace.storage.retention;

import static io.millrace.system.CheckSchedule.NEVER_MS;

import io.millrace.storage.LogConfig;
import io.millrace.storage.log.Volume;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicIdPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers when closed logs will have something to delete or to compact. Nothing is written to a closed log, so its files are
 * read once, and a sweep over thousands of such logs is cheap. Used by one sweep at a time.
 */
final class RetentionDueTimes {
    private static final Logger LOG = LoggerFactory.getLogger(RetentionDueTimes.class);

    private final Map<TopicIdPartition, DueTime> known = new HashMap<>();

    /** Valid as long as the log has this configuration. */
    private record DueTime(LogConfig config, long ms) {}

    long dueMs(Volume volume, TopicIdPartition partition, LogConfig config) {
        DueTime due = known.get(partition);
        if (due == null || !due.config.equals(config)) {
            due = new DueTime(config, read(volume, partition, config));
            known.put(partition, due);
        }
        return due.ms;
    }

    private static long read(Volume volume, TopicIdPartition partition, LogConfig config) {
        try {
            return ClosedLog.dueMs(volume, partition, config);
        } catch (IOException e) {
            LOG.warn("Cannot read the age of {}. Its retention is not applied before it is opened", partition, e);
            return NEVER_MS;
        }
    }

    /** Forgets all other logs. */
    void retain(Set<TopicIdPartition> stored) {
        known.keySet().retainAll(stored);
    }

    /** Forgets a log that has been opened, because its files can change. */
    void forget(TopicIdPartition partition) {
        known.remove(partition);
    }
}
