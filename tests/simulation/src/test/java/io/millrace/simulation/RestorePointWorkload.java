package io.millrace.simulation;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.StaticConfig;
import io.millrace.metadata.remote.RestorePoints.KeptPoint;
import io.millrace.remote.restore.PackWriter;
import io.millrace.remote.restore.PointKeys;
import io.millrace.remote.restore.PointStore;
import io.millrace.remote.restore.PointSummary;
import io.millrace.remote.restore.RestorePoint;
import io.millrace.remote.restore.SavedMetadata;
import io.millrace.remote.restore.SavedPartition;
import io.millrace.remote.restore.SavedSchemas;
import io.millrace.remote.restore.StoredPoint;
import io.millrace.remote.restore.TailUpload;
import io.millrace.remote.store.ObjectStore;
import io.millrace.replication.partition.Partition;
import io.millrace.restore.history.PointCleanup;
import io.millrace.simulation.check.RemoteChecker;
import io.millrace.simulation.cluster.Broker;
import io.millrace.simulation.cluster.Cluster;
import io.millrace.simulation.runtime.Timeline;
import io.millrace.storage.sim.SimulatedCrash;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * Takes restore points of the records, and checks that the kept ones stay readable. Tails, roots and deletions are real code. The steps
 * between brokers block threads, so this class replaces them: it reads the ends of all leaders in one event.
 */
final class RestorePointWorkload {
    private final Cluster cluster;
    private final Timeline timeline;
    private final ObjectStore store;
    private final Uuid clusterId;
    private final PointStore points;
    private final PointCleanup cleanup;
    private final List<RemoteChecker> partitions;
    private boolean ended;

    private record Tail(Broker leader, SavedPartition previous, TailUpload.Cut cut) {}

    private interface Step {
        void run() throws IOException;
    }

    RestorePointWorkload(Cluster cluster, List<RemoteChecker> partitions) {
        this.cluster = cluster;
        this.partitions = List.copyOf(partitions);
        timeline = cluster.timeline();
        store = cluster.bucket().orElseThrow().objects();
        clusterId = image().clusterId();
        points = new PointStore(store, clusterId);
        cleanup = new PointCleanup(store, clusterId, timeline::nowNanos);
    }

    void start() {
        later(Timeline.SECONDS, this::cut);
    }

    /** Deletes all points, so that they keep no segments from being deleted. */
    void stop() {
        run(() -> {
            long number = begin();
            cleanup.deleteAll(points.objects().keySet(), number);
            cluster.quorum().append(new MetadataCommand.KeepRestorePoints(number, List.of()));
        });
        ended = true;
    }

    private void later(long nanosMax, Step step) {
        timeline.after(timeline.between(0, nanosMax), () -> run(step));
    }

    private void run(Step step) {
        try {
            if (!ended) {
                step.run();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private ClusterImage image() {
        return cluster.quorum().latest();
    }

    private long begin() throws IOException {
        for (KeptPoint kept : image().remote().restorePoints().kept()) {
            for (SavedPartition saved : points.read(kept.number()).contents().partitions()) {
                partitions.stream()
                        .filter(checker -> checker.id().equals(saved.id()))
                        .forEach(checker -> checker.checkSaved(saved));
            }
        }
        cluster.quorum().append(new MetadataCommand.BeginRestorePoint());
        return image().remote().restorePoints().begun();
    }

    private void cut() throws IOException {
        long number = begin();
        Map<String, Long> objects = points.objects();
        Optional<KeptPoint> latest = image().remote().restorePoints().latest();
        List<SavedPartition> earlier = latest.isEmpty()
                ? List.of()
                : points.read(latest.get().number()).contents().partitions();
        List<Tail> tails = partitions.stream()
                .map(RemoteChecker::id)
                .map(id -> earlier.stream()
                        .filter(saved -> saved.id().equals(id))
                        .findFirst()
                        .orElse(SavedPartition.empty(id))
                        .rebase(image().remote().log(id.topicId(), id.partition()), objects))
                .flatMap(previous -> tail(previous).stream())
                .toList();
        SavedMetadata metadata = SavedMetadata.of(image(), new EffectiveConfig(0, StaticConfig.EMPTY));
        later(200 * Timeline.MILLIS, () -> {
            if (tails.size() == partitions.size()
                    && tails.stream().noneMatch(tail -> tail.leader().process().hasEnded())) {
                write(number, metadata, tails, objects);
            }
            cleanup.run(image(), objects, number, 0);
            start();
        });
    }

    /** Empty unless the partition has a leader that knows the high watermark. */
    private Optional<Tail> tail(SavedPartition previous) {
        TopicIdPartition id = previous.id();
        PartitionImage state = image().topic(id.topicId())
                .map(topic -> topic.partitions().get(id.partition()))
                .orElse(null);
        Broker leader = state == null || !state.hasLeader()
                ? null
                : cluster.hosts().get(state.leader()).broker();
        Partition partition = leader == null ? null : leader.replicas().partition(id.topic(), id.partition());
        if (state == null
                || leader == null
                || partition == null
                || partition.check(state.leaderEpoch()) != Errors.NONE
                || partition.isBehindEarlierLeader()
                || partition.highWatermark().offset() < previous.tailOffset()) {
            return Optional.empty();
        }
        return Optional.ofNullable(partition.logIfOpen())
                .map(log -> new Tail(
                        leader,
                        previous,
                        TailUpload.Cut.of(log, partition.highWatermark().offset())));
    }

    private void write(long number, SavedMetadata metadata, List<Tail> tails, Map<String, Long> objects)
            throws IOException {
        PackWriter packs = new PackWriter(store, new PointKeys(clusterId), number, Runnable::run, bytes -> bytes);
        TailUpload upload = new TailUpload(packs, Set.of(), (_, _) -> List.of(), () -> false);
        List<SavedPartition> saved = new ArrayList<>();
        try {
            for (Tail tail : tails) {
                saved.add(upload.save(tail.previous(), tail.cut()));
            }
        } catch (KafkaException | SimulatedCrash e) {
            cluster.trace().add("restore point %d fails: %s", number, e);
            return;
        }
        packs.finish();
        long nowMs = timeline.nowNanos() / Timeline.MILLIS;
        var summary = new PointSummary(
                clusterId, number, nowMs, 0, Optional.empty(), metadata.topics().size(), true, List.of());
        StoredPoint written =
                points.write(new RestorePoint(summary, metadata, saved, List.of(), SavedSchemas.NONE), Map.of());
        cleanup.written(written, image(), objects.keySet());
        List<KeptPoint> kept = image().remote().restorePoints().keptAfter(new KeptPoint(number, nowMs, true), 0);
        cluster.quorum().append(new MetadataCommand.KeepRestorePoints(number, kept));
    }
}
