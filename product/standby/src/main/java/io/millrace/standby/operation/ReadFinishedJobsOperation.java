package io.millrace.standby.operation;

import io.millrace.broker.api.Futures;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.coordinator.share.SharePartitionKey;
import io.millrace.coordinator.share.ShareState;
import io.millrace.coordinator.share.ShareStateRequest;
import io.millrace.coordinator.share.ShareStateResult;
import io.millrace.coordinator.share.ShareStateStore;
import io.millrace.coordinator.share.StateBatch;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import io.millrace.protocol.operation.OperationType;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;

/** Tells a standby which records behind the start offsets of share groups are finished. */
public record ReadFinishedJobsOperation(MetadataLog metadata, ShareStateStore states)
        implements Operation<ReadFinishedJobsOperation.Request, ReadFinishedJobsOperation.Response> {
    public static final OperationType<Request, Response> TYPE =
            OperationType.json("ReadFinishedJobs", Request.class, Response.class);

    public record Queue(String group, TopicPartition partition) {}

    public record Request(List<Queue> queues) {}

    /** @param finished in the order of the request */
    public record Response(List<List<StateBatch>> finished) {}

    @Override
    public OperationType<Request, Response> type() {
        return TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.onCluster(AclOperation.ALTER);
    }

    @Override
    public List<String> audited(Request request) {
        return List.of();
    }

    @Override
    public CompletableFuture<Response> run(OperationContext context, Request request) {
        return Futures.collect(request.queues().stream().map(this::read).toList())
                .thenApply(Response::new);
    }

    private CompletableFuture<List<StateBatch>> read(Queue queue) {
        Optional<SharePartitionKey> key = key(metadata.image(), queue);
        return key.isEmpty()
                ? CompletableFuture.completedFuture(List.of())
                : states.submit(new ShareStateRequest.Summarize(key.get()))
                        .thenApply(ReadFinishedJobsOperation::state)
                        // A read in the present leader epoch changes nothing.
                        .thenCompose(summary -> summary.finishedCount() <= 0
                                ? CompletableFuture.completedFuture(ShareState.NONE)
                                : states.submit(new ShareStateRequest.Read(key.get(), summary.leaderEpoch()))
                                        .thenApply(ReadFinishedJobsOperation::state))
                        .thenApply(ReadFinishedJobsOperation::finished);
    }

    public static List<StateBatch> finished(ShareState state) {
        return state.batches().stream()
                .filter(batch -> batch.deliveryState() == StateBatch.ACKNOWLEDGED
                        || batch.deliveryState() == StateBatch.ARCHIVED)
                .toList();
    }

    /** Empty if the cluster has no such topic. */
    public static Optional<SharePartitionKey> key(ClusterImage image, Queue queue) {
        return image.topic(queue.partition().topic())
                .map(topic -> new SharePartitionKey(
                        queue.group(), topic.id(), queue.partition().partition()));
    }

    /** Throws the error of a result. */
    public static ShareState state(ShareStateResult result) {
        result.error().maybeThrow();
        return result.state();
    }
}
