package io.millrace.quorum.ratis;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.ImagePublisher;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.MetadataLog.ImageListener;
import io.millrace.metadata.codec.CommandCodec;
import io.millrace.quorum.ratis.state.AppliedState;
import io.millrace.quorum.ratis.state.AppliedStateListener;
import io.millrace.quorum.ratis.state.QuorumEntry;
import io.millrace.quorum.ratis.state.QuorumLogState.Outcome;
import io.millrace.system.DurableFiles;
import io.millrace.system.RestingTimer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The metadata log of a cluster member. Commands go to the leader of the Raft group. Each broker applies the same entries in the same order: a voter
 * on a thread of Ratis, an observer on the thread that fetches them. That thread also notifies listeners and completes futures.
 *
 * <p>After startup the image is that of the last snapshot until the group has a leader. {@link #latest} waits for the current one.
 */
public final class RatisMetadataLog implements MetadataLog {
    private static final Logger LOG = LoggerFactory.getLogger(RatisMetadataLog.class);
    private static final Duration TICK = Duration.ofMillis(100);

    private final RatisSettings settings;
    private final ImagePublisher publisher = new ImagePublisher(ClusterImage.EMPTY);
    private final ScheduledThreadPoolExecutor timer;
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    private final AtomicBoolean closed = new AtomicBoolean();
    private final FileChannel lock;
    private final NewestState newest = new NewestState();
    private final QuorumPeer node;
    private final PendingCommands pending;
    private final HeartbeatEntries heartbeats;
    private final QuorumMembership membership;
    private final RestingTimer ticks;
    private volatile Runnable onEvent = () -> {};

    private RatisMetadataLog(RatisSettings settings, FileChannel lock, DurableFileNames.Flusher flusher) {
        this.settings = settings;
        this.lock = lock;
        timer = new ScheduledThreadPoolExecutor(
                1, Thread.ofPlatform().name("metadata-raft-timer").daemon().factory());
        timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        ticks = new RestingTimer(timer, TICK, this::tick);
        node = new QuorumPeer(settings, () -> newest.applied, newest, flusher, this::wake);
        pending = new PendingCommands(settings, node::submit, timer);
        heartbeats = new HeartbeatEntries(node, settings.timing().heartbeat());
        membership = new QuorumMembership(node, settings);
    }

    /**
     * Opens the broker's files of the metadata quorum. A new broker has none, and waits until the leader calls it.
     *
     * @throws IOException if the files cannot be read or written, are damaged, or are in use by another process
     */
    public static RatisMetadataLog open(RatisSettings settings) throws IOException {
        return open(settings, DurableFiles::flush);
    }

    static RatisMetadataLog open(RatisSettings settings, DurableFileNames.Flusher flusher) throws IOException {
        RatisMetadataLog log =
                new RatisMetadataLog(settings, QuorumLogRecovery.lock(settings.metaDirectory()), flusher);
        try {
            log.node.start();
        } catch (IOException | RuntimeException e) {
            log.close();
            throw e;
        }
        log.pending.start();
        log.ticks.start();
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
        return encodeAndSubmit(command, term);
    }

    private CompletableFuture<Applied> encodeAndSubmit(MetadataCommand command, long term) {
        byte[] bytes = CommandCodec.encode(command, image().featureLevel());
        if (bytes.length > RatisProperties.MAX_COMMAND_BYTES) {
            return CompletableFuture.failedFuture(new InvalidRequestException("A metadata change of " + bytes.length
                    + " bytes exceeds the maximum of " + RatisProperties.MAX_COMMAND_BYTES + " bytes"));
        }
        ticks.wake();
        return pending.submit(ByteBuffer.wrap(bytes), term);
    }

    /** {@inheritDoc} Appends an empty entry, and completes when it is applied here. */
    @Override
    public CompletableFuture<ClusterImage> latest() {
        ticks.wake();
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

    /**
     * Sets what is called for the events that an idle cluster does not have: an applied command, a new leader or other members, a vote, and the end of
     * a connection with a peer. It must not block.
     */
    public void onEvent(Runnable listener) {
        onEvent = listener;
    }

    private void wake() {
        ticks.wake();
        onEvent.run();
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
        node.role().prepareShutdown();
    }

    /** Returns when the files are closed. Pending commands may or may not be applied. */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            pending.close(new KafkaStorageException("The metadata log is closed"));
            stop();
        }
    }

    private void stop() {
        timer.shutdown();
        node.close();
        try {
            lock.close();
        } catch (IOException e) {
            LOG.warn("Cannot unlock the metadata in {}", settings.metaDirectory(), e);
        }
    }

    /** See {@link RestingTimer.Task}. */
    private long tick() {
        try {
            pending.expire();
            heartbeats.tick(System.nanoTime(), image().version());
            return node.tick(System.nanoTime()) ? Long.MAX_VALUE : 0;
        } catch (RuntimeException e) {
            LOG.error("A periodic task of the metadata log has failed", e);
            return 0;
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
        Thread.ofPlatform().name("metadata-raft-stop").daemon().start(this::stop);
    }

    /** Publishes new images, and completes the commands of this broker. If Ratis and the observer both deliver an entry, the first counts. */
    private final class NewestState implements AppliedStateListener {
        private volatile AppliedState applied = AppliedState.NONE;

        @Override
        public void applied(AppliedState after, QuorumEntry entry, Outcome outcome) {
            synchronized (this) {
                if (after.index() > applied.index()) {
                    applied = after;
                    if (outcome instanceof Outcome.Completed completed && isNew(after.image())) {
                        publisher.publish(after.image(), completed.applied().delta());
                    }
                    if (entry instanceof QuorumEntry.Submission submission) {
                        pending.applied(submission, outcome);
                    }
                }
            }
            node.announceCommit();
            if (entry instanceof QuorumEntry.Submission) {
                wake();
            }
        }

        @Override
        public void reached(AppliedState after) {
            synchronized (this) {
                if (after.index() > applied.index()) {
                    applied = after;
                    if (isNew(after.image())) {
                        publisher.publish(after.image(), ImageDelta.between(publisher.image(), after.image()));
                    }
                    pending.snapshotLoaded(after.state());
                }
            }
            node.announceCommit();
            wake();
        }

        private boolean isNew(ClusterImage image) {
            return image.version() != publisher.image().version();
        }

        @Override
        public void failed(Throwable cause) {
            fail(cause);
        }
    }

    /** For tests. */
    QuorumPeer node() {
        return node;
    }
}
