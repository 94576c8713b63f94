package io.millrace.api.admin;

import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;

/** Deletes the unknown logs of one topic on one broker. */
public final class DiscardCall {
    public static final OperationType<Request, Empty> TYPE =
            OperationType.json("DiscardUnknownLogs", Request.class, Empty.class);

    public record Request(int broker, String topicId) {}

    private DiscardCall() {}
}
