package io.millrace.storage;

/**
 * A producer's records of an aborted transaction, which consumers with {@code read_committed} skip.
 *
 * @param firstOffset offset of the transaction's first record in this log
 * @param lastOffset offset of its marker
 * @param lastStableOffset the log's last stable offset behind the marker. No transaction that ends later has records before it
 */
public record AbortedRecords(long producerId, long firstOffset, long lastOffset, long lastStableOffset) {
    /** Whether the offsets are possible. Zeros, which a power failure can leave in a file, are not. */
    public boolean isValid() {
        return firstOffset >= 0 && firstOffset < lastOffset && lastStableOffset <= lastOffset + 1;
    }
}
