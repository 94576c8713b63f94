package io.millrace.metadata.controller;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand.AlterReassignments;
import io.millrace.metadata.controller.MissingReplicaPlacement.Factors;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the controller changes replica sets by itself. It adds replicas that are missing because the cluster was smaller, and, if configured,
 * replaces those of brokers that have been away for a long time. That time starts when this controller became active. Times are nanoseconds of a
 * monotonic clock. Not thread-safe.
 */
public final class ReplicaRepair {
    /** Maximum number of partitions that are copied at once, because copies compete with clients for disk and network. */
    private static final int MAX_COPYING_PARTITIONS = 50;

    /** Checking all partitions takes a while if there are thousands. */
    private static final long CHECK_INTERVAL_NANOS = 200_000_000;

    private final Settings settings;
    private final Map<Integer, Long> awaySince = new HashMap<>();
    private long nextCheck;
    /** Image version and lost brokers of the last check that found nothing to do. */
    private long completeVersion = -1;

    private Set<Integer> completeLost = Set.of();

    ReplicaRepair(Settings settings) {
        this.settings = settings;
    }

    /**
     * @param addMissing auto.replication.enable
     * @param replaceAfterNanos lost.replica.replace.after.ms. If negative, replicas are never replaced
     */
    public record Settings(boolean addMissing, Factors factors, long replaceAfterNanos) {
        public static final Settings DISABLED = new Settings(false, new Factors(1, 1), -1);
    }

    /** Called when this broker has become the controller. */
    void reset(long now) {
        nextCheck = now;
        awaySince.clear();
        completeVersion = -1;
    }

    /** Returns the next reassignment, if one is needed now. */
    Optional<AlterReassignments> next(ClusterImage image, long now) {
        if (now - nextCheck < 0) {
            return Optional.empty();
        }
        nextCheck = now + CHECK_INTERVAL_NANOS;
        Set<Integer> lost = lostBrokers(image, now);
        if (image.version() == completeVersion && lost.equals(completeLost)) {
            return Optional.empty();
        }
        int maxPartitions = (int) Math.max(0, MAX_COPYING_PARTITIONS - ReplicaLayout.countCopying(image));
        if (maxPartitions == 0) {
            return Optional.empty();
        }
        Optional<AlterReassignments> next = LostReplicaPlacement.plan(image, lost, maxPartitions)
                .or(() -> settings.addMissing()
                        ? MissingReplicaPlacement.plan(image, settings.factors(), maxPartitions)
                        : Optional.empty());
        if (next.isEmpty()) {
            completeVersion = image.version();
            completeLost = lost;
        }
        return next;
    }

    private Set<Integer> lostBrokers(ClusterImage image, long now) {
        if (settings.replaceAfterNanos() < 0) {
            return Set.of();
        }
        Set<Integer> away = new HashSet<>(image.replicas().loads().keySet());
        away.removeIf(id -> isUnfenced(image.brokers().get(id)));
        awaySince.keySet().retainAll(away);
        away.forEach(id -> awaySince.putIfAbsent(id, now));
        away.removeIf(id -> now - awaySince.getOrDefault(id, now) < settings.replaceAfterNanos());
        return away;
    }

    private static boolean isUnfenced(@Nullable BrokerRegistration broker) {
        return broker != null && !broker.fenced();
    }
}
