package io.millrace.replication.partition;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.MetadataCommand.InSyncChange;
import io.millrace.metadata.MetadataCommand.InSyncReplica;
import io.millrace.metadata.PartitionImage;
import io.millrace.replication.comparison.FollowerLog;
import io.millrace.replication.comparison.LogSummary;
import io.millrace.replication.comparison.ReplicaComparison;
import io.millrace.replication.comparison.Verdict;
import io.millrace.replication.partition.PartitionEffect.AnnounceChange;
import io.millrace.replication.partition.PartitionEffect.AnnounceLogEnd;
import io.millrace.replication.partition.PartitionEffect.ApplyVerdict;
import io.millrace.replication.partition.PartitionEffect.CatchUpWithRemote;
import io.millrace.replication.partition.PartitionEffect.Commit;
import io.millrace.replication.partition.PartitionEffect.CompleteDeletion;
import io.millrace.replication.partition.PartitionEffect.ConfirmQueueWritten;
import io.millrace.replication.partition.PartitionEffect.EndWaits;
import io.millrace.replication.partition.PartitionEffect.Fail;
import io.millrace.replication.partition.PartitionEffect.FailDeletion;
import io.millrace.replication.partition.PartitionEffect.Fence;
import io.millrace.replication.partition.PartitionEffect.ForgetLostEnd;
import io.millrace.replication.partition.PartitionEffect.OpenLog;
import io.millrace.replication.partition.PartitionEffect.ProposeInSync;
import io.millrace.replication.partition.PartitionEffect.Refuse;
import io.millrace.replication.partition.PartitionEffect.Reject;
import io.millrace.replication.partition.PartitionEffect.StartComparison;
import io.millrace.replication.partition.PartitionEffect.WarnOfLostRecords;
import io.millrace.replication.partition.PartitionEffect.Write;
import io.millrace.replication.partition.PartitionEvent.AppendRequested;
import io.millrace.replication.partition.PartitionEvent.AppendWritten;
import io.millrace.replication.partition.PartitionEvent.AppendsPaused;
import io.millrace.replication.partition.PartitionEvent.AppendsResumed;
import io.millrace.replication.partition.PartitionEvent.ComparisonChecked;
import io.millrace.replication.partition.PartitionEvent.ComparisonForced;
import io.millrace.replication.partition.PartitionEvent.ContactNoted;
import io.millrace.replication.partition.PartitionEvent.CopyStarted;
import io.millrace.replication.partition.PartitionEvent.FollowerFetched;
import io.millrace.replication.partition.PartitionEvent.FollowerReported;
import io.millrace.replication.partition.PartitionEvent.FoundOnDisk;
import io.millrace.replication.partition.PartitionEvent.ImageChanged;
import io.millrace.replication.partition.PartitionEvent.InSyncChecked;
import io.millrace.replication.partition.PartitionEvent.InSyncRejected;
import io.millrace.replication.partition.PartitionEvent.LeaderCommitted;
import io.millrace.replication.partition.PartitionEvent.LeaderHighWatermark;
import io.millrace.replication.partition.PartitionEvent.LogDurable;
import io.millrace.replication.partition.PartitionEvent.LogGrew;
import io.millrace.replication.partition.PartitionEvent.LogOpenFailed;
import io.millrace.replication.partition.PartitionEvent.LogOpened;
import io.millrace.replication.partition.PartitionEvent.LogStartAdvanced;
import io.millrace.replication.partition.PartitionEvent.LogStartAdvancing;
import io.millrace.replication.partition.PartitionEvent.LogTruncated;
import io.millrace.replication.partition.PartitionEvent.MissedMarkersAttempted;
import io.millrace.replication.partition.PartitionEvent.QueueWritten;
import io.millrace.replication.partition.PartitionEvent.RecordsDeleted;
import io.millrace.replication.partition.PartitionEvent.StopRequested;
import io.millrace.replication.partition.PartitionEvent.TimeoutsChecked;
import io.millrace.replication.partition.PartitionEvent.TruncationEnded;
import io.millrace.replication.partition.PartitionEvent.TruncationRequested;
import io.millrace.replication.partition.PartitionEvent.UrgentAppendRequested;
import io.millrace.replication.partition.PartitionEvent.VerdictApplied;
import io.millrace.replication.partition.PartitionRole.BehindRemote;
import io.millrace.replication.partition.PartitionRole.CommittedRange;
import io.millrace.replication.partition.PartitionRole.Comparing;
import io.millrace.replication.partition.PartitionRole.Comparison;
import io.millrace.replication.partition.PartitionRole.Elected;
import io.millrace.replication.partition.PartitionRole.Follower;
import io.millrace.replication.partition.PartitionRole.Leader;
import io.millrace.replication.partition.PartitionRole.Opening;
import io.millrace.replication.partition.PartitionRole.Stopped;
import io.millrace.storage.LogAppend.Origin;
import io.millrace.storage.LogPosition;
import io.millrace.storage.LogView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Makes all decisions of one replica: its {@link PartitionRole}, which appends are written and when they are acknowledged, the high
 * watermark, and the in-sync replicas to propose. An event goes in, and effects come out. It has no lock, thread, clock or I/O, and
 * only reads the offsets of its log. Not thread-safe.
 *
 * <ul>
 *   <li>An append is acknowledged only by a broker that has led without interruption since it wrote the records, and whose log was
 *       not truncated since.
 *   <li>A truncation can outlast the role in which it began. Until it ends, appends are queued, nothing is committed, and no
 *       follower's position is accepted: each of them could count on records that the log is about to lose.
 *   <li>The high watermark falls only with a truncation.
 *   <li>A follower serves consumers only while it is in sync and has contact with its leader. Otherwise it could hide committed records.
 * </ul>
 */
