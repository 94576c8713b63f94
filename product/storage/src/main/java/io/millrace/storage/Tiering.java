package io.millrace.storage;

import org.apache.kafka.common.TopicIdPartition;

/**
 * The tiered storage of one log (KIP-405). A tiered log evicts uploaded segments by its local retention. It does not apply
 * retention.ms and retention.bytes: the partition's leader does, because they include the remote records.
 *
 * @param enabled remote.storage.enable
 * @param localRetentionMs local.retention.ms, -1 for no limit
 * @param localRetentionBytes local.retention.bytes, -1 for no limit
 * @param remote the partition's records in the object store, as the cluster has committed them
 */
public record Tiering(boolean enabled, long localRetentionMs, long localRetentionBytes, RemoteRange remote) {
    public static final Tiering OFF = new Tiering(false, -1, -1, RemoteRange.NONE);

    /** Returns the tiering of a log without remote records. */
    public static Tiering withLocalRetention(long ms, long bytes) {
        return new Tiering(true, ms, bytes, RemoteRange.NONE);
    }

    /** A log that is not tiered ignores the range. */
    public Tiering with(RemoteRange range) {
        return enabled ? new Tiering(true, localRetentionMs, localRetentionBytes, range) : this;
    }

    /**
     * The offsets of a partition that are in the object store.
     *
     * @param endOffset the offset behind the last remote record
     * @param lastLeaderEpoch the leader epoch of that record, -1 if unknown
     */
    public record RemoteRange(long startOffset, long endOffset, int lastLeaderEpoch) {
        public static final RemoteRange NONE = new RemoteRange(0, 0, -1);

        public boolean isEmpty() {
            return startOffset >= endOffset;
        }

        /** Whether a record of this leader epoch, directly before the end offset, is another one than the remote record. */
        public boolean differsFrom(int leaderEpoch) {
            return lastLeaderEpoch >= 0 && leaderEpoch != lastLeaderEpoch;
        }
    }

    /** Confirms that the object store still has the records that a log is about to evict. Safe for any thread; never blocks. */
    @FunctionalInterface
    public interface EvictionGuard {
        /** Trusts the committed remote range. */
        EvictionGuard NONE = (_, _, endOffset) -> endOffset;

        /** Returns the end of the records of a range that may be evicted now. The log asks for the rest again every second. */
        long confirmedEnd(TopicIdPartition partition, long startOffset, long endOffset);
    }
}
