package io.millrace.queues.share;

import io.millrace.api.queues.ShareWaits;
import io.millrace.coordinator.Timestamps;
import io.millrace.queues.delivery.AcquiredRange;
import io.millrace.queues.delivery.LogRead;
import io.millrace.queues.delivery.ShareDeliveries;
import io.millrace.remote.read.PendingDownload;
import io.millrace.remote.read.ReadRequest;
import io.millrace.remote.read.ReadResult;
import io.millrace.replication.partition.Partition;
import io.millrace.storage.LogPosition;
import io.millrace.storage.PartitionLog;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import org.apache.kafka.common.IsolationLevel;
import org.jspecify.annotations.Nullable;

/** Reads the log for the deliveries of one share-partition. May wait for a disk. Guarded by the lock of the share-partition. */
final class ShareReader {
    private static final int EXAMINED_BYTES = 1 << 20;

    /** Bounds the work of a report. Fetches examine the rest. */
    private static final int EXAMINING_READS_MAX = 16;

    private final Partition partition;
    private final ShareEnvironment environment;
    private final Runnable onDownloadEnded;
    /** The log has no records from this offset to {@link #emptyBefore}. */
    private long emptyFrom;

    private long emptyBefore;

    /** The offset that waits for a download from tiered storage, or -1. */
    private long downloadingOffset = -1;

    /** Locked records, and the slice that has them. The receiver releases it. */
    record Locked(SliceBatches batches, List<AcquiredRange> ranges) {}

    /** @param onDownloadEnded runs in the blocking pool, and has to call {@link #downloadEnded} */
    ShareReader(Partition partition, ShareEnvironment environment, Runnable onDownloadEnded) {
        this.partition = partition;
        this.environment = environment;
        this.onDownloadEnded = onDownloadEnded;
    }

    void downloadEnded() {
        downloadingOffset = -1;
    }

    boolean isDeliverable(ShareDeliveries deliveries, LogPosition limit) {
        return isReadable(deliveries.nextOffset(), limit) && deliveries.hasDeliverable(limit.offset());
    }

    boolean isDownloading(ShareDeliveries deliveries) {
        return deliveries.nextOffset() == downloadingOffset;
    }

    private boolean isReadable(long offset, LogPosition limit) {
        return offset != downloadingOffset && (offset < emptyFrom || limit.offset() > emptyBefore);
    }

    /** Reads until {@code offer} locks records. Returns null if there are none. */
    @Nullable
    Locked acquire(
            ShareDeliveries deliveries,
            IsolationLevel isolation,
            int bytesMax,
            Function<LogRead, List<AcquiredRange>> offer) {
        PartitionLog log = partition.logIfOpen();
        if (log == null) {
            return null;
        }
        LogPosition limit = follow(log, deliveries, isolation);
        log.expectRead(System.identityHashCode(this), deliveries.nextOffset());
        Locked locked = null;
        while (locked == null && isDeliverable(deliveries, limit)) {
            locked = read(log, request(deliveries.nextOffset(), bytesMax, limit, isolation), offer);
        }
        return locked;
    }

    /** Describes the records that wait, also those that no fetch has reached. */
    ShareWaits waits(ShareDeliveries deliveries, IsolationLevel isolation) {
        Timestamps now = environment.clock().get();
        PartitionLog log = partition.logIfOpen();
        LogPosition limit = log == null ? partition.limit(isolation) : follow(log, deliveries, isolation);
        for (int i = 0; log != null && i < EXAMINING_READS_MAX; i++) {
            OptionalLong next = deliveries.nextUnexamined(limit.offset());
            if (next.isEmpty() || !isReadable(next.getAsLong(), limit)) {
                break;
            }
            var _ = read(log, request(next.getAsLong(), EXAMINED_BYTES, limit, isolation), records -> {
                deliveries.examine(records, now);
                return List.of();
            });
        }
        return deliveries.waits(limit.offset(), now);
    }

    /** Tells the deliveries where the log starts and ends, and returns the end. */
    private LogPosition follow(PartitionLog log, ShareDeliveries deliveries, IsolationLevel isolation) {
        LogPosition limit = partition.limit(isolation);
        deliveries.logStartsAt(log.logStartOffset());
        deliveries.logEndsAt(limit.offset(), environment.nowMs());
        return limit;
    }

    private static ReadRequest request(long offset, int bytesMax, LogPosition limit, IsolationLevel isolation) {
        return new ReadRequest(offset, bytesMax, limit, true, isolation == IsolationLevel.READ_COMMITTED, false, true);
    }

    private @Nullable Locked read(PartitionLog log, ReadRequest read, Function<LogRead, List<AcquiredRange>> offer) {
        return switch (environment.reads().read(log, read)) {
            case ReadResult.Records records -> lock(read, records, offer);
            case ReadResult.Waiting waiting -> {
                downloadingOffset = read.offset();
                PendingDownload download = waiting.download();
                if (download != null) { // null if this broker cannot read remote records at all
                    download.addListener(() -> environment.blocking().execute(onDownloadEnded));
                }
                yield null;
            }
        };
    }

    /** Offers records to the deliveries. Releases their slice, or passes it on to the result. */
    private @Nullable Locked lock(
            ReadRequest read, ReadResult.Records records, Function<LogRead, List<AcquiredRange>> offer) {
        List<AcquiredRange> ranges = List.of();
        try {
            SliceBatches batches = SliceBatches.of(records.slice());
            if (batches.isEmpty()) {
                emptyFrom = read.offset();
                emptyBefore = read.limit().offset();
                return null;
            }
            ranges = offer.apply(batches.from(read.offset(), records.aborted()));
            return ranges.isEmpty() ? null : new Locked(batches, ranges);
        } finally {
            if (ranges.isEmpty()) {
                records.slice().release();
            }
        }
    }
}
