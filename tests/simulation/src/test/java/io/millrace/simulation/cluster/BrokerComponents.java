package io.millrace.simulation.cluster;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.ChangeSubmitter;
import io.millrace.broker.api.produce.StorageLimit;
import io.millrace.broker.api.transactions.ProducerIds;
import io.millrace.broker.groups.InternalTopicLog;
import io.millrace.broker.topics.TopicDefaults;
import io.millrace.broker.topics.TopicDefaults.CoordinatorTopic;
import io.millrace.broker.transactions.TransactionMarkerSender;
import io.millrace.broker.verification.TransactionVerifier;
import io.millrace.coordinator.ShardEnvironment;
import io.millrace.coordinator.ShardLog;
import io.millrace.coordinator.Timestamps;
import io.millrace.coordinator.group.GroupConfig;
import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.coordinator.group.consumer.ConsumerGroupConfig;
import io.millrace.coordinator.group.consumer.ConsumerGroupConfig.Bounded;
import io.millrace.coordinator.group.consumer.GroupContextSource;
import io.millrace.coordinator.group.consumer.MigrationPolicy;
import io.millrace.coordinator.group.shard.GroupCoordinatorService;
import io.millrace.coordinator.group.share.ShareGroupConfig;
import io.millrace.coordinator.group.streams.StreamsGroupConfig;
import io.millrace.coordinator.share.ShareStateResult;
import io.millrace.coordinator.transaction.TransactionConfig;
import io.millrace.coordinator.transaction.TransactionCoordinator;
import io.millrace.coordinator.transaction.TransactionCoordinatorService;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.StaticConfig;
import io.millrace.protocol.state.StateBudget;
import io.millrace.protocol.state.StateKind;
import io.millrace.replication.Replicas;
import io.millrace.replication.Replication;
import io.millrace.replication.TopicSettingsSource;
import io.millrace.replication.follower.ReplicationConfig;
import io.millrace.replication.follower.ReplicationConfig.FetchLimits;
import io.millrace.replication.follower.ReplicationEnvironment;
import io.millrace.replication.partition.TopicSettings;
import io.millrace.replication.transport.TransportLimits;
import io.millrace.replication.validation.SchemaValidator;
import io.millrace.server.AdminApis;
import io.millrace.server.BrokerServices;
import io.millrace.server.ShareGroups;
import io.millrace.server.settings.HandlerSettings;
import io.millrace.server.settings.TopicSettingsResolver;
import io.millrace.simulation.runtime.SimulatedEventLoop;
import io.millrace.simulation.runtime.SimulatedProcess;
import io.millrace.simulation.runtime.Timeline;
import io.millrace.storage.CheckConfig;
import io.millrace.storage.CleanerConfig;
import io.millrace.storage.LogStore;
import io.millrace.storage.LogStoreConfig;
import io.millrace.storage.OpenFileLimits;
import io.millrace.storage.PreviousLogDirs;
import io.millrace.storage.budget.SegmentBudget;
import io.millrace.storage.journal.JournalConfig;
import io.millrace.storage.producer.ProducerBudget;
import io.millrace.storage.store.DiskLogStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.internals.Topic;

/** The components of a broker, connected as at a real start, but with simulated threads, disk, clock and network. */
public final class BrokerComponents {
    /** Partitions of each coordinator's internal topic. */
    public static final int COORDINATOR_PARTITIONS = 2;

    private static final CoordinatorTopic TOPIC = new CoordinatorTopic(COORDINATOR_PARTITIONS, (short) 3, 1 << 20, 2);
    private static final ConsumerGroupConfig CONSUMER_GROUPS = new ConsumerGroupConfig(
            new Bounded(2_000, 2_000, 2_000),
            new Bounded(300, 300, 300),
            new Bounded(0, 0, 0),
            10,
            List.of("uniform", "range"),
            MigrationPolicy.BIDIRECTIONAL);
    public static final Path DIRECTORY = Path.of("/data");
    private static final CheckConfig FREQUENT_CHECKS = new CheckConfig(4_000, 1 << 20);
    private static final int CHUNK_BYTES = 4_096;

    private final SimulatedHost host;
    private final PlantedBug bug;
    private final SimulatedProcess process;
    private final MetadataLog metadata;
    private final EffectiveConfig effective;
    private final LogStore logs;
    private final Replicas replicas;
    private final Replication replication;
    private final InternalTopicLog offsetsLog;
    private final GroupCoordinator groups;
    private final InternalTopicLog transactionsLog;
    private final TransactionCoordinator transactions;
    private final InternalTopicLog sharesLog;
    private final Optional<ShareGroups> shares;
    private final BrokerServices services;
    private final Optional<TieredComponents> tiered;

