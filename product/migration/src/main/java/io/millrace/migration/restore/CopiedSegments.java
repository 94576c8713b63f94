package io.millrace.migration.restore;

import io.millrace.metadata.remote.RemoteLog;
import io.millrace.migration.MigrationException;
import io.millrace.migration.records.PartitionWorkers;
import io.millrace.remote.log.DamagedObjectException;
import io.millrace.remote.log.ManifestPages;
import io.millrace.remote.log.RemoteLogReader;
import io.millrace.remote.log.RemoteSegment;
import io.millrace.remote.log.SegmentIndex;
import io.millrace.remote.restore.ObjectRange;
import io.millrace.remote.restore.RestorePoint;
import io.millrace.remote.restore.SavedPartition;
import io.millrace.remote.restore.TailChunk;
import io.millrace.remote.store.MissingObjectException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;

/**
 * Turns the remote segments of a restore point into records to copy. The original cluster deletes its segments without regard to
 * other clusters, and the store does not show whether it is lost or only stopped.
 */
record CopiedSegments(PointSource source, PartitionWorkers workers) {
    /**
     * Returns a source in which the chunks of these partitions have all their records. A partition with lost segments keeps its pointer, so
     * that {@link InheritedSegments} names them, the rest is readable, and the objects can still be put back.
     *
     * @param downloads whether to compare all segments with their checksums, instead of only looking for them
     */
    PointSource asChunks(Collection<TopicPartition> partitions, boolean downloads) {
        var segments = new InheritedSegments(source, workers);
        Map<TopicPartition, SavedPartition> copied = new ConcurrentHashMap<>();
        workers.run("Listing the remote segments", segments.ranges(partitions), (range, progress) -> {
            if (segments.check(range, downloads).isEmpty()) {
                withIntactIndexes(source.partition(range.partition()))
                        .ifPresent(saved -> copied.put(range.partition(), saved));
            }
            progress.advanced(range.offsets(), List.of());
        });
        RestorePoint point = source.point();
        List<SavedPartition> all = point.partitions().stream()
                .map(saved -> copied.getOrDefault(saved.id().topicPartition(), saved))
                .toList();
        return new PointSource(
                source.store(),
                new RestorePoint(point.summary(), point.metadata(), all, point.groups(), point.schemas()));
    }

    private Optional<SavedPartition> withIntactIndexes(SavedPartition saved) {
        try {
            return Optional.of(withoutPointer(saved));
        } catch (DamagedObjectException | MissingObjectException reportedByInheritedSegments) {
            return Optional.empty();
        } catch (IOException e) {
            throw new MigrationException(
                    "Cannot list the remote segments of " + saved.id().topicPartition() + ": " + e.getMessage()
                            + ". Nothing was changed.",
                    e);
        }
    }

    private SavedPartition withoutPointer(SavedPartition saved) throws IOException {
        RemoteLog log = saved.remote().orElseThrow();
        var reader = new RemoteLogReader(log, ManifestPages.of(source.store()));
        List<TailChunk> chunks = new ArrayList<>();
        for (long offset = saved.startOffset(); offset < saved.tailOffset(); ) {
            RemoteSegment segment = reader.segmentAt(offset).orElseThrow();
            for (SegmentIndex.Block block :
                    SegmentIndex.read(source.store(), segment).blocks()) {
                chunks.add(new TailChunk(
                        block.baseOffset(),
                        block.endOffset(),
                        new ObjectRange(segment.dataKey(), block.position(), block.sizeInBytes(), block.crc())));
            }
            offset = segment.endOffset();
        }
        saved.chunks().stream()
                .filter(chunk -> chunk.endOffset() > saved.tailOffset())
                .forEach(chunks::add);
        return new SavedPartition(
                saved.id(),
                saved.startOffset(),
                saved.endOffset(),
                saved.lastLeaderEpoch(),
                Optional.empty(),
                chunks,
                saved.omission());
    }
}
