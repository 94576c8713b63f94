package io.millrace.migration.restore;

import io.millrace.client.LargeBatchPermits;
import io.millrace.metadata.remote.RemoteLog;
import io.millrace.migration.MigrationException;
import io.millrace.migration.cluster.ClusterPolicies;
import io.millrace.migration.cluster.ClusterSnapshot;
import io.millrace.migration.cluster.ExpiredRecords;
import io.millrace.migration.cluster.GroupPositions;
import io.millrace.migration.cluster.TopicDefinition;
import io.millrace.migration.cluster.TopicSelection;
import io.millrace.migration.records.BatchProgress;
import io.millrace.migration.records.BatchSource;
import io.millrace.migration.records.PartitionRange;
import io.millrace.migration.records.RawBatches;
import io.millrace.migration.schemas.SchemaImport;
import io.millrace.remote.log.DamagedObjectException;
import io.millrace.remote.log.ManifestPages;
import io.millrace.remote.log.RemoteLogReader;
import io.millrace.remote.log.RemoteSegment;
import io.millrace.remote.log.SegmentIndex;
import io.millrace.remote.restore.RestorePoint;
import io.millrace.remote.restore.SavedGroup;
import io.millrace.remote.restore.SavedMetadata;
import io.millrace.remote.restore.SavedPartition;
import io.millrace.remote.restore.TailChunk;
import io.millrace.remote.store.MissingObjectException;
import io.millrace.remote.store.ObjectStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.pcollections.HashTreePMap;

/** Provides the contents of a restore point in the terms of a copy. Its ranges are the tails. Safe for any thread. */
final class PointSource implements BatchSource {
    private static final int NAMED_PARTITIONS_MAX = 20;

    private final ObjectStore store;
    private final RestorePoint point;
    private final Map<TopicPartition, SavedPartition> partitions = new HashMap<>();

    PointSource(ObjectStore store, RestorePoint point) {
        this.store = store;
        this.point = point;
        point.partitions().forEach(partition -> partitions.put(partition.id().topicPartition(), partition));
    }

    ObjectStore store() {
        return store;
    }

    RestorePoint point() {
        return point;
    }

    SavedPartition partition(TopicPartition partition) {
        return Objects.requireNonNull(partitions.get(partition));
    }

    /** Returns the chosen topics. Those whose records the point lacks have no ranges. */
    ClusterSnapshot snapshot(TopicSelection selection) {
        SavedMetadata metadata = point.metadata();
        List<TopicDefinition> topics = metadata.topics().stream()
                .map(topic -> new TopicDefinition(
                        topic.name(),
                        topic.id(),
                        topic.partitions(),
                        ownConfig(topic.name()),
                        metadata.topicDefaults()))
                .toList();
        List<PartitionRange> tails = point.partitions().stream()
                .map(saved -> new PartitionRange(
                        saved.id().topicPartition(),
                        saved.tailOffset(),
                        saved.endOffset(),
                        isCompacted(saved.id().topic())))
                .toList();
        var all = new ClusterSnapshot(
                topics,
                tails,
                point.groups().stream().map(PointSource::positions).toList(),
                selection.isWholeCluster() ? policies() : ClusterPolicies.NONE);
        return all.only(selection, policies().configs(), Set.of());
    }

    /** Describes what the point lacks although it should have it. */
    List<String> omissions(ClusterSnapshot snapshot) {
        List<String> omissions = new ArrayList<>();
        point.summary().omissions().forEach(omission -> omissions.add(omission + '.'));
        List<String> affected = snapshot.partitions().stream()
                .flatMap(each -> partition(each).omission().map(omission -> each + " " + omission + '.').stream())
                .toList();
        affected.stream().limit(NAMED_PARTITIONS_MAX).forEach(omissions::add);
        if (affected.size() > NAMED_PARTITIONS_MAX) {
            omissions.add(
                    "Further partitions that may lack records: " + (affected.size() - NAMED_PARTITIONS_MAX) + '.');
        }
        return omissions;
    }

    private Map<String, String> ownConfig(String topic) {
        return point.metadata()
                .configs()
                .getOrDefault(new ConfigResource(ConfigResource.Type.TOPIC, topic), HashTreePMap.empty());
    }

    private boolean isCompacted(String topic) {
        String key = TopicConfig.CLEANUP_POLICY_CONFIG;
        return ownConfig(topic)
                .getOrDefault(key, point.metadata().topicDefaults().getOrDefault(key, ""))
                .contains(TopicConfig.CLEANUP_POLICY_COMPACT);
    }

    private static GroupPositions positions(SavedGroup group) {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        group.offsets()
                .forEach((partition, position) -> offsets.put(
                        partition.topicPartition(), new OffsetAndMetadata(position.offset(), position.metadata())));
        return new GroupPositions(group.id(), group.share(), offsets);
    }

