package io.millrace.restore;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.keys.BrokerRemoteKeys;
import io.millrace.metadata.remote.RestorePoints;
import io.millrace.metadata.remote.RestorePoints.KeptPoint;
import io.millrace.remote.history.FolderOwnership;
import io.millrace.remote.history.SecondCluster;
import io.millrace.remote.history.UnknownHistory;
import io.millrace.remote.log.DamagedObjectException;
import io.millrace.remote.restore.PointKeys;
import io.millrace.remote.restore.PointStore;
import io.millrace.remote.restore.PointSummary;
import io.millrace.remote.restore.RestorePoint;
import io.millrace.remote.restore.SavedMetadata;
import io.millrace.remote.restore.SavedPartition;
import io.millrace.remote.restore.SavedSchemas;
import io.millrace.remote.restore.StoredPoint;
import io.millrace.remote.restore.TailPlan;
import io.millrace.remote.store.ObjectStore;
import io.millrace.restore.history.HistorySettings;
import io.millrace.restore.history.PointCleanup;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicIdPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes restore points of the whole cluster, and deletes the old ones. Used by one thread. All methods block. */
final class PointTaker {
    private static final Logger LOG = LoggerFactory.getLogger(PointTaker.class);
    private static final long METADATA_MS_MAX = 30_000;

    private final MetadataLog metadata;
    private final EffectiveConfig config;
    private final ObjectStore store;
    private final FolderOwnership ownership;
    private final PointSteps.Leaders leaders;
    private final PointSchemas registry;
    private final PackCheck packCheck;
    private final PointCleanup cleanup;
    private volatile Optional<SecondCluster> lastSecondCluster = Optional.empty();

    PointTaker(
            MetadataLog metadata,
            EffectiveConfig config,
            ObjectStore store,
            FolderOwnership ownership,
            PointSteps.Leaders leaders,
            PointSchemas registry) {
        this.registry = registry;
        this.metadata = metadata;
        this.config = config;
        this.store = store;
        this.ownership = ownership;
        this.leaders = leaders;
        this.packCheck = new PackCheck(store);
        this.cleanup = new PointCleanup(store, metadata.image().clusterId(), System::nanoTime);
    }

    /**
     * @return the reason if the point is incomplete
     * @throws KafkaException if the cluster cannot take part
     * @throws IOException if the store fails, or has an unknown history
     */
    Optional<String> take(boolean acceptsOmissions) throws IOException {
        PointStore points = new PointStore(store, metadata.image().clusterId());
        Map<String, Long> objects = points.objects();
        requireKnownHistory();
        keepWrittenPoint(points, objects.keySet());
        long timeMs = metadata.clock().millis();
        ClusterImage before = submit(new MetadataCommand.BeginRestorePoint());
        try {
            return write(points, objects, before, timeMs, acceptsOmissions);
        } finally {
            cleanUp(objects, before.remote().restorePoints().begun());
        }
    }