final class PartitionStateMachine {
    private final TopicIdPartition id;
    private final HighWatermark offsets = new HighWatermark();
    private final LogConfirmation confirmation = new LogConfirmation();
    private final WaitingAppends appends = new WaitingAppends();

    private LeaderAndEpoch leaderAndEpoch;
    private int minInSyncReplicas;
    private PartitionRole role;
    private PartitionStatus status;

    /** Null until the log is open. */
    private @Nullable LogView log;

    private int truncations;

    /** Whether this follower has lost contact with the leader of the present epoch. */
    private boolean hasLostLeader;

    /** Whether this leader has failed to write missed markers. It refuses appends, because a later marker would end the old transaction. */
    private boolean lacksMarkers;

    /** The log start offset when the running truncation began. No record before it can be lost. */
    private long startBeforeTruncation;

    /** Changes of the log start offset that are not durable yet, and the offset before the first of them. */
    private int pendingLogStarts;

    private long logStartBeforePending;

    /** Those of the present event. */
    private List<PartitionEffect> effects = List.of();

    PartitionStateMachine(TopicIdPartition id, LeaderAndEpoch leaderAndEpoch, int minInSyncReplicas) {
        this.id = id;
        this.leaderAndEpoch = leaderAndEpoch;
        this.minInSyncReplicas = minInSyncReplicas;
        this.role = leaderAndEpoch.isLeader() ? new Opening(new Followers(leaderAndEpoch)) : new Follower(null);
        this.status = newStatus();
    }

