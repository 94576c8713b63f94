package io.millrace.cli.record;

import io.millrace.formats.TimeRange;
import io.millrace.migration.records.ClusterLogs;
import io.millrace.migration.records.PartitionRange;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Searches the batches behind the last stable offset for committed records. Kafka's consumer shows neither producers nor markers. */
record HeldRecords(ClusterLogs logs, TimeRange times) {
    /** Returns true if a record between the offsets is in the range of time, and is committed or has no transaction. */
    boolean includeCommitted(TopicPartition partition, long stableOffset, long wantedEnd) {
        Set<Long> openProducers = new HashSet<>();
        long logEnd = logs.endOffset(partition);
        for (long next = stableOffset; next < logEnd; ) {
            List<ByteBuffer> batches = logs.read(new PartitionRange(partition, next, logEnd, false));
            next = logEnd;
            for (ByteBuffer bytes : batches) {
                RecordBatch batch = MemoryRecords.readableRecords(bytes).firstBatch();
                next = batch.nextOffset();
                if (batch.isControlBatch()) {
                    if (openProducers.remove(batch.producerId()) && isCommit(batch)) {
                        return true;
                    }
                } else if (!openProducers.contains(batch.producerId()) && hasWanted(batch, wantedEnd)) {
                    if (!batch.isTransactional()) {
                        return true;
                    }
                    openProducers.add(batch.producerId());
                }
            }
        }
        return false;
    }

    private static boolean isCommit(RecordBatch marker) {
        return ControlRecordType.parse(marker.iterator().next().key()) == ControlRecordType.COMMIT;
    }

    private boolean hasWanted(RecordBatch batch, long wantedEnd) {
        for (Record entry : batch) {
            if (entry.offset() < wantedEnd && times.contains(entry.timestamp())) {
                return true;
            }
        }
        return false;
    }
}
