package io.millrace.standby.operation;

import io.millrace.api.standby.AwaitLinkCall;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.broker.operation.Place;
import io.millrace.metadata.MetadataLog;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;

/** See {@link AwaitLinkCall}. A broker that does not answer is no error, because it has no part in the status either. */
public record AwaitLinkOperation(MetadataLog metadata) implements Operation<Empty, Empty> {
    @Override
    public OperationType<Empty, Empty> type() {
        return AwaitLinkCall.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.onCluster(AclOperation.DESCRIBE);
    }

    @Override
    public List<String> audited(Empty request) {
        return List.of();
    }

    @Override
    public Place<Empty> place(OperationContext context, Empty request) {
        return new Place.AllBrokers<>((_, _) -> new Empty());
    }

    @Override
    public CompletableFuture<Empty> run(OperationContext context, Empty request) {
        return CommandResults.latestImage(metadata).thenApply(_ -> new Empty());
    }
}
