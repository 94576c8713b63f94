package io.millrace.broker.api.configs;

import io.millrace.broker.access.DeadLetterUser;
import io.millrace.broker.api.ChangeSubmitter;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.api.Futures;
import io.millrace.broker.api.RequestContext;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.ReadOnly;
import io.millrace.metadata.config.KeysWithoutEffect;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the changes of one AlterConfigs or IncrementalAlterConfigs request. Each resource succeeds or fails
 * independently.
 */
public record ConfigChanges(
        MetadataLog metadata, ChangeSubmitter submitter, RequestContext context, boolean validateOnly) {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigChanges.class);

    /** A resource as requests name it. */
    record ResourceId(byte type, String name) {
        private ConfigResource toResource() {
            ConfigResource.Type knownType = ConfigResource.Type.forId(type);
            if (knownType == ConfigResource.Type.UNKNOWN) {
                throw new InvalidRequestException("Unknown resource type " + type + ".");
            }
            return new ConfigResource(knownType, name);
        }
    }

    /** Turns what a request says about one resource into a change. */
    interface Planner {
        /** @throws ApiException if the change is invalid */
        ConfigChange plan(ClusterImage image, ConfigResource resource);
    }

    /** The part of a request that concerns one resource. */
    record ResourceChange(ResourceId id, Planner planner) {}

    /** The error, or success, of one resource. */
    record ResourceResult(ResourceId id, ApiError error) {}

    /** Returns the results in the order of the changes. */
    CompletableFuture<List<ResourceResult>> apply(List<ResourceChange> changes) {
        var counts = changes.stream().collect(Collectors.groupingBy(ResourceChange::id, Collectors.counting()));
        return Futures.collect(changes.stream()
                .map(change -> (counts.getOrDefault(change.id(), 0L) > 1 ? duplicateError() : apply(change))
                        .thenApply(error -> new ResourceResult(change.id(), error)))
                .toList());
    }

    private static CompletableFuture<ApiError> duplicateError() {
        return CompletableFuture.completedFuture(
                new ApiError(Errors.INVALID_REQUEST, "The request contains this resource more than once."));
    }

    private CompletableFuture<ApiError> apply(ResourceChange change) {
        try {
            return submit(plan(change, metadata.image()));
        } catch (ApiException _) {
            // The client may have just created the topic through another broker, so only the latest image decides.
            return CommandResults.latestImage(metadata).thenCompose(image -> apply(change, image));
        }
    }

    private CompletableFuture<ApiError> apply(ResourceChange change, ClusterImage image) {
        try {
            return submit(plan(change, image));
        } catch (ApiException e) {
            return CompletableFuture.completedFuture(
                    new ApiError(Errors.forException(e), String.valueOf(e.getMessage())));
        }
    }

    /** The keys for replicas concern this cluster, so a read-only topic can have its own. */
    private ConfigChange plan(ResourceChange change, ClusterImage image) {
        ConfigChange planned = change.planner().plan(image, change.id().toResource());
        if (planned.resource().type() == ConfigResource.Type.TOPIC
                && !Stream.concat(planned.set().keySet().stream(), planned.remove().stream())
                        .allMatch(key -> key.endsWith(".replicas")
                                || (key.equals(TopicConfig.CLEANUP_POLICY_CONFIG)
                                        && planned.set().containsKey(key)
                                        && ReadOnly.awaitsCleanupPolicy(
                                                image, change.id().name())))) {
            ReadOnly.topic(image, change.id().name())
                    .filter(_ -> !context.access().isBroker())
                    .ifPresent(reason -> {
                        throw new PolicyViolationException(reason);
                    });
        }
        return planned;
    }

    private CompletableFuture<ApiError> submit(ConfigChange change) {
        if (change.set().isEmpty() && change.remove().isEmpty()) {
            return CompletableFuture.completedFuture(ApiError.NONE);
        }
        if (!validateOnly) {
            warnOfKeysWithoutEffect(change.resource(), change.set().keySet());
        }
        return submitter.submit(
                context.access(), DeadLetterUser.recorded(metadata.image(), change, context.access()), validateOnly);
    }

    /** @param keys that a client sets */
    public static void warnOfKeysWithoutEffect(ConfigResource resource, Set<String> keys) {
        KeysWithoutEffect.warning(KeysWithoutEffect.among(resource.type(), keys))
                .ifPresent(warning -> LOG.warn("Configuration of {}: {}", resource, warning));
    }
}
