package io.millrace.replication.partition;

import io.millrace.metadata.Deletion;
import io.millrace.metadata.PartitionImage;
import io.millrace.protocol.TransactionMarker;
import io.millrace.storage.LogAppend;
import io.millrace.storage.LogListener;
import io.millrace.storage.LogPosition;
import io.millrace.storage.LogSlice;
import io.millrace.storage.LogStore;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.TransactionVerificationState;
import io.millrace.system.SequentialTasks;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One partition on this broker. The log reports which records are durable here, and followers report which ones they
 * have. Both advance the high watermark, which completes the delayed appends and fetches. Safe for any thread.
 */
public final class Partition implements LogListener {
    private static final Logger LOG = LoggerFactory.getLogger(Partition.class);

    private final TopicIdPartition id;
    private final LogStore logs;
    private final ReentrantLock lock = new ReentrantLock();
    private final PartitionRole role;
    private final HighWatermarkTracker offsets;
    private final DelayedRequests requests;
    private final LogConfirmation confirmation;
    private final RoleChanges roleChanges;
    private final InSyncReplicas inSyncReplicas;
    private final PendingAppends pendingAppends;
    private final SequentialTasks conversions = new SequentialTasks();
    private final ReplicaLogStart logStart = new ReplicaLogStart();
    private final DelayedDeleteRecords deletions = new DelayedDeleteRecords();
    private final PartitionTraffic traffic = new PartitionTraffic();
    private volatile TopicSettings settings;
    private volatile @Nullable RemoteRestarts restarts;
    private volatile RepairState repairState = RepairState.REPAIRING;
    private volatile boolean hasObjectStore;

    public Partition(TopicIdPartition id, LogStore logs, LeaderAndEpoch leaderAndEpoch, TopicSettings settings) {
        this.id = id;
        this.logs = logs;
        this.settings = settings;
        PartitionWatches watches = new PartitionWatches();
        this.role = new PartitionRole(leaderAndEpoch, settings.minInSyncReplicas());
        this.offsets = new HighWatermarkTracker(id, lock, role, watches);
        this.requests = new DelayedRequests(lock, role, offsets, watches);
        this.confirmation = new LogConfirmation(id, lock, role, offsets);
        this.roleChanges = new RoleChanges(lock, role, offsets, requests, confirmation);
        this.inSyncReplicas = new InSyncReplicas(id, lock, role, offsets, requests);
        this.pendingAppends =
                new PendingAppends(this::openLog, (log, append) -> write(log, role.leaderAndEpoch(), append));
    }

    public TopicIdPartition id() {
        return id;
    }

    /** Counts what clients write and read. */
    public PartitionTraffic traffic() {
        return traffic;
    }

    /** The state of the repair of this replica. Has a meaning only while the log is damaged. */
    public RepairState repairState() {
        return leaderAndEpoch().image().replicas().size() == 1 && !hasObjectStore
                ? RepairState.NO_INTACT_COPY
                : repairState;
    }

    public void repairState(RepairState state) {
        repairState = state;
    }

    /** With an object store, even the only replica may have an intact copy. */
    public void hasObjectStore(boolean value) {
        hasObjectStore = value;
    }

    public TopicSettings settings() {
        return settings;
    }

    public LeaderAndEpoch leaderAndEpoch() {
        return role.leaderAndEpoch();
    }

    public int leaderEpoch() {
        return role.leaderAndEpoch().leaderEpoch();
    }

    /** Broker id of the leader; -1 without one. */
    public int leader() {
        return role.leaderAndEpoch().image().leader();
    }

    /** The followers, if this broker leads. */
    public InSyncReplicas inSyncReplicas() {
        return inSyncReplicas;
    }

    public LogConfirmation confirmation() {
        return confirmation;
    }

    /** Ends a step of {@link LogConfirmation#next}. */
    public void endComparisonStep(LogConfirmation.Step step, boolean succeeded) {
        roleChanges.endComparisonStep(step, succeeded);
        completeLog();
    }

    DelayedRequests requests() {
        return requests;
    }

