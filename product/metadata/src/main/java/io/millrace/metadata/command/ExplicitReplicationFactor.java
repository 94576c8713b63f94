package io.millrace.metadata.command;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand.ChangeState;
import io.millrace.metadata.MetadataCommand.ReplicaTarget;
import io.millrace.metadata.PartitionChangeBuilder;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.state.StateChange;
import io.millrace.metadata.state.StatePart;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Marks topics whose replication factor was set by a user. The controller adds no replicas to them when the cluster grows (decision 0014).
 */
public final class ExplicitReplicationFactor {
    private static final StatePart<String, Integer> MARKS = StateParts.CHOSEN_REPLICATION_FACTORS;

    private ExplicitReplicationFactor() {}

    /**
     * The number of replicas that the controller should give to the partitions of a topic.
     *
     * @param defaultFactor for topics without a mark
     * @return 0 to leave the replicas as they are
     */
    public static int targetFactor(ClusterImage image, String topic, int defaultFactor) {
        return image.state().get(MARKS, topic).orElse(defaultFactor);
    }

    /**
     * Preserves the replication factor of topics that lose replicas only because a broker is unavailable or about to be removed. A
     * reassignment to fewer replicas marks the topic; the returned commands restore its previous mark, so that the controller adds the
     * missing replicas again.
     *
     * @param image the image before the reassignments
     * @param targets reassignments that succeeded
     * @param canHostReplicas whether a broker can get new replicas: dropping a replica from such a broker is a decision of the user
     */
    public static List<ChangeState> preserve(
            ClusterImage image, List<ReplicaTarget> targets, Predicate<BrokerRegistration> canHostReplicas) {
        Map<String, Integer> factors = new TreeMap<>();
        for (ReplicaTarget target : targets) {
            partition(image, target).ifPresent(partition -> {
                int factor = partition.targetReplicas().size();
                boolean isUserDecision = droppedReplicas(partition, target).stream()
                        .map(image.brokers()::get)
                        .anyMatch(broker -> broker != null && canHostReplicas.test(broker));
                if (newFactor(partition, target) < factor && !isUserDecision) {
                    factors.merge(target.topic(), factor, Math::max);
                }
            });
        }
        return factors.entrySet().stream()
                .map(topic -> new ChangeState(restoreMark(image, topic.getKey(), topic.getValue())))
                .toList();
    }

    private static Optional<PartitionImage> partition(ClusterImage image, ReplicaTarget target) {
        return image.topic(target.topic())
                .filter(topic -> target.partition() >= 0
                        && target.partition() < topic.partitions().size())
                .map(topic -> topic.partitions().get(target.partition()));
    }

    private static int newFactor(PartitionImage partition, ReplicaTarget target) {
        return target.replicas() == null
                ? partition.replicas().size()
                        - partition.reassignment().adding().size()
                : target.replicas().size();
    }

    private static List<Integer> droppedReplicas(PartitionImage partition, ReplicaTarget target) {
        return target.replicas() == null
                ? partition.reassignment().adding()
                : PartitionChangeBuilder.without(partition.targetReplicas(), target.replicas());
    }

    private static StateChange<String, Integer> restoreMark(ClusterImage image, String topic, int factor) {
        return MARKS.change(topic, image.state().get(MARKS, topic).map(chosen -> Math.max(factor, chosen)));
    }

    /** Marks a topic, so that it keeps the replicas that it has. */
    public static StateChange<String, Integer> mark(String topic) {
        return MARKS.set(topic, 0);
    }
}
