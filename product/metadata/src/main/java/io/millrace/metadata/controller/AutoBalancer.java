package io.millrace.metadata.controller;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FullDisks;
import io.millrace.metadata.MetadataCommand.MoveReplicas;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.SlowBrokers;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.balance.BalancePlan.Move;
import io.millrace.metadata.balance.Goal;
import io.millrace.metadata.load.ClusterLoad;
import io.millrace.metadata.move.MoveKind;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Decides when the controller balances the cluster by itself (decision 0036). It waits until brokers, repairs and users have left the cluster
 * alone for a while, makes a plan, and carries it out to its end in small batches. Times are nanoseconds of a monotonic clock. Not thread-safe.
 */
final class AutoBalancer {
    /** Batches follow each other at this part of the period. */
    private static final int STEPS_PER_PERIOD = 30;

    /** The plan that follows another one comes after this part of the period. */
    private static final int FOLLOW_UPS_PER_PERIOD = 6;

    /** Uneven traffic has to last this long. It also suffices for the files of moved replicas to be deleted, and for the next load reports. */
    private static final long SETTLE_NANOS = TimeUnit.MINUTES.toNanos(3);

    /** A plan takes time for each replica. If it has found nothing, the next one for the same image waits this long for each. */
    private static final long REST_NANOS_PER_REPLICA = TimeUnit.MILLISECONDS.toNanos(10);

    /** Traffic is averaged over as much. */
    private static final long MAX_REST_NANOS = TimeUnit.MINUTES.toNanos(5);

    private final LeaderRamp ramp;
    private final long periodNanos;
    private final Set<Goal> goals = EnumSet.allOf(Goal.class);

    private Set<Run> brokers = Set.of();
    private boolean wasDisturbed = true;
    private BalanceQueue queue = new BalanceQueue(List.of());
    private boolean isShedding;
    private OptionalLong trafficUnevenSince = OptionalLong.empty();

    private long seenVersion = -1;
    private long nextStep;
    private long nextPlan;
    private long restsUntil;
    private long plans;

    /** One run of a broker that is active. */
    private record Run(int brokerId, long epoch, boolean acceptsReplicas) {}

    /** The state of the partitions, from best to worst. */
    private enum Health {
        IN_SYNC,
        /** Only a filling disk causes moves, because copies would slow down the replicas that are behind, or a full broker cannot lead. */
        BEHIND,
        /** A repair or a user is moving replicas. */
        BUSY
    }

    /**
     * @param changesLeaders auto.leader.rebalance.enable
     * @param periodNanos time without disturbance before the first plan, and between plans
     */
    AutoBalancer(boolean changesLeaders, LeaderRamp ramp, long periodNanos, long now) {
        this.ramp = ramp;
        this.periodNanos = periodNanos;
        if (!changesLeaders) {
            goals.remove(Goal.PREFERRED_LEADERS);
        }
        nextStep = now;
        nextPlan = now;
        restsUntil = now;
    }

    /** Whether {@link #next} may have something to do. Takes constant time. */
    boolean isDue(ClusterImage image, long now) {
        return now - nextStep >= 0 && (image.version() != seenVersion || !queue.isEmpty() || now - nextPlan >= 0);
    }

    /**
     * Returns the moves to start now. May take seconds in a large cluster.
     *
     * @param enabled auto.balance.enable
     */
    Optional<MoveReplicas> next(ClusterImage image, boolean enabled, Optional<ClusterLoad> load, long now) {
        nextStep = now + periodNanos / STEPS_PER_PERIOD;
        if (image.version() == seenVersion
                && now - restsUntil < 0
                && load.filter(ClusterLoad::hasFillingDisk).isEmpty()) {
            nextPlan = now + periodNanos;
            return Optional.empty();
        }
        restsUntil = now;
        seenVersion = image.version();
        Health health = enabled && image.moves().runningRequests().isEmpty() ? health(image) : Health.BUSY;
        if (isDisturbed(image, health)) {
            queue = new BalanceQueue(List.of());
            trafficUnevenSince = OptionalLong.empty();
            postponePlan(now + periodNanos);
        }
        boolean isMoving = !queue.isEmpty() || image.moves().countMoves(MoveKind.BALANCE) > 0;
        if (isShedding) {
            isShedding = queue.isNextForDisk() || image.moves().countMoves(MoveKind.BALANCE) > 0;
            postponePlan(now + SETTLE_NANOS);
        }
        if (load.isEmpty()) {
            return Optional.empty();
        }
        if (now - nextPlan >= 0) {
            boolean endsSoon = isMoving && queue.isEmpty();
            nextPlan = now + (endsSoon ? periodNanos / FOLLOW_UPS_PER_PERIOD : periodNanos);
            plan(image, load.get(), health == Health.IN_SYNC && !isMoving, now);
        }
        return queue.isEmpty() || (health != Health.IN_SYNC && !queue.isNextForDisk())
                ? Optional.empty()
                : startBatch(image, load.get(), now);
    }

