package io.millrace.storage;

import io.millrace.storage.LogConfig.Cleanup;
import io.millrace.storage.LogConfig.Durability;
import org.apache.kafka.common.record.TimestampType;

/** Log configurations that differ from the defaults in one or two values. */
public final class TestConfigs {
    private TestConfigs() {}

    public static LogConfig segmentBytes(int bytes) {
        return of(bytes, Long.MAX_VALUE, Long.MAX_VALUE, -1);
    }

    public static LogConfig segmentMs(long ms) {
        return of(1 << 30, ms, Long.MAX_VALUE, -1);
    }

    public static LogConfig retention(int segmentBytes, long retentionMs, long retentionBytes) {
        return of(segmentBytes, Long.MAX_VALUE, retentionMs, retentionBytes);
    }

    public static LogConfig segmentMs(long ms, long jitterMs) {
        return of(1 << 30, ms, jitterMs, Long.MAX_VALUE, -1);
    }

    private static LogConfig of(int segmentBytes, long segmentMs, long retentionMs, long retentionBytes) {
        return of(segmentBytes, segmentMs, 0, retentionMs, retentionBytes);
    }

    private static LogConfig of(
            int segmentBytes, long segmentMs, long segmentJitterMs, long retentionMs, long retentionBytes) {
        return new LogConfig(
                Durability.DISK,
                Cleanup.DELETE,
                segmentBytes,
                segmentMs,
                segmentJitterMs,
                10 << 20,
                256,
                retentionMs,
                retentionBytes,
                0,
                1 << 20,
                TimestampType.CREATE_TIME,
                Tiering.OFF);
    }

    public static LogConfig appendTime() {
        return with(Durability.DISK, TimestampType.LOG_APPEND_TIME, 1 << 20, 1 << 30);
    }

    /** Returns a configuration with append times, and with the same time for segment.ms and retention.ms. */
    public static LogConfig appendTime(long ms) {
        LogConfig defaults = LogConfig.DEFAULTS;
        return new LogConfig(
                defaults.durability(),
                defaults.cleanup(),
                defaults.segmentBytes(),
                ms,
                0,
                defaults.segmentIndexBytes(),
                defaults.indexIntervalBytes(),
                ms,
                -1,
                0,
                defaults.maxMessageBytes(),
                TimestampType.LOG_APPEND_TIME,
                Tiering.OFF);
    }

    public static LogConfig cleanup(Cleanup cleanup) {
        return cleanup(cleanup, -1, -1);
    }

    /** Returns the default segments with this retention. */
    public static LogConfig cleanup(Cleanup cleanup, long retentionMs, long retentionBytes) {
        LogConfig defaults = LogConfig.DEFAULTS;
        return new LogConfig(
                defaults.durability(),
                cleanup,
                defaults.segmentBytes(),
                defaults.segmentMs(),
                0,
                defaults.segmentIndexBytes(),
                defaults.indexIntervalBytes(),
                retentionMs,
                retentionBytes,
                0,
                defaults.maxMessageBytes(),
                defaults.timestampType(),
                Tiering.OFF);
    }

    public static LogConfig memory() {
        return memory(1 << 30);
    }

    public static LogConfig memory(int segmentBytes) {
        return with(Durability.MEMORY, TimestampType.CREATE_TIME, 1 << 20, segmentBytes);
    }

    public static LogConfig maxMessageBytes(int bytes) {
        return maxMessageBytes(bytes, 1 << 30);
    }

    public static LogConfig maxMessageBytes(int bytes, int segmentBytes) {
        return with(Durability.DISK, TimestampType.CREATE_TIME, bytes, segmentBytes);
    }

    private static LogConfig with(
            Durability durability, TimestampType timestampType, int maxMessageBytes, int segmentBytes) {
        return new LogConfig(
                durability,
                Cleanup.DELETE,
                segmentBytes,
                Long.MAX_VALUE,
                0,
                10 << 20,
                4096,
                -1,
                -1,
                0,
                maxMessageBytes,
                timestampType,
                Tiering.OFF);
    }
}
