package io.millrace.broker.api.records;

import io.millrace.replication.partition.Partition;
import io.millrace.storage.LogSlice;
import io.millrace.storage.PartitionLog;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.errors.ApiException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads old records into the page cache before a fetch sends them. A virtual thread does that, since a consumer that is
 * far behind must not block the event loop that it shares with other clients. Not thread-safe.
 */
final class PageCachePrefetch {
    private static final Logger LOG = LoggerFactory.getLogger(PageCachePrefetch.class);

    private List<LogRange> ranges = List.of();

    private record LogRange(Partition partition, long offset, int maxBytes) {}

    /** Adds a range of records to read, unless they were written recently. */
    void add(@Nullable Partition partition, FetchedPartition requested) {
        PartitionLog log = partition == null ? null : partition.logIfOpen();
        if (partition == null || log == null || log.isRecent(requested.fetchOffset())) {
            return;
        }
        if (ranges.isEmpty()) {
            ranges = new ArrayList<>();
        }
        ranges.add(new LogRange(partition, requested.fetchOffset(), requested.maxBytes()));
    }

    boolean isEmpty() {
        return ranges.isEmpty();
    }

    /** @param maxBytes limit of the whole response */
    void load(int maxBytes) {
        int remainingBytes = maxBytes;
        for (LogRange range : ranges) {
            if (remainingBytes <= 0) {
                return;
            }
            remainingBytes -= load(range, Math.min(remainingBytes, range.maxBytes));
        }
    }

    /** Errors are ignored here: the fetch will meet them again and return them. */
    private static int load(LogRange range, int maxBytes) {
        try {
            LogSlice slice = range.partition.read(range.offset, maxBytes, range.partition.highWatermark(), true);
            try {
                slice.load();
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
