package io.millrace.rest.read;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.formats.RecordFilter;
import io.millrace.http.ChargedBytes;
import io.millrace.http.HttpAnswer;
import io.millrace.insight.lag.StartPoint;
import io.millrace.network.user.ThrottledException;
import io.millrace.rest.RestCall;
import io.millrace.rest.RestException;
import io.millrace.rest.poll.PollSteps;
import io.millrace.rest.poll.RecordArray;
import io.millrace.rest.poll.RecordWaiter;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Answers one request for a page of records. */
final class PageRequest implements PollSteps.Task, CursorReader.Output {
    private static final long LIMIT_DEFAULT = 100;
    private static final long LIMIT_MAX = 10_000;

    /** A search without matches returns its cursor after this time. */
    private static final long SEARCH_MS = 5_000;

    private final RestCall call;
    private final long waitMs;
    private final RecordArray records;
    private final ArrayNode gaps = JsonNodeFactory.instance.arrayNode();
    private final CompletableFuture<HttpAnswer> answer = new CompletableFuture<>();
    private final PollSteps steps;
    private @Nullable CursorReader reader;

    PageRequest(RestCall call, PollSteps.Pool pool) {
        this.call = call;
        this.waitMs = PollSteps.waitMs(call.query());
        this.records = new RecordArray(
                call.query().number("limit", 1, LIMIT_MAX).orElse(LIMIT_DEFAULT).intValue(),
                call.http().memory());
        this.steps = new PollSteps(call, pool, this);
    }

    CompletableFuture<HttpAnswer> start() {
        steps.next();
        return answer;
    }

    @Override
    public void step(List<Integer> ready) throws IOException {
        try {
            reader = reader == null ? CursorReader.open(call, steps, new StartPoint.Beginning()) : reader;
        } catch (IOException e) {
            retry(e, null);
            return;
        }
        reader.read(ready, this, null);
        Optional<IOException> problem = reader.problem();
        long leftMs = (reader.hasMore() ? Math.max(waitMs, SEARCH_MS) : waitMs) - steps.elapsedMs();
        if (!hasContent() && !reader.hasMore() && problem.isPresent()) {
            retry(problem.get(), reader.waiter());
        } else if (hasContent() || leftMs <= 0) {
            finish(reader, problem.map(IOException::getMessage));
        } else if (reader.hasMore()) {
            steps.next();
        } else {
            steps.nextAfter(leftMs, reader.waiter());
        }
    }

    private void retry(IOException problem, @Nullable RecordWaiter waiter) throws IOException {
        if (problem instanceof ThrottledException || steps.elapsedMs() >= Math.max(waitMs, PollSteps.PATIENCE_MS)) {
            throw problem;
        }
        steps.nextAfter(steps.backOffMs(), waiter);
    }

    private boolean hasContent() {
        return !records.isEmpty() || !gaps.isEmpty();
    }

    private void finish(CursorReader read, Optional<String> problem) {
        ObjectNode page = JsonNodeFactory.instance
                .objectNode()
                .put("cursor", read.cursor().text())
                .put("more", read.hasMore() || problem.isPresent());
        if (read.isHeldBack()) {
            page.put("openTransaction", true);
        }
        if (!gaps.isEmpty()) {
            page.set("gaps", gaps);
        }
        problem.or(read::undecodedWarning)
                .or(() -> read.filter()
                        .filter(_ -> records.isEmpty())
                        .flatMap(RecordFilter::lastError)
                        .map(error -> "For some records, where has no result: " + error))
                .ifPresent(warning -> page.put("warning", warning));
        answer.complete(records.answer(page));
    }

    /** The records before a failure are a page of their own. */
    @Override
    public void fail(RestException failure) {
        if (reader != null && hasContent()) {
            finish(reader, Optional.of(failure.getMessage()));
        } else {
            answer.completeExceptionally(failure);
        }
    }

    @Override
    public void record(ChargedBytes json) {
        records.add(json);
    }

    @Override
    public void gap(ObjectNode gap) {
        gaps.add(gap);
    }

    @Override
    public boolean isFull() {
        return records.room() == 0;
    }
}
