package io.millrace.server;

import io.millrace.broker.cluster.join.StartupWait;
import io.millrace.broker.operation.Operation;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.formats.registry.RegistryExport;
import io.millrace.formats.registry.RegistryTransport;
import io.millrace.insight.tiering.TieringSources;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.BrokerRemoteKeys;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.protocol.BrokerRequests;
import io.millrace.remote.RemoteSettings;
import io.millrace.remote.cluster.ClusterStore;
import io.millrace.remote.cluster.CountingStore;
import io.millrace.remote.cluster.StoreAgreement;
import io.millrace.remote.cluster.StoreCheck;
import io.millrace.remote.history.BrokerPlace;
import io.millrace.remote.history.OwnerMarkers;
import io.millrace.remote.read.ReadEnvironment;
import io.millrace.remote.read.ReadThreads;
import io.millrace.remote.read.TieredReads;
import io.millrace.remote.restore.SavedSchemas;
import io.millrace.remote.store.StoreLocation;
import io.millrace.remote.upload.CopyQuota;
import io.millrace.remote.upload.RemoteUploads;
import io.millrace.remote.upload.UploadEnvironment;
import io.millrace.remote.upload.UploadLoop;
import io.millrace.remote.verify.CheckEnvironment;
import io.millrace.remote.verify.CheckSettings;
import io.millrace.remote.verify.ObjectChecks;
import io.millrace.replication.Replicas;
import io.millrace.replication.Replication;
import io.millrace.replication.UploadedReplica;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.transport.TransportLimits;
import io.millrace.restore.PointParticipant;
import io.millrace.restore.PointSources;
import io.millrace.restore.PointStepOperation;
import io.millrace.restore.RestoreOperation;
import io.millrace.restore.RestorePointScheduler;
import io.millrace.restore.history.HistorySettings;
import io.millrace.server.StartupStages.Metadata;
import io.millrace.server.settings.DynamicBrokerConfig;
import io.millrace.storage.LogStore;
import io.millrace.storage.LogStore.RetentionHold;
import io.millrace.storage.PartitionLog;
import io.millrace.system.BlockingPool;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.protocol.Errors;

/** Wires tiered storage into a broker that has {@code remote.storage.url}. Nothing here waits for the object store. */
final class RemoteStorageSetup {
    /** Remote reads may use one of so many parts of the heap. */
    private static final int READ_HEAP_PARTS = 32;

    /** The requests that replicas send to the store at the same time. */
    private static final int REPLICA_REQUESTS_MAX = 8;

    private final StoreLocation location;
    private final CountingStore requests;
    private final ClusterStore store;
    private final StoreCheck check;
    private final OwnerMarkers ownership;
    private final CopyQuota copyQuota = new CopyQuota(() -> settings().copyBytesPerSecond(), System::nanoTime);
    private final ObjectChecks objects;
    private volatile Optional<Replicas> hosted = Optional.empty();
    private volatile CheckSettings checkSettings;
    private volatile RemoteSettings settings;
    private volatile Optional<RestorePointScheduler> restorePoints = Optional.empty();

    private RemoteStorageSetup(StoreLocation location, BrokerPlace place, Metadata metadata, OpenedResources opened) {
        ConfigValues values = metadata.config().brokerValues(metadata.log().image());
        this.location = location;
        this.settings = RemoteSettings.of(values);
        this.checkSettings = CheckSettings.of(values, location);
        this.requests = new CountingStore(opened.add(location.open()));
        this.store = new ClusterStore(requests, location, metadata.brokerId(), metadata.log());
        this.check = opened.add(new StoreCheck(store));
        this.ownership = new OwnerMarkers(
                metadata.brokerId(),
                metadata.log(),
                store,
                place,
                image -> HistorySettings.of(metadata.config().brokerValues(image))
                        .discardedId());
        this.objects = opened.add(new ObjectChecks(new CheckEnvironment(
                metadata.brokerId(),
                metadata.log(),
                store,
                this::openLog,
                () -> checkSettings,
                copyQuota,
                key -> restorePoints.ifPresent(points -> points.replacePack(key)),
                System::nanoTime)));
    }

