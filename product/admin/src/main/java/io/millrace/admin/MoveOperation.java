package io.millrace.admin;

import io.millrace.admin.DescribeMovesOperation.Plans;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.api.Futures;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ReplicaTarget;
import io.millrace.metadata.MetadataCommand.RequestMoves;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.command.ExplicitReplicationFactor;
import io.millrace.metadata.move.MovePlan;
import io.millrace.protocol.operation.OperationClient;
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
    private static final OperationType<MovePlan, Plans> TYPE =
            OperationType.json("RequestMoves", MovePlan.class, Plans.class);
    private static final OperationType<MovePlan, Plans> APPEND =
            OperationType.json("AppendMoves", MovePlan.class, Plans.class);

    /** Sends a plan of any length. */
    public static Plans send(OperationClient client, MovePlan plan) {
        List<MovePlan> parts = plan.parts();
        Plans latest = client.call(TYPE, parts.getFirst());
        for (MovePlan part : parts.subList(1, parts.size())) {
            latest = client.call(APPEND, part);
        }
        return latest;
    }

    @Override
    public OperationType<MovePlan, Plans> type() {
        return appends ? APPEND : TYPE;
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
        List<ChangeConfigs> factors = ExplicitReplicationFactor.preserve(image, targets, _ -> false);
        return context.submit(new RequestMoves(plan, appends))
                .thenCompose(
                        _ -> Futures.allOf(factors.stream().map(context::submit).toList()))
                .thenApply(_ -> Plans.of(metadata.image()));
    }
}
