package io.millrace.quorum.ratis;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.ImagePublisher;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.MetadataLog.ImageListener;
import io.millrace.metadata.clock.ClusterClock;
import io.millrace.metadata.state.StatePart;
import io.millrace.quorum.local.ClusterFile;
import io.millrace.quorum.local.LocalMetadataLog;
import io.millrace.quorum.local.NodeIdentity;
import io.millrace.quorum.local.RejoinedFile;
import io.millrace.quorum.witness.MetadataWitness;
import io.millrace.system.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The metadata log of a broker that starts stand-alone and can become a cluster member. It uses local files until {@link #upgradeToCluster}, and the
 * Raft group from then on and after each restart. Callers notice only a pause. Does not load Ratis before it is needed. Thread-safe.
 */
public final class UpgradableMetadataLog implements MetadataLog {
    private static final Logger LOG = LoggerFactory.getLogger(UpgradableMetadataLog.class);
    private static final int MAX_HELD_COMMANDS = 10_000;

    private final ClusterClock clock = new ClusterClock(System::currentTimeMillis, System::nanoTime);
    private final ImagePublisher publisher;
    private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
    /** Held during an upgrade and while closing. */
    private final ReentrantLock upgradeLock = new ReentrantLock();
    /** Guards everything below. */
    private final ReentrantLock lock = new ReentrantLock();

    private MetadataLog current;
    private boolean closed;
    private boolean upgrading;
    private final List<HeldCommand> held = new ArrayList<>();

    /** A command that was submitted during the upgrade. */
    private record HeldCommand(MetadataCommand command, CompletableFuture<Applied> future) {}

    /** Called before each step of an upgrade. Tests use it to simulate disk failures and crashes. */
    interface UpgradeSteps {
        void before(String step) throws IOException;
    }

    private UpgradableMetadataLog(MetadataLog current) {
        this.current = current;
        publisher = new ImagePublisher(current.image());
        follow(current);
    }

    /** Whether the directory has the metadata of a cluster member, for {@link #openCluster} and not for {@link #openStandalone}. */
    public static boolean isCluster(Path metaDirectory) {
        return ClusterFile.exists(metaDirectory);
    }

    /** @param minVersion a version that the log is known to have reached */
    public static UpgradableMetadataLog openStandalone(Path metaDirectory, long minVersion) throws IOException {
        return new UpgradableMetadataLog(LocalMetadataLog.open(metaDirectory, minVersion));
    }

    /** Writes the files {@code identity} and {@code cluster} again if they are lost, and the witness has their contents. */
    public static void repairIdentityFiles(Path metaDirectory) throws IOException {
        MetadataWitness.repairIdentity(metaDirectory);
        if (!Files.isDirectory(metaDirectory.resolve(RatisProperties.STORAGE))
                || !NodeIdentity.isMember(metaDirectory)
                || !ClusterFile.isLost(metaDirectory)) {
            return;
        }
        NodeIdentity identity = NodeIdentity.readOrCreate(metaDirectory, OptionalInt.empty());
        if (MetadataWitness.of(metaDirectory, identity).isMember()
                && ClusterFile.localLog(metaDirectory).isEmpty()) {
            LOG.warn("The file 'cluster' in {} is missing or damaged. Writing it again. Check the disk", metaDirectory);
            ClusterFile.create(metaDirectory, identity.clusterId(), 0);
        }
    }

    public static UpgradableMetadataLog openCluster(RatisSettings settings) throws IOException {
        ClusterFile.requireCluster(settings.metaDirectory(), settings.identity().clusterId());
        RatisMetadataLog group = RatisMetadataLog.open(settings);
        ClusterFile.deleteLocalLog(settings.metaDirectory());
        return new UpgradableMetadataLog(group);
    }

    /**
     * Opens the log of a cluster member, or of a new broker that is about to become one.
     *
     * @throws IOException if the broker has metadata as a stand-alone broker
     */
    public static UpgradableMetadataLog join(RatisSettings settings) throws IOException {
        if (!ClusterFile.exists(settings.metaDirectory())) {
            prepareToJoin(settings.metaDirectory(), settings.identity().clusterId());
        }
        return openCluster(settings);
    }

    /**
     * Marks the directory as that of a member of the cluster. To be called before the directory gets a broker id of the cluster. Otherwise a crash
     * in between would leave a stand-alone broker with this id.
     *
     * @throws IOException if the broker has metadata as a stand-alone broker
     */
    public static void prepareToJoin(Path metaDirectory, Uuid cluster) throws IOException {
        requireNoTopicsOrConfigs(metaDirectory);
        QuorumBootstrap.delete(metaDirectory);
        ClusterFile.create(metaDirectory, cluster, 0);
    }

    /** Records that the cluster has removed the broker. If it joins again, it is a new member of the Raft group. Its
     * metadata is kept aside, because the cluster may have lost some of it. */
    public static void markRemoved(Path metaDirectory, Uuid nextDirectoryId) throws IOException {
        RejoinedFile.create(metaDirectory);
        List<Path> files = new ArrayList<>(ClusterFile.localLog(metaDirectory));
        Optional.of(RatisProperties.storage(metaDirectory))
                .filter(Files::exists)
                .ifPresent(files::add);
        DurableFiles.moveInto(metaDirectory.resolve("before-rejoin-" + nextDirectoryId), files);
        NodeIdentity.markRemoved(metaDirectory, nextDirectoryId);
        ClusterFile.delete(metaDirectory);
    }

    /**
     * Checks that the broker can join a cluster. A stand-alone broker can, as long as it has no topics or settings. Metadata of a cluster does not
     * count, because the broker receives it again.
     *
     * @throws IOException if the broker has topics or settings. The message says what to do
     */
    public static void requireNoTopicsOrConfigs(Path metaDirectory) throws IOException {
        if (ClusterFile.exists(metaDirectory)) {
            return;
        }
        try (LocalMetadataLog local = LocalMetadataLog.open(metaDirectory)) {
            ClusterImage image = local.image();
            boolean hasSettings = !image.configs().isEmpty()
                    || image.state().parts().stream().anyMatch(part -> part.has(StatePart.Trait.SET_BY_OPERATOR));
            if (!image.topics().isEmpty() || hasSettings) {
                throw new IOException("The broker of " + metaDirectory
                        + " cannot join a cluster, because it already has topics or settings as a cluster of its own, "
                        + image.clusterId()
                        + ". Two clusters cannot be merged. To keep this one, start the broker without"
                        + " --join, or put its address first in the list of every broker. To join the other one, start it with an"
                        + " empty data directory. For a copy of its records, see 'millrace migrate --help'");
            }
        }
    }

    /** The log of the Raft group. Empty if the broker is stand-alone. */
    public Optional<RatisMetadataLog> group() {
        lock.lock();
        try {
            return current instanceof RatisMetadataLog group ? Optional.of(group) : Optional.empty();
        } finally {
            lock.unlock();
        }
    }

    private void follow(MetadataLog log) {
        log.subscribe(this::changed);
        var _ = log.failure().thenAccept(failure::complete);
    }

    private void changed(ClusterImage before, ClusterImage after, ImageDelta delta) {
        if (after.version() != publisher.image().version()) {
            publisher.publish(after, delta);
        }
    }

    @Override
    public ClusterClock clock() {
        return clock;
    }

    @Override
    public ClusterImage image() {
        return publisher.image();
    }

    /** {@inheritDoc} During an upgrade there are no other brokers yet, so the local image is the latest. */
    @Override
    public CompletableFuture<ClusterImage> latest() {
        return group().map(RatisMetadataLog::latest).orElseGet(() -> CompletableFuture.completedFuture(image()));
    }

    @Override
    public CompletableFuture<Applied> submit(MetadataCommand command) {
        lock.lock();
        try {
            if (!upgrading) {
                return current.submit(command);
            }
            if (held.size() >= MAX_HELD_COMMANDS) {
                return CompletableFuture.failedFuture(
                        new TimeoutException("Too many metadata changes are pending. Try again later"));
            }
            HeldCommand next = new HeldCommand(command, new CompletableFuture<>());
            held.add(next);
            return next.future;
        } finally {
            lock.unlock();
        }
    }

    /** {@inheritDoc} A stand-alone broker is always the controller, so the term does not matter. */
    @Override
    public CompletableFuture<Applied> submit(MetadataCommand command, long term) {
        return group().map(group -> group.submit(command, term)).orElseGet(() -> submit(command));
    }

    @Override
    public void subscribe(ImageListener listener) {
        publisher.subscribe(listener);
    }

    @Override
    public CompletableFuture<Throwable> failure() {
        return failure.copy();
    }

    @Override
    public void close() {
        upgradeLock.lock();
        try {
            MetadataLog last;
            lock.lock();
            try {
                closed = true;
                last = current;
            } finally {
                lock.unlock();
            }
            last.close();
        } finally {
            upgradeLock.unlock();
        }
    }

    /**
     * Replaces the local log by a Raft group with this broker as its only member, to which others can be added. Returns when the group is running.
     * Holds commands in the meantime. After a crash the broker has either the local log or the group. Does nothing if the broker is a cluster
     * member already.
     *
     * @throws IOException if the upgrade fails. The local log then continues, unless {@link #failure} has completed
     */
    public void upgradeToCluster(RatisSettings settings) throws IOException {
        upgradeToCluster(settings, step -> {});
    }

    void upgradeToCluster(RatisSettings settings, UpgradeSteps steps) throws IOException {
        upgradeLock.lock();
        try {
            MetadataLog local = holdCommands();
            if (local != null) {
                upgrade(local, settings, steps);
            }
        } finally {
            upgradeLock.unlock();
        }
    }

    /** Returns the local log, or null if the broker is a cluster member already. */
    private @Nullable MetadataLog holdCommands() throws IOException {
        lock.lock();
        try {
            if (closed) {
                throw new IOException("The metadata log is closed");
            }
            if (current instanceof RatisMetadataLog) {
                return null;
            }
            if (current.failure().isDone()) {
                throw new IOException("The metadata log has failed");
            }
            upgrading = true;
            return current;
        } finally {
            lock.unlock();
        }
    }

    private void upgrade(MetadataLog local, RatisSettings settings, UpgradeSteps steps) throws IOException {
        local.close();
        Path directory = settings.metaDirectory();
        long version = local.image().version();
        LOG.info("Upgrading the metadata in {} to that of a cluster, at version {}", directory, version);
        try {
            QuorumBootstrap.write(settings, local.image(), steps);
            steps.before("create cluster file");
            ClusterFile.create(directory, settings.identity().clusterId(), version);
        } catch (IOException | RuntimeException e) {
            reopenLocalLog(directory, e);
            throw e;
        }
        try {
            steps.before("open Raft group");
            continueWith(RatisMetadataLog.open(settings));
        } catch (IOException | RuntimeException e) {
            fail(e);
            throw e;
        }
        deleteLocalLog(directory, steps);
    }

    private static void deleteLocalLog(Path directory, UpgradeSteps steps) {
        try {
            steps.before("delete local log");
            ClusterFile.deleteLocalLog(directory);
        } catch (IOException e) {
            LOG.warn("Cannot delete the old metadata log in {}. The next start tries again", directory, e);
        }
    }

    /** Fails if the cluster file may have been created: then only a restart can tell which log counts. */
    private void reopenLocalLog(Path directory, Exception cause) {
        try {
            continueWith(LocalMetadataLog.open(directory));
        } catch (IOException | RuntimeException e) {
            e.addSuppressed(cause);
            fail(e);
        }
    }

    private void fail(Exception cause) {
        failure.complete(cause);
        KafkaStorageException exception =
                new KafkaStorageException("The metadata log could not be upgraded to a cluster: " + cause, cause);
        List<HeldCommand> rest;
        lock.lock();
        try {
            rest = releaseCommands();
        } finally {
            lock.unlock();
        }
        rest.forEach(each -> each.future.completeExceptionally(exception));
    }

    /** Submits the held commands to the next log, in order and before any new ones. */
    private void continueWith(MetadataLog next) {
        follow(next);
        lock.lock();
        try {
            current = next;
            releaseCommands().forEach(each -> submit(each, next));
        } finally {
            lock.unlock();
        }
    }

    private List<HeldCommand> releaseCommands() {
        upgrading = false;
        List<HeldCommand> released = List.copyOf(held);
        held.clear();
        return released;
    }

    private static void submit(HeldCommand command, MetadataLog log) {
        var _ = log.submit(command.command).whenComplete((applied, failed) -> {
            if (failed != null) {
                command.future.completeExceptionally(failed);
            } else {
                command.future.complete(applied);
            }
        });
    }
}
