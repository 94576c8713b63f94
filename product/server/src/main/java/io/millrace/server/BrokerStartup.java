package io.millrace.server;

import io.millrace.admin.AdoptOperation;
import io.millrace.admin.RestoredTopicHold;
import io.millrace.admin.key.LocalKeys;
import io.millrace.admin.key.RotationDriver;
import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.LocalRequests;
import io.millrace.broker.api.RequestDispatcher;
import io.millrace.broker.api.cluster.ApiVersionsHandler;
import io.millrace.broker.api.transactions.ProducerIds;
import io.millrace.broker.cluster.ClusterNode;
import io.millrace.broker.cluster.NodeSettings;
import io.millrace.broker.cluster.join.PeerConnectionRouter;
import io.millrace.broker.cluster.join.StartupWait;
import io.millrace.broker.cluster.upgrade.ClusterMigration;
import io.millrace.broker.memory.BrokerMemory;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationDispatcher;
import io.millrace.broker.slow.WorkSources;
import io.millrace.broker.topics.DeletedTopicRetention;
import io.millrace.broker.topics.DeletedTopicSweeper;
import io.millrace.broker.verification.HangingTransactionAborter;
import io.millrace.broker.verification.LocalMarkerWriter;
import io.millrace.broker.verification.TransactionVerifier;
import io.millrace.console.gateway.ExternalRegistryGuard;
import io.millrace.find.FindOperation;
import io.millrace.find.scan.ScanSources;
import io.millrace.formats.registry.HttpRegistryTransport;
import io.millrace.formats.registry.RegistryTransport;
import io.millrace.http.HttpBudgets;
import io.millrace.insight.activity.ClusterActivity;
import io.millrace.insight.tiering.TieringSources;
import io.millrace.metadata.BrokerRegistration.Endpoint;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.command.SuperGroupsInFiles;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.KafkaAuthorizer;
import io.millrace.metadata.config.KeysWithoutEffect;
import io.millrace.metadata.config.keys.BrokerClusterKeys;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.BrokerTransactionKeys;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.monitoring.metrics.BrokerMetrics;
import io.millrace.monitoring.metrics.StartupMetrics;
import io.millrace.monitoring.metrics.export.MetricsServer;
import io.millrace.monitoring.telemetry.PushedMetrics;
import io.millrace.network.BrokerClients;
import io.millrace.network.NetworkConfig;
import io.millrace.network.NetworkServer;
import io.millrace.network.peer.BrokerConnections;
import io.millrace.protocol.BrokerRequests;
import io.millrace.protocol.state.StateKind;
import io.millrace.queues.retention.UnfinishedJobs;
import io.millrace.quorum.local.LogDirIds;
import io.millrace.quorum.local.LogDirOwners;
import io.millrace.quorum.ratis.UpgradableMetadataLog;
import io.millrace.registry.route.LazyRegistry;
import io.millrace.registry.route.RegistryRouter;
import io.millrace.registry.validation.RegistryValidator;
import io.millrace.replication.Replication;
import io.millrace.replication.follower.ReplicationEnvironment;
import io.millrace.restore.CutStepOperation;
import io.millrace.restore.FindReadEndsOperation;
import io.millrace.restore.PointSources;
import io.millrace.restore.TakeCutOperation;
import io.millrace.security.BrokerKey;
import io.millrace.security.acl.Authorizer;
import io.millrace.security.acl.ClientAccess;
import io.millrace.server.StartupStages.Brokers;
import io.millrace.server.StartupStages.Extensions;
import io.millrace.server.StartupStages.Metadata;
import io.millrace.server.StartupStages.Network;
import io.millrace.server.StartupStages.Storage;
import io.millrace.server.clock.ClockWatch;
import io.millrace.server.settings.AclSettings;
import io.millrace.server.settings.AuthorizerUpdates;
import io.millrace.server.settings.BrokerKeyUpdates;
import io.millrace.server.settings.ClientFileUpdates;
import io.millrace.server.settings.ConnectionQuotaUpdates;
import io.millrace.server.settings.ConsoleRegistrySettings;
import io.millrace.server.settings.DataPermissions;
import io.millrace.server.settings.DynamicBrokerConfig;
import io.millrace.server.settings.FileDescriptors;
import io.millrace.server.settings.HandlerSettings;
import io.millrace.server.settings.NetworkSettings;
import io.millrace.server.settings.ReplicationSettings;
import io.millrace.server.settings.ReplicationUpdates;
import io.millrace.server.settings.StorageSettings;
import io.millrace.server.settings.TopicDefaultsFile;
import io.millrace.server.settings.TopicSettingsResolver;
import io.millrace.server.warmup.WarmUp;
import io.millrace.standby.Standby;
import io.millrace.standby.records.CompactionChanges;
import io.millrace.storage.LogStore;
import io.millrace.storage.LogStore.RetentionHold;
import io.millrace.system.BlockingPool;
import io.millrace.teams.LocalTeamUse;
import io.millrace.teams.TeamCounter;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a broker from the disk upwards. Each stage is a record, which the later ones use. Everything that is opened is
 * added to {@link OpenedResources}, so that it is closed if a later stage fails. Owned by one thread.
 */
