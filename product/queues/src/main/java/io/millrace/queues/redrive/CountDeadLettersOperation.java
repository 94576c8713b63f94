package io.millrace.queues.redrive;

import io.millrace.api.queues.DeadLetterReport;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.broker.operation.Place;
import io.millrace.protocol.operation.OperationType;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;

/** Counts the dead letters of share groups that wait for a redrive. Each broker answers for the partitions that it leads. */
public record CountDeadLettersOperation(DeadLetterCounter counter)
        implements Operation<DeadLetterReport.Request, DeadLetterReport> {
    /** Shorter than the wait for the answer of a broker. */
    private static final Duration TIME = Duration.ofSeconds(3);

    @Override
    public OperationType<DeadLetterReport.Request, DeadLetterReport> type() {
        return DeadLetterReport.TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.PER_RESOURCE;
    }

    @Override
    public void authorize(OperationContext context, DeadLetterReport.Request request) {
        request.groups().forEach(group -> context.requireOnGroup(AclOperation.DESCRIBE, group));
    }

    @Override
    public Place<DeadLetterReport> place(OperationContext context, DeadLetterReport.Request request) {
        return new Place.AllBrokers<>((parts, _) -> {
            Map<String, DeadLetterReport.Row> sums = new TreeMap<>();
            parts.forEach(part -> part.rows().forEach(row -> sums.merge(row.group(), row, DeadLetterReport.Row::plus)));
            return new DeadLetterReport(List.copyOf(sums.values()));
        });
    }

    @Override
    public List<String> audited(DeadLetterReport.Request request) {
        return List.of();
    }

    @Override
    public CompletableFuture<DeadLetterReport> run(OperationContext context, DeadLetterReport.Request request) {
        return CompletableFuture.completedFuture(new DeadLetterReport(counter.count(request.groups(), TIME)));
    }
}
