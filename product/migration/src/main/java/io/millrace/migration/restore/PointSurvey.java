package io.millrace.migration.restore;

import io.millrace.metadata.remote.RemoteLog;
import io.millrace.migration.MigrationException;
import io.millrace.migration.TransferListener;
import io.millrace.migration.records.PartitionWorkers;
import io.millrace.remote.log.DamagedObjectException;
import io.millrace.remote.restore.PointStore;
import io.millrace.remote.restore.PointSummary;
import io.millrace.remote.restore.RestorePoint;
import io.millrace.remote.restore.SavedPartition;
import io.millrace.remote.store.ObjectStore;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/** Looks for the objects of listed restore points. Downloads no records, and changes nothing. Used by one thread, once. */
public final class PointSurvey {
    /** After this time only the first point of each cluster is checked, so that a large store does not delay a restore. */
    private static final Duration OLDER_POINTS_TIME = Duration.ofSeconds(15);

    private final ObjectStore store;
    private final PartitionWorkers workers;
    private final Map<Uuid, Map<String, Long>> packSizes = new HashMap<>();
    private final Set<Segments> found = new HashSet<>();

    /** @param loss describes the first object that is missing or too short */
    public record Result(ListedPoint point, boolean checked, Optional<String> loss) {
        public boolean complete() {
            return loss.isEmpty()
                    && point.summary().filter(PointSummary::complete).isPresent();
        }
    }

    /** The remote records of a partition, which several points can share. */
    private record Segments(Optional<RemoteLog> log, long startOffset) {
        static Segments of(SavedPartition saved) {
            return new Segments(saved.remote(), saved.startOffset());
        }
    }

    public PointSurvey(ObjectStore store, TransferListener listener) {
        this.store = store;
        this.workers = new PartitionWorkers(listener);
    }

    public List<Result> check(List<ListedPoint> points) {
        long startNanos = System.nanoTime();
        List<Result> results = new ArrayList<>();
        for (ListedPoint point : points) {
            boolean checks = point.summary().isPresent()
                    && (!packSizes.containsKey(point.clusterId())
                            || System.nanoTime() - startNanos < OLDER_POINTS_TIME.toNanos());
            results.add(new Result(point, checks, checks ? firstLoss(point) : Optional.empty()));
        }
        results.removeIf(result -> !result.complete() && hasExpired(result.point()));
        return results;
    }

    /** A running cluster deletes old points during the check, their roots first. */
    private boolean hasExpired(ListedPoint point) {
        try {
            return !new PointStore(store, point.clusterId()).numbers().contains(point.number());
        } catch (IOException e) {
            throw new MigrationException("Cannot list the restore points: " + e.getMessage(), e);
        }
    }

    private Optional<String> firstLoss(ListedPoint listed) {
        try {
            PointStore points = new PointStore(store, listed.clusterId());
            Map<String, Long> known = packSizes.get(listed.clusterId());
            Map<String, Long> sizes = known == null ? points.objects() : known;
            packSizes.put(listed.clusterId(), sizes);
            RestorePoint point = points.read(listed.number()).contents();
            return point.packRanges()
                    .filter(range -> !range.isIn(sizes))
                    .findFirst()
                    .map(range -> "The object " + range.key() + " is missing or too short.")
                    .or(() -> firstLostSegment(point));
        } catch (DamagedObjectException e) {
            return Optional.of(e.getMessage() + '.');
        } catch (IOException e) {
            throw new MigrationException("Cannot check restore point " + listed.number() + ": " + e.getMessage(), e);
        }
    }

    private Optional<String> firstLostSegment(RestorePoint point) {
        List<TopicPartition> changed = point.partitions().stream()
                .filter(saved -> !found.contains(Segments.of(saved)))
                .map(saved -> saved.id().topicPartition())
                .toList();
        List<String> losses = new InheritedSegments(new PointSource(store, point), workers).losses(changed, false);
        if (losses.isEmpty()) {
            point.partitions().forEach(saved -> found.add(Segments.of(saved)));
        }
        return losses.stream().findFirst();
    }
}
