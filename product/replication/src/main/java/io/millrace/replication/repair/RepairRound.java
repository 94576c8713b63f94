package io.millrace.replication.repair;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.PartitionImage;
import io.millrace.replication.partition.RepairState;
import io.millrace.storage.LogRepairs;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides which replica a damaged one asks next. A round asks each replica once for the damaged ranges alone. After that it merges with
 * those whose compacted logs differ there, which reads a whole log. Pure; used by one thread at a time.
 */
final class RepairRound {
    /** Stands for the object store among the ids of brokers. */
    static final int OBJECT_STORE = -1;

    private final Deque<Attempt> attempts = new ArrayDeque<>();
    private final NavigableSet<Integer> undecided = new TreeSet<>();
    private boolean hasRepaired;

    record Attempt(int brokerId, boolean mayMerge) {
        String source() {
            return brokerId == OBJECT_STORE ? "the object store" : "broker " + brokerId;
        }
    }

    RepairRound(ClusterImage image, PartitionImage partition, int self) {
        List<Integer> others = partition.replicas().stream()
                .filter(id -> id != self)
                .sorted(Comparator.<Integer, Boolean>comparing(partition::isDamaged)
                        .thenComparing(id -> !partition.inSync().contains(id)))
                .toList();
        for (int id : others) {
            // A fenced broker may still answer. One that was removed from the cluster does not come back with its
            // records.
            if (image.brokers().containsKey(id)) {
                attempts.add(new Attempt(id, false));
            }
        }
    }

    /** Lets the round ask the object store after the replicas. */
    void addObjectStore() {
        attempts.add(new Attempt(OBJECT_STORE, false));
    }

    /** Returns null at the end of the round. */
    @Nullable
    Attempt next() {
        return attempts.poll();
    }

    void answered(Attempt attempt, LogRepairs.Outcome outcome) {
        hasRepaired |= !outcome.replaced().isEmpty();
        if (outcome.needsMerge() && attempt.mayMerge()) {
            undecided.add(attempt.brokerId());
        } else if (outcome.needsMerge()) {
            attempts.add(new Attempt(attempt.brokerId(), true));
        }
    }

    void failed(Attempt attempt) {
        undecided.add(attempt.brokerId());
    }

    boolean hasRepaired() {
        return hasRepaired;
    }

    /** The replicas that may have offsets which are still damaged. */
    Set<Integer> undecided() {
        return undecided.tailSet(OBJECT_STORE, false);
    }

    /** The state of a replica that is still damaged at the end of the round. */
    RepairState state() {
        if (undecided.isEmpty()) {
            return RepairState.NO_INTACT_COPY;
        }
        return RepairState.WAITING_FOR_REPLICA;
    }
}
