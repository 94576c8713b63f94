package io.millrace.api.admin;

import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;

/** Frees the files of a deleted topic, so that it cannot be restored. */
public final class FreeTopicCall {
    public static final OperationType<Request, Empty> TYPE =
            OperationType.json("FreeDeletedTopic", Request.class, Empty.class);

    public record Request(String topicId) {}

    private FreeTopicCall() {}
}
