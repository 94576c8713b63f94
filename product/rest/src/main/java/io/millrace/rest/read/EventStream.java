package io.millrace.rest.read;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.broker.lag.StartPoint;
import io.millrace.formats.RecordFilter;
import io.millrace.http.HttpAnswer;
import io.millrace.http.HttpBody;
import io.millrace.http.HttpRefusalException;
import io.millrace.rest.RestCall;
import io.millrace.rest.RestException;
import io.millrace.rest.poll.PollSteps;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * Sends records as server-sent events. It reads the next piece only when the socket has taken the previous one. The first piece is read before the
 * response begins, so that a lasting failure gets its status, at which {@code EventSource} stops.
 */
final class EventStream implements PollSteps.Task, CursorReader.Output, HttpBody {
    static final String MEDIA_TYPE = "text/event-stream";

    /** Keeps proxies from closing a quiet stream. */
    private static final long HEARTBEAT_MS = 15_000;

    private static final String RETRY = "retry: 1000\n";

    /** Firefox and npm's eventsource forget the id of an event without a data field. The name keeps this event from {@code onmessage}. */
    private static final String POSITION = "event: position\ndata:\n\n";

    private final RestCall call;
    private final StreamMemory memory;
    private final RecentFetches recent;
    private final CompletableFuture<HttpAnswer> answer = new CompletableFuture<>();
    private final PollSteps steps;
    private @Nullable CursorReader reader;
    private ByteArrayOutputStream events = new ByteArrayOutputStream();
    private int eventBytesMax;

    /** The first piece until the port asks for it, and then the piece that the port waits for. */
    private @Nullable CompletableFuture<byte[]> piece;

    private long sentMs;
    private long failingSinceMs;
    private long warnedMs = -HEARTBEAT_MS;
    private @Nullable String warned;
    private boolean needsMemory;
    private boolean ended;

    EventStream(RestCall call, PollSteps.Pool pool, StreamMemory memory, RecentFetches recent) {
        this.call = call;
        this.memory = memory;
        this.recent = recent;
        this.steps = new PollSteps(call, pool, this);
    }

    /** Reports a passing failure as a stream that ends at once. {@code EventSource} connects again after that, but not after a 429 or 503. */
    static HttpAnswer refusal(RestException failure) {
        return failure.status() == 429 || failure.status() == 503
                ? new HttpAnswer(200, MEDIA_TYPE, Utils.utf8(RETRY + error(failure)))
                : failure.answer();
    }

    private static String error(RestException failure) {
        return event(
                "error",
                JsonNodeFactory.instance
                        .objectNode()
                        .put("status", failure.status())
                        .put("error", failure.getMessage()));
    }

    private static String event(String name, ObjectNode data) {
        return "event: " + name + "\ndata: " + data + "\n\n";
    }

    CompletableFuture<HttpAnswer> start() throws HttpRefusalException {
        if (call.query().text("limit").isPresent() || call.query().text("wait").isPresent()) {
            throw new RestException(
                    400, "The parameters limit and wait are for pages. A stream ends when its client closes it");
        }
        steps.park();
        var _ = call.http().ended().thenRun(() -> memory.release(this));
        steps.next();
        return answer;
    }

    @Override
    public CompletableFuture<byte[]> next() {
        CompletableFuture<byte[]> first = piece;
        if (first != null) {
            piece = null;
            return first;
        }
        memory.release(this);
        if (ended) {
            return CompletableFuture.completedFuture(new byte[0]);
        }
        var wanted = new CompletableFuture<byte[]>();
        piece = wanted;
        steps.next();
        return wanted;
    }

    @Override
    public void step(List<Integer> ready) throws IOException {
        try {
            reader = reader == null ? CursorReader.open(call, steps, new StartPoint.End()) : reader;
        } catch (IOException e) {
            if (steps.elapsedMs() >= PollSteps.PATIENCE_MS) {
                throw e;
            }
            steps.nextAfter(steps.backOffMs(), null);
            return;
        }
        needsMemory = (needsMemory && memory.isFull()) || !read(reader, ready);
        warn(reader);
        long quietMs = steps.elapsedMs() - sentMs;
        if (!answer.isDone() || quietMs >= HEARTBEAT_MS) {
            // Saves the position, also before the first record and behind records that the filters have dropped.
            write((answer.isDone() ? "" : RETRY) + id() + POSITION);
        }
        if (events.size() > 0) {
            send();
        } else if (needsMemory) {
            steps.nextAfter(steps.backOffMs(), null);
        } else if (reader.hasMore()) {
            steps.next();
        } else {
            steps.nextAfter(reader.problem().isPresent() ? steps.backOffMs() : HEARTBEAT_MS - quietMs, reader.waiter());
        }
    }

    /** Returns false, and has read nothing, if there is no memory for the events. */
    private boolean read(CursorReader from, List<Integer> ready) throws IOException {
        ReadCursor before = from.cursor().copy();
        eventBytesMax = memory.pieceBytes();
        // A new stream must notice deleted records, and a quota counts only the user's own fetches.
        from.read(ready, this, answer.isDone() && !call.requests().hasByteQuota(ApiKeys.FETCH) ? recent : null);
        if (events.size() == 0 || memory.tryHold(this, events.size())) {
            return true;
        }
        events = new ByteArrayOutputStream();
        from.rewind(before);
        return false;
    }

    /** Reports a partition that stays unreadable, and records that the filter cannot decode. */
    private void warn(CursorReader from) {
        long nowMs = steps.elapsedMs();
        failingSinceMs = from.problem().isEmpty() ? Long.MAX_VALUE : Math.min(failingSinceMs, nowMs);
        String warning = from.problem()
                .filter(_ -> nowMs - failingSinceMs >= PollSteps.PATIENCE_MS)
                .map(IOException::getMessage)
                .or(() -> from.filter().flatMap(RecordFilter::undecodedWarning))
                .orElse(null);
        if (warning != null && !warning.equals(warned) && nowMs - warnedMs >= HEARTBEAT_MS) {
            warned = warning;
            warnedMs = nowMs;
            write(event("warning", JsonNodeFactory.instance.objectNode().put("warning", warning)));
        }
    }

    private void send() {
        byte[] bytes = events.toByteArray();
        events = new ByteArrayOutputStream();
        sentMs = steps.elapsedMs();
        if (steps.isAbandoned()) {
            memory.release(this); // the request may have ended during this step
        }
        CompletableFuture<byte[]> wanted = piece;
        if (wanted == null) {
            piece = CompletableFuture.completedFuture(bytes);
            answer.complete(new HttpAnswer(200, MEDIA_TYPE, this).with(Map.of("X-Accel-Buffering", "no")));
        } else {
            piece = null;
            wanted.complete(bytes);
        }
    }

    @Override
    public void fail(RestException failure) {
        if (!answer.isDone() && events.size() == 0) {
            answer.completeExceptionally(failure);
            return;
        }
        if (memory.tryHold(this, events.size())) {
            write(id());
        } else {
            events.reset();
        }
        write(error(failure));
        ended = true;
        send();
    }

    private String id() {
        return "id: " + Objects.requireNonNull(reader).cursor().text() + '\n';
    }

    private void write(String text) {
        events.writeBytes(Utils.utf8(text));
    }

    @Override
    public void record(byte[] json) {
        write(id() + "data: ");
        events.writeBytes(json);
        write("\n\n");
    }

    @Override
    public void gap(ObjectNode gap) {
        write(id() + event("gap", gap));
    }

    @Override
    public boolean isFull() {
        return events.size() >= eventBytesMax;
    }
}
