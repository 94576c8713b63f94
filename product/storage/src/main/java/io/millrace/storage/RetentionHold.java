package io.millrace.storage;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;

/**
 * Names the records that {@code retention.ms} must not delete yet, because a reader still needs them. It does not affect {@code
 * retention.bytes}. Safe for any thread; never blocks.
 */
@FunctionalInterface
public interface RetentionHold {
    /** Held records stay at most this much longer, so that an abandoned reader cannot keep them for ever. */
    long EXTRA_MS = TimeUnit.DAYS.toMillis(30);

    long NOTHING = Long.MAX_VALUE;

    RetentionHold NONE = _ -> CompletableFuture.completedFuture(NOTHING);

    /** Completes with the first held offset or {@link #NOTHING}: at once, or on a thread that may block. Never fails. */
    CompletableFuture<Long> heldFrom(TopicIdPartition partition);
}
