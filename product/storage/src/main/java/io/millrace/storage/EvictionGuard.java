package io.millrace.storage;

import org.apache.kafka.common.TopicIdPartition;

/** Confirms that the object store still has the records that a log is about to evict. Safe for any thread; never blocks. */
@FunctionalInterface
public interface EvictionGuard {
    /** Trusts the committed remote range. */
    EvictionGuard NONE = (_, _, endOffset) -> endOffset;

    /** Returns the end of the records of a range that may be evicted now. The log asks for the rest again every second. */
    long confirmedEnd(TopicIdPartition partition, long startOffset, long endOffset);
}
