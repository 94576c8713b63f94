package io.millrace.metadata.command;

import static io.millrace.metadata.PartitionChangeBuilder.without;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult.PartitionResult;
import io.millrace.metadata.CommandResult.PartitionResults;
import io.millrace.metadata.ElectionSettings;
import io.millrace.metadata.MetadataCommand.AlterReassignments;
import io.millrace.metadata.MetadataCommand.ReplicaTarget;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.PartitionChangeBuilder;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.PartitionImage.Reassignment;
import io.millrace.metadata.RefusedCommandException;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.config.PinnedReplicas;
import io.millrace.metadata.legacy.LegacyRule;
import io.millrace.metadata.state.PinnedPartitions;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * Starts and cancels reassignments (KIP-455), with the checks and error codes of Kafka's controller. During a reassignment the partition has
 * the new and the old replicas. {@link PartitionChangeBuilder} removes the old ones as soon as all new ones are in sync.
 */
final class ReassignmentCommands {
    private ReassignmentCommands() {}

    static Applied alter(ClusterImage image, AlterReassignments command) {
        ImageBuilder next = ImageBuilder.of(image);
        List<PartitionResult> results = new ArrayList<>();
        Map<String, BitSet> assigned = new TreeMap<>();
        for (ReplicaTarget target : command.targets()) {
            results.add(alter(next, target, command.allowReplicationFactorChange()));
            if (command.pins() && target.replicas() != null && results.getLast().error() == Errors.NONE) {
                assigned.computeIfAbsent(target.topic(), _ -> new BitSet()).set(target.partition());
            }
        }
        assigned.forEach((topic, partitions) -> pin(next, topic, partitions));
        return next.doneIfChanged(new PartitionResults(results));
    }

    /** Adds partitions to the pinned ones of a topic. */
    static void pin(ImageBuilder next, String topic, BitSet partitions) {
        ClusterImage image = next.image();
        BitSet pinned = PinnedReplicas.of(image, topic);
        int before = pinned.cardinality();
        pinned.or(partitions);
        if (pinned.cardinality() > before) {
            next.state(StateParts.PINNED_PARTITIONS.set(topic, PinnedPartitions.of(pinned)));
        }
    }

    /** An invalid target does not affect the others. */
    private static PartitionResult alter(ImageBuilder next, ReplicaTarget target, boolean allowFactorChange) {
        try {
            return alterOrThrow(next, target, allowFactorChange);
        } catch (RefusedCommandException e) {
            return new PartitionResult(target.topic(), Uuid.ZERO_UUID, target.partition(), e.error(), e.reason(), null);
        }
    }

    private static PartitionResult alterOrThrow(ImageBuilder next, ReplicaTarget target, boolean allowFactorChange) {
        ClusterImage image = next.image();
        TopicImage topic = image.topic(target.topic())
                .orElseThrow(() -> unknown("Unable to find a topic named " + target.topic() + "."));
        if (target.partition() < 0 || target.partition() >= topic.partitions().size()) {
            throw unknown("Unable to find partition " + target.topic() + ":" + target.partition() + ".");
        }
        PartitionImage before = topic.partitions().get(target.partition());
        ElectionSettings settings = ElectionSettings.of(image, topic.name());
        PartitionChangeBuilder change = new PartitionChangeBuilder(before, settings, image.brokers());
        if (target.replicas() == null) {
            cancel(before, change, settings, target);
        } else {
            requireValid(image, before, target.replicas(), allowFactorChange);
            start(image, before, change, target.replicas());
        }
        PartitionImage after = change.build();
        next.partition(topic.name(), target.partition(), after);
        next.moves(all -> all.withoutMove(topic.id(), target.partition()));
        if (after.targetReplicas().size() < before.targetReplicas().size()) {
            // The controller would otherwise add the removed replicas again.
            next.state(ExplicitReplicationFactor.mark(topic.name()));
        }
        return new PartitionResult(topic.name(), topic.id(), target.partition(), Errors.NONE, null, after);
    }

    private static void requireValid(
            ClusterImage image, PartitionImage before, List<Integer> target, boolean allowFactorChange) {
        ReplicaAssignments.requireValid(image, target);
        int factor = before.targetReplicas().size();
        if (!allowFactorChange && target.size() != factor) {
            throw new RefusedCommandException(
                    Errors.INVALID_REPLICATION_FACTOR,
                    "The replication factor would change from " + factor + " to " + target.size()
                            + ", which the request does not allow");
        }
    }

    private static void start(
            ClusterImage image, PartitionImage before, PartitionChangeBuilder change, List<Integer> target) {
        List<Integer> removing =
                without(before.replicas(), target).stream().sorted().toList();
        List<Integer> merged = Stream.concat(target.stream(), removing.stream()).toList();
        // The copies of a replaced reassignment remain copies. As ordinary replicas they would survive a cancellation.
        List<Integer> original = LegacyRule.FORGETS_ORIGINAL_REPLICAS.appliesTo(image)
                ? before.replicas()
                : without(before.replicas(), before.reassignment().adding());
        List<Integer> adding = without(merged, original).stream().sorted().toList();
        change.reassign(merged, new Reassignment(adding, removing));
    }

    /** Removes the replicas that were being added. */
    private static void cancel(
            PartitionImage before, PartitionChangeBuilder change, ElectionSettings settings, ReplicaTarget target) {
        if (!before.isReassigning()) {
            throw new RefusedCommandException(
                    Errors.NO_REASSIGNMENT_IN_PROGRESS, Errors.NO_REASSIGNMENT_IN_PROGRESS.message());
        }
        List<Integer> adding = before.reassignment().adding();
        if (adding.containsAll(completeReplicas(before)) && !settings.uncleanElections()) {
            throw new RefusedCommandException(
                    Errors.INVALID_REPLICA_ASSIGNMENT,
                    "Unable to revert partition assignment for " + target.topic() + ":" + target.partition()
                            + " because it would require an unclean leader election.");
        }
        change.inSync(without(before.inSync(), adding)).reassign(without(before.replicas(), adding), Reassignment.NONE);
    }

    /** The replicas that are known to have all committed records, or else the last leader. */
    private static List<Integer> completeReplicas(PartitionImage partition) {
        List<Integer> complete = Stream.concat(partition.inSync().stream(), partition.recovery().eligible().stream())
                .toList();
        return complete.isEmpty() ? partition.recovery().lastLeader() : complete;
    }

    private static RefusedCommandException unknown(String message) {
        return new RefusedCommandException(Errors.UNKNOWN_TOPIC_OR_PARTITION, message);
    }
}
