package io.millrace.queues.retention;

import io.millrace.broker.api.Futures;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.protocol.operation.OperationType;
import io.millrace.queues.state.FirstUnfinishedJob;
import io.millrace.queues.state.ShareCoordinator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.Errors;

/** Lists the first unfinished jobs in the shards of {@code __share_group_state} that this broker leads, for {@link UnfinishedJobs}. */
public record ListUnfinishedJobsOperation(ShareCoordinator coordinator)
        implements Operation<ListUnfinishedJobsOperation.Request, ListUnfinishedJobsOperation.Response> {
    static final OperationType<Request, Response> TYPE =
            OperationType.json("ListUnfinishedJobs", Request.class, Response.class);

    public record Request(List<Integer> shards) {}

    /** @param byShard lacks the shards that this broker does not lead, or is still loading */
    public record Response(Map<Integer, List<FirstUnfinishedJob>> byShard) {}

    @Override
    public OperationType<Request, Response> type() {
        return TYPE;
    }

    @Override
    public Permission permission() {
        return Permission.BROKERS_ONLY;
    }

    @Override
    public List<String> audited(Request request) {
        return List.of();
    }

    @Override
    public CompletableFuture<Response> run(OperationContext context, Request request) {
        return Futures.collect(request.shards().stream()
                        .distinct()
                        .map(shard -> coordinator.unfinishedJobs(shard).thenApply(list -> Map.entry(shard, list)))
                        .toList())
                .thenApply(lists -> new Response(lists.stream()
                        .filter(each -> each.getValue().error() == Errors.NONE)
                        .collect(Collectors.toMap(
                                Map.Entry::getKey, each -> each.getValue().entries()))));
    }
}
