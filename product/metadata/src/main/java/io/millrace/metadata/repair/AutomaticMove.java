package io.millrace.metadata.repair;

import java.util.List;

/**
 * A reassignment in progress that the controller has started by itself, or for a {@link MoveRequest}.
 *
 * @param original the replicas before the move, preferred leader first. A move back to them cancels it
 */
public record AutomaticMove(MoveKind kind, List<Integer> original) {
    public AutomaticMove {
        original = List.copyOf(original);
    }
}
