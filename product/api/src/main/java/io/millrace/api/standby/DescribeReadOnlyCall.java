package io.millrace.api.standby;

import io.millrace.protocol.operation.OperationType;

/** Tells a client whether a topic takes no records, because another cluster is its primary. */
public final class DescribeReadOnlyCall {
    public static final OperationType<Request, Result> TYPE =
            OperationType.json("DescribeReadOnly", Request.class, Result.class);

    public record Request(String topic) {}

    /** @param isReadOnly false for a topic that does not exist */
    public record Result(boolean isReadOnly) {}

    private DescribeReadOnlyCall() {}
}
