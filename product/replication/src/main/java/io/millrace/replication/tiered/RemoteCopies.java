package io.millrace.replication.tiered;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.config.TopicTiering;
import io.millrace.metadata.remote.RemoteLog;
import io.millrace.remote.log.Blocks;
import io.millrace.remote.log.DamagedObjectException;
import io.millrace.remote.log.ManifestPages;
import io.millrace.remote.log.RemoteLogReader;
import io.millrace.remote.log.RemoteSegment;
import io.millrace.remote.log.SegmentIndex;
import io.millrace.remote.store.MissingObjectException;
import io.millrace.remote.store.ObjectStore;
import io.millrace.storage.AbortedRecords;
import io.millrace.storage.LogCopy;
import io.millrace.storage.LogRepairs;
import io.millrace.storage.LogSnapshot;
import io.millrace.storage.LogSnapshot.EpochStart;
import io.millrace.system.IoFunction;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Reads what a replica needs from the object store. Safe for any thread; never blocks.
 *
 * @param blocking runs the requests to the store
 */
public record RemoteCopies(ObjectStore store, Executor blocking, Supplier<ClusterImage> image) {

    private <T> CompletableFuture<T> read(TopicIdPartition id, IoFunction<RemoteLog, T> read) {
        try {
            return CompletableFuture.supplyAsync(
                    () -> {
                        try {
                            return read.apply(image.get()
                                    .remote()
                                    .log(id.topicId(), id.partition())
                                    .orElse(RemoteLog.NONE));
                        } catch (IOException e) {
                            throw new CompletionException(e);
                        }
                    },
                    blocking);
        } catch (RejectedExecutionException shutdown) {
            return CompletableFuture.failedFuture(shutdown);
        }
    }

    /** Returns the state of a partition at the end of its remote records. Empty if it has none. */
    CompletableFuture<Optional<LogSnapshot>> snapshot(TopicIdPartition id) {
        return read(id, log -> {
            if (log.isEmpty()) {
                return Optional.empty();
            }
            LogSnapshot state = SegmentIndex.read(store, segmentAt(log, log.endOffset() - 1))
                    .snapshot();
            // The last epoch shows that the log continues the remote records.
            List<EpochStart> epochs = state.epochs().isEmpty()
                    ? List.of(new EpochStart(Math.max(0, log.lastLeaderEpoch()), log.endOffset() - 1))
                    : state.epochs();
            return Optional.of(new LogSnapshot(log.endOffset(), epochs, state.producers()));
        });
    }

    private RemoteSegment segmentAt(RemoteLog log, long offset) throws IOException {
        return new RemoteLogReader(log, ManifestPages.of(store))
                .segmentAt(offset)
                .orElseThrow(() -> new DamagedObjectException(log.manifest(), "it lacks offset " + offset));
    }

    /** Whether the store may have records of a partition, in segments or in restore points. */
    public boolean mayHaveRecords(TopicIdPartition id) {
        ClusterImage now = image.get();
        boolean isInPoints = now.remote().topic(id.topicId()).isPresent()
                || (!InternalTopics.contains(id.topic(), id.topicId())
                        && TopicTiering.isInRestorePoints(
                                id.topic(), now.configs(new ConfigResource(ConfigResource.Type.TOPIC, id.topic()))));
        return (isInPoints && now.remote().restorePoints().latest().isPresent())
                || !now.remote()
                        .log(id.topicId(), id.partition())
                        .orElse(RemoteLog.NONE)
                        .isEmpty();
    }

    /**
     * Returns the remote segments of a partition and its tails in restore points as the source of one repair without a merge. A part is at most one block.
     *
     * @param compacted whether compaction may have removed records of the partition
     */
    public LogRepairs.Source source(TopicIdPartition id, boolean compacted) {
        PointCopies points = new PointCopies(store, id, compacted);
        return (from, end) -> read(id, log -> {
            LogCopy uploaded;
            try {
                uploaded = copy(log, from, end);
            } catch (DamagedObjectException | MissingObjectException e) {
                return points.copy(image.get(), from, end).orElseThrow(() -> e);
            }
            return from < log.endOffset()
                    ? uploaded
                    : points.copy(image.get(), from, end).orElse(uploaded);
        });
    }

    /**
     * Returns the source for a merge of compacted logs: the remote segments if there are any, and otherwise one restore point.
     *
     * @param compactedTo of the damaged log
     */
    public LogRepairs.Source sourceForMerge(TopicIdPartition id, long compactedTo) {
        PointCopies points = new PointCopies(store, id, true);
        return (from, end) -> read(id, log -> {
            if (log.isEmpty()) {
                return points.copyForMerge(image.get(), compactedTo, from, end);
            }
            if (log.endOffset() < compactedTo) {
                throw new IOException("The remote segments end before offset " + compactedTo
                        + ", where the compaction of the log has ended");
            }
            return copy(log, from, end);
        });
    }

    private LogCopy copy(RemoteLog log, long from, long end) throws IOException {
        var origin = new LogCopy.Origin(log.startOffset(), log.endOffset(), false);
        if (from < log.startOffset() || from >= log.endOffset()) {
            return LogCopy.missing(from < log.startOffset() ? Math.min(end, log.startOffset()) : end, origin);
        }
        RemoteSegment segment = segmentAt(log, from);
        SegmentIndex index = SegmentIndex.read(store, segment);
        SegmentIndex.Block block = index.blocks().get(index.blockAt(from));
        long to = Math.min(end, block.endOffset());
        List<AbortedRecords> aborted = index.abortedTransactions().stream()
                .filter(each -> each.firstOffset() < to && each.lastOffset() >= from)
                .toList();
        LogSnapshot state = index.snapshot();
        return new LogCopy(
                to,
                true,
                Blocks.batchesOf(Blocks.download(store, segment.dataKey(), block), from, to),
                aborted,
                state.epochAt(to - 1),
                state.epochAt(end),
                origin);
    }
}
