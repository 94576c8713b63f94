package io.millrace.replication.partition;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Deletion;
import io.millrace.metadata.ElectionSettings;
import io.millrace.metadata.MetadataCommand.InSyncChange;
import io.millrace.metadata.PartitionImage;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.TransactionMarker;
import io.millrace.replication.comparison.FollowerLog;
import io.millrace.replication.comparison.LogSummary;
import io.millrace.replication.comparison.Verdict;
import io.millrace.replication.partition.PartitionEvent.AppendRequested;
import io.millrace.replication.partition.PartitionEvent.AppendsPaused;
import io.millrace.replication.partition.PartitionEvent.AppendsResumed;
import io.millrace.replication.partition.PartitionEvent.ComparisonChecked;
import io.millrace.replication.partition.PartitionEvent.ComparisonForced;
import io.millrace.replication.partition.PartitionEvent.ContactNoted;
import io.millrace.replication.partition.PartitionEvent.CopyStarted;
import io.millrace.replication.partition.PartitionEvent.FollowerFetched;
import io.millrace.replication.partition.PartitionEvent.FollowerReported;
import io.millrace.replication.partition.PartitionEvent.FoundOnDisk;
import io.millrace.replication.partition.PartitionEvent.InSyncChecked;
import io.millrace.replication.partition.PartitionEvent.InSyncRejected;
import io.millrace.replication.partition.PartitionEvent.LeaderCommitted;
import io.millrace.replication.partition.PartitionEvent.LeaderHighWatermark;
import io.millrace.replication.partition.PartitionEvent.LogStartAdvanced;
import io.millrace.replication.partition.PartitionEvent.LogStartAdvancing;
import io.millrace.replication.partition.PartitionEvent.MissedMarkersAttempted;
import io.millrace.replication.partition.PartitionEvent.RecordsDeleted;
import io.millrace.replication.partition.PartitionEvent.StopRequested;
import io.millrace.replication.partition.PartitionEvent.TimeoutsChecked;
import io.millrace.replication.partition.PartitionEvent.TruncationEnded;
import io.millrace.replication.partition.PartitionEvent.TruncationRequested;
import io.millrace.replication.partition.PartitionEvent.UrgentAppendRequested;
import io.millrace.replication.partition.PartitionEvent.VerdictApplied;
import io.millrace.replication.partition.PartitionRole.DelayedDeletion;
import io.millrace.storage.LogPosition;
import io.millrace.storage.LogRepairs;
import io.millrace.storage.LogSlice;
import io.millrace.storage.LogStore;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.TransactionVerificationState;
import io.millrace.system.SequentialTasks;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.IntToLongFunction;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One partition on this broker, as request handlers, fetchers and the cluster image use it. Turns each call into events for the
 * {@link PartitionStateMachine}, or answers it from the last published status. Safe for any thread.
 */
public final class Partition {
    private static final Logger LOG = LoggerFactory.getLogger(Partition.class);

    private final TopicIdPartition id;
    private final LogStore logs;
    private final CopyRole copyRole;
    private final SequentialTasks conversions = new SequentialTasks();
    private final PartitionTraffic traffic = new PartitionTraffic();
    private final PartitionShell shell;
    private volatile RepairState repairState = RepairState.REPAIRING;

    /** The deletions whose missed markers this leader has failed to write, for example on a full disk. The next append tries again. */
    private volatile List<Deletion> withUnwrittenMarkers = List.of();

    private record DeleteRecords(long offset, CompletableFuture<Long> result) implements DelayedDeletion {
        @Override
        public boolean isAbandoned() {
            return result.isDone();
        }

        @Override
        public void complete(long lowWatermark) {
            result.complete(lowWatermark);
        }

        @Override
        public void fail(Errors error) {
            result.completeExceptionally(error.exception());
        }
    }

    public Partition(TopicIdPartition id, LogStore logs, LeaderAndEpoch leaderAndEpoch, TopicSettings settings) {
        this(id, logs, leaderAndEpoch, settings, CopyRole.NONE);
    }

