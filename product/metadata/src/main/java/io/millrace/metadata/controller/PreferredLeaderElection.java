package io.millrace.metadata.controller;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FullDisks;
import io.millrace.metadata.MetadataCommand.ElectLeaders;
import io.millrace.metadata.MetadataCommand.TopicPartitions;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.SlowBrokers;
import io.millrace.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Plans the election of preferred leaders, so that a restarted broker leads its share of partitions again. Pure. */
public final class PreferredLeaderElection {
    private PreferredLeaderElection() {}

    /**
     * Returns an election for the partitions whose preferred leader is in sync but does not lead, if there are any. As in Kafka's KRaft controller,
     * there is no tolerated imbalance.
     *
     * @param maxPartitions maximum number of partitions to change
     */
    public static Optional<ElectLeaders> plan(ClusterImage image, int maxPartitions) {
        List<TopicPartitions> topics = new ArrayList<>();
        int remaining = maxPartitions;
        for (TopicImage topic : image.topics().values()) {
            List<Integer> partitions = new ArrayList<>();
            for (int index = 0; index < topic.partitions().size() && partitions.size() < remaining; index++) {
                if (canElectPreferredLeader(image, topic.partitions().get(index))) {
                    partitions.add(index);
                }
            }
            remaining -= partitions.size();
            if (!partitions.isEmpty()) {
                topics.add(new TopicPartitions(topic.name(), List.copyOf(partitions)));
            }
        }
        return topics.isEmpty() ? Optional.empty() : Optional.of(new ElectLeaders(false, topics));
    }

    private static boolean canElectPreferredLeader(ClusterImage image, PartitionImage partition) {
        int preferred = partition.replicas().getFirst();
        @Nullable BrokerRegistration broker = image.brokers().get(preferred);
        return partition.leader() != preferred
                && partition.inSync().contains(preferred)
                && !partition.isDamaged(preferred)
                && !image.moves().isInMaintenance(preferred)
                && !FullDisks.isMarked(image, preferred)
                && !SlowBrokers.isMarked(image, preferred)
                && broker != null
                && broker.active();
    }
}
