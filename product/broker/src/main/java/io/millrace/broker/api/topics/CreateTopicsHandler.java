package io.millrace.broker.api.topics;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.api.Futures;
import io.millrace.broker.api.RequestContext;
import io.millrace.broker.api.configs.ConfigChanges;
import io.millrace.broker.topics.TopicDefaults;
import io.millrace.broker.topics.TopicPlan;
import io.millrace.broker.topics.TopicPlan.Planned;
import io.millrace.broker.topics.TopicPlan.Refused;
import io.millrace.broker.topics.TopicPlanner;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.ReadOnly;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.config.ConfigChangePlanner;
import io.millrace.metadata.config.DescribedConfig;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.keys.TopicConfigs;
import io.millrace.metadata.controller.ReplicaPlacement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicConfigs;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/**
 * CreateTopics, versions 2 to 7 (KIP-4, 195, 361, 464, 525, 599). Each topic succeeds or fails independently. The
 * response is sent when all accepted topics are durable and can be used.
 */
public record CreateTopicsHandler(
        MetadataLog metadata, TopicDefaults defaults, EffectiveConfig effective, ConfigChangePlanner configPlanner)
        implements ApiHandler<CreateTopicsRequestData> {
    private static final int FIRST_VERSION_WITH_QUOTA_ERROR = 6;

    @Override
    public Class<CreateTopicsRequestData> requestType() {
        return CreateTopicsRequestData.class;
    }

    @Override
    public CompletionStage<CreateTopicsResponseData> handle(RequestContext context, CreateTopicsRequestData request) {
        Plans plans = plans(context, metadata.image(), request);
        return plans.anyRefused()
                ? CommandResults.latestImage(metadata)
                        .thenCompose(image -> execute(context, plans(context, image, request), request))
                : execute(context, plans, request);
    }

    /**
     * The plans for all topics of a request.
     *
     * @param image cluster image that includes the accepted topics
     */
    private record Plans(Map<String, TopicPlan> byTopic, ClusterImage image) {
        /** The latest cluster image may accept a topic that an older one refuses. */
        boolean anyRefused() {
            return byTopic.values().stream().anyMatch(Refused.class::isInstance);
        }
    }

    private Plans plans(RequestContext context, ClusterImage image, CreateTopicsRequestData request) {
        TopicPlanner planner = new TopicPlanner(image, defaults, (name, configs) -> configError(image, name, configs));
        Map<String, Integer> occurrences = new HashMap<>();
        request.topics().forEach(topic -> occurrences.merge(topic.name(), 1, Integer::sum));
        Optional<String> limitError = PartitionLimits.check(
                image, request.topics().stream().mapToLong(planner::partitions).sum());
        Map<String, TopicPlan> plans = new LinkedHashMap<>();
        for (CreatableTopic topic : request.topics()) {
            Integer count = occurrences.remove(topic.name());
            if (count != null) {
                plans.put(
                        topic.name(),
                        plan(
                                planner,
                                topic,
                                count,
                                limitError.or(() -> refusalOfStandby(context, image, request, topic))));
            }
        }
        return new Plans(plans, planner.image());
    }

    private CompletableFuture<CreateTopicsResponseData> execute(
            RequestContext context, Plans plans, CreateTopicsRequestData request) {
        PartitionChangeQuota quota = new PartitionChangeQuota(context, FIRST_VERSION_WITH_QUOTA_ERROR);
        List<CompletableFuture<CreatableTopicResult>> results = new ArrayList<>();
        plans.byTopic()
                .forEach((name, plan) -> results.add(execute(
                        request.validateOnly() ? plan : holdIfCopy(context, plans.image(), quota.apply(plan)),
                        name,
                        plans.image(),
                        request)));
        return Futures.collect(results).thenApply(CreateTopicsHandler::response);
    }

    /** Below feature level 12, the broker that creates a standby's copies may do that as a client. */
    private static Optional<String> refusalOfStandby(
            RequestContext context, ClusterImage image, CreateTopicsRequestData request, CreatableTopic topic) {
        return ReadOnly.topicOfClient(image, topic.name())
                .filter(_ -> !(request.validateOnly() && topic.name().startsWith(InternalTopics.PROBE_PREFIX)))
                .filter(_ ->
                        StandbyMarks.storesRoles(image) && !context.access().isBroker());
    }

    /** A standby's new copy must not acknowledge the records of a producer that is already waiting for the topic. */
    private static TopicPlan holdIfCopy(RequestContext context, ClusterImage image, TopicPlan plan) {
        return ReadOnly.followsAnotherCluster(image)
                        && context.access().isBroker()
                        && plan instanceof Planned(CreateTopic command)
                        && command.configs().containsKey(TopicConfigs.COPIED_FROM)
                ? new Planned(StandbyMarks.held(command))
                : plan;
    }

    private Optional<Refused> configError(ClusterImage image, String topic, Map<String, String> configs) {
        try {
            configPlanner.newTopic(image, topic, configs);
            return Optional.empty();
        } catch (ApiException e) {
            Errors error = e instanceof PolicyViolationException ? Errors.POLICY_VIOLATION : Errors.INVALID_CONFIG;
            return Optional.of(new Refused(error, String.valueOf(e.getMessage())));
        }
    }

    private static TopicPlan plan(
            TopicPlanner planner, CreatableTopic topic, int occurrences, Optional<String> violation) {
        if (occurrences > 1) {
            return new Refused(Errors.INVALID_REQUEST, "Duplicate topic name.");
        }
        if (topic.name().equals(Topic.CLUSTER_METADATA_TOPIC_NAME)) {
            return new Refused(
                    Errors.INVALID_REQUEST, "Creation of internal topic " + topic.name() + " is prohibited.");
        }
        return violation
                .<TopicPlan>map(message -> new Refused(Errors.POLICY_VIOLATION, message))
                .orElseGet(() -> planner.create(
                        topic, Uuid.randomUuid(), ThreadLocalRandom.current().nextInt(ReplicaPlacement.RANDOM_BOUND)));
    }

    /** @param image includes the topic unless it was refused */
    private CompletableFuture<CreatableTopicResult> execute(
            TopicPlan plan, String name, ClusterImage image, CreateTopicsRequestData request) {
        return switch (plan) {
            case Refused refused ->
                CompletableFuture.completedFuture(result(name, new ApiError(refused.error(), refused.message())));
            case Planned(CreateTopic command)
            when request.validateOnly() -> CompletableFuture.completedFuture(createdResult(command, image));
            case Planned(CreateTopic command) -> {
                ConfigChanges.warnOfKeysWithoutEffect(
                        new ConfigResource(ConfigResource.Type.TOPIC, name),
                        command.configs().keySet());
                yield CommandResults.submit(metadata, command, request.timeoutMs())
                        .thenApply(error -> error.isSuccess() ? createdResult(command, image) : result(name, error));
            }
            case Planned other -> throw new IllegalStateException("Not a command that creates a topic: " + other);
        };
    }

    private CreatableTopicResult createdResult(CreateTopic command, ClusterImage image) {
        return result(command.name(), ApiError.NONE)
                .setTopicId(command.id())
                .setNumPartitions(command.assignment().size())
                .setReplicationFactor((short) command.assignment().getFirst().size())
                .setConfigs(effective.describeTopic(image, command.name()).stream()
                        .map(CreateTopicsHandler::configEntry)
                        .toList());
    }

    private static CreatableTopicConfigs configEntry(DescribedConfig config) {
        return new CreatableTopicConfigs()
                .setName(config.key().name())
                .setValue(config.value())
                .setReadOnly(config.readOnly())
                .setConfigSource(config.source().id())
                .setIsSensitive(config.key().sensitive());
    }

    private static CreatableTopicResult result(String name, ApiError error) {
        return new CreatableTopicResult()
                .setName(name)
                .setErrorCode(error.error().code())
                .setErrorMessage(CommandResults.errorMessage(error));
    }

    private static CreateTopicsResponseData response(List<CreatableTopicResult> results) {
        CreateTopicsResponseData response = new CreateTopicsResponseData();
        results.forEach(response.topics()::add);
        return response;
    }
}