    public Partition(
            TopicIdPartition id,
            LogStore logs,
            LeaderAndEpoch leaderAndEpoch,
            TopicSettings settings,
            CopyRole copyRole) {
        this.id = id;
        this.logs = logs;
        this.copyRole = copyRole;
        this.shell = new PartitionShell(this, logs, leaderAndEpoch, settings);
    }

    // ---- the cluster image

    /** Marks the log as one that may be from an earlier run of the broker. To be called before the partition is used. */
    public void foundOnDisk() {
        shell.handle(new FoundOnDisk());
    }

    /** Connects the partition to the rest of the broker. Its log may have been opened before. */
    public void attach(PartitionServices services) {
        shell.attach(services);
    }

    public PartitionServices services() {
        return shell.services();
    }

    /** Takes over a new state and configuration of the partition. */
    public void update(PartitionImage image, TopicSettings next) {
        shell.update(image, next);
    }

    /**
     * Runs a change of the partition. If this broker leads after it, it then writes the markers that the log has missed while its
     * topic was deleted. Other appends wait for that: the marker of a producer's next transaction would also end the old one.
     *
     * @param image the partition after the change
     */
    public void endInterruptedTransactions(PartitionImage image, List<Deletion> deletions, Runnable change) {
        if (image.leader() != leaderAndEpoch().brokerId()
                || deletions.stream()
                        .allMatch(deletion -> deletion.transactions().isEmpty())) {
            change.run();
            return;
        }
        shell.handle(new AppendsPaused());
        change.run();
        var _ = whenCompared()
                .thenCompose(_ -> log())
                .thenCompose(open -> open.producers()
                        .thenCompose(producers ->
                                writeMissed(TransactionMarkerAppend.missedBy(open, producers, deletions, nowMs()))))
                .whenComplete((allWritten, failure) -> {
                    if (failure != null && shell.status().role() instanceof PartitionRole.Elected) {
                        LOG.warn(
                                "{}: cannot end the transactions that were open when the topic was deleted: {}",
                                id,
                                failure.toString());
                    }
                    boolean areWritten = failure == null && allWritten;
                    if (!areWritten) {
                        withUnwrittenMarkers = deletions;
                    }
                    shell.handle(new MissedMarkersAttempted(areWritten));
                    shell.handle(new AppendsResumed());
                });
    }

    /** Completes when the log has answered for each marker: with true if it has them all. */
    private CompletableFuture<Boolean> writeMissed(List<TransactionMarkerAppend> markers) {
        CompletableFuture<Boolean> allWritten = CompletableFuture.completedFuture(true);
        for (TransactionMarkerAppend marker : markers) {
            allWritten = allWritten.thenCombine(marker.outcome(), (others, error) -> others && error == Errors.NONE);
            shell.handle(new UrgentAppendRequested(marker));
        }
        return allWritten;
    }

    /** Ends the use of the partition: waiting and later requests fail with this error. */
    public void stop(Errors error) {
        shell.handle(new StopRequested(error));
    }

    // ---- state

    public TopicIdPartition id() {
        return id;
    }

    public CopyRole copyRole() {
        return copyRole;
    }

    /** Whether clients can neither append nor delete records. */
    public boolean isReadOnly() {
        return copyRole.mark().isReadOnly();
    }

    /** Whether the log has only records of another cluster, whose coordinators end its transactions. */
    public boolean isCopy() {
        return copyRole.mark().isCopy();
    }

    /** Returns the offset at which a client's leader epoch ends, if it may be an epoch of the cluster that this log has copied. */
    public OptionalLong endOfCopiedEpoch(int leaderEpoch) {
        var rewind = copyRole.mark().rewind();
        return rewind.isPromotion() && leaderEpoch >= 0
                ? rewind.endOf(id.partition(), leaderEpoch)
                : OptionalLong.empty();
    }

    public TopicSettings settings() {
        return shell.settings();
    }

    public LeaderAndEpoch leaderAndEpoch() {
        return shell.status().leaderAndEpoch();
    }

    public int leaderEpoch() {
        return leaderAndEpoch().leaderEpoch();
    }

    /** Broker id of the leader; -1 without one. */
    public int leader() {
        return leaderAndEpoch().image().leader();
    }

