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
        if (request.topicNames().isEmpty()) {
            throw new InvalidRequestException("Name at least one topic.");
        }
        request.topicNames().forEach(topic -> context.requireOnTopic(AclOperation.READ, topic));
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
        Set<String> names = Set.copyOf(request.topicNames());
        if (!pace.tryStart()) {
            throw new OperationNotAttemptedException("They are finding the ends of other readers.");
        }
        try {
            return CompletableFuture.completedFuture(
                    new Response(cuts.take(image -> partitions(image, names)).ends()));
        } finally {
            pace.finish();
        }
    }

    private static Map<TopicIdPartition, PartitionImage> partitions(ClusterImage image, Set<String> names) {
        Map<TopicIdPartition, PartitionImage> partitions = PointCoverage.partitions(
                image, topic -> names.contains(topic.name()) && !InternalTopics.contains(topic));
        partitions.keySet().removeIf(PointCoverage::isGroupShard);
        return partitions;
    }
}
