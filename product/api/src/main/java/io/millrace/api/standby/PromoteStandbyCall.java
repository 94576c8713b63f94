package io.millrace.api.standby;

import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;

/** Begins a promotion. */
public final class PromoteStandbyCall {
    public static final OperationType<Request, Empty> TYPE =
            OperationType.json("PromoteStandby", Request.class, Empty.class);

    /** @param isForced whether it goes on without the primary */
    public record Request(boolean isForced) {}

    private PromoteStandbyCall() {}
}