    /**
     * Checks whether this broker can serve a request as leader.
     *
     * @param currentLeaderEpoch from the request; -1 skips the check of the epoch (KIP-320)
     * @return NONE, KAFKA_STORAGE_ERROR if the log directory is offline, FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH,
     *     NOT_LEADER_OR_FOLLOWER, or the error of {@link #stop}
     */
    public Errors check(int currentLeaderEpoch) {
        return logs.isOffline(id) ? Errors.KAFKA_STORAGE_ERROR : shell.status().checkLeader(currentLeaderEpoch);
    }

    /** Like {@link #check}, for requests that a follower may serve, too (KIP-392), if it is in sync and has contact with its leader. */
    public Errors checkReplica(int currentLeaderEpoch) {
        return logs.isOffline(id) ? Errors.KAFKA_STORAGE_ERROR : shell.status().checkReplica(currentLeaderEpoch);
    }

    /** Whether the log directory that has the log, or may have it, is offline. */
    public boolean isOffline() {
        return shell.status().stopped() == Errors.KAFKA_STORAGE_ERROR || logs.isOffline(id);
    }

    /** Whether this broker is elected, but rejects requests until it has compared its log with those of its followers. */
    public boolean isComparing() {
        return shell.status().role() instanceof PartitionRole.Comparing;
    }

    /** Whether this broker is elected, but rejects requests until its log has restarted behind the remote records that it lacks. */
    public boolean isBehindRemote() {
        return shell.status().role() instanceof PartitionRole.BehindRemote;
    }

    /** Counts what clients write and read. */
    public PartitionTraffic traffic() {
        return traffic;
    }

    /** The state of the repair of this replica. Has a meaning only while the log is damaged. */
    public RepairState repairState() {
        PartitionServices attached = shell.servicesIfAttached();
        boolean hasOtherCopy =
                leaderAndEpoch().image().replicas().size() > 1 || (attached != null && attached.hasObjectStore());
        return hasOtherCopy ? repairState : RepairState.NO_INTACT_COPY;
    }

    public void repairState(RepairState state) {
        repairState = state;
    }

    // ---- opening the log

    /** Null until the log has been opened. */
    public @Nullable PartitionLog logIfOpen() {
        return shell.logIfOpen();
    }

    /** As {@link #log}, also for a leader whose log may lack records. */
    public CompletableFuture<PartitionLog> anyLog() {
        return shell.anyLog();
    }

    /** Opens the log if necessary. If the store fails to open it, the next call tries again. Fails while a leader's log may lack records. */
    public CompletableFuture<PartitionLog> log() {
        return anyLog().thenCompose(open -> shell.status().isIncomplete()
                ? CompletableFuture.failedFuture(Errors.NOT_LEADER_OR_FOLLOWER.exception())
                : CompletableFuture.completedFuture(open));
    }

    /** Opens the log, and waits while this leader compares it with those of its followers. */
    public CompletableFuture<Void> whenCompared() {
        return anyLog().thenCompose(_ -> shell.when(now -> !(now.role() instanceof PartitionRole.Comparing)));
    }

    /** Opens the log, and waits for the truncations that this broker began under earlier leader epochs. */
    public CompletableFuture<PartitionLog> logAfterTruncation() {
        return anyLog().thenCompose(
                        open -> shell.when(now -> !now.appendsPaused()).thenApply(_ -> open));
    }

    // ---- reading

    public LogPosition highWatermark() {
        return shell.highWatermark();
    }

    /**
     * Whether the high watermark of this new leader may be lower than that of an earlier one, until the followers have fetched
     * (KIP-207, OFFSET_NOT_AVAILABLE).
     */
    public boolean isBehindEarlierLeader() {
        return shell.highWatermark().offset() < shell.status().epochStartOffset();
    }

    /** Whether this broker leads, and a high watermark of its own includes all that earlier leaders may have committed. */
    public boolean coversEarlierLeaders(long committedOffset) {
        PartitionStatus now = shell.status();
        return now.role() instanceof PartitionRole.Elected && committedOffset >= now.epochStartOffset();
    }

    /**
     * The last stable offset.
     *
     * @param committed a high watermark that was read before
     */
    public LogPosition lastStable(LogPosition committed) {
        PartitionLog open = logIfOpen();
        return open == null ? committed : open.stableBefore(committed);
    }

