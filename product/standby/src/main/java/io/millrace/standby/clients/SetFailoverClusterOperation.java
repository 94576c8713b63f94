package io.millrace.standby.clients;

import io.millrace.api.standby.FailoverCalls;
import io.millrace.api.standby.FailoverCalls.Change;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand.ChangeState;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.standby.FailoverCluster;
import io.millrace.metadata.state.StateScope;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;

/** Stores the other cluster of a pair, whose authority the client files of this cluster then trust. */
public record SetFailoverClusterOperation() implements Operation<Change, Empty> {
    private static final int CHARS_MAX = 300_000;

    @Override
    public OperationType<Change, Empty> type() {
        return FailoverCalls.SET;
    }

    @Override
    public Permission permission() {
        return Permission.onCluster(AclOperation.ALTER, AclOperation.ALTER_CONFIGS);
    }

    @Override
    public int featureLevel() {
        return FeatureLevel.TYPED_STATE;
    }

    @Override
    public List<String> audited(Change request) {
        return List.of("failover cluster "
                + request.other().map(FailoverCluster::clusterId).orElse("none"));
    }

    @Override
    public CompletableFuture<Empty> run(OperationContext context, Change request) {
        if (request.other().filter(other -> chars(other) > CHARS_MAX).isPresent()) {
            throw new InvalidRequestException("The addresses and certificates of the other cluster have over "
                    + CHARS_MAX + " characters. Use a trust store with only its authority");
        }
        return context.submit(
                        new ChangeState(StateParts.FAILOVER_CLUSTER.change(StateScope.Single.KEY, request.other())))
                .thenApply(_ -> new Empty());
    }

    private static int chars(FailoverCluster other) {
        return other.clusterId().length()
                + other.addresses().length()
                + other.certificates().orElse("").length();
    }
}
