package io.millrace.metadata.controller;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand.AlterReassignments;
import io.millrace.metadata.MetadataCommand.ReplicaTarget;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.balance.LoadDistribution;
import io.millrace.metadata.balance.PlacedPartition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;

/** Plans the replacement of replicas on brokers that are lost for good, as decided by {@link ReplicaRepair}. Pure. */
public final class LostReplicaPlacement {
    private final Set<Integer> lost;
    private final LoadDistribution distribution;

    private LostReplicaPlacement(ClusterImage image, Set<Integer> lost) {
        this.lost = lost;
        distribution = ReplicaLayout.distribution(image, lost);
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
        LostReplicaPlacement placement = new LostReplicaPlacement(image, lost);
        List<ReplicaTarget> targets = new ArrayList<>();
        for (String name : topics) {
            TopicImage topic = image.topic(name).orElseThrow();
            for (int index = 0; index < topic.partitions().size() && targets.size() < maxPartitions; index++) {
                placement.target(topic, index).ifPresent(targets::add);
            }
        }
        return targets.isEmpty() ? Optional.empty() : Optional.of(new AlterReassignments(targets, false));
    }

    private Optional<ReplicaTarget> target(TopicImage topic, int index) {
        PartitionImage partition = topic.partitions().get(index);
        PlacedPartition placed = ReplicaLayout.placed(topic, index);
        List<Integer> replicas = new ArrayList<>(partition.targetReplicas());
        Set<Integer> remaining = new HashSet<>(replicas);
        if (!partition.hasLeader() || !remaining.removeAll(lost)) {
            return Optional.empty();
        }
        boolean changed = false;
        for (int i = 0; i < replicas.size(); i++) {
            OptionalInt replacement =
                    lost.contains(replicas.get(i)) ? distribution.chooseBroker(placed, remaining) : OptionalInt.empty();
            if (replacement.isPresent()) {
                replicas.set(i, replacement.getAsInt());
                remaining.add(replacement.getAsInt());
                distribution.add(replacement.getAsInt(), placed);
                changed = true;
            }
        }
        return changed ? Optional.of(new ReplicaTarget(topic.name(), index, List.copyOf(replicas))) : Optional.empty();
    }
}
