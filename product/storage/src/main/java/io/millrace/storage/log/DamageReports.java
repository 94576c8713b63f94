package io.millrace.storage.log;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicIdPartition;

/** Receives the places of logs that may be damaged, and has them checked. Never blocks. */
public interface DamageReports {
    /** Drops all reports. */
    DamageReports NONE = (log, fromOffset, toOffset, evidence) -> CompletableFuture.completedFuture(null);

    /** The reason for a report. */
    enum Evidence {
        /** A read has failed, or has returned an invalid batch. */
        FAILED_READ,
        /** A client has asked for the same records again. */
        REPEATED_READ
    }

    /**
     * Reports a range of offsets. Checks are throttled, and the report is dropped if too many wait.
     *
     * @param toOffset the last offset to check
     * @return completes when the check has ended, with whatever result, or was dropped
     */
    CompletableFuture<Void> suspect(TopicIdPartition log, long fromOffset, long toOffset, Evidence evidence);
}
