package io.millrace.replication.throttle;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.move.MoveImage;
import io.millrace.metadata.move.MoveKind;
import io.millrace.metadata.move.MovePlan;
import io.millrace.replication.partition.LeaderAndEpoch;
import io.millrace.replication.partition.Partition;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/**
 * Replication quotas (KIP-73), which protect client traffic while replicas are copied. The replicas that topics list in
 * their configuration share one rate for what this broker sends as leader, and one for what it fetches as follower.
 * Other replicas that a reassignment adds to this broker have a third rate. Those of automatic moves have a fourth, unless
 * the operator has set a lower one. A drain or rebalance with its own rate lowers the first two, and its copies count as
 * listed. Replicas in sync are never throttled.
 *
 * <p>{@link #changed} runs on the metadata log's thread, everything else on any thread.
 */
public final class ReplicationThrottle {
    private static final String AT_LEADER = "leader.replication.throttled.replicas";
    private static final String AT_FOLLOWER = "follower.replication.throttled.replicas";

    private final ByteRate sent = new ByteRate();
    private final ByteRate fetched = new ByteRate();
    private final ByteRate added = new ByteRate();
    private final ByteRate automatic = new ByteRate();
    private volatile MoveImage repair = MoveImage.EMPTY;
    private volatile long requestedRate = MovePlan.DEFAULT_RATE;
    private long leaderRate = Long.MAX_VALUE;
    private long followerRate = Long.MAX_VALUE;
    /** By topic name; without the topics that throttle nothing. */
    private final Map<String, TopicThrottle> topics = new ConcurrentHashMap<>();

    private record TopicThrottle(ThrottledReplicas atLeader, ThrottledReplicas atFollower) {
        static final TopicThrottle NONE = new TopicThrottle(ThrottledReplicas.NONE, ThrottledReplicas.NONE);
    }

    /** Sets the rates, in bytes per second. */
    public synchronized void limit(long leaderRate, long followerRate, long addedRate, long automaticRate) {
        this.leaderRate = leaderRate;
        this.followerRate = followerRate;
        limitListed();
        added.limit(addedRate);
        automatic.limit(automaticRate);
    }

    private synchronized void limitListed() {
        sent.limit(Math.min(leaderRate, requestedRate));
        fetched.limit(Math.min(followerRate, requestedRate));
    }

    public void changed(ClusterImage image, ImageDelta delta) {
        repair = image.moves();
        long lowest = repair.runningRequests().stream()
                .mapToLong(request -> request.plan().bytesPerSecond())
                .reduce(MovePlan.DEFAULT_RATE, Math::min);
        if (lowest != requestedRate) {
            requestedRate = lowest;
            limitListed();
        }
        for (ConfigResource resource : delta.configs()) {
            if (resource.type() == ConfigResource.Type.TOPIC) {
                Map<String, String> configs = image.configs(resource);
                TopicThrottle throttle = new TopicThrottle(
                        ThrottledReplicas.of(configs.get(AT_LEADER)), ThrottledReplicas.of(configs.get(AT_FOLLOWER)));
                if (throttle.equals(TopicThrottle.NONE)) {
                    topics.remove(resource.name());
                } else {
                    topics.put(resource.name(), throttle);
                }
            }
        }
    }

    /**
     * Whether records sent to this follower count towards the leader's rate. As in Kafka, the configuration lists the
     * leader's replica for that, not the follower's.
     */
    public boolean isThrottledAtLeader(Partition partition, int follower) {
        TopicThrottle throttle = topicThrottle(partition);
        boolean isListed = throttle != null
                && throttle.atLeader.contains(
                        partition.id().partition(), partition.leaderAndEpoch().brokerId());
        return (isListed || hasRequestedRate(partition, follower)) && !isInSync(partition, follower);
    }

    /** Rate that limits this broker's fetches of a partition; null if there is none. */
    public @Nullable ByteRate atFollower(Partition partition) {
        LeaderAndEpoch current = partition.leaderAndEpoch();
        int self = current.brokerId();
        TopicThrottle throttle = topicThrottle(partition);
        ByteRate rate = null;
        boolean isRequested = hasRequestedRate(partition, self);
        if (isRequested
                || (throttle != null
                        && throttle.atFollower.contains(partition.id().partition(), self))) {
            rate = fetched;
        } else if (added.isLimited() && current.image().reassignment().adding().contains(self)) {
            rate = added;
        }
        if (!isRequested && isAddedAutomatically(partition) && (rate == null || automatic.isBelow(rate))) {
            rate = automatic;
        }
        return rate == null || isInSync(partition, self) ? null : rate;
    }

    private boolean hasRequestedRate(Partition partition, int follower) {
        return requestedRate != MovePlan.DEFAULT_RATE
                && partition.leaderAndEpoch().image().reassignment().adding().contains(follower)
                && isMoved(partition, MoveKind.REQUESTED);
    }

    /** Whether a copy slows down by its {@link FetchCost}. Repairs are urgent, and the moves of an operator keep their rate. */
    public boolean givesWay(Partition partition) {
        return isMoved(partition, MoveKind.BALANCE);
    }

    private boolean isMoved(Partition partition, MoveKind kind) {
        return repair.move(partition.id().topicId(), partition.id().partition())
                .filter(move -> move.kind() == kind)
                .isPresent();
    }

    private boolean isAddedAutomatically(Partition partition) {
        LeaderAndEpoch current = partition.leaderAndEpoch();
        return automatic.isLimited()
                && current.image().reassignment().adding().contains(current.brokerId())
                && repair.move(partition.id().topicId(), partition.id().partition())
                        .isPresent();
    }

    /**
     * Whether a rate of {@link #atFollower} leaves out the records that producers write during the copy. Nobody watches an automatic move,
     * and it has to finish even if they write faster than the rate.
     */
    public boolean countsOnlyBacklog(ByteRate rate) {
        return rate.equals(automatic);
    }

    private @Nullable TopicThrottle topicThrottle(Partition partition) {
        return topics.isEmpty() ? null : topics.get(partition.id().topic());
    }

    private static boolean isInSync(Partition partition, int brokerId) {
        return partition.leaderAndEpoch().image().inSync().contains(brokerId);
    }

    /** The leader's rate. */
    public ByteRate sent() {
        return sent;
    }
}
