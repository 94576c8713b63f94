package io.millrace.standby.operation;

import io.millrace.api.standby.ProbeClusterCall;
import io.millrace.api.standby.ProbeClusterCall.Result;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.StandbyMarks;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import io.millrace.standby.link.LinkLogins;
import io.millrace.standby.link.LinkSettings;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;

/** Tells whether this cluster refuses the login that its link has for it, as after a change of the password. The caller does not get that login. */
public record CheckOwnLoginOperation(MetadataLog metadata) implements Operation<Empty, Result> {
    @Override
    public OperationType<Empty, Result> type() {
        return ProbeClusterCall.OWN_LOGIN;
    }

    @Override
    public Permission permission() {
        return Permission.onCluster(AclOperation.ALTER, AclOperation.ALTER_CONFIGS);
    }

    @Override
    public List<String> audited(Empty request) {
        return List.of();
    }

    @Override
    public CompletableFuture<Result> run(OperationContext context, Empty request) {
        ClusterImage image = CommandResults.latestImage(metadata).join();
        return CompletableFuture.completedFuture(new Result(StandbyMarks.link(image)
                .flatMap(link -> LinkLogins.refusal("This cluster", LinkSettings.own(image, link)))
                .orElse("")));
    }
}
