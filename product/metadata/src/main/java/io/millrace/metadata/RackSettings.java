package io.millrace.metadata;

import io.millrace.metadata.config.keys.TopicConfigs;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.config.ConfigResource;

/** Reads the settings that keep traffic within racks from an image. Pure. */
public final class RackSettings {
    private RackSettings() {}

    /** Whether a consumer that names its rack reads from the replica there, unless replica.selector.class is set. */
    public static boolean readsInRackByDefault(ClusterImage image) {
        return image.state().has(StateParts.READS_IN_RACK);
    }

    public static Optional<String> rackOf(ClusterImage image, int brokerId) {
        return Optional.ofNullable(image.brokers().get(brokerId))
                .map(BrokerRegistration::rack)
                .filter(rack -> !rack.isEmpty());
    }

    /** False if one of the brokers has no rack. */
    public static boolean areInDifferentRacks(ClusterImage image, int one, int other) {
        return rackOf(image, one)
                .flatMap(rack -> rackOf(image, other).filter(otherRack -> !otherRack.equals(rack)))
                .isPresent();
    }

    /** @param configs those of a topic */
    public static boolean usesBucket(Map<String, String> configs) {
        return configs.getOrDefault(TopicConfigs.REPLICATION_TRANSPORT, "")
                .strip()
                .equals(TopicConfigs.BUCKET);
    }

    public static boolean isBucketUsed(ClusterImage image) {
        return image.configs().values().stream().anyMatch(RackSettings::usesBucket);
    }

    /** @param configs those of a topic */
    public static Optional<String> leaderRack(Map<String, String> configs) {
        return Optional.of(configs.getOrDefault(TopicConfigs.PREFERRED_LEADER_RACK, "")
                        .strip())
                .filter(rack -> !rack.isEmpty());
    }

    public static Optional<String> leaderRack(ClusterImage image, String topic) {
        return leaderRack(image.configs(new ConfigResource(ConfigResource.Type.TOPIC, topic)));
    }

    /** Puts the replicas in the rack of the leaders first. */
    public static List<List<Integer>> withLeadersIn(
            Optional<String> rack, List<List<Integer>> assignment, ClusterImage image) {
        Comparator<Integer> othersLast =
                Comparator.comparing(id -> !rackOf(image, id).equals(rack));
        return rack.isEmpty()
                ? assignment
                : assignment.stream()
                        .map(replicas -> replicas.stream().sorted(othersLast).toList())
                        .toList();
    }
}
