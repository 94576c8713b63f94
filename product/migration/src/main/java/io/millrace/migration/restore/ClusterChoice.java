package io.millrace.migration.restore;

import io.millrace.migration.MigrationException;
import io.millrace.remote.restore.PointSummary;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;

/** Chooses the cluster to restore among those that share a URL. Pure. */
final class ClusterChoice {
    private ClusterChoice() {}

    /**
     * Ignores the target, and clusters without topics in any point. A restored cluster does not replace its origin: the store does not show
     * whether the restore was a trial.
     *
     * @param points those of each cluster newest first
     * @throws MigrationException unless exactly one cluster is left
     */
    static Uuid obvious(List<ListedPoint> points, Uuid target, String url) {
        Map<Uuid, Optional<PointSummary>> latest = new LinkedHashMap<>();
        points.stream()
                .filter(point -> !point.clusterId().equals(target))
                .forEach(point ->
                        latest.merge(point.clusterId(), point.summary(), (newer, older) -> newer.or(() -> older)));
        latest.keySet()
                .retainAll(points.stream()
                        .filter(point -> point.summary()
                                .map(readable -> readable.topics() > 0)
                                .orElse(true))
                        .map(ListedPoint::clusterId)
                        .collect(Collectors.toSet()));
        if (latest.isEmpty()) {
            throw new MigrationException(
                    MigrationException.Kind.NOT_FOUND,
                    url
                            + " has no restore point of another cluster with topics. Check the URL: it is the remote.storage.url of that"
                            + " cluster, without the cluster id. The target needs another cluster.id than the lost cluster.");
        }
        if (latest.size() > 1) {
            String clusters = latest.entrySet().stream()
                    .map(cluster -> "\n  " + cluster.getKey() + "  "
                            + cluster.getValue().map(ClusterChoice::describe).orElse("all points are damaged"))
                    .collect(Collectors.joining());
            throw new MigrationException(
                    MigrationException.Kind.INVALID_ARGUMENT,
                    url + " has several clusters. Choose one with --cluster ID:" + clusters);
        }
        var only = latest.entrySet().iterator().next();
        if (only.getValue()
                .flatMap(PointSummary::origin)
                .filter(origin -> origin.clusterId().equals(target))
                .isPresent()) {
            throw new MigrationException(
                    MigrationException.Kind.INVALID_ARGUMENT,
                    "The only other cluster in " + url + " was restored from " + target
                            + ", which is the id of the target. To restore the original, start the target with another cluster.id."
                            + " To restore the copy, add --cluster " + only.getKey() + '.');
        }
        return only.getKey();
    }

    private static String describe(PointSummary point) {
        return "latest point " + PointRestore.time(point.timeMs()) + ", topics: " + point.topics()
                + point.origin()
                        .map(origin -> (origin.complete() ? ", restored from " : ", partly restored from ")
                                + origin.clusterId() + " at " + PointRestore.time(origin.timeMs()))
                        .orElse("");
    }
}