    /**
     * Checks whether this broker can serve a request as leader.
     *
     * @param currentLeaderEpoch from the request; -1 skips the check of the epoch (KIP-320)
     * @return NONE, KAFKA_STORAGE_ERROR if the log directory is offline, FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH or
     *     NOT_LEADER_OR_FOLLOWER
     */
    public Errors check(int currentLeaderEpoch) {
        return isOffline()
                ? Errors.KAFKA_STORAGE_ERROR
                : unlessIncomplete(role.leaderAndEpoch().check(currentLeaderEpoch));
    }

    /** Like {@link #check}, for requests that a follower may serve, too (KIP-392). */
    public Errors checkReplica(int currentLeaderEpoch) {
        if (isOffline() || confirmation.rejectsReads()) {
            return check(currentLeaderEpoch);
        }
        return unlessIncomplete(role.leaderAndEpoch().checkEpoch(currentLeaderEpoch));
    }

    private Errors unlessIncomplete(Errors error) {
        return error == Errors.NONE && role.isIncomplete() ? Errors.NOT_LEADER_OR_FOLLOWER : error;
    }

    /** Whether this broker leads, but its log lacks remote records. It rejects requests until the log has restarted behind them. */
    public boolean isBehindRemote() {
        return role.isBehindRemote();
    }

    /** Null until {@link #restartWith}. */
    public @Nullable RemoteRestarts restarts() {
        return restarts;
    }

    public void restartWith(RemoteRestarts service) {
        restarts = service;
        completeLog();
    }

    private void completeLog() {
        confirmation.announce();
        RemoteRestarts service = restarts;
        if (service != null && role.isBehindRemote()) {
            service.catchUp(this);
        }
    }

    /** Whether the log directory that has the log, or may have it, is offline. */
    public boolean isOffline() {
        return role.stopped() == Errors.KAFKA_STORAGE_ERROR || logs.isOffline(id);
    }

    /** Null until the log has been opened. */
    public @Nullable PartitionLog logIfOpen() {
        return pendingAppends.log();
    }

    /** Opens the log if necessary. If the store fails to open it, the next call tries again. Fails while a leader's log may lack records. */
    public CompletableFuture<PartitionLog> log() {
        return anyLog().thenCompose(open -> role.isIncomplete()
                ? CompletableFuture.failedFuture(Errors.NOT_LEADER_OR_FOLLOWER.exception())
                : CompletableFuture.completedFuture(open));
    }

    /** Opens the log, and waits while this leader compares it with those of its followers. */
    public CompletableFuture<Void> whenCompared() {
        return anyLog().thenCompose(_ -> confirmation.ended());
    }

    /** As {@link #log}, also for a leader whose log may lack records. */
    public CompletableFuture<PartitionLog> anyLog() {
        Errors stopped = role.stopped();
        return stopped == Errors.NONE ? pendingAppends.openLog() : CompletableFuture.failedFuture(stopped.exception());
    }

    /** Opens the log, and waits for the truncations that this broker began under earlier leader epochs. */
    public CompletableFuture<PartitionLog> logAfterTruncation() {
        return anyLog().thenCompose(open -> pendingAppends.resumed().thenApply(_ -> open));
    }

    private CompletableFuture<PartitionLog> openLog() {
        return openUnlessStopped().thenApply(opened -> {
            configure(opened);
            roleChanges.opened(opened);
            opened.listen(this);
            configure(opened);
            roleChanges.compareWithRemote();
            completeLog();
            return opened;
        });
    }

    /** After {@link #stop} the log may have another name, and the store would create an empty one under the old name. */
    private CompletableFuture<PartitionLog> openUnlessStopped() {
        lock.lock();
        try {
            Errors stopped = role.stopped();
            return stopped == Errors.NONE
                    ? logs.open(id, settings.log())
                    : CompletableFuture.failedFuture(stopped.exception());
        } finally {
            lock.unlock();
        }
    }

    /** Applies the leader epoch and configuration, which may have changed while the log was being opened. */
    private void configure(PartitionLog open) {
        open.fence(leaderEpoch());
        applySettings(open);
    }

    private void applySettings(PartitionLog open) {
        while (!open.config().equals(settings.log())) {
            open.reconfigure(settings.log());
        }
    }

    /** Batches that are decompressed before their append, and the batches behind them. */
    public SequentialTasks conversions() {
        return conversions;
    }

    public LogPosition highWatermark() {
        return offsets.highWatermark();
    }

