package io.millrace.replication.tiered;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.remote.RestorePoints;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.remote.log.DamagedObjectException;
import io.millrace.remote.restore.PointStore;
import io.millrace.remote.restore.SavedPartition;
import io.millrace.remote.restore.TailChunk;
import io.millrace.remote.store.ObjectStore;
import io.millrace.storage.LogCopy;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicIdPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the records of one partition from the tails in the kept restore points, for one repair. Used by one thread at a time. Blocks. */
final class PointCopies {
    private static final Logger LOG = LoggerFactory.getLogger(PointCopies.class);

    private final ObjectStore store;
    private final TopicIdPartition id;
    private final boolean compacted;
    private final Map<Long, SavedPartition> byPoint = new HashMap<>();

    PointCopies(ObjectStore store, TopicIdPartition id, boolean compacted) {
        this.store = store;
        this.id = id;
        this.compacted = compacted;
    }

    /** Returns at most one chunk, from the newest point that has it intact. */
    Optional<LogCopy> copy(ClusterImage image, long from, long end) throws IOException {
        PointStore points = new PointStore(store, image.clusterId());
        for (RestorePoints.KeptPoint point :
                image.remote().restorePoints().kept().reversed()) {
            try {
                SavedPartition saved = saved(points, point.number());
                for (TailChunk chunk : saved.chunks()) {
                    if (chunk.startOffset() <= from && from < chunk.endOffset()) {
                        return Optional.of(copy(saved, chunk, from, end));
                    }
                }
                if (saved.endOffset() <= from && saved.omission().isEmpty()) {
                    break; // older points end even earlier
                }
            } catch (DamagedObjectException e) {
                LOG.info(
                        "{}: cannot repair from restore point {}. {}",
                        id.topicPartition(),
                        point.number(),
                        e.getMessage());
            }
        }
        return Optional.empty();
    }

    private SavedPartition saved(PointStore points, long number) throws IOException {
        SavedPartition saved = byPoint.get(number);
        if (saved == null) {
            saved = points.read(number).contents().partitions().stream()
                    .filter(each -> each.id().equals(id))
                    .findFirst()
                    .orElse(SavedPartition.empty(id));
            byPoint.put(number, saved);
        }
        return saved;
    }

    private LogCopy copy(SavedPartition saved, TailChunk chunk, long from, long end) throws IOException {
        long to = Math.min(end, chunk.endOffset());
        ByteBuffer bytes = chunk.bytes().read(store);
        ByteBuffer batches = RemoteCopies.batchesOf(bytes, from, to);
        int epochBehind = end < chunk.endOffset() ? lastEpoch(RemoteCopies.batchesOf(bytes, end, end + 1)) : -1;
        // A merge of compacted logs needs the aborted transactions, which a point does not list.
        // An origin without a high watermark is never merged.
        var origin = new LogCopy.Origin(saved.startOffset(), compacted ? -1 : saved.endOffset(), compacted);
        return new LogCopy(to, true, batches, List.of(), lastEpoch(batches), epochBehind, origin);
    }

    private static int lastEpoch(ByteBuffer batches) {
        int epoch = -1;
        for (int at = 0; at < batches.limit(); at += RecordBatchFormat.sizeInBytes(batches, at)) {
            epoch = RecordBatchFormat.leaderEpoch(batches, at);
        }
        return epoch;
    }
}
