package io.millrace.storage.partition;

import io.millrace.storage.LogPosition;
import io.millrace.storage.LogSnapshot;
import io.millrace.storage.PartitionLog;
import java.util.concurrent.CompletableFuture;

/**
 * Runs the operations that need a log for themselves, one at a time for each log: truncations and moves between log directories.
 */
public interface LogOperations {
    /** See {@link PartitionLog#truncate}. */
    CompletableFuture<LogPosition> truncate(RelocatableLog log, long offset);

    /** See {@link PartitionLog#restart(long)}. */
    CompletableFuture<LogPosition> restart(RelocatableLog log, long offset);

    /** See {@link PartitionLog#restart(LogSnapshot)}. */
    CompletableFuture<LogPosition> restart(RelocatableLog log, LogSnapshot snapshot);

    /** See {@link RelocatableLog#reload}. */
    CompletableFuture<LogPosition> reload(RelocatableLog log);

    /** See {@link PartitionLog#skipLostEnd}. */
    CompletableFuture<LogPosition> skipLostEnd(RelocatableLog log);

    /** Cancels the move of a log. Completes when neither a move nor a truncation of the log is in progress. */
    CompletableFuture<Void> cancel(RelocatableLog log);
}
