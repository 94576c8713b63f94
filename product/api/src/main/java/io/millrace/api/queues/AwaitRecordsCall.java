package io.millrace.api.queues;

import io.millrace.protocol.operation.OperationType;
import java.util.List;
import java.util.Map;

/** Waits until a partition of this leader has records for an HTTP client of the calling broker. */
public final class AwaitRecordsCall {
    public static final OperationType<Request, Response> TYPE =
            OperationType.json("AwaitRecords", Request.class, Response.class);

    /**
     * Partitions of one topic.
     *
     * @param group a share group; empty for readers of the log
     * @param offsets by partition. A request has the next offset to read. A response has the last stable offset, or for a group the highest number
     */
    public record Watched(String topicId, String group, Map<Integer, Long> offsets) {}

    public record Request(int caller, List<Watched> topics) {}

    /** @param topics only the partitions with records */
    public record Response(List<Watched> topics) {}

    private AwaitRecordsCall() {}
}
