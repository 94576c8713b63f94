package io.millrace.api.admin;

import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;

/** Keeps automatic balancing from moving the present partitions of a topic, or allows it again. */
public final class PinCall {
    public static final OperationType<Request, Empty> TYPE = OperationType.json("PinTopic", Request.class, Empty.class);

    public record Request(String topic, boolean pinned) {}

    private PinCall() {}
}
