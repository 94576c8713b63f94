package io.millrace.api.standby;

import io.millrace.protocol.operation.OperationType;
import java.util.Optional;

/** Tells a client whether a topic takes no records, because another cluster is its primary. */
public final class DescribeReadOnlyCall {
    public static final OperationType<Request, Result> TYPE =
            OperationType.json("DescribeReadOnly", Request.class, Result.class);

    /** @param group one that is to read the topic, or empty text */
    public record Request(String topic, String group) {}

    /**
     * @param isReadOnly false for a topic that does not exist
     * @param groupRefusal the reason why the group can neither commit offsets nor take jobs in the topic
     */
    public record Result(boolean isReadOnly, Optional<String> groupRefusal) {}

    private DescribeReadOnlyCall() {}
}
