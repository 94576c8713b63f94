package io.millrace.remote.read;

import io.millrace.storage.LogPosition;
import io.millrace.storage.PartitionLog;

/**
 * The arguments of {@link PartitionLog#read}, and what the reader needs beyond them.
 *
 * @param needsAborted whether the result has to list aborted transactions
 * @param isSample whether the reader looks at a few records only. Nothing is read ahead then, and the cache need not keep the rest
 * @param mayDownload false to get only records that are on this broker
 */
public record ReadRequest(
        long offset,
        int maxBytes,
        LogPosition limit,
        boolean atLeastOneBatch,
        boolean needsAborted,
        boolean isSample,
        boolean mayDownload) {
    /** Asks for the batch that contains an offset. */
    public static ReadRequest oneBatch(long offset, LogPosition limit, boolean mayDownload) {
        return new ReadRequest(offset, 1, limit, true, false, true, mayDownload);
    }

    public ReadRequest withAborted(boolean needed) {
        return new ReadRequest(offset, maxBytes, limit, atLeastOneBatch, needed, isSample, mayDownload);
    }

    ReadRequest from(long nextOffset) {
        return new ReadRequest(nextOffset, maxBytes, limit, atLeastOneBatch, needsAborted, isSample, mayDownload);
    }
}
