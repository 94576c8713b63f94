package io.millrace.api.admin;

import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import java.util.Optional;

/** Restores a deleted topic. */
public final class UndeleteCall {
    public static final OperationType<Request, Empty> TYPE =
            OperationType.json("UndeleteTopic", Request.class, Empty.class);

    /**
     * @param name the name that the topic gets
     * @param retentionMs its new {@code retention.ms}, which must not be shorter
     */
    public record Request(String topicId, String name, Optional<Long> retentionMs) {}

    private UndeleteCall() {}
}
