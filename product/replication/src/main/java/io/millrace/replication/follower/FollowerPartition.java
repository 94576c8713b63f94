package io.millrace.replication.follower;

import io.millrace.protocol.ErrorMapping;
import io.millrace.replication.comparison.LogSummary;
import io.millrace.replication.follower.FollowerEffect.AdvanceLogStart;
import io.millrace.replication.follower.FollowerEffect.Append;
import io.millrace.replication.follower.FollowerEffect.CheckAge;
import io.millrace.replication.follower.FollowerEffect.CheckAtLeader;
import io.millrace.replication.follower.FollowerEffect.FetchBeforeFlush;
import io.millrace.replication.follower.FollowerEffect.FetchNow;
import io.millrace.replication.follower.FollowerEffect.FollowHighWatermark;
import io.millrace.replication.follower.FollowerEffect.Keep;
import io.millrace.replication.follower.FollowerEffect.NoteCommitted;
import io.millrace.replication.follower.FollowerEffect.NoteContact;
import io.millrace.replication.follower.FollowerEffect.Notice;
import io.millrace.replication.follower.FollowerEffect.Operation;
import io.millrace.replication.follower.FollowerEffect.Pause;
import io.millrace.replication.follower.FollowerEffect.RenewSession;
import io.millrace.replication.follower.FollowerEffect.ReportPosition;
import io.millrace.replication.follower.FollowerEffect.Restart;
import io.millrace.replication.follower.FollowerEffect.RetryLater;
import io.millrace.replication.follower.FollowerEffect.RewindAndAppend;
import io.millrace.replication.follower.FollowerEffect.SkipRemote;
import io.millrace.replication.follower.FollowerEffect.StartCopy;
import io.millrace.replication.follower.FollowerEffect.Truncate;
import io.millrace.replication.follower.FollowerEffect.WaitForSpace;
import io.millrace.replication.follower.FollowerEvent.AgeChecked;
import io.millrace.replication.follower.FollowerEvent.ContactChecked;
import io.millrace.replication.follower.FollowerEvent.Failed;
import io.millrace.replication.follower.FollowerEvent.Overtaken;
import io.millrace.replication.follower.FollowerEvent.Replica;
import io.millrace.replication.follower.FollowerEvent.Requested;
import io.millrace.replication.follower.FollowerEvent.Responded;
import io.millrace.replication.follower.FollowerEvent.Succeeded;
import io.millrace.replication.follower.FollowerEvent.ThrottlingEnded;
import io.millrace.replication.partition.FollowerPosition;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.throttle.CopyBacklog;
import io.millrace.storage.PartitionLog;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A partition that this broker follows under one leader epoch. Runs its {@link FollowerStateMachine}: passes it one event at a time, and executes
 * the effects on the calling thread. Safe for any thread. The lock guards only the state machine, so nothing under it takes another lock.
 */
final class FollowerPartition {
    private static final Logger LOG = LoggerFactory.getLogger(FollowerPartition.class);

    private final Partition partition;
    private final int leaderEpoch;
    private final Fetcher fetcher;
    private final RecordKeeper keeper;
    private final LongSupplier nowMs;
    private final CopyBacklog backlog = new CopyBacklog();
    private final FollowerStateMachine machine;
    private volatile boolean hasAppended;

    /** The number of its fetcher's last fetch before this leader epoch. Guarded by the fetcher. */
    long lastEarlierFetch;

    /** Fetches partitions on their request. Safe for any thread. */
    interface Fetcher {
        /** The next fetch includes the partition, with its present position. */
        void positionChanged(FollowerPartition partition);

        /**
         * Like {@link #positionChanged}, and sends that fetch now if no response or append is awaited that would cause
         * one.
         */
        void fetch(FollowerPartition partition);

        /** Lets the next fetch start another session, so that the leader responds for all partitions. Causes no fetch. */
        void renewSession();

        /** Leaves the partition out of fetches until {@link #fetch} is called for it. */
        void pause(FollowerPartition partition);

