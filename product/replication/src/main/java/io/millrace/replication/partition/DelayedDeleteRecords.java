package io.millrace.replication.partition;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.common.protocol.Errors;

/**
 * DeleteRecords requests of one partition that wait for the low watermark to reach their offset (KIP-107). Safe for any
 * thread.
 */
final class DelayedDeleteRecords {
    private final Queue<Deletion> waiting = new ConcurrentLinkedQueue<>();

    private record Deletion(long offset, CompletableFuture<Long> result) {}

    /** @param result gets the low watermark. The caller completes it itself after a timeout */
    void add(long offset, CompletableFuture<Long> result) {
        waiting.add(new Deletion(offset, result));
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    void advanced(long lowWatermark) {
        List<Deletion> completed = new ArrayList<>();
        waiting.removeIf(
                deletion -> deletion.result.isDone() || (deletion.offset <= lowWatermark && completed.add(deletion)));
        completed.forEach(deletion -> deletion.result.complete(lowWatermark));
    }

    void fail(Errors error) {
        for (Deletion deletion = waiting.poll(); deletion != null; deletion = waiting.poll()) {
            deletion.result.completeExceptionally(error.exception());
        }
    }
}
