package io.millrace.standby.director;

import com.google.common.collect.Maps;
import io.millrace.api.restore.TakeCutCall;
import io.millrace.api.standby.DescribePrimaryCall.Primary;
import io.millrace.api.standby.StandbyStatus;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.standby.CopyMark;
import io.millrace.metadata.standby.CopyProgress;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.metadata.state.StateChange;
import io.millrace.migration.MigrationException;
import io.millrace.migration.cluster.ClusterCopy;
import io.millrace.migration.cluster.ClusterSnapshot;
import io.millrace.migration.cluster.GroupPositions;
import io.millrace.migration.schemas.ClusterSchemas;
import io.millrace.migration.schemas.SchemaImport;
import io.millrace.protocol.operation.OperationType;
import io.millrace.standby.director.CutRequest.Taken;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Follows the primary from cut to cut. When the leaders have copied the records of one, it is saved, and the groups get its offsets. So no group is
 * ahead of the records that a forced promotion keeps. Used by the director's thread.
 */
final class Following {
    private static final long METADATA_INTERVAL_MS = 5_000;
    private static final long COMPLETE_INTERVAL_MS_MAX = 600_000;

    private final Clusters clusters;
    private final CopiedTopics topics;
    private final SavedCut saved;
    private final TopicRows rows;
    private final CutRequest cuts;
    private final CleanupLimits cleanupLimits;
    private final FinishedJobs jobs;
    private final boolean rewinds;

    private final MetadataFollowing metadata;

    /** The partitions for which each consumer group has got offsets. */
    private final Map<String, Set<TopicPartition>> copiedOffsets = new HashMap<>();

    private List<GroupPositions> groups = List.of();
    private List<String> groupsBehind = List.of();
    private @Nullable Copiers copiers;
    private Optional<Taken> pending = Optional.empty();
    private long metadataDueMs = steadyMs();
    private Set<String> stopped = Set.of();
    private long completeIntervalMs = COMPLETE_INTERVAL_MS_MAX;

    /** They need the primary to be constructed. */
    private record Copiers(ClusterCopy cluster, ClusterSchemas schemas, SchemaImport registry) {}

    Following(Clusters clusters, EffectiveConfig config, StandbyLink link) {
        this.clusters = clusters;
        this.topics = new CopiedTopics(clusters, config, link);
        this.saved = new SavedCut(clusters);
        this.rows = new TopicRows(clusters, topics, saved);
        this.cuts = new CutRequest(clusters);
        this.cleanupLimits = new CleanupLimits(clusters, config, saved);
        this.rewinds = link.rewinds();
        this.jobs = new FinishedJobs(clusters);
        this.metadata = new MetadataFollowing(clusters, topics, link);
    }

    private static long steadyMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    /** Lets the next round read everything again, and take a new cut. */
    void refresh() {
        metadataDueMs = steadyMs();
        pending = Optional.empty();
        cuts.discard();
    }

    /** Returns the ends of the cut that this round has saved, if any. */
    Optional<Map<TopicPartition, Long>> round(StandbyLink link) {
        saved.renewIfDue(Clusters.partitions(Clusters.marked(clusters.metadata.image(), CopyMark::isCopy)), steadyMs());
        if (copiers != null) {
            copiers.cluster().renewOffsets(new ClusterSnapshot(List.of(), List.of(), groups, metadata.policies()));
        }
        boolean withMetadata = steadyMs() >= metadataDueMs;
        Primary primary = clusters.describePrimary(withMetadata);
        if (link.phase() == StandbyLink.Phase.FOLLOWING
                && primary.standbyOf()
                        .equals(clusters.metadata.image().clusterId().toString())) {
            throw new MigrationException(
                    "The primary is still the standby of this cluster. Finish its promotion with 'millrace standby promote' there");
        }
        metadata.requireHistory(primary.count());
        if (withMetadata) {
            metadata.copy(link, primary, steadyMs());
            metadataDueMs = steadyMs() + METADATA_INTERVAL_MS;
            completeIntervalMs =
                    Math.clamp(topics.shortestTombstoneMs() / 10, METADATA_INTERVAL_MS, COMPLETE_INTERVAL_MS_MAX);
        }
        List<TopicImage> copies = CopiedTopics.following(clusters.latest(), primary);
        if (withMetadata && link.phase() == StandbyLink.Phase.FOLLOWING) {
            cleanupLimits.raise(
                    copies.stream()
                            .filter(topic -> !topics.exceptions().containsKey(topic.name()))
                            .toList(),
                    steadyMs());
        }
        rows.measure(copies);
        findStops(withMetadata);
        if (pending.isEmpty()) {
            pending = takeCut(
                    copies.stream()
                            .filter(topic -> !stopped.contains(topic.name()))
                            .toList(),
                    primary);
            rows.measureOwn(copies);
        }
        return pending.flatMap(this::saveIfReached);
    }

    private Copiers copiers() {
        if (copiers == null) {
            var registry = new SchemaImport(
                    clusters.own(),
                    rewinds ? SchemaImport.Purpose.REWIND : SchemaImport.Purpose.STANDBY,
                    clusters.warnings);
            registry.skipFirstIds();
            copiers =
                    new Copiers(clusters.newCopy(clusters.primary()), new ClusterSchemas(clusters.primary()), registry);
        }
        return copiers;
    }

