package io.millrace.storage;

import io.millrace.storage.Tiering.RemoteRange;
import org.apache.kafka.common.record.TimestampType;

/**
 * The configuration of one log. Names, units and defaults are those of Kafka's topic configurations. A retention of -1 means no
 * limit.
 */
public record LogConfig(
        Durability durability,
        Cleanup cleanup,
        int segmentBytes,
        long segmentMs,
        long segmentJitterMs,
        int segmentIndexBytes,
        int indexIntervalBytes,
        long retentionMs,
        long retentionBytes,
        long fileDeleteDelayMs,
        int maxMessageBytes,
        TimestampType timestampType,
        Tiering tiering) {

    /** The age at which segments leave this broker's disk: the local retention of a tiered log. -1 means no limit. */
    public long retentionMsOnDisk() {
        return tiering.enabled() ? tiering.localRetentionMs() : cleanup.deletes ? retentionMs : -1;
    }

    /** As {@link #retentionMsOnDisk}, for the size of the log. */
    public long retentionBytesOnDisk() {
        return tiering.enabled() ? tiering.localRetentionBytes() : cleanup.deletes ? retentionBytes : -1;
    }

    public LogConfig with(Tiering changed) {
        return with(cleanup, changed);
    }

    private LogConfig with(Cleanup newCleanup, Tiering newTiering) {
        return newCleanup.equals(cleanup) && newTiering.equals(tiering)
                ? this
                : new LogConfig(
                        durability,
                        newCleanup,
                        segmentBytes,
                        segmentMs,
                        segmentJitterMs,
                        segmentIndexBytes,
                        indexIntervalBytes,
                        retentionMs,
                        retentionBytes,
                        fileDeleteDelayMs,
                        maxMessageBytes,
                        timestampType,
                        newTiering);
    }

    /** Returns this configuration for a partition with these remote records. */
    public LogConfig with(RemoteRange remote) {
        return with(tiering.with(remote));
    }

    /** Returns this configuration for a log in which no further tombstones and transaction markers begin to expire. */
    public LogConfig keepingTombstones() {
        Compaction old = cleanup.compaction();
        return with(
                cleanup.with(new Compaction(
                        old.minLagMs(), old.maxLagMs(), old.minDirtyRatio(), old.deleteRetentionMs(), true)),
                tiering);
    }

    /** Returns this configuration for a log whose cleanup ends at an offset. */
    public LogConfig cleanedBefore(long offset) {
        return with(new Cleanup(cleanup.deletes, cleanup.compacts, cleanup.compaction, offset), tiering);
    }

    /** Defines when an append is durable. */
    public enum Durability {
        /** When it is on disk. */
        DISK,
        /** When it is in the page cache, as in Kafka. */
        MEMORY
    }

    /**
     * The cleanup policy.
     *
     * @param deletes cleanup.policy=delete: segments past retention.ms or retention.bytes are deleted
     * @param compacts cleanup.policy=compact: only the last record of each key is kept
     * @param limitOffset retention, compaction and uploads ignore the segments with records from this offset on
     */
    public record Cleanup(boolean deletes, boolean compacts, Compaction compaction, long limitOffset) {
        public static final Cleanup DELETE = new Cleanup(true, false, Compaction.DEFAULTS);
        public static final Cleanup COMPACT = new Cleanup(false, true, Compaction.DEFAULTS);
        public static final Cleanup COMPACT_AND_DELETE = new Cleanup(true, true, Compaction.DEFAULTS);

        /** An empty cleanup.policy. */
        public static final Cleanup NONE = new Cleanup(false, false, Compaction.DEFAULTS);

        public Cleanup(boolean deletes, boolean compacts, Compaction compaction) {
            this(deletes, compacts, compaction, Long.MAX_VALUE);
        }

        /** The time within which a record has to be compacted. {@code Long.MAX_VALUE} if there is none. */
        public long compactionLagMsMax() {
            return compacts ? compaction.maxLagMs() : Long.MAX_VALUE;
        }

        public Cleanup with(Compaction changed) {
            return new Cleanup(deletes, compacts, changed, limitOffset);
        }
    }

    /**
     * The configuration of a compacted log.
     *
     * @param minLagMs min.compaction.lag.ms: younger records are not compacted
     * @param maxLagMs max.compaction.lag.ms: with an older record, the log is compacted whatever its dirty ratio
     * @param minDirtyRatio min.cleanable.dirty.ratio: share of the log above which it is compacted
     * @param deleteRetentionMs delete.retention.ms: how long tombstones are kept after the first compaction
     * @param keepsTombstones whether delete.retention.ms does not start for now
     */
    public record Compaction(
            long minLagMs, long maxLagMs, double minDirtyRatio, long deleteRetentionMs, boolean keepsTombstones) {
        public static final Compaction DEFAULTS = new Compaction(0, Long.MAX_VALUE, 0.5, 86_400_000);

        public Compaction(long minLagMs, long maxLagMs, double minDirtyRatio, long deleteRetentionMs) {
            this(minLagMs, maxLagMs, minDirtyRatio, deleteRetentionMs, false);
        }
    }

    /** Kafka's defaults, at {@code durability=disk}. */
    public static final LogConfig DEFAULTS = new LogConfig(
            Durability.DISK,
            Cleanup.DELETE,
            1 << 30,
            7 * 24 * 3_600_000L,
            0,
            10 << 20,
            4096,
            7 * 24 * 3_600_000L,
            -1,
            60_000,
            1_048_588,
            TimestampType.CREATE_TIME,
            Tiering.OFF);
}
