package io.millrace.coordinator.transaction;

import io.millrace.coordinator.transaction.record.TransactionValue.Producer;
import java.util.List;
import java.util.SortedMap;

/** Writes transaction markers to the partitions of a transaction. Safe for any thread, never blocks. */
public interface TransactionMarkerWriter {
    /**
     * Writes a marker to each partition, and retries until it is written: the outcome is committed and cannot change.
     *
     * <p>A repeated call for the same transaction adds its new partitions; a partition may get two markers. A call without partitions means
     * that the transaction is complete, and stops all retries for it.
     */
    void write(Markers markers, Written written);

    /** Stops writing the markers of this shard, because another broker leads it now and writes them. */
    void forget(int shard);

    /**
     * The markers of one transaction.
     *
     * @param shard partition of {@code __transaction_state} that holds the transaction
     * @param coordinatorEpoch leader epoch of that partition
     * @param transactionVersion transactions version of the client; from 2 on, a marker's epoch is above that of all records before it
     *     (KIP-890)
     * @param startMs start of the transaction on the wall clock
     * @param partitions partitions without a marker, by topic
     */
    record Markers(
            int shard,
            int coordinatorEpoch,
            Producer producer,
            boolean commit,
            short transactionVersion,
            long startMs,
            SortedMap<String, List<Integer>> partitions) {}

    /** Receives the partitions that are done. */
    interface Written {
        /** These partitions have their marker, or no longer exist. */
        void written(SortedMap<String, List<Integer>> partitions);
    }
}
