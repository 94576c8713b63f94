package io.millrace.remote.log;

import io.millrace.metadata.remote.RemoteLog;
import io.millrace.remote.store.MissingObjectException;
import io.millrace.remote.store.ObjectStore;
import io.millrace.storage.AbortedRecords;
import io.millrace.storage.LogPosition;
import io.millrace.storage.LogSnapshot;
import io.millrace.storage.PartitionLog;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes missing and damaged objects of a partition again, under their keys. Pointers and restore points stay valid, so any replica may
 * do it. An intact object is never replaced. Blocks.
 *
 * @param folder that of the partition in this cluster. Inherited objects are not written
 * @param version that of the partition's pointer
 * @param throttle wraps the bytes of each upload
 */
public record ObjectRewrites(
        ObjectStore store,
        String folder,
        long version,
        PartitionLog local,
        UnaryOperator<InputStream> throttle,
        History history) {
    private static final Logger LOG = LoggerFactory.getLogger(ObjectRewrites.class);

    /** Compares the restore points in the store with the cluster metadata. */
    @FunctionalInterface
    public interface History {
        boolean isUnknown() throws IOException;
    }

    /** Returns false if the other objects do not determine the contents of the manifest or page. */
    boolean rewrite(PageReference page, RemoteLog log, UnreadableRange fault) throws IOException {
        if (!page.key().startsWith(folder) || hasLaterHistory(log)) {
            return false;
        }
        Optional<ManifestPage> rebuilt = new ManifestRebuild(store, folder, log.startOffset()).rebuild(page);
        if (rebuilt.isPresent()) {
            rebuilt.get().write(store, page.key());
            LOG.warn("{}. It was rebuilt from the indexes of its segments", fault.cause());
        }
        return rebuilt.isPresent();
    }

    /** Whether a successor of the pointer may exist. Then a cluster with later metadata may have deleted the manifest on purpose. */
    public boolean hasLaterHistory(RemoteLog log) throws IOException {
        for (var page = store.list(folder, ObjectNames.before(folder, log.endOffset()));
                !page.isEmpty();
                page = store.list(folder, page.getLast().key())) {
            if (page.stream()
                    .filter(object -> object.key().endsWith(".manifest"))
                    .flatMap(object -> ObjectNames.parse(object.key()).stream())
                    .anyMatch(name -> name.baseVersion() >= version)) {
                return true;
            }
        }
        return history.isUnknown();
    }

    /** Returns false if the local log does not have the same records intact. */
    boolean rewrite(RemoteSegment segment, UnreadableRange fault) throws IOException {
        if (!segment.stem().startsWith(folder)
                || !hasRecords(segment.baseOffset(), segment.endOffset(), segment.lastLeaderEpoch())) {
            return false;
        }
        try {
            boolean isWritten = write(segment);
            if (isWritten) {
                LOG.warn(
                        "{}. It was uploaded again from the log of {}",
                        fault.cause(),
                        local.partition().topicPartition());
            }
            return isWritten;
        } catch (InvalidBatchException | KafkaException e) {
            LOG.info("Cannot upload {} again: {}", fault.key(), e.getMessage());
            var _ = local.suspect(segment.baseOffset(), segment.endOffset() - 1);
            return false;
        }
    }

    /** Writes a lost index without the local records. Returns false if the index is intact, or further objects are lost. */
    boolean rebuildIndex(RemoteSegment segment, RemoteLog log, UnreadableRange fault) throws IOException {
        if (!segment.stem().startsWith(folder)
                || !fault.key().equals(segment.indexKey())
                || storedIndex(segment).isPresent()) {
            return false;
        }
        try {
            Optional<SegmentIndex> index =
                    new IndexRebuild(store, log, local).rebuild(segment, System.currentTimeMillis());
            if (index.isPresent()) {
                index.get().write(store, segment.indexKey());
                LOG.warn("{}. It was rebuilt from its segment", fault.cause());
            }
            return index.isPresent();
        } catch (InvalidBatchException | DamagedObjectException | MissingObjectException e) {
            LOG.info("Cannot rebuild {}: {}", fault.key(), e.getMessage());
            return false;
        }
    }

    /** Returns the last stable offset of a replica. */
    public static long stableOffset(PartitionLog log) {
        return log.stableBefore(new LogPosition(log.committed(), -1, -1)).offset();
    }

    /** Whether the local log has a range of the remote one. Logs with the same leader epoch at an offset are equal up to there. */
    public boolean hasRecords(long startOffset, long endOffset, int lastLeaderEpoch) {
        return local.localStartOffset() <= startOffset
                && endOffset <= local.committed()
                && local.epochAt(endOffset - 1).orElse(-1) == lastLeaderEpoch;
    }

    private boolean write(RemoteSegment segment) throws IOException {
        ObjectStore.Content own = () -> new LocalBatches(local, segment.baseOffset(), segment.endOffset());
        Optional<SegmentIndex> index = storedIndex(segment);
        Optional<RemoteLogWriter.NewSegment> described = index.map(
                        intact -> newSegment(segment, own, intact.abortedTransactions(), intact.snapshot()))
                .or(() -> describe(segment, own));
        if (described.isEmpty()) {
            return false;
        }
        RemoteLogWriter.NewSegment copy = described.get();
        List<SegmentIndex.Block> blocks = storedBlocks(segment);
        if (blocks.isEmpty() || (index.isPresent() && !index.get().blocks().equals(blocks))) {
            blocks = blocksOf(new CheckedBatches(copy));
            if (index.isPresent() && !index.get().blocks().equals(blocks)) {
                return false;
            }
            store.put(segment.dataKey(), segment.sizeInBytes(), () -> throttle.apply(new CheckedBatches(copy)));
        }
        if (index.isEmpty()) {
            new SegmentIndex(blocks, copy.abortedTransactions(), copy.snapshot()).write(store, segment.indexKey());
        }
        return true;
    }

    /** Returns empty unless a local segment ends with the remote one, since a log has the state of its producers only there. */
    private Optional<RemoteLogWriter.NewSegment> describe(RemoteSegment segment, ObjectStore.Content batches) {

        return local.sealedRange(segment.endOffset() - 1, Math.min(stableOffset(local), segment.endOffset()))
                .map(last -> {
                    last.batches().release();
                    return newSegment(
                            segment,
                            batches,
                            local.abortedTransactions(segment.baseOffset(), segment.endOffset()),
                            last.snapshot());
                });
    }

    private Optional<SegmentIndex> storedIndex(RemoteSegment segment) throws IOException {
        try {
            return Optional.of(SegmentIndex.read(store, segment));
        } catch (DamagedObjectException | MissingObjectException toBeWritten) {
            return Optional.empty();
        }
    }

    /** Returns no blocks if the object is missing, or has a damaged batch. */
    private List<SegmentIndex.Block> storedBlocks(RemoteSegment segment) throws IOException {
        try {
            return blocksOf(CheckedBatches.download(store, segment));
        } catch (InvalidBatchException | MissingObjectException toBeWritten) {
            return List.of();
        }
    }

    private static RemoteLogWriter.NewSegment newSegment(
            RemoteSegment segment, ObjectStore.Content batches, List<AbortedRecords> aborted, LogSnapshot snapshot) {
        return new RemoteLogWriter.NewSegment(
                segment.baseOffset(), segment.endOffset(), segment.sizeInBytes(), batches, aborted, snapshot);
    }

    private static List<SegmentIndex.Block> blocksOf(CheckedBatches batches) throws IOException {
        try (batches) {
            batches.transferTo(OutputStream.nullOutputStream());
            return batches.blocks();
        }
    }
}
