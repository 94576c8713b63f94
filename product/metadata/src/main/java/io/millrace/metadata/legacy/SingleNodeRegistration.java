package io.millrace.metadata.legacy;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import org.pcollections.PVector;

/**
 * Applies registrations at feature level 1, the level of a single broker. This behaviour must never change, so that existing metadata logs
 * give the same image.
 */
public final class SingleNodeRegistration {
    private SingleNodeRegistration() {}

    /** Returns the topics in which the registration changes a leader or its epoch. */
    public static List<TopicImage> changedTopics(ClusterImage image, BrokerRegistration broker) {
        List<TopicImage> changed = new ArrayList<>();
        for (TopicImage topic : image.topics().values()) {
            PVector<PartitionImage> partitions = afterRegistration(topic.partitions(), broker, image);
            if (!partitions.equals(topic.partitions())) {
                changed.add(new TopicImage(topic.name(), topic.id(), partitions));
            }
        }
        return changed;
    }

    private static PVector<PartitionImage> afterRegistration(
            PVector<PartitionImage> partitions, BrokerRegistration broker, ClusterImage image) {
        PVector<PartitionImage> changed = partitions;
        for (int index = 0; index < partitions.size(); index++) {
            PartitionImage partition = partitions.get(index);
            if (isAffected(broker, partition)) {
                changed = changed.with(index, withLeader(partition, electLeader(partition, broker, image)));
            }
        }
        return changed;
    }

    /** Whether the broker leads the partition, or can lead it while nobody does. */
    private static boolean isAffected(BrokerRegistration broker, PartitionImage partition) {
        if (partition.leader() == broker.id()) {
            return true;
        }
        return partition.leader() == PartitionImage.NO_LEADER
                && !broker.fenced()
                && partition.inSync().contains(broker.id());
    }

    private static int electLeader(PartitionImage partition, BrokerRegistration broker, ClusterImage image) {
        if (!broker.fenced() && partition.inSync().contains(broker.id())) {
            return broker.id();
        }
        return partition.replicas().stream()
                .filter(id -> id != broker.id() && partition.inSync().contains(id) && isUnfenced(image, id))
                .findFirst()
                .orElse(PartitionImage.NO_LEADER);
    }

    private static boolean isUnfenced(ClusterImage image, int brokerId) {
        BrokerRegistration broker = image.brokers().get(brokerId);
        return broker != null && !broker.fenced();
    }

    private static PartitionImage withLeader(PartitionImage partition, int leader) {
        return new PartitionImage(
                partition.replicas(),
                partition.inSync(),
                leader,
                partition.leaderEpoch() + 1,
                partition.partitionEpoch() + 1);
    }
}
