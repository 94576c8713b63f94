package io.millrace.replication.partition;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.MetadataCommand.InSyncReplica;
import io.millrace.metadata.MinInSyncDefault;
import io.millrace.metadata.PartitionImage;
import io.millrace.replication.partition.PartitionEvent.InSyncChecked;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The leader's view of a partition during one leader epoch: the positions of its followers, from which it computes the
 * high watermark and the next in-sync set. Pure.
 *
 * <p>A record is committed when every in-sync replica has it durably, and also every replica that was proposed for the
 * in-sync set: the controller may have added it before this broker learns of it. With fewer than min.insync.replicas in
 * sync the high watermark does not advance (KIP-966), so the replicas that left last still have every committed record,
 * and may lead.
 */
final class Followers {
    /** How long the high watermark waits for a follower that is about to join the in-sync set. */
    private static final long JOIN_NANOS = 500_000_000;

    private static final int NO_PROPOSAL = -1;
    private static final long UNKNOWN = Long.MAX_VALUE;

    private final int brokerId;
    private PartitionImage image;
    private List<Progress> followers = List.of();
    private long epochStartOffset = UNKNOWN;
    private long logStartOffset;
    /** Partition epoch for which another in-sync set was proposed and neither accepted nor rejected yet. */
    private int proposalEpoch = NO_PROPOSAL;

    Followers(LeaderAndEpoch leaderAndEpoch) {
        this.brokerId = leaderAndEpoch.brokerId();
        this.image = leaderAndEpoch.image();
        apply(image);
    }

    /** Whether acks=all is possible. A partition with fewer replicas than min.insync.replicas needs all of them. */
    static boolean hasEnoughInSync(PartitionImage image, int minInSyncReplicas) {
        int required = MinInSyncDefault.resolve(minInSyncReplicas, image);
        return image.inSync().size() >= Math.min(required, image.replicas().size());
    }

    /** The in-sync replicas that a demotion leaves. A slow second copy is better than a record that only one disk has. */
    static int inSyncBesideDemoted(PartitionImage image, int minInSyncReplicas) {
        return Math.max(2, MinInSyncDefault.resolve(minInSyncReplicas, image));
    }

    int leaderEpoch() {
        return image.leaderEpoch();
    }

    int partitionEpoch() {
        return image.partitionEpoch();
    }

    /** Sets the offsets with which this leader epoch starts. Only the first log end offset counts. */
    void startsAt(long logEndOffset, long newLogStartOffset) {
        epochStartOffset = epochStartOffset == UNKNOWN ? logEndOffset : epochStartOffset;
        logStartAdvanced(newLogStartOffset);
    }

    /** Log end offset at the start of this leader epoch. An earlier leader may have committed records up to it. */
    long epochStartOffset() {
        return epochStartOffset;
    }

    /**
     * Replicas that still have records before this offset may not join the in-sync set: as leaders they would restore
     * them.
     */
    void logStartAdvanced(long offset) {
        logStartOffset = Math.max(logStartOffset, offset);
    }

    /**
     * Ends a truncation that started while this broker was a follower, or a restart at the end of the remote range.
     * The truncated records can neither be committed nor be required of followers.
     */
    void truncatedTo(long offset) {
        epochStartOffset = offset;
    }

    /** Takes over a newer state of the partition with the same leader epoch. */
    void update(PartitionImage next) {
        if (next.partitionEpoch() > image.partitionEpoch()) {
            proposalEpoch = NO_PROPOSAL;
            apply(next);
        }
    }

    private void apply(PartitionImage next) {
        image = next;
        List<Progress> assigned = new ArrayList<>();
        for (int replica : next.replicas()) {
            if (replica != brokerId) {
                Progress existing = follower(replica);
                Progress follower = existing == null ? new Progress(replica) : existing;
                follower.inSync(next.inSync().contains(replica));
                assigned.add(follower);
            }
        }
        followers = List.copyOf(assigned);
    }

    private @Nullable Progress follower(int replica) {
        for (Progress follower : followers) {
            if (follower.brokerId() == replica) {
                return follower;
            }
        }
        return null;
    }

