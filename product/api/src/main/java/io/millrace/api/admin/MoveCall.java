package io.millrace.api.admin;

import io.millrace.api.admin.DescribeMovesCall.Plans;
import io.millrace.metadata.move.MovePlan;
import io.millrace.protocol.operation.OperationClient;
import io.millrace.protocol.operation.OperationType;
import java.util.List;

/** Hands the plan of a drain or a rebalance to the controller. */
public final class MoveCall {
    public static final OperationType<MovePlan, Plans> TYPE =
            OperationType.json("RequestMoves", MovePlan.class, Plans.class);

    public static final OperationType<MovePlan, Plans> APPEND =
            OperationType.json("AppendMoves", MovePlan.class, Plans.class);

    private MoveCall() {}

    /** Sends a plan of any length. */
    public static Plans send(OperationClient client, MovePlan plan) {
        List<MovePlan> parts = plan.parts();
        Plans latest = client.call(TYPE, parts.getFirst());
        for (MovePlan part : parts.subList(1, parts.size())) {
            latest = client.call(APPEND, part);
        }
        return latest;
    }
}
