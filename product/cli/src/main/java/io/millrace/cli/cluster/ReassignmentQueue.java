package io.millrace.cli.cluster;

import io.millrace.metadata.balance.ReplicaMove;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * Decides which moves start when. Only a limited number of partitions moves at the same time, because copies compete with clients for disk and
 * network. Stalled moves copy nothing, so they do not count. No I/O; used by one thread.
 */
final class ReassignmentQueue {
    private final int atOnce;
    private final int total;
    private final Queue<ReplicaMove> pending;
    private final Map<TopicPartition, ReplicaMove> active = new HashMap<>();
    private Set<TopicPartition> stalled = Set.of();
    private int done;
    private long bytesDone;

    ReassignmentQueue(Collection<ReplicaMove> moves, int atOnce) {
        this.atOnce = atOnce;
        total = moves.size();
        pending = new ArrayDeque<>(moves);
    }

    /** @param bytes copied by the moves that are done */
    record Progress(int done, int total, long bytes) {}

    static TopicPartition partition(ReplicaMove move) {
        return new TopicPartition(move.partition().topic(), move.partition().partition());
    }

    /** Returns the moves to start now, which become active. */
    List<ReplicaMove> startNext() {
        List<ReplicaMove> next = new ArrayList<>();
        while (active.size() - stalled.size() < atOnce && !pending.isEmpty()) {
            ReplicaMove move = pending.remove();
            active.put(partition(move), move);
            next.add(move);
        }
        return next;
    }

    Set<TopicPartition> active() {
        return Set.copyOf(active.keySet());
    }

    /**
     * Updates the state of the active moves.
     *
     * @param unfinished partitions that the cluster still reassigns
     * @param newStalled those of them that make no progress
     * @return moves that have finished since the last call
     */
    List<ReplicaMove> update(Set<TopicPartition> unfinished, Set<TopicPartition> newStalled) {
        List<ReplicaMove> finished = new ArrayList<>(active.values());
        finished.removeIf(move -> unfinished.contains(partition(move)));
        finished.forEach(move -> {
            active.remove(partition(move));
            done++;
            bytesDone += move.bytes();
        });
        stalled = new HashSet<>(newStalled);
        stalled.retainAll(active.keySet());
        return finished;
    }

    /** Whether nothing is left except stalled moves. */
    boolean isFinishedOrStalled() {
        return pending.isEmpty() && stalled.size() == active.size();
    }

    Progress progress() {
        return new Progress(done, total, bytesDone);
    }
}