    /** Applies an event, and returns its effects. The most frequent events come first. */
    List<PartitionEffect> step(PartitionEvent event) {
        List<PartitionEffect> result = new ArrayList<>();
        effects = result;
        switch (event) {
            case AppendRequested(PartitionAppend append) -> append(append);
            case AppendWritten(PartitionAppend append) -> written(append);
            case LogGrew(LogPosition end) -> grew(end);
            case LogDurable(LogPosition end) -> durable(end);
            case FollowerFetched(FollowerFetch fetch, long nowNanos) -> fetched(fetch, nowNanos);
            case LeaderHighWatermark(int leaderEpoch, long offset) -> follow(leaderEpoch, offset);
            case LeaderCommitted(int leaderEpoch, CommittedRange range) -> noteCommitted(leaderEpoch, range);
            case ContactNoted(int leaderEpoch, boolean hasContact) -> noteContact(leaderEpoch, hasContact);
            case InSyncChecked check -> checkInSync(check);
            case TimeoutsChecked(long nowNanos) -> appends.expire(nowNanos, timeoutError(), effects);
            case InSyncRejected rejection -> inSyncRejected(rejection);
            case ImageChanged change -> imageChanged(change);
            case FoundOnDisk _ -> foundOnDisk();
            case StopRequested(Errors error) -> stop(error);
            case AppendsPaused _ -> pauseAppends();
            case UrgentAppendRequested(PartitionAppend append) -> writeOrReject(append);
            case MissedMarkersAttempted(boolean areWritten) -> markersAttempted(areWritten);
            case AppendsResumed _ -> resumeAppends();
            case QueueWritten _ -> queueWritten();
            case LogOpened(LogView opened) -> opened(opened);
            case LogOpenFailed(Errors error) -> rejectQueued(error);
            case TruncationRequested(int leaderEpoch) -> beginTruncation(leaderEpoch);
            case LogTruncated(LogPosition end) -> truncated(end);
            case TruncationEnded _ -> endTruncation();
            case LogStartAdvancing _ -> logStartAdvancing();
            case LogStartAdvanced _ -> logStartAdvanced();
            case RecordsDeleted deletion -> recordsDeleted(deletion);
            case FollowerReported report -> reported(report);
            case ComparisonChecked check -> checkComparison(check);
            case ComparisonForced _ -> forceComparison();
            case VerdictApplied applied -> verdictApplied(applied);
            case CopyStarted _ -> confirmation.markContinuous(openLog());
        }
        effects = List.of();
        return result;
    }

    // ---- queries

    PartitionStatus status() {
        return status;
    }

    LogPosition highWatermark() {
        return offsets.committed();
    }

    /** The log applies a new start offset at once, but a crash can restore the records before it until the offset is on disk. */
    long durableLogStart() {
        long offset = openLog().logStartOffset();
        return pendingLogStarts > 0 ? Math.min(logStartBeforePending, offset) : offset;
    }

    LogSummary logSummary() {
        return confirmation.summary(openLog());
    }

    boolean isLogContinuous() {
        return confirmation.isContinuous(openLog());
    }

    /** The brokers that the comparison waits for. */
    List<Integer> awaitedBrokers() {
        return role instanceof Comparing comparing ? comparing.comparison().awaited : List.of();
    }

    List<Integer> followersWith(long offset) {
        return role instanceof Elected elected ? elected.followers().followersWith(offset) : List.of();
    }

    /** See {@link Partition#isAwaiting}. */
    boolean isAwaiting(int brokerId, int leaderEpoch, long endOffset) {
        if (log == null
                || role instanceof Stopped
                || leaderAndEpoch.leaderEpoch() != leaderEpoch
                || log.end().offset() < endOffset) {
            return false;
        }
        return brokerId == leaderAndEpoch.brokerId()
                ? offsets.durableOffset() < endOffset
                : role instanceof Leader leader && leader.followers().lacks(brokerId, endOffset);
    }

    boolean hasFetched(int brokerId) {
        return role instanceof Elected elected && !elected.followers().lacks(brokerId, 0);
    }

    /** Whether the passing of time can change anything: an append can time out, or a follower can fall behind. False for an idle partition. */
    boolean needsChecks() {
        if (!(role instanceof Elected elected) || !elected.followers().hasFollowers()) {
            return false;
        }
        return appends.hasUncommitted()
                || (role instanceof Leader
                        && !elected.followers().isAtRest(openLog().end().offset()));
    }

    private LogView openLog() {
        return Objects.requireNonNull(log, "the log is not open");
    }

    private boolean isFollowing(int leaderEpoch) {
        return role instanceof Follower && leaderAndEpoch.leaderEpoch() == leaderEpoch;
    }

    // ---- roles

    private void imageChanged(ImageChanged change) {
        LeaderAndEpoch next = leaderAndEpoch.next(change.image());
        minInSyncReplicas = change.minInSyncReplicas();
        effects.add(new AnnounceChange(next.leaderEpoch() != leaderAndEpoch.leaderEpoch()));
        if (log != null) {
            effects.add(new Fence(next.leaderEpoch()));
        }
        takeRole(next);
        completeDeletions();
    }

    private void foundOnDisk() {
        confirmation.doubt();
        takeRole(leaderAndEpoch);
    }

    private void opened(LogView opened) {
        log = opened;
        offsets.opened(opened);
        effects.add(new Fence(leaderAndEpoch.leaderEpoch()));
        takeRole(leaderAndEpoch);
        releaseQueued();
    }

