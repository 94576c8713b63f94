package io.millrace.rest.read;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.http.ChargedBytes;
import io.millrace.http.HttpAnswer;
import io.millrace.http.HttpBody;
import io.millrace.insight.lag.StartPoint;
import io.millrace.rest.RestCall;
import io.millrace.rest.RestException;
import io.millrace.rest.poll.PollSteps;
import io.millrace.security.admission.Charge;
import io.millrace.security.admission.OverBudgetException;
import java.io.IOException;
import java.util.Collections;
import java.util.Iterator;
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

    private static final int PIECE_BYTES_MIN = 1 << 10;
    private static final int PIECE_BYTES_MAX = 1 << 20;
    /** A piece takes this part of the user's free share, so pieces shrink while slow readers fill it. */
    private static final int ROOM_DIVISOR = 32;

    private static final String RETRY = "retry: 1000\n";

    /** Firefox and npm's eventsource forget the id of an event without a data field. The name keeps this event from {@code onmessage}. */
    private static final String POSITION = "event: position\ndata:\n\n";

    private final RestCall call;
    private final Charge memory;
    private final ChargedBytes events;
    private final RecentFetches recent;
    private final CompletableFuture<HttpAnswer> answer = new CompletableFuture<>();
    private final PollSteps steps;
    private @Nullable CursorReader reader;
    /** The events that the port has not asked for yet. */
    private Iterator<byte[]> unsent = Collections.emptyIterator();

    private int eventBytesMax;

    /** The piece that the port waits for. */
    private @Nullable CompletableFuture<byte[]> piece;

    private long sentMs;
    private long failingSinceMs;
    private long warnedMs = -HEARTBEAT_MS;
    private @Nullable String warned;
    private boolean needsMemory;
    private boolean ended;

    EventStream(RestCall call, PollSteps.Pool pool, RecentFetches recent) {
        this.call = call;
        this.memory = call.http().memory().leavingHalf();
        this.events = new ChargedBytes(memory);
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

    CompletableFuture<HttpAnswer> start() throws IOException {
        if (call.query().text("limit").isPresent() || call.query().text("wait").isPresent()) {
            throw new RestException(
                    400, "The parameters limit and wait are for pages. A stream ends when its client closes it");
        }
        call.http().park();
        steps.next();
        return answer;
    }

    @Override
    public CompletableFuture<byte[]> next() {
        if (unsent.hasNext()) {
            return CompletableFuture.completedFuture(unsent.next());
        }
        unsent = Collections.emptyIterator();
        memory.clear();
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
        if (!needsMemory || memory.room() > 0) {
            read(reader, ready);
        }
        warn(reader);
        long quietMs = steps.elapsedMs() - sentMs;
        if (!answer.isDone() || quietMs >= HEARTBEAT_MS) {
            // Saves the position, also before the first record and behind records that the filters have dropped.
            events.frame((answer.isDone() ? "" : RETRY) + id() + POSITION);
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

    private void read(CursorReader from, List<Integer> ready) throws IOException {
        eventBytesMax = Math.clamp(memory.room() / ROOM_DIVISOR, PIECE_BYTES_MIN, PIECE_BYTES_MAX);
        // A new stream must notice deleted records, and a quota counts only the user's own fetches.
        from.read(ready, this, answer.isDone() && !call.requests().hasByteQuota(ApiKeys.FETCH) ? recent : null);
        needsMemory = events.size() == 0
                && from.problem().map(Throwable::getCause).orElse(null) instanceof OverBudgetException;
    }

    /** Reports a partition that stays unreadable, and records that the filter cannot decode. */
    private void warn(CursorReader from) {
        long nowMs = steps.elapsedMs();
        failingSinceMs = from.problem().isEmpty() ? Long.MAX_VALUE : Math.min(failingSinceMs, nowMs);
        String warning = from.problem()
                .filter(_ -> nowMs - failingSinceMs >= PollSteps.PATIENCE_MS)
                .map(IOException::getMessage)
                .or(from::undecodedWarning)
                .orElse(null);
        if (warning != null && !warning.equals(warned) && nowMs - warnedMs >= HEARTBEAT_MS) {
            warned = warning;
            warnedMs = nowMs;
            events.frame(event("warning", JsonNodeFactory.instance.objectNode().put("warning", warning)));
        }
    }

    private void send() {
        unsent = events.take().iterator();
        sentMs = steps.elapsedMs();
        CompletableFuture<byte[]> wanted = piece;
        if (wanted == null) {
            answer.complete(new HttpAnswer(200, MEDIA_TYPE, this).with(Map.of("X-Accel-Buffering", "no")));
        } else {
            piece = null;
            wanted.complete(unsent.next());
        }
    }

    @Override
    public void fail(RestException failure) {
        if (!answer.isDone() && events.size() == 0) {
            answer.completeExceptionally(failure);
            return;
        }
        events.frame(id() + error(failure));
        ended = true;
        send();
    }

    private String id() {
        return "id: " + Objects.requireNonNull(reader).cursor().text() + '\n';
    }

    @Override
    public void record(ChargedBytes json) {
        events.frame(id() + "data: ");
        events.append(json);
        events.frame("\n\n");
    }

    @Override
    public void gap(ObjectNode gap) {
        events.frame(id() + event("gap", gap));
    }

    @Override
    public boolean isFull() {
        return events.size() >= eventBytesMax;
    }
}