final class BrokerStartup {
    /** Such a task may have a record batch in the heap. */
    private static final int BLOCKING_TASKS_MAX = 32;

    private static final Logger LOG = LoggerFactory.getLogger(BrokerStartup.class);

    private final BrokerConfig config;
    private final ConfigValues values;
    private final OpenedResources opened;
    private final ExecutorService blocking;
    private final Optional<MetricsServer> metricsServer;
    private final PushedMetrics pushedMetrics = new PushedMetrics();
    private final WarmUp warmUp = new WarmUp(WarmUp.Settings.ofProcess());
    private Optional<RemoteStorageSetup> remote = Optional.empty();

    /**
     * A broker that serves clients.
     *
     * @param failure completes, with the reason, when the broker cannot go on
     * @param clientProperties a file that this start has written for clients
     */
    record Started(
            ClusterNode node,
            OperationDispatcher operations,
            Map<String, InetSocketAddress> addresses,
            CompletableFuture<String> failure,
            Optional<InetSocketAddress> metricsAddress,
            Optional<Path> clientProperties,
            RegistrySetup registry,
            HttpSetup.Ports http) {}

    private BrokerStartup(BrokerConfig config, OpenedResources opened) throws IOException {
        this.config = config;
        this.values = config.values();
        this.opened = opened;
        this.blocking = new BlockingPool("request", BLOCKING_TASKS_MAX);
        opened.add(blocking::shutdown);
        this.metricsServer = config.metrics().isEmpty()
                ? Optional.empty()
                : Optional.of(
                        opened.add(new MetricsServer(config.metrics().get().address())));
    }

    /** @throws IOException if the data cannot be read or is in use, or an address cannot be bound */
    static Started start(BrokerConfig config, OpenedResources opened) throws IOException {
        return new BrokerStartup(config, opened).start();
    }

