package io.millrace.migration.restore;

import io.millrace.metadata.remote.RemoteLog;
import io.millrace.migration.MigrationException;
import io.millrace.migration.cluster.ClusterSnapshot;
import io.millrace.migration.cluster.TopicDefinition;
import io.millrace.protocol.TimeRetention;
import io.millrace.remote.log.DamagedObjectException;
import io.millrace.remote.log.ManifestPages;
import io.millrace.remote.log.RemoteLogCheck;
import io.millrace.remote.log.RemoteLogReader;
import io.millrace.remote.log.RemoteSegment;
import io.millrace.remote.log.SegmentIndex;
import io.millrace.remote.restore.ObjectRange;
import io.millrace.remote.restore.PointStore;
import io.millrace.remote.restore.PointSummary;
import io.millrace.remote.restore.RestorePoint;
import io.millrace.remote.restore.SavedPartition;
import io.millrace.remote.restore.TailChunk;
import io.millrace.remote.store.MissingObjectException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicIdPartition;

/**
 * Turns remote segments into records to copy, if the original cluster has deleted them since the point. They leave the store when the
 * point expires, so a cluster that read them in place would lose the very records for which an older point is restored.
 */
record DeletedSegments(PointSource source) {
    /**
     * Returns a source in which the chunks of such partitions have all their records.
     *
     * @param chosen with the configuration that the topics get
     */
    PointSource asChunks(ClusterSnapshot chosen, long nowMs) {
        RestorePoint point = source.point();
        try {
            Optional<RestorePoint> latest = laterCompletePoint();
            if (latest.isEmpty()) {
                return source;
            }
            Map<TopicIdPartition, Long> starts = latest.get().partitions().stream()
                    .filter(saved -> saved.remote().isPresent())
                    .collect(Collectors.toMap(SavedPartition::id, SavedPartition::startOffset));
            Map<String, TimeRetention> retentions = chosen.topics().stream()
                    .collect(Collectors.toMap(TopicDefinition::name, TopicDefinition::retention));
            List<SavedPartition> partitions = new ArrayList<>();
            for (SavedPartition saved : point.partitions()) {
                TimeRetention retention = retentions.get(saved.id().topic());
                boolean isDeleted = retention != null
                        && saved.tailOffset() > saved.startOffset()
                        && source.firstKeptOffset(saved, timeMs -> retention.hasExpired(timeMs, nowMs))
                                < Math.min(saved.tailOffset(), starts.getOrDefault(saved.id(), Long.MAX_VALUE));
                partitions.add(isDeleted ? withoutPointer(saved) : saved);
            }
            return new PointSource(
                    source.store(),
                    new RestorePoint(point.summary(), point.metadata(), partitions, point.groups(), point.schemas()));
        } catch (IOException e) {
            throw new MigrationException(
                    "Cannot compare restore point " + point.summary().number() + " with the latest one: "
                            + e.getMessage() + ". Nothing was changed.",
                    e);
        }
    }

    /** An older point that replaces a damaged or incomplete one is the last state of a lost cluster, which deletes nothing. */
    private Optional<RestorePoint> laterCompletePoint() throws IOException {
        PointSummary summary = source.point().summary();
        var points = new PointStore(source.store(), summary.clusterId());
        long latest = points.numbers().stream().reduce(summary.number(), Math::max);
        try {
            return latest == summary.number()
                    ? Optional.empty()
                    : Optional.of(points.read(latest).contents())
                            .filter(point -> point.summary().complete());
        } catch (DamagedObjectException | MissingObjectException notIntact) {
            return Optional.empty();
        }
    }

    /** A partition with lost segments keeps its pointer, so that {@link InheritedSegments} names them and the rest stays readable. */
    private SavedPartition withoutPointer(SavedPartition saved) throws IOException {
        RemoteLog log = saved.remote().orElseThrow();
        if (!new RemoteLogCheck(source.store(), log, RemoteLogCheck.Depth.LISTING, bytes -> bytes)
                .run(saved.startOffset(), saved.tailOffset())
                .isEmpty()) {
            return saved;
        }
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