    /**
     * Whether the high watermark of this new leader may be lower than that of an earlier one, until the followers have
     * fetched (KIP-207, OFFSET_NOT_AVAILABLE).
     */
    public boolean isBehindEarlierLeader() {
        return offsets.isBehindEarlierLeader();
    }

    /**
     * The last stable offset.
     *
     * @param committed a high watermark that was read before
     */
    public LogPosition lastStable(LogPosition committed) {
        PartitionLog open = pendingAppends.log();
        return open == null ? committed : open.stableBefore(committed);
    }

    /** The end of what a consumer may read. */
    public LogPosition limit(IsolationLevel isolation) {
        return offsets.limit(FetchIsolation.of(isolation));
    }

    /** The end of what a fetch may read. */
    public LogPosition limit(FetchIsolation isolation) {
        return offsets.limit(isolation);
    }

    /**
     * Reads from an open log; see {@link PartitionLog#read}.
     *
     * @param limit a result of {@link #limit}
     */
    public LogSlice read(long offset, int maxBytes, LogPosition limit, boolean atLeastOneBatch) {
        PartitionLog open = pendingAppends.log();
        if (open == null) {
            throw new IllegalStateException("The log of " + id + " must be opened before it is read");
        }
        return open.read(offset, maxBytes, limit, atLeastOneBatch);
    }

    /** Appends batches, and reports the result to the append itself. Calls from one thread keep their order. */
    public void append(PartitionAppend append) {
        // Read the role before the log: a leader's append then never lands in a log that it still truncates as a
        // follower.
        LeaderAndEpoch current = role.leaderAndEpoch();
        PartitionLog writable = pendingAppends.writableLog();
        if (writable != null) {
            write(writable, current, append);
            return;
        }
        Errors error = unlessIncomplete(current.appendError(append, settings.minInSyncReplicas()));
        if (error == Errors.NONE) {
            pendingAppends.add(append);
        } else {
            append.reject(error);
        }
    }

    private void write(PartitionLog open, LeaderAndEpoch current, PartitionAppend append) {
        Errors error = unlessIncomplete(current.appendError(append, settings.minInSyncReplicas()));
        if (error == Errors.NONE && !append.fits(open.end().offset())) {
            error = Errors.OFFSET_OUT_OF_RANGE;
        }
        if (error != Errors.NONE) {
            append.reject(error);
            return;
        }
        append.started(requests, current.leaderEpoch());
        open.append(new LogAppend(
                append.batches(),
                current.leaderEpoch(),
                append.origin(),
                append.transactionTerms(),
                append.writes(),
                append));
    }

    /**
     * Writes a transaction marker, also if the producer has no records in this partition (KIP-98).
     *
     * @param epoch the producer's; from transaction version 2 on, the marker has an epoch of its own (KIP-890)
     * @return NONE when the marker is committed. After a timeout it may still be committed later
     */
    public CompletableFuture<Errors> endTransaction(
            long producerId, short epoch, TransactionMarker marker, TransactionVerificationState terms) {
        TransactionMarkerAppend append =
                new TransactionMarkerAppend(marker.batch(System.currentTimeMillis(), producerId, epoch), terms);
        append(append);
        return append.outcome();
    }

    /**
     * Runs a change of the partition. If this broker leads after it, it then writes the markers that the log has missed while its
     * topic was deleted. Other appends wait for that: the marker of a producer's next transaction would also end the old one.
     *
     * @param image the partition after the change
     */
    public void endInterruptedTransactions(PartitionImage image, List<Deletion> deletions, Runnable change) {
        if (image.leader() != role.leaderAndEpoch().brokerId()
                || deletions.stream()
                        .allMatch(deletion -> deletion.transactions().isEmpty())) {
            change.run();
            return;
        }
        pendingAppends.pause();
        change.run();
        var _ = whenCompared()
                .thenCompose(_ -> log())
                .thenCompose(open -> open.producers()
                        .thenAccept(producers -> InterruptedTransactions.markers(
                                        open, producers, deletions, System.currentTimeMillis())
                                .forEach(marker -> write(open, role.leaderAndEpoch(), marker))))
                .whenComplete((_, failure) -> {
                    if (failure != null
                            && role.stopped() == Errors.NONE
                            && role.leaderAndEpoch().isLeader()) {
                        LOG.warn(
                                "{}: cannot end the transactions that were open when the topic was deleted: {}",
                                id,
                                failure.toString());
                    }
                    pendingAppends.resume();
                });
    }

