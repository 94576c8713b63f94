package io.millrace.replication.partition;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ElectionSettings;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.PartitionImage;
import io.millrace.replication.comparison.FollowerLog;
import io.millrace.replication.comparison.LogSummary;
import io.millrace.replication.comparison.ReplicaComparison;
import io.millrace.replication.comparison.Verdict;
import io.millrace.storage.LogRepairs;
import io.millrace.storage.PartitionLog;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks whether this replica's log is known to be complete. A log that was found on disk is not: it may be cut, or an older copy. It is
 * confirmed when a leader adds it to the in-sync replicas. If it is among them from the start, as after an undelete, it is confirmed when it
 * has the leader's committed records. If this broker is elected before that, a {@link ReplicaComparison} decides. Such a leader rejects
 * requests and commits nothing meanwhile. Safe for any thread.
 */
public final class LogConfirmation {
    private static final Logger LOG = LoggerFactory.getLogger(LogConfirmation.class);

    private final TopicIdPartition id;
    private final ReentrantLock lock;
    private final PartitionRole role;
    private final HighWatermarkTracker offsets;

    private volatile boolean confirmed = true;

    /** End of the committed records that a follower has had and this log has not. */
    private volatile long promisedEnd = -1;
    /** The log's lost end at the last {@link #markContinuous}. */
    private volatile long continuousLostEnd = Long.MIN_VALUE;

    private volatile @Nullable Committed atLeader;
    private volatile @Nullable Round round;
    private volatile @Nullable Runnable onComparison;

    /** Completes when there is no round; null once it has. */
    private volatile @Nullable CompletableFuture<Void> ended;

    private record Committed(int leaderEpoch, long startOffset, long endOffset) {}

    /** The comparison of one leader epoch. */
    private static final class Round {
        final int leaderEpoch;
        final Map<Integer, FollowerLog> followers = new TreeMap<>();

        @Nullable
        Long startNanos;

        boolean forced;
        boolean changesLog;
        volatile List<Integer> awaited = List.of();

        Round(int leaderEpoch) {
            this.leaderEpoch = leaderEpoch;
        }
    }

    /** A verdict for one state of the partition. */
    public record Step(Verdict verdict, PartitionImage partition, PartitionLog log) {}

    /** @param lock the partition's */
    LogConfirmation(TopicIdPartition id, ReentrantLock lock, PartitionRole role, HighWatermarkTracker offsets) {
        this.id = id;
        this.lock = lock;
        this.role = role;
        this.offsets = offsets;
    }

    /** Marks the log as one that may have been found on disk. To be called before the partition is used. */
    public void require() {
        confirmed = false;
    }

    /** Notes the range of all committed records, from a leader that has found no divergence in this log. */
    public void leaderHasCommitted(int leaderEpoch, long startOffset, long endOffset) {
        if (!confirmed) {
            atLeader = new Committed(leaderEpoch, startOffset, endOffset);
        }
    }

    /** Records that the log is in sync, or is copied from its start. From now on the other replicas keep the tombstones that it lacks. */
    public void markContinuous(PartitionLog log) {
        continuousLostEnd = log.lostEndOffset();
    }

    /** Whether {@link #markContinuous} was called in this run of the broker, and the log has not lost its end since. */
    public boolean isContinuous(PartitionLog log) {
        return log.lostEndOffset() <= continuousLostEnd;
    }

    /** Sets the task that drives a comparison. It is run when one starts, and must not block. */
    public void onComparison(Runnable task) {
        onComparison = task;
        announce();
    }

    /** Whether this broker leads, but does not serve yet. */
    public boolean isComparing() {
        return round != null;
    }

    /** Whether consumers must not read here. The end of a short log would make them reset their offsets. */
    boolean rejectsReads() {
        LeaderAndEpoch current = role.leaderAndEpoch();
        return !confirmed && !current.image().inSync().contains(current.brokerId());
    }

    /** Completes when the present comparison has ended, with any result. */
    CompletableFuture<Void> ended() {
        return Objects.requireNonNullElseGet(ended, () -> CompletableFuture.completedFuture(null));
    }

    public LogSummary summary(PartitionLog log) {
        return LogSummary.of(log, promisedEnd);
    }

    /** The brokers that this leader waits for. */
    public List<Integer> awaited() {
        Round current = round;
        return current == null ? List.of() : current.awaited;
    }

    /** The offsets that this leader is known to have lost, while it waits for brokers that may have them. */
    public Optional<LogRepairs.Offsets> awaitedOffsets() {
        return Optional.ofNullable(awaited().isEmpty() ? null : offsets.log())
                .map(this::summary)
                .filter(LogSummary::isShort)
                .map(log -> new LogRepairs.Offsets(log.end(), log.promisedEnd() - 1));
    }

    /** Stops waiting for other brokers. Completes when the comparison has ended. */
    public CompletableFuture<Void> force() {
        lock.lock();
        try {
            Round current = round;
            if (current != null) {
                current.forced = true;
            }
        } finally {
            lock.unlock();
        }
        return ended();
    }

