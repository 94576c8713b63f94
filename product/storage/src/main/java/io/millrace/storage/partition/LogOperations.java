package io.millrace.storage.partition;

import io.millrace.storage.LogPosition;
import java.util.concurrent.CompletableFuture;

/**
 * Runs the operations that need a log for themselves, one at a time for each log: truncations and moves between log directories.
 */
public interface LogOperations {
    /** Starts a truncation when nothing else needs its log. Completes with the log's new end. */
    CompletableFuture<LogPosition> start(LogTruncation truncation);

    /** Cancels the move of a log. Completes when neither a move nor a truncation of the log is in progress. */
    CompletableFuture<Void> cancel(RelocatableLog log);
}
