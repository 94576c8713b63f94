package io.millrace.storage.damage;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.jspecify.annotations.Nullable;

/** A bounded queue of ranges to check. A range that waits already is not added again. Any thread adds, one thread at a time takes steps. */
final class RangeChecks {
    private static final int WAITING_MAX = 4096;
    private static final int RUNNING_MAX = 4;

    private final CheckContext context;
    private final boolean endsAtDamage;

    /** In the order of their arrival. Guarded by this. */
    private final Map<Range, CompletableFuture<Void>> waiting = new LinkedHashMap<>();

    /** They take turns, so that a long range does not delay the others. */
    private final Deque<Running> running = new ArrayDeque<>();

    /** @param toOffset the last offset to check */
    record Range(TopicIdPartition log, long fromOffset, long toOffset, ScanReads reads) {}

    private record Running(Range range, LogScan scan, CompletableFuture<Void> done) {}

    /** @param endsAtDamage whether a check ends when it has found new damage, which is all that a reader gets to */
    RangeChecks(CheckContext context, boolean endsAtDamage) {
        this.endsAtDamage = endsAtDamage;
        this.context = context;
    }

    /** Adds a range. The result fails if too many wait, or if the log cannot be checked. */
    synchronized CompletableFuture<Void> add(Range range) {
        return waiting.size() >= WAITING_MAX && !waiting.containsKey(range)
                ? CompletableFuture.failedFuture(failure(range, WAITING_MAX + " other checks are waiting"))
                : waiting.computeIfAbsent(range, same -> new CompletableFuture<>());
    }

    private static KafkaStorageException failure(Range range, String reason) {
        return new KafkaStorageException(
                "cannot check the log of " + range.log().topicPartition() + ": " + reason);
    }

    private synchronized @Nullable Running take() {
        if (waiting.isEmpty()) {
            return null;
        }
        Range range = waiting.keySet().iterator().next();
        return new Running(
                range,
                new LogScan(context, range.log(), range.fromOffset(), range.toOffset(), range.reads(), true, null),
                Objects.requireNonNull(waiting.remove(range)));
    }

    /** Takes a step, and returns its cost in bytes. Empty if there is nothing to do now. */
    OptionalLong step() {
        Running added = running.size() < RUNNING_MAX ? take() : null;
        if (added != null) {
            running.addFirst(added);
        }
        Running present = running.stream()
                .filter(each -> !each.scan.isWaiting())
                .findFirst()
                .orElse(null);
        if (present == null) {
            return OptionalLong.empty();
        }
        running.remove(present);
        long cost = present.scan.step();
        if (endsAtDamage && present.scan.hasFoundNew()) {
            present.scan.end(null);
        }
        if (present.scan.isFinished()) {
            complete(present);
        } else {
            running.addLast(present);
        }
        return OptionalLong.of(cost);
    }

    private static void complete(Running ended) {
        ended.scan
                .failure()
                .ifPresentOrElse(
                        reason -> ended.done.completeExceptionally(failure(ended.range, reason)),
                        () -> ended.done.complete(null));
    }

    /** Fails all checks. */
    void close() {
        for (Running each = take(); each != null; each = take()) {
            running.add(each);
        }
        while (!running.isEmpty()) {
            Running each = running.remove();
            each.scan.end("the log store is closed");
            complete(each);
        }
    }
}