    /** Returns empty without {@code remote.storage.url}. */
    static Optional<RemoteStorageSetup> open(BrokerConfig config, Metadata metadata, OpenedResources opened)
            throws IOException {
        Optional<StoreLocation> location = StoreLocation.of(config.values());
        if (location.isEmpty()) {
            return Optional.empty();
        }
        var setup = new RemoteStorageSetup(location.get(), place(config), metadata, opened);
        setup.followSettings(metadata);
        return Optional.of(setup);
    }

    static BrokerPlace place(BrokerConfig config) throws IOException {
        return BrokerPlace.ofThisMachine(config.directories().getFirst().resolve(LogStore.LOCK_FILE));
    }

    /**
     * Announces the URL of this broker, or that it has none, and compares it with the cluster's from now on.
     *
     * @param failure completes if the broker must stop
     * @throws IOException if the broker cannot serve the tiered topics
     */
    static void agreeOnStore(BrokerConfig config, Metadata metadata, CompletableFuture<String> failure)
            throws IOException {
        CompletableFuture<String> conflict = new CompletableFuture<>();
        var agreement = new StoreAgreement(
                metadata.brokerId(), BrokerRemoteKeys.url(config.values()), metadata.log(), conflict::complete);
        StartupWait.await(agreement.settle(), "Waiting for the controller to compare remote.storage.url");
        if (conflict.isDone()) {
            throw new IOException("Broker " + metadata.brokerId() + " does not start: " + conflict.join());
        }
        var _ = conflict.thenAccept(failure::complete);
        metadata.log().subscribe(agreement);
    }

    private void followSettings(Metadata metadata) {
        metadata.log()
                .subscribe(new DynamicBrokerConfig(
                        metadata.config(),
                        List.of(
                                values -> settings = RemoteSettings.of(values),
                                values -> checkSettings = CheckSettings.of(values, location))));
    }

    private CompletableFuture<PartitionLog> openLog(TopicIdPartition id) {
        return hosted.map(replicas -> replicas.partition(id.topic(), id.partition()))
                .filter(partition -> partition.id().equals(id))
                .map(Partition::logAfterTruncation)
                .orElseGet(() -> CompletableFuture.failedFuture(Errors.REPLICA_NOT_AVAILABLE.exception()));
    }

    /** Lets clients read remote records, and lets logs evict only those that can be read. */
    void openReads(BrokerConfig config, Metadata metadata, LocalLogDirs logDirs, OpenedResources opened) {
        hosted = Optional.of(logDirs.replicas());
        logDirs.logs().guardEvictions(objects);
        copyQuota.giveWay(logDirs.logs()::readInBackground);
        Set<Path> failed = logDirs.failed();
        Path first = logDirs.directories().getFirst(); // the broker stops without this one
        var space = ReadEnvironment.Space.onDisk(
                logDirs.directories().stream()
                        .filter(path -> path.equals(first) || !failed.contains(path))
                        .toList(),
                Math.max(0, config.values().longValue(BrokerConfigs.LOG_DIR_RESERVE_BYTES)),
                Runtime.getRuntime().maxMemory() / READ_HEAP_PARTS);
        ReadThreads threads = opened.add(new ReadThreads());
        var environment = new ReadEnvironment(store, metadata.log()::image, this::settings, space, threads.threads());
        logDirs.replicas().readWith(opened.add(new TieredReads(environment)));
    }

    /** Lets replicas restart and repair their logs from the store, and replicate through it. They have threads of their own, because it may be away. */
    void serveReplicas(Replication replication, OpenedResources opened) {
        BlockingPool pool = new BlockingPool("remote-replica", REPLICA_REQUESTS_MAX);
        opened.add(pool::shutdown);
        replication.useObjectStore(store, pool);
        BlockingPool transfers = new BlockingPool("bucket-transport", BlockingPool.MANY_TASKS);
        opened.add(transfers::shutdown);
        replication.useBucket(
                store, transfers, TransportLimits.forHeap(Runtime.getRuntime().maxMemory()));
    }

