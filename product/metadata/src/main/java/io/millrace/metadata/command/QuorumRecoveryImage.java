package io.millrace.metadata.command;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerState;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ClusterMember;
import io.millrace.metadata.DeletedTopics;
import io.millrace.metadata.ElectionSettings;
import io.millrace.metadata.PartitionChangeBuilder;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePVector;

/**
 * Computes the cluster image with which one broker continues after the majority of the metadata quorum was lost. Pure.
 *
 * <p>The lost brokers may have applied commands that this broker does not know, and clients may have seen the result. So the version, producer ids and the
 * epochs of partitions skip far ahead: nobody takes new metadata for old.
 */
public final class QuorumRecoveryImage {
    private static final long SKIPPED_VERSIONS = 1_000_000;
    private static final int SKIPPED_EPOCHS = 1_000;

    /** A broker allocates this many with one command. */
    private static final long PRODUCER_IDS_PER_VERSION = 1_000;

    private QuorumRecoveryImage() {}

    /**
     * The image with which a stand-alone broker continues after it has lost commands.
     *
     * @param lastVersion the highest version that the broker is known to have had
     */
    public static ClusterImage ofStandalone(ClusterImage image, long lastVersion) {
        long skipped = Math.max(0, lastVersion - image.version()) + SKIPPED_VERSIONS;
        ImageBuilder next =
                ImageBuilder.of(image).nextProducerId(image.nextProducerId() + skipped * PRODUCER_IDS_PER_VERSION);
        int epochs = Math.toIntExact(skipped);
        image.topics().values().forEach(topic -> next.topic(skipEpochs(topic, epochs)));
        DeletedTopics deleted = image.deleted();
        for (DeletedTopics.Kept kept : image.deleted().kept().values()) {
            deleted = deleted.with(kept.withPartitionsOf(skipEpochs(kept.topic(), epochs)));
        }
        return next.deleted(deleted).image().withVersion(image.version() + skipped);
    }

    private static TopicImage skipEpochs(TopicImage topic, int epochs) {
        return new TopicImage(
                topic.name(),
                topic.id(),
                TreePVector.from(topic.partitions().stream()
                        .map(partition -> skipEpochs(partition, epochs))
                        .toList()));
    }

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
        next.nextProducerId(image.nextProducerId() + SKIPPED_VERSIONS * PRODUCER_IDS_PER_VERSION);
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
        return skipEpochs(change.directories(List.of()).build(), SKIPPED_EPOCHS);
    }

    private static PartitionImage skipEpochs(PartitionImage after, int epochs) {
        return new PartitionImage(
                after.replicas(),
                after.inSync(),
                after.leader(),
                after.leaderEpoch() + epochs,
                after.partitionEpoch() + epochs,
                after.recovery(),
                after.reassignment(),
                after.directories());
    }
}
