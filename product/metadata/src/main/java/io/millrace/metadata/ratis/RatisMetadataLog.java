package io.millrace.metadata.ratis;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.ImagePublisher;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.codec.CommandCodec;
import io.millrace.metadata.local.DurableFiles;
import io.millrace.metadata.ratis.state.QuorumEntry;
import io.millrace.metadata.ratis.state.QuorumLogState;
import io.millrace.metadata.ratis.state.QuorumLogState.Outcome;
import io.millrace.metadata.ratis.state.QuorumLogState.Step;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The metadata log of a cluster member. Commands go to the leader of the Raft group. Each broker applies the same entries in the same order, on a
 * thread of Ratis, which also notifies listeners and completes futures.
 *
 * <p>After startup the image is that of the last snapshot until the group has a leader. {@link #latest} waits for the current one.
 */
public final class RatisMetadataLog implements MetadataLog {
    private static final Logger LOG = LoggerFactory.getLogger(RatisMetadataLog.class);
    private static final long TICK_MS = 100;

    private final RatisSettings settings;
    private final ImagePublisher publisher = new ImagePublisher(ClusterImage.EMPTY);
    private final ScheduledThreadPoolExecutor timer;
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile boolean isShuttingDown;
    private final RaftNode node;
    private final PendingCommands pending;
    private final HeartbeatEntries heartbeats;
    private final QuorumMembership membership;

    private RatisMetadataLog(RatisSettings settings, DurableFileNames.Flusher flusher) throws IOException {
        this.settings = settings;
        timer = new ScheduledThreadPoolExecutor(
                1, Thread.ofPlatform().name("metadata-raft-timer").daemon().factory());
        timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        node = new RaftNode(settings, new StateListener(), flusher);
        pending = new PendingCommands(settings, node::submit, timer);
        heartbeats = new HeartbeatEntries(node, settings.timing().heartbeat());
        membership = new QuorumMembership(node, settings);
    }

    /**
     * Opens the broker's files of the Raft group. A new broker has none, and waits until the group adds it as a member.
     *
     * @throws IOException if the files cannot be read or written, are damaged, or are in use by another process
     */
    public static RatisMetadataLog open(RatisSettings settings) throws IOException {
        return open(settings, DurableFiles::flush);
    }

    static RatisMetadataLog open(RatisSettings settings, DurableFileNames.Flusher flusher) throws IOException {
        Path group = RatisProperties.group(
                settings.metaDirectory(), settings.identity().clusterId());
        QuorumLogRecovery.run(settings.metaDirectory(), group, flusher);
        SnapshotFiles.requireSupportedFeatureLevel(RatisProperties.snapshots(group));
        RatisMetadataLog log = new RatisMetadataLog(settings, flusher);
        try {
            log.node.start();
        } catch (IOException | RuntimeException e) {
            log.close();
            throw e;
        }
        log.pending.start();
        var _ = log.timer.scheduleWithFixedDelay(log::tick, TICK_MS, TICK_MS, TimeUnit.MILLISECONDS);
        return log;
    }

    @Override
    public ClusterImage image() {
        return publisher.image();
    }

    /**
     * {@inheritDoc} Also fails with an InvalidRequestException for a command of more than 4 MB, and with a TimeoutException if there is no leader
     * for a long time or too many commands are pending. After a timeout the command may still be applied, once. Concurrent commands of a broker
     * keep their order unless the leader changes.
     */
    @Override
    public CompletableFuture<Applied> submit(MetadataCommand command) {
        return encodeAndSubmit(command, QuorumEntry.ANY_TERM);
    }

    @Override
    public CompletableFuture<Applied> submit(MetadataCommand command, long term) {
        return encodeAndSubmit(
                command, image().featureLevel() < FeatureLevel.CONTROLLER_TERMS ? QuorumEntry.ANY_TERM : term);
    }

    private CompletableFuture<Applied> encodeAndSubmit(MetadataCommand command, long term) {
        byte[] bytes = CommandCodec.encode(command);
        if (bytes.length > RatisProperties.MAX_COMMAND_BYTES) {
            return CompletableFuture.failedFuture(new InvalidRequestException("A metadata change of " + bytes.length
                    + " bytes exceeds the maximum of " + RatisProperties.MAX_COMMAND_BYTES + " bytes"));
        }
        return pending.submit(ByteBuffer.wrap(bytes), term);
    }

    /** {@inheritDoc} Appends an empty entry, and completes when it is applied here. */
    @Override
    public CompletableFuture<ClusterImage> latest() {
        return pending.submit(ByteBuffer.allocate(0), QuorumEntry.ANY_TERM).thenApply(Applied::image);
    }

    /**
     * Sends a request to the controller, which is the leader of the Raft group. The future fails with an IOException if there is none, or it does
     * not respond in time.
     */
    public CompletableFuture<byte[]> sendToController(byte[] request) {
        return node.sendToController(request);
    }

    /** Sets the handler of {@link #sendToController} for the time when this broker is the controller. */
    public void setControllerRequestHandler(ControllerRequestHandler handler) {
        node.setControllerRequestHandler(handler);
    }

    public QuorumMembership membership() {
        return membership;
    }

    @Override
    public void subscribe(ImageListener listener) {
        publisher.subscribe(listener);
    }

    @Override
    public CompletableFuture<Throwable> failure() {
        return failure.copy();
    }

    /** Announces that the broker is shutting down. If others are as well, Ratis may stop before {@link #close}, which is no failure then. */
    public void prepareShutdown() {
        isShuttingDown = true;
    }

    /** Returns when the files are closed. Pending commands may or may not be applied. */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            pending.close(new KafkaStorageException("The metadata log is closed"));
            timer.shutdown();
            node.close();
        }
    }

    private void tick() {
        try {
            pending.expire();
            heartbeats.tick(System.nanoTime());
            if (!node.isAlive() && !isShuttingDown) {
                fail(new IOException("Ratis has shut down. The broker's log has the reason"));
            }
        } catch (RuntimeException e) {
            LOG.error("A periodic task of the metadata log has failed", e);
        }
    }

    private void fail(Throwable cause) {
        if (closed.get() || !failure.complete(cause)) {
            return;
        }
        LOG.error(
                "The metadata log in {} has failed and accepts no more changes until the broker restarts: {}",
                settings.metaDirectory(),
                cause.toString());
        LOG.debug("Stack trace of the failure", cause);
        pending.close(new KafkaStorageException("The metadata log has failed: " + cause, cause));
        // on another thread: threads of Ratis report failures, and closing waits for them
        Thread.ofPlatform().name("metadata-raft-stop").daemon().start(() -> {
            timer.shutdown();
            node.close();
        });
    }

    /** Publishes new images, and completes the commands of this broker. */
    private final class StateListener implements MetadataStateMachine.Listener {
        @Override
        public void applied(QuorumEntry entry, Step step) {
            if (step.outcome() instanceof Outcome.Completed completed
                    && completed.applied().image().version()
                            != publisher.image().version()) {
                publisher.publish(
                        completed.applied().image(), completed.applied().delta());
            }
            if (entry instanceof QuorumEntry.Submission submission) {
                pending.applied(submission, step.outcome());
            }
            node.announceCommit();
        }

        @Override
        public void loaded(QuorumLogState before, QuorumLogState after) {
            publisher.publish(after.image(), ImageDelta.between(before.image(), after.image()));
            pending.snapshotLoaded(after);
        }

        @Override
        public void failed(Throwable cause) {
            fail(cause);
        }
    }

    /** For tests. */
    RaftNode node() {
        return node;
    }
}