    private Optional<String> write(
            PointStore points, Map<String, Long> objects, ClusterImage before, long timeMs, boolean acceptsOmissions)
            throws IOException {
        RestorePoints state = before.remote().restorePoints();
        long number = state.begun();
        Optional<StoredPoint> previous = state.latest().isEmpty()
                ? Optional.empty()
                : read(points, state.latest().get().number());
        Map<TopicIdPartition, PartitionImage> partitions = PointCoverage.partitions(before);
        SavedSchemas earlierSchemas =
                previous.map(point -> point.contents().schemas()).orElse(SavedSchemas.NONE);
        Map<TopicIdPartition, SavedPartition> rebased = rebase(previous, partitions.keySet(), before, objects);
        // The leaders and the registry provide the contents of missing, shortened and damaged packs again.
        Map<String, Long> intact = new HashMap<>(objects);
        if (intact.keySet().removeAll(packCheck.checkNext(rebased.values(), earlierSchemas.pagesIn(objects)))) {
            rebased.replaceAll((_, saved) -> saved.rebase(saved.remote(), intact));
        }

        PointSteps steps = new PointSteps(leaders, number, partitions, acceptsOmissions);
        steps.cut(rebased, TailPlan.sparsePacks(rebased.values(), objects));
        ClusterImage after = Deadline.in(METADATA_MS_MAX).await(metadata.latest());
        steps.checkLeaders(PointCoverage.partitions(after));
        PointReport reports = steps.upload();

        PointAssembly.Schemas schemas = InternalTopics.schemas(after).isEmpty()
                ? new PointAssembly.Schemas(SavedSchemas.NONE, Optional.empty())
                : saveSchemas(points, number, earlierSchemas, intact, acceptsOmissions);
        var assembly = new PointAssembly(after, state.origin(), previous.map(StoredPoint::contents), reports);
        RestorePoint point = assembly.point(number, timeMs, SavedMetadata.of(after, config), rebased, schemas);
        if (metadata.image().remote().restorePoints().begun() != number) {
            throw new KafkaException("another broker has begun a later point");
        }
        StoredPoint written =
                points.write(point, previous.map(StoredPoint::pages).orElse(Map.of()));
        cleanup.written(written, before, objects.keySet());
        boolean complete = point.summary().complete();
        keep(state, point.summary());
        return complete
                ? Optional.empty()
                : assembly.unfinishedRestore()
                        .or(schemas::problem)
                        .or(() -> Optional.of(PointSteps.describe(reports.problems())));
    }

    /** Runs after the cut, so that no record of the point lacks its schema. */
    private PointAssembly.Schemas saveSchemas(
            PointStore points, long number, SavedSchemas earlier, Map<String, Long> intact, boolean acceptsOmissions) {
        List<SavedSchemas.Page> usable = earlier.pagesIn(intact);
        SavedSchemas whole = usable.equals(earlier.pages()) ? earlier : SavedSchemas.NONE;
        SavedSchemas.Writer writer = points.schemaWriter(number, usable);
        try {
            SavedSchemas saved = registry.export(whole.revision(), writer).orElse(whole);
            writer.finish();
            return new PointAssembly.Schemas(saved, Optional.empty());
        } catch (IOException e) {
            String problem = "a failed export of the schemas: " + e.getMessage();
            if (!acceptsOmissions) {
                throw new KafkaException(problem, e);
            }
            return new PointAssembly.Schemas(whole, Optional.of(problem));
        }
    }

    /** Leaves out the chunks in missing and shortened packs. */
    private Map<TopicIdPartition, SavedPartition> rebase(
            Optional<StoredPoint> previous,
            Set<TopicIdPartition> partitions,
            ClusterImage image,
            Map<String, Long> objects) {
        Map<TopicIdPartition, SavedPartition> rebased = new HashMap<>();
        previous.ifPresent(point -> point.contents().partitions().forEach(saved -> rebased.put(saved.id(), saved)));
        rebased.keySet().retainAll(partitions);
        partitions.stream()
                .filter(id -> !PointCoverage.isShard(id))
                .forEach(id -> rebased.putIfAbsent(id, SavedPartition.empty(id)));
        rebased.replaceAll((id, saved) -> saved.rebase(image.remote().log(id.topicId(), id.partition()), objects));
        return rebased;
    }

    private static Optional<StoredPoint> read(PointStore points, long number) throws IOException {
        try {
            return Optional.of(points.read(number));
        } catch (DamagedObjectException e) {
            LOG.warn("Restore point {} is lost, and later ones do not build on it. {}", number, e.getMessage());
            return Optional.empty();
        }
    }

    HistorySettings settings() {
        return HistorySettings.of(config.brokerValues(metadata.image()));
    }

    /** Looks for points that the cluster has not taken. Deletes them instead if an operator has given them up. */
    Optional<UnknownHistory> unknownHistory() throws IOException {
        Optional<UnknownHistory> found = UnknownHistory.suspect(store, metadata.image());
        if (found.isEmpty()) {
            return found;
        }
        UnknownHistory history = found.get();
        ClusterImage latest = Deadline.in(METADATA_MS_MAX).await(metadata.latest());
        if (!history.isUnknownTo(latest)) {
            return Optional.empty();
        }
        if (!history.id().equals(settings().discardedId())) {
            SecondCluster.announce(store, latest);
            return found;
        }
        ownership.takeOver();
        history.discard(store, latest);
        LOG.info(
                "Deleted the restore points of the unknown history {}, as {} allows",
                history.id(),
                BrokerRemoteKeys.DISCARD_HISTORY);
        return UnknownHistory.suspect(store, latest);
    }