    BrokerComponents(Cluster cluster, SimulatedHost host, SimulatedProcess process, MetadataLog metadata) {
        this.host = host;
        this.bug = cluster.bug();
        this.process = process;
        this.metadata = metadata;
        effective = new EffectiveConfig(host.id(), StaticConfig.parse(Map.of("auto.create.topics.enable", "false")));
        TopicSettingsSource resolved = new TopicSettingsResolver(host.id(), effective);
        TopicSettingsSource settings =
                (image, topic) -> withSmallSegments(resolved, cluster.segmentBytes(), image, topic);
        logs = openLogs(cluster, settings);
        logs.onOffline(path -> process.after(Timeline.MILLIS, host::onDiskFailure));
        logs.checks().reconfigure(FREQUENT_CHECKS);
        replicas = new Replicas(host.id(), logs, settings);
        SimulatedEventLoop timer = new SimulatedEventLoop(process);
        replication = new Replication(
                replicas,
                new ReplicationEnvironment(
                        new SimulatedLeaderEndpoints(cluster, host.id(), process),
                        timer,
                        process.clock()::nanoTime,
                        process.clock()::nowMs,
                        metadata),
                new ReplicationConfig(
                        2_000,
                        1,
                        new FetchLimits(300, 1, 8_192, 32_768),
                        100,
                        ReplicationConfig.Selector.RACK,
                        30_000,
                        Broker.SESSION_TIMEOUT_NANOS / Timeline.MILLIS));
        cluster.transportBucket().ifPresent(this::replicateThrough);
        tiered = cluster.bucket()
                .map(bucket -> TieredComponents.open(bucket.faults(), host, process, metadata, effective, replication));
        offsetsLog = new InternalTopicLog(Topic.GROUP_METADATA_TOPIC_NAME, replicas, CHUNK_BYTES);
        groups = cluster.coordinators().groups(createGroupCoordinator(cluster, timer));
        SimulatedBrokerRequests brokers = new SimulatedBrokerRequests(cluster, host.id(), process);
        ProducerIds producerIds = new ProducerIds(host.id(), metadata);
        transactionsLog = new InternalTopicLog(Topic.TRANSACTION_STATE_TOPIC_NAME, replicas, CHUNK_BYTES);
        ShardEnvironment environment = environment(cluster.coordinators().transactionsLog(transactionsLog), timer);
        transactions =
                cluster.coordinators().transactions(createTransactionCoordinator(environment, producerIds, brokers));
        sharesLog = new InternalTopicLog(Topic.SHARE_GROUP_STATE_TOPIC_NAME, replicas, CHUNK_BYTES);
        shares = cluster.hasShareGroups()
                ? Optional.of(ShareComponents.open(cluster, metadata, replicas, brokers, environment(sharesLog, timer)))
                : Optional.empty();
        services = new BrokerServices(
                new AdminApis.Components(host.id(), metadata, effective, logs, replicas, groups),
                replication,
                transactions,
                producerIds,
                new TransactionVerifier(brokers, metadata::image),
                brokers);
    }

    /** Some rounds go directly, and some requests exceed their time. */
    private void replicateThrough(SimulatedBucket bucket) {
        replication.useBucket(
                bucket.faults(),
                task -> process.after(
                        process.timeline().oneIn(200)
                                ? 2 * Timeline.SECONDS
                                : process.timeline().between(Timeline.MILLIS, 60 * Timeline.MILLIS),
                        task),
                new TransportLimits(200, 32_768, 3_000));
    }

