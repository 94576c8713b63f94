package io.millrace.server;

import io.millrace.broker.cluster.join.StartupWait;
import io.millrace.broker.cluster.logdir.LogDirStatus;
import io.millrace.broker.cluster.logdir.MissingLogDirs;
import io.millrace.broker.load.ReplicaLoadMeter;
import io.millrace.broker.memory.BrokerMemory;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.Deletion;
import io.millrace.metadata.MetadataCommand.RestoreTopic;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.load.LoadReport;
import io.millrace.protocol.state.StateKind;
import io.millrace.quorum.local.LogDirIds;
import io.millrace.quorum.local.NodeIdentity;
import io.millrace.quorum.local.RejoinedFile;
import io.millrace.replication.Replicas;
import io.millrace.replication.partition.Partition;
import io.millrace.server.settings.StorageSettings;
import io.millrace.server.settings.TopicSettingsResolver;
import io.millrace.storage.LogStore;
import io.millrace.storage.OpenFileLimits;
import io.millrace.storage.PreviousLogDirs;
import io.millrace.storage.store.LogDirectories;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The log directories of this broker, with the logs and replicas in them. At startup it also handles directories that
 * are missing since the previous run, or have returned. Safe for any thread.
 */
final class LocalLogDirs implements LogDirStatus {
    private static final Logger LOG = LoggerFactory.getLogger(LocalLogDirs.class);
    private static final long SET_ASIDE_MINUTES_MAX = 1;

    private final BrokerConfig config;
    private final MetadataLog metadata;
    private final LogDirIds ids;
    private final LogStore logs;
    private final Replicas replicas;
    private final ReplicaLoadMeter load;
    private final Set<Path> failed = ConcurrentHashMap.newKeySet();
    private volatile Runnable onFault = () -> {};

    private LocalLogDirs(BrokerConfig config, MetadataLog metadata, LogDirIds ids, LogStore logs, Replicas replicas) {
        this.config = config;
        this.metadata = metadata;
        this.ids = ids;
        this.logs = logs;
        this.replicas = replicas;
        load = new ReplicaLoadMeter(logs, replicas, System::nanoTime);
    }

    static LocalLogDirs open(
            BrokerConfig config,
            NodeIdentity identity,
            MetadataLog metadata,
            TopicSettingsResolver settings,
            OpenFileLimits openFiles,
            BrokerMemory memory)
            throws IOException {
        ClusterImage image = metadata.image();
        LogDirIds ids = LogDirIds.find(
                config.metadataDirectory(),
                config.directories(),
                path -> LogDirStatus.derivedId(identity.directoryId(), path),
                MissingLogDirs.knownIds(image, identity.brokerId()));
        LogStore logs = LogDirectories.open(
                StorageSettings.logStore(
                                config.values(),
                                config.directories(),
                                log -> settings.log(metadata.image(), log),
                                openFiles)
                        .withProducerBudget(memory.budget(StateKind.PRODUCERS))
                        .withSegmentBudget(memory.budget(StateKind.SEGMENTS))
                        .withClock(metadata.clock()),
                new PreviousLogDirs(log -> existed(log, image, metadata.image()), ids.missing(), ids.returning()));
        return new LocalLogDirs(config, metadata, ids, logs, new Replicas(identity.brokerId(), logs, settings));
    }

    /** Whether a partition existed at the start, possibly as one of a deleted topic, or under a former topic id. */
    private static boolean existed(TopicIdPartition log, ClusterImage atStart, ClusterImage now) {
        Stream<Uuid> formerIds =
                now.deleted().deletionsOf(log.topicId()).stream().map(Deletion::topicId);
        return Stream.concat(Stream.of(log.topicId()), formerIds)
                .anyMatch(id -> atStart.deleted().kept().containsKey(id)
                        || atStart.has(new TopicIdPartition(id, log.topicPartition())));
    }

    LogStore logs() {
        return logs;
    }

    Replicas replicas() {
        return replicas;
    }

    /**
     * Starts to keep track of failed directories.
     *
     * @param onBrokerFailure called with the reason if the broker cannot go on without them
     */
    void watch(Consumer<String> onBrokerFailure) {
        Path first = config.directories().getFirst();
        logs.onOffline(path -> {
            failed.add(path);
            load.directoryFailed();
            onFault.run();
            if (path.equals(first)) {
                onBrokerFailure.accept("the data directory " + path + ", which holds the metadata, has failed");
            } else if (logs.directories().stream().noneMatch(LogStore.Directory::online)) {
                onBrokerFailure.accept("all data directories have failed");
            }
        });
        logs.directories().stream()
                .filter(directory -> !directory.online())
                .forEach(directory -> failed.add(directory.path()));
    }