        /**
         * Counts fetched bytes towards the quota that applies to the partition.
         *
         * @return whether there is a quota. The partition is then paused until the quota allows more, which ends with
         *     {@link FollowerPartition#throttlingEnded}
         */
        boolean throttle(FollowerPartition partition, ByteBuffer batches, long highWatermark);

        /** Asks the leader to check its log from an offset on. Completes when it has. */
        CompletableFuture<Void> checkAtLeader(FollowerPartition partition, long offset);

        /** Whether the partition's log directory is full, and its leader knows not to wait for this replica. */
        boolean lacksSpace(FollowerPartition partition);

        /** Pauses the partition for some seconds. */
        void waitForSpace(FollowerPartition partition);

        /** Pauses the partition, for longer the more often it has failed in a row. */
        void retryLater(FollowerPartition partition, int earlierFailures);
    }

    FollowerPartition(Partition partition, int leaderEpoch, Fetcher fetcher, RecordKeeper keeper, LongSupplier nowMs) {
        this.partition = partition;
        this.leaderEpoch = leaderEpoch;
        this.fetcher = fetcher;
        this.keeper = keeper;
        this.nowMs = nowMs;
        this.machine = new FollowerStateMachine(leaderEpoch);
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
    synchronized boolean isWriting() {
        return machine.isWriting();
    }

    private synchronized boolean isAccepted() {
        return machine.isAccepted();
    }

    PartitionLog log() {
        return Objects.requireNonNull(partition.logIfOpen(), "the log must be open before the partition is fetched");
    }

    void started() {
        hasAppended = false;
    }

    /** Whether it has begun an append since it has last {@linkplain #started started}. */
    boolean hasAppended() {
        return hasAppended;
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
            LogSummary summary = isAccepted() ? null : partition.logSummary();
            if (end == log.end().offset()) { // otherwise the values may not belong together
                long logStart = partition.durableLogStart();
                var _ = step(new Requested(end, logStart));
                return new FetchPosition(new FollowerPosition(leaderEpoch, logStart, end, durable), lastEpoch, summary);
            }
        }
    }

    /** The quota allows more bytes. From now on new durable offsets are reported again, also if no records follow. */
    void throttlingEnded() {
        var _ = step(new ThrottlingEnded());
    }

    void handleResponse(PartitionData response, FetchResponseAppends appends) {
        var replica = new Replica(
                log(), partition.highWatermark().offset(), partition.isLogContinuous(), fetcher.lacksSpace(this));
        handle(new Responded(response, replica), appends);
    }

    void handleOvertaken(PartitionData response) {
        handle(new Overtaken(response));
    }

    /** Returns whether the partition needs no further check while the leader responds and the partition is not paused. */
    boolean checkContact(boolean hasResponded) {
        boolean wasAccepted = isAccepted();
        handle(new ContactChecked(hasResponded));
        return wasAccepted;
    }

    void loseContact() {
        partition.noteContact(leaderEpoch, false);
    }

    /** @param appends of the response from which the event follows */
    void handle(FollowerEvent event, FetchResponseAppends appends) {
        List<FollowerEffect> effects = step(event);
        for (int i = 0; i < effects.size(); i++) {
            execute(effects.get(i), appends);
        }
    }

    private synchronized List<FollowerEffect> step(FollowerEvent event) {
        return machine.step(event);
    }

    /** For an event that causes no appends. */
    private void handle(FollowerEvent event) {
        step(event).forEach(effect -> execute((Notice) effect));
    }

    private void execute(Notice notice) {
        switch (notice) {
            case FollowHighWatermark(long offset) -> partition.followHighWatermark(leaderEpoch, offset);
            case NoteContact(boolean hasContact) -> partition.noteContact(leaderEpoch, hasContact);
            case RenewSession _ -> fetcher.renewSession();
        }
    }