    /** The end of what a consumer may read. */
    public LogPosition limit(IsolationLevel isolation) {
        return limit(FetchIsolation.of(isolation));
    }

    /** The end of what a fetch may read. A log that is not open has nothing to read. */
    public LogPosition limit(FetchIsolation isolation) {
        PartitionLog open = logIfOpen();
        return switch (isolation) {
            case LOG_END -> open == null ? HighWatermark.START : open.end();
            case HIGH_WATERMARK -> shell.highWatermark();
            case TXN_COMMITTED -> lastStable(shell.highWatermark());
        };
    }

    /**
     * Reads from an open log; see {@link PartitionLog#read}.
     *
     * @param limit a result of {@link #limit}
     */
    public LogSlice read(long offset, int maxBytes, LogPosition limit, boolean atLeastOneBatch) {
        return shell.openLog().read(offset, maxBytes, limit, atLeastOneBatch);
    }

    PartitionShell shell() {
        return shell;
    }

    // ---- writing

    /** Batches that are decompressed before their append, and the batches behind them. */
    public SequentialTasks conversions() {
        return conversions;
    }

    /** Appends batches, and reports the result to the append itself. Calls from one thread keep their order. */
    public void append(PartitionAppend append) {
        List<Deletion> deletions = withUnwrittenMarkers;
        if (!deletions.isEmpty()) {
            withUnwrittenMarkers = List.of();
            endInterruptedTransactions(leaderAndEpoch().image(), deletions, () -> {});
        }
        shell.handle(new AppendRequested(append));
    }

    /**
     * Writes a transaction marker, also if the producer has no records in this partition (KIP-98).
     *
     * @param epoch the producer's; from transaction version 2 on, the marker has an epoch of its own (KIP-890)
     * @return NONE when the marker is committed. After a timeout it may still be committed later
     */
    public CompletableFuture<Errors> endTransaction(
            long producerId, short epoch, TransactionMarker marker, TransactionVerificationState terms) {
        if (isCopy()) {
            return CompletableFuture.completedFuture(Errors.NONE); // no transaction of this cluster has records here
        }
        var append = new TransactionMarkerAppend(marker.batch(nowMs(), producerId, epoch), terms);
        if (isReadOnly()) {
            return endHeldTransaction(producerId, append);
        }
        append(append);
        return append.outcome();
    }

    /** An earlier marker may have ended the transaction, so the log has to be committed before this one counts as needless. */
    private CompletableFuture<Errors> endHeldTransaction(long producerId, TransactionMarkerAppend marker) {
        return log().thenCompose(open -> open.producers().thenCompose(producers -> {
                    if (copyRole.mark()
                            .takesMarker(producers.stream()
                                    .anyMatch(
                                            each -> each.producerId() == producerId && each.transactionStart() >= 0))) {
                        append(marker);
                        return marker.outcome();
                    }
                    Errors error = check(RecordBatch.NO_PARTITION_LEADER_EPOCH);
                    return CompletableFuture.completedFuture(
                            error == Errors.NONE
                                            && highWatermark().offset()
                                                    < open.end().offset()
                                    ? Errors.REQUEST_TIMED_OUT
                                    : error);
                }))
                .exceptionally(failure -> {
                    LOG.debug("{}: cannot read the producers for a marker", id, failure);
                    return Errors.NOT_LEADER_OR_FOLLOWER;
                });
    }

    /** Fails the appends with acks=all that have timed out. Their records stay in the log. */
    public void expireAppends(long nowNanos) {
        shell.handle(new TimeoutsChecked(nowNanos));
    }

    /**
     * Deletes the records before an offset, as leader (KIP-107). Completes when no replica that may become leader can restore
     * them, which requires min.insync.replicas.
     *
     * @param offset at most the high watermark
     * @param result gets the low watermark or the failure. The caller completes it itself after a timeout
     */
    public void deleteBefore(long offset, CompletableFuture<Long> result) {
        var _ = log().thenCompose(_ -> advanceLogStart(offset)).whenComplete((startOffset, failure) -> {
            if (failure == null) {
                shell.handle(new RecordsDeleted(startOffset, new DeleteRecords(offset, result)));
            } else {
                result.completeExceptionally(failure);
            }
        });
    }

