package io.millrace.metadata.balance;

import java.util.List;

/**
 * The result of {@link BalancePlanner}. The cluster is balanced if both lists are empty.
 *
 * @param moves at most one for each partition, in the order of their goals
 * @param remaining descriptions of what is still uneven after the moves
 */
public record BalancePlan(List<Move> moves, List<String> remaining) {
    public BalancePlan {
        moves = List.copyOf(moves);
        remaining = List.copyOf(remaining);
    }

    /**
     * @param change keeps the replicas as they are if only the preferred leader has to be elected
     * @param goal the most important one that the move serves
     * @param reason for operators
     */
    public record Move(ReplicaMove change, Goal goal, String reason) {}
}
