package io.millrace.broker.api.fetch;

import io.millrace.replication.partition.Partition;
import io.millrace.storage.LogSlice;
import io.millrace.storage.PartitionLog;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.ApiException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads old records into the page cache before a fetch sends them. The blocking pool does that, since a consumer that is
 * far behind must not block the event loop that it shares with other clients. What it reads is compared with its checksums. Not thread-safe.
 */
final class PageCachePrefetch {
    private static final Logger LOG = LoggerFactory.getLogger(PageCachePrefetch.class);

    /** For a fast consumer, one look at the page cache covers this much of a partition. */
    private static final int LOOK_AHEAD_BYTES = 16 << 20;

    private final long nowNanos;
    private List<LogRange> ranges = List.of();
    private CompletableFuture<Void> checked = CompletableFuture.completedFuture(null);

    private record LogRange(
            Partition partition, PartitionLog log, FetchedPartition requested, long offset, int maxBytes) {}

    PageCachePrefetch(long nowNanos) {
        this.nowNanos = nowNanos;
    }

    /** Adds a range of records to read, unless they are remote, or were written or found in the page cache recently. */
    void add(@Nullable Partition partition, FetchedPartition requested) {
        PartitionLog log = partition == null ? null : partition.logIfOpen();
        if (partition == null
                || log == null
                || log.isRecent(requested.fetchOffset())
                || requested.fetchOffset() < log.localStartOffset()) {
            return;
        }
        CachedAhead cached = requested.cachedAhead();
        if (cached != null && cached.covers(requested.fetchOffset(), requested.maxBytes(), nowNanos)) {
            requested.cachedAhead(cached.afterFetch(requested.maxBytes()));
            return;
        }
        if (ranges.isEmpty()) {
            ranges = new ArrayList<>();
        }
        ranges.add(new LogRange(partition, log, requested, requested.fetchOffset(), requested.maxBytes()));
    }

    boolean isEmpty() {
        return ranges.isEmpty();
    }

    /**
     * Reads the ranges.
     *
     * @param maxBytes limit of the whole response
     * @return completes when the logs know the damage that was found, so that the fetch does not send it
     */
    CompletableFuture<Void> load(int maxBytes) {
        int remainingBytes = maxBytes;
        for (int i = 0; i < ranges.size() && remainingBytes > 0; i++) {
            remainingBytes -= load(ranges.get(i), Math.min(remainingBytes, ranges.get(i).maxBytes));
        }
        return checked;
    }

    /** Looks at the slice and the bytes behind it, but only if the consumer has fetched a moment ago. */
    private boolean isCachedAhead(LogRange range, LogSlice slice) {
        CachedAhead before = range.requested.cachedAhead();
        int bytes = before != null && before.isFresh(nowNanos) ? slice.cachedBytes(LOOK_AHEAD_BYTES) : 0;
        long estimatedOffsets = (slice.upperOffset() - range.offset) * (bytes / slice.sizeInBytes());
        range.requested.cachedAhead(
                new CachedAhead(range.offset, range.offset + estimatedOffsets, bytes - slice.sizeInBytes(), nowNanos));
        return bytes >= slice.sizeInBytes();
    }

    /** Errors are ignored here: the fetch will meet them again and return them. */
    private int load(LogRange range, int maxBytes) {
        try {
            LogSlice slice = range.partition.read(range.offset, maxBytes, range.partition.highWatermark(), true);
            try {
                if (!slice.isEmpty() && !isCachedAhead(range, slice) && !slice.load()) {
                    checked =
                            CompletableFuture.allOf(checked, range.log.suspect(range.offset, slice.upperOffset() - 1));
                }
                return slice.sizeInBytes();
            } finally {
                slice.release();
            }
        } catch (ApiException e) {
            LOG.debug("Cannot prefetch {} at offset {}", range.partition, range.offset, e);
            return 0;
        }
    }
}
