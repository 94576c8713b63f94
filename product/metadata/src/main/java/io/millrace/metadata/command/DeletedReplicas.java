package io.millrace.metadata.command;

import static io.millrace.metadata.PartitionChangeBuilder.without;
import static io.millrace.metadata.PartitionImage.NO_LEADER;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.DeletedTopics;
import io.millrace.metadata.DeletedTopics.Kept;
import io.millrace.metadata.ElectionSettings;
import io.millrace.metadata.MetadataCommand.DataLoss;
import io.millrace.metadata.MetadataCommand.FreeDeletedReplicas;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.PartitionChangeBuilder;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.PartitionImage.Recovery;
import io.millrace.metadata.RefusedCommandException;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.legacy.LegacyRule;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.pcollections.PVector;
import org.pcollections.TreePVector;

/**
 * Tracks which replicas of deleted topics are complete, and elects leaders among them when a topic is restored.
 * Nothing is written to a deleted topic, so a replica stays complete while its broker is down. A topic is discarded
 * when one of its partitions has no complete replica.
 */
final class DeletedReplicas {
    private DeletedReplicas() {}

    static TopicImage withoutLeaders(TopicImage topic, int featureLevel) {
        return withPartitions(topic, live -> {
            PartitionImage partition = withoutReassignment(live, featureLevel);
            Recovery recovery = partition.recovery();
            List<Integer> last = partition.hasLeader() ? List.of(partition.leader()) : recovery.lastLeader();
            return with(
                    partition,
                    partition.inSync(),
                    new Recovery(recovery.eligible(), last, recovery.recovering()),
                    partition.directories());
        });
    }

    /** Cancels a reassignment, unless the partition depends on a replica that it adds. */
    private static PartitionImage withoutReassignment(PartitionImage partition, int featureLevel) {
        List<Integer> adding = partition.reassignment().adding();
        if (!partition.isReassigning() || !partition.hasLeader() || adding.contains(partition.leader())) {
            return partition;
        }
        List<Integer> replicas = without(partition.replicas(), adding);
        // Records may have been acknowledged with the copy of an added replica in the place of an original one.
        boolean needsAddedCopy = !LegacyRule.DELETION_DROPS_MOVES.appliesAt(featureLevel)
                && !partition.inSync().containsAll(replicas)
                && !Collections.disjoint(adding, complete(partition));
        if (needsAddedCopy) {
            return partition;
        }
        Recovery recovery = partition.recovery();
        return new PartitionImage(
                replicas,
                without(partition.inSync(), adding),
                partition.leader(),
                partition.leaderEpoch(),
                partition.partitionEpoch(),
                new Recovery(without(recovery.eligible(), adding), List.of(), recovery.recovering()),
                PartitionImage.Reassignment.NONE,
                replicas.stream().map(partition::directory).toList());
    }

    static int lastLeaderEpoch(TopicImage topic) {
        return topic.partitions().stream()
                .mapToInt(PartitionImage::leaderEpoch)
                .max()
                .orElse(0);
    }

    static boolean isRestorable(Kept kept) {
        return kept.topic().partitions().stream()
                .noneMatch(partition -> complete(partition).isEmpty());
    }

    /** The brokers with all committed records. The last leader counts if all have lost what only was in memory. */
    private static List<Integer> complete(PartitionImage partition) {
        List<Integer> complete = new ArrayList<>(partition.inSync());
        complete.addAll(partition.recovery().eligible());
        return complete.isEmpty() ? partition.recovery().lastLeader() : complete;
    }

    static Applied free(ClusterImage image, FreeDeletedReplicas command) {
        DeletedTopicCommands.require(image, command.topicId());
        ImageBuilder next = ImageBuilder.of(image);
        assign(next, command.brokerId(), command.topicId(), command.partitions(), PartitionImage.LOST);
        return next.doneIfChanged(new CommandResult.Done());
    }

    /** Records the log directory of a broker's replicas of a deleted topic, or {@link PartitionImage#LOST}. */
    static void assign(ImageBuilder next, int brokerId, Uuid topicId, List<Integer> indexes, Uuid directory) {
        Kept kept = DeletedTopicCommands.require(next.image(), topicId);
        PVector<PartitionImage> partitions = kept.topic().partitions();
        for (int index : indexes) {
            if (index >= 0 && kept.hasReplica(index, brokerId)) {
                partitions = partitions.with(index, inDirectory(partitions.get(index), brokerId, directory));
            }
        }
        update(next, kept, new TopicImage(kept.name(), topicId, partitions));
    }

