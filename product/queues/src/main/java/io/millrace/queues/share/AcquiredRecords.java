package io.millrace.queues.share;

import io.millrace.queues.delivery.AcquiredRange;
import io.millrace.storage.LogSlice;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.record.internal.BaseRecords;

/**
 * Records that a member has locked.
 *
 * @param records batches, which can contain other records, too. The caller sends them, or calls {@link #release}
 * @param mayBeSent completes with false if the member must not get the records after all. With key order, it waits until the locks and
 *     all earlier acknowledgements are stored
 * @param isDownloading whether there are no records only because the next ones are being downloaded from tiered storage
 */
public record AcquiredRecords(
        BaseRecords records, List<AcquiredRange> ranges, CompletableFuture<Boolean> mayBeSent, boolean isDownloading) {
    static final AcquiredRecords NONE =
            new AcquiredRecords(LogSlice.empty(), List.of(), CompletableFuture.completedFuture(true), false);
    static final AcquiredRecords DOWNLOADING =
            new AcquiredRecords(LogSlice.empty(), List.of(), CompletableFuture.completedFuture(true), true);

    /** Releases the file of records that are not sent. */
    public void release() {
        if (records instanceof LogSlice slice) {
            slice.release();
        }
    }

    /** The size of the records if they are a copy. */
    public int heapBytes() {
        return records instanceof LogSlice ? 0 : records.sizeInBytes();
    }

    public boolean isEmpty() {
        return ranges.isEmpty();
    }

    public long count() {
        return ranges.stream()
                .mapToLong(range -> range.lastOffset() - range.firstOffset() + 1)
                .sum();
    }
}
