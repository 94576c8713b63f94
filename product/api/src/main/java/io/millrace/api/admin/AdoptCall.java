package io.millrace.api.admin;

import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;

/** Makes the unknown logs of all brokers a topic again. */
public final class AdoptCall {
    public static final OperationType<Request, Empty> TYPE =
            OperationType.json("AdoptTopic", Request.class, Empty.class);

    /**
     * @param newName empty for the name that the topic had
     * @param partitions 0 to end with the last partition that has a log
     * @param force whether to go on without brokers that do not answer
     */
    public record Request(String topicId, String newName, int partitions, boolean force) {}

    private AdoptCall() {}
}
