package io.millrace.standby.operation;

import io.millrace.api.standby.DescribeEarlierCompactionCall;
import io.millrace.api.standby.DescribeEarlierCompactionCall.Request;
import io.millrace.api.standby.DescribeEarlierCompactionCall.Result;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.StateParts;
import io.millrace.protocol.operation.OperationType;
import io.millrace.standby.records.CompactionChanges;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;

/** Tells a standby how this cluster has compacted a topic under settings that it no longer has. */
public record DescribeEarlierCompactionOperation(MetadataLog metadata) implements Operation<Request, Result> {
    @Override
    public OperationType<Request, Result> type() {
        return DescribeEarlierCompactionCall.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.onCluster(AclOperation.DESCRIBE_CONFIGS);
    }

    @Override
    public List<String> audited(Request request) {
        return List.of();
    }

    @Override
    public CompletableFuture<Result> run(OperationContext context, Request request) {
        return CommandResults.latestImage(metadata)
                .thenApply(image -> new Result(
                        image.state().get(StateParts.EARLIER_COMPACTIONS, request.topic()),
                        CompactionChanges.lowestTombstoneMs(image, request.topic())));
    }
}
