package io.millrace.api.queues;

import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import java.util.Map;

/** Gives a share group a start offset in the partitions of a topic that have none, so that its backlog is known before the first worker. */
public final class StartQueueCall {
    public static final OperationType<Request, Empty> TYPE =
            OperationType.json("StartQueue", Request.class, Empty.class);

    /** @param starts by partition. The others start at 0 */
    public record Request(String group, String topic, Map<Integer, Long> starts) {}

    private StartQueueCall() {}
}
