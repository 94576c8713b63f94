package io.millrace.simulation.check;

import io.millrace.simulation.check.SimulatedRecords.ReadRecord;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Removes aborted records from the response to a fetch with {@code read_committed}, as Kafka's consumer does. */
public final class ReadCommittedFilter {
    /** Aborted transactions that start after the current batch. */
    private final Deque<AbortedTransaction> upcoming;

    /** Producers whose current transaction is aborted. */
    private final Set<Long> aborting = new HashSet<>();

    private ReadCommittedFilter(List<AbortedTransaction> aborted) {
        upcoming = new ArrayDeque<>(aborted.stream()
                .sorted(Comparator.comparingLong(AbortedTransaction::firstOffset))
                .toList());
    }

    /** The committed records from this offset on. */
    public static List<ReadRecord> committedRecords(PartitionData response, long fromOffset) {
        List<AbortedTransaction> aborted = response.abortedTransactions();
        ReadCommittedFilter filter = new ReadCommittedFilter(aborted == null ? List.of() : aborted);
        return SimulatedRecords.read((MemoryRecords) response.records(), fromOffset, filter::isCommitted);
    }

    private boolean isCommitted(RecordBatch batch) {
        while (!upcoming.isEmpty() && upcoming.getFirst().firstOffset() <= batch.lastOffset()) {
            aborting.add(upcoming.removeFirst().producerId());
        }
        if (batch.isControlBatch()) {
            aborting.remove(batch.producerId());
            return false;
        }
        return !batch.isTransactional() || !aborting.contains(batch.producerId());
    }
}
