package io.millrace.replication.follower;

import org.apache.kafka.common.message.FetchResponseData;

/** Response to a follower's fetch, with its records in a pooled buffer. */
public interface FetchedRecords {
    /** The records are {@link org.apache.kafka.common.record.internal.MemoryRecords}, valid until {@link #release}. */
    FetchResponseData response();

    /** Returns the buffer to its pool. To be called once, by any thread. */
    void release();
}