    private void stop(Errors error) {
        effects.add(new AnnounceChange(true));
        appends.failDelayed(error, effects);
        rejectQueued(error);
        become(new Stopped(error));
    }

    /** Takes the role that follows from a state of the partition and from the log. To be called when either may have changed. */
    private void takeRole(LeaderAndEpoch next) {
        confirmLog(next);
        boolean sameEpoch = next.leaderEpoch() == leaderAndEpoch.leaderEpoch();
        leaderAndEpoch = next;
        hasLostLeader &= sameEpoch;
        lacksMarkers &= next.isLeader();
        if (role instanceof Stopped) {
            become(role);
        } else if (next.isLeader()) {
            become(electedRole(sameEpoch));
            commit();
        } else if (role instanceof Elected) {
            appends.failDelayed(Errors.NOT_LEADER_OR_FOLLOWER, effects);
            become(new Follower(null));
        } else {
            become(sameEpoch ? role : new Follower(null));
        }
    }

    private Elected electedRole(boolean sameEpoch) {
        Followers followers =
                sameEpoch && role instanceof Elected elected ? elected.followers() : new Followers(leaderAndEpoch);
        followers.update(leaderAndEpoch.image());
        LogView open = log;
        if (open == null) {
            return new Opening(followers);
        }
        followers.startsAt(open.end().offset(), open.logStartOffset());
        if (confirmation.needsComparison(open)) {
            if (sameEpoch && role instanceof Comparing comparing) {
                return comparing;
            }
            effects.add(new StartComparison());
            return new Comparing(followers, new Comparison());
        }
        if (RemoteHistory.isMissingFrom(open, leaderAndEpoch.image().recovery().recovering())) {
            effects.add(new CatchUpWithRemote());
            return new BehindRemote(followers);
        }
        return new Leader(followers, role instanceof Leader leader ? leader.deletions() : new ArrayList<>());
    }

    private void become(PartitionRole next) {
        if (role instanceof Leader leader && !(next instanceof Leader)) {
            Errors error = next instanceof Stopped(Errors stopped) ? stopped : Errors.NOT_LEADER_OR_FOLLOWER;
            leader.deletions().forEach(request -> effects.add(new FailDeletion(request, error)));
        }
        if (role instanceof Comparing && !(next instanceof Comparing)) {
            effects.add(new EndWaits());
        }
        boolean servedAsFollower = status.servesAsFollower();
        role = next;
        status = newStatus();
        if (servedAsFollower && !status.servesAsFollower()) {
            effects.add(new AnnounceChange(true));
        }
    }

    private PartitionStatus newStatus() {
        long epochStart = role instanceof Elected elected ? elected.followers().epochStartOffset() : -1;
        boolean servesAsFollower = role instanceof Follower
                && leaderAndEpoch.image().hasLeader()
                && leaderAndEpoch.isInSync()
                && !hasLostLeader;
        return new PartitionStatus(
                leaderAndEpoch,
                role,
                log != null,
                confirmation.isConfirmed(),
                appends.isPaused(),
                epochStart,
                servesAsFollower);
    }

    /** Confirms the log if the change from the present state of the partition to the next one proves that it is complete. */
    private void confirmLog(LeaderAndEpoch next) {
        LogView open = log;
        // An election leaves a single in-sync replica. A larger set comes from a leader that has seen this log catch
        // up.
        boolean joinsInSync = !leaderAndEpoch.isInSync()
                && next.isInSync()
                && next.image().inSync().size() > 1;
        if (open != null && joinsInSync) {
            confirmation.confirm();
            confirmation.forgetPromise();
            confirmation.markContinuous(open);
            if (open.lostEndOffset() >= 0) {
                effects.add(new ForgetLostEnd());
            }
        }
        // While a log stays among the in-sync replicas, it misses no later commit.
        boolean staysInSync = leaderAndEpoch.isInSync() && next.isInSync();
        if (next.image().replicas().size() == 1 || (open != null && staysInSync && hasCaughtUp(open))) {
            confirmation.confirm();
        }
    }

    /** Applies a leader's conditions for joining the in-sync replicas. */
    private boolean hasCaughtUp(LogView open) {
        return role instanceof Follower(CommittedRange(long startOffset, long endOffset))
                && truncations == 0
                && open.logStartOffset() >= startOffset
                && open.end().offset() >= endOffset;
    }

