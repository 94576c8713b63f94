package io.millrace.api.admin;

import io.millrace.metadata.move.MovePlan;
import io.millrace.metadata.move.MoveRequest.Progress;
import io.millrace.protocol.operation.OperationType;

/** Stops a drain or a rebalance. */
public final class CancelMovesCall {
    public static final OperationType<Request, Progress> TYPE =
            OperationType.json("CancelMoves", Request.class, Progress.class);

    /** @param broker as in {@link MovePlan} */
    public record Request(int broker) {}

    private CancelMovesCall() {}
}
