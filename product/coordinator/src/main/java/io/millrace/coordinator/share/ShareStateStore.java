package io.millrace.coordinator.share;

import java.util.concurrent.CompletableFuture;

/** Stores the delivery state of share groups. Safe for any thread; never blocks. */
@FunctionalInterface
public interface ShareStateStore {
    /** Errors are part of the result. Futures fail only because of bugs. */
    CompletableFuture<ShareStateResult> submit(ShareStateRequest request);
}