    private LogStore openLogs(Cluster cluster, TopicSettingsSource settings) {
        ClusterImage image = metadata.image();
        try {
            return DiskLogStore.open(
                    storeConfig(settings, cluster.bucket().isPresent() ? 300 : 1_000),
                    host.disk(),
                    new SimulatedWorkers(process, cluster.randomFlushNanos()),
                    new PreviousLogDirs(image::has, Map.of(), Set.of()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private TopicSettings withSmallSegments(
            TopicSettingsSource resolved, int segmentBytes, ClusterImage image, String topic) {
        TopicSettings settings = resolved.settings(image, topic);
        return SmallSegments.of(
                settings, segmentBytes, bug.durability(settings.log().durability(), image, topic, host.id()));
    }

    private LogStoreConfig storeConfig(TopicSettingsSource settings, long retentionCheckIntervalMs) {
        return new LogStoreConfig(
                List.of(DIRECTORY),
                () -> Instant.ofEpochMilli(process.clock().nowMs()),
                log -> settings.log(metadata.image(), log),
                retentionCheckIntervalMs,
                3_000,
                1_000,
                TimeUnit.DAYS.toMillis(1),
                ProducerBudget.perLog(1_000),
                SegmentBudget.unlimited(),
                OpenFileLimits.keeping(32),
                new JournalConfig(2, 32 << 10, 256 << 10),
                0,
                host.id() % 2 == 0,
                new CleanerConfig(1, Double.MAX_VALUE, 1 << 16, 0.9, 0));
    }

    private GroupCoordinator createGroupCoordinator(Cluster cluster, SimulatedEventLoop timer) {
        GroupConfig defaults = GroupConfig.DEFAULTS;
        GroupConfig config = new GroupConfig(
                COORDINATOR_PARTITIONS,
                1_000,
                defaults.maxSessionTimeoutMs(),
                100,
                defaults.maxSize(),
                defaults.offsetMetadataMaxBytes(),
                defaults.offsetsRetentionMs(),
                defaults.retentionCheckIntervalMs(),
                defaults.maxBatchBytes(),
                defaults.maxPendingMembers(),
                defaults.maxWaitingRequests(),
                ShareGroupConfig.DEFAULTS,
                StreamsGroupConfig.DEFAULTS);
        GroupContextSource topics = new GroupContextSource(metadata::image, () -> CONSUMER_GROUPS);
        return GroupCoordinatorService.create(
                config,
                environment(offsetsLog, timer),
                cluster::nextMemberId,
                topics,
                _ -> CompletableFuture.completedFuture(ShareStateResult.DONE));
    }

    private TransactionCoordinator createTransactionCoordinator(
            ShardEnvironment environment, ProducerIds ids, SimulatedBrokerRequests brokers) {
        TransactionConfig config = new TransactionConfig(
                COORDINATOR_PARTITIONS, 60_000, TimeUnit.DAYS.toMillis(1), 60_000, () -> 1 << 20, 1_000);
        return new TransactionCoordinatorService(
                config,
                environment,
                ids::next,
                new TransactionMarkerSender(metadata::image, metadata::submit, brokers, environment.timer()));
    }

    private ShardEnvironment environment(ShardLog log, SimulatedEventLoop timer) {
        return new ShardEnvironment(
                log,
                () -> new Timestamps(
                        process.clock().nowMs(),
                        TimeUnit.NANOSECONDS.toMillis(process.clock().nanoTime())),
                (delayMs, task) -> {
                    var future = timer.schedule(task, delayMs, TimeUnit.MILLISECONDS);
                    return () -> future.cancel(false);
                },
                timer,
                process.blocking());
    }

    LogStore logs() {
        return logs;
    }

    Replicas replicas() {
        return replicas;
    }

    ShareGroups shares() {
        return shares.orElseThrow();
    }

    List<ApiHandler<?>> handlers() {
        List<ApiHandler<?>> handlers = new ArrayList<>(services.handlers(
                new HandlerSettings(new TopicDefaults(1, (short) 3, TOPIC, TOPIC, TOPIC), true, 2_000, 1 << 20, 100),
                StateBudget.unlimited(StateKind.FETCH_SESSIONS),
                ChangeSubmitter.to(services.components().metadata()),
                SchemaValidator.ABSENT,
                StorageLimit.NONE));
        shares.ifPresent(open -> handlers.addAll(open.handlers(groups)));
        return handlers;
    }

    /** Handles unknown and stray logs as a real start does, and starts to lead and follow partitions as the cluster image says. */
    void serve() {
        replicas.unknownLogs().setAside(metadata.image());
        services.follow();
        shares.ifPresent(open -> metadata.subscribe(open.elections(host.id())));
        var _ = replicas.deleteStrays(metadata.image());
        metadata.subscribe(bug.listener(replicas));
        tiered.ifPresent(components -> metadata.subscribe(components.uploads()));
    }

    void close() {
        tiered.ifPresent(TieredComponents::close);
        transactions.close();
        groups.close();
        shares.ifPresent(open -> open.coordinator().close());
        sharesLog.close();
        transactionsLog.close();
        offsetsLog.close();
        replication.close();
        logs.close();
    }
}