    ClusterPolicies policies() {
        SavedMetadata metadata = point.metadata();
        Map<String, List<ScramCredentialInfo>> users = new TreeMap<>();
        metadata.users()
                .forEach((user, mechanisms) -> users.put(
                        user,
                        mechanisms.entrySet().stream()
                                .map(each -> new ScramCredentialInfo(
                                        ScramMechanism.fromType(each.getKey().byteValue()), each.getValue()))
                                .toList()));
        Map<ConfigResource, Map<String, String>> configs = new HashMap<>(metadata.configs());
        configs.keySet().removeIf(resource -> resource.type() == ConfigResource.Type.TOPIC);
        return new ClusterPolicies(metadata.acls(), Map.copyOf(metadata.quotas()), users, configs, metadata.groups());
    }

    List<SchemaImport.SavedPage> schemaPages() {
        return point.schemas().pages().stream()
                .<SchemaImport.SavedPage>map(page -> () -> page.read(store))
                .toList();
    }

    /**
     * Reads all chunks of a partition, and the objects from which its leader starts. Old segments are not read.
     *
     * @throws UncheckedIOException with the failure of the store
     */
    void check(PartitionRange tail, BatchProgress progress) {
        SavedPartition saved = partition(tail.partition());
        try {
            if (saved.remote().isPresent()) {
                Optional<RemoteSegment> last =
                        new RemoteLogReader(saved.remote().get(), ManifestPages.of(store)).lastSegment();
                if (last.isPresent()) {
                    SegmentIndex.read(store, last.get());
                }
            }
            for (TailChunk chunk : saved.chunks()) {
                progress.advanced(chunk.endOffset() - Math.max(chunk.startOffset(), tail.start()), read(chunk, tail));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public List<ByteBuffer> read(PartitionRange range) {
        try {
            List<TailChunk> chunks = partition(range.partition()).chunks();
            if (chunks.isEmpty()) {
                return List.of();
            }
            var before = new TailChunk(
                    range.start(), range.start(), chunks.getFirst().bytes());
            int found = Collections.binarySearch(chunks, before, Comparator.comparingLong(TailChunk::endOffset));
            for (TailChunk chunk : chunks.subList(found < 0 ? -found - 1 : found, chunks.size())) {
                boolean overlaps =
                        Math.max(chunk.startOffset(), range.start()) < Math.min(chunk.endOffset(), range.end());
                List<ByteBuffer> batches = overlaps ? read(chunk, range) : List.of();
                if (!batches.isEmpty()) {
                    return batches;
                }
            }
            return List.of();
        } catch (DamagedObjectException | MissingObjectException e) {
            throw new MigrationException(
                    "Cannot read the records of " + range.partition() + ": " + e.getMessage()
                            + ". If the original cluster has dropped this point meanwhile, continue with --point and the latest"
                            + " number of --list. To restore all but a damaged segment, delete the topic in the target, and run the"
                            + " command again with --verify.",
                    e);
        } catch (IOException e) {
            throw new MigrationException(
                    "Cannot read the records of " + range.partition() + ": " + e.getMessage()
                            + ". Run the command again to continue.",
                    e);
        }
    }

    private List<ByteBuffer> read(TailChunk chunk, PartitionRange range) throws IOException {
        LargeBatchPermits.reserve(chunk.bytes().size());
        return RawBatches.split(
                chunk.bytes().read(store),
                range.from(chunk.startOffset()).until(Math.min(chunk.endOffset(), range.end())));
    }

    @Override
    public long startOffset(TopicPartition partition) {
        return partition(partition).tailOffset();
    }

    @Override
    public long endOffset(TopicPartition partition) {
        return partition(partition).endOffset();
    }

    @Override
    public boolean keepsProducerIds() {
        return true;
    }

    /** Counts the remote segments and the batches of the tail that retention deletes. */
    ExpiredRecords.Expiry expiry(PartitionRange tail, LongPredicate hasExpired) {
        SavedPartition saved = partition(tail.partition());
        long remote = Math.max(0, saved.tailOffset() - saved.startOffset());
        if (remote > 0) {
            long kept = firstKeptOffset(saved, hasExpired);
            if (kept < saved.tailOffset()) {
                return new ExpiredRecords.Expiry(Math.max(0, kept - saved.startOffset()), remote + tail.offsets());
            }
        }
        return new ExpiredRecords.Expiry(
                remote + ExpiredRecords.read(this, tail, hasExpired).expired(), remote + tail.offsets());
    }

    /** Returns the start of the first remote segment that retention keeps, or that of the tail. */
    private long firstKeptOffset(SavedPartition saved, LongPredicate hasExpired) {
        RemoteLog log = saved.remote().orElseThrow();
        if (!hasExpired.test(log.oldest().retentionTimestampMs())) {
            return saved.startOffset();
        }
        try {
            return new RemoteLogReader(log, ManifestPages.of(store))
                    .firstMatching(saved.startOffset(), segment -> !hasExpired.test(segment.retentionTimestampMs()))
                    .map(RemoteSegment::baseOffset)
                    .orElse(saved.tailOffset());
        } catch (DamagedObjectException | MissingObjectException reportedByInheritedSegments) {
            return log.oldest().endOffset();
        } catch (IOException e) {
            throw new MigrationException(
                    "Cannot list the remote segments of " + saved.id().topicPartition() + ": " + e.getMessage()
                            + ". Nothing was changed.",
                    e);
        }
    }
}
