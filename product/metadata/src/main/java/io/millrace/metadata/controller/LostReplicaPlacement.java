package io.millrace.metadata.controller;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand.AlterReassignments;
import io.millrace.metadata.MetadataCommand.ReplicaTarget;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.balance.LoadDistribution;
import io.millrace.metadata.balance.PlacedPartition;
import io.millrace.metadata.load.ClusterLoad;
import io.millrace.metadata.load.DiskSpace;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;

/** Plans the replacement of replicas that are lost for good, as decided by {@link MoveScheduler}. Pure. */
public final class LostReplicaPlacement {
    private final ClusterImage image;
    private final ClusterLoad load;
    private final LoadDistribution distribution;
    private final DiskSpace space;

    LostReplicaPlacement(ClusterImage image, ClusterLoad load) {
        this(image, load, Set.of());
    }

    /** @param excluded ids of brokers that get no replicas */
    private LostReplicaPlacement(ClusterImage image, ClusterLoad load, Set<Integer> excluded) {
        this.image = image;
        this.load = load;
        distribution = ReplicaLayout.distribution(image, excluded, load);
        space = load.space(image);
    }

    /**
     * Returns a reassignment that replaces lost replicas, if there are any. In a partition with a reassignment in progress, only lost targets are
     * replaced. Partitions without a leader are skipped, because there is no replica to copy from.
     *
     * @param lost ids of lost brokers
     * @param maxPartitions maximum number of partitions to change
     */
    public static Optional<AlterReassignments> plan(ClusterImage image, Set<Integer> lost, int maxPartitions) {
        Set<String> topics = new TreeSet<>();
        lost.forEach(id -> topics.addAll(image.replicas().topicsOn(id)));
        if (topics.isEmpty()) {
            return Optional.empty();
        }
        LostReplicaPlacement placement = new LostReplicaPlacement(image, ReplicaLayout.UNKNOWN_LOAD, lost);
        List<ReplicaTarget> targets = new ArrayList<>();
        for (String name : topics) {
            TopicImage topic = image.topic(name).orElseThrow();
            for (int index = 0; index < topic.partitions().size() && targets.size() < maxPartitions; index++) {
                placement.target(topic, index, lost).ifPresent(targets::add);
            }
        }
        return targets.isEmpty() ? Optional.empty() : Optional.of(new AlterReassignments(targets, false));
    }

    private Optional<ReplicaTarget> target(TopicImage topic, int index, Set<Integer> lost) {
        PartitionImage partition = topic.partitions().get(index);
        List<Integer> replicas = partition.hasLeader() ? replace(topic, index, lost) : partition.targetReplicas();
        return replicas.equals(partition.targetReplicas())
                ? Optional.empty()
                : Optional.of(new ReplicaTarget(topic.name(), index, replicas));
    }

    /** Returns the target replicas of a partition, with a replacement in the place of each lost one for which a broker has the space. */
    List<Integer> replace(TopicImage topic, int index, Set<Integer> lost) {
        PartitionImage partition = topic.partitions().get(index);
        PlacedPartition placed = ReplicaLayout.placed(topic, index, load);
        List<Integer> replicas = new ArrayList<>(partition.targetReplicas());
        Set<Integer> remaining = new HashSet<>(replicas);
        remaining.removeAll(lost);
        for (int i = 0; i < replicas.size(); i++) {
            OptionalInt replacement = lost.contains(replicas.get(i))
                    ? distribution.chooseBroker(
                            placed, remaining, id -> canTake(partition, id) && space.fits(id, placed.bytes()))
                    : OptionalInt.empty();
            if (replacement.isPresent()) {
                replicas.set(i, replacement.getAsInt());
                remaining.add(replacement.getAsInt());
                distribution.add(replacement.getAsInt(), placed);
                space.add(replacement.getAsInt(), placed.bytes());
            }
        }
        return List.copyOf(replicas);
    }

    /** Whether another broker could take a replica if it had the space. */
    boolean hasBrokerFor(PartitionImage partition, List<Integer> target) {
        return image.brokers().values().stream()
                .anyMatch(broker -> ReplicaLayout.acceptsReplicas(image, broker)
                        && !target.contains(broker.id())
                        && canTake(partition, broker.id()));
    }

    /** A broker cannot have a second replica beside the one on its failed disk. */
    private boolean canTake(PartitionImage partition, int brokerId) {
        return Unavailable.ofReplica(image, partition, brokerId).isEmpty();
    }
}
