package io.millrace.metadata.command;

import static io.millrace.metadata.PartitionChangeBuilder.without;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.CommandResult.PartitionResult;
import io.millrace.metadata.CommandResult.PartitionResults;
import io.millrace.metadata.ElectionSettings;
import io.millrace.metadata.MetadataCommand.MoveReplicas;
import io.millrace.metadata.MetadataCommand.PartitionMove;
import io.millrace.metadata.MetadataCommand.RecordOutages;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.PartitionChangeBuilder;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.PartitionImage.Reassignment;
import io.millrace.metadata.RefusedCommandException;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.legacy.LegacyRule;
import io.millrace.metadata.move.MoveImage.AutomaticMove;
import io.millrace.metadata.move.MoveImage.MoveBatch;
import io.millrace.metadata.move.MoveKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;

/**
 * Applies the moves that the controller has decided itself. A move is a reassignment with a mark. The mark ends with the reassignment,
 * or when a user reassigns the partition.
 *
 * <p>A replica that may have all committed records is only removed when all target replicas are in sync. That also holds for a
 * cancellation, which is a move back. So no sequence of moves removes the last complete copy. A repair that is repeated with the same target
 * completes as soon as its new replicas are in sync.
 */
final class AutomaticMoveCommands {
    private AutomaticMoveCommands() {}

    static Applied move(ClusterImage image, MoveReplicas command) {
        return move(ImageBuilder.of(image), command);
    }

    /** Adds the moves to other changes of one command. */
    static Applied move(ImageBuilder next, MoveReplicas command) {
        ClusterImage image = next.image();
        List<PartitionResult> results = new ArrayList<>();
        int changed = 0;
        for (PartitionMove move : command.moves()) {
            String name = image.topicNames().getOrDefault(move.topicId(), "");
            try {
                PartitionImage after = move(next, command.kind(), move);
                changed += after.partitionEpoch() == move.partitionEpoch() ? 0 : 1;
                results.add(new PartitionResult(name, move.topicId(), move.partition(), Errors.NONE, null, after));
            } catch (RefusedCommandException e) {
                results.add(new PartitionResult(name, move.topicId(), move.partition(), e.error(), e.reason(), null));
            }
        }
        if (changed > 0) {
            MoveBatch batch = new MoveBatch(image.version(), command.kind(), command.reason(), changed);
            next.moves(all -> all.withLatestBatch(batch));
        }
        return next.doneIfChanged(new PartitionResults(results));
    }

    private static PartitionImage move(ImageBuilder next, MoveKind kind, PartitionMove move) {
        ClusterImage image = next.image();
        TopicImage topic = TopicCommands.requirePartition(image, move.topicId(), move.partition());
        PartitionImage before = topic.partitions().get(move.partition());
        Optional<AutomaticMove> running = image.moves().move(topic.id(), move.partition());
        if (before.isReassigning() && running.isEmpty()) {
            throw new RefusedCommandException(Errors.REASSIGNMENT_IN_PROGRESS, "A user is reassigning the partition");
        }
        requireValid(image, before, kind, move);
        List<Integer> original = running.map(AutomaticMove::original).orElse(before.replicas());
        PartitionChangeBuilder change =
                new PartitionChangeBuilder(before, ElectionSettings.of(image, topic.name()), image.brokers());
        if (kind.replacesLostReplicas()
                && move.replicas().equals(before.targetReplicas())
                && before.hasReplacementsInSync()) {
            change.reassign(move.replicas(), Reassignment.NONE);
        } else {
            reassign(image, change, before, original, move.replicas());
        }
        if (kind.isPlanned() && Set.copyOf(move.replicas()).equals(Set.copyOf(before.replicas()))) {
            change.electPreferred();
        }
        PartitionImage after = change.build();
        next.partition(topic.name(), move.partition(), after);
        if (after.isReassigning()) {
            next.moves(all -> all.withMove(topic.id(), move.partition(), new AutomaticMove(kind, original)));
        }
        return after;
    }

    private static void requireValid(ClusterImage image, PartitionImage partition, MoveKind kind, PartitionMove move) {
        if (partition.partitionEpoch() != move.partitionEpoch()) {
            throw new RefusedCommandException(
                    Errors.INVALID_UPDATE_VERSION,
                    "The move was planned at partition epoch " + move.partitionEpoch() + ", not "
                            + partition.partitionEpoch());
        }
        List<Integer> target = move.replicas();
        boolean areNewBrokersUsable = without(target, partition.replicas()).stream()
                .allMatch(id -> BrokerCommands.isActive(image, id)
                        && (kind == MoveKind.REQUESTED || image.moves().acceptsMoves(id)));
        if (target.isEmpty() || Set.copyOf(target).size() < target.size() || !areNewBrokersUsable) {
            throw new RefusedCommandException(
                    Errors.INVALID_REPLICA_ASSIGNMENT,
                    "Cannot move the replicas " + partition.replicas() + " to " + target
                            + ": each broker must occur once, and a new one must be active, not in maintenance and without a failed disk");
        }
    }

    /** Unfinished copies that are no longer a target are dropped at once. */
    private static void reassign(
            ClusterImage image,
            PartitionChangeBuilder change,
            PartitionImage before,
            List<Integer> original,
            List<Integer> target) {
        List<Integer> removing = without(before.replicas(), target).stream()
                .filter(id -> original.contains(id) || before.mayBeCompleteOn(id))
                .sorted()
                .toList();
        List<Integer> merged = Stream.concat(target.stream(), removing.stream()).toList();
        List<Integer> adding =
                without(LegacyRule.FORGETS_ORIGINAL_REPLICAS.appliesTo(image) ? target : merged, original).stream()
                        .sorted()
                        .toList();
        change.reassign(merged, new Reassignment(adding, removing));
    }

    static Applied recordOutages(ClusterImage image, RecordOutages command) {
        return ImageBuilder.of(image)
                .moves(all -> all.withOutages(command.outages()))
                .doneIfChanged(new CommandResult.Done());
    }
}
