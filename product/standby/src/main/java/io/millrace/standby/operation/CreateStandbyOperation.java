package io.millrace.standby.operation;

import io.millrace.api.standby.CreateStandbyCall;
import io.millrace.api.standby.CreateStandbyCall.Request;
import io.millrace.api.standby.CreateStandbyCall.Settings;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.protocol.operation.OperationType;
import io.millrace.standby.link.LinkSettings;
import io.millrace.standby.machine.PairRules;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;

/** Makes this cluster a standby, or replaces the settings of its link. */
public record CreateStandbyOperation(MetadataLog metadata) implements Operation<Request, CreateStandbyCall.Settings> {
    @Override
    public OperationType<Request, Settings> type() {
        return CreateStandbyCall.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.onCluster(AclOperation.ALTER, AclOperation.ALTER_CONFIGS);
    }

    @Override
    public List<String> audited(Request request) {
        return List.of(request.link().toString());
    }

    @Override
    public CompletableFuture<Settings> run(OperationContext context, Request request) {
        LinkSettings.check(request.link().primary());
        LinkSettings.check(request.link().own());
        ClusterImage image = CommandResults.latestImage(metadata).join();
        StandbyLink link = PairRules.complete(image, request);
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (MetadataCommand command :
                PairRules.create(image, request, metadata.clock().millis())) {
            done = done.thenCompose(_ -> context.submit(command));
        }
        return done.thenApply(_ -> context.changed("cluster", "", "became the standby of " + link.primaryAddress()))
                .thenApply(_ -> new Settings(
                        link.included(), link.excluded(), link.ownGroups().orElse(List.of()), link.keepMs()));
    }
}
