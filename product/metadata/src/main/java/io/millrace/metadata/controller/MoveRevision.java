package io.millrace.metadata.controller;

import static io.millrace.metadata.PartitionChangeBuilder.without;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand.MoveReplicas;
import io.millrace.metadata.MetadataCommand.PartitionMove;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.move.MoveImage.AutomaticMove;
import io.millrace.metadata.move.MoveKind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/**
 * Revises automatic moves in progress. It stops a copy whose target has failed, and a repair whose broker or disk has returned. It completes
 * a repair whose copies are in sync, but which would wait for another unavailable replica. Pure, single use.
 */
final class MoveRevision {
    private final ClusterImage image;
    private final boolean isRepairEnabled;
    private final Set<Unavailable> failed;
    private final Map<Purpose, List<PartitionMove>> moves = new LinkedHashMap<>();

    private record Purpose(MoveKind kind, String reason) {}

    private MoveRevision(ClusterImage image, boolean isRepairEnabled, Set<Unavailable> failed) {
        this.image = image;
        this.isRepairEnabled = isRepairEnabled;
        this.failed = failed;
    }

    /**
     * @param isRepairEnabled if false, only the moves of the balancer and of requests are revised
     * @param failed outages that have lasted too long to wait for the target of a copy
     */
    static List<MoveReplicas> plan(ClusterImage image, boolean isRepairEnabled, Set<Unavailable> failed) {
        MoveRevision revision = new MoveRevision(image, isRepairEnabled, failed);
        new TreeMap<>(image.moves().inProgress())
                .forEach((topicId, ofTopic) ->
                        new TreeMap<>(ofTopic).forEach((index, move) -> revision.revise(topicId, index, move)));
        return revision.moves.entrySet().stream()
                .map(batch ->
                        new MoveReplicas(batch.getKey().kind, batch.getKey().reason, List.copyOf(batch.getValue())))
                .toList();
    }

    private void revise(Uuid topicId, int index, AutomaticMove move) {
        PartitionImage partition =
                image.topic(topicId).orElseThrow().partitions().get(index);
        if (!partition.hasLeader() || (!isRepairEnabled && !move.kind().isPlanned())) {
            return;
        }
        List<Integer> target = new ArrayList<>(partition.targetReplicas());
        stopOneCopy(partition, move, target)
                .or(() -> move.kind().replacesLostReplicas() && partition.hasReplacementsInSync()
                        ? Optional.of("removing lost replicas, because their replacements are in sync")
                        : Optional.empty())
                .ifPresent(reason -> moves.computeIfAbsent(new Purpose(move.kind(), reason), _ -> new ArrayList<>())
                        .add(new PartitionMove(
                                topicId,
                                index,
                                partition.partitionEpoch(),
                                Set.copyOf(target).equals(Set.copyOf(move.original())) ? move.original() : target)));
    }

    /** Changes the target if one of its unfinished copies is to be stopped, and returns the reason. */
    private Optional<String> stopOneCopy(PartitionImage partition, AutomaticMove move, List<Integer> target) {
        List<Integer> unfinished = without(partition.reassignment().newTargets(), partition.inSync());
        List<Integer> replaced = without(move.original(), target);
        for (int copy : unfinished) {
            Optional<Unavailable> failure = Unavailable.ofReplica(image, partition, copy).stream()
                    .filter(outage -> failed.contains(outage) || image.moves().isInMaintenance(copy))
                    .findFirst();
            if (failure.isPresent()) {
                int position = target.indexOf(copy);
                if (replaced.isEmpty()) {
                    target.remove(Integer.valueOf(copy));
                } else {
                    target.set(position, atPosition(move.original(), position, replaced));
                }
                return Optional.of("stopping copies, because " + failure.get().describe());
            }
        }
        for (int old : move.kind() == MoveKind.REPAIR && !unfinished.isEmpty() ? replaced : List.<Integer>of()) {
            if (Unavailable.ofReplica(image, partition, old).isEmpty()) {
                target.set(target.indexOf(atPosition(target, move.original().indexOf(old), unfinished)), old);
                return Optional.of("stopping copies, because the replicas of broker " + old + " are available again");
            }
        }
        return Optional.empty();
    }

    /** A replacement has the position of the replica that it replaces. Returns the choice at that position, or else the first. */
    private static int atPosition(List<Integer> replicas, int position, List<Integer> choices) {
        return position < replicas.size() && choices.contains(replicas.get(position))
                ? replicas.get(position)
                : choices.getFirst();
    }
}
