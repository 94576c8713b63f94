package io.millrace.standby.operation;

import io.millrace.broker.api.records.DeleteRecordsHandler;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.broker.operation.Place;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.PartitionImage;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import io.millrace.replication.Replicas;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/** Deletes the first records of a copy, which the primary has deleted. The director calls it, because DeleteRecords refuses copies. */
public record PurgeCopyOperation(MetadataLog metadata, Replicas replicas)
        implements Operation<PurgeCopyOperation.Request, Empty> {
    public static final OperationType<Request, Empty> TYPE =
            OperationType.json("PurgeCopy", Request.class, Empty.class);

    private static final int TIMEOUT_SECONDS = 10;

    /** @param offset the new log start offset */
    public record Request(String topic, int partition, long offset) {}

    @Override
    public OperationType<Request, Empty> type() {
        return TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.BROKERS_ONLY;
    }

    @Override
    public Place<Empty> place(OperationContext context, Request request) {
        return metadata.image()
                .topic(request.topic())
                .filter(topic -> topic.hasPartition(request.partition()))
                .map(topic -> topic.partitions().get(request.partition()))
                .filter(PartitionImage::hasLeader)
                .<Place<Empty>>map(partition -> new Place.Broker<>(partition.leader()))
                .orElseGet(Place.Here::new);
    }

    @Override
    public List<String> audited(Request request) {
        return List.of("topic " + request.topic());
    }

    @Override
    public CompletableFuture<Empty> run(OperationContext context, Request request) {
        CompletableFuture<Long> deletion = new DeleteRecordsHandler(replicas)
                .deleteBefore(new TopicPartition(request.topic(), request.partition()), request.offset(), true);
        CompletableFuture.delayedExecutor(TIMEOUT_SECONDS, TimeUnit.SECONDS, Runnable::run)
                .execute(() -> deletion.completeExceptionally(Errors.REQUEST_TIMED_OUT.exception()));
        return deletion.thenApply(start -> context.changed(
                "topic", request.topic(), "purged partition " + request.partition() + " before offset " + start));
    }
}
