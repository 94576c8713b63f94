package io.millrace.admin;

import io.millrace.api.admin.DescribeRecordTimesCall;
import io.millrace.api.admin.DescribeRecordTimesCall.Request;
import io.millrace.api.admin.DescribeRecordTimesCall.Response;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.protocol.operation.OperationType;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;

/** Answers a {@link DescribeRecordTimesCall} of a user who may write to the topic. */
public record DescribeRecordTimesOperation(MetadataLog metadata, EffectiveConfig config)
        implements Operation<Request, Response> {
    @Override
    public OperationType<Request, Response> type() {
        return DescribeRecordTimesCall.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.PER_RESOURCE;
    }

    @Override
    public void authorize(OperationContext context, Request request) {
        context.requireOnTopic(AclOperation.WRITE, request.topic());
    }

    @Override
    public List<String> audited(Request request) {
        return List.of();
    }

    @Override
    public CompletableFuture<Response> run(OperationContext context, Request request) {
        ClusterImage image = metadata.image();
        if (image.topic(request.topic()).isEmpty()) {
            throw Errors.UNKNOWN_TOPIC_OR_PARTITION.exception("There is no topic " + request.topic() + '.');
        }
        ConfigValues values = config.topicValues(image, request.topic());
        return CompletableFuture.completedFuture(
                Response.of(key -> values.find(key).map(Object::toString).orElse(null)));
    }
}
