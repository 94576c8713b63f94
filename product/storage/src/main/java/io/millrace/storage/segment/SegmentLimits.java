package io.millrace.storage.segment;

import io.millrace.storage.LogConfig;
import java.util.concurrent.TimeUnit;

/**
 * Derives the size and the age at which a segment ends. Retention deletes whole segments, so a log with Kafka's default segments would keep
 * 1 GB and seven days more than a low retention allows. A segment.bytes or segment.ms that has the default value therefore follows the
 * retention. The value counts, and not whether a file sets it, because Kafka's sample configuration sets the default.
 */
public final class SegmentLimits {
    /** A log exceeds retention.bytes by at most this part of it, once retention has run. */
    private static final int SEGMENTS_PER_RETENTION = 4;

    private static final int BYTES_MIN = 1 << 20;

    /** The segments of a tiered log outlive the local retention, and each is an object with an entry in an index. */
    private static final int TIERED_BYTES_MIN = 64 << 20;

    /** Thousands of partitions with a retention of seconds must not create files all the time. */
    private static final long AGE_MS_MIN = TimeUnit.HOURS.toMillis(1);

    private SegmentLimits() {}

    /** Returns the size beyond which a segment takes no further append. An empty segment takes any append up to segment.bytes. */
    public static int bytes(LogConfig config) {
        long retained = config.retentionBytesOnDisk();
        if (config.segmentBytes() != LogConfig.DEFAULTS.segmentBytes() || retained < 0) {
            return config.segmentBytes();
        }
        return Math.clamp(
                retained / SEGMENTS_PER_RETENTION,
                config.tiering().enabled() ? TIERED_BYTES_MIN : BYTES_MIN,
                config.segmentBytes());
    }

    /** Returns the age at which a segment ends. The active segment cannot be compacted, so max.compaction.lag.ms is a limit too. */
    public static long ageMs(LogConfig config) {
        long retainedMs = config.retentionMsOnDisk();
        long ageMs = config.segmentMs() != LogConfig.DEFAULTS.segmentMs() || retainedMs < 0
                ? config.segmentMs()
                : Math.clamp(retainedMs, AGE_MS_MIN, config.segmentMs());
        return Math.min(ageMs, config.cleanup().compactionLagMsMax());
    }
}
