package io.millrace.standby.operation;

import io.millrace.api.standby.DescribeReadOnlyCall;
import io.millrace.api.standby.DescribeReadOnlyCall.Request;
import io.millrace.api.standby.DescribeReadOnlyCall.Result;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.ReadOnly;
import io.millrace.metadata.StandbyMarks;
import io.millrace.protocol.operation.OperationType;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;

/** Tells whether a topic is read-only. Unlike the status, it needs no permission on the cluster, which a worker of Connect may lack. */
public record DescribeReadOnlyOperation(MetadataLog metadata) implements Operation<Request, Result> {
    @Override
    public OperationType<Request, Result> type() {
        return DescribeReadOnlyCall.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.PER_RESOURCE;
    }

    @Override
    public void authorize(OperationContext context, Request request) {
        context.requireOnTopic(AclOperation.DESCRIBE, request.topic());
    }

    @Override
    public List<String> audited(Request request) {
        return List.of();
    }

    @Override
    public CompletableFuture<Result> run(OperationContext context, Request request) {
        ClusterImage image = metadata.image();
        return CompletableFuture.completedFuture(new Result(
                StandbyMarks.of(image, request.topic()).isReadOnly(),
                ReadOnly.group(image, request.group(), request.topic())
                        .filter(_ -> !request.group().isEmpty())));
    }
}