    // ---- appends

    private void append(PartitionAppend append) {
        if (log != null && !appends.isBlocked()) {
            writeUnlessMarkersLack(append);
            return;
        }
        Errors error = appendError(append);
        if (error != Errors.NONE) {
            effects.add(new Reject(append, error));
            return;
        }
        appends.queue(append);
        if (log == null) {
            effects.add(new OpenLog());
        }
    }

    private void markersAttempted(boolean areWritten) {
        lacksMarkers = !areWritten && role instanceof Elected;
    }

    private void writeUnlessMarkersLack(PartitionAppend append) {
        if (lacksMarkers) {
            effects.add(new Reject(append, Errors.NOT_LEADER_OR_FOLLOWER));
        } else {
            writeOrReject(append);
        }
    }

    private void writeOrReject(PartitionAppend append) {
        Errors error = appendError(append);
        if (error == Errors.NONE && !append.fits(openLog().end().offset())) {
            error = Errors.OFFSET_OUT_OF_RANGE;
        }
        effects.add(error == Errors.NONE ? new Write(append, leaderAndEpoch.leaderEpoch()) : new Reject(append, error));
    }

    /** Error for an append that is not in the log yet; NONE if it may be written. */
    private Errors appendError(PartitionAppend append) {
        if (append.origin() == Origin.REPLICATION) {
            boolean isCurrent = !leaderAndEpoch.isLeader() && append.leaderEpoch() == leaderAndEpoch.leaderEpoch();
            return isCurrent ? status.stopped() : Errors.FENCED_LEADER_EPOCH;
        }
        if (!leaderAndEpoch.isLeader()) {
            return Errors.NOT_LEADER_OR_FOLLOWER;
        }
        if (append.acks() == PartitionAppend.ACKS_ALL && !hasEnoughInSync()) {
            return Errors.NOT_ENOUGH_REPLICAS;
        }
        return status.checkLeader(LeaderAndEpoch.EPOCH_NOT_GIVEN);
    }

    private boolean hasEnoughInSync() {
        return Followers.hasEnoughInSync(leaderAndEpoch.image(), minInSyncReplicas);
    }

    private void written(PartitionAppend append) {
        if (role instanceof Stopped(Errors error)) {
            effects.add(new Fail(append, error));
        } else if (append.origin() == Origin.REPLICATION || leaderAndEpoch.hasLedSince(append.leaderEpoch())) {
            appends.acknowledgeOrDelay(append, offsets, effects);
        } else {
            effects.add(new Fail(append, Errors.NOT_LEADER_OR_FOLLOWER));
        }
    }

    private Errors timeoutError() {
        return hasEnoughInSync() ? Errors.REQUEST_TIMED_OUT : Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND;
    }

    private void pauseAppends() {
        appends.pause();
        status = newStatus();
    }

    private void resumeAppends() {
        appends.resume();
        status = newStatus();
        releaseQueued();
        effects.add(new EndWaits());
    }

    private void queueWritten() {
        appends.released();
        releaseQueued();
    }

    private void releaseQueued() {
        List<PartitionAppend> released = log == null ? List.of() : appends.release();
        if (!released.isEmpty()) {
            released.forEach(this::writeUnlessMarkersLack);
            effects.add(new ConfirmQueueWritten());
        }
    }

    private void rejectQueued(Errors error) {
        appends.removeQueued().forEach(append -> effects.add(new Reject(append, error)));
    }

    // ---- the high watermark

    /** Only followers read up to the log's end, so a leader without any has nothing to do. */
    private void grew(LogPosition end) {
        if (!(role instanceof Elected elected) || elected.followers().hasFollowers()) {
            offsets.grew(end);
            effects.add(new AnnounceLogEnd(end));
        }
    }

    private void durable(LogPosition end) {
        offsets.durable(end);
        commit();
    }

    /** As leader, advances the high watermark over the in-sync replicas. In any role, acknowledges what that or a flush has reached. */
    private void commit() {
        if (role instanceof Elected elected
                && (role instanceof Leader || role instanceof BehindRemote)
                && truncations == 0) {
            long current = offsets.committed().offset();
            long next = elected.followers().highWatermark(current, offsets.durableOffset(), minInSyncReplicas);
            if (offsets.advanceAsLeader(next)) {
                effects.add(new Commit(offsets.committed()));
            }
        }
        appends.acknowledgeReached(offsets, effects);
    }