    /** Whether a follower has yet to report the records before an offset as durable. */
    boolean lacks(int replica, long offset) {
        Progress follower = follower(replica);
        return follower != null && follower.durableOffset() < offset;
    }

    boolean hasFollowers() {
        return !followers.isEmpty();
    }

    /**
     * Takes in the position of a follower whose log matches the leader's up to there.
     *
     * @return false if the fetch has another leader epoch, or comes from a broker that is no replica or has restarted
     *     since
     */
    boolean fetched(FollowerFetch fetch, long logEndOffset, long highWatermark, long nowNanos) {
        Progress follower = follower(fetch.brokerId());
        if (follower == null
                || fetch.position().leaderEpoch() != leaderEpoch()
                || fetch.brokerEpoch() < follower.brokerEpoch()) {
            return false;
        }
        follower.fetched(fetch, logEndOffset, highWatermark, nowNanos);
        return true;
    }

    /**
     * Computes the next high watermark.
     *
     * @param current the present high watermark, which never decreases
     * @param durableOffset end of the durable records in the leader's own log
     */
    long highWatermark(long current, long durableOffset, int minInSyncReplicas) {
        if (!hasEnoughInSync(image, minInSyncReplicas)) {
            return current;
        }
        long lowest = durableOffset;
        for (int i = 0; i < followers.size(); i++) {
            Progress follower = followers.get(i);
            if (follower.limitsHighWatermark()) {
                lowest = Math.min(lowest, follower.durableOffset());
            }
        }
        return Math.max(current, lowest);
    }

    /**
     * Lowest log start offset of the replicas that may become leader; -1 while it is unknown.
     *
     * @param ownLogStartOffset the leader's
     */
    long lowWatermark(long ownLogStartOffset, int minInSyncReplicas) {
        if (!hasEnoughInSync(image, minInSyncReplicas)) {
            return -1;
        }
        return followers.stream()
                .filter(Progress::limitsHighWatermark)
                .mapToLong(Progress::logStartOffset)
                .reduce(ownLogStartOffset, Math::min);
    }

    /**
     * In-sync followers from which a consumer can read on at this offset. Each replica applies retention by itself, so
     * one may have deleted what another still has.
     */
    List<Integer> followersWith(long offset) {
        return followers.stream()
                .filter(follower ->
                        follower.inSync() && follower.logStartOffset() <= offset && follower.durableOffset() >= offset)
                .map(Progress::brokerId)
                .toList();
    }

    /** Whether only new records, a fetch or a new image can change the in-sync set. A follower outside it is checked at each of its fetches. */
    boolean isAtRest(long logEndOffset) {
        for (int i = 0; i < followers.size(); i++) {
            if (!followers.get(i).isAtRest(logEndOffset)) {
                return false;
            }
        }
        return !isProposing() && !image.recovery().recovering();
    }

    /**
     * Makes up for the checks that a partition at rest has missed. Otherwise the lag of its followers would count from before the rest.
     *
     * @param lastRoundNanos when the partitions that are not at rest were last checked
     */
    void wereCaughtUpAt(long lastRoundNanos, long logEndOffset) {
        followers.forEach(follower -> follower.wasCaughtUpAt(lastRoundNanos, logEndOffset));
    }

