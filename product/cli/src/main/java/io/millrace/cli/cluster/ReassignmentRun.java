package io.millrace.cli.cluster;

import static io.millrace.cli.command.AdminCommand.await;

import io.millrace.api.admin.ReassignCall;
import io.millrace.client.ClusterAdmin;
import io.millrace.metadata.balance.ReplicaMove;
import io.millrace.metadata.move.MoveRequest.Progress;
import io.millrace.metadata.move.MoveRequest.State;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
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
 * Executes a plan from the command: for Apache Kafka, whose controller cannot, and for a change of the replication factor. Moves that
 * stall because a broker has stopped are cancelled after a while. Used by one thread.
 */
record ReassignmentRun(Admin admin) {
    private static final long POLL_INTERVAL_MS = 250;

    /** Time for a broker to restart before its moves are cancelled. */
    private static final long STALL_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** Returns when all moves are finished or cancelled. Moves of topics that are deleted meanwhile count as finished. */
    Progress run(List<ReplicaMove> moves, int atOnce, ReassignmentThrottle throttle, Consumer<Progress> listener) {
        Set<ReplicaMove> active = new HashSet<>();
        List<ReplicaMove> done = new ArrayList<>();
        while (true) {
            var unfinished = list();
            unfinished.keySet().retainAll(partitions(active));
            List<ReplicaMove> finished = active.stream()
                    .filter(move -> !unfinished.containsKey(partition(move)))
                    .toList();
            throttle.remove(finished);
            finished.forEach(active::remove);
            done.addAll(finished);
            int copying = unfinished.size() - findStalled(unfinished).size();
            List<ReplicaMove> next = moves.stream()
                    .skip((long) done.size() + active.size())
                    .limit(Math.max(0, atOnce - copying))
                    .toList();
            if (copying == 0 && next.isEmpty()) {
                break;
            }
            start(next, throttle);
            active.addAll(next);
            listener.accept(progress(State.RUNNING, moves, done));
            sleep();
        }
        Set<TopicPartition> stalled = partitions(active);
        Set<TopicPartition> cancelled = awaitEnd((partition, _) -> stalled.contains(partition));
        throttle.remove(active);
        active.stream().filter(move -> !cancelled.contains(partition(move))).forEach(done::add);
        electPreferredLeaders(partitions(done));
        return progress(State.ENDED, moves, done);
    }

    private static Progress progress(State state, List<ReplicaMove> all, List<ReplicaMove> done) {
        long bytes = done.stream().mapToLong(ReplicaMove::bytes).sum();
        return new Progress(state, all.size(), done.size(), bytes);
    }

    private static TopicPartition partition(ReplicaMove move) {
        return new TopicPartition(move.partition().topic(), move.partition().partition());
    }

    private static Set<TopicPartition> partitions(Collection<ReplicaMove> moves) {
        return moves.stream().map(ReassignmentRun::partition).collect(Collectors.toSet());
    }

    /** Waits for reassignments. Cancels those that stall, and returns their partitions. */
    Set<TopicPartition> awaitEnd(BiPredicate<TopicPartition, PartitionReassignment> filter) {
        long lastProgressNanos = System.nanoTime();
        while (true) {
            var unfinished = list();
            unfinished.entrySet().removeIf(each -> !filter.test(each.getKey(), each.getValue()));
            Set<TopicPartition> stalled = findStalled(unfinished);
            if (stalled.size() < unfinished.size()) {
                lastProgressNanos = System.nanoTime();
            } else if (stalled.isEmpty() || System.nanoTime() - lastProgressNanos > STALL_TIMEOUT_NANOS) {
                cancel(stalled);
                return stalled;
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

    private void start(List<ReplicaMove> moves, ReassignmentThrottle throttle) {
        if (moves.isEmpty()) {
            return;
        }
        throttle.add(moves);
        var request = new ReassignCall.Request(moves.stream()
                .map(move -> new ReassignCall.Target(
                        move.partition().topic(), move.partition().partition(), move.replicas()))
                .toList());
        if (ClusterAdmin.operations(admin).find(ReassignCall.TYPE, request).isEmpty()) {
            startInApacheKafka(moves);
        }
        // Again: before the moves started, another command may have removed these throttles as stale.
        throttle.add(moves);
    }

    private void startInApacheKafka(List<ReplicaMove> moves) {
        Map<TopicPartition, Optional<NewPartitionReassignment>> targets = new HashMap<>();
        moves.forEach(move -> targets.put(partition(move), Optional.of(new NewPartitionReassignment(move.replicas()))));
        admin.alterPartitionReassignments(targets).values().forEach((partition, started) -> {
            try {
                await(started);
            } catch (UnknownTopicOrPartitionException e) {
                // The topic was deleted. The next poll does not find the partition, so its move counts as finished.
            }
        });
    }

    private Map<TopicPartition, PartitionReassignment> list() {
        return new HashMap<>(await(admin.listPartitionReassignments().reassignments()));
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

    static void sleep() {
        try {
            TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new KafkaException("interrupted; the cluster finishes the active moves", e);
        }
    }
}
