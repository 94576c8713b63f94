package io.millrace.broker.api.topics;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.api.Futures;
import io.millrace.broker.api.RequestContext;
import io.millrace.broker.topics.TopicDefaults;
import io.millrace.broker.topics.TopicPlan;
import io.millrace.broker.topics.TopicPlan.Planned;
import io.millrace.broker.topics.TopicPlan.Refused;
import io.millrace.broker.topics.TopicPlanner;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.ReadOnly;
import io.millrace.metadata.controller.ReplicaPlacement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/** CreatePartitions, versions 0 to 3 (KIP-195, 599): adds partitions to topics. */
public record CreatePartitionsHandler(MetadataLog metadata, TopicDefaults defaults)
        implements ApiHandler<CreatePartitionsRequestData> {
    private static final int FIRST_VERSION_WITH_QUOTA_ERROR = 3;

    @Override
    public Class<CreatePartitionsRequestData> requestType() {
        return CreatePartitionsRequestData.class;
    }

    @Override
    public CompletionStage<CreatePartitionsResponseData> handle(
            RequestContext context, CreatePartitionsRequestData request) {
        return CommandResults.latestImage(metadata).thenCompose(image -> createPartitions(context, image, request));
    }

    private CompletableFuture<CreatePartitionsResponseData> createPartitions(
            RequestContext context, ClusterImage image, CreatePartitionsRequestData request) {
        PartitionChangeQuota quota = new PartitionChangeQuota(context, FIRST_VERSION_WITH_QUOTA_ERROR);
        TopicPlanner planner = new TopicPlanner(image, defaults, (_, _) -> Optional.empty());
        Map<String, Integer> occurrences = new HashMap<>();
        request.topics().forEach(topic -> occurrences.merge(topic.name(), 1, Integer::sum));
        Optional<String> limitError = PartitionLimits.check(
                image, request.topics().stream().mapToLong(planner::increase).sum());
        List<CompletableFuture<CreatePartitionsTopicResult>> results = new ArrayList<>();
        for (CreatePartitionsTopic topic : request.topics()) {
            Integer count = occurrences.remove(topic.name());
            if (count != null) {
                TopicPlan plan = plan(
                        planner,
                        topic,
                        count,
                        ReadOnly.topic(image, topic.name())
                                .filter(_ -> !context.access().isBroker())
                                .or(() -> limitError));
                results.add(execute(request.validateOnly() ? plan : quota.apply(plan), topic.name(), request));
            }
        }
        return Futures.collect(results).thenApply(new CreatePartitionsResponseData()::setResults);
    }

    private static TopicPlan plan(
            TopicPlanner planner, CreatePartitionsTopic topic, int occurrences, Optional<String> violation) {
        if (occurrences > 1) {
            return new Refused(Errors.INVALID_REQUEST, "Duplicate topic name.");
        }
        return violation
                .<TopicPlan>map(message -> new Refused(Errors.POLICY_VIOLATION, message))
                .orElseGet(() -> planner.addPartitions(
                        topic, ThreadLocalRandom.current().nextInt(ReplicaPlacement.RANDOM_BOUND)));
    }

    private CompletableFuture<CreatePartitionsTopicResult> execute(
            TopicPlan plan, String name, CreatePartitionsRequestData request) {
        return switch (plan) {
            case Refused refused ->
                CompletableFuture.completedFuture(result(name, new ApiError(refused.error(), refused.message())));
            case Planned planned
            when request.validateOnly() -> CompletableFuture.completedFuture(result(name, ApiError.NONE));
            case Planned planned ->
                CommandResults.submit(metadata, planned.command(), request.timeoutMs())
                        .thenApply(error -> result(name, error));
        };
    }

    private static CreatePartitionsTopicResult result(String name, ApiError error) {
        return new CreatePartitionsTopicResult()
                .setName(name)
                .setErrorCode(error.error().code())
                .setErrorMessage(CommandResults.errorMessage(error));
    }
}
