package io.millrace.storage;

import io.millrace.storage.PartitionLog.EpochEnd;
import java.util.List;
import java.util.Optional;

/** The offsets and leader epochs of a log. They are in memory: no method changes the log, takes a lock or reads from disk. */
public interface LogView {
    LogConfig config();

    /** Returns the first offset that is not deleted. Only deletion raises it, or the end of the log's {@link Tiering}. */
    long logStartOffset();

    /** Returns the first offset that can be read here. The records from the log start to it are only in the object store. */
    long localStartOffset();

    /**
     * Returns the offset up to which records were deleted. It is below the log start if the remote range starts later, or has
     * none of the evicted records.
     */
    long deletedOffset();

    /** Returns the position of the next record. */
    LogPosition end();

    /** Returns the last high watermark that was set. After a restart it may be older, but never behind the log's end. */
    long committed();

    /**
     * Returns the end offset that the log had before the disk lost its last flushed records, or -1. It is set when the log is opened,
     * and survives restarts, truncations and moves. It ends when {@link PartitionLog#durableEnd} reaches it. Meanwhile the caller must not let the
     * log assign offsets.
     */
    long lostEndOffset();

    /** Returns the known damage behind the local start, in the order of its offsets. */
    List<LogDamage> damage();

    /** Returns the leader epoch of the last record. Empty if the log never had one. */
    Optional<Integer> latestEpoch();

    /** Returns the leader epoch of the record at an offset. */
    Optional<Integer> epochAt(long offset);

    /**
     * Returns where a leader epoch ended, as OffsetForLeaderEpoch defines it (KIP-279): the largest known epoch up to the
     * requested one, and the start offset of the next epoch or the log's end.
     */
    Optional<EpochEnd> endOf(int leaderEpoch, int currentLeaderEpoch);
}
