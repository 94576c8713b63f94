package io.millrace.standby.operation;

import io.millrace.api.standby.StandbyStatus;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.broker.operation.Place;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import io.millrace.standby.machine.StatusReport;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Collects the status of a standby from all brokers.
 *
 * @param local returns this broker's part
 */
public record DescribeStandbyOperation(Supplier<StandbyStatus> local) implements Operation<Empty, StandbyStatus> {
    @Override
    public OperationType<Empty, StandbyStatus> type() {
        return StandbyStatus.TYPE;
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
    public Place<StandbyStatus> place(OperationContext context, Empty request) {
        return local.get().equals(StandbyStatus.NO_STANDBY)
                ? new Place.Here<>()
                : new Place.AllBrokers<>((parts, _) -> visible(context, StatusReport.merge(parts)));
    }

    @Override
    public CompletableFuture<StandbyStatus> run(OperationContext context, Empty request) {
        return CompletableFuture.completedFuture(visible(context, local.get()));
    }

    /** Refusals and the problem of schemas name topics, groups and subjects, so only those who could promote the cluster see them, and the problems of the other cluster. */
    private static StandbyStatus visible(OperationContext context, StandbyStatus status) {
        boolean mayPromote = context.access().allows(AclOperation.ALTER, ResourceType.CLUSTER, Resource.CLUSTER_NAME);
        StandbyStatus.Peer peer = status.peer();
        return new StandbyStatus(
                status.state(),
                status.primaryId(),
                status.primaryAddress(),
                status.selection(),
                status.lagMs(),
                status.problem(),
                status.hasRefusedLogin(),
                status.hasGivenUpRole(),
                status.topics().stream()
                        .filter(topic ->
                                context.access().allows(AclOperation.DESCRIBE, ResourceType.TOPIC, topic.name()))
                        .toList(),
                status.groupsBehind().stream()
                        .filter(group -> context.access().allows(AclOperation.DESCRIBE, ResourceType.GROUP, group))
                        .toList(),
                mayPromote ? status.schemaProblem() : "",
                mayPromote ? status.refusals() : List.of(),
                mayPromote ? peer : new StandbyStatus.Peer(peer.state(), peer.address(), ""));
    }
}
