package io.millrace.insight.activity;

import io.millrace.api.report.ActivityQuery;
import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityReport;
import io.millrace.api.report.ReportCall;
import io.millrace.api.report.ReportCall.Request;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.broker.operation.Place;
import io.millrace.protocol.operation.OperationType;
import io.millrace.security.acl.ClientAccess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * One report of {@link ClusterActivity}, as far as the caller may see it.
 *
 * @param row the class of the rows that each broker has
 * @param asksAll tells by the argument whether the rows of other brokers are needed
 * @param combine makes the rows of the cluster from those of all brokers and the argument
 */
public record ReportOperation<R extends Record>(
        BrokerActivity local,
        Subject subject,
        Class<R> row,
        Predicate<String> asksAll,
        BiFunction<List<R>, String, Stream<? extends Record>> combine)
        implements Operation<Request, ActivityReport<?>> {
    @Override
    public OperationType<Request, ActivityReport<?>> type() {
        return OperationType.json(ReportCall.name(subject), Request.class, bytes -> ActivityReport.decode(row, bytes));
    }

    @Override
    public Permission permission() {
        return Permission.PER_RESOURCE;
    }

    @Override
    public void authorize(OperationContext context, Request request) {
        ActivityAccess.require(context, subject, request.argument());
    }

    @Override
    public Place<ActivityReport<?>> place(OperationContext context, Request request) {
        return asksAll.test(request.argument())
                ? new Place.AllBrokers<>((parts, missing) -> merge(context.access(), request, parts, missing))
                : new Place.Here<>();
    }

    @Override
    public List<String> audited(Request request) {
        return List.of();
    }

    @Override
    public CompletableFuture<ActivityReport<?>> run(OperationContext context, Request request) throws IOException {
        List<Integer> missing = new ArrayList<>();
        var rows = local.rows(new ActivityQuery(subject, request.argument()), () -> missing.add(local.brokerId()));
        return CompletableFuture.completedFuture(ActivityReport.of(visible(context.access(), rows), missing, false));
    }

    private ActivityReport<?> merge(
            ClientAccess access, Request request, List<ActivityReport<?>> parts, List<Integer> missing) {
        List<R> rows = visible(access, parts.stream().flatMap(part -> part.rows().stream()))
                .toList();
        Stream<Integer> incomplete = parts.stream().flatMap(part -> part.missingBrokers().stream());
        return ActivityReport.of(
                combine.apply(rows, request.argument()),
                Stream.concat(missing.stream(), incomplete).sorted().toList(),
                parts.stream().anyMatch(ActivityReport::truncated));
    }

    private Stream<R> visible(ClientAccess access, Stream<? extends Record> rows) {
        return rows.filter(each -> ActivityAccess.isVisible(access, each)).map(row::cast);
    }
}
