package io.millrace.admin;

import io.millrace.api.admin.DescribeMovesCall.Plans;
import io.millrace.api.admin.MoveCall;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.api.Futures;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand.ChangeState;
import io.millrace.metadata.MetadataCommand.ReplicaTarget;
import io.millrace.metadata.MetadataCommand.RequestMoves;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.command.ExplicitReplicationFactor;
import io.millrace.metadata.move.MovePlan;
import io.millrace.protocol.operation.OperationType;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;

/**
 * Hands the plan of a drain or a rebalance to the controller.
 *
 * @param appends whether the request is a further part of a plan
 */
public record MoveOperation(MetadataLog metadata, boolean appends) implements Operation<MovePlan, Plans> {
    @Override
    public OperationType<MovePlan, Plans> type() {
        return appends ? MoveCall.APPEND : MoveCall.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.onCluster(AclOperation.ALTER);
    }

    @Override
    public List<String> audited(MovePlan plan) {
        return List.of(MovePlan.describe(plan.broker()));
    }

    @Override
    public CompletableFuture<Plans> run(OperationContext context, MovePlan plan) {
        ClusterImage image = CommandResults.latestImage(metadata).join();

        List<ReplicaTarget> targets = plan.steps().stream()
                .map(step -> new ReplicaTarget(step.topic(), step.partition(), step.to()))
                .toList();
        // A plan drops replicas only for lack of brokers, so the controller is to add them again later.
        List<ChangeState> factors = ExplicitReplicationFactor.preserve(image, targets, _ -> false);
        return context.submit(new RequestMoves(plan, appends))
                .thenCompose(
                        _ -> Futures.allOf(factors.stream().map(context::submit).toList()))
                .thenApply(_ -> Plans.of(metadata.image()));
    }
}
