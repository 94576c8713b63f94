package io.millrace.cli.cluster;

import static io.millrace.cli.command.AdminCommand.await;

import io.millrace.system.Amounts;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeFeaturesOptions;
import org.apache.kafka.clients.admin.FeatureMetadata;
import org.apache.kafka.clients.admin.FinalizedVersionRange;
import org.apache.kafka.clients.admin.SupportedVersionRange;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.jspecify.annotations.Nullable;

/**
 * The feature level of the cluster, and those that its brokers support.
 *
 * @param cluster 0 if no broker reports it
 * @param supported newest level that each broker's program supports, by broker id. Brokers that do not respond are missing
 */
record FeatureLevels(int cluster, Map<Integer, Integer> supported) {
    static final String FEATURE = "millrace.version";

    /** Asks all running brokers at the same time. */
    static FeatureLevels of(Admin admin, Collection<Node> brokers, int timeoutMs) {
        Map<Integer, KafkaFuture<FeatureMetadata>> responses = new HashMap<>();
        for (Node broker : brokers) {
            if (!broker.isFenced()) {
                DescribeFeaturesOptions options = new DescribeFeaturesOptions().nodeId(broker.id());
                options.timeoutMs(timeoutMs);
                responses.put(broker.id(), admin.describeFeatures(options).featureMetadata());
            }
        }
        int cluster = 0;
        Map<Integer, Integer> supported = new TreeMap<>();
        for (Map.Entry<Integer, KafkaFuture<FeatureMetadata>> response : responses.entrySet()) {
            Optional<FeatureMetadata> features = awaitOptional(response.getValue());
            if (features.isPresent()) {
                @Nullable
                SupportedVersionRange range = features.get().supportedFeatures().get(FEATURE);
                @Nullable
                FinalizedVersionRange finalized =
                        features.get().finalizedFeatures().get(FEATURE);
                supported.put(response.getKey(), range == null ? 0 : (int) range.maxVersion());
                cluster = Math.max(cluster, finalized == null ? 0 : finalized.maxVersionLevel());
            }
        }
        return new FeatureLevels(cluster, supported);
    }

    private static Optional<FeatureMetadata> awaitOptional(KafkaFuture<FeatureMetadata> features) {
        try {
            return Optional.of(await(features));
        } catch (KafkaException e) {
            return Optional.empty();
        }
    }

    /** The highest level that all responding brokers support. */
    int highestCommon() {
        return supported.values().stream().mapToInt(Integer::intValue).min().orElse(cluster);
    }

    boolean canUpgrade() {
        return highestCommon() > cluster;
    }

    /** Names the brokers that keep the cluster from a level that others support. Empty unless an upgrade has stopped halfway. */
    Optional<String> unfinishedUpgrade() {
        int highest = supported.values().stream().max(Integer::compare).orElse(cluster);
        if (canUpgrade() || highest <= cluster) {
            return Optional.empty();
        }
        List<Integer> older = supported.entrySet().stream()
                .filter(broker -> broker.getValue() < highest)
                .map(Map.Entry::getKey)
                .toList();
        return Optional.of("Feature level " + highest + " needs the new program on " + Amounts.brokers(older)
                + ". Finish the upgrade, and then run: millrace cluster upgrade --yes");
    }

    /** Returns the ids of the brokers whose levels are unknown. */
    List<Integer> unanswered(Collection<Node> brokers) {
        return brokers.stream()
                .map(Node::id)
                .filter(id -> !supported.containsKey(id))
                .toList();
    }

    /**
     * Says which brokers support {@link #highestCommon}. The version of a broker that does not respond is unknown.
     *
     * @param brokers all brokers of the cluster, also fenced ones
     */
    String support(Collection<Node> brokers) {
        List<Integer> absent = unanswered(brokers);
        return absent.isEmpty()
                ? "All brokers support feature level " + highestCommon() + '.'
                : "The responding brokers support feature level " + highestCommon()
                        + ". The cluster refuses it unless the last start of " + Amounts.brokers(absent)
                        + " was with the new program too.";
    }
}
