package io.millrace.storage;

import io.millrace.storage.verification.LogProducer;
import io.millrace.storage.verification.Verifications;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;

/**
 * The log of one partition. Safe for any thread. Appends run one after the other, on the calling thread or on the appender thread
 * of the log's directory.
 */
public interface PartitionLog extends LogView {
    /** Stands for all readers whose fetches cannot be told apart, such as those over HTTP. */
    int ANONYMOUS_READER = Integer.MIN_VALUE;

    TopicIdPartition partition();

    /** Changes the configuration for later operations. Existing segments stay as they are. */
    void reconfigure(LogConfig config);

    /** Sets the only listener, and calls it with the present state on the calling thread. */
    void listen(LogListener listener);

    /** Queues an append. Appends of one thread are written in the order of the calls. Never blocks. */
    void append(LogAppend append);

    /**
     * Starts a leader epoch. Appends with an older epoch are rejected with NOT_LEADER_OR_FOLLOWER from now on, even if they were
     * queued before. So records of an earlier leader never follow those of a later one.
     */
    void fence(int leaderEpoch);

    /** Whether the records from this offset on were written so recently that reading them does not wait for a disk. */
    boolean isRecent(long offset);

    /**
     * Keeps the records from this offset on in the page cache, as far as there is room, until the reader has passed them.
     *
     * @param reader stays the same between the fetches of one consumer or follower, or is {@link #ANONYMOUS_READER}
     */
    void expectRead(int reader, long offset);

    /**
     * Returns the end of the records that survive a crash ({@code durability=disk}) or are in the page cache ({@code memory}).
     */
    LogPosition durableEnd();

    /**
     * Reads batches, starting with the one that contains {@code offset}. So the slice may start before {@code offset}. It lies in
     * one segment, and ends at the end of a batch if an index entry or the limit is there. May wait for the disk, unless
     * {@link #isRecent}.
     *
     * @param maxBytes maximum size of the slice
     * @param limit end of the records to read: the high watermark, the last stable offset or the log's end
     * @param atLeastOneBatch whether to return the first batch even if it is larger than {@code maxBytes}, or too many files are in use
     * @return a slice that the caller must release. Empty if there are no records before the limit, if the first batch is too
     *     large, or if {@linkplain OpenFileLimits#inUseMax too many files} are in use
     * @throws org.apache.kafka.common.errors.OffsetOutOfRangeException if the offset is outside of the log
     * @throws org.apache.kafka.common.errors.OffsetMovedToTieredStorageException if the offset is evicted
     * @throws org.apache.kafka.common.errors.CorruptRecordException if the offset is damaged. A slice ends before {@link #damage}
     * @throws org.apache.kafka.common.errors.KafkaStorageException if the disk has failed
     */
    LogSlice read(long offset, int maxBytes, LogPosition limit, boolean atLeastOneBatch);

    /** Whether the last stable offset stays before damage until the repair, because the transactions behind it are unknown. */
    boolean hasUnknownTransactions();

    /** Ends {@link #lostEndOffset} durably, because the leader's log does not have these offsets either. */
    CompletableFuture<Void> forgetLostEnd();

    /** Ends the active segment, and lets the cleaner compact all present records whatever their dirty ratio. It is cheap if that was done. */
    CompletableFuture<Void> requestCompaction();

    /** Raises {@link #lostEndOffset} to an end that only another replica has shown. It is durable with {@link #skipLostEnd}. */
    CompletableFuture<Void> raiseLostEnd(long offset);

    /**
     * Continues the log at {@link #lostEndOffset}. The lost offsets become {@link #damage}. Changes nothing without a lost end.
     *
     * @return the new end, when it is durable. The listener was told of it as of an append
     */
    CompletableFuture<LogPosition> skipLostEnd();

    /**
     * Has a range checked in which a reader has found an invalid batch. Never blocks.
     *
     * @param toOffset the last offset to check
     * @return completes when {@link #damage} has the result, or when the check was not possible
     */
    CompletableFuture<Void> suspect(long fromOffset, long toOffset);