    /**
     * The in-sync set to propose to the controller; null if it stays as it is, or an earlier proposal is undecided.
     *
     * @param logEndOffset the leader's
     * @param requiredOffset offset up to which a follower needs all records to join
     */
    @Nullable
    List<InSyncReplica> nextInSyncSet(
            long logEndOffset, long requiredOffset, int minInSyncReplicas, InSyncChecked check) {
        long nowNanos = check.nowNanos();
        followers.forEach(follower -> follower.expireExpectedJoin(nowNanos, JOIN_NANOS));
        if (proposalEpoch != NO_PROPOSAL) {
            return null;
        }
        List<InSyncReplica> next = new ArrayList<>();
        for (int replica : image.replicas()) {
            Progress follower = follower(replica);
            if (follower == null) {
                BrokerRegistration self = check.brokers().get(replica);
                next.add(new InSyncReplica(replica, self == null ? -1 : self.epoch()));
                continue;
            }
            long lagMaxNanos = check.lagMaxNanos().applyAsLong(replica);
            boolean mayBeInSync = follower.inSync()
                    || (follower.isCaughtUpTo(requiredOffset, nowNanos, lagMaxNanos)
                            && follower.logStartOffset() >= logStartOffset
                            && isActive(follower, check.brokers()));
            // One that is stuck at the high watermark would otherwise join and leave with each check.
            if (mayBeInSync && !follower.isLagging(logEndOffset, nowNanos, lagMaxNanos)) {
                next.add(new InSyncReplica(replica, follower.brokerEpoch()));
            }
        }
        for (Progress follower : followers) {
            if (check.demoted().contains(follower.brokerId())) {
                next = withoutIfSpare(next, follower.brokerId(), minInSyncReplicas, check.brokers());
            }
        }
        return image.recovery().recovering() || !isInSyncSet(next) ? next : null;
    }

    /** A replica is needed for min.insync.replicas, for a second copy, and for a copy in a second rack. */
    private List<InSyncReplica> withoutIfSpare(
            List<InSyncReplica> inSync, int demoted, int minInSyncReplicas, Map<Integer, BrokerRegistration> brokers) {
        List<InSyncReplica> rest = new ArrayList<>(inSync);
        rest.removeIf(replica -> replica.brokerId() == demoted);
        boolean isSpare = rest.size() >= inSyncBesideDemoted(image, minInSyncReplicas)
                && (spansRacks(rest, brokers) || !spansRacks(inSync, brokers));
        return isSpare ? rest : inSync;
    }

    private static boolean spansRacks(List<InSyncReplica> replicas, Map<Integer, BrokerRegistration> brokers) {
        return replicas.stream()
                        .map(replica -> Optional.ofNullable(brokers.get(replica.brokerId()))
                                .map(BrokerRegistration::rack))
                        .distinct()
                        .count()
                > 1;
    }

    private boolean isInSyncSet(List<InSyncReplica> replicas) {
        for (InSyncReplica replica : replicas) {
            if (!image.inSync().contains(replica.brokerId())) {
                return false;
            }
        }
        return replicas.size() == image.inSync().size();
    }

    private static boolean isActive(Progress follower, Map<Integer, BrokerRegistration> brokers) {
        BrokerRegistration broker = brokers.get(follower.brokerId());
        return broker != null && broker.active() && broker.epoch() == follower.brokerEpoch();
    }

    boolean isProposing() {
        return proposalEpoch != NO_PROPOSAL;
    }

    /** This set is sent to the controller. From here on, the high watermark also waits for the replicas to be added. */
    void proposed(List<InSyncReplica> inSync) {
        proposalEpoch = image.partitionEpoch();
        for (InSyncReplica replica : inSync) {
            Progress follower = follower(replica.brokerId());
            if (follower != null) {
                follower.joining(true);
            }
        }
    }

    /** The controller has rejected the proposal for this partition epoch for good. */
    void rejected(int partitionEpoch) {
        if (proposalEpoch == partitionEpoch) {
            proposalEpoch = NO_PROPOSAL;
            followers.forEach(follower -> follower.joining(false));
        }
    }

    /**
     * Position of one follower, as its leader knows it from the fetches of one leader epoch.
     *
     * <p>The lag in time is measured with marks: the log end offset at some moment. When all records before the mark are
     * durable at the follower, it had caught up with the log of that moment, and the next mark is set. So a follower under
     * constant load, which never has every record, counts as a few milliseconds behind.
     */
    static final class Progress {
        private static final long NOT_FETCHED = -1;
        private static final long NO_MARK = Long.MAX_VALUE;

        private final int brokerId;
        private boolean inSync;
        private boolean joining;
        private boolean expectedToJoin;
        private long brokerEpoch = NOT_FETCHED;
        private long durableOffset = NOT_FETCHED;
        private long logStartOffset = NOT_FETCHED;
        private long previousHighWatermark = Long.MAX_VALUE;
        private boolean timed;

