package io.millrace.replication.follower;

import io.millrace.storage.PartitionLog;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects a compacted log that may have missed tombstones or transaction markers: the leader has removed records behind its end, and that
 * end is so old that they may have expired. Continuing such a log would keep deleted keys, or end transactions with the wrong marker.
 */
public final class OutdatedLog {
    private static final Logger LOG = LoggerFactory.getLogger(OutdatedLog.class);

    private OutdatedLog() {}

    /** Whether a tombstone behind the log's end may have expired. Half of the retention is a margin for the clocks of producers. */
    public static boolean hasOldEnd(PartitionLog log, long nowMs) {
        return hasOldEnd(log, nowMs, log.config().cleanup().compaction().deleteRetentionMs());
    }

    /** @param tombstoneMs the time for which the source of the log keeps tombstones */
    public static boolean hasOldEnd(PartitionLog log, long nowMs, long tombstoneMs) {
        long marginMs = tombstoneMs / 2;
        try {
            long end = log.end().offset();
            // A segment without timestamps reports the time of its file, which a cut or a copy renews.
            return log.segmentsFrom(end - 1).stream().noneMatch(last -> Math.abs(nowMs - last.latestMs()) < marginMs)
                    || log.firstAtOrAfter(Math.max(0, nowMs - marginMs), end).isEmpty();
        } catch (KafkaException e) {
            LOG.warn(
                    "{}: cannot read the time of the last record, so it counts as old: {}",
                    log.partition(),
                    e.toString());
            return true;
        }
    }
}
