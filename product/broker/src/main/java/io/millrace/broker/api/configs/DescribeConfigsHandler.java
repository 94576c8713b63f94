package io.millrace.broker.api.configs;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.api.RequestContext;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.config.DescribedConfig;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.SharedConfigDescriptions;
import io.millrace.metadata.config.keys.TopicConfigs;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * DescribeConfigs, versions 1 to 4 (KIP-133, 226, 569, 1000).
 *
 * <p>Gap: loggers cannot be configured yet and are described as empty.
 */
public record DescribeConfigsHandler(int brokerId, MetadataLog metadata, EffectiveConfig effective)
        implements ApiHandler<DescribeConfigsRequestData> {
    @Override
    public Class<DescribeConfigsRequestData> requestType() {
        return DescribeConfigsRequestData.class;
    }

    @Override
    public CompletionStage<DescribeConfigsResponseData> handle(
            RequestContext context, DescribeConfigsRequestData request) {
        short version = context.apiVersion();
        DescribeConfigsResponseData response = new ResponseBuilder(metadata.image(), version, request).response();
        // The client may have just created the topic through another broker.
        boolean isTopicMissing = response.results().stream()
                .anyMatch(result -> result.errorCode() == Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
        return isTopicMissing
                ? CommandResults.latestImage(metadata)
                        .thenApply(image -> new ResponseBuilder(image, version, request).response())
                : CompletableFuture.completedFuture(response);
    }

    /** Builds the response from one cluster image. */
    private final class ResponseBuilder {
        private final ClusterImage image;
        private final DescribeConfigsRequestData request;
        private final SharedConfigResults shared;
        private final SharedConfigDescriptions topics;
        private final SharedConfigDescriptions groups;
        private final SharedConfigDescriptions clientMetrics;
        private final Map<String, List<DescribedConfig>> brokers = new HashMap<>();

        ResponseBuilder(ClusterImage image, short version, DescribeConfigsRequestData request) {
            this.image = image;
            this.request = request;
            this.shared = new SharedConfigResults(version, request);
            this.topics = effective.describeTopics(image);
            this.groups = effective.describeGroups(image);
            this.clientMetrics = effective.describeClientMetrics(image);
        }

        DescribeConfigsResponseData response() {
            List<DescribeConfigsResult> results =
                    new ArrayList<>(request.resources().size());
            for (DescribeConfigsResource resource : request.resources()) {
                results.add(result(resource)
                        .setResourceType(resource.resourceType())
                        .setResourceName(resource.resourceName()));
            }
            return new DescribeConfigsResponseData().setResults(results);
        }

        private DescribeConfigsResult result(DescribeConfigsResource resource) {
            try {
                List<DescribeConfigsResourceResult> configs = shared.results(describe(resource));
                return new DescribeConfigsResult().setConfigs(selectKeys(resource, configs));
            } catch (ApiException e) {
                return new DescribeConfigsResult()
                        .setErrorCode(Errors.forException(e).code())
                        .setErrorMessage(e.getMessage());
            }
        }

        private static List<DescribeConfigsResourceResult> selectKeys(
                DescribeConfigsResource resource, List<DescribeConfigsResourceResult> configs) {
            List<String> keys = resource.configurationKeys();
            return keys == null || keys.isEmpty()
                    ? configs
                    : configs.stream()
                            .filter(config -> keys.contains(config.name()))
                            .toList();
        }

        private List<DescribedConfig> describe(DescribeConfigsResource resource) {
            String name = resource.resourceName();
            return switch (ConfigResource.Type.forId(resource.resourceType())) {
                case TOPIC -> topic(name, resource.configurationKeys());
                case BROKER -> brokers.computeIfAbsent(name, id -> broker(image, id));
                case BROKER_LOGGER -> logger(name);
                case GROUP -> group(name);
                case CLIENT_METRICS -> clientMetrics(name);
                case UNKNOWN ->
                    throw new InvalidRequestException("Unknown resource type " + resource.resourceType() + ".");
            };
        }

        private List<DescribedConfig> topic(String name, @Nullable List<String> keys) {
            Topic.validate(name);
            if (image.topic(name).isEmpty()) {
                throw new UnknownTopicOrPartitionException("");
            }
            return keys == null || !keys.contains(TopicConfigs.COPIED_FROM)
                    ? topics.of(name)
                    : Stream.concat(topics.of(name).stream(), effective.describeOrigin(image, name).stream())
                            .toList();
        }

        private List<DescribedConfig> group(String name) {
            requireName(name, "The name of the group is empty.");
            return groups.of(name);
        }

        private List<DescribedConfig> clientMetrics(String name) {
            requireName(name, "Client metrics subscription name must not be empty");
            return clientMetrics.of(name);
        }
    }

    private List<DescribedConfig> broker(ClusterImage image, String name) {
        if (name.isEmpty()) {
            return effective.describeBrokerDefault(image);
        }
        requireThisBroker(name);
        return effective.describeBroker(image);
    }

    private List<DescribedConfig> logger(String name) {
        requireThisBroker(name);
        return List.of();
    }

    private static void requireName(String name, String errorMessage) {
        if (name.isEmpty()) {
            throw new InvalidRequestException(errorMessage);
        }
    }

    private void requireThisBroker(String name) {
        if (!name.equals(Integer.toString(brokerId))) {
            throw new InvalidRequestException((name.matches("\\d+")
                            ? "Unexpected broker id, expected " + brokerId + " or empty string, but received " + name
                            : "Broker id must be an integer, but it is: " + name)
                    + ". Send the request to the broker whose configuration it is for.");
        }
    }
}
