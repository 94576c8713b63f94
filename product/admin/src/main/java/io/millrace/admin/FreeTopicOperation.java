package io.millrace.admin;

import io.millrace.api.admin.FreeTopicCall;
import io.millrace.api.admin.FreeTopicCall.Request;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.DeletedTopics.Kept;
import io.millrace.metadata.MetadataCommand.DeleteTopic;
import io.millrace.metadata.MetadataLog;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import io.millrace.security.acl.ClientAccess;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Frees the files of a deleted topic, so that it cannot be restored.
 *
 * @param deletionEnabled {@code delete.topic.enable}
 */
public record FreeTopicOperation(MetadataLog metadata, boolean deletionEnabled) implements Operation<Request, Empty> {
    @Override
    public OperationType<Request, Empty> type() {
        return FreeTopicCall.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.PER_RESOURCE;
    }

    @Override
    public void authorize(OperationContext context, Request request) {
        requireDelete(context.access(), metadata, request.topicId());
    }

    @Override
    public List<String> audited(Request request) {
        return List.of("topic " + find(metadata.image(), request.topicId()).name());
    }

    @Override
    public CompletableFuture<Empty> run(OperationContext context, Request request) {
        if (!deletionEnabled) {
            throw Errors.TOPIC_DELETION_DISABLED.exception();
        }
        Kept kept = find(metadata.image(), request.topicId());
        return context.submit(new DeleteTopic(kept.id()))
                .thenApply(_ -> context.changed("topic", kept.name(), "freed after its deletion"));
    }

    /** Returns the topic's name. A refusal does not reveal it. */
    static String requireDelete(ClientAccess access, MetadataLog metadata, String topicId) {
        String name = find(CommandResults.latestImage(metadata).join(), topicId).name();
        if (!access.allowsOnCluster(AclOperation.DELETE)
                && !access.permits(AclOperation.DELETE, ResourceType.TOPIC, name)) {
            throw new TopicAuthorizationException(access.principal() + " needs the operation DELETE on the topic.");
        }
        return name;
    }

    static Kept find(ClusterImage image, String topicId) {
        return image.deleted()
                .topic(parseId(topicId))
                .orElseThrow(() -> Errors.UNKNOWN_TOPIC_ID.exception("No deleted topic has the id " + topicId
                        + ": it has been restored, or its files have been freed."));
    }

    static Uuid parseId(String topicId) {
        try {
            return Uuid.fromString(topicId);
        } catch (IllegalArgumentException e) {
            throw new InvalidRequestException("The topic id is invalid: " + e.getMessage(), e);
        }
    }
}