    /** Applies the records that a broker has lost since its previous run, and the log directories that it has now. */
    static void registered(ImageBuilder next, BrokerRegistration broker, DataLoss loss) {
        ClusterImage image = next.image();
        int id = broker.id();
        for (Kept kept : image.deleted().kept().values()) {
            boolean lostLast =
                    BrokerCommands.hasLostLastRecords(ElectionSettings.durability(image, kept.configs()), loss);
            update(next, kept, withPartitions(kept.topic(), partition -> {
                if (!partition.replicas().contains(id)) {
                    return partition;
                }
                if (loss == DataLoss.ALL) {
                    return inDirectory(partition, id, PartitionImage.LOST);
                }
                PartitionImage placed = BrokerCommands.isDirectoryRemoved(image, broker, partition)
                        ? inDirectory(partition, id, PartitionImage.UNASSIGNED)
                        : partition;
                return lostLast ? incomplete(placed, id, placed.recovery().lastLeader()) : placed;
            }));
        }
    }

    private static void update(ImageBuilder next, Kept before, TopicImage topic) {
        if (!topic.equals(before.topic())) {
            Kept after = before.withPartitionsOf(topic);
            DeletedTopics deleted = next.image().deleted();
            next.deleted(isRestorable(after) ? deleted.with(after) : deleted.without(topic.id()));
        }
    }

    private static PartitionImage inDirectory(PartitionImage partition, int brokerId, Uuid directory) {
        List<Uuid> directories = partition.replicas().stream()
                .map(id -> id == brokerId ? directory : partition.directory(id))
                .toList();
        PartitionImage placed = with(partition, partition.inSync(), partition.recovery(), directories);
        return directory.equals(PartitionImage.LOST)
                ? incomplete(placed, brokerId, without(placed.recovery().lastLeader(), List.of(brokerId)))
                : placed;
    }

    private static PartitionImage incomplete(PartitionImage partition, int brokerId, List<Integer> lastLeader) {
        List<Integer> broker = List.of(brokerId);
        Recovery before = partition.recovery();
        Recovery recovery = new Recovery(without(before.eligible(), broker), lastLeader, before.recovering());
        return with(partition, without(partition.inSync(), broker), recovery, partition.directories());
    }

    private static PartitionImage with(
            PartitionImage partition, List<Integer> inSync, Recovery recovery, List<Uuid> directories) {
        return new PartitionImage(
                partition.replicas(),
                inSync,
                NO_LEADER,
                partition.leaderEpoch(),
                partition.partitionEpoch(),
                recovery,
                partition.reassignment(),
                directories);
    }

    private static TopicImage withPartitions(TopicImage topic, UnaryOperator<PartitionImage> change) {
        return new TopicImage(
                topic.name(),
                topic.id(),
                TreePVector.from(topic.partitions().stream().map(change).toList()));
    }

    /**
     * Elects the leaders of a restored topic. A partition whose complete replicas are all down has none until one of
     * them returns.
     *
     * @param image has the topic's configuration under its new name
     */
    static PVector<PartitionImage> restored(ClusterImage image, Kept kept, String name) {
        ElectionSettings settings = ElectionSettings.of(image, name);
        int lastEpoch = lastLeaderEpoch(kept.topic());
        List<PartitionImage> restored = new ArrayList<>();
        for (PartitionImage partition : kept.topic().partitions()) {
            PartitionChangeBuilder change =
                    new PartitionChangeBuilder(withLastLeader(partition, lastEpoch), settings, image.brokers());
            partition.inSync().stream()
                    .filter(id -> !BrokerCommands.isActive(image, id) || !image.hasOnlineDir(id, partition))
                    .forEach(change::removeFromInSync);
            PartitionImage after = change.leaderRestarted().build();
            List<Integer> complete = complete(partition);
            if (after.hasLeader()
                    ? !complete.contains(after.leader())
                    : complete.stream().noneMatch(image.brokers()::containsKey)) {
                throw new RefusedCommandException(
                        Errors.ELIGIBLE_LEADERS_NOT_AVAILABLE,
                        "Only the brokers " + complete + " have all records of partition " + restored.size()
                                + " of the deleted topic '" + kept.name() + "'. Start one of them, and try again");
            }
            restored.add(after);
        }
        return TreePVector.from(restored);
    }

    /** The last leader leads again if it can, because only it may have the last records of producers with acks=1. */
    private static PartitionImage withLastLeader(PartitionImage partition, int leaderEpoch) {
        int leader = partition.recovery().lastLeader().stream()
                .filter(partition.inSync()::contains)
                .findFirst()
                .orElse(NO_LEADER);
        return new PartitionImage(
                partition.replicas(),
                partition.inSync(),
                leader,
                leaderEpoch,
                partition.partitionEpoch(),
                partition.recovery(),
                partition.reassignment(),
                partition.directories());
    }
}
