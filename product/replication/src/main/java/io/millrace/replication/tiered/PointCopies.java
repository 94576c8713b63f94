package io.millrace.replication.tiered;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.remote.RestorePoints;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.remote.log.Blocks;
import io.millrace.remote.log.DamagedObjectException;
import io.millrace.remote.restore.PointStore;
import io.millrace.remote.restore.SavedPartition;
import io.millrace.remote.restore.TailChunk;
import io.millrace.remote.store.ObjectStore;
import io.millrace.storage.AbortedRecords;
import io.millrace.storage.LogCopy;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicIdPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the records of one partition from the tails in the kept restore points, for one repair. Used by one thread at a time. Blocks. */
final class PointCopies {
    private static final Logger LOG = LoggerFactory.getLogger(PointCopies.class);

    private final ObjectStore store;
    private final TopicIdPartition id;
    private final boolean compacted;
    private final Map<Long, SavedPartition> byPoint = new HashMap<>();
    private @Nullable PointLog merged;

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
                        return Optional.of(copy(saved, chunk, from, end, List.of()));
                    }
                }
                if (saved.endOffset() <= from && saved.omission().isEmpty()) {
                    break; // older points end even earlier
                }
            } catch (DamagedObjectException e) {
                logDamage(point.number(), e);
            }
        }
        return Optional.empty();
    }

    /**
     * Returns a part for a merge of compacted logs. All parts are from the same point: a later one may lack the tombstones for its records.
     *
     * @param compactedTo of the damaged log, which may lack tombstones up to there
     * @throws IOException also if no point can be merged
     */
    LogCopy copyForMerge(ClusterImage image, long compactedTo, long from, long end) throws IOException {
        PointLog log = merged == null ? newestWholeLog(image, compactedTo) : merged;
        merged = log;
        SavedPartition saved = log.saved();
        for (TailChunk chunk : saved.chunks()) {
            if (from < chunk.endOffset()) {
                return chunk.startOffset() <= from
                        ? copy(saved, chunk, from, end, log.aborted())
                        : LogCopy.missing(Math.min(end, chunk.startOffset()), origin(saved));
            }
        }
        return LogCopy.missing(end, origin(saved));
    }

    private PointLog newestWholeLog(ClusterImage image, long compactedTo) throws IOException {
        PointStore points = new PointStore(store, image.clusterId());
        for (RestorePoints.KeptPoint point :
                image.remote().restorePoints().kept().reversed()) {
            try {
                SavedPartition saved = saved(points, point.number());
                if (saved.remote().isEmpty() && !saved.chunks().isEmpty() && saved.endOffset() >= compactedTo) {
                    return PointLog.read(store, saved);
                }
            } catch (DamagedObjectException e) {
                logDamage(point.number(), e);
            }
        }
        throw new IOException(
                "No intact restore point has the log up to offset " + compactedTo
                        + ", where its compaction has ended. 'millrace restore PATH' brings its older records into a new cluster");
    }

    private void logDamage(long number, DamagedObjectException damage) {
        LOG.info("{}: cannot repair from restore point {}. {}", id.topicPartition(), number, damage.getMessage());
    }

    private LogCopy.Origin origin(SavedPartition saved) {
        return new LogCopy.Origin(saved.startOffset(), saved.endOffset(), compacted);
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

    private LogCopy copy(SavedPartition saved, TailChunk chunk, long from, long end, List<AbortedRecords> aborted)
            throws IOException {
        long to = Math.min(end, chunk.endOffset());
        ByteBuffer bytes = chunk.bytes().read(store);
        ByteBuffer batches = Blocks.batchesOf(bytes, from, to);
        int epochBehind = end < chunk.endOffset() ? lastEpoch(Blocks.batchesOf(bytes, end, end + 1)) : -1;
        List<AbortedRecords> overlapping = aborted.stream()
                .filter(each -> each.firstOffset() < to && each.lastOffset() >= from)
                .toList();
        return new LogCopy(to, true, batches, overlapping, lastEpoch(batches), epochBehind, origin(saved));
    }

    private static int lastEpoch(ByteBuffer batches) {
        int epoch = -1;
        for (int at = 0; at < batches.limit(); at += RecordBatchFormat.sizeInBytes(batches, at)) {
            epoch = RecordBatchFormat.leaderEpoch(batches, at);
        }
        return epoch;
    }
}