    /** Handles missing and returned directories, between the registration of this broker and its first request. */
    void reconcile(NodeIdentity identity, boolean isMember) throws IOException {
        if (!isMember && RejoinedFile.exists(config.metadataDirectory())) {
            repeatLostUndeletions();
        }
        for (var announcement : replicas.unknownLogs()
                .announcements(metadata.image(), metadata.clock().millis())) {
            StartupWait.applyUntilConfirmed(metadata, announcement);
        }
        replicas.unknownLogs().setAside(metadata.image());
        setAsideStrays();
        recordDirectories(identity, isMember);
    }

    /** Recovered metadata can list a topic as deleted that was restored later. Its logs show that, and must not expire. */
    private void repeatLostUndeletions() throws IOException {
        for (TopicIdPartition log : logs.stored()) {
            ClusterImage image = metadata.image();
            if (image.deleted()
                    .topic(log.topicId())
                    .filter(kept -> kept.name().equals(log.topic()))
                    .isPresent()) {
                String name = image.topic(log.topic()).isEmpty() ? log.topic() : "undeleted-" + log.topicId();
                LOG.warn(
                        "The recovered metadata lists topic {} as deleted, but it was in use. Restoring it as {}",
                        log.topic(),
                        name);
                StartupWait.apply(metadata, new RestoreTopic(log.topicId(), name, Uuid.randomUuid()));
            }
        }
    }

    /**
     * Keeps logs that the metadata assigns to other brokers or has deleted, if this broker had been removed from the cluster or one of its
     * directories was missing. The cluster may have lost later decisions meanwhile, so these logs may be the last of their partitions.
     */
    private void setAsideStrays() throws IOException {
        if (!RejoinedFile.exists(config.metadataDirectory()) && ids.returning().isEmpty()) {
            return;
        }
        putAside(replicas.strays(metadata.image()));
        if (failed.isEmpty()) {
            RejoinedFile.delete(config.metadataDirectory());
        }
    }

    private void putAside(Set<TopicIdPartition> unused) throws IOException {
        try {
            CompletableFuture.allOf(unused.stream().map(logs::putAside).toArray(CompletableFuture[]::new))
                    .get(SET_ASIDE_MINUTES_MAX, TimeUnit.MINUTES);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("Cannot move unused logs to 'returned'", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("Interrupted during startup", e);
        }
        if (!unused.isEmpty()) {
            LOG.warn(
                    "This broker or one of its data directories has returned with logs that the cluster does not assign to it: {}."
                            + " They have been moved to the directory 'returned' of their data directories."
                            + " Delete them there when they are no longer needed",
                    unused);
        }
    }

    /**
     * Records the present directories for the next start. A missing one stays on the list until the cluster knows which
     * replicas were in it. That cannot be determined while another directory has failed. A single broker has no other
     * one to report to.
     */
    private void recordDirectories(NodeIdentity identity, boolean isMember) throws IOException {
        boolean reported = !ids.hasRemoved()
                || !isMember
                || (failed.isEmpty() && MissingLogDirs.report(metadata, replicas.brokerId(), logs.stored()));
        ids.save(identity, failed, reported);
    }

    /** Deletes the logs of topics that do not exist any more. Reads all directories, so it runs in the background. */
    void deleteStrays() {
        var _ = replicas.deleteStrays(metadata.image()).whenComplete((done, failure) -> {
            if (failure != null) {
                LOG.warn("Cannot delete the logs of deleted topics. The next start will try again", failure);
            }
        });
    }

    @Override
    public List<Path> directories() {
        return config.directories();
    }

    @Override
    public Uuid id(Path directory) {
        return Objects.requireNonNull(ids.ids().get(directory));
    }

    @Override
    public Set<Path> failed() {
        return Set.copyOf(failed);
    }

    @Override
    public boolean isAnyFull() {
        return logs.hasFullDirectory();
    }

    @Override
    public void onFault(Runnable listener) {
        onFault = listener;
        replicas.onFullDirectory(listener);
    }

    @Override
    public boolean isOffline(String topic, int partition) {
        return replicas.isOffline(topic, partition);
    }

    @Override
    public LoadReport load(ClusterImage image) {
        return load.measure(image);
    }

    @Override
    public Set<TopicIdPartition> stored() {
        return logs.stored();
    }

    ToLongFunction<Partition> replicaSizes() {
        return load.sizes();
    }
}