    /**
     * Deletes the records before an offset, as leader (KIP-107). Completes when no replica that may become leader can
     * restore them, which requires min.insync.replicas.
     *
     * @param offset at most the high watermark
     * @param result gets the low watermark or the failure. The caller completes it itself after a timeout
     */
    public void deleteBefore(long offset, CompletableFuture<Long> result) {
        var _ = log().thenCompose(open -> advanceLogStart(open, offset)).whenComplete((startOffset, failure) -> {
            if (failure != null) {
                result.completeExceptionally(failure);
                return;
            }
            inSyncReplicas.logStartAdvanced(startOffset);
            deletions.add(offset, result);
            completeDeletions();
        });
    }

    /**
     * Completes the deletions that the low watermark has reached. To be called when followers have fetched or the role
     * has changed.
     */
    public void completeDeletions() {
        PartitionLog open = pendingAppends.log();
        if (deletions.isEmpty() || open == null) {
            return;
        }
        Errors error = check(-1);
        if (error == Errors.NONE) {
            deletions.advanced(inSyncReplicas.lowWatermark(durableLogStart(open)));
        } else {
            deletions.fail(error);
        }
    }

    public CompletableFuture<Long> advanceLogStart(PartitionLog open, long offset) {
        return logStart.advance(open, offset);
    }

    /** Log start offset that holds even after a crash. */
    public long durableLogStart(PartitionLog open) {
        return logStart.offset(open);
    }

    /** Fails the appends with acks=all that have timed out. */
    public void expireAppends(long nowNanos) {
        requests.expire(nowNanos);
    }

    /**
     * Truncates the log as a follower, or as a leader whose log may lack records.
     * Appends wait meanwhile, since the truncation could remove them.
     *
     * @param leaderEpoch under which this broker follows
     * @param truncation truncates the log, and returns its new end
     * @return the new end. Fails with a {@link org.apache.kafka.common.errors.FencedLeaderEpochException} if this
     *     broker no longer follows under this epoch
     */
    public CompletableFuture<LogPosition> truncate(
            int leaderEpoch, Function<PartitionLog, CompletableFuture<LogPosition>> truncation) {
        PartitionLog open = offsets.log();
        if (open == null || !roleChanges.beginTruncation(leaderEpoch, pendingAppends::pause)) {
            return CompletableFuture.failedFuture(Errors.FENCED_LEADER_EPOCH.exception());
        }
        return truncation.apply(open).whenComplete((_, _) -> {
            roleChanges.endTruncation();
            pendingAppends.resume();
            completeLog();
        });
    }

    /** Takes over the leader's high watermark, if this broker follows under this leader epoch. */
    public void followHighWatermark(int leaderEpoch, long leaderHighWatermark) {
        roleChanges.follow(leaderEpoch, leaderHighWatermark);
    }

    @Override
    public void appended(LogPosition end) {
        offsets.appended(end);
    }

    @Override
    public void durable(LogPosition end) {
        offsets.durable(end);
        requests.acknowledgeReached();
    }

    @Override
    public void truncated(LogPosition end) {
        roleChanges.truncated(end);
    }

    @Override
    public void failed(Throwable cause) {
        LOG.error("{}: the log cannot be written; requests fail with KAFKA_STORAGE_ERROR", id, cause);
        stop(Errors.KAFKA_STORAGE_ERROR);
    }

    /** Takes over a new state and configuration of the partition from the cluster image. */
    public void update(PartitionImage image, TopicSettings next) {
        settings = next;
        // The store may have opened the log for its retention. The new role depends on the new remote range.
        logs.opened(id).ifPresent(this::applySettings);
        roleChanges.change(role.leaderAndEpoch().next(image), next.minInSyncReplicas());
        PartitionLog open = offsets.log();
        if (open != null) {
            configure(open);
        }
        completeDeletions();
        completeLog();
    }

    /** Ends the use of the partition: waiting and later requests fail with this error. */
    public void stop(Errors error) {
        roleChanges.stop(error);
        deletions.fail(error);
    }
}
