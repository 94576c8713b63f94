package io.millrace.standby.operation;

import io.millrace.api.standby.AnnounceRoleCall;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataLog;
import io.millrace.protocol.operation.OperationType;
import io.millrace.standby.link.LinkSettings;
import io.millrace.standby.machine.PairRules;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;

/** Accepts a higher epoch of the roles from the other cluster of a pair. A primary that it replaces is read-only when the call returns. */
public record AnnounceRoleOperation(MetadataLog metadata)
        implements Operation<AnnounceRoleCall.Request, OperationType.Empty> {
    @Override
    public OperationType<AnnounceRoleCall.Request, OperationType.Empty> type() {
        return AnnounceRoleCall.TYPE;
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
    public List<String> audited(AnnounceRoleCall.Request request) {
        return List.of("primary " + request.epoch().primaryId() + " in epoch "
                + request.epoch().number());
    }

    @Override
    public CompletableFuture<OperationType.Empty> run(OperationContext context, AnnounceRoleCall.Request request) {
        LinkSettings.check(request.link().primary());
        LinkSettings.check(request.link().own());
        return PairRules.announced(CommandResults.latestImage(metadata).join(), request)
                .map(command -> context.submit(command)
                        .thenApply(_ -> context.changed(
                                "cluster",
                                "",
                                "learned of the " + audited(request).getFirst())))
                .orElseGet(() -> CompletableFuture.completedFuture(new OperationType.Empty()));
    }
}
