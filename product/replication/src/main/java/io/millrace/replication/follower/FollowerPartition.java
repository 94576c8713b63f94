package io.millrace.replication.follower;

import io.millrace.protocol.ErrorMapping;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.replication.comparison.LogSummary;
import io.millrace.replication.partition.FollowerPosition;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.partition.RemoteHistory;
import io.millrace.replication.throttle.CopyBacklog;
import io.millrace.storage.LogPosition;
import io.millrace.storage.PartitionLog;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A partition that this broker follows under one leader epoch. Reacts to the leader's responses, one at a time, on the
 * fetcher's threads; the log reports the progress of appends on its own.
 */
final class FollowerPartition {
    private static final Logger LOG = LoggerFactory.getLogger(FollowerPartition.class);
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);
    private static final long NOT_FETCHED = -1;

    private final Partition partition;
    private final int leaderEpoch;
    private final Fetcher fetcher;
    private final RecordKeeper keeper;
    private final LongSupplier nowMs;
    private final CopyBacklog backlog = new CopyBacklog();
    /** Offset that the last request named. */
    private volatile long fetchOffset = NOT_FETCHED;

    /** The last fetch offset from which the leader was asked to check its log. */
    private volatile long checkedOffset = NOT_FETCHED;

    /** Whether the leader has served the last fetch. Otherwise it may be waiting for the summary of this log. */
    private volatile boolean accepted;

    private volatile boolean writing;
    private volatile boolean throttled;

    /** Set if the object store has failed for an empty log. The leader may have all records itself. */
    private volatile boolean copiesAll;

    private final AtomicInteger failures = new AtomicInteger();
    /** The leader's log start offset that is being applied here. */
    private volatile long pendingLogStart;

    /** Log start offset that the last request named. Retention and the remote range raise the log's own without a request. */
    private volatile long reportedLogStart;

    /** Fetches partitions on their request. Safe for any thread. */
    interface Fetcher {
        /** The next fetch includes the partition, with its present position. */
        void positionChanged(FollowerPartition partition);

        /**
         * Like {@link #positionChanged}, and sends that fetch now if no response or append is awaited that would cause
         * one.
         */
        void fetch(FollowerPartition partition);

        /** Leaves the partition out of fetches until {@link #fetch} is called for it. */
        void pause(FollowerPartition partition);

        /**
         * Counts fetched bytes towards the quota that applies to the partition.
         *
         * @return whether there is a quota. The partition is then paused until the quota allows more, which ends with
         *     {@link FollowerPartition#throttlingEnded}
         */
        boolean throttle(FollowerPartition partition, ByteBuffer batches, long highWatermark);

        /** Asks the leader to check its log from an offset on. Completes when it has, and at once below feature level 7. */
        CompletableFuture<Void> checkAtLeader(FollowerPartition partition, long offset);

        /** Pauses the partition for a while, and returns true, if its log directory has no space for these batches. */
        boolean waitsForSpace(FollowerPartition partition, ByteBuffer batches);

        /** Pauses the partition, for longer the more often it has failed in a row. */
        void retryLater(FollowerPartition partition, int earlierFailures);
    }

    FollowerPartition(Partition partition, int leaderEpoch, Fetcher fetcher, RecordKeeper keeper, LongSupplier nowMs) {
        this.partition = partition;
        this.leaderEpoch = leaderEpoch;
        this.fetcher = fetcher;
        this.keeper = keeper;
        this.nowMs = nowMs;
    }

    ReplicaId id() {
        return new ReplicaId(partition.id().topicId(), partition.id().partition());
    }

    Partition partition() {
        return partition;
    }

    CopyBacklog backlog() {
        return backlog;
    }

    int leaderEpoch() {
        return leaderEpoch;
    }

    /** Whether fetched records are not in the log yet. */
    boolean isWriting() {
        return writing;
    }

    PartitionLog log() {
        return Objects.requireNonNull(partition.logIfOpen(), "the log must be open before the partition is fetched");
    }

    /** Log end offset if some records are not durable yet; otherwise empty. */
    OptionalLong unflushedEnd() {
        long end = log().end().offset();
        return isDurable(end) ? OptionalLong.empty() : OptionalLong.of(end);
    }

    /** Whether the records before an offset are durable. Records that were truncated since do not count. */
    boolean isDurable(long endOffset) {
        PartitionLog log = log();
        return log.durableEnd().offset() >= Math.min(endOffset, log.end().offset());
    }

    /** Position for the next request. */
    FetchPosition position() {
        PartitionLog log = log();
        while (true) {
            long end = log.end().offset();
            long durable = log.durableEnd().offset();
            int lastEpoch = log.latestEpoch().orElse(-1);
            LogSummary summary = accepted ? null : partition.logSummary();
            if (end == log.end().offset()) { // otherwise the values may not belong together
                fetchOffset = end;
                long logStart = partition.durableLogStart();
                reportedLogStart = logStart;
                return new FetchPosition(new FollowerPosition(leaderEpoch, logStart, end, durable), lastEpoch, summary);
            }
        }
    }

    void handleResponse(PartitionData response, FetchResponseAppends appends) {
        PartitionLog log = log();
        if (log.end().offset() != fetchOffset) {
            fetcher.positionChanged(this); // the log has changed since the request: the response does not continue it
            return;
        }
        FollowerAction action = FollowerAction.of(response, log, leaderEpoch);
        accepted = action instanceof FollowerAction.Append;
        switch (action) {
            case FollowerAction.Append _ -> {
                if (!copiesAll && RemoteHistory.canReplace(log)) {
                    skipRemote(response);
                } else {
                    append(response, appends);
                }
            }
            case FollowerAction.SkipRemote _ -> skipRemote(response);
            case FollowerAction.Truncate(long offset) -> {
                LOG.info(
                        "{}: truncating to offset {}, where the log diverges from its leader's",
                        partition.id(),
                        offset);
                truncate(() -> keepCommitted(response, offset), ownLog -> ownLog.truncate(offset));
            }
            case FollowerAction.Restart(long offset) -> {
                LOG.info(
                        "{}: deleting all records, since the leader has none of them any more; continuing at offset {}",
                        partition.id(),
                        offset);
                truncate(() -> keepCommitted(response, offset), ownLog -> ownLog.restart(offset));
            }
            case FollowerAction.Retry(Errors cause) -> retryLater(cause.name());
        }
    }

    private void append(PartitionData response, FetchResponseAppends appends) {
        ByteBuffer batches = EMPTY;
        if (response.records() instanceof MemoryRecords records) {
            try {
                batches = FetchedBatchValidation.newBatches(records.buffer(), fetchOffset);
            } catch (CorruptRecordException corrupt) {
                LOG.warn(
                        "{}: the leader sent corrupt records; fetching again. {}",
                        partition.id(),
                        corrupt.getMessage());
                checkAtLeader(() -> retryLater("corrupt records"));
                return;
            }
            if (checkedOffset != fetchOffset && isImplausible(batches)) {
                checkAtLeader(() -> fetcher.fetch(this));
                return;
            }
        }
        PartitionLog log = log();
        if (fetchOffset == log.logStartOffset()) {
            partition.copyStarted();
        } else if (isOutdated(log, batches, response.highWatermark())) {
            fetchFromStart(log);
            return;
        }
        failures.setPlain(0);
        if (response.lastStableOffset() >= 0) { // unknown while the high watermark may be behind an earlier leader's
            partition.leaderHasCommitted(leaderEpoch, response.logStartOffset(), response.highWatermark());
        }
        if (fetcher.waitsForSpace(this, batches)) {
            batches = EMPTY;
        }
        long first = batches.hasRemaining() ? RecordBatchFormat.baseOffset(batches, 0) : fetchOffset;
        if (first < fetchOffset) {
            restartAtBatch(first, batches, response.highWatermark(), appends);
            return;
        }
        if (batches.hasRemaining()) {
            writing = true;
            throttled = true; // set before the call: the fetcher may end the throttling at once, on another thread
            if (!fetcher.throttle(this, batches, response.highWatermark())) {
                throttled = false;
            }
            partition.append(new FollowerAppend(this, batches, fetchOffset, response.highWatermark(), appends));
        } else {
            partition.followHighWatermark(leaderEpoch, response.highWatermark());
        }
        advanceLogStart(response.logStartOffset());
    }

    private boolean isOutdated(PartitionLog log, ByteBuffer batches, long highWatermark) {
        return log.config().cleanup().compacts()
                && !partition.isLogContinuous()
                && OutdatedLog.skipsCommitted(batches, fetchOffset, highWatermark)
                && OutdatedLog.hasOldEnd(log, nowMs.getAsLong());
    }

    private void fetchFromStart(PartitionLog log) {
        long start = log.logStartOffset();
        LOG.warn(
                "{}: fetching the whole log again, because the leader may have removed tombstones or transaction markers"
                        + " behind its end at offset {}",
                partition.id(),
                fetchOffset);
        truncate(() -> keeper.keep(log, start, RecordKeeper.Reason.OUTDATED), ownLog -> ownLog.restart(start));
    }

    /** Base offset and leader epoch lie outside the checksum. Only the leader can tell whether unusual values are damage. */
    private boolean isImplausible(ByteBuffer batches) {
        PartitionLog log = log();
        boolean mayStartWithinBatch = batches.hasRemaining() && fetchOffset == log.logStartOffset();
        long expected =
                mayStartWithinBatch ? Math.min(fetchOffset, RecordBatchFormat.baseOffset(batches, 0)) : fetchOffset;
        return FetchedBatchValidation.hasUnusualHeader(
                batches,
                expected,
                log.config().cleanup().compacts(),
                log.latestEpoch().orElse(-1),
                leaderEpoch);
    }

    private void checkAtLeader(Runnable next) {
        long offset = fetchOffset;
        fetcher.pause(this);
        var _ = fetcher.checkAtLeader(this, offset).whenComplete((_, failure) -> {
            if (failure == null) {
                checkedOffset = offset;
                next.run();
            } else {
                retryLater(failure.toString());
            }
        });
    }

    /**
     * Appends a batch that begins before the log's end. This happens when the leader's log starts within a batch, and
     * this empty log started at the same offset: the leader sends the whole batch. So the log restarts at the batch's
     * base offset, and later advances its start to the leader's.
     */
    private void restartAtBatch(long baseOffset, ByteBuffer batches, long highWatermark, FetchResponseAppends appends) {
        writing = true;
        appends.add();
        var _ = partition
                .truncate(
                        leaderEpoch,
                        log -> baseOffset < log.logStartOffset() ? log.restart(baseOffset) : log.truncate(baseOffset))
                .whenComplete((_, failure) -> {
                    if (failure == null) {
                        partition.append(new FollowerAppend(this, batches, baseOffset, highWatermark, appends));
                    } else {
                        writing = false;
                        retryLater(failure.toString());
                    }
                    appends.written();
                    appends.completed();
                });
    }

    /**
     * The log has written or rejected an append.
     *
     * @param highWatermark the leader's, from the same response
     */
    void written(long highWatermark, FetchResponseAppends appends) {
        writing = false;
        partition.followHighWatermark(leaderEpoch, highWatermark);
        if (highWatermark > log().end().offset()) {
            appends.leaderHasMore();
        }
        reportPosition();
    }

    /** An append is durable or has failed. */
    void completed(Errors error, @Nullable String message) {
        if (error == Errors.NONE) {
            reportPosition();
        } else {
            retryLater(error + ": " + message);
        }
    }

    /** The quota allows more bytes. From now on new durable offsets are reported again, also if no records follow. */
    void throttlingEnded() {
        throttled = false;
    }

    private void reportPosition() {
        if (!throttled) {
            fetcher.positionChanged(this);
        }
    }

    /**
     * Deletes the records that the leader has deleted, and reports the new start offset: a DeleteRecords request may
     * wait for it.
     */
    private void advanceLogStart(long leaderLogStart) {
        PartitionLog log = log();
        if (leaderLogStart > Math.min(log.logStartOffset(), reportedLogStart)
                && leaderLogStart > pendingLogStart
                && leaderLogStart <= log.end().offset()) {
            pendingLogStart = leaderLogStart;
            var _ = partition.advanceLogStart(leaderLogStart).whenComplete((_, failure) -> {
                if (failure == null) {
                    fetcher.fetch(this);
                } else if (ErrorMapping.isLogDeleted(failure)) {
                    LOG.debug("{}: deleted before its log start could advance", partition.id());
                } else {
                    LOG.warn(
                            "{}: cannot advance the log start offset to the leader's, {}; retrying",
                            partition.id(),
                            leaderLogStart,
                            failure);
                    pendingLogStart = 0;
                }
            });
        }
    }

    /** Saves the records from an offset on, if the response shows that the leader lacks committed ones. */
    private CompletableFuture<Void> keepCommitted(PartitionData response, long offset) {
        // A compacted leader can lack a whole epoch. The epoch before it then covers its offsets, and nothing is lost.
        long leaderEnd = Math.max(offset, response.divergingEpoch().endOffset());
        return leaderEnd < partition.highWatermark().offset()
                ? keeper.keep(log(), offset, RecordKeeper.Reason.CONFLICT)
                : CompletableFuture.completedFuture(null);
    }

    private void truncate(
            Supplier<CompletableFuture<Void>> keepRecords,
            Function<PartitionLog, CompletableFuture<LogPosition>> truncation) {
        fetcher.pause(this);
        var _ = keepRecords
                .get()
                .thenCompose(_ -> partition.truncate(leaderEpoch, truncation))
                .whenComplete((_, failure) -> {
                    if (failure == null) {
                        fetcher.fetch(this);
                    } else {
                        retryLater(failure.toString());
                    }
                });
    }

    private void skipRemote(PartitionData response) {
        fetcher.pause(this);
        var _ = keepCommitted(response, RemoteHistory.range(log()).endOffset())
                .thenCompose(_ -> partition.services().restartBehindRemote(partition, leaderEpoch))
                .whenComplete((_, failure) -> {
                    if (failure == null) {
                        fetcher.fetch(this);
                    } else {
                        copiesAll = true;
                        retryLater(failure.toString());
                    }
                });
    }

    private void retryLater(String cause) {
        LOG.debug("{}: fetching from the leader failed; retrying. {}", partition.id(), cause);
        fetcher.retryLater(this, failures.getAndIncrement());
    }
}
