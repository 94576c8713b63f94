package io.millrace.broker.operation;

import io.millrace.broker.api.CommandResults;
import io.millrace.metadata.MetadataCommand;
import io.millrace.protocol.operation.OperationCall;
import io.millrace.protocol.operation.OperationClient;
import io.millrace.protocol.operation.OperationReply;
import io.millrace.protocol.operation.OperationType;
import io.millrace.security.acl.ClientAccess;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.ResourceType;

/**
 * The caller of an operation. As a client, it runs operations in that caller's name, on the calling thread.
 *
 * @param mayBeBroker see {@link io.millrace.broker.api.RequestContext#mayBeBroker}
 * @param partitionQuota counts new partitions against the caller's quota, and returns false if it is exceeded
 */
public record OperationContext(
        OperationDispatcher dispatcher, ClientAccess access, boolean mayBeBroker, IntPredicate partitionQuota)
        implements OperationClient {
    @Override
    public Optional<OperationReply> exchange(OperationCall call) {
        return dispatcher
                .find(call.name())
                .map(operation -> dispatcher.dispatch(operation, this, call).join());
    }

    public void requireOnTopic(AclOperation operation, String topic) {
        if (!access.permits(operation, ResourceType.TOPIC, topic)) {
            throw new TopicAuthorizationException(
                    access.principal() + " needs the operation " + operation + " on the topic " + topic + '.');
        }
    }

    public void requireOnGroup(AclOperation operation, String group) {
        if (!access.permits(operation, ResourceType.GROUP, group)) {
            throw new GroupAuthorizationException(
                    access.principal() + " needs the operation " + operation + " on the group.");
        }
    }

    /** Submits a metadata command. The future fails if it is refused. */
    public CompletableFuture<Void> submit(MetadataCommand command) {
        return CommandResults.submit(dispatcher.metadata(), command).thenAccept(error -> {
            if (error.isFailure()) {
                throw error.exception();
            }
        });
    }

    /** Adds a line to {@code millrace cluster changes}. Returns the response of an operation that has nothing else to tell. */
    public OperationType.Empty changed(String kind, String name, String change) {
        dispatcher.history().changed(access, kind, name, change);
        return new OperationType.Empty();
    }
}
