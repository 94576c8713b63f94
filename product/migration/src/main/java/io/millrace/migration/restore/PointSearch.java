package io.millrace.migration.restore;

import io.millrace.metadata.remote.RestoreOrigin;
import io.millrace.migration.MigrationException;
import io.millrace.migration.cluster.TransferWarnings;
import io.millrace.migration.records.PartitionWorkers;
import io.millrace.migration.schemas.SchemaImport;
import io.millrace.remote.log.DamagedObjectException;
import io.millrace.remote.restore.PointStore;
import io.millrace.remote.restore.PointSummary;
import io.millrace.remote.restore.StoredPoint;
import io.millrace.remote.store.MissingObjectException;
import io.millrace.remote.store.ObjectStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/** Finds the point to restore, and checks its objects. Changes nothing. */
record PointSearch(
        ObjectStore store,
        PointOptions options,
        boolean withSchemas,
        PartitionWorkers workers,
        TransferWarnings warnings) {
    /** @param origin the point of an earlier run, with which this one continues */
    PointSource find(Uuid target, Optional<RestoreOrigin> origin) {
        List<ListedPoint> all = ListedPoint.in(store);
        Uuid cluster = options.cluster()
                .or(() -> origin.map(RestoreOrigin::clusterId))
                .orElseGet(() -> ClusterChoice.obvious(all, target, store.url()));
        Optional<Long> wanted = options.point()
                .or(() -> origin.filter(earlier -> earlier.clusterId().equals(cluster))
                        .map(RestoreOrigin::point));
        List<ListedPoint> points =
                all.stream().filter(point -> point.clusterId().equals(cluster)).toList();
        List<String> damage = new ArrayList<>();
        for (ListedPoint listed : points) {
            // An empty point is no substitute for a damaged one, and later runs would continue with it.
            boolean isEmpty = listed.summary().map(PointSummary::topics).orElse(1) == 0;
            if (wanted.orElse(listed.number()) == listed.number() && (damage.isEmpty() || !isEmpty)) {
                Optional<PointSource> source = readIntact(listed, damage);
                if (source.isPresent()) {
                    damage.forEach(reason -> warnings.addOmission(reason + ". An older point is restored instead."));
                    if (wanted.isEmpty()) {
                        requireTopics(source.get().point().summary(), points);
                    }
                    if (wanted.isEmpty() && !options.allowIncomplete()) {
                        requireNoBetterPoint(source.get(), points);
                    }
                    return source.get();
                }
            }
        }
        if (!damage.isEmpty()) {
            throw new MigrationException(
                    String.join(". ", damage) + ". Nothing was changed. Choose another point with --point, or leave"
                            + " a damaged topic out with --exclude.");
        }
        throw new MigrationException(
                MigrationException.Kind.NOT_FOUND,
                store.url() + " has no restore point"
                        + wanted.map(number -> " " + number).orElse("") + " of cluster " + cluster
                        + (wanted.isPresent() && options.point().isEmpty()
                                ? ", with which an earlier restore into the target began"
                                : "")
                        + ". --list shows the points, and --cluster and --point choose one.");
    }

    private Optional<PointSource> readIntact(ListedPoint listed, List<String> damage) {
        try {
            return Optional.of(read(listed));
        } catch (DamagedObjectException | MissingObjectException e) {
            damage.add("Restore point " + listed.number() + " is damaged. " + e.getMessage());
            return Optional.empty();
        } catch (IOException e) {
            throw new MigrationException(
                    "Cannot read restore point " + listed.number() + ": " + e.getMessage() + ". Nothing was changed.",
                    e);
        }
    }

    private PointSource read(ListedPoint listed) throws IOException {
        StoredPoint stored = new PointStore(store, listed.clusterId()).read(listed.number());
        if (!stored.erasedTopics().isEmpty()) {
            warnings.add("These topics were deleted for good, and are erased from restore point " + listed.number()
                    + ": " + String.join(", ", stored.erasedTopics()) + '.');
        }
        var source = new PointSource(store, stored.contents());
        if (withSchemas) {
            for (SchemaImport.SavedPage page : source.schemaPages()) {
                page.read();
            }
        }
        try {
            workers.run(
                    "Checking the restore point",
                    source.snapshot(options.selection()).ranges(),
                    source::check);
        } catch (UncheckedIOException e) {
            throw Objects.requireNonNull(e.getCause());
        }
        return source;
    }

    /** After all topics were deleted by mistake, a restore of the latest point would succeed and bring nothing back. */
    private static void requireTopics(PointSummary chosen, List<ListedPoint> points) {
        Optional<PointSummary> other = points.stream()
                .flatMap(point -> point.summary().stream())
                .filter(point -> point.topics() > 0 && point.number() < chosen.number())
                .findFirst();
        if (chosen.topics() == 0 && other.isPresent()) {
            throw new MigrationException(
                    MigrationException.Kind.NOT_FOUND,
                    "The latest restore point, " + chosen.number()
                            + ", has no topics. Nothing was changed. Restore the point of "
                            + PointRestore.time(other.get().timeMs()) + " with --point "
                            + other.get().number() + '.');
        }
    }

    /** Only the user can tell whether newer records or whole transactions matter more, and a restore cannot be undone. */
    private void requireNoBetterPoint(PointSource source, List<ListedPoint> points) {
        PointSummary chosen = source.point().summary();
        List<String> omissions = source.omissions(source.snapshot(options.selection()));
        Optional<PointSummary> complete = points.stream()
                .flatMap(point -> point.summary().stream())
                .filter(point -> point.complete() && point.number() < chosen.number())
                .findFirst();
        if (!omissions.isEmpty() && complete.isPresent()) {
            throw new MigrationException(
                    "The latest restore point, of " + PointRestore.time(chosen.timeMs()) + ", is incomplete. "
                            + String.join(" ", omissions)
                            + " Nothing was changed. Accept it with --allow-incomplete, or restore the complete point of "
                            + PointRestore.time(complete.get().timeMs()) + " with --point "
                            + complete.get().number() + '.');
        }
    }
}
