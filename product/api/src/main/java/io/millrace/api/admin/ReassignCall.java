package io.millrace.api.admin;

import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import java.util.List;

/** Starts reassignments that a command has planned. */
public final class ReassignCall {
    public static final OperationType<Request, Empty> TYPE = OperationType.json("Reassign", Request.class, Empty.class);

    public record Request(List<Target> targets) {}

    public record Target(String topic, int partition, List<Integer> replicas) {}

    private ReassignCall() {}
}