    /** Returns the parts of a broker that restore points and the cuts for a standby read. */
    static PointSources pointSources(BrokerServices services, ShareGroups shares, RegistryTransport registry) {
        AdminApis.Components parts = services.components();
        return new PointSources(
                parts.metadata(),
                parts.effective(),
                parts.replicas(),
                parts.groups(),
                shares.states(),
                services.transactions(),
                (knownRevision, writer) -> RegistryExport.read(new RegistryClient(registry), knownRevision, writer::add)
                        .map(export -> new SavedSchemas(export.revision(), export.pages())));
    }

    /** Starts to take restore points. Returns the operations for restore points and restores. */
    List<Operation<?, ?>> startRestorePoints(
            PointSources sources, ShareGroups shares, BrokerRequests brokers, OpenedResources opened) {
        PointParticipant participant = opened.add(new PointParticipant(sources, store, copyQuota));
        RestorePointScheduler scheduler = opened.add(new RestorePointScheduler(
                sources, store, ownership, participant, brokers, () -> settings.restorePointIntervalMs()));
        scheduler.start();
        restorePoints = Optional.of(scheduler);
        return List.of(new PointStepOperation(participant), new RestoreOperation(sources.metadata(), shares.latest()));
    }

    /**
     * Starts uploads, retention, deletions and the first check of the store. The replicas must follow the metadata already.
     *
     * @return the parts for the reports
     */
    TieringSources startUploads(
            Metadata metadata, Replication replication, RetentionHold hold, OpenedResources opened) {
        ScheduledThreadPoolExecutor loop = new ScheduledThreadPoolExecutor(
                1,
                Thread.ofPlatform().name("remote-uploads").daemon().factory(),
                new ThreadPoolExecutor.DiscardPolicy());
        opened.add(loop::shutdownNow);
        BlockingPool copiers = new BlockingPool("remote-copier", BlockingPool.MANY_TASKS);
        opened.add(copiers::shutdown);
        var environment = new UploadEnvironment(
                metadata.brokerId(),
                metadata.log(),
                metadata.config(),
                store,
                this::settings,
                copyQuota,
                UploadLoop.on(loop),
                copiers,
                metadata.log().clock(),
                System::nanoTime,
                () -> ThreadLocalRandom.current().nextLong());
        RemoteUploads uploads = opened.add(new RemoteUploads(environment, UploadedReplica.of(replication.replicas())));
        uploads.holdRetention(hold);
        uploads.requireOwnership(ownership);
        uploads.releaseFoldersWith(folder ->
                restorePoints.filter(points -> points.hasReleased(folder)).isPresent());
        metadata.log().subscribe(uploads);
        var _ = check.run();
        opened.add(objects); // once more: checks must end before the logs are closed
        metadata.log().subscribe(objects);
        long tickMs = settings.taskIntervalMs();
        var _ = loop.scheduleWithFixedDelay(objects::tick, tickMs, tickMs, TimeUnit.MILLISECONDS);
        Runnable refresh = () -> ownership.refresh(copiers);
        var _ = loop.scheduleWithFixedDelay(refresh, 0, tickMs, TimeUnit.MILLISECONDS);
        metadata.log().subscribe((_, _, delta) -> {
            if (!delta.brokers().isEmpty()) {
                loop.execute(refresh);
            }
        });
        return new TieringSources(
                requests,
                check,
                objects,
                replication.transport().orElseThrow(),
                this::settings,
                uploads::status,
                () -> restorePoints.map(RestorePointScheduler::status));
    }

    /** Returns the current settings. Safe for any thread. */
    private RemoteSettings settings() {
        return settings;
    }
}
