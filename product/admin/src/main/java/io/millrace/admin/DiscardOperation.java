package io.millrace.admin;

import io.millrace.api.admin.DiscardCall;
import io.millrace.api.admin.DiscardCall.Request;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.broker.operation.Place;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import io.millrace.replication.Replicas;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;

/**
 * Deletes the unknown logs of one topic on one broker.
 *
 * @param deletionEnabled {@code delete.topic.enable}
 */
public record DiscardOperation(Replicas replicas, boolean deletionEnabled) implements Operation<Request, Empty> {
    @Override
    public OperationType<Request, Empty> type() {
        return DiscardCall.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.onCluster(AclOperation.ALTER);
    }

    @Override
    public Place<Empty> place(OperationContext context, Request request) {
        return new Place.Broker<>(request.broker());
    }

    @Override
    public List<String> audited(Request request) {
        return List.of("topic id " + request.topicId());
    }

    @Override
    public CompletableFuture<Empty> run(OperationContext context, Request request) {
        if (!deletionEnabled) {
            throw Errors.TOPIC_DELETION_DISABLED.exception();
        }
        return replicas.unknownLogs()
                .discard(FreeTopicOperation.parseId(request.topicId()))
                .thenApply(count -> {
                    if (count == 0) {
                        throw AdoptOperation.notFound(request.topicId());
                    }
                    return context.changed(
                            "topic", request.topicId(), "unknown logs discarded on broker " + request.broker());
                });
    }
}