    /** Finds the first local record below {@code limitOffset} with at least this timestamp. May read from disk. */
    Optional<TimestampedOffset> firstAtOrAfter(long timestampMs, long limitOffset);

    /** Finds the first local record with the largest timestamp below {@code limitOffset}. May read from disk. */
    Optional<TimestampedOffset> maxTimestamp(long limitOffset);

    /** Moves the log start offset durably (DeleteRecords). Fails with OffsetOutOfRangeException behind the log's end. */
    CompletableFuture<Long> advanceStart(long offset);

    /**
     * Truncates the log to an offset (KIP-101, KIP-279, KIP-595), or to the start of the batch that contains the offset.
     * Producers, transactions and epochs are as if the truncated records had never existed. An offset at or behind the end
     * changes nothing.
     *
     * <p>Appends before the truncation has completed may be truncated too. If the log is moving to another directory, the move
     * starts again.
     *
     * @return the new end, when the truncation is durable
     */
    CompletableFuture<LogPosition> truncate(long offset);

    /**
     * Deletes all records, and lets the log start and end at an offset. A follower needs this when its end is before the start of
     * the leader's log.
     */
    CompletableFuture<LogPosition> restart(long offset);

    /**
     * Deletes all local records, and continues at the offset of a snapshot as if the records before it were evicted. Deleted
     * records stay deleted. A crash leaves either the old log or the new one with all of the snapshot.
     *
     * @return fails with a {@link org.apache.kafka.common.errors.CorruptRecordException} if the producers are damaged
     */
    CompletableFuture<LogPosition> restart(LogSnapshot snapshot);

    /** Returns the local segments from an offset on, without empty ones. The first may be a part. May read from disk. */
    List<LocalSegment> segmentsFrom(long offset);

    /**
     * Returns the rest of the sealed segment that has an offset. Reads from disk, and fails as {@link #read} does.
     *
     * @param limitOffset the last stable offset
     * @return empty if that segment is the active one, or ends behind the limit
     */
    Optional<SealedRange> sealedRange(long offset, long limitOffset);

    /** Returns the offset up to which compaction may have removed records. */
    long compactedTo();

    /**
     * Returns a token that stays equal as long as records are only appended, compacted or deleted. A truncation or a repair can put other
     * records at an offset, and changes it. So can opening or moving the log.
     */
    Object history();

    /** Returns the size of all local segments. */
    long sizeInBytes();

    /** Estimates {@link #sizeInBytes} without the records before the log start, which stay until their whole segment can be deleted. */
    default long retainedBytes() {
        return sizeInBytes();
    }

    /** Whether the log's directory rejects appends of clients for lack of space. */
    default boolean isInFullDirectory() {
        return false;
    }

    /**
     * Returns the last stable offset for a high watermark: before it every transaction has ended, with a marker below the high
     * watermark.
     *
     * @param highWatermark must be read before the call
     */
    LogPosition stableBefore(LogPosition highWatermark);

    /** Sets the high watermark. Transactions with a marker below it are decided. */
    void committed(long offset);

    /** Returns the first offset of the oldest undecided transaction. Records behind it are not compacted. */
    OptionalLong firstUnstableOffset();

    /**
     * Returns the aborted transactions that have records in a range of offsets, in the order of their ends. The result may have
     * others too. May read from disk.
     *
     * @throws org.apache.kafka.common.errors.OffsetMovedToTieredStorageException if the first offset is evicted
     */
    List<AbortedRecords> abortedTransactions(long fromOffset, long toOffset);

    /** Returns the transaction verifications of this log. */
    Verifications verifications();

    /** Returns all producers that the log has state of. */
    CompletableFuture<List<LogProducer>> producers();

    /** Timestamp, offset and leader epoch of a record. The epoch is -1 if unknown. */
    record TimestampedOffset(long timestampMs, long offset, int leaderEpoch) {}

    /** A leader epoch and the offset behind its last record. */
    record EpochEnd(int leaderEpoch, long endOffset) {}
}
