package io.millrace.admin;

import io.millrace.api.admin.PinCall;
import io.millrace.api.admin.PinCall.Request;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.config.PinnedReplicas;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;

/** Keeps automatic balancing from moving the present partitions of a topic, or allows it again. */
public record PinOperation(MetadataLog metadata) implements Operation<Request, Empty> {
    @Override
    public OperationType<Request, Empty> type() {
        return PinCall.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.PER_RESOURCE;
    }

    @Override
    public void authorize(OperationContext context, Request request) {
        context.requireOnTopic(AclOperation.ALTER_CONFIGS, request.topic());
    }

    @Override
    public List<String> audited(Request request) {
        return List.of((request.pinned() ? "topic " : "release of topic ") + request.topic());
    }

    @Override
    public CompletableFuture<Empty> run(OperationContext context, Request request) {
        TopicImage topic = CommandResults.latestImage(metadata)
                .join()
                .topic(request.topic())
                .orElseThrow(Errors.UNKNOWN_TOPIC_OR_PARTITION::exception);
        return context.submit(PinnedReplicas.change(topic, request.pinned()))
                .thenApply(_ -> context.changed("topic", topic.name(), request.pinned() ? "pinned" : "pins released"));
    }
}
