package io.millrace.standby.operation;

import io.millrace.api.standby.PromoteStandbyCall;
import io.millrace.api.standby.PromoteStandbyCall.Request;
import io.millrace.api.standby.StandbyStatus;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.broker.operation.Place;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import io.millrace.standby.link.LinkSettings;
import io.millrace.standby.machine.PairRules;
import io.millrace.standby.machine.StatusReport;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;

/**
 * Begins a promotion. The director carries it out, also after a restart.
 *
 * @param local returns this broker's part of the status
 */
public record PromoteStandbyOperation(MetadataLog metadata, Supplier<StandbyStatus> local)
        implements Operation<Request, Empty> {
    @Override
    public OperationType<Request, Empty> type() {
        return PromoteStandbyCall.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.onCluster(AclOperation.ALTER, AclOperation.ALTER_CONFIGS);
    }

    @Override
    public List<String> audited(Request request) {
        return List.of(request.toString());
    }

    /** Only the director knows whether a planned switch can begin. A forced promotion does not depend on its broker. */
    @Override
    public Place<Empty> place(OperationContext context, Request request) {
        ClusterImage image = metadata.image();
        return image.brokers().keySet().stream()
                .filter(id -> !request.isForced() && image.isLowestActiveBroker(id))
                .findFirst()
                .<Place<Empty>>map(Place.Broker::new)
                .orElseGet(Place.Here::new);
    }

    @Override
    public CompletableFuture<Empty> run(OperationContext context, Request request) {
        ClusterImage image = CommandResults.latestImage(metadata).join();
        StatusReport.requirePossible(local.get(), request);
        if (!request.ownLogin().isEmpty()) {
            LinkSettings.check(request.ownLogin());
        }
        return PairRules.promote(image, request, metadata.clock().millis())
                .map(command -> context.submit(command)
                        .thenApply(_ ->
                                context.changed("cluster", "", audited(request).getFirst() + " began")))
                .orElseGet(() -> CompletableFuture.completedFuture(new Empty()));
    }
}