    private void findStops(boolean withMetadata) {
        List<StandbyStatus.Topic> found = Stream.concat(
                        clusters
                                .own()
                                .admin()
                                .call(StandbyStatus.TYPE, new OperationType.Empty())
                                .stoppedTopics()
                                .stream(),
                        topics.exceptions().values().stream())
                .toList();
        Set<String> before = stopped;
        stopped = found.stream().map(StandbyStatus.Topic::name).collect(Collectors.toSet());
        rows.store(found, withMetadata || !stopped.equals(before));
    }

    /** Returns empty while the cut is on its way, and if the primary has partitions that the cut lacks, because its transactions may have records there. */
    private Optional<Taken> takeCut(List<TopicImage> copies, Primary primary) {
        Optional<Taken> taken = cuts.poll(copies, primary);
        if (taken.isEmpty()) {
            return taken;
        }
        if (topics.lacksPartitions(clusters.metadata.image(), clusters.describePrimary(false))) {
            metadataDueMs = steadyMs();
            return Optional.empty();
        }
        copiers().schemas().copyChanges(copiers().registry(), clusters.warnings);
        return taken;
    }

    private Optional<Map<TopicPartition, Long>> saveIfReached(Taken awaited) {
        ClusterImage image = clusters.metadata.image();
        Map<TopicPartition, Long> ends = new HashMap<>();
        awaited.cut().ends().forEach((name, offsets) -> {
            if (!stopped.contains(name)
                    && image.topic(name)
                            .map(TopicImage::id)
                            .equals(Optional.ofNullable(awaited.topicIds().get(name)))) {
                Clusters.partitions(name, offsets.size())
                        .forEach(partition -> ends.put(partition, offsets.get(partition.partition())));
            }
        });
        rows.primaryHas(ends);
        if (!rows.hasCopied(ends)) {
            return Optional.empty();
        }
        saved.save(ends, awaited.timeMs());
        rows.cutSaved(Maps.filterKeys(awaited.stable(), ends::containsKey));
        noteComplete(image, awaited.timeMs(), ends.keySet());
        groups = awaited.cut().groups().stream()
                .filter(group -> !group.name().equals(SavedCut.GROUP))
                .map(group -> new GroupPositions(
                        group.name(),
                        group.isShareGroup(),
                        group.positions().stream()
                                .filter(position -> ends.containsKey(position.partition()))
                                .collect(Collectors.toMap(
                                        TakeCutCall.Position::partition,
                                        position -> new OffsetAndMetadata(position.offset(), position.metadata())))))
                .filter(group -> !group.offsets().isEmpty())
                .toList();
        groupsBehind = copiers().cluster().overwriteGroups(groups);
        groups.stream()
                .filter(group -> !group.share())
                .forEach(group -> copiedOffsets
                        .computeIfAbsent(group.group(), _ -> new HashSet<>())
                        .addAll(group.offsets().keySet()));
        jobs.copy(groups, ends);
        pending = Optional.empty();
        return Optional.of(ends);
    }

    /** The leaders need this time after a restart, to know whether they can have missed tombstones. */
    private void noteComplete(ClusterImage image, long timeMs, Set<TopicPartition> covered) {
        CopyProgress stored = clusters.progress();
        if (timeMs - stored.completeMs() <= completeIntervalMs) {
            return;
        }
        List<StateChange<?, ?>> changes = new ArrayList<>();
        for (TopicImage topic : Clusters.marked(image, CopyMark::isCopy)) {
            boolean isCovered = covered.contains(new TopicPartition(topic.name(), 0));
            if (isCovered == image.state().has(StateParts.COPY_COMPLETE_MS, topic.name())) {
                changes.add(StateParts.COPY_COMPLETE_MS.change(
                        topic.name(), isCovered ? Optional.empty() : Optional.of(stored.completeMs())));
            }
        }
        clusters.change(changes);
        clusters.submit(StandbyMarks.store(stored.completeAt(timeMs)));
    }

    /** Deletes the offsets in these partitions that the primary had, and lacks in the last cut. Until a switch, they stay in case of a mistake. */
    void deleteVanishedOffsets(Set<TopicPartition> partitions) {
        groups.forEach(group -> copiedOffsets
                .getOrDefault(group.group(), new HashSet<>())
                .removeAll(group.offsets().keySet()));
        copiedOffsets.forEach((group, vanished) -> {
            vanished.retainAll(partitions);
            if (!vanished.isEmpty()) {
                clusters.deleteOffsets(group, vanished);
            }
        });
        copiedOffsets.clear();
    }

    /** Returns the groups that lack the offsets of the last cut. */
    List<String> groupsBehind() {
        return groupsBehind;
    }

    long cutTimeMs() {
        return saved.timeMs();
    }

    /** Whether a topic of the primary is not copied now. */
    boolean hasStoppedTopics() {
        return stopped.stream()
                .anyMatch(name -> Optional.ofNullable(topics.exceptions().get(name))
                        .filter(topic -> topic.state().equals(StandbyStatus.DELETED))
                        .isEmpty());
    }

    List<StandbyStatus.Topic> rows() {
        return rows.all();
    }
}
