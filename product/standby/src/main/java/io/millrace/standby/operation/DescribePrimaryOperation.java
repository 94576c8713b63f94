package io.millrace.standby.operation;

import io.millrace.api.standby.DescribePrimaryCall;
import io.millrace.api.standby.DescribePrimaryCall.Primary;
import io.millrace.api.standby.DescribePrimaryCall.Request;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.metadata.MetadataLog;
import io.millrace.protocol.operation.OperationType;
import io.millrace.standby.machine.Descriptions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.acl.AclOperation;

/** Tells a standby what Kafka's protocol does not: promotions, leader epochs, and the hashes of passwords. */
public record DescribePrimaryOperation(MetadataLog metadata)
        implements Operation<Request, DescribePrimaryCall.Primary> {
    @Override
    public OperationType<Request, Primary> type() {
        return DescribePrimaryCall.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.onCluster(AclOperation.ALTER, AclOperation.ALTER_CONFIGS);
    }

    @Override
    public List<String> audited(Request request) {
        return List.of();
    }

    @Override
    public CompletableFuture<Primary> run(OperationContext context, Request request) {
        return CompletableFuture.completedFuture(Descriptions.of(
                metadata.latest().copy().orTimeout(5, TimeUnit.SECONDS).join(), request));
    }
}
