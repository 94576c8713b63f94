package io.millrace.broker.api.topics;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.api.Futures;
import io.millrace.broker.api.RequestContext;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.CommandResult.PartitionResult;
import io.millrace.metadata.CommandResult.PartitionResults;
import io.millrace.metadata.MetadataCommand.AlterReassignments;
import io.millrace.metadata.MetadataCommand.ReplicaTarget;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.command.ExplicitReplicationFactor;
import io.millrace.metadata.config.CordonedLogDirs;
import io.millrace.metadata.team.TeamLimits;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignablePartition;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData.ReassignableTopic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignablePartitionResponse;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignableTopicResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

/** AlterPartitionReassignments, versions 0 and 1: starts, changes and cancels reassignments (KIP-455, 860). */
public record AlterPartitionReassignmentsHandler(MetadataLog metadata)
        implements ApiHandler<AlterPartitionReassignmentsRequestData> {
    @Override
    public Class<AlterPartitionReassignmentsRequestData> requestType() {
        return AlterPartitionReassignmentsRequestData.class;
    }

    @Override
    public CompletionStage<AlterPartitionReassignmentsResponseData> handle(
            RequestContext context, AlterPartitionReassignmentsRequestData request) {
        List<ReplicaTarget> targets = new ArrayList<>();
        for (ReassignableTopic topic : request.topics()) {
            for (ReassignablePartition partition : topic.partitions()) {
                @Nullable List<Integer> replicas = partition.replicas();
                targets.add(new ReplicaTarget(
                        topic.name(), partition.partitionIndex(), replicas == null ? null : List.copyOf(replicas)));
            }
        }
        boolean allowFactorChange = request.allowReplicationFactorChange();
        return reassign(new AlterReassignments(targets, allowFactorChange, true), request.timeoutMs())
                .thenApply(result -> response(request, result).setAllowReplicationFactorChange(allowFactorChange));
    }

    /** Returns one result per target, or the error that applies to all of them. */
    CompletableFuture<CommandResult> reassign(AlterReassignments command, int timeoutMs) {
        return CommandResults.latestImage(metadata).thenCompose(image -> reassign(image, command, timeoutMs));
    }

    private CompletableFuture<CommandResult> reassign(ClusterImage image, AlterReassignments command, int timeoutMs) {
        List<ReplicaTarget> accepted = command.targets().stream()
                .filter(target -> refusal(image, target).isEmpty())
                .toList();
        return CommandResults.submitForResult(
                        metadata,
                        new AlterReassignments(accepted, command.allowReplicationFactorChange(), command.pins()),
                        timeoutMs)
                .thenCompose(result -> result instanceof PartitionResults results
                        ? updateReplicationFactors(image, accepted, results.results(), timeoutMs)
                                .thenApply(_ -> withRefusals(image, command.targets(), results.results()))
                        : CompletableFuture.completedFuture(result));
    }

    /**
     * Returns a cordoned broker that would get a new replica (KIP-1066). Replicas that are already on a cordoned broker
     * may stay there, while Kafka rejects such a reassignment, too.
     */
    private static Optional<BrokerRegistration> cordonedBrokerOfNewReplica(ClusterImage image, ReplicaTarget target) {
        @Nullable List<Integer> replicas = target.replicas();
        if (replicas == null) {
            return Optional.empty();
        }
        List<Integer> currentReplicas = image.topic(target.topic())
                .filter(topic -> topic.hasPartition(target.partition()))
                .map(topic -> topic.partitions().get(target.partition()).replicas())
                .orElse(List.of());
        return replicas.stream()
                .filter(id -> !currentReplicas.contains(id))
                .flatMap(id -> Optional.ofNullable(image.brokers().get(id)).stream())
                .filter(broker -> CordonedLogDirs.coverAll(image, broker))
                .findFirst();
    }

    private static Optional<ApiError> refusal(ClusterImage image, ReplicaTarget target) {
        return cordonedBrokerOfNewReplica(image, target)
                .map(broker -> new ApiError(
                        Errors.INVALID_REPLICA_ASSIGNMENT,
                        "The manual partition assignment includes broker " + broker.id()
                                + ", but all its log directories are cordoned."))
                .or(() ->
                        factorOutsideRange(image, target).map(reason -> new ApiError(Errors.POLICY_VIOLATION, reason)));
    }

    /** A partition can move with a factor that is older than the limit. */
    private static Optional<String> factorOutsideRange(ClusterImage image, ReplicaTarget target) {
        @Nullable List<Integer> replicas = target.replicas();
        if (replicas == null) {
            return Optional.empty();
        }
        return image.topic(target.topic())
                .filter(topic -> topic.hasPartition(target.partition())
                        && topic.partitions()
                                        .get(target.partition())
                                        .targetReplicas()
                                        .size()
                                != replicas.size())
                .flatMap(topic -> TeamLimits.replicationFactorRefusal(image, topic.name(), replicas.size()));
    }

    private static CommandResult withRefusals(
            ClusterImage image, List<ReplicaTarget> targets, List<PartitionResult> results) {
        Iterator<PartitionResult> resultIterator = results.iterator();
        return new PartitionResults(targets.stream()
                .map(target -> refusal(image, target)
                        .map(error -> new PartitionResult(
                                target.topic(),
                                Uuid.ZERO_UUID,
                                target.partition(),
                                error.error(),
                                error.message(),
                                null))
                        .orElseGet(resultIterator::next))
                .toList());
    }

    private CompletableFuture<Void> updateReplicationFactors(
            ClusterImage image, List<ReplicaTarget> targets, List<PartitionResult> results, int timeoutMs) {
        List<ReplicaTarget> reassigned = IntStream.range(0, targets.size())
                .filter(i -> results.get(i).error() == Errors.NONE)
                .mapToObj(targets::get)
                .toList();
        return Futures.allOf(
                ExplicitReplicationFactor.preserve(
                                image,
                                reassigned,
                                broker -> broker.active() && !CordonedLogDirs.coverAll(image, broker))
                        .stream()
                        .map(change -> CommandResults.submit(metadata, change, timeoutMs))
                        .toList());
    }

    private static AlterPartitionReassignmentsResponseData response(
            AlterPartitionReassignmentsRequestData request, CommandResult result) {
        if (!(result instanceof PartitionResults results)) {
            ApiError error = CommandResults.toError(result);
            return new AlterPartitionReassignmentsResponseData()
                    .setErrorCode(error.error().code())
                    .setErrorMessage(error.message());
        }
        AlterPartitionReassignmentsResponseData response = new AlterPartitionReassignmentsResponseData();
        if (!request.topics().isEmpty()) {
            response.setErrorMessage(null);
        }
        Iterator<PartitionResult> resultIterator = results.results().iterator();
        for (ReassignableTopic topic : request.topics()) {
            ReassignableTopicResponse topicResponse = new ReassignableTopicResponse().setName(topic.name());
            for (int i = 0; i < topic.partitions().size(); i++) {
                topicResponse.partitions().add(toResponse(resultIterator.next()));
            }
            response.responses().add(topicResponse);
        }
        return response;
    }

    private static ReassignablePartitionResponse toResponse(PartitionResult result) {
        return new ReassignablePartitionResponse()
                .setPartitionIndex(result.partition())
                .setErrorCode(result.error().code())
                .setErrorMessage(result.error() == Errors.NONE ? null : result.message());
    }
}
