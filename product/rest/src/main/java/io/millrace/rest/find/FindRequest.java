package io.millrace.rest.find;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Sets;
import io.millrace.api.find.FindCall;
import io.millrace.api.find.FindQuery;
import io.millrace.api.find.TimelineEntry;
import io.millrace.formats.RecordFields;
import io.millrace.http.ChargedBytes;
import io.millrace.http.HttpAnswer;
import io.millrace.insight.lag.StartPoint;
import io.millrace.protocol.operation.RecordJson;
import io.millrace.protocol.records.BatchMemory;
import io.millrace.protocol.records.RecordMemory;
import io.millrace.rest.QueryParameters;
import io.millrace.rest.RestCall;
import io.millrace.rest.RestException;
import io.millrace.rest.RestRoute;
import io.millrace.rest.poll.PollSteps;
import io.millrace.rest.poll.RecordArray;
import io.millrace.rest.poll.RecordPrinter;
import io.millrace.rest.poll.RecordWatch;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.Utils;

/** Runs the steps of a search until it has ended, the response is full, or the time of the request is up. */
public final class FindRequest implements PollSteps.Task {
    private static final String PATH = "/v1/find";
    private static final Set<String> OF_RESPONSE = Sets.union(Set.of("wait"), RecordPrinter.PARAMETERS);
    private static final Set<String> OF_QUERY =
            Set.of("text", "key", "trace", "header", "where", "topic", "from", "to", "latest", "limit");
    private static final long WAIT_MS_DEFAULT = 30_000;
    private static final int CURSOR_COPIES = 4;

    private final RestCall call;
    private final long waitMs;
    private final RecordArray records;
    private final RecordPrinter printer;
    private final PollSteps steps;
    private final CompletableFuture<HttpAnswer> answer = new CompletableFuture<>();
    private FindCall.Request request;

    private FindRequest(RestCall call, PollSteps.Pool pool, FindQuery query, String cursor) {
        this.call = call;
        this.waitMs = call.query().text("wait").isPresent() ? PollSteps.waitMs(call.query()) : WAIT_MS_DEFAULT;
        this.records = new RecordArray(Integer.MAX_VALUE, call.http().memory());
        this.printer = new RecordPrinter("", call);
        this.steps = new PollSteps(call, pool, this);
        this.request = new FindCall.Request(query, cursor, FindCall.USUAL_PATIENCE_MS);
    }

    /** A search starts with GET. It continues with POST, because its cursor is too long for a URL. */
    public static List<RestRoute> routes(RecordWatch watch) {
        var pool = PollSteps.Pool.named("http-find", watch);
        return List.of(
                new RestRoute(
                        "GET",
                        PATH,
                        Sets.union(OF_QUERY, OF_RESPONSE),
                        call -> new FindRequest(call, pool, query(call.query()), "").start()),
                new RestRoute("POST", PATH, OF_RESPONSE, call -> resume(call, pool)));
    }

    private static CompletableFuture<HttpAnswer> resume(RestCall call, PollSteps.Pool pool) {
        if (!call.requests().access().allowsOnAny(AclOperation.READ, ResourceType.TOPIC)) {
            call.requests().require(AclOperation.READ, ResourceType.TOPIC, ResourcePattern.WILDCARD_RESOURCE);
        }
        return call.http()
                .wholeBody(FindCall.CURSOR_CHARACTERS_MAX)
                .thenCompose(body -> call.blocking(() -> {
                    call.http().memory().use((long) CURSOR_COPIES * body.length);
                    String cursor = Utils.utf8(body).strip();
                    if (!cursor.matches("[\\w-]++")) {
                        throw new RestException(
                                400, "Send the cursor of the last response as the body, without quotes");
                    }
                    return new FindRequest(call, pool, FindQuery.NONE, cursor);
                }))
                .thenCompose(FindRequest::start);
    }

    private static FindQuery query(QueryParameters query) {
        String latest = query.text("latest").orElse("false");
        if (!latest.equals("true") && !latest.equals("false")) {
            throw QueryParameters.invalid("latest", latest, "true or false");
        }
        return new FindQuery(
                condition(query, "text"),
                condition(query, "key"),
                condition(query, "trace"),
                query.all("header"),
                condition(query, "where"),
                query.all("topic"),
                time(query, "from"),
                time(query, "to"),
                latest.equals("true"),
                query.number("limit", 1, FindQuery.LIMIT_MAX)
                        .map(Long::intValue)
                        .orElse(FindQuery.LIMIT_MAX));
    }

    private static String condition(QueryParameters query, String name) {
        if (query.text(name).equals(Optional.of(""))) {
            throw QueryParameters.invalid(name, "", "a text, or leave the parameter out");
        }
        return query.text(name).orElse("");
    }

    private static Optional<Long> time(QueryParameters query, String name) {
        String expected = "an age (15m, 2d) or a time (2026-01-31, 2026-01-31T12:00:00Z, @1769860800000)";
        return query.time(name).map(text -> {
            try {
                if (StartPoint.parse(text, Instant.now(), ZoneOffset.UTC) instanceof StartPoint.Time time) {
                    return time.timestampMs();
                }
            } catch (IllegalArgumentException | ArithmeticException _) {
                throw QueryParameters.invalid(name, text, expected);
            }
            throw QueryParameters.invalid(name, text, expected);
        });
    }

    private CompletableFuture<HttpAnswer> start() {
        steps.next();
        return answer;
    }

    @Override
    public void step(List<Integer> ready) throws IOException {
        FindCall.Page page;
        try {
            page = call.requests().operations().call(FindCall.TYPE, request);
        } catch (UnknownTopicOrPartitionException e) {
            fail(new RestException(404, e.getMessage()));
            return;
        }
        for (TimelineEntry entry : page.entries()) {
            records.add(json(entry));
        }
        request = request.after(page);
        if (page.isLast() || records.room() == 0 || steps.elapsedMs() + page.waitMs() >= waitMs) {
            finish(page);
        } else if (page.waitMs() > 0) {
            steps.nextAfter(page.waitMs(), null);
        } else {
            steps.next();
        }
    }

    private ChargedBytes json(TimelineEntry entry) throws IOException {
        long heapBytes = printer.heapBytes(entry.content().length(), 0) + TimelineEntry.CONTENT_BYTES_MAX;
        try (RecordMemory.Lease _ = RecordMemory.SHARED.reserve(BatchMemory.ofHeap(heapBytes))) {
            Optional<Record> found = entry.record();
            if (found.isPresent()) {
                return printer.json(
                        entry.topic(), RecordFields.of(entry.partition(), found.get()), entry.annotations());
            }
            var json = new ChargedBytes(call.http().memory());
            json.write(Utils.utf8(RecordJson.write(entry.withoutRecord())));
            return json;
        }
    }

    private void finish(FindCall.Page page) throws IOException {
        call.http().memory().use((long) CURSOR_COPIES * page.cursor().length());
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("complete", page.isComplete() && page.summary().omitted() == 0)
                .put("more", !page.isLast());
        if (!page.isLast()) {
            json.put("cursor", page.cursor());
        }
        RecordJson.fields(page.summary()).forEach(json::putPOJO);
        answer.complete(records.answer(json));
    }

    @Override
    public void fail(RestException failure) {
        answer.completeExceptionally(failure);
    }
}
