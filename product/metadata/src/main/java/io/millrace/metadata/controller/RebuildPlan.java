package io.millrace.metadata.controller;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.MetadataCommand.MoveReplicas;
import io.millrace.metadata.MetadataCommand.PartitionMove;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.load.ClusterLoad;
import io.millrace.metadata.move.MoveImage.AutomaticMove;
import io.millrace.metadata.move.MoveKind;
import io.millrace.metadata.move.Outage.State;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;

/**
 * Plans the next batch of moves that rebuild unavailable replicas, and finds out why the others wait. Partitions with the fewest in-sync
 * replicas come first, and do not wait for the copies of partitions with more. Pure, single use.
 */
final class RebuildPlan {
    /** An outage gets the first state that applies to one of its partitions. */
    private static final List<State> PRECEDENCE = List.of(
            State.COPYING,
            State.NO_LOAD_REPORTS,
            State.NO_SPACE,
            State.NO_BROKER,
            State.USER_REASSIGNMENT,
            State.NO_LEADER);

    private static final Comparator<Candidate> MOST_ENDANGERED_FIRST = Comparator.comparingInt(Candidate::inSync)
            .thenComparing(candidate -> !InternalTopics.contains(candidate.topic))
            .thenComparing(candidate -> candidate.topic.name())
            .thenComparingInt(Candidate::index);

    private final ClusterImage image;
    private final Set<Unavailable> due;
    private final List<Candidate> candidates = new ArrayList<>();

    /** The number of in-sync replicas of each partition that a repair is copying. */
    private final List<Integer> copying = new ArrayList<>();

    private final Map<Unavailable, State> states = new HashMap<>();
    private final List<PartitionMove> moves = new ArrayList<>();
    private final SortedSet<Unavailable> causes = new TreeSet<>();

    /** A partition with target replicas that are to be replaced. */
    private record Candidate(TopicImage topic, int index, PartitionImage partition, List<Unavailable> lost) {
        int inSync() {
            return partition.inSync().size();
        }
    }

    /** @param due the outages whose replicas are to be rebuilt */
    RebuildPlan(ClusterImage image, Set<Unavailable> due, Optional<ClusterLoad> load) {
        this.image = image;
        this.due = due;
        for (TopicImage topic :
                due.isEmpty() ? List.<TopicImage>of() : image.topics().values()) {
            int index = 0;
            for (PartitionImage partition : topic.partitions()) {
                examine(topic, index++, partition);
            }
        }
        candidates.sort(MOST_ENDANGERED_FIRST);
        if (candidates.isEmpty()) {
            return;
        }
        if (load.isEmpty()) {
            candidates.forEach(candidate -> note(candidate.lost, State.NO_LOAD_REPORTS));
        } else {
            place(load.get());
        }
    }

    private void examine(TopicImage topic, int index, PartitionImage partition) {
        if (partition.inSync().size() == partition.replicas().size()) {
            return;
        }
        Optional<AutomaticMove> move = image.moves().move(topic.id(), index);
        if (move.isPresent() && move.get().kind() == MoveKind.REPAIR && ReplicaLayout.isCopying(image, partition)) {
            copying.add(partition.inSync().size());
        }
        if (!partition.hasLeader()) {
            note(lost(partition, partition.replicas()), State.NO_LEADER);
        } else if (partition.isReassigning() && move.isEmpty()) {
            note(lost(partition, partition.replicas()), State.USER_REASSIGNMENT);
        } else {
            note(lost(partition, partition.reassignment().removing()), State.COPYING);
            List<Unavailable> lost = lost(partition, partition.targetReplicas());
            if (!lost.isEmpty()) {
                candidates.add(new Candidate(topic, index, partition, lost));
            }
        }
    }

    private List<Unavailable> lost(PartitionImage partition, List<Integer> replicas) {
        return replicas.stream()
                .flatMap(id -> Unavailable.ofReplica(image, partition, id).stream())
                .filter(due::contains)
                .toList();
    }

    private void place(ClusterLoad load) {
        LostReplicaPlacement placement = null;
        int lastInSync = -1;
        long ahead = 0;
        for (Candidate candidate : candidates) {
            if (candidate.inSync() != lastInSync) {
                lastInSync = candidate.inSync();
                ahead = copying.stream()
                        .filter(inSync -> inSync <= candidate.inSync())
                        .count();
            }
            if (moves.size() >= MoveScheduler.batchSize(ahead)) {
                note(candidate.lost, State.COPYING);
            } else {
                placement = placement == null ? new LostReplicaPlacement(image, load) : placement;
                place(candidate, placement);
            }
        }
    }

    private void place(Candidate candidate, LostReplicaPlacement placement) {
        Set<Integer> lost = candidate.lost.stream().map(Unavailable::brokerId).collect(Collectors.toSet());
        List<Integer> target = placement.replace(candidate.topic, candidate.index, lost);
        for (Unavailable outage : candidate.lost) {
            if (target.contains(outage.brokerId())) {
                note(
                        List.of(outage),
                        placement.hasBrokerFor(candidate.partition, target) ? State.NO_SPACE : State.NO_BROKER);
            } else {
                note(List.of(outage), State.COPYING);
                causes.add(outage);
            }
        }
        if (!target.equals(candidate.partition.targetReplicas())) {
            moves.add(new PartitionMove(
                    candidate.topic.id(), candidate.index, candidate.partition.partitionEpoch(), target));
        }
    }

    private void note(List<Unavailable> outages, State state) {
        outages.forEach(outage ->
                states.merge(outage, state, BinaryOperator.minBy(Comparator.comparingInt(PRECEDENCE::indexOf))));
    }

    Optional<MoveReplicas> command() {
        String reason = causes.stream().map(Unavailable::describe).collect(Collectors.joining(", "));
        return moves.isEmpty()
                ? Optional.empty()
                : Optional.of(new MoveReplicas(
                        MoveKind.REPAIR, "rebuilding replicas, because " + reason, List.copyOf(moves)));
    }

    /** The state of each outage that is due. */
    Map<Unavailable, State> states() {
        return states;
    }
}
