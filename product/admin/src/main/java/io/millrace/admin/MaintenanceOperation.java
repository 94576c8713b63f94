package io.millrace.admin;

import io.millrace.api.admin.MaintenanceCall;
import io.millrace.api.admin.MaintenanceCall.Request;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.metadata.MetadataCommand.SetMaintenance;
import io.millrace.metadata.MetadataLog;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;

/** Starts or ends the maintenance of a broker, which may be down. */
public record MaintenanceOperation(MetadataLog metadata) implements Operation<Request, Empty> {
    @Override
    public OperationType<Request, Empty> type() {
        return MaintenanceCall.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.onCluster(AclOperation.ALTER);
    }

    @Override
    public List<String> audited(Request request) {
        return List.of((request.start() ? "start" : "end") + " of the maintenance of broker " + request.broker());
    }

    @Override
    public CompletableFuture<Empty> run(OperationContext context, Request request) {
        boolean isChange = metadata.image().moves().isInMaintenance(request.broker()) != request.start();
        String change = request.start() ? "maintenance started" : "maintenance ended";
        return context.submit(new SetMaintenance(request.broker(), request.start(), System.currentTimeMillis()))
                .thenApply(_ ->
                        isChange ? context.changed("broker", Integer.toString(request.broker()), change) : new Empty());
    }
}
