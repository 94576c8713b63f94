package io.millrace.admin;

import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.broker.operation.Place;
import io.millrace.protocol.operation.OperationType;
import io.millrace.replication.Replication;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.repair.LossConsent;
import io.millrace.storage.LogRepairs;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ResourceNotFoundException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Gives up damaged offsets of one replica. It fails with RESOURCE_NOT_FOUND if no damaged range lies within the offsets, for example
 * because a last attempt has repaired them.
 */
public record GiveUpOperation(Replication replication)
        implements Operation<GiveUpOperation.Request, GiveUpOperation.Result> {
    public static final OperationType<Request, Result> TYPE =
            OperationType.json("GiveUpOffsets", Request.class, Result.class);

    /** The last two fields are those of a {@link LossConsent}. */
    public record Request(
            int broker,
            String topic,
            int partition,
            long firstOffset,
            long lastOffset,
            boolean force,
            boolean abortTransactions) {
        LogRepairs.Offsets offsets() {
            return new LogRepairs.Offsets(firstOffset, lastOffset);
        }

        TopicPartition id() {
            return new TopicPartition(topic, partition);
        }
    }

    /** The parts of a {@link LogRepairs.Loss}. Brokers before 1.2 name neither. */
    public record Result(List<LogRepairs.Offsets> ranges, List<LogRepairs.Offsets> aborted) {}

    @Override
    public OperationType<Request, Result> type() {
        return TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.onCluster(AclOperation.ALTER);
    }

    @Override
    public void authorize(OperationContext context, Request request) {
        context.requireOnTopic(AclOperation.DELETE, request.topic());
    }

    @Override
    public Place<Result> place(OperationContext context, Request request) {
        return new Place.Broker<>(request.broker());
    }

    @Override
    public List<String> audited(Request request) {
        return List.of("offsets " + request.offsets() + " of partition " + request.id());
    }

    @Override
    public CompletableFuture<Result> run(OperationContext context, Request request) {
        Partition replica = replication.replicas().partition(request.topic(), request.partition());
        if (replica == null) {
            throw new UnknownTopicOrPartitionException(
                    "Broker " + request.broker() + " has no replica of " + request.id() + ".");
        }
        return replication
                .repairs()
                .giveUp(replica, request.offsets(), new LossConsent(request.force(), request.abortTransactions()))
                .thenApply(loss -> {
                    List<LogRepairs.Offsets> ranges = loss.replaced();
                    if (ranges.isEmpty()) {
                        throw new ResourceNotFoundException("No damaged range of " + request.id()
                                + " lies within the offsets " + request.offsets() + ".");
                    }
                    String reason = request.force() ? "forced" : "no replica has an intact copy";
                    ranges.forEach(range -> context.changed(
                            "topic",
                            request.topic(),
                            "partition " + request.partition() + ": damaged offsets " + range + " given up on broker "
                                    + request.broker() + ": " + reason));
                    return new Result(ranges, loss.aborted());
                });
    }
}