    /** Deletes the records before an offset from the open log of this replica. */
    public CompletableFuture<Long> advanceLogStart(long offset) {
        shell.handle(new LogStartAdvancing());
        return shell.openLog().advanceStart(offset).whenComplete((_, _) -> shell.handle(new LogStartAdvanced()));
    }

    /** The start offset of the open log that holds even after a crash. */
    public long durableLogStart() {
        return shell.query(PartitionStateMachine::durableLogStart);
    }

    /**
     * Truncates the log as a follower, or as a leader whose log may lack records. Appends wait meanwhile, since the truncation
     * could remove them.
     *
     * @param leaderEpoch under which this broker follows
     * @param truncation truncates the log, and returns its new end
     * @return the new end. Fails with a {@link org.apache.kafka.common.errors.FencedLeaderEpochException} if this broker no
     *     longer follows under this epoch
     */
    public CompletableFuture<LogPosition> truncate(
            int leaderEpoch, Function<PartitionLog, CompletableFuture<LogPosition>> truncation) {
        Errors refusal = shell.handle(new TruncationRequested(leaderEpoch));
        return refusal == Errors.NONE
                ? truncation.apply(shell.openLog()).whenComplete((_, _) -> shell.handle(new TruncationEnded()))
                : CompletableFuture.failedFuture(refusal.exception());
    }

    // ---- as leader

    /** Takes in the position of a follower whose log matches the leader's up to there. Returns NONE if it was accepted. */
    public Errors fetched(FollowerFetch fetch, long nowNanos) {
        return shell.handle(new FollowerFetched(fetch, nowNanos));
    }

    /**
     * Proposes other in-sync replicas if a follower has caught up or fallen behind.
     *
     * @param lagMaxNanos by broker id
     * @param demoted ids of the brokers that are in sync only if they are needed
     */
    public void checkInSync(
            long nowNanos,
            long lastRoundNanos,
            IntToLongFunction lagMaxNanos,
            Map<Integer, BrokerRegistration> brokers,
            Set<Integer> demoted) {
        shell.handle(new InSyncChecked(nowNanos, lastRoundNanos, lagMaxNanos, brokers, demoted));
    }

    /** Whether records that were appended in a leader epoch have yet to become durable at a replica, which may be this one. */
    public boolean isAwaiting(int brokerId, int leaderEpoch, long endOffset) {
        return shell.query(machine -> machine.isAwaiting(brokerId, leaderEpoch, endOffset));
    }

    /** Whether the in-sync replicas suffice without a demoted follower that is not among them. */
    public boolean hasEnoughInSyncForDemotion() {
        PartitionImage image = leaderAndEpoch().image();
        return image.inSync().size()
                >= Followers.inSyncBesideDemoted(image, settings().minInSyncReplicas());
    }

    /** Whether this broker leads, and a follower has fetched in this leader epoch. */
    public boolean hasFetched(int brokerId) {
        return shell.query(machine -> machine.hasFetched(brokerId));
    }

    /** Whether the periodic checks have to go on. If not, {@link PartitionServices#startChecks} is called when they are needed again. */
    public boolean continuesChecks() {
        return shell.continuesChecks();
    }

    /** Whether the log rejects all appends for lack of space, also those of coordinators. */
    public boolean isOutOfSpace() {
        return logs.isOutOfSpace(id);
    }

    /** To be called when this follower has records for a full log directory. */
    public void foundFullDirectory() {
        PartitionServices attached = shell.servicesIfAttached();
        if (attached != null) {
            attached.foundFullDirectory();
        }
    }

    /** The controller has rejected this change for good. */
    public void inSyncChangeRejected(InSyncChange change) {
        shell.handle(new InSyncRejected(change.leaderEpoch(), change.partitionEpoch()));
    }

    /** In-sync followers from which a consumer can read on at this offset. */
    public List<Integer> followersWith(long offset) {
        return shell.query(machine -> machine.followersWith(offset));
    }

