package io.millrace.metadata.controller;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.balance.LoadDistribution;
import io.millrace.metadata.balance.PlacedPartition;
import io.millrace.metadata.balance.UsableBroker;
import io.millrace.metadata.config.CordonedLogDirs;
import java.util.Optional;
import java.util.Set;

/** Converts an image for {@link LoadDistribution}. The sizes of partitions are unknown, because only their brokers know them. */
final class ReplicaLayout {
    private ReplicaLayout() {}

    /** Whether the broker is active and not cordoned. */
    static boolean acceptsReplicas(ClusterImage image, BrokerRegistration broker) {
        return broker.active() && !CordonedLogDirs.coverAll(image, broker);
    }

    /** @param excluded ids of brokers that get no replicas, in addition to those that do not accept any */
    static LoadDistribution distribution(ClusterImage image, Set<Integer> excluded) {
        LoadDistribution distribution = new LoadDistribution(image.brokers().values().stream()
                .map(broker -> new UsableBroker(
                        broker.id(),
                        Optional.ofNullable(broker.rack()),
                        !excluded.contains(broker.id()) && acceptsReplicas(image, broker)))
                .toList());
        for (TopicImage topic : image.topics().values()) {
            for (int index = 0; index < topic.partitions().size(); index++) {
                distribution.add(placed(topic, index));
            }
        }
        return distribution;
    }

    static PlacedPartition placed(TopicImage topic, int index) {
        return new PlacedPartition(
                topic.name(), index, topic.partitions().get(index).replicas(), 0);
    }

    /** Number of partitions whose reassignment is copying records, and not only waiting for an inactive broker. */
    static long countCopying(ClusterImage image) {
        return image.topics().values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(partition -> partition.isReassigning() && isCopying(image, partition))
                .count();
    }

    private static boolean isCopying(ClusterImage image, PartitionImage partition) {
        return partition.hasLeader()
                && partition.targetReplicas().stream()
                        .anyMatch(id -> !partition.inSync().contains(id) && isActive(image, id));
    }

    private static boolean isActive(ClusterImage image, int brokerId) {
        BrokerRegistration broker = image.brokers().get(brokerId);
        return broker != null && broker.active();
    }
}
