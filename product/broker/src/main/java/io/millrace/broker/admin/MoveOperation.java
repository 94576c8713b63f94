package io.millrace.broker.admin;

import io.millrace.broker.admin.DescribeMovesOperation.Plans;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.api.Futures;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ReplicaTarget;
import io.millrace.metadata.MetadataCommand.RequestMoves;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.command.ExplicitReplicationFactor;
import io.millrace.metadata.command.MoveRequestCommands;
import io.millrace.metadata.repair.MoveKind;
import io.millrace.metadata.repair.MovePlan;
import io.millrace.protocol.operation.OperationType;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;

/**
 * Hands the plan of a drain or a rebalance to the controller. Below {@link FeatureLevel#REQUESTED_MOVES} the metadata cannot store it, so all
 * its moves start at once, at the rate of automatic moves.
 */
public record MoveOperation(MetadataLog metadata) implements Operation<MovePlan, Plans> {
    public static final OperationType<MovePlan, Plans> TYPE =
            OperationType.json("RequestMoves", MovePlan.class, Plans.class);

    @Override
    public OperationType<MovePlan, Plans> type() {
        return TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.onCluster(AclOperation.ALTER);
    }

    @Override
    public int featureLevel() {
        return FeatureLevel.SELF_REPAIR;
    }

    @Override
    public List<String> audited(MovePlan plan) {
        return List.of(MovePlan.describe(plan.broker()));
    }

    @Override
    public CompletableFuture<Plans> run(OperationContext context, MovePlan plan) {
        ClusterImage image = CommandResults.latestImage(metadata).join();
        MetadataCommand command = image.featureLevel() >= FeatureLevel.REQUESTED_MOVES
                ? new RequestMoves(plan)
                : MoveRequestCommands.start(image, MoveKind.BALANCE, plan);
        List<ReplicaTarget> targets = plan.steps().stream()
                .map(step -> new ReplicaTarget(step.topic(), step.partition(), step.to()))
                .toList();
        // A plan drops replicas only for lack of brokers, so the controller is to add them again later.
        List<ChangeConfigs> factors = ExplicitReplicationFactor.preserve(image, targets, _ -> false);
        return context.submit(command)
                .thenCompose(
                        _ -> Futures.allOf(factors.stream().map(context::submit).toList()))
                .thenApply(_ -> Plans.of(metadata.image()));
    }
}
