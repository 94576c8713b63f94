package io.millrace.find;

import io.millrace.api.find.FindCall;
import io.millrace.api.find.FindCall.Page;
import io.millrace.api.find.FindCall.Request;
import io.millrace.api.find.FindQuery;
import io.millrace.api.find.TimelineEntry;
import io.millrace.api.report.ActivityQuery;
import io.millrace.api.report.ActivityReport;
import io.millrace.api.report.ActivityRows.LagRow;
import io.millrace.api.report.ReportCall;
import io.millrace.broker.api.Futures;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationContext;
import io.millrace.broker.operation.Permission;
import io.millrace.find.match.RecordCriteria;
import io.millrace.find.scan.FoundRecord;
import io.millrace.find.scan.ScanCall;
import io.millrace.find.scan.ScanOperation;
import io.millrace.find.scan.ScanSources;
import io.millrace.find.scan.SearchAdmission;
import io.millrace.protocol.operation.OperationReply;
import io.millrace.protocol.operation.OperationType;
import io.millrace.security.admission.TaskShares;
import io.millrace.system.BlockingPool;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;

/** Runs one step of a search: it asks the leaders of the partitions at the same time, and merges their replies into the cursor. */
public final class FindOperation implements Operation<Request, Page> {
    /** Below the time for which a command waits for a response. */
    private static final long REPLY_SECONDS_MAX = 5;

    private static final int THREADS = 4;

    private final ScanSources sources;
    private final ScanOperation scans;

    /** The report of the groups blocks. */
    private final Executor threads = new BlockingPool("find-timeline", THREADS);

    private final TaskShares shares = new TaskShares(THREADS / 2);

    private FindOperation(ScanSources sources) {
        this.sources = sources;
        this.scans = new ScanOperation(sources);
    }

    /** Returns this operation, and the one that it calls on the leaders. */
    public static List<Operation<?, ?>> withScans(ScanSources sources) {
        var find = new FindOperation(sources);
        return List.of(find, find.scans);
    }

    @Override
    public OperationType<Request, Page> type() {
        return FindCall.TYPE;
    }

    @Override
    public Permission permission() {
        return SearchAdmission.READ_ON_SOME_TOPIC;
    }

    @Override
    public List<String> audited(Request request) {
        return List.of();
    }

    @Override
    public CompletableFuture<Page> run(OperationContext context, Request request) throws IOException {
        long startNanos = System.nanoTime();
        return SearchAdmission.charged(context.access(), memory -> {
            SearchCursor saved = request.cursor().isEmpty() ? null : SearchCursor.parse(request.cursor(), memory);
            FindQuery query = saved == null ? request.query() : saved.query();
            var _ = RecordCriteria.of(query, sources.schemas(context.access())); // refuses an invalid query
            var scope = new TopicScope(context.dispatcher().metadata().image(), context.access(), query);
            if (saved == null) {
                scope.requireTopics(context);
            }
            var progress = new SearchProgress(saved == null ? SearchCursor.first(query, scope) : saved, scope);
            List<ScanCall.Request> requests = progress.requests();
            long pageBytes = progress.page().stream()
                    .mapToLong(FoundRecord::contentBytes)
                    .sum();
            memory.use((requests.size() + 1L) * ScanCall.REPLY_BYTES + ScanCall.CONTENT_COPIES * pageBytes);
            return Futures.collect(
                            requests.stream().map(each -> ask(context, each)).toList())
                    .thenApplyAsync(
                            replies -> {
                                long elapsedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
                                var shown = progress.advance(requests, replies, elapsedMs, request.patienceMs());
                                return progress.pageOf(entries(context, scope, progress, shown));
                            },
                            shares.of(context.access(), threads));
        });
    }

    /** The future does not fail. The search asks such a leader again, and reports its partitions if that does not help. */
    private CompletableFuture<ScanCall.Reply> ask(OperationContext context, ScanCall.Request request) {
        if (request.broker() < 0) {
            return CompletableFuture.completedFuture(
                    ScanCall.Reply.stopped(request.spans(), "There is no leader. Run 'millrace doctor'"));
        }
        return context.dispatcher()
                .dispatch(scans, context, ScanCall.TYPE.call(request, false))
                .completeOnTimeout(
                        OperationReply.failed(
                                Errors.REQUEST_TIMED_OUT, "Broker " + request.broker() + " does not answer in time"),
                        REPLY_SECONDS_MAX,
                        TimeUnit.SECONDS)
                .thenApplyAsync(
                        reply -> Optional.ofNullable(reply.errorMessage())
                                .map(failure -> ScanCall.Reply.stopped(request.spans(), failure))
                                .orElseGet(() -> ScanCall.TYPE.response().decode(reply.body())),
                        threads);
    }

    private static List<TimelineEntry> entries(
            OperationContext context, TopicScope scope, SearchProgress progress, List<FoundRecord> shown) {
        if (shown.isEmpty()) {
            return List.of();
        }
        ActivityReport<LagRow> lag;
        try {
            lag = ReportCall.read(context, ActivityQuery.Subject.LAG, "", LagRow.class);
        } catch (ApiException e) {
            progress.note("The groups are missing: " + e.getMessage());
            lag = new ActivityReport<>(List.of(), List.of(), false);
        }
        var facts = new TimelineFacts(scope, progress.timeline(), lag, progress::note);
        return shown.stream().map(facts::entry).toList();
    }
}