    /**
     * Takes in the log of a follower. If it has committed records after the leader's end, a comparison starts again.
     *
     * @return false if the follower must not be told to truncate its log
     */
    public boolean report(int leaderEpoch, FollowerLog follower, ClusterImage image) {
        boolean hasMore;
        lock.lock();
        try {
            LeaderAndEpoch current = role.leaderAndEpoch();
            PartitionLog log = offsets.log();
            if (log == null
                    || !current.isLeader()
                    || current.leaderEpoch() != leaderEpoch
                    || role.isTruncating()
                    || !current.image().replicas().contains(follower.brokerId())) {
                return false;
            }
            hasMore = follower.log().committed() > log.end().offset()
                    && follower.log().hasCommittedAfter(summary(log))
                    && !ElectionSettings.of(image, id.topic()).uncleanElections();
            BrokerRegistration broker = image.brokers().get(follower.brokerId());
            if (hasMore && broker != null && broker.active()) {
                confirmed = false;
                update(current);
            }
            Round comparing = round;
            if (comparing != null) {
                comparing.followers.put(follower.brokerId(), follower);
            }
        } finally {
            lock.unlock();
        }
        announce();
        return !hasMore;
    }

    /**
     * Decides the next step of the comparison; null if there is none now. A handover counts as proposed from here on. The caller ends
     * the steps that change the log with {@link Partition#endComparisonStep}.
     */
    public @Nullable Step next(ClusterImage image, long nowNanos, long timeoutNanos) {
        lock.lock();
        try {
            Round current = round;
            LeaderState leader = role.leader();
            PartitionLog log = offsets.log();
            if (current == null
                    || current.changesLog
                    || log == null
                    || leader == null
                    || leader.isProposing()
                    || role.isTruncating()) {
                return null;
            }
            long startNanos = Objects.requireNonNullElse(current.startNanos, nowNanos);
            current.startNanos = startNanos;
            PartitionImage partition = role.leaderAndEpoch().image();
            // Below this level followers report nothing, and a lost end is repaired like other damage.
            var brokers = image.featureLevel() >= FeatureLevel.DISK_FAULTS
                    ? image.brokers()
                    : Map.<Integer, BrokerRegistration>of();
            var comparison = new ReplicaComparison(partition, brokers, summary(log), current.followers.values());
            promisedEnd = Math.max(promisedEnd, comparison.missingCommittedEnd());
            Verdict verdict = comparison.decide(
                    current.forced || nowNanos - startNanos >= timeoutNanos,
                    current.forced || ElectionSettings.of(image, id.topic()).uncleanElections());
            current.awaited = List.of();
            switch (verdict) {
                case Verdict.Wait(List<Integer> awaited) -> current.awaited = awaited;
                case Verdict.HandOver _ -> leader.proposed(List.of());
                case Verdict.Lead _, Verdict.SkipLostEnd _ -> current.changesLog = true;
            }
            return new Step(verdict, partition, log);
        } finally {
            lock.unlock();
        }
    }

    /** Notifies the waiters of a comparison that has ended, and starts a new one. To be called without the lock. */
    void announce() {
        CompletableFuture<Void> completed = null;
        lock.lock();
        try {
            if (!isComparing()) {
                completed = ended;
                ended = null;
            }
        } finally {
            lock.unlock();
        }
        if (completed != null) {
            completed.complete(null);
        }
        Runnable task = onComparison;
        if (isComparing() && task != null) {
            task.run();
        }
    }

    // ---- called under the partition's lock

    void endStep(Step step, boolean succeeded) {
        Round current = round;
        if (current != null && current.leaderEpoch == step.partition().leaderEpoch()) {
            current.changesLog = false;
            if (succeeded) {
                promisedEnd = -1;
                confirmed |= step.verdict() instanceof Verdict.Lead;
                update(role.leaderAndEpoch());
            }
        }
    }

    /** Starts or ends the comparison for a state of the partition, before that is published. */
    void update(LeaderAndEpoch next) {
        PartitionLog log = offsets.log();
        if (log != null && joinsInSync(next)) {
            confirmed = true;
            promisedEnd = -1;
            markContinuous(log);
            forgetLostEnd(log);
        }
        confirmed |= next.image().replicas().size() == 1 || (log != null && hasCaughtUpInSync(log, next));
        Round current = round;
        if (log == null
                || !next.isLeader()
                || role.stopped() != Errors.NONE
                || (confirmed && log.lostEndOffset() < 0)) {
            round = null;
        } else if (current == null || current.leaderEpoch != next.leaderEpoch()) {
            ended = Objects.requireNonNullElseGet(ended, CompletableFuture::new);
            round = new Round(next.leaderEpoch());
        }
        // A leader that steps down must go on rejecting appends until its new role is published.
        if (next.isLeader() && role.stopped() == Errors.NONE) {
            role.comparing(isComparing());
        }
    }

    /** An election leaves a single in-sync replica. A larger set comes from a leader that has seen this log catch up. */
    private boolean joinsInSync(LeaderAndEpoch next) {
        List<Integer> inSync = next.image().inSync();
        return inSync.size() > 1
                && inSync.contains(next.brokerId())
                && !role.leaderAndEpoch().image().inSync().contains(next.brokerId());
    }

    /** Applies a leader's conditions for joining the in-sync replicas. While this log stays among them, it misses no later commit. */
    private boolean hasCaughtUpInSync(PartitionLog log, LeaderAndEpoch next) {
        Committed required = atLeader;
        return required != null
                && role.isFollowing(required.leaderEpoch())
                && !role.isTruncating()
                && role.leaderAndEpoch().image().inSync().contains(next.brokerId())
                && next.image().inSync().contains(next.brokerId())
                && log.logStartOffset() >= required.startOffset()
                && log.end().offset() >= required.endOffset();
    }

    private void forgetLostEnd(PartitionLog log) {
        if (log.lostEndOffset() >= 0) {
            var _ = log.forgetLostEnd().whenComplete((_, failure) -> {
                if (failure != null) {
                    LOG.warn(
                            "{}: cannot record that the log is complete again: {}",
                            id.topicPartition(),
                            failure.toString());
                }
            });
        }
    }
}
