package io.millrace.migration.records;

import io.millrace.protocol.RecordBatchFormat;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** Counts the offsets, records and bytes of batches. Transaction markers do not count as records. Safe for any thread. */
public final class BatchCounts implements BatchProgress {
    private long offsets;
    private long records;
    private long bytes;

    @Override
    public synchronized void advanced(long moreOffsets, List<ByteBuffer> batches) {
        offsets += moreOffsets;
        for (ByteBuffer batch : batches) {
            bytes += batch.remaining();
            records += RecordBatchFormat.isControl(batch, 0) ? 0 : RecordBatchFormat.recordCount(batch, 0);
        }
    }

    /** Returns a receiver that counts here first, and then passes the progress on. */
    public BatchProgress andThen(BatchProgress next) {
        return (moreOffsets, batches) -> {
            advanced(moreOffsets, batches);
            next.advanced(moreOffsets, batches);
        };
    }

    public synchronized long records() {
        return records;
    }

    public synchronized long bytes() {
        return bytes;
    }

    /** For example "1,200 records (3.4 MB)". */
    public synchronized String text() {
        return String.format(Locale.ROOT, "%,d record%s (%,.1f MB)", records, records == 1 ? "" : "s", bytes / 1e6);
    }

    synchronized String progress(long totalOffsets, long elapsedNanos) {
        double seconds = elapsedNanos / 1e9;
        if (offsets == 0) {
            return "running for " + Math.round(seconds) + " s";
        }
        double share = Math.min(1, (double) offsets / totalOffsets);
        Duration left = Duration.ofSeconds(Math.round(seconds / share - seconds));
        return String.format(
                Locale.ROOT,
                "%.0f%%, %s, %.1f MB/s, %d:%02d:%02d left",
                100 * share,
                text(),
                bytes / 1e6 / seconds,
                left.toHours(),
                left.toMinutesPart(),
                left.toSecondsPart());
    }
}
