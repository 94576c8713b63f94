package io.millrace.cli.cluster;

import static io.millrace.cli.command.AdminCommand.await;

import io.millrace.cli.cluster.ReassignmentQueue.Progress;
import io.millrace.metadata.balance.ReplicaMove;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.PartitionReassignment;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ElectionNotNeededException;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.errors.NoReassignmentInProgressException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Executes moves of replicas and waits for them. Moves that stall because a broker has stopped are cancelled after a while. If the command is
 * interrupted, the cluster finishes the active moves. Used by one thread.
 */
final class ReassignmentRun {
    private static final long POLL_INTERVAL_MS = 250;
    /** Finding stalled moves takes more requests than finding finished ones, so it happens less often. */
    private static final int POLLS_PER_STALL_CHECK = 8;

    /** Time for a broker to restart before its moves are cancelled. */
    private static final long STALL_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Admin admin;
    private final ReassignmentThrottle throttle;
    private final Consumer<Progress> progressListener;

    ReassignmentRun(Admin admin, ReassignmentThrottle throttle, Consumer<Progress> progressListener) {
        this.admin = admin;
        this.throttle = throttle;
        this.progressListener = progressListener;
    }

    /**
     * Returns when all moves are finished or cancelled. Moves of topics that are deleted meanwhile count as finished.
     *
     * @return partitions whose moves were cancelled
     */
    Set<TopicPartition> run(Collection<ReplicaMove> moves, int atOnce) {
        ReassignmentQueue queue = new ReassignmentQueue(moves, atOnce);
        Set<TopicPartition> started = new HashSet<>();
        Set<TopicPartition> stalled = Set.of();
        long lastProgressNanos = System.nanoTime();
        for (int poll = 1; true; poll++) {
            List<ReplicaMove> next = queue.startNext();
            start(next);
            next.forEach(move -> started.add(ReassignmentQueue.partition(move)));
            sleep();
            Map<TopicPartition, PartitionReassignment> unfinished = listReassignments(queue.active());
            stalled = poll % POLLS_PER_STALL_CHECK == 0 ? findStalled(unfinished) : stalled;
            throttle.remove(queue.update(unfinished.keySet(), stalled));
            progressListener.accept(queue.progress());
            if (!queue.isFinishedOrStalled()) {
                lastProgressNanos = System.nanoTime();
            } else if (queue.active().isEmpty() || System.nanoTime() - lastProgressNanos > STALL_TIMEOUT_NANOS) {
                break;
            }
        }
        Set<TopicPartition> cancelled = queue.active();
        cancel(cancelled);
        throttle.remove(queue.update(Set.of(), Set.of()));
        started.removeAll(cancelled);
        electPreferredLeaders(started);
        return cancelled;
    }

    /** Waits for reassignments that somebody else has started, and cancels those that stall. */
    void awaitOthers(Predicate<PartitionReassignment> filter) {
        long lastProgressNanos = System.nanoTime();
        while (true) {
            Map<TopicPartition, PartitionReassignment> unfinished =
                    new HashMap<>(await(admin.listPartitionReassignments().reassignments()));
            unfinished.values().removeIf(filter.negate());
            Set<TopicPartition> stalled = findStalled(unfinished);
            if (stalled.size() < unfinished.size()) {
                lastProgressNanos = System.nanoTime();
            } else if (stalled.isEmpty() || System.nanoTime() - lastProgressNanos > STALL_TIMEOUT_NANOS) {
                cancel(stalled);
                return;
            }
            sleep();
        }
    }

    /** Cancels reassignments: the replicas stay where they were. The cluster refuses this where it would lose records. */
    void cancel(Set<TopicPartition> partitions) {
        Map<TopicPartition, Optional<NewPartitionReassignment>> cancellations =
                partitions.stream().collect(Collectors.toMap(partition -> partition, _ -> Optional.empty()));
        if (cancellations.isEmpty()) {
            return;
        }
        for (var cancelled :
                admin.alterPartitionReassignments(cancellations).values().values()) {
            try {
                await(cancelled);
            } catch (NoReassignmentInProgressException
                    | UnknownTopicOrPartitionException
                    | InvalidReplicaAssignmentException e) {
                // It has just finished, or the cluster must finish it.
            }
        }
    }

    private void start(List<ReplicaMove> moves) {
        if (moves.isEmpty()) {
            return;
        }
        Map<TopicPartition, Optional<NewPartitionReassignment>> targets = new HashMap<>();
        moves.forEach(move -> targets.put(
                ReassignmentQueue.partition(move), Optional.of(new NewPartitionReassignment(move.replicas()))));
        throttle.add(moves);
        admin.alterPartitionReassignments(targets).values().forEach((partition, started) -> {
            try {
                await(started);
            } catch (UnknownTopicOrPartitionException e) {
                // The topic was deleted. The next poll does not find the partition, so its move counts as finished.
            }
        });
        // Again: before the moves started, another command may have removed these throttles as stale.
        throttle.add(moves);
    }

    private Map<TopicPartition, PartitionReassignment> listReassignments(Set<TopicPartition> partitions) {
        return partitions.isEmpty()
                ? Map.of()
                : await(admin.listPartitionReassignments(partitions).reassignments());
    }

    private Set<TopicPartition> findStalled(Map<TopicPartition, PartitionReassignment> reassignments) {
        if (reassignments.isEmpty()) {
            return Set.of();
        }
        Set<String> topics =
                reassignments.keySet().stream().map(TopicPartition::topic).collect(Collectors.toSet());
        try {
            Set<Integer> runningBrokers = await(admin.describeCluster().nodes()).stream()
                    .map(Node::id)
                    .collect(Collectors.toSet());
            return StalledReassignments.find(
                    reassignments,
                    await(admin.describeTopics(topics).allTopicNames()).values(),
                    runningBrokers);
        } catch (UnknownTopicOrPartitionException e) {
            return Set.of(); // a topic was deleted; the next poll no longer includes it
        }
    }

    /** The cluster does this as well, but later. Partitions for which it fails now get their preferred leader then. */
    private void electPreferredLeaders(Set<TopicPartition> partitions) {
        if (partitions.isEmpty()) {
            return;
        }
        try {
            await(admin.electLeaders(ElectionType.PREFERRED, partitions).partitions());
        } catch (ElectionNotNeededException e) {
            // All preferred leaders lead already.
        }
    }

    private static void sleep() {
        try {
            TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new KafkaException("interrupted; the cluster finishes the active moves", e);
        }
    }
}
