package io.millrace.api.standby;

import io.millrace.protocol.operation.OperationType;
import java.util.List;

/** Asks a group coordinator for which groups and topics open transactions have sent offsets. The transaction coordinator does not know that. */
public final class ListPendingOffsetsCall {
    public static final OperationType<Request, Result> TYPE =
            OperationType.json("ListPendingOffsets", Request.class, Result.class);

    /** @param shard a partition of {@code __consumer_offsets} */
    public record Request(int shard, List<Long> producerIds) {}

    public record Result(List<PendingOffset> offsets) {}

    /** Stands for all partitions of the topic. */
    public record PendingOffset(long producerId, String group, String topic) {}

    private ListPendingOffsetsCall() {}
}