    private void follow(int leaderEpoch, long leaderHighWatermark) {
        LogView open = log;
        if (open != null && isFollowing(leaderEpoch) && offsets.advanceAsFollower(leaderHighWatermark, open.end())) {
            effects.add(new Commit(offsets.committed()));
        }
    }

    private void noteCommitted(int leaderEpoch, CommittedRange range) {
        if (!confirmation.isConfirmed() && isFollowing(leaderEpoch)) {
            become(new Follower(range));
        }
    }

    private void noteContact(int leaderEpoch, boolean hasContact) {
        if (isFollowing(leaderEpoch)) {
            hasLostLeader = !hasContact;
            become(role);
        }
    }

    // ---- the in-sync replicas

    private void fetched(FollowerFetch fetch, long nowNanos) {
        LogView open = log;
        if (open == null || !(role instanceof Elected elected)) {
            effects.add(new Refuse(Errors.NOT_LEADER_OR_FOLLOWER));
            return;
        }
        long highWatermark = offsets.committed().offset();
        if (truncations > 0 || !elected.followers().fetched(fetch, open.end().offset(), highWatermark, nowNanos)) {
            effects.add(new Refuse(Errors.UNKNOWN_LEADER_EPOCH));
            return;
        }
        commit();
        completeDeletions();
    }

    private void checkInSync(InSyncChecked check) {
        if (!(role instanceof Leader leader)) {
            return;
        }
        Followers followers = leader.followers();
        followers.wereCaughtUpAt(check.lastRoundNanos(), openLog().end().offset());
        long required = Math.max(offsets.committed().offset(), followers.epochStartOffset());
        List<InSyncReplica> next =
                followers.nextInSyncSet(openLog().end().offset(), required, minInSyncReplicas, check);
        if (next != null) {
            followers.proposed(next);
        }
        commit();
        if (next != null) {
            effects.add(new ProposeInSync(new InSyncChange(
                    id.topicId(), id.partition(), followers.leaderEpoch(), followers.partitionEpoch(), next, false)));
        }
    }

    private void inSyncRejected(InSyncRejected rejection) {
        if (role instanceof Elected elected && leaderAndEpoch.leaderEpoch() == rejection.leaderEpoch()) {
            elected.followers().rejected(rejection.partitionEpoch());
            commit();
        }
    }

    // ---- truncation

    private void beginTruncation(int leaderEpoch) {
        boolean mayTruncate = role instanceof Follower || status.isIncomplete();
        if (log != null && mayTruncate && leaderAndEpoch.leaderEpoch() == leaderEpoch) {
            truncations++;
            startBeforeTruncation = log.logStartOffset();
            pauseAppends();
        } else {
            effects.add(new Refuse(Errors.FENCED_LEADER_EPOCH));
        }
    }

    /** The log also reports this when it has opened itself again because of a damaged file. */
    private void truncated(LogPosition end) {
        if (offsets.committed().offset() > Math.max(end.offset(), startBeforeTruncation)) {
            effects.add(new WarnOfLostRecords(end.offset(), offsets.committed().offset()));
        }
        LogView open = log;
        offsets.truncated(end, open != null && open.localStartOffset() == end.offset());
        if (role instanceof Elected elected) {
            elected.followers().truncatedTo(end.offset());
            status = newStatus();
        }
        effects.add(new AnnounceChange(false));
        appends.failDelayed(Errors.NOT_LEADER_OR_FOLLOWER, effects); // their records may be among the lost ones
    }

    private void endTruncation() {
        truncations--;
        startBeforeTruncation = 0;
        takeRole(leaderAndEpoch);
        resumeAppends();
    }

    // ---- deletion of records

    private void logStartAdvancing() {
        if (pendingLogStarts++ == 0) {
            logStartBeforePending = openLog().logStartOffset();
        }
    }

    private void logStartAdvanced() {
        pendingLogStarts--;
        completeDeletions();
    }

