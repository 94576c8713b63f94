package io.millrace.restore;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.config.AgreedStore;
import io.millrace.metadata.remote.RestoreOrigin;
import io.millrace.metadata.remote.RestorePoints;
import io.millrace.metadata.remote.RestorePoints.KeptPoint;
import io.millrace.protocol.BrokerRequests;
import io.millrace.protocol.OperationTransport;
import io.millrace.remote.history.FolderOwnership;
import io.millrace.remote.history.UnknownHistory;
import io.millrace.remote.restore.RestorePointStatus;
import io.millrace.remote.store.ObjectStore;
import io.millrace.system.Backoff;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Takes a restore point at each interval, if this is the unfenced broker with the lowest id. It repeats a failed attempt soon. After
 * several failures it accepts an incomplete point, so that one partition cannot stop the points of all others.
 */
public final class RestorePointScheduler implements MetadataLog.ImageListener, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RestorePointScheduler.class);
    private static final int COMPLETE_ATTEMPTS = 4;
    private static final Backoff BACKOFF = new Backoff(1_000, 64_000);
    private static final long HISTORY_CHECK_MS = 10_000;

    /** Three times the default interval of points. */
    private static final long CLONE_UNSEEN_MS = 900_000;

    private final int brokerId;
    private final MetadataLog metadata;
    private final PointParticipant participant;
    private final BrokerRequests brokers;
    private final LongSupplier intervalMs;
    private final PointTaker taker;
    private final Semaphore changes = new Semaphore(0);
    private final AtomicLong failures = new AtomicLong();
    private final Thread thread =
            Thread.ofPlatform().daemon().name("restore-points").unstarted(this::run);
    private final long startMs;
    private final long startSteadyMs;
    private volatile Optional<String> lastError = Optional.empty();
    /** Set when a restore into this cluster has ended, so that the cluster gets a point of its own at once. */
    private final AtomicBoolean restored = new AtomicBoolean();

    private volatile Optional<UnknownHistory> unknownHistory = Optional.empty();

    /** The discarded id at the last search that found no unknown history. Empty if a search is due. */
    private Optional<String> searchedWith = Optional.empty();

    private int failuresInRow;
    private long failedMs;

    /** @param intervalMs 0 for no points. It must follow the metadata before this listener does */
    public RestorePointScheduler(
            PointSources sources,
            ObjectStore store,
            FolderOwnership ownership,
            PointParticipant participant,
            BrokerRequests brokers,
            LongSupplier intervalMs) {
        this.brokerId = sources.replicas().brokerId();
        this.metadata = sources.metadata();
        this.startMs = metadata.clock().millis();
        this.startSteadyMs = metadata.clock().steadyMs();
        this.participant = participant;
        this.brokers = brokers;
        this.intervalMs = intervalMs;
        this.taker = new PointTaker(metadata, sources.config(), store, ownership, this::send, sources.schemas());
    }

    public void start() {
        metadata.subscribe(this);
        restored.set(false);
        thread.start();
    }

    /** Safe for any thread. */
    public RestorePointStatus status() {
        return new RestorePointStatus(
                metadata.image().remote().restorePoints().latest(),
                participant.uploadedBytes(),
                failures.get(),
                lastError,
                unknownHistory
                        .map(UnknownHistory::message)
                        .or(() -> taker.lastDeletionObstacle().filter(_ -> directs(metadata.image()))));
    }

    /** Whether no restore point refers to a discarded folder. Only the broker that directs the points knows that. Safe for any thread. */
    public boolean hasReleased(String folder) {
        return taker.hasReleased(folder);
    }

    @Override
    public void changed(ClusterImage before, ClusterImage after, ImageDelta delta) {
        Optional<RestoreOrigin> origin = after.remote().restorePoints().origin();
        boolean isRestored = !origin.equals(before.remote().restorePoints().origin())
                && origin.filter(RestoreOrigin::complete).isPresent();
        if (isRestored && directs(after)) {
            restored.set(true);
        }
        if (isRestored || !delta.brokers().isEmpty() || delta.affectsAllTopics()) {
            changes.release();
        }
    }

    private boolean directs(ClusterImage image) {
        return image.isLowestActiveBroker(brokerId);
    }

    private void run() {
        try {
            while (!thread.isInterrupted()) {
                searchHistory();
                long waitMs = unknownHistory.isPresent()
                        ? HISTORY_CHECK_MS
                        : waitMs(metadata.image(), intervalMs.getAsLong());
                if (waitMs <= 0) {
                    attempt();
                } else if (changes.tryAcquire(waitMs, TimeUnit.MILLISECONDS)) {
                    changes.drainPermits();
                }
            }
        } catch (InterruptedException stopped) {
            LOG.debug("The broker is shutting down", stopped);
        }
    }

    /** Reports an unknown history before the first point is due, and also if points are turned off. */
    private void searchHistory() {
        if (!directs(metadata.image())) {
            searchedWith = Optional.empty();
            unknownHistory = Optional.empty();
            return;
        }
        Optional<String> discardedId = Optional.of(taker.settings().discardedId());
        if (searchedWith.equals(discardedId)
                || AgreedStore.marker(metadata.image()).isEmpty()) {
            return;
        }
        try {
            Optional<UnknownHistory> found = taker.unknownHistory();
            if (!found.equals(unknownHistory)) {
                found.ifPresent(history -> LOG.warn("{}", history.message()));
            }
            if (found.isEmpty()) {
                var _ = taker.secondCluster();
            }
            unknownHistory = found;
            searchedWith = found.isEmpty() ? discardedId : Optional.empty();
        } catch (IOException | RuntimeException e) {
            // Each point and each sweep searches too, and reports its own failure.
            LOG.atLevel(unknownHistory.isPresent() ? Level.WARN : Level.DEBUG)
                    .log("Cannot check or discard an unknown history in the object store: {}", e.toString());
        }
    }

    private long waitMs(ClusterImage image, long interval) {
        RestorePoints points = image.remote().restorePoints();
        if (!directs(image) || (interval == 0 && points.keptFromVersion() == Long.MAX_VALUE)) {
            lastError = Optional.empty();
            failuresInRow = 0;
            return Long.MAX_VALUE;
        }
        if (failuresInRow > 0) {
            return failedMs
                    + Math.min(BACKOFF.delayMs(failuresInRow - 1), Math.max(interval, BACKOFF.firstMs()))
                    - metadata.clock().steadyMs();
        }
        if (interval == 0) {
            // A clone that starts without points must not delete those of the original before it can see a new one.
            return Math.min(taker.settings().deleteDelayMs(), CLONE_UNSEEN_MS)
                    - (metadata.clock().steadyMs() - startSteadyMs);
        }
        return restored.get()
                ? 0
                : remainingMs(points.latest().map(KeptPoint::timeMs).orElse(startMs), interval);
    }

    /** A time far in the future comes from a clock that was wrong, and must not stop the points until then. */
    private long remainingMs(long sinceMs, long periodMs) {
        long elapsedMs = metadata.clock().millis() - sinceMs;
        return elapsedMs < -periodMs ? 0 : periodMs - Math.max(0, elapsedMs);
    }

    private void attempt() {
        restored.set(false);
        boolean wasComplete = metadata.image()
                .remote()
                .restorePoints()
                .latest()
                .map(KeptPoint::complete)
                .orElse(true);
        try {
            if (intervalMs.getAsLong() == 0) {
                taker.deleteAll();
            } else {
                Optional<String> omission = taker.take(failuresInRow >= (wasComplete ? COMPLETE_ATTEMPTS : 1));
                omission.ifPresent(reason -> LOG.warn("The latest restore point is incomplete, because of {}", reason));
                lastError = omission;
            }
            failuresInRow = 0;
        } catch (IOException | KafkaException e) {
            if (!thread.isInterrupted()) {
                LOG.atLevel(failuresInRow == 0 ? Level.INFO : Level.WARN)
                        .log("Cannot take a restore point, trying again: {}", e.getMessage());
            }
            failed(e);
        } catch (RuntimeException e) {
            if (!thread.isInterrupted()) {
                LOG.error("Cannot take a restore point, trying again", e);
            }
            failed(e);
        }
    }

    private void failed(Exception cause) {
        failures.incrementAndGet();
        searchedWith = Optional.empty();
        failuresInRow++;
        failedMs = metadata.clock().steadyMs();
        lastError = Optional.of(String.valueOf(cause.getMessage()));
    }

    private CompletableFuture<PointReport> send(int receiverId, PointRequest request) {
        if (receiverId == brokerId) {
            return participant.handle(request);
        }
        OperationTransport receiver =
                (key, version, message, response) -> brokers.send(receiverId, key, version, message, response);
        return receiver.find(PointStepOperation.TYPE, request)
                .thenApply(report -> report.orElseThrow(
                        () -> new UnsupportedVersionException("Broker " + receiverId + " has no remote.storage.url")));
    }

    /** Lets the next point upload the contents of a damaged pack again. Safe for any thread. */
    public void replacePack(String key) {
        taker.replacePack(key);
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
