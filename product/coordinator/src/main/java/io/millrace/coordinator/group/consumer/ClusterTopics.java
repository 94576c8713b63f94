package io.millrace.coordinator.group.consumer;

import io.millrace.coordinator.group.assign.TopicLayout;
import io.millrace.coordinator.group.record.AssignedPartition;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/** The topics of the cluster as consumer groups need them: names, IDs, partitions and racks. An immutable snapshot. */
public final class ClusterTopics {
    private final ClusterImage image;
    private final boolean hasRacks;

    ClusterTopics(ClusterImage image) {
        this.image = image;
        this.hasRacks = image.brokers().values().stream().anyMatch(broker -> broker.rack() != null);
    }

    @Nullable
    Uuid id(String name) {
        TopicImage topic = image.topics().get(name);
        return topic == null ? null : topic.id();
    }

    public @Nullable String name(Uuid id) {
        return image.topicNames().get(id);
    }

    Optional<TopicLayout> layout(Uuid id) {
        return image.topic(id)
                .map(topic -> new TopicLayout(
                        id,
                        topic.partitions().size(),
                        hasRacks ? topic.partitions().stream().map(this::racks).toList() : List.of()));
    }

    private Set<String> racks(PartitionImage partition) {
        Set<String> racks = new TreeSet<>();
        for (int replica : partition.replicas()) {
            BrokerRegistration broker = image.brokers().get(replica);
            if (broker != null && broker.rack() != null) {
                racks.add(broker.rack());
            }
        }
        return racks;
    }

    /** Identifies a partition by the current ID of its topic. Empty if the topic does not exist. */
    public Optional<AssignedPartition> partition(String topic, int index) {
        return Optional.ofNullable(id(topic)).map(topicId -> new AssignedPartition(topicId, index));
    }

    /**
     * A hash over the existing topics of these names. It changes when one of them is created or deleted, gets more
     * partitions, or gets replicas in other racks. 0 if none of them exists.
     *
     * <p>The hash is written to the log, so later versions must compute it in the same way.
     */
    public long hash(Collection<String> names) {
        long sum = 0;
        for (String name : names) {
            TopicImage topic = image.topics().get(name);
            if (topic != null) {
                sum += hash(topic);
            }
        }
        return sum;
    }

    private long hash(TopicImage topic) {
        long hash = mix(topic.id().getMostSignificantBits());
        hash = mix(hash ^ topic.id().getLeastSignificantBits());
        hash = mix(hash ^ topic.partitions().size());
        if (hasRacks) {
            for (PartitionImage partition : topic.partitions()) {
                hash = mix(hash ^ racks(partition).hashCode());
            }
        }
        return hash;
    }

    /** The finaliser of SplitMix64: each bit of the value affects half of the bits of the result. */
    private static long mix(long value) {
        long mixed = value + 0x9e3779b97f4a7c15L;
        mixed = (mixed ^ (mixed >>> 30)) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
        return mixed ^ (mixed >>> 31);
    }
}
