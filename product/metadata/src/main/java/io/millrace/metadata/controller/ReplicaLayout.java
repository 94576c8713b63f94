package io.millrace.metadata.controller;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.balance.LoadDistribution;
import io.millrace.metadata.balance.PlacedPartition;
import io.millrace.metadata.balance.UsableBroker;
import io.millrace.metadata.config.CordonedLogDirs;
import io.millrace.metadata.load.ClusterLoad;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Converts an image for {@link LoadDistribution}. */
final class ReplicaLayout {
    /** All partitions are empty, and all brokers have space. */
    static final ClusterLoad UNKNOWN_LOAD = new ClusterLoad(List.of());

    private ReplicaLayout() {}

    /** Whether the broker is active, not cordoned, not in maintenance, and has no failed disk. */
    static boolean acceptsReplicas(ClusterImage image, BrokerRegistration broker) {
        return broker.active()
                && !CordonedLogDirs.coverAll(image, broker)
                && image.moves().acceptsMoves(broker.id());
    }

    /** @param excluded ids of brokers that get no replicas, in addition to those that do not accept any */
    static LoadDistribution distribution(ClusterImage image, Set<Integer> excluded, ClusterLoad load) {
        LoadDistribution distribution = new LoadDistribution(image.brokers().values().stream()
                .map(broker -> new UsableBroker(
                        broker.id(),
                        Optional.ofNullable(broker.rack()),
                        !excluded.contains(broker.id()) && acceptsReplicas(image, broker)))
                .toList());
        for (TopicImage topic : image.topics().values()) {
            for (int index = 0; index < topic.partitions().size(); index++) {
                distribution.add(placed(topic, index, load));
            }
        }
        return distribution;
    }

    static PlacedPartition placed(TopicImage topic, int index, ClusterLoad load) {
        return new PlacedPartition(
                topic.name(), index, topic.partitions().get(index).replicas(), load.bytes(topic.id(), index));
    }

    /** Number of partitions whose reassignment is copying records, and not only waiting for an inactive broker or a failed disk. */
    static long countCopying(ClusterImage image) {
        return image.topics().values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(partition -> partition.isReassigning() && isCopying(image, partition))
                .count();
    }

    static boolean isCopying(ClusterImage image, PartitionImage partition) {
        return partition.hasLeader()
                && partition.targetReplicas().stream()
                        .anyMatch(id -> !partition.inSync().contains(id)
                                && image.isActiveBroker(id)
                                && image.hasOnlineDir(id, partition));
    }
}
