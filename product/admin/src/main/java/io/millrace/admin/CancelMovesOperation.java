package io.millrace.admin;

import io.millrace.api.admin.CancelMovesCall;
import io.millrace.api.admin.CancelMovesCall.Request;
import io.millrace.api.admin.DescribeMovesCall;
import io.millrace.broker.api.CommandResults;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand.EndMoves;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.move.MovePlan;
import io.millrace.metadata.move.MoveRequest;
import io.millrace.metadata.move.MoveRequest.Progress;
import io.millrace.protocol.operation.OperationType;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;

/** Stops a drain or a rebalance. The response is its result, or {@link Progress#NONE} if it was not running. */
public record CancelMovesOperation(MetadataLog metadata) implements Operation<Request, Progress> {
    @Override
    public OperationType<Request, Progress> type() {
        return CancelMovesCall.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.onCluster(AclOperation.ALTER);
    }

    @Override
    public List<String> audited(Request request) {
        return List.of(MovePlan.describe(request.broker()));
    }

    @Override
    public CompletableFuture<Progress> run(OperationContext context, Request request) {
        ClusterImage image = CommandResults.latestImage(metadata).join();
        MoveRequest stored = image.moves().requests().get(request.broker());
        return stored == null || !stored.isRunning()
                ? CompletableFuture.completedFuture(Progress.NONE)
                : context.submit(new EndMoves(stored.id(), true))
                        .thenApply(_ ->
                                DescribeMovesCall.Plans.of(metadata.image()).progress(request.broker()));
    }
}