        /** Whether it had all records at a fetch or a check, and no later check has found that it lacks some. */
        private boolean hadAllRecords;

        private long fetchedNanos;
        private long caughtUpNanos;
        private long markOffset = NO_MARK;
        private long markNanos;

        Progress(int brokerId) {
            this.brokerId = brokerId;
        }

        int brokerId() {
            return brokerId;
        }

        /** Broker epoch of the last fetch; -1 before the first. */
        long brokerEpoch() {
            return brokerEpoch;
        }

        long durableOffset() {
            return durableOffset;
        }

        /** -1 before the first fetch. */
        long logStartOffset() {
            return logStartOffset;
        }

        /** Whether the cluster image has it in the in-sync set. */
        boolean inSync() {
            return inSync;
        }

        void inSync(boolean next) {
            inSync = next;
            joining = false;
            expectedToJoin = expectedToJoin && !next;
        }

        /** Set while this replica is proposed for the in-sync set: the controller may have added it already. */
        void joining(boolean proposed) {
            joining = proposed;
        }

        /** Whether only records that this follower has durably can be committed. */
        boolean limitsHighWatermark() {
            return inSync || joining || expectedToJoin;
        }

        void fetched(FollowerFetch fetch, long logEndOffset, long highWatermark, long nowNanos) {
            startTiming(nowNanos);
            brokerEpoch = fetch.brokerEpoch();
            durableOffset = fetch.position().acknowledged();
            logStartOffset = fetch.position().logStartOffset();
            fetchedNanos = nowNanos;
            if (durableOffset >= logEndOffset) {
                caughtUpNanos = nowNanos;
                hadAllRecords = true;
            } else if (durableOffset >= markOffset) {
                // The mark of an idle partition is old, because fetches skip it.
                caughtUpNanos = markNanos - caughtUpNanos > 0 ? markNanos : caughtUpNanos;
            }
            if (durableOffset >= markOffset || markOffset == NO_MARK) {
                markOffset = logEndOffset;
                markNanos = nowNanos;
            }
            // Under constant load a follower reaches the high watermark only if that waits for it for a moment.
            expectedToJoin = !inSync
                    && fetch.mayJoin()
                    && durableOffset < highWatermark
                    && durableOffset >= previousHighWatermark;
            previousHighWatermark = highWatermark;
        }

        boolean isAtRest(long logEndOffset) {
            return inSync ? hadAllRecords && durableOffset >= logEndOffset : !expectedToJoin;
        }

        void wasCaughtUpAt(long lastRoundNanos, long logEndOffset) {
            if (hadAllRecords && lastRoundNanos - caughtUpNanos > 0) {
                caughtUpNanos = lastRoundNanos;
            }
            hadAllRecords = durableOffset >= logEndOffset;
        }

        /** The lag of a follower that has never fetched counts from the first time it is checked. */
        private void startTiming(long nowNanos) {
            if (!timed) {
                timed = true;
                caughtUpNanos = nowNanos;
                fetchedNanos = nowNanos;
            }
        }

        /** Whether it has lacked records of the log for longer than this. */
        boolean isLagging(long logEndOffset, long nowNanos, long maxNanos) {
            startTiming(nowNanos);
            if (durableOffset >= logEndOffset) {
                caughtUpNanos = nowNanos; // it has every record, however old its last fetch is
            }
            return nowNanos - caughtUpNanos > maxNanos;
        }

        /** Whether it has fetched within this time, and has all records before the offset. */
        boolean isCaughtUpTo(long offset, long nowNanos, long maxNanos) {
            return durableOffset >= offset && nowNanos - fetchedNanos <= maxNanos;
        }

        /** The high watermark stops waiting for a follower that has not fetched within this time. */
        void expireExpectedJoin(long nowNanos, long maxNanos) {
            expectedToJoin = expectedToJoin && nowNanos - fetchedNanos <= maxNanos;
        }
    }
}
