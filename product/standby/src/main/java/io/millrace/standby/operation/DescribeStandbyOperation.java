package io.millrace.standby.operation;

import io.millrace.api.standby.StandbyStatus;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.broker.operation.Place;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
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
                : new Place.AllBrokers<>((parts, _) -> visible(context, merge(parts)));
    }

    @Override
    public CompletableFuture<StandbyStatus> run(OperationContext context, Empty request) {
        return CompletableFuture.completedFuture(visible(context, local.get()));
    }

    private static StandbyStatus visible(OperationContext context, StandbyStatus status) {
        return status.with(
                status.topics().stream()
                        .filter(topic ->
                                context.access().allows(AclOperation.DESCRIBE, ResourceType.TOPIC, topic.name()))
                        .toList(),
                status.groupsBehind().stream()
                        .filter(group -> context.access().allows(AclOperation.DESCRIBE, ResourceType.GROUP, group))
                        .toList());
    }

    /** Takes the director's part, and adds the topics that a leader has stopped. */
    public static StandbyStatus merge(List<StandbyStatus> parts) {
        StandbyStatus directed = parts.stream()
                .min(Comparator.comparing((StandbyStatus part) -> part.state().equals(StandbyStatus.NONE))
                        .thenComparing(part -> part.state().equals(StandbyStatus.STARTING)))
                .orElse(StandbyStatus.NO_STANDBY);
        Map<String, StandbyStatus.Topic> topics = new TreeMap<>();
        directed.topics().forEach(topic -> topics.put(topic.name(), topic));
        parts.stream()
                .flatMap(part -> part.stoppedTopics().stream())
                .forEach(stopped -> topics.merge(
                        stopped.name(),
                        stopped,
                        (known, _) -> known.state().equals(StandbyStatus.FOLLOWING) ? stopped : known));
        return directed.with(List.copyOf(topics.values()), directed.groupsBehind());
    }
}
