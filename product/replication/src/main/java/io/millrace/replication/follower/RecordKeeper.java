package io.millrace.replication.follower;

import io.millrace.storage.PartitionLog;
import java.util.concurrent.CompletableFuture;

/** Saves committed records that a follower has to remove from its log. */
public interface RecordKeeper {
    /** The reason for which a follower removes committed records. */
    enum Reason {
        /** The leader lacks them. */
        CONFLICT,
        /** The follower fetches an {@link OutdatedLog} again. */
        OUTDATED
    }

    /** Completes when the log may be truncated to the offset. */
    CompletableFuture<Void> keep(PartitionLog log, long offset, Reason reason);
}
