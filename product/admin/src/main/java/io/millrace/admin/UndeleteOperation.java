package io.millrace.admin;

import io.millrace.api.admin.UndeleteCall;
import io.millrace.api.admin.UndeleteCall.Request;
import io.millrace.broker.api.topics.PartitionLimits;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.DeletedTopics.Kept;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.MetadataCommand.RestoreTopic;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.config.TeamRanges;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.metadata.team.TeamLimits;
import io.millrace.protocol.ErrorMapping;
import io.millrace.protocol.TimeRetention;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import io.millrace.storage.LogStore.RetentionHold;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.protocol.Errors;

/**
 * Restores a deleted topic.
 *
 * @param jobs knows whether queues read the topic
 */
public record UndeleteOperation(MetadataLog metadata, TeamRanges ranges, RetentionHold jobs)
        implements Operation<Request, Empty> {
    @Override
    public OperationType<Request, Empty> type() {
        return UndeleteCall.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.PER_RESOURCE;
    }

    @Override
    public void authorize(OperationContext context, Request request) {
        String former = FreeTopicOperation.requireDelete(context.access(), metadata, request.topicId());
        if (!context.access().allowsOnCluster(AclOperation.CREATE)) {
            context.requireOnTopic(AclOperation.CREATE, request.name());
        }
        if (request.retentionMs().isPresent()) {
            context.requireOnTopic(AclOperation.ALTER_CONFIGS, request.name());
        }
        if (!former.equals(request.name())) {
            // Other ACLs will apply to the records, so the client needs what it would need to copy the topic.
            context.requireOnTopic(AclOperation.READ, former);
            context.requireOnTopic(AclOperation.DESCRIBE_CONFIGS, former);
            context.requireOnTopic(AclOperation.WRITE, request.name());
        }
    }

    @Override
    public List<String> audited(Request request) {
        String former =
                FreeTopicOperation.find(metadata.image(), request.topicId()).name();
        return List.of("topic " + former + (former.equals(request.name()) ? "" : " as " + request.name()));
    }

    @Override
    public CompletableFuture<Empty> run(OperationContext context, Request request) {
        Kept kept = FreeTopicOperation.find(metadata.image(), request.topicId());
        String name = request.name();
        boolean isRenamed = !name.equals(kept.name());
        if (isRenamed && InternalTopics.isReserved(name)) {
            throw Errors.INVALID_TOPIC_EXCEPTION.exception("'" + name + "' is the name of an internal topic.");
        }
        int partitions = kept.topic().partitions().size();
        Optional<String> violation = PartitionLimits.check(
                        metadata.image(), Math.min(partitions, PartitionLimits.PER_REQUEST))
                .or(() -> retentionRefusal(kept, request.retentionMs(), isRenamed))
                .or(() -> isRenamed || request.retentionMs().isPresent()
                        ? outsideRanges(kept, request)
                        : Optional.empty());
        if (violation.isPresent()) {
            throw Errors.POLICY_VIOLATION.exception(violation.get());
        }
        if (!context.partitionQuota().test(partitions)) {
            throw Errors.THROTTLING_QUOTA_EXCEEDED.exception(PartitionLimits.QUOTA_MESSAGE);
        }
        // A leader that has missed the deletion would add a producer's next transaction to the one whose marker it
        // lacks.
        new CatchUpOperation(metadata)
                .await(
                        context,
                        kept.topic().partitions().stream()
                                .flatMap(partition -> partition.replicas().stream())
                                .distinct()
                                .toList());
        return context.submit(new RestoreTopic(kept.id(), name, Uuid.randomUuid()))
                .thenCompose(_ -> changeRetention(context, request))
                .thenApply(_ ->
                        context.changed("topic", name, isRenamed ? "undeleted, from " + kept.name() : "undeleted"));
    }

    /** No record is newer than the deletion. If only some have expired, the topic is as it would be without the deletion. */
    private Optional<String> retentionRefusal(Kept kept, Optional<Long> chosenMs, boolean isRenamed) {
        ConfigValues values = ranges.effective().topicValues(metadata.image(), kept.configs());
        TimeRetention present =
                TimeRetention.of(key -> values.find(key).map(Object::toString).orElse(null));
        if (chosenMs.isPresent()) {
            long presentMs = values.longValue(TopicConfig.RETENTION_MS_CONFIG);
            return chosenMs.filter(ms -> ms != -1 && (presentMs < 0 || ms < presentMs))
                    .map(ms -> "The retention of " + ms + " ms is shorter than the topic's retention.ms=" + presentMs
                            + ". Choose a longer one, or -1.");
        }
        boolean hasExpired =
                present.hasExpired(kept.deletedMs(), metadata.clock().expiryMs());
        if ((hasExpired || (isRenamed && present.retentionMs() >= 0)) && isHeld(kept)) {
            return isRenamed
                    ? Optional.of("Topic " + kept.name() + " may have unfinished jobs. Queues do not know it under"
                            + " another name, so its retention.ms=" + present.retentionMs() + " would delete them."
                            + " To keep them, repeat the command with --retention-ms=-1")
                    : Optional.empty();
        }
        return hasExpired
                ? Optional.of("Topic " + kept.name() + " has retention.ms=" + present.retentionMs()
                        + ", and was deleted longer ago, so retention would delete all its records at once."
                        + " To keep them, repeat the command with --retention-ms=-1")
                : Optional.empty();
    }

    private boolean isHeld(Kept kept) {
        return IntStream.range(0, kept.topic().partitions().size())
                .mapToObj(index -> jobs.heldFrom(new TopicIdPartition(kept.id(), index, kept.name())))
                .toList()
                .stream()
                .anyMatch(held -> held.join() != RetentionHold.NOTHING);
    }

    private static CompletableFuture<?> changeRetention(OperationContext context, Request request) {
        var topic = new ConfigResource(ConfigResource.Type.TOPIC, request.name());
        return request.retentionMs().isEmpty()
                ? CompletableFuture.allOf()
                : context.submit(new ChangeConfigs(List.of(new ConfigChange(topic, changes(request), List.of()))))
                        .exceptionally(failure -> {
                            throw Errors.INVALID_CONFIG.exception("Topic " + request.name()
                                    + " is restored, but its retention is not changed: "
                                    + ErrorMapping.cause(failure).getMessage() + " Retention waits for "
                                    + RestoredTopicHold.DELAY.toMinutes()
                                    + " minutes. Before they end, run: millrace config set --topic " + request.name()
                                    + " retention.ms=" + request.retentionMs().orElseThrow());
                        });
    }

    private static Map<String, String> changes(Request request) {
        return request.retentionMs()
                .map(ms -> Map.of(TopicConfig.RETENTION_MS_CONFIG, ms.toString()))
                .orElse(Map.of());
    }

    /** Under its own name, a topic can return as it was, because nobody can change the settings of a deleted topic. */
    private Optional<String> outsideRanges(Kept kept, Request request) {
        String name = request.name();
        Map<String, String> configs = new HashMap<>(kept.configs());
        configs.putAll(changes(request));
        ClusterImage image = metadata.image();
        int factor = kept.topic().partitions().getFirst().targetReplicas().size();
        return ranges.refusalOfNew(image, name, configs)
                .or(() -> TeamLimits.replicationFactorRefusal(image, name, factor));
    }
}