    private void recordsDeleted(RecordsDeleted deletion) {
        boolean tellsFollowers = false;
        if (role instanceof Elected elected && elected.followers().hasFollowers()) {
            elected.followers().logStartAdvanced(deletion.logStartOffset());
            tellsFollowers = true;
        }
        effects.add(new AnnounceChange(tellsFollowers));
        if (role instanceof Leader leader) {
            leader.deletions().add(deletion.request());
            completeDeletions();
        } else {
            effects.add(new FailDeletion(deletion.request(), status.checkLeader(LeaderAndEpoch.EPOCH_NOT_GIVEN)));
        }
    }

    /** Completes the requests whose records no replica that may become leader can restore. */
    private void completeDeletions() {
        if (role instanceof Leader leader && !leader.deletions().isEmpty()) {
            long lowWatermark = leader.followers().lowWatermark(durableLogStart(), minInSyncReplicas);
            leader.deletions()
                    .removeIf(request -> request.isAbandoned()
                            || (request.offset() <= lowWatermark
                                    && effects.add(new CompleteDeletion(request, lowWatermark))));
        }
    }

    // ---- the comparison of logs

    /** If the follower has committed records after the end of this log, even a leader that serves compares again. */
    private void reported(FollowerReported report) {
        FollowerLog follower = report.follower();
        if (log == null
                || !(role instanceof Elected)
                || leaderAndEpoch.leaderEpoch() != report.leaderEpoch()
                || truncations > 0
                || !leaderAndEpoch.image().replicas().contains(follower.brokerId())) {
            effects.add(new Refuse(Errors.UNKNOWN_LEADER_EPOCH));
            return;
        }
        boolean contradictsVerdict = false;
        boolean mayHaveMore = follower.log().committed() > log.end().offset(); // saves the summary
        if (mayHaveMore && follower.log().hasCommittedAfter(logSummary()) && !report.uncleanElections()) {
            effects.add(new Refuse(Errors.UNKNOWN_LEADER_EPOCH));
            BrokerRegistration broker = report.brokers().get(follower.brokerId());
            if (broker != null && broker.active()) {
                confirmation.doubt();
                takeRole(leaderAndEpoch);
                contradictsVerdict = true;
            }
        }
        if (role instanceof Comparing comparing) {
            comparing.comparison().reports.put(follower.brokerId(), follower);
            comparing.comparison().isVerdictOutdated |= contradictsVerdict;
        }
    }

    private void checkComparison(ComparisonChecked check) {
        if (!(role instanceof Comparing(Followers followers, Comparison comparison))
                || comparison.changesLog
                || followers.isProposing()
                || truncations > 0) {
            return;
        }
        long startNanos = Objects.requireNonNullElse(comparison.startNanos, check.nowNanos());
        comparison.startNanos = startNanos;
        PartitionImage image = leaderAndEpoch.image();
        var logs = new ReplicaComparison(
                image, check.brokers(), logSummary(), comparison.reports.values(), comparison.forced);
        confirmation.promise(logs.missingCommittedEnd());
        Verdict verdict = logs.decide(
                comparison.forced || check.nowNanos() - startNanos >= check.timeoutNanos(),
                comparison.forced || check.uncleanElections());
        if (verdict instanceof Verdict.Wait(List<Integer> brokers)) {
            comparison.awaited = brokers;
            return;
        }
        comparison.awaited = List.of();
        if (verdict instanceof Verdict.HandOver) {
            followers.proposed(List.of());
        } else {
            comparison.changesLog = true;
            comparison.isVerdictOutdated = false;
        }
        effects.add(new ApplyVerdict(verdict, image));
    }

    private void forceComparison() {
        if (role instanceof Comparing comparing) {
            comparing.comparison().forced = true;
        }
    }

    private void verdictApplied(VerdictApplied applied) {
        if (!(role instanceof Comparing(Followers followers, Comparison comparison))) {
            return;
        }
        followers.truncatedTo(openLog().end().offset());
        if (leaderAndEpoch.leaderEpoch() == applied.leaderEpoch()) {
            comparison.changesLog = false;
            if (applied.succeeded() && !comparison.isVerdictOutdated) {
                confirmation.forgetPromise();
                if (applied.verdict() instanceof Verdict.Lead) {
                    confirmation.confirm();
                }
            }
        }
        takeRole(leaderAndEpoch);
    }
}
