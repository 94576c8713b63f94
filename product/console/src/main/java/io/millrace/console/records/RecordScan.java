package io.millrace.console.records;

import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.DamageRow;
import io.millrace.console.view.ConsoleView;
import io.millrace.insight.lag.LeaderLogs.Range;
import io.millrace.network.user.ThrottledException;
import io.millrace.protocol.LeaderClient;
import io.millrace.protocol.records.FetchedBatches;
import io.millrace.protocol.records.FetchedBatches.Visitor;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.record.internal.Record;

/** Reads the committed records of partitions forwards in turn, until its visitor has enough, or the time or the user's quota is used up. Used once, by one thread. */
final class RecordScan implements Visitor {
    /** Fetches start small and grow, so that a single record costs little of the user's quota. */
    private static final int FETCH_BYTES_MIN = 16 << 10;

    private static final int FETCH_BYTES_MAX = 512 << 10;

    private static final long NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(800);

    private final ConsoleView view;
    private final Visitor visitor;
    private final long deadlineNanos = System.nanoTime() + NANOS_MAX;
    private int fetchBytes = FETCH_BYTES_MIN;
    private long scanned;
    private boolean ended;

    RecordScan(ConsoleView view, Visitor visitor) {
        this.view = view;
        this.visitor = visitor;
    }

    long scanned() {
        return scanned;
    }

    /**
     * @param unread the offsets to read in each partition. Their starts are moved past the records that were read
     * @throws ThrottledException if the quota allows no fetch at all
     */
    void run(Map<TopicPartition, Range> unread) throws IOException {
        boolean progress = true;
        while (progress) {
            progress = false;
            for (Map.Entry<TopicPartition, Range> partition : unread.entrySet()) {
                Range range = partition.getValue();
                if (range.start() < range.end() && !ended) {
                    partition.setValue(new Range(read(partition.getKey(), range.start(), range.end()), range.end()));
                    ended |= isLate();
                    progress = true;
                }
            }
        }
    }

    private boolean isLate() {
        return System.nanoTime() - deadlineNanos > 0;
    }

    /** Returns the offset to continue at. */
    private long read(TopicPartition partition, long from, long end) throws IOException {
        PartitionData page;
        try {
            page = view.fetch(partition, from, fetchBytes, false);
        } catch (ThrottledException e) {
            if (fetchBytes == FETCH_BYTES_MIN) {
                throw e;
            }
            ended = true;
            return from;
        } catch (IOException e) {
            return endAtDamage(partition, from, e);
        }
        fetchBytes = Math.min(FETCH_BYTES_MAX, 2 * fetchBytes);
        FetchedBatches batches = new FetchedBatches(partition.partition(), from, end, this);
        try {
            batches.read(
                    LeaderClient.records(page),
                    Objects.requireNonNullElse(page.abortedTransactions(), List.of()),
                    (offset, size) -> LeaderClient.records(view.fetch(partition, offset, size, true)));
        } catch (FetchedBatches.DamageException e) {
            return endAtDamage(partition, batches.nextOffset(), e);
        }
        long next = batches.nextOffset();
        return next == from ? end : next; // nothing is left, for example because the rest was compacted
    }

    /** Ends a scan that has records to show, and returns the offset. The next scan starts there, and fails. */
    private long endAtDamage(TopicPartition partition, long offset, IOException failure) throws IOException {
        if (scanned == 0) {
            throw explained(partition, offset, failure);
        }
        ended = true;
        return offset;
    }

    /** Lets the brokers check an offset that cannot be read. Returns what they know of it, or else the failure. */
    private IOException explained(TopicPartition partition, long offset, IOException failure) throws IOException {
        return view.report(Subject.SUSPECT, DamageRow.place(partition, offset), DamageRow.class).rows().stream()
                .filter(row -> row.firstOffset() <= offset && offset <= row.lastOffset())
                .findFirst()
                .map(row -> new IOException(row.finding() + ' ' + row.action(), failure))
                .orElse(failure);
    }

    @Override
    public boolean visit(int partition, Record entry) {
        scanned++;
        ended = !visitor.visit(partition, entry) || isLate();
        return !ended;
    }

    @Override
    public long heapBytes(long recordBytes, long headerBytes) {
        return visitor.heapBytes(recordBytes, headerBytes);
    }
}
