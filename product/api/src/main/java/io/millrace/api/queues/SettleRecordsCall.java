package io.millrace.api.queues;

import io.millrace.protocol.operation.OperationType;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/** Acknowledges the records of HTTP workers at their leader. */
public final class SettleRecordsCall {
    public static final OperationType<Request, Response> TYPE =
            OperationType.json("SettleRecords", Request.class, Response.class);

    /**
     * The decision about one record that a fetch has locked.
     *
     * @param delivery the random part of the member id of that fetch
     * @param type the id of the acknowledgement in Kafka's protocol
     */
    public record Settlement(String topicId, int partition, long offset, String delivery, int type) {}

    /** @param reason for the dead letters of the records that are given up. May be empty */
    public record Request(int leader, String group, List<Settlement> settlements, String reason) {}

    /** @param errors in the order of the request */
    public record Response(List<Errors> errors) {}

    private SettleRecordsCall() {}
}
