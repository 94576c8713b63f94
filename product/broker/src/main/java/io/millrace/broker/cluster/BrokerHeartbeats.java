package io.millrace.broker.cluster;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerState;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.codec.ControllerRequestCodec;
import io.millrace.metadata.controller.BrokerLiveness.Heartbeat;
import io.millrace.metadata.controller.BrokerLiveness.HeartbeatResponse;
import io.millrace.metadata.controller.LeaderRamp;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the heartbeats of this broker to the active controller, and with them its requests to be unfenced, to be fenced
 * and to shut down. A timer calls {@link #tick} when a heartbeat is due, and often while a request is open, so that it goes out without
 * delay. The other methods are safe for any thread.
 */
final class BrokerHeartbeats {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerHeartbeats.class);
    /** Interval while this broker, or another one, waits for the result of a request. */
    private static final long SHORT_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    /** Delay after a heartbeat that failed, if the normal interval is not shorter. */
    private static final long RETRY_NANOS = 4 * SHORT_INTERVAL_NANOS;

    private final int brokerId;
    private final MetadataLog metadata;
    private final Function<byte[], CompletableFuture<byte[]>> controller;
    private final Runnable wakeTimer;
    private final long intervalNanos;
    private final long sessionNanos;

    private final CompletableFuture<Void> unfenced = new CompletableFuture<>();
    private final CompletableFuture<Void> shutdownAllowed = new CompletableFuture<>();
    private final CompletableFuture<Void> replaced = new CompletableFuture<>();

    private volatile Uuid incarnation = Uuid.ZERO_UUID;
    private volatile List<Uuid> failedLogDirs = List.of();
    private volatile boolean serving;
    private volatile boolean wantFence;
    private volatile boolean wantShutdown;
    private volatile boolean fenced;
    private volatile boolean inFlight;
    /** The next heartbeat is due one interval after this time. */
    private volatile long lastHeartbeatNanos;

    private volatile long lastResponseNanos;

    /** The time of the last response. After a silence of over a session, it moves only when this broker has the latest metadata. */
    private volatile long inContactNanos;

    private long lastSentNanos;
    private long reportedVersion;
    private Optional<String> lastController = Optional.empty();

    /**
     * @param controller sends a request to the active controller
     * @param wakeTimer called when a heartbeat is due earlier than {@link #restNanos} has said
     */
    BrokerHeartbeats(
            int brokerId,
            MetadataLog metadata,
            Function<byte[], CompletableFuture<byte[]>> controller,
            Runnable wakeTimer,
            long intervalNanos,
            long sessionNanos) {
        this.brokerId = brokerId;
        this.metadata = metadata;
        this.controller = controller;
        this.wakeTimer = wakeTimer;
        this.intervalNanos = intervalNanos;
        this.sessionNanos = sessionNanos;
        lastHeartbeatNanos = System.nanoTime() - intervalNanos;
        lastResponseNanos = lastHeartbeatNanos;
        inContactNanos = lastHeartbeatNanos;
    }

    /**
     * Starts the heartbeats. Completes when the controller has unfenced this broker.
     *
     * @param registered incarnation of the registration
     */
    CompletableFuture<Void> serve(Uuid registered) {
        incarnation = registered;
        serving = true;
        wakeTimer.run();
        return unfenced.copy();
    }

    /** Completes when another process has registered with this broker's id. */
    CompletableFuture<Void> replaced() {
        return replaced.copy();
    }

    /** @param ids of all log directories that have failed */
    void logDirsFailed(List<Uuid> ids) {
        failedLogDirs = ids;
        sendSoon(System.nanoTime());
        wakeTimer.run();
    }

    /** Asks the controller to fence this broker, or no longer to do so. */
    void requestFence(boolean fence) {
        wantFence = fence;
    }

    /**
     * Whether a fence has been requested and other brokers lead this one's partitions: the controller has confirmed it,
     * or has not received a heartbeat for a session.
     */
    boolean isFencedAsRequested() {
        return wantFence && (fenced || System.nanoTime() - lastResponseNanos >= sessionNanos);
    }

    /** Requests a controlled shutdown. Completes when other brokers lead all partitions of this one. */
    CompletableFuture<Void> requestShutdown() {
        wantShutdown = true;
        wakeTimer.run();
        return shutdownAllowed.copy();
    }

    /** The time for which this broker may have missed changes of leaders. Zero until this broker has been unfenced. */
    long silentNanos(long nowNanos) {
        return unfenced.isDone() ? nowNanos - inContactNanos : 0;
    }

    /** Time of the last successful response of the controller. */
    long lastResponseNanos() {
        return lastResponseNanos;
    }

    /**
     * @param activeController as far as this broker knows; a new one gets a heartbeat immediately
     * @param latencyNanos of produce requests. A high one is reported at once, so that the controller changes fewer leaders
     */
    void tick(long nowNanos, Optional<String> activeController, long latencyNanos) {
        if (activeController.isPresent() && !activeController.equals(lastController)) {
            lastController = activeController;
            sendSoon(nowNanos);
        }
        boolean urgent = wantShutdown || !unfenced.isDone() || isAwaitedByOthers(metadata.image());
        long usualNanos = latencyNanos > LeaderRamp.NOTICEABLE_NANOS
                ? Math.min(intervalNanos, ProduceLatency.WINDOW_NANOS)
                : intervalNanos;
        if (serving && !inFlight && nowNanos - lastHeartbeatNanos >= (urgent ? SHORT_INTERVAL_NANOS : usualNanos)) {
            send(nowNanos, latencyNanos);
        }
    }

    /** Returns the time until the next heartbeat is due, or 0 while this broker waits for the controller. Called after {@link #tick}. */
    long restNanos(long nowNanos) {
        if (!unfenced.isDone() || fenced || wantFence || wantShutdown || silentNanos(nowNanos) > sessionNanos) {
            return 0;
        }
        return Math.max(0, (inFlight ? lastSentNanos : lastHeartbeatNanos) + intervalNanos - nowNanos);
    }

    private void sendSoon(long nowNanos) {
        lastHeartbeatNanos = nowNanos - intervalNanos;
    }

    /** A broker in controlled shutdown waits until all others have applied the metadata in which it leads nothing. */
    private boolean isAwaitedByOthers(ClusterImage image) {
        return image.version() != reportedVersion
                && image.brokers().values().stream()
                        .anyMatch(broker -> broker.state() == BrokerState.CONTROLLED_SHUTDOWN);
    }

    private void send(long nowNanos, long latencyNanos) {
        ClusterImage image = metadata.image();
        reportedVersion = image.version();
        @Nullable BrokerRegistration self = image.brokers().get(brokerId);
        if (self == null) {
            return;
        }
        if (!self.incarnation().equals(incarnation)) {
            replaced.complete(null);
            return;
        }
        inFlight = true;
        lastSentNanos = nowNanos;
        Heartbeat heartbeat = new Heartbeat(
                brokerId, self.epoch(), image.version(), wantFence, wantShutdown, failedLogDirs, latencyNanos);
        var _ = controller
                .apply(ControllerRequestCodec.heartbeat(heartbeat))
                .thenApply(ControllerRequestCodec::heartbeatResponse)
                .whenComplete((response, failure) -> completed(nowNanos, response, failure));
    }

    private void completed(long sentNanos, @Nullable HeartbeatResponse response, @Nullable Throwable failure) {
        if (response == null || response.error() != Errors.NONE) {
            LOG.debug("A heartbeat failed: {}", response == null ? failure : response.error());
            lastHeartbeatNanos = sentNanos - intervalNanos + Math.min(intervalNanos, RETRY_NANOS);
            wakeTimer.run();
        } else {
            lastHeartbeatNanos = sentNanos;
            lastResponseNanos = System.nanoTime();
            endSilence();
            fenced = response.fenced();
            if (!response.fenced()) {
                unfenced.complete(null);
            }
            if (response.shouldShutDown()) {
                shutdownAllowed.complete(null);
            }
        }
        inFlight = false;
    }

    /** Clients that ignore leader epochs would return to this broker's former partitions, where an idempotent producer fails for good. */
    private void endSilence() {
        if (silentNanos(lastResponseNanos) <= sessionNanos) {
            inContactNanos = lastResponseNanos;
            return;
        }
        var _ = metadata.latest().whenComplete((_, failure) -> {
            if (failure == null) {
                inContactNanos = System.nanoTime();
            } else {
                LOG.debug("Cannot catch up with the metadata, and will try again after the next heartbeat", failure);
            }
        });
    }
}
