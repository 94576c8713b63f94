package io.millrace.api.admin;

import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;

/** Starts or ends the maintenance of a broker, which may be down. */
public final class MaintenanceCall {
    public static final OperationType<Request, Empty> TYPE =
            OperationType.json("SetMaintenance", Request.class, Empty.class);

    public record Request(int broker, boolean start) {}

    private MaintenanceCall() {}
}
