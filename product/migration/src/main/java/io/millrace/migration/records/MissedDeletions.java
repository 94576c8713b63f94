package io.millrace.migration.records;

import io.millrace.migration.MigrationException;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.RecordImport;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.clients.admin.ProducerState;

/**
 * Finds what a copy of a compacted partition has missed during a pause. Compaction removes tombstones and transaction markers after
 * {@code delete.retention.ms}, and the copy would keep the records that they have deleted or aborted.
 */
record MissedDeletions(BatchSource source, ClusterLogs target) {
    /**
     * Reads the whole partition on both sides.
     *
     * @param copied the offsets that the target has
     * @throws MigrationException if the copy cannot continue
     */
    void requireNone(PartitionRange copied, long tombstoneRetentionMs) {
        new LatestRecords(source, target, copied, (_, _) -> {}, LatestRecords.KEYS_MAX).check(true);
        for (ProducerState open : target.openImportedTransactions(List.of(copied.partition()))) {
            if (System.currentTimeMillis() - open.lastTimestamp() > tombstoneRetentionMs
                    && !sourceHasRecords(open, copied)) {
                throw LogComparison.differs(
                        copied.partition(),
                        "the source has compacted the transaction at offset "
                                + open.currentTransactionStartOffset().orElseThrow() + " before its result was copied");
            }
        }
    }

    /** Compaction keeps the marker of a transaction while that has records. */
    private boolean sourceHasRecords(ProducerState open, PartitionRange copied) {
        PartitionRange rest = copied.from(open.currentTransactionStartOffset().orElseThrow());
        if (open.currentTransactionStartOffset().orElseThrow() < copied.start() || source.keepsProducerIds()) {
            return true; // the copy ends these transactions itself
        }
        while (rest.offsets() > 0) {
            List<ByteBuffer> batches = source.read(rest);
            if (batches.stream()
                    .anyMatch(batch -> RecordBatchFormat.recordCount(batch, 0) > 0
                            && RecordImport.importedProducerId(RecordBatchFormat.producerId(batch, 0))
                                    == open.producerId())) {
                return true;
            }
            rest = rest.from(batches.isEmpty() ? rest.end() : RawBatches.endOffset(batches.getLast()));
        }
        return false;
    }
}