    private void execute(FollowerEffect effect, FetchResponseAppends appends) {
        switch (effect) {
            case ReportPosition _ -> fetcher.positionChanged(this);
            case Notice notice -> execute(notice);
            case NoteCommitted(long start, long end) -> partition.leaderHasCommitted(leaderEpoch, start, end);
            case Append append -> {
                hasAppended = true;
                if (!fetcher.throttle(this, append.batches(), append.leaderHighWatermark())) {
                    throttlingEnded();
                }
                partition.append(new FollowerAppend(this, append, appends));
            }
            case FetchBeforeFlush _ -> appends.leaderHasMore();
            case FetchNow _ -> fetcher.fetch(this);
            case Pause _ -> fetcher.pause(this);
            case WaitForSpace _ -> fetcher.waitForSpace(this);
            case RetryLater(String cause, int earlierFailures) -> {
                LOG.debug("{}: fetching from the leader failed; retrying. {}", partition.id(), cause);
                fetcher.retryLater(this, earlierFailures);
            }
            case StartCopy _ -> partition.copyStarted();
            case CheckAge(Responded responded, ByteBuffer batches) ->
                handle(new AgeChecked(responded, batches, OutdatedLog.hasOldEnd(log(), nowMs.getAsLong())), appends);
            case Operation operation -> {
                var _ = start(operation, appends)
                        .whenComplete((_, failure) -> handle(
                                failure == null ? new Succeeded(operation) : new Failed(operation, failure.toString()),
                                appends));
            }
        }
    }

    private CompletableFuture<?> start(Operation operation, FetchResponseAppends appends) {
        return switch (operation) {
            case CheckAtLeader(long offset, Optional<String> corruption) -> {
                corruption.ifPresent(reason ->
                        LOG.warn("{}: the leader sent corrupt records; fetching again. {}", partition.id(), reason));
                yield fetcher.checkAtLeader(this, offset);
            }
            case RewindAndAppend rewind -> rewindAndAppend(rewind, appends);
            case Truncate(long offset, Optional<Keep> keep) -> {
                LOG.info(
                        "{}: truncating to offset {}, where the log diverges from its leader's",
                        partition.id(),
                        offset);
                yield copyAside(keep).thenCompose(_ -> partition.truncate(leaderEpoch, log -> log.truncate(offset)));
            }
            case Restart restart -> restart(restart);
            case SkipRemote(Optional<Keep> keep) ->
                copyAside(keep).thenCompose(_ -> partition.services().restartBehindRemote(partition, leaderEpoch));
            case AdvanceLogStart(long offset) -> advanceLogStart(offset);
        };
    }

    /** Holds the buffer of the response until the append does. */
    private CompletableFuture<?> rewindAndAppend(RewindAndAppend rewind, FetchResponseAppends appends) {
        long offset = rewind.append().offset();
        appends.add();
        return partition
                .truncate(leaderEpoch, log -> rewind.restarts() ? log.restart(offset) : log.truncate(offset))
                .thenRun(() -> partition.append(new FollowerAppend(this, rewind.append(), appends)))
                .whenComplete((_, _) -> {
                    appends.written();
                    appends.completed();
                });
    }

    private CompletableFuture<?> restart(Restart restart) {
        if (restart.keep()
                .filter(keep -> keep.reason() == RecordKeeper.Reason.OUTDATED)
                .isPresent()) {
            LOG.warn(
                    "{}: fetching the whole log again, because the leader may have removed tombstones or transaction markers"
                            + " behind its end at offset {}",
                    partition.id(),
                    log().end().offset());
        } else {
            LOG.info(
                    "{}: deleting all records, since the leader has none of them any more; continuing at offset {}",
                    partition.id(),
                    restart.offset());
        }
        return copyAside(restart.keep())
                .thenCompose(_ -> partition.truncate(leaderEpoch, log -> log.restart(restart.offset())));
    }

    private CompletableFuture<Void> copyAside(Optional<Keep> records) {
        return records.map(keep -> keeper.keep(log(), keep.fromOffset(), keep.reason()))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    private CompletableFuture<?> advanceLogStart(long offset) {
        return partition.advanceLogStart(offset).whenComplete((_, failure) -> {
            if (failure != null && !ErrorMapping.isLogDeleted(failure)) {
                LOG.warn(
                        "{}: cannot advance the log start offset to the leader's, {}; retrying",
                        partition.id(),
                        offset,
                        failure);
            }
        });
    }
}
