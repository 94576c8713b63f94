package io.millrace.metadata;

import io.millrace.metadata.MetadataCommand.ChangeState;
import io.millrace.metadata.state.StateChange;
import io.millrace.metadata.state.StatePart;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The default of min.insync.replicas: 2 for a partition with three or more replicas, otherwise 1. A cluster that was created below feature
 * level 9 gets it with its migration, or with {@link FeatureLevel#TYPED_STATE}. Pure.
 *
 * <p>Two kinds of marks are in the cluster state. One marks a cluster that has this default.
 * The other marks a broker whose file has the value 1: it commits records alone, so elections must not count on a second copy.
 */
public final class MinInSyncDefault {
    /** Stands for this default in place of a value of min.insync.replicas. */
    public static final int BY_REPLICAS = 0;

    private static final int REPLICAS_FOR_TWO = 3;

    private MinInSyncDefault() {}

    public static boolean isUsedBy(ClusterImage image) {
        return image.state().has(StateParts.MIN_IN_SYNC_BY_REPLICAS);
    }

    /** The value for elections if neither the topic nor the cluster sets one. */
    static int forElections(ClusterImage image) {
        return isUsedBy(image) && !image.state().has(StateParts.MIN_IN_SYNC_ONE_IN_FILE) ? BY_REPLICAS : 1;
    }

    public static int forReplicas(int replicas) {
        return replicas >= REPLICAS_FOR_TWO ? 2 : 1;
    }

    /** Replaces {@link #BY_REPLICAS} by the number for a partition. */
    public static int resolve(int minInSync, PartitionImage partition) {
        return resolve(minInSync, partition.replicas(), partition.reassignment());
    }

    /** Replicas that are being added do not count, so that a partition accepts records while they are copied. */
    static int resolve(int minInSync, List<Integer> replicas, PartitionImage.Reassignment reassignment) {
        return minInSync == BY_REPLICAS
                ? forReplicas(replicas.size() - reassignment.adding().size())
                : minInSync;
    }

    /** The highest default among the partitions of a topic. */
    public static int forTopic(TopicImage topic) {
        return topic.partitions().stream()
                .mapToInt(partition -> resolve(BY_REPLICAS, partition))
                .max()
                .orElse(1);
    }

    /** The command that updates the mark of a starting broker, and drops those of removed brokers; empty if all are right. */
    public static Optional<ChangeState> announce(ClusterImage image, int brokerId, boolean hasOneInFile) {
        StatePart<Integer, Boolean> marks = StateParts.MIN_IN_SYNC_ONE_IN_FILE;
        List<StateChange<?, ?>> changes = new ArrayList<>();
        image.state().keys(marks).stream()
                .filter(id -> !image.brokers().containsKey(id) || (id == brokerId && !hasOneInFile))
                .sorted()
                .forEach(id -> changes.add(marks.remove(id)));
        if (hasOneInFile && !image.state().has(marks, brokerId)) {
            changes.add(marks.set(brokerId, true));
        }
        return changes.isEmpty() ? Optional.empty() : Optional.of(new ChangeState(changes));
    }
}
