package io.millrace.metadata.command;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.MetadataCommand.ReplicaTarget;
import io.millrace.metadata.PartitionChangeBuilder;
import io.millrace.metadata.PartitionImage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/**
 * Marks topics whose replication factor was set by a user. The controller adds no replicas to them when the cluster grows (decision 0014).
 *
 * <p>The mark is stored with the topic's configuration, under a name that clients neither see nor set. Its value is the replication factor, or
 * {@code true} if the topic keeps the replicas that it has.
 */
public final class ExplicitReplicationFactor {
    private static final String MARK = "millrace.replicas.chosen";
    private static final String CURRENT = "true";

    private ExplicitReplicationFactor() {}

    /**
     * The number of replicas that the controller should give to the partitions of a topic.
     *
     * @param defaultFactor for topics without a mark
     * @return 0 to leave the replicas as they are
     */
    public static int targetFactor(ClusterImage image, String topic, int defaultFactor) {
        String mark = mark(image, topic);
        if (mark == null) {
            return defaultFactor;
        }
        return mark.equals(CURRENT) ? 0 : Integer.parseInt(mark);
    }

    private static @Nullable String mark(ClusterImage image, String topic) {
        return image.configs(new ConfigResource(ConfigResource.Type.TOPIC, topic))
                .get(MARK);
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
    public static List<ChangeConfigs> preserve(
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
                .map(topic -> new ChangeConfigs(List.of(restoreMark(image, topic.getKey(), topic.getValue()))))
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

    private static ConfigChange restoreMark(ClusterImage image, String topic, int factor) {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        if (mark(image, topic) == null) {
            return new ConfigChange(resource, Map.of(), List.of(MARK));
        }
        int restored = Math.max(factor, targetFactor(image, topic, 0));
        return new ConfigChange(resource, Map.of(MARK, Integer.toString(restored)), List.of());
    }

    /** Marks a new topic in the configuration that it will be created with. */
    public static void markExplicit(Map<String, String> configs) {
        configs.put(MARK, CURRENT);
    }

    static void markExplicit(ImageBuilder next, String topic) {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        next.configs(resource, next.image().configs(resource).plus(MARK, CURRENT));
    }
}
