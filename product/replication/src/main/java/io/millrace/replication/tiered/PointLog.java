package io.millrace.replication.tiered;

import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.TransactionMarker;
import io.millrace.remote.log.Blocks;
import io.millrace.remote.restore.SavedPartition;
import io.millrace.remote.restore.TailChunk;
import io.millrace.remote.store.ObjectStore;
import io.millrace.storage.AbortedRecords;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/** A whole log in one restore point, with the aborted transactions that a merge of compacted logs needs. */
record PointLog(SavedPartition saved, List<AbortedRecords> aborted) {
    /** Downloads and checks all chunks, since a point does not list its transactions. Blocks. */
    static PointLog read(ObjectStore store, SavedPartition saved) throws IOException {
        List<AbortedRecords> aborted = new ArrayList<>();
        LinkedHashMap<Long, Long> openSince = new LinkedHashMap<>();
        for (TailChunk chunk : saved.chunks()) {
            ByteBuffer batches = Blocks.batchesOf(chunk.bytes().read(store), chunk.startOffset(), chunk.endOffset());
            for (int at = 0; at < batches.limit(); at += RecordBatchFormat.sizeInBytes(batches, at)) {
                if (RecordBatchFormat.isTransactional(batches, at)) {
                    track(batches.slice(at, RecordBatchFormat.sizeInBytes(batches, at)), openSince, aborted);
                }
            }
        }
        return new PointLog(saved, aborted);
    }

    /** @param openSince the first offset of each producer's open transaction, the oldest first */
    private static void track(ByteBuffer batch, LinkedHashMap<Long, Long> openSince, List<AbortedRecords> aborted) {
        long producerId = RecordBatchFormat.producerId(batch, 0);
        long offset = RecordBatchFormat.baseOffset(batch, 0);
        if (!RecordBatchFormat.isControl(batch, 0)) {
            openSince.putIfAbsent(producerId, offset);
            return;
        }
        Long first = openSince.remove(producerId);
        TransactionMarker marker = TransactionMarker.read(batch, 0);
        if (first != null && marker != null && !marker.commit()) {
            long stableOffset =
                    openSince.isEmpty() ? offset + 1 : openSince.firstEntry().getValue();
            aborted.add(new AbortedRecords(producerId, first, offset, stableOffset));
        }
    }
}