    private Started start() throws IOException {
        checkDirectories();
        Network network = openNetwork();
        Metadata metadata = openMetadata(network);
        opened.add(ClockWatch.start(metadata.node().metadata(), metadata.config(), config.metadataDirectory()));
        remote = RemoteStorageSetup.open(config, metadata, opened);
        Storage storage = openStorage(metadata);
        var jobs = new UnfinishedJobs(metadata.log()::image, topic -> expiredBeforeMs(metadata, topic), blocking);
        RetentionHold remoteHold = holdRetention(metadata, storage, jobs);
        CompletableFuture<String> failure = watch(metadata, storage);
        remote.ifPresent(setup -> setup.openReads(config, metadata, storage.logDirs(), opened));
        KeysWithoutEffect.warning(config.properties().withoutEffect()).ifPresent(LOG::warn);
        foundClusterIfNew(metadata);
        RemoteStorageSetup.agreeOnStore(config, metadata, failure);
        Brokers brokers = openBrokers(network, metadata, storage);
        remote.ifPresent(setup -> setup.serveReplicas(brokers.replication(), opened));
        CoordinatorSetup coordinators = openCoordinators(metadata, storage);
        ShareGroups shares =
                coordinators.shares(brokers.requests(), network.server().authorizer(), blocking);
        BrokerServices services = openServices(metadata, storage, brokers, coordinators, shares);
        LazyRegistry schemas = coordinators.registry(network.server().clientQuotas());
        RegistrySetup registry = new RegistrySetup(config, metadata, network, brokers.connections(), schemas);
        opened.add(network.server()); // once more: clients must be disconnected before the services are closed
        Optional<Path> clientProperties = register(network, metadata, storage);
        follow(network, metadata, storage, coordinators, services);
        Optional<TieringSources> tiering =
                remote.map(setup -> setup.startUploads(metadata, brokers.replication(), remoteHold, opened));
        metadata.log().subscribe(shares.elections(metadata.brokerId()));
        registry.follow(metadata.brokerId());
        MonitoringSetup monitoring = new MonitoringSetup(
                config,
                services.components(),
                new MonitoringSetup.Usage(metadata.memory(), storage.logDirs(), tiering),
                network,
                brokers.requests(),
                failure,
                opened);
        ClusterActivity activity = monitoring.activity();
        Standby standby = newStandby(metadata, storage, shares);
        Extensions extensions = extend(network, brokers, services, shares, activity, registry.router(), standby);
        OperationDispatcher operations = OperationTable.dispatcher(
                config, metadata, brokers, services, extensions, teamUse(metadata, storage, schemas), jobs);
        opened.add(metadata.teams()).start(operations.asBroker());
        RequestDispatcher dispatcher = serve(network, metadata, storage, brokers, services, extensions, operations);
        jobs.askWith(broker -> brokers.connections().operations(broker, null));
        sweepDeletedTopics(metadata, storage, activity);
        opened.add(standby).start(brokers.local(), brokers.requests(), operations.asBroker());
        HangingTransactionAborter aborter = startBackgroundTasks(metadata, storage, brokers, services);
        HttpBudgets budgets = HttpSetup.budgets(network, storage);
        Optional<InetSocketAddress> metricsAddress = monitoring.startMetrics(
                metricsServer,
                metadata.node(),
                new BrokerMetrics.Counts(
                        aborter::abortedCount, services.replication().repairs().events(), standby::localStatus),
                shares,
                pushedMetrics,
                registry.metrics(),
                budgets);
        HttpSetup http = new HttpSetup(config, opened.add(registry), budgets, monitoring.dependencies(), opened);
        http.startRegistry();
        return new Started(
                metadata.node(),
                operations,
                network.listeners().addresses(),
                failure,
                metricsAddress,
                clientProperties,
                registry,
                http.start(network, metadata, storage, brokers, dispatcher, operations, activity));
    }

    private static LocalTeamUse teamUse(Metadata metadata, Storage storage, LazyRegistry schemas) {
        LocalLogDirs logDirs = storage.logDirs();
        return new LocalTeamUse(
                logDirs.replicas(), logDirs::replicaSizes, metadata.teams(), metadata.memory(), schemas::sizes);
    }

    private void checkDirectories() throws IOException {
        UpgradableMetadataLog.repairIdentityFiles(config.metadataDirectory());
        LogDirIds.requireNoLogsWithoutMetadata(config.metadataDirectory(), config.directories());
        LogDirOwners.check(config.metadataDirectory(), config.directories());
        DataPermissions.restrict(config.directories(), config.auditLog());
    }

    private static Standby newStandby(Metadata metadata, Storage storage, ShareGroups shares) {
        return new Standby(
                metadata.brokerId(),
                metadata.log(),
                metadata.config(),
                storage.logDirs().replicas(),
                shares.states());
    }

    private Network openNetwork() throws IOException {
        BrokerListeners listeners = opened.add(new BrokerListeners(config));
        PeerConnectionRouter router = new PeerConnectionRouter(
                listeners.brokerSockets(false), listeners.brokerSockets(true), listeners.brokerKey());
        NetworkConfig settings = NetworkSettings.network(values, !config.hasTlsBetweenBrokers());
        return new Network(listeners, router, opened.add(new NetworkServer(settings, router, blocking)));
    }

    private Metadata openMetadata(Network network) throws IOException {
        ClusterNode node = openNode(network);
        MetadataLog log = opened.add(node.metadata());
        opened.add(node);
        network.listeners().readUsersFrom(log);
        int brokerId = node.identity().brokerId();
        var memory = new BrokerMemory(
                Runtime.getRuntime().maxMemory(),
                log,
                config.listeners().stream().anyMatch(ListenerConfig::isTls));
        return new Metadata(
                node,
                memory,
                new TeamCounter(brokerId, memory),
                new EffectiveConfig(
                        brokerId, config.properties().with(BrokerConfigs.NODE_ID, Integer.toString(brokerId))));
    }

