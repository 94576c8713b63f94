package io.millrace.broker.api.topics;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.api.RequestContext;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.CommandResult.PartitionResult;
import io.millrace.metadata.CommandResult.PartitionResults;
import io.millrace.metadata.MetadataCommand.ElectLeaders;
import io.millrace.metadata.MetadataCommand.TopicPartitions;
import io.millrace.metadata.MetadataLog;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.ElectLeadersResponseData.ReplicaElectionResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

/**
 * ElectLeaders, versions 0 to 2 (KIP-183, 460): elects preferred leaders, or any replica as leader of partitions that
 * have none.
 */
public record ElectLeadersHandler(MetadataLog metadata) implements ApiHandler<ElectLeadersRequestData> {
    private static final byte PREFERRED = 0;
    private static final byte UNCLEAN = 1;

    @Override
    public Class<ElectLeadersRequestData> requestType() {
        return ElectLeadersRequestData.class;
    }

    @Override
    public CompletionStage<ElectLeadersResponseData> handle(RequestContext context, ElectLeadersRequestData request) {
        if (request.electionType() != PREFERRED && request.electionType() != UNCLEAN) {
            return CompletableFuture.completedFuture(errorResponse(
                    request,
                    new ApiError(Errors.INVALID_REQUEST, "Unknown election type " + request.electionType() + ".")));
        }
        @Nullable
        List<TopicPartitions> topics = request.topicPartitions() == null
                ? null
                : request.topicPartitions().stream()
                        .map(topic -> new TopicPartitions(topic.topic(), List.copyOf(topic.partitions())))
                        .toList();
        ElectLeaders command = new ElectLeaders(request.electionType() == UNCLEAN, topics);
        return CommandResults.submitForResult(metadata, command, request.timeoutMs())
                .thenApply(result -> response(request, result));
    }

    private ElectLeadersResponseData response(ElectLeadersRequestData request, CommandResult result) {
        if (!(result instanceof PartitionResults elections)) {
            return errorResponse(request, CommandResults.toError(result));
        }
        Map<String, ReplicaElectionResult> byTopic = new LinkedHashMap<>();
        requestedTopics(request).forEach(topic -> byTopic.put(topic, new ReplicaElectionResult().setTopic(topic)));
        for (PartitionResult election : elections.results()) {
            byTopic.computeIfAbsent(election.topic(), topic -> new ReplicaElectionResult().setTopic(topic))
                    .partitionResult()
                    .add(toResponse(election.partition(), new ApiError(election.error(), election.message())));
        }
        return new ElectLeadersResponseData().setReplicaElectionResults(List.copyOf(byTopic.values()));
    }

    /** If the request is for all partitions, every topic has a result, even an empty one. */
    private Stream<String> requestedTopics(ElectLeadersRequestData request) {
        ClusterImage image = metadata.image();
        return request.topicPartitions() == null
                ? image.topics().keySet().stream()
                : request.topicPartitions().stream().map(ElectLeadersRequestData.TopicPartitions::topic);
    }

    private static ElectLeadersResponseData errorResponse(ElectLeadersRequestData request, ApiError error) {
        ElectLeadersResponseData response =
                new ElectLeadersResponseData().setErrorCode(error.error().code());
        if (request.topicPartitions() != null) {
            for (ElectLeadersRequestData.TopicPartitions topic : request.topicPartitions()) {
                ReplicaElectionResult result = new ReplicaElectionResult().setTopic(topic.topic());
                topic.partitions().forEach(index -> result.partitionResult().add(toResponse(index, error)));
                response.replicaElectionResults().add(result);
            }
        }
        return response;
    }

    private static ElectLeadersResponseData.PartitionResult toResponse(int index, ApiError error) {
        return new ElectLeadersResponseData.PartitionResult()
                .setPartitionId(index)
                .setErrorCode(error.error().code())
                .setErrorMessage(CommandResults.errorMessage(error));
    }
}
