package io.millrace.insight.lag;

import io.millrace.protocol.LeaderClient;
import io.millrace.protocol.records.FetchedBatches;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.Record;

/**
 * Reads on from a transaction marker to the first record that is not older than a timestamp. Markers have the time of their commit, so the
 * time index cannot find that record if transactions have written older ones. Used once, by a thread that may wait.
 */
final class TimestampScan implements FetchedBatches.Visitor {
    static final int DOWNLOAD_WAIT_MS = 2_000;

    private static final int FETCH_BYTES = 512 << 10;
    private static final long SECONDS_MAX = 20;

    private final long timestampMs;
    private OptionalLong found = OptionalLong.empty();

    TimestampScan(long timestampMs) {
        this.timestampMs = timestampMs;
    }

    /** Returns the offset of the record, or else the end of the partition. */
    long run(RemoteLeaders leaders, int leader, TopicPartition id, long from) throws IOException {
        FetchedBatches.WholeBatch source = (offset, bytes) -> LeaderClient.records(
                leaders.read(leader, id, offset, bytes, IsolationLevel.READ_UNCOMMITTED, DOWNLOAD_WAIT_MS));
        var batches = new FetchedBatches(id.partition(), from, Long.MAX_VALUE, this);
        long startNanos = System.nanoTime();
        do {
            long offset = batches.nextOffset();
            batches.read(source.fetch(offset, FETCH_BYTES), List.of(), source);
            if (found.isPresent() || batches.nextOffset() == offset) {
                return found.orElse(offset);
            }
        } while (System.nanoTime() - startNanos < TimeUnit.SECONDS.toNanos(SECONDS_MAX));
        throw new IOException("The search by time in " + id + " has only reached offset " + batches.nextOffset()
                + " in " + SECONDS_MAX
                + " s. Use 'millrace consume' or 'millrace group reset GROUP --from START', which have no such limit");
    }

    @Override
    public boolean visit(int partition, Record entry) {
        if (entry.timestamp() >= timestampMs) {
            found = OptionalLong.of(entry.offset());
        }
        return found.isEmpty();
    }

    @Override
    public long heapBytes(long recordBytes, long headerBytes) {
        return 0;
    }
}