    /** Looks for the announcement of a second cluster. Deletes it instead if an operator has given that cluster up. */
    Optional<SecondCluster> secondCluster() throws IOException {
        Optional<SecondCluster> found =
                SecondCluster.find(store, metadata.image().clusterId());
        if (found.isPresent() && found.get().id().equals(settings().discardedId())) {
            ownership.takeOver();
            found.get().discard(store);
            return secondCluster();
        }
        if (!found.equals(lastSecondCluster)) {
            found.ifPresent(second -> LOG.warn("{}", second.message()));
        }
        lastSecondCluster = found;
        return found;
    }

    /** Returns why the cluster must keep its old points, although it knows all of them. */
    private Optional<String> deletionObstacle() throws IOException {
        Optional<SecondCluster> second = secondCluster();
        return second.isPresent() ? second.map(SecondCluster::message) : ownership.obstacle();
    }

    /** Returns the latest result of {@link #deletionObstacle}. Safe for any thread. */
    Optional<String> lastDeletionObstacle() {
        return lastSecondCluster.map(SecondCluster::message).or(ownership::lastObstacle);
    }

    private void requireKnownHistory() throws IOException {
        Optional<UnknownHistory> unknown = unknownHistory();
        if (unknown.isPresent()) {
            throw new IOException(unknown.get().message());
        }
    }

    /** Keeps a point whose root was written, and whose end the metadata lacks. After a recovery it can have records that no broker has. */
    private void keepWrittenPoint(PointStore points, Set<String> listed) throws IOException {
        ClusterImage image = metadata.image();
        RestorePoints state = image.remote().restorePoints();
        if (listed.contains(new PointKeys(image.clusterId()).root(state.begun()))) {
            Optional<StoredPoint> written = read(points, state.begun());
            if (written.isPresent()) {
                cleanup.written(written.get(), image, listed);
                keep(state, written.get().contents().summary());
            }
        }
    }

    private void keep(RestorePoints state, PointSummary point) {
        var added = new KeptPoint(point.number(), point.timeMs(), point.complete());
        submit(new MetadataCommand.KeepRestorePoints(
                point.number(),
                state.keptAfter(
                        added, settings().retentionMs(), metadata.clock().expiryMs())));
    }

    /** Deletes all points, so that they no longer keep remote segments from being deleted. */
    void deleteAll() throws IOException {
        requireKnownHistory();
        Optional<String> obstacle = deletionObstacle();
        if (obstacle.isPresent()) {
            throw new IOException(obstacle.get());
        }
        long number = submit(new MetadataCommand.BeginRestorePoint())
                .remote()
                .restorePoints()
                .begun();
        cleanup.deleteAll(
                new PointStore(store, metadata.image().clusterId()).objects().keySet(), number);
        submit(new MetadataCommand.KeepRestorePoints(number, List.of()));
    }

    /** See {@link PointCleanup#hasReleased}. Safe for any thread. */
    boolean hasReleased(String folder) {
        return cleanup.hasReleased(folder);
    }

    private void cleanUp(Map<String, Long> listed, long begun) {
        try {
            if (deletionObstacle().isEmpty()) {
                cleanup.run(metadata.image(), listed, begun, settings().deleteDelayMs());
            }
        } catch (IOException e) {
            if (!Thread.currentThread().isInterrupted()) {
                LOG.warn(
                        "Cannot delete old restore points, or erase deleted topics from them. The next point tries again. {}",
                        e.getMessage());
            }
        }
    }

    private ClusterImage submit(MetadataCommand command) {
        MetadataLog.Applied applied = Deadline.in(METADATA_MS_MAX).await(metadata.submit(command));
        if (applied.result() instanceof CommandResult.Refused refused) {
            throw refused.error().exception(refused.message());
        }
        return applied.image();
    }

    /** Safe for any thread. */
    void replacePack(String key) {
        packCheck.addDamaged(key);
    }
}