    private ClusterNode openNode(Network network) throws IOException {
        NodeSettings settings = config.node();
        if (!settings.isMember()) {
            return ClusterNode.openStandalone(settings, network.router());
        }
        requireUsableByBrokers();
        network.listeners().open(network.server());
        opened.add(warmUp).start(network.listeners().tlsExercise());
        StartupMetrics starting = new StartupMetrics(values.string(BrokerClusterKeys.NAME));
        if (metricsServer.isPresent()) {
            // The broker is live, because a restart would not end its wait. It knows nothing about its records yet.
            metricsServer
                    .get()
                    .serve(new MetricsServer.Pages(
                            starting::collect, List::of, starting::notReady, starting::notReady));
        }
        ClusterNode node = ClusterNode.openMember(
                settings,
                network.router(),
                network.listeners().advertised().getFirst().address(),
                network.listeners().startCheck());
        starting.followController(node::controllerId);
        return node;
    }

    /**
     * Repeats a check of the configuration, which does not know whether this broker has joined a cluster in an earlier
     * run.
     */
    private void requireUsableByBrokers() throws IOException {
        try {
            ListenerConfigParser.requireUsableByBrokers(config.listeners().getFirst());
        } catch (InvalidConfigurationException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private Storage openStorage(Metadata metadata) throws IOException {
        TopicDefaultsFile.check(
                config.metadataDirectory(), metadata.config(), metadata.log().image());
        FileDescriptors descriptors =
                FileDescriptors.ofProcess(config.directories().size());
        TopicSettingsResolver settings = new TopicSettingsResolver(metadata.brokerId(), metadata.config());
        LocalLogDirs logDirs = LocalLogDirs.open(
                config,
                metadata.node().identity(),
                metadata.log(),
                settings,
                descriptors.logFiles(),
                metadata.memory());
        opened.add(logDirs.logs());
        return new Storage(
                logDirs,
                settings,
                Math.min(descriptors.connections(), metadata.memory().connectionsMax()),
                descriptors.connections());
    }

    private Brokers openBrokers(Network network, Metadata metadata, Storage storage) {
        var addresses =
                new BrokerAddresses(metadata.brokerId(), metadata.log()::image, network.listeners()::firstAddress);
        BrokerConnections connections = opened.add(new BrokerConnections(
                metadata.brokerId(),
                addresses,
                id -> {
                    var broker = metadata.log().image().brokers().get(id);
                    return broker != null && broker.fenced();
                },
                network.listeners().encryption(addresses),
                network.listeners().brokerKey(),
                ReplicationSettings.responseMsMax(values),
                Math.ceilDiv(NetworkSettings.eventLoops(values), 2)));
        ScheduledThreadPoolExecutor timer = openTimer("replication-timer");
        Replication replication = opened.add(new Replication(
                storage.logDirs().replicas(),
                new ReplicationEnvironment(connections, timer, System::nanoTime, metadata.log()),
                ReplicationSettings.replication(values)));
        LocalRequests local = new LocalRequests(
                blocking,
                openTimer("local-requests"),
                config.listeners().getFirst().name(),
                null);
        boolean canConnectToItself = !config.listeners().getFirst().isSasl() || config.hasTlsBetweenBrokers();
        return new Brokers(replication, connections, local, canConnectToItself ? connections : local);
    }

    private ScheduledThreadPoolExecutor openTimer(String thread) {
        var timer = new ScheduledThreadPoolExecutor(
                1, Thread.ofPlatform().name(thread).daemon().factory());
        timer.setRemoveOnCancelPolicy(true);
        opened.add(timer::shutdownNow);
        return timer;
    }

    private static CompletableFuture<String> watch(Metadata metadata, Storage storage) {
        CompletableFuture<String> failure = new CompletableFuture<>();
        storage.logDirs().watch(failure::complete);
        var _ = metadata.node().mustStop().thenAccept(failure::complete);
        var _ = metadata.log()
                .failure()
                .thenAccept(cause -> failure.complete("the cluster metadata cannot be written: " + cause));
        return failure;
    }

    private static void foundClusterIfNew(Metadata metadata) throws IOException {
        if (metadata.log().image().clusterId().equals(Uuid.ZERO_UUID)) {
            StartupWait.apply(
                    metadata.log(), new CreateCluster(metadata.node().identity().clusterId(), FeatureLevel.LATEST));
        }
    }

    private CoordinatorSetup openCoordinators(Metadata metadata, Storage storage) {
        return new CoordinatorSetup(
                values,
                metadata.config().brokerValues(metadata.log().image()),
                metadata,
                storage.logDirs().replicas(),
                storage.topicSettings(),
                opened);
    }

    private BrokerServices openServices(
            Metadata metadata, Storage storage, Brokers brokers, CoordinatorSetup coordinators, ShareGroups shares) {
        ProducerIds producerIds = new ProducerIds(metadata.brokerId(), metadata.log());
        BrokerRequests transactionRequests = brokers.local().onCallingThread(metadata.brokerId(), brokers.requests());
        BrokerServices services = new BrokerServices(
                new AdminApis.Components(
                        metadata.brokerId(),
                        metadata.log(),
                        metadata.config(),
                        storage.logDirs().logs(),
                        storage.logDirs().replicas(),
                        coordinators.groups(shares.states())),
                brokers.replication(),
                coordinators.transactions(producerIds, transactionRequests),
                producerIds,
                new TransactionVerifier(transactionRequests, metadata.log()::image),
                transactionRequests);
        opened.add(services.components().groups());
        opened.add(services.transactions());
        return services;
    }

    /** Registers the broker. Returns the file with client properties, if one has been written for the first user. */
    private Optional<Path> register(Network network, Metadata metadata, Storage storage) throws IOException {
        if (config.listeners().stream().anyMatch(listener -> listener.port() == 0)) {
            network.listeners().open(network.server());
        }
        List<Endpoint> endpoints = network.listeners().advertised();
        boolean isRestart = metadata.log().image().brokers().containsKey(metadata.brokerId());
        ClusterMigration.deactivateSuperGroups(
                metadata.log(), metadata.brokerId(), AclSettings.of(values).superUsers());
        metadata.node().register(endpoints, storage.logDirs());
        storage.logDirs().reconcile(metadata.node().identity(), metadata.node().isMember());
        AdminUserBootstrap.Commands commands = command -> StartupWait.applyUntilConfirmed(metadata.log(), command);
        var superGroups = SuperGroupsInFiles.announce(
                metadata.log().image(),
                metadata.brokerId(),
                AclSettings.of(values).superUsers());
        if (superGroups.isPresent()) {
            commands.apply(superGroups.get());
        }
        var announcement = metadata.config().announceMinInSync(metadata.log().image());
        if (announcement.isPresent()) {
            StartupWait.applyUntilConfirmed(metadata.node().metadata(), announcement.get());
        }
        var compaction =
                CompactionChanges.atStart(metadata.config(), metadata.log().image(), System.currentTimeMillis());
        if (compaction.isPresent()) {
            commands.apply(compaction.get());
        }
        if (FirstSuperUser.isAnonymous(config.listeners())
                && AclSettings.of(values).superUsers().isEmpty()) {
            FirstSuperUser.createAnonymous(metadata.log().image(), config.listeners(), commands);
        }
        Optional<Endpoint> login = AdminUserBootstrap.listener(
                        endpoints, isRestart && config.adminPassword().isPresent())
                .filter(endpoint ->
                        SaslSetup.passwordMechanism(config, endpoint.listener()).isPresent());
        if (login.isEmpty()) {
            return Optional.empty();
        }
        var admin = new AdminUserBootstrap(
                metadata.log()::image, commands, config.directories().getFirst());
        Optional<Path> written = admin.createIfMissing(
                config.adminPassword(),
                !metadata.node().isMember(),
                isRestart,
                (user, password) -> network.listeners().clientProperties(login.get(), user, password));
        metadata.log().subscribe(new ClientFileUpdates(admin.file(), login.get(), blocking));
        if (config.adminPasswordFile().isPresent()) {
            opened.add(AdminPasswordWatch.start(config.adminPasswordFile().get(), metadata.log()));
        }
        return written;
    }

    /**
     * Follows the cluster metadata from now on: first the configuration, which says where new logs are created, then
     * topics.
     */
    private void follow(
            Network network, Metadata metadata, Storage storage, CoordinatorSetup coordinators, BrokerServices services)
            throws IOException {
        LogStore logs = storage.logDirs().logs();
        List<String> listeners =
                config.listeners().stream().map(ListenerConfig::name).toList();
        metadata.log()
                .subscribe(new AuthorizerUpdates(
                        network.server().authorizer(),
                        AclSettings.of(values),
                        metadata.brokerId(),
                        !config.hasTlsBetweenBrokers(),
                        blocking));
        BrokerKey brokerKey = network.listeners().brokerKey();
        if (brokerKey != null) {
            metadata.log()
                    .subscribe(new BrokerKeyUpdates(brokerKey, AclSettings.of(values), metadata.brokerId(), blocking));
        }
        requireExpectedAuthorization(network.server().authorizer());
        AccessNotice.of(config.listeners(), network.server().authorizer()).forEach(LOG::warn);
        metadata.log()
                .subscribe(new DynamicBrokerConfig(
                        metadata.config(),
                        List.of(
                                new ReplicationUpdates(services.replication(), logs.moves()),
                                changed -> {
                                    logs.reconfigure(StorageSettings.cleaner(changed));
                                    logs.checks().reconfigure(StorageSettings.check(changed));
                                    logs.expireProducersAfter(
                                            changed.longValue(BrokerConfigs.PRODUCER_ID_EXPIRATION_MS));
                                },
                                coordinators::update,
                                new ConnectionQuotaUpdates(
                                        listeners, network.server(), storage.connectionsMax(), blocking))));
        metadata.log().subscribe(network.server().clientQuotas());
        services.follow();
    }

    /** With an authorizer and without ACLs, Kafka denies everything. Millrace would allow everything. */
    private void requireExpectedAuthorization(Authorizer authorizer) throws IOException {
        if (KafkaAuthorizer.isNamedIn(config.properties())
                && !authorizer.isEnforced()
                && !AclSettings.of(values).allowIfNoAclFound()) {
            throw new IOException(
                    KafkaAuthorizer.KEY + " is set, but every client would have full access, because the cluster has"
                            + " neither ACLs nor super users. Set super.users=User:NAME, or remove the key");
        }
    }

    private Extensions extend(
            Network network,
            Brokers brokers,
            BrokerServices services,
            ShareGroups shares,
            ClusterActivity activity,
            RegistryRouter registry,
            Standby standby)
            throws IOException {
        services.replication().repairs().events().listen(activity.local().history()::addForTopic);
        RegistryTransport schemas = registry.transport(ClientAccess.UNRESTRICTED);
        PointSources sources = RemoteStorageSetup.pointSources(services, shares, schemas);
        AdminApis.Components broker = services.components();
        var cutSteps = new CutStepOperation(sources);
        List<Operation<?, ?>> copies = new ArrayList<>(standby.operations());
        copies.add(cutSteps);
        var cuts = new TakeCutOperation(broker.metadata(), broker.brokerId(), cutSteps, brokers.requests());
        copies.add(cuts);
        copies.add(new FindReadEndsOperation(cuts));
        remote.ifPresent(setup -> copies.addAll(setup.startRestorePoints(sources, shares, brokers.requests(), opened)));
        return new Extensions(
                shares,
                activity,
                registry,
                copies,
                FindOperation.withScans(new ScanSources(
                        broker.replicas(),
                        network.server().clientQuotas(),
                        schemasOfRecords(registry),
                        services.replication().waits()::writtenBytes)),
                standby.guard(network.listeners().changes(broker.metadata(), broker.brokerId(), blocking), blocking),
                network.listeners().administrators(),
                new LocalKeys(broker.metadata(), network.listeners().clusterKeys()));
    }

    /** A search decodes records with the registry that the console shows. */
    private Function<ClientAccess, RegistryTransport> schemasOfRecords(RegistryRouter own) {
        Optional<HttpRegistryTransport> external =
                ConsoleRegistrySettings.transport(values).map(opened::add);
        return user -> external.isPresent() ? new ExternalRegistryGuard(external.get(), user) : own.transport(user);
    }

    private RequestDispatcher serve(
            Network network,
            Metadata metadata,
            Storage storage,
            Brokers brokers,
            BrokerServices services,
            Extensions extensions,
            OperationDispatcher operations)
            throws IOException {
        ShareGroups shares = extensions.shares();
        RegistryTransport schemas = extensions.registry().transport(ClientAccess.UNRESTRICTED);
        HandlerSettings settings = HandlerSettings.of(values);
        List<ApiHandler<?>> handlers = new ArrayList<>(services.handlers(
                settings,
                metadata.memory().budget(StateKind.FETCH_SESSIONS),
                extensions.changes(),
                opened.add(new RegistryValidator(schemas)),
                metadata.teams()));
        handlers.addAll(AdminApis.acls(metadata.log(), network.server().authorizer()));
        handlers.addAll(DelegationTokenSetup.requests(values, metadata.log()).handlers());
        handlers.addAll(shares.handlers(services.components().groups()));
        handlers.addAll(
                AdminApis.telemetry(metadata.log(), values.intValue(BrokerConfigs.TELEMETRY_MAX_BYTES), pushedMetrics));
        handlers.addAll(AdminApis.quorum(metadata.log(), metadata.node()::quorum));
        handlers.add(new ApiVersionsHandler(metadata.brokerId(), List.copyOf(handlers), metadata.log()::image));
        RequestDispatcher dispatcher = AdminApis.dispatcher(handlers, metadata.config(), operations);
        AdoptOperation.adoptInternalTopics(
                operations.asBroker(), metadata.log().image(), storage.logDirs().replicas());
        brokers.local().serve(dispatcher);
        network.server().serve(dispatcher);
        network.listeners().open(network.server());
        if (metadata.node().isMember()) {
            warmUp.finish(metadata.log()::image, metadata.brokerId());
        }
        metadata.node()
                .serve(
                        storage.logDirs(),
                        new BrokerClients(network.server(), brokers.replication()::giveUpSilentLeaders),
                        work(network, brokers));
        followKeyRotations(extensions.keys(), operations);
        return dispatcher;
    }

    private static WorkSources work(Network network, Brokers brokers) {
        var waits = brokers.replication().waits();
        var traffic = network.server().traffic();
        return new WorkSources(
                waits::takeLongest, waits::writtenBytes, () -> traffic.receivedBytes() + traffic.sentBytes());
    }

    private void followKeyRotations(LocalKeys keys, OperationDispatcher operations) {
        if (keys.ring().isPresent()) {
            new RotationDriver(keys, operations.asBroker(), config.hasTlsBetweenBrokers())
                    .runOn(openTimer("key-rotation"));
        }
    }

    private void sweepDeletedTopics(Metadata metadata, Storage storage, ClusterActivity activity) {
        metadata.log()
                .subscribe(opened.add(new DeletedTopicSweeper(
                        metadata.brokerId(),
                        metadata.log(),
                        storage.logDirs().logs().kept(),
                        DeletedTopicRetention.of(metadata.config()),
                        activity.local().history()::addForTopic)));
    }

    private HangingTransactionAborter startBackgroundTasks(
            Metadata metadata, Storage storage, Brokers brokers, BrokerServices services) {
        LocalLogDirs logDirs = storage.logDirs();
        HangingTransactionAborter aborter = opened.add(new HangingTransactionAborter(
                logDirs.replicas(),
                metadata.log(),
                brokers.requests(),
                new LocalMarkerWriter(services.components().groups()),
                values.intValue(BrokerTransactionKeys.MAX_TIMEOUT_MS)));
        aborter.start();
        Thread.ofPlatform().daemon().name("delete-strays").start(logDirs::deleteStrays);
        return aborter;
    }

    /** Holds retention back in the local logs. Returns the hold for remote records, which count towards no limit of a team. */
    private static RetentionHold holdRetention(Metadata metadata, Storage storage, UnfinishedJobs jobs) {
        var restored = new RestoredTopicHold(metadata.log()::image, System::nanoTime);
        storage.logDirs().logs().holdRetention(restored.before(jobs.only(metadata.teams()::mayHold)));
        return restored.before(jobs);
    }

    private static long expiredBeforeMs(Metadata metadata, String topic) {
        return metadata.log().clock().expiryMs()
                - metadata.config()
                        .topicValues(metadata.log().image(), topic)
                        .longValue(TopicConfig.RETENTION_MS_CONFIG);
    }
}
