package io.millrace.restore;

import io.millrace.api.restore.TakeCutCall;
import io.millrace.api.restore.TakeCutCall.Cut;
import io.millrace.api.restore.TakeCutCall.Group;
import io.millrace.api.restore.TakeCutCall.Position;
import io.millrace.api.restore.TakeCutCall.Request;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.TopicImage;
import io.millrace.protocol.BrokerRequests;
import io.millrace.protocol.OperationTransport;
import io.millrace.protocol.operation.OperationType;
import io.millrace.remote.restore.SavedGroup;
import io.millrace.remote.restore.SavedPartition;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.OperationNotAttemptedException;

/**
 * Reads the ends of partitions and the offsets of groups while no transaction commits, as a restore point does. Each transaction is then
 * committed in all of its partitions before these ends, or in none. A standby that has reached them can take over.
 */
public record TakeCutOperation(MetadataLog metadata, int brokerId, CutStepOperation local, BrokerRequests brokers)
        implements Operation<Request, TakeCutCall.Cut> {
    private static final long METADATA_MS_MAX = 5_000;

    @Override
    public OperationType<Request, Cut> type() {
        return TakeCutCall.TYPE;
    }

    /** It delays commits, and shows all groups. */
    @Override
    public Permission permission() {
        return Permission.onCluster(AclOperation.ALTER);
    }

    @Override
    public List<String> audited(Request request) {
        return List.of();
    }

    @Override
    public CompletableFuture<Cut> run(OperationContext context, Request request) {
        Set<String> ids = Set.copyOf(request.topicIds());
        Predicate<TopicImage> covered = topic -> ids.contains(topic.id().toString()) && !InternalTopics.contains(topic);
        return CompletableFuture.completedFuture(
                take(this::send, () -> PointCoverage.partitions(latest(), covered), request.keepsOffsets()));
    }

    /** Blocks. The function selects the partitions, with those of the coordinators. */
    Cut take(Function<ClusterImage, Map<TopicIdPartition, PartitionImage>> selection) {
        return take(this::send, () -> selection.apply(latest()));
    }

    static Cut take(PointSteps.Leaders leaders, Supplier<Map<TopicIdPartition, PartitionImage>> selection) {
        return take(leaders, selection, false);
    }

    private static Cut take(
            PointSteps.Leaders leaders,
            Supplier<Map<TopicIdPartition, PartitionImage>> selection,
            boolean keepsOffsets) {
        Map<TopicIdPartition, PartitionImage> partitions = selection.get();
        var steps = new PointSteps(
                (broker, step) -> leaders.send(broker, step).thenApply(report -> report.about(partitions.keySet())),
                ThreadLocalRandom.current().nextLong(),
                partitions,
                false);
        try {
            steps.cut(
                    partitions.keySet().stream()
                            .filter(id -> !PointCoverage.isShard(id))
                            .collect(Collectors.toMap(id -> id, SavedPartition::empty)),
                    Set.of());
            PointReport report = steps.upload();
            steps.checkLeaders(selection.get());
            return cut(report, keepsOffsets);
        } catch (KafkaException e) {
            throw new OperationNotAttemptedException(String.valueOf(e.getMessage()));
        }
    }

    private ClusterImage latest() {
        return Deadline.in(METADATA_MS_MAX).await(metadata.latest());
    }

    private CompletableFuture<PointReport> send(int receiverId, PointRequest request) {
        if (receiverId == brokerId) {
            return local.handle(request);
        }
        OperationTransport receiver =
                (key, version, message, response) -> brokers.send(receiverId, key, version, message, response);
        return receiver.find(CutStepOperation.TYPE, request).thenApply(Optional::orElseThrow);
    }

    private static Cut cut(PointReport report, boolean keepsOffsets) {
        Map<TopicIdPartition, Long> ends = report.partitions().stream()
                .collect(Collectors.toMap(
                        SavedPartition::id, saved -> keepsOffsets ? Long.MAX_VALUE : saved.endOffset()));
        Map<String, List<Long>> byTopic = report.partitions().stream()
                .sorted(Comparator.comparingInt(saved -> saved.id().partition()))
                .collect(Collectors.groupingBy(
                        saved -> saved.id().topic(),
                        Collectors.mapping(SavedPartition::endOffset, Collectors.toList())));
        return new Cut(
                byTopic,
                report.groups().stream()
                        .map(group -> group(group.within(ends)))
                        .filter(group -> !group.positions().isEmpty())
                        .toList());
    }

    private static Group group(SavedGroup saved) {
        return new Group(
                saved.id(),
                saved.share(),
                saved.offsets().entrySet().stream()
                        .map(each -> new Position(
                                each.getKey().topicPartition(),
                                each.getValue().offset(),
                                each.getValue().metadata()))
                        .toList());
    }
}
