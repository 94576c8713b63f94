package io.millrace.metadata.command;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerState;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ClusterMember;
import io.millrace.metadata.ElectionSettings;
import io.millrace.metadata.PartitionChangeBuilder;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * Computes the cluster image with which one broker continues after the majority of the metadata quorum was lost. Pure.
 *
 * <p>The lost brokers may have applied commands that this broker does not know, and clients may have seen the result. So the version and the
 * epochs of partitions skip far ahead: nobody takes new metadata for old.
 */
public final class QuorumRecoveryImage {
    private static final long SKIPPED_VERSIONS = 1_000_000;
    private static final int SKIPPED_EPOCHS = 1_000;

    private QuorumRecoveryImage() {}

    /**
     * @param brokerId the remaining broker; must be registered
     * @param directory new id of its data directory, because it becomes the first member of a new quorum
     */
    public static ClusterImage of(ClusterImage image, int brokerId, Uuid directory) {
        @Nullable BrokerRegistration broker = image.brokers().get(brokerId);
        @Nullable ClusterMember member = image.members().get(brokerId);
        if (broker == null || member == null) {
            throw new IllegalArgumentException("Broker " + brokerId + " is not registered in this cluster");
        }
        Set<Integer> lostBrokers = new HashSet<>(image.brokers().keySet());
        lostBrokers.addAll(image.members().keySet());
        lostBrokers.remove(brokerId);
        ImageBuilder next = ImageBuilder.of(image);
        lostBrokers.forEach(next::withoutBroker);
        next.broker(broker.withState(BrokerState.UNFENCED));
        next.member(new ClusterMember(brokerId, directory, member.address(), member.rack(), true));
        ClusterImage recovered = next.image();
        for (TopicImage topic : image.topics().values()) {
            for (int index = 0; index < topic.partitions().size(); index++) {
                PartitionImage partition = topic.partitions().get(index);
                next.partition(topic.name(), index, recover(partition, topic.name(), lostBrokers, recovered));
            }
        }
        return next.image().withVersion(image.version() + SKIPPED_VERSIONS);
    }

    private static PartitionImage recover(
            PartitionImage partition, String topic, Set<Integer> lostBrokers, ClusterImage recovered) {
        PartitionChangeBuilder change =
                new PartitionChangeBuilder(partition, ElectionSettings.of(recovered, topic), recovered.brokers());
        lostBrokers.forEach(change::removeFromInSync);
        PartitionImage after = change.directories(List.of()).build();
        return new PartitionImage(
                after.replicas(),
                after.inSync(),
                after.leader(),
                after.leaderEpoch() + SKIPPED_EPOCHS,
                after.partitionEpoch() + SKIPPED_EPOCHS,
                after.recovery(),
                after.reassignment(),
                after.directories());
    }
}
