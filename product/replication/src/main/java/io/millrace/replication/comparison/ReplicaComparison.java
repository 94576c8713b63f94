package io.millrace.replication.comparison;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.PartitionImage;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Compares a leader's log with those of its followers. Pure.
 *
 * <p>A follower is <em>eligible</em> if the metadata says that it has every committed record: it is in sync, or an eligible leader replica
 * (KIP-966). If one disk has lost records, the longer of the leader's log and that of one such follower is complete.
 */
public final class ReplicaComparison {
    private static final int REPLICAS_WITH_QUORUM = 3;

    private final PartitionImage partition;
    private final Map<Integer, BrokerRegistration> brokers;
    private final LogSummary own;
    private final List<FollowerLog> followers;
    private final boolean isGivingUp;

    /**
     * @param reported the logs of this leader epoch. Those of brokers that have restarted since do not count
     * @param isGivingUp whether an operator gives up lost offsets. A shorter log would assign them again
     */
    public ReplicaComparison(
            PartitionImage partition,
            Map<Integer, BrokerRegistration> brokers,
            LogSummary own,
            Collection<FollowerLog> reported,
            boolean isGivingUp) {
        this.isGivingUp = isGivingUp;
        this.partition = partition;
        this.brokers = brokers;
        this.own = own;
        this.followers = reported.stream()
                .filter(follower -> follower.isCurrent(brokers.get(follower.brokerId())))
                .toList();
    }

    /** The end of the committed records that followers have and the leader lacks; -1 if none are known. */
    public long missingCommittedEnd() {
        return followers.stream()
                .filter(this::hasMoreCommitted)
                .mapToLong(follower -> follower.log().committed())
                .max()
                .orElse(-1);
    }

    /**
     * @param timedOut ends the wait, unless the leader is known to have lost records
     * @param acceptsLoss whether an operator has allowed to go on without the brokers that are down
     */
    public Verdict decide(boolean timedOut, boolean acceptsLoss) {
        long missingEnd = missingCommittedEnd();
        boolean isDecided = followers.stream()
                .anyMatch(follower -> isEligible(follower.brokerId())
                        && !follower.log().isShort()
                        && follower.log().end() >= missingEnd
                        && isPresent(follower));
        Optional<FollowerLog> best = followers.stream()
                .filter(follower -> canLead(follower.brokerId()) && hasMore(follower))
                .filter(follower -> !isDecided || isEligible(follower.brokerId()) || hasMoreCommitted(follower))
                .max(Comparator.<FollowerLog>comparingInt(
                                follower -> follower.log().lastEpoch())
                        .thenComparingLong(follower -> follower.log().end()));
        boolean isReplaced = isDecided
                || best.filter(follower -> follower.log().end() >= Math.max(own.promisedEnd(), missingEnd))
                        .isPresent();
        boolean avoidsLoss = (own.isShort() || missingEnd >= 0) && !acceptsLoss;
        List<Integer> awaited = absent().filter(id -> (avoidsLoss && (!isReplaced || isEligible(id)))
                        || (!timedOut && (canLead(id) || (!acceptsLoss && isWorthWaiting(id)))))
                .toList();
        if (!isDecided && !awaited.isEmpty()) {
            return new Verdict.Wait(awaited);
        }
        if (own.isShort() && !isReplaced) {
            return new Verdict.SkipLostEnd();
        }
        return best.<Verdict>map(Verdict.HandOver::new).orElseGet(() -> new Verdict.Lead(deletedOffset()));
    }

    /** A broker that was removed from the cluster does not return with its records. */
    private Stream<Integer> absent() {
        return partition.replicas().stream()
                .filter(id -> id != partition.leader() && brokers.containsKey(id))
                .filter(id ->
                        followers.stream().noneMatch(follower -> follower.brokerId() == id && isPresent(follower)));
    }

    private boolean isPresent(FollowerLog follower) {
        return canLead(follower.brokerId()) || !hasMore(follower);
    }

    /** With min.insync.replicas=1 no follower is eligible. One of two others is expected all the same, since the cluster has a quorum. */
    private boolean isWorthWaiting(int brokerId) {
        return isEligible(brokerId)
                || followers.stream().anyMatch(follower -> follower.brokerId() == brokerId)
                || (followers.isEmpty()
                        && partition.replicas().size() >= REPLICAS_WITH_QUORUM
                        && !partition.recovery().recovering());
    }

    /** Whether a follower can replace the leader without the loss of a committed record, and may add some or drop damaged ones. */
    private boolean hasMore(FollowerLog follower) {
        LogSummary log = follower.log();
        long common = own.commonEnd(log);
        if (common < own.committed()) {
            return false;
        }
        boolean isComplete = isEligible(follower.brokerId()) && !log.isShort();
        if (common >= log.end()) {
            // Damage after the end of a complete log is not committed, and no follower could fetch past it.
            return isComplete && !isGivingUp && log.damagedEnd() == 0 && own.damagedEnd() > log.end();
        }
        boolean isCommitted = log.committed() > common;
        if (!isCommitted && log.damagedEnd() > common) {
            return false; // no replica could repair these records
        }
        if (common == own.end()) {
            return true;
        }
        // A later epoch alone proves nothing: a still later leader may have committed the records of an earlier one.
        boolean isLater = log.lastEpoch() > own.lastEpoch();
        return isComplete ? (isLater || isCommitted) : (isLater && isCommitted);
    }

    private boolean hasMoreCommitted(FollowerLog follower) {
        return hasMore(follower) && follower.log().committed() > own.commonEnd(follower.log());
    }

    /** An older copy of a log would bring deleted records back. */
    private long deletedOffset() {
        return followers.stream()
                .map(FollowerLog::log)
                .filter(log -> !log.isShort() && log.damagedEnd() == 0 && log.deletedOffset() <= own.commonEnd(log))
                .mapToLong(LogSummary::deletedOffset)
                .reduce(own.deletedOffset(), Math::max);
    }

    private boolean isEligible(int brokerId) {
        return partition.inSync().contains(brokerId)
                || partition.recovery().eligible().contains(brokerId);
    }

    private boolean canLead(int brokerId) {
        BrokerRegistration broker = brokers.get(brokerId);
        return broker != null && broker.active() && broker.hasOnlineDir(partition.directory(brokerId));
    }
}