    private void postponePlan(long until) {
        nextPlan = until - nextPlan > 0 ? until : nextPlan;
    }

    /** Also true once more after the disturbance, so that the waiting time starts at its end. */
    private boolean isDisturbed(ClusterImage image, Health health) {
        Set<Run> before = brokers;
        brokers = image.brokers().values().stream()
                .filter(BrokerRegistration::active)
                .map(broker -> new Run(broker.id(), broker.epoch(), ReplicaLayout.acceptsReplicas(image, broker)))
                .collect(Collectors.toSet());
        Set<Integer> active = brokers.stream().map(Run::brokerId).collect(Collectors.toSet());
        boolean hasEnded = wasDisturbed;
        wasDisturbed = health == Health.BUSY
                || !active.containsAll(image.replicas().loads().keySet())
                || active.stream().anyMatch(image.moves()::isInMaintenance);
        return wasDisturbed || hasEnded || !brokers.equals(before);
    }

    private static Health health(ClusterImage image) {
        boolean isAnyFull = FullDisks.brokers(image).stream().anyMatch(image.brokers()::containsKey);
        Health health = isAnyFull || !SlowBrokers.marks(image).isEmpty() ? Health.BEHIND : Health.IN_SYNC;
        for (TopicImage topic : image.topics().values()) {
            int index = 0;
            for (PartitionImage partition : topic.partitions()) {
                if (partition.isReassigning()
                        && image.moves()
                                .move(topic.id(), index)
                                .filter(move -> move.kind() == MoveKind.BALANCE)
                                .isEmpty()) {
                    return Health.BUSY;
                }
                if (!partition.isReassigning()
                        && partition.inSync().size() < partition.replicas().size()) {
                    health = Health.BEHIND;
                }
                index++;
            }
        }
        return health;
    }

    /** Moves for filling disks replace a plan in progress, and are a plan of their own, because they change what the others should do. */
    private void plan(ClusterImage image, ClusterLoad load, boolean isAtRest, long now) {
        plans++;
        List<Move> forDisks = load.hasFillingDisk() ? moves(image, load, EnumSet.of(Goal.DISK)) : List.of();
        if (!forDisks.isEmpty()) {
            queue = new BalanceQueue(forDisks);
            isShedding = true;
        } else if (isAtRest) {
            queue = new BalanceQueue(withoutBriefTraffic(image, load, now));
            if (queue.isEmpty() && trafficUnevenSince.isEmpty()) {
                restsUntil = now + restNanos(image);
            }
        }
    }

    private static long restNanos(ClusterImage image) {
        long replicas = image.replicas().loads().values().stream()
                .mapToLong(load -> load.replicas())
                .sum();
        return Math.min(MAX_REST_NANOS, replicas * REST_NANOS_PER_REPLICA);
    }

    /** For tests. */
    long plans() {
        return plans;
    }

    private List<Move> withoutBriefTraffic(ClusterImage image, ClusterLoad load, long now) {
        List<Move> all = moves(image, load, goals);
        Set<Goal> others = EnumSet.copyOf(goals);
        others.remove(Goal.TRAFFIC);
        List<Move> withoutTraffic = all.isEmpty() ? all : moves(image, load, others);
        if (all.isEmpty() || !withoutTraffic.isEmpty()) {
            trafficUnevenSince = OptionalLong.empty();
            return withoutTraffic;
        }
        long since = trafficUnevenSince.orElse(now);
        boolean hasLasted = now - since >= SETTLE_NANOS;
        trafficUnevenSince = hasLasted ? OptionalLong.empty() : OptionalLong.of(since);
        return hasLasted ? all : List.of();
    }

    private static List<Move> moves(ClusterImage image, ClusterLoad load, Set<Goal> goals) {
        return ImageBalance.plan(image, load, goals, true).moves();
    }

    private Optional<MoveReplicas> startBatch(ClusterImage image, ClusterLoad load, long now) {
        Optional<MoveReplicas> batch = queue.next(image, load, ramp, now);
        if (batch.isPresent() && queue.isEmpty() && !isShedding) {
            // A copy may make another broker the preferred leader. The next plan elects it.
            nextPlan = now + periodNanos / FOLLOW_UPS_PER_PERIOD;
        }
        return batch;
    }
}
