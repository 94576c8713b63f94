package io.millrace.replication.partition;

import org.apache.kafka.common.IsolationLevel;

/** The end of what a fetch may read. */
public enum FetchIsolation {
    /** All records, for followers. */
    LOG_END,
    /** Committed records. */
    HIGH_WATERMARK,
    /** Committed records before the first unstable transaction: up to the last stable offset. */
    TXN_COMMITTED;

    public static FetchIsolation of(IsolationLevel level) {
        return level == IsolationLevel.READ_COMMITTED ? TXN_COMMITTED : HIGH_WATERMARK;
    }
}
