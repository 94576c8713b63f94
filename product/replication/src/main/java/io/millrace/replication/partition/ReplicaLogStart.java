package io.millrace.replication.partition;

import io.millrace.storage.PartitionLog;
import java.util.concurrent.CompletableFuture;

/**
 * Durable log start offset of one replica. The log applies a new start offset at once, but a crash can restore the
 * records before it until the offset is on disk. Safe for any thread.
 */
final class ReplicaLogStart {
    private int pendingAdvances;
    /** Valid while advances are pending. */
    private long durableOffset;

    synchronized long offset(PartitionLog log) {
        long offset = log.logStartOffset();
        return pendingAdvances > 0 ? Math.min(durableOffset, offset) : offset;
    }

    CompletableFuture<Long> advance(PartitionLog log, long offset) {
        synchronized (this) {
            if (pendingAdvances++ == 0) {
                durableOffset = log.logStartOffset();
            }
        }
        return log.advanceStart(offset).whenComplete((_, _) -> completed());
    }

    private synchronized void completed() {
        pendingAdvances--;
    }
}