    /**
     * Takes in the log of a follower.
     *
     * @return false if the follower must not be told to truncate its log
     */
    public boolean followerReported(int leaderEpoch, FollowerLog follower, ClusterImage image) {
        return shell.handle(new FollowerReported(leaderEpoch, follower, image.brokers(), allowsUncleanElections(image)))
                == Errors.NONE;
    }

    /** Decides the next step of the comparison, if there is one. */
    public void checkComparison(ClusterImage image, long nowNanos, long timeoutNanos) {
        if (isComparing()) {
            shell.handle(new ComparisonChecked(nowNanos, timeoutNanos, image.brokers(), allowsUncleanElections(image)));
        }
    }

    private boolean allowsUncleanElections(ClusterImage image) {
        return ElectionSettings.of(image, id.topic()).uncleanElections();
    }

    /** See {@link PartitionServices#applyVerdict}. */
    public void verdictApplied(int leaderEpoch, Verdict verdict, boolean succeeded) {
        shell.handle(new VerdictApplied(leaderEpoch, verdict, succeeded));
    }

    /** Stops waiting for other brokers. Completes when the comparison has ended. */
    public CompletableFuture<Void> forceComparison() {
        shell.handle(new ComparisonForced());
        return shell.when(now -> !(now.role() instanceof PartitionRole.Comparing));
    }

    /** The brokers that the comparison waits for. */
    public List<Integer> awaitedBrokers() {
        return isComparing() ? shell.query(PartitionStateMachine::awaitedBrokers) : List.of();
    }

    /** The offsets that this leader is known to have lost, while it waits for brokers that may have them. */
    public Optional<LogRepairs.Offsets> awaitedOffsets() {
        return Optional.ofNullable(awaitedBrokers().isEmpty() ? null : logSummary())
                .filter(LogSummary::isShort)
                .map(summary -> new LogRepairs.Offsets(summary.end(), summary.promisedEnd() - 1));
    }

    // ---- as follower, with an open log

    /** Takes over the leader's high watermark, if this broker follows under this leader epoch. */
    public void followHighWatermark(int leaderEpoch, long leaderHighWatermark) {
        shell.handle(new LeaderHighWatermark(leaderEpoch, leaderHighWatermark));
    }

    /** Notes the range of all committed records, from a leader that has found no divergence in this log. */
    public void leaderHasCommitted(int leaderEpoch, long startOffset, long endOffset) {
        shell.handle(new LeaderCommitted(leaderEpoch, new PartitionRole.CommittedRange(startOffset, endOffset)));
    }

    /** Notes whether the leader of this epoch still serves this follower. */
    public void noteContact(int leaderEpoch, boolean hasContact) {
        shell.handle(new ContactNoted(leaderEpoch, hasContact));
    }

    /** Notes that the log is empty, and gets the leader's records from their start. */
    public void copyStarted() {
        shell.handle(new CopyStarted());
    }

    /** Whether the log has been in sync or empty in this run of the broker, and has not lost its end since. */
    public boolean isLogContinuous() {
        return shell.query(PartitionStateMachine::isLogContinuous);
    }

    public LogSummary logSummary() {
        return shell.query(PartitionStateMachine::logSummary);
    }

    /** The time of day for records and markers. It is that of the cluster if the clock of this machine is wrong. */
    public long nowMs() {
        return logs.clock().millis();
    }

    /**
     * The time of day by which a producer's batch is validated. After the machines have slept, their clocks are right for some seconds before
     * the cluster has agreed on that. So a batch is not too new if this machine's clock allows it, as in Kafka.
     */
    public long nowMsFor(ByteBuffer batch) {
        long agreedMs = nowMs();
        TopicSettings topic = settings();
        boolean mayBeTooNew = topic.timestampBeforeMaxMs() == Long.MAX_VALUE
                || (batch.remaining() >= RecordBatchFormat.HEADER_SIZE
                        && RecordBatchFormat.maxTimestamp(batch, batch.position()) - agreedMs
                                > topic.timestampAfterMaxMs());
        return mayBeTooNew && topic.log().timestampType() == TimestampType.CREATE_TIME
                ? Math.max(agreedMs, logs.clock().machineMs())
                : agreedMs;
    }
}
