package io.millrace.remote.upload;

import com.google.common.math.LongMath;
import io.millrace.metadata.ClusterImage;
import io.millrace.remote.history.FolderOwnership;
import io.millrace.remote.history.SecondCluster;
import io.millrace.remote.history.UnknownHistory;
import io.millrace.remote.log.DamagedObjectException;
import io.millrace.remote.store.MissingObjectException;
import io.millrace.remote.store.ObjectStore;
import io.millrace.remote.upload.UploadStatus.Failure;
import io.millrace.system.CheckSchedule;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the sweeps of one folder, one at a time. A sweep waits until no kept restore point can need its objects, and until this broker
 * has known it for {@code remote.storage.delete.delay.ms}, so that readers of older pointers have finished. No clocks are compared. It
 * deletes nothing while the store has an {@link UnknownHistory} or a {@link SecondCluster}, or without the
 * {@link FolderOwnership}. Used on the loop.
 */
final class Sweeper {
    private static final Logger LOG = LoggerFactory.getLogger(Sweeper.class);

    /** A store can report an object as missing for a moment, and a skipped search is never repeated. */
    private static final int MISSES_BEFORE_SKIP = 3;

    private final UploadServices services;
    private final String folder;
    private final Attempts attempts = new Attempts();
    private final AtomicInteger misses = new AtomicInteger();
    private long knownVersion = -1;
    private long knownSinceNanos;
    private long notBeforeNanos;
    private boolean isRunning;

    Sweeper(UploadServices services, String folder) {
        this.services = services;
        this.folder = folder;
        this.notBeforeNanos = services.nanoTime();
    }

    /** Safe for any thread. */
    @Nullable
    Failure failure() {
        return attempts.failure();
    }

    void sweepIfDue(Sweep sweep) {
        long nowNanos = services.nanoTime();
        if (sweep.version() != knownVersion) {
            knownVersion = sweep.version();
            knownSinceNanos = nowNanos;
            misses.set(0);
        }
        long knownMs = TimeUnit.NANOSECONDS.toMillis(nowNanos - knownSinceNanos);
        if (isRunning
                || knownMs < services.settings().deleteDelayMs()
                || nowNanos - notBeforeNanos < 0
                || isNeededByRestorePoint(sweep, services.image)
                || !services.deleteProbes.tryStart()) {
            return;
        }
        isRunning = true;
        var _ = run(sweep).whenComplete((_, failure) -> {
            isRunning = false;
            if (failure == null) {
                attempts.succeeded();
                services.deleteProbes.succeeded();
                return;
            }
            services.deleteProbes.failed(failure);
            attempts.failed(services.deleteFailures.add(folder, failure));
            notBeforeNanos = services.nanoTime()
                    + TimeUnit.MILLISECONDS.toNanos(
                            attempts.nextPauseMs(services.settings().taskIntervalMs()));
        });
    }

    /** Returns the time of day before which {@link #sweepIfDue} does nothing. The end of a restore point has no known time. */
    long nextTryMs(Sweep sweep) {
        if (isNeededByRestorePoint(sweep, services.image)) {
            return CheckSchedule.NEVER_MS;
        }
        long knownMs = TimeUnit.NANOSECONDS.toMillis(services.nanoTime() - knownSinceNanos);
        return LongMath.saturatedAdd(
                services.environment.clock().millis(), services.settings().deleteDelayMs() - knownMs);
    }

    private boolean isNeededByRestorePoint(Sweep sweep, ClusterImage image) {
        return image.remote().restorePoints().keptFromVersion() < sweep.version() && !services.isReleased.test(folder);
    }

    /** The image is read after the listing, so that it knows the base version of every object that this cluster has written. */
    private CompletableFuture<?> run(Sweep sweep) {
        ClusterImage image = services.image;
        ObjectStore store = services.environment.store();
        Optional<FolderOwnership> ownership = services.ownership;
        return services.sweeps
                .submit(() -> new Found(
                        search(sweep, store, image),
                        UnknownHistory.suspect(store, image),
                        SecondCluster.find(store, image.clusterId()),
                        ownership.isEmpty() ? Optional.empty() : ownership.get().obstacle()))
                .thenCompose(found -> services.latestImage().thenCompose(latest -> delete(sweep, found, latest)));
    }

    /**
     * Skips a replaced pointer whose manifest is lost, which would stop all later sweeps. Its garbage stays until retention passes it. Without
     * restore points, that loss can be the only sign of another cluster in the folder. Blocks.
     */
    private Garbage search(Sweep sweep, ObjectStore store, ClusterImage image) throws IOException {
        try {
            return sweep.search(store);
        } catch (MissingObjectException | DamagedObjectException e) {
            boolean isReplaced = sweep.newestOwnVersion(image).orElse(0L) > sweep.version();
            if (!isReplaced
                    || image.remote().restorePoints().kept().isEmpty()
                    || misses.incrementAndGet() < MISSES_BEFORE_SKIP) {
                throw e;
            }
            LOG.warn("Skipping a search for unused objects in {}: {}", folder, e.getMessage());
            return new Garbage();
        }
    }

    private record Found(
            Garbage garbage,
            Optional<UnknownHistory> history,
            Optional<SecondCluster> second,
            Optional<String> otherOwner) {}

    private CompletableFuture<?> delete(Sweep sweep, Found found, ClusterImage latest) {
        Optional<String> obstacle = found.history()
                .filter(history -> history.isUnknownTo(latest))
                .map(UnknownHistory::message)
                .or(() -> found.second().map(SecondCluster::message))
                .or(found::otherOwner);
        if (obstacle.isPresent()) {
            return CompletableFuture.failedFuture(new IOException(obstacle.get()));
        }
        Garbage garbage = found.garbage();
        Optional<Long> newestOwn = sweep.newestOwnVersion(latest);
        if (newestOwn.isEmpty() || isNeededByRestorePoint(sweep, latest)) {
            return CompletableFuture.completedFuture(null);
        }
        if (garbage.newestBaseVersion() > newestOwn.get()) {
            return CompletableFuture.failedFuture(new IOException("it has objects from metadata version "
                    + garbage.newestBaseVersion() + ", and this cluster knows it only up to version " + newestOwn.get()
                    + ". If this cluster runs on copied data directories, stop it, and make the copy with"
                    + " 'millrace restore PATH' instead. If it was recovered and no cluster needs those objects, delete them:"
                    + " the version is the second number in their names"));
        }
        return services.sweeps
                .submit(() -> {
                    if (!garbage.keys().isEmpty()) {
                        services.environment.store().delete(garbage.keys());
                    }
                    return services.deletedObjects.addAndGet(garbage.keys().size());
                })
                .thenCompose(_ -> (garbage.isFull() ? run(sweep) : sweep.finish(services)).thenApply(_ -> true));
    }
}
