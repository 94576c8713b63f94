package io.millrace.restore;

import io.millrace.api.restore.FindReadEndsCall;
import io.millrace.api.restore.FindReadEndsCall.Request;
import io.millrace.api.restore.FindReadEndsCall.Response;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.broker.operation.Place;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.PartitionImage;
import io.millrace.protocol.operation.OperationType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.OperationNotAttemptedException;

/**
 * Takes a cut without groups for any reader of the topics. A cut delays commits, so the controller directs all those of readers, and {@link
 * CutPace} limits their share of the time.
 */
public final class FindReadEndsOperation implements Operation<Request, Response> {
    private final TakeCutOperation cuts;
    private final CutPace pace = new CutPace(System::nanoTime);

    public FindReadEndsOperation(TakeCutOperation cuts) {
        this.cuts = cuts;
    }

    @Override
    public OperationType<Request, Response> type() {
        return FindReadEndsCall.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.PER_RESOURCE;
    }

    @Override
    public void authorize(OperationContext context, Request request) {
        if (request.partitions().isEmpty()) {
            throw new InvalidRequestException("Name at least one topic.");
        }
        request.partitions().keySet().forEach(topic -> context.requireOnTopic(AclOperation.READ, topic));
    }

    @Override
    public Place<Response> place(OperationContext context, Request request) {
        return new Place.Controller<>();
    }

    @Override
    public List<String> audited(Request request) {
        return List.of();
    }

    @Override
    public CompletableFuture<Response> run(OperationContext context, Request request) {
        if (!pace.tryStart()) {
            throw new OperationNotAttemptedException("they pause after each attempt of a reader");
        }
        try {
            return CompletableFuture.completedFuture(
                    new Response(cuts.take(image -> partitions(image, request)).ends()));
        } finally {
            pace.finish();
        }
    }

    /** Leaves out the other partitions of the topics, which may be offline. */
    static Map<TopicIdPartition, PartitionImage> partitions(ClusterImage image, Request request) {
        Map<String, Set<Integer>> wanted = new HashMap<>();
        request.partitions().forEach((topic, numbers) -> wanted.put(topic, Set.copyOf(numbers)));
        Map<TopicIdPartition, PartitionImage> partitions = PointCoverage.partitions(
                image, topic -> wanted.containsKey(topic.name()) && !InternalTopics.contains(topic));
        partitions
                .keySet()
                .removeIf(id -> !PointCoverage.isTransactionShard(id)
                        && (PointCoverage.isGroupShard(id)
                                || !wanted.getOrDefault(id.topic(), Set.of()).contains(id.partition())));
        return partitions;
    }
}
