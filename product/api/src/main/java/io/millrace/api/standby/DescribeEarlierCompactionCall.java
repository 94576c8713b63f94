package io.millrace.api.standby;

import io.millrace.metadata.standby.EarlierCompaction;
import io.millrace.protocol.operation.OperationType;
import java.util.Optional;

/** Tells a standby how its primary has compacted a topic under settings that it no longer has. */
public final class DescribeEarlierCompactionCall {
    public static final OperationType<Request, Result> TYPE =
            OperationType.json("DescribeEarlierCompaction", Request.class, Result.class);

    public record Request(String topic) {}

    /** @param lowestMs the lowest delete.retention.ms with which a broker compacts the topic now. The files of the brokers can differ */
    public record Result(Optional<EarlierCompaction> earlier, Optional<Long> lowestMs) {}

    private DescribeEarlierCompactionCall() {}
}
