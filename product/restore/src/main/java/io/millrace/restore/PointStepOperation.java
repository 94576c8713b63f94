package io.millrace.restore;

import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.protocol.operation.OperationType;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Runs one step of a restore point for the broker that directs it. */
public record PointStepOperation(PointParticipant participant) implements Operation<PointRequest, PointReport> {
    static final OperationType<PointRequest, PointReport> TYPE = new OperationType<>(
            "RestorePointStep",
            new OperationType.Codec<>(request -> ByteBuffer.wrap(request.encode()), PointRequest::decode),
            new OperationType.Codec<>(report -> ByteBuffer.wrap(report.encode()), PointReport::decode));

    @Override
    public OperationType<PointRequest, PointReport> type() {
        return TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.BROKERS_ONLY;
    }

    @Override
    public List<String> audited(PointRequest request) {
        return List.of();
    }

    @Override
    public CompletableFuture<PointReport> run(OperationContext context, PointRequest request) {
        return participant.handle(request);
    }
}
