package io.millrace.server;

import io.millrace.broker.api.transactions.ProducerIds;
import io.millrace.broker.groups.InternalTopicLog;
import io.millrace.broker.memory.BrokerMemory;
import io.millrace.broker.memory.FailoverReserve;
import io.millrace.broker.quota.ClientQuotas;
import io.millrace.broker.topics.AutoTopics;
import io.millrace.broker.transactions.TransactionMarkerSender;
import io.millrace.coordinator.CoordinatorThreads;
import io.millrace.coordinator.ShardEnvironment;
import io.millrace.coordinator.ShardLimits;
import io.millrace.coordinator.group.GroupConfig;
import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.coordinator.group.consumer.ConsumerGroupConfig;
import io.millrace.coordinator.group.consumer.GroupContextSource;
import io.millrace.coordinator.group.shard.GroupCoordinatorService;
import io.millrace.coordinator.share.ShareStateStore;
import io.millrace.coordinator.transaction.TransactionCoordinator;
import io.millrace.coordinator.transaction.TransactionCoordinatorService;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.ReadOnly;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.SchemasTopicRules;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.protocol.BrokerRequests;
import io.millrace.protocol.state.StateKind;
import io.millrace.queues.share.DeadLetterCounts;
import io.millrace.queues.share.ShareEnvironment;
import io.millrace.queues.share.ShareGroupSettings;
import io.millrace.queues.share.ShareStateClient;
import io.millrace.queues.state.ShareCoordinator;
import io.millrace.registry.rest.StandbyGuard;
import io.millrace.registry.route.LazyRegistry;
import io.millrace.registry.state.RegistryCoordinator;
import io.millrace.replication.Replicas;
import io.millrace.security.acl.Authorizer;
import io.millrace.server.StartupStages.Metadata;
import io.millrace.server.settings.CoordinatorSettings;
import io.millrace.server.settings.HandlerSettings;
import io.millrace.server.settings.MaxMessageBytes;
import io.millrace.server.settings.TopicSettingsResolver;
import io.millrace.system.BlockingPool;
import io.millrace.teams.TeamCounter;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.IntSupplier;
import org.apache.kafka.common.internals.Topic;

/** Creates the coordinators of groups, transactions and share groups. */
final class CoordinatorSetup {
    private static final int DEAD_LETTER_WRITES_MAX = 8;

    private static final int WORKERS = 4;

    private final ConfigValues values;
    private final int brokerId;
    private final BrokerMemory memory;
    private final EffectiveConfig effective;
    private final TeamCounter teams;
    private final MetadataLog metadata;
    private final Replicas replicas;
    private final TopicSettingsResolver topicSettings;
    private final OpenedResources opened;
    private final CoordinatorThreads threads;
    private volatile ConsumerGroupConfig consumerGroups;

    /** @param current the broker's configuration, including dynamic values; {@code values} has none */
    CoordinatorSetup(
            ConfigValues values,
            ConfigValues current,
            Metadata cluster,
            Replicas replicas,
            TopicSettingsResolver topicSettings,
            OpenedResources opened) {
        this.values = values;
        this.brokerId = replicas.brokerId();
        this.memory = cluster.memory();
        this.effective = cluster.config();
        this.teams = cluster.teams();
        this.metadata = memory.metadata();
        this.replicas = replicas;
        this.topicSettings = topicSettings;
        this.opened = opened;
        this.threads = opened.add(new CoordinatorThreads(WORKERS, metadata.clock()));
        this.consumerGroups = CoordinatorSettings.consumerGroups(current);
    }

    /** @param blocking runs work that may block */
    ShareGroups shares(BrokerRequests requests, Authorizer authorizer, Executor blocking) {
        InternalTopicLog log = opened.add(new InternalTopicLog(
                Topic.SHARE_GROUP_STATE_TOPIC_NAME,
                replicas,
                CoordinatorSettings.shareLoadBytes(values),
                CoordinatorSettings.shareWrites(values)));
        HandlerSettings settings = HandlerSettings.of(values);
        ShardEnvironment environment = environment(log, StateKind.SHARE_STATE);
        ShareCoordinator coordinator = opened.add(new ShareCoordinator(
                partitions(log.topic(), settings.topicDefaults().shareState().partitions()),
                environment,
                new ShardLimits(GroupConfig.DEFAULTS.maxWaitingRequests(), maxMessageBytes(log.topic())),
                metadata::image));
        AutoTopics topics = new AutoTopics(metadata, settings.topicDefaults(), effective);
        ShareStateClient states = new ShareStateClient(
                brokerId,
                metadata::image,
                coordinator,
                requests,
                environment.clock(),
                environment.timer(),
                topics::createShareStateTopic);
        return ShareGroups.create(
                values,
                coordinator,
                replicas,
                memory.budget(StateKind.SHARE_SESSIONS),
                new ShareEnvironment(
                        states,
                        requests,
                        replicas.reads(),
                        metadata::image,
                        ShareGroupSettings.Defaults.of(values),
                        environment.clock(),
                        environment.timer(),
                        blocking,
                        new BlockingPool("dead-letters", DEAD_LETTER_WRITES_MAX),
                        authorizer,
                        topics::createDeadLetterTopic,
                        topic -> topicSettings
                                .settings(metadata.image(), topic)
                                .log()
                                .maxMessageBytes(),
                        new DeadLetterCounts()));
    }

    /** @param shareStates the delivery state of share groups */
    GroupCoordinator groups(ShareStateStore shareStates) {
        InternalTopicLog log = opened.add(new InternalTopicLog(
                Topic.GROUP_METADATA_TOPIC_NAME,
                replicas,
                CoordinatorSettings.offsetsLoadBytes(values),
                CoordinatorSettings.offsetsWrites(values)));
        int partitions = partitions(
                log.topic(),
                HandlerSettings.of(values).topicDefaults().offsets().partitions());
        return GroupCoordinatorService.create(
                CoordinatorSettings.groups(values, partitions, maxMessageBytes(log.topic())),
                environment(log, StateKind.GROUPS),
                () -> UUID.randomUUID().toString(),
                new GroupContextSource(metadata::image, () -> consumerGroups),
                shareStates);
    }

    TransactionCoordinator transactions(ProducerIds producerIds, BrokerRequests requests) {
        InternalTopicLog log = opened.add(new InternalTopicLog(
                Topic.TRANSACTION_STATE_TOPIC_NAME, replicas, CoordinatorSettings.transactionsLoadBytes(values)));
        int partitions = partitions(
                log.topic(),
                HandlerSettings.of(values).topicDefaults().transactions().partitions());
        ShardEnvironment environment = environment(log, StateKind.TRANSACTIONS);
        return new TransactionCoordinatorService(
                CoordinatorSettings.transactions(values, partitions, maxMessageBytes(log.topic())),
                environment,
                producerIds::next,
                new TransactionMarkerSender(metadata::image, metadata::submit, requests, environment.timer()));
    }

    /** It needs no {@link FailoverReserve}: a broker leads the only partition, or holds nothing. */
    LazyRegistry registry(ClientQuotas quotas) {
        InternalTopicLog log = opened.add(
                new InternalTopicLog(InternalTopics.SCHEMAS, replicas, CoordinatorSettings.offsetsLoadBytes(values)));
        return opened.add(new LazyRegistry(
                () -> new RegistryCoordinator(
                        log.topic(),
                        threads.environment(log).limitedBy(memory.budget(StateKind.SCHEMAS)),
                        new ShardLimits(
                                GroupConfig.DEFAULTS.maxWaitingRequests(), () -> SchemasTopicRules.MESSAGE_BYTES_MAX),
                        metadata::image),
                quotas,
                new StandbyGuard(
                        () -> ReadOnly.schemas(metadata.image()), () -> ReadOnly.schemaChanges(metadata.image()))));
    }

    /** Applies the dynamic settings of consumer groups. */
    void update(ConfigValues changed) {
        consumerGroups = CoordinatorSettings.consumerGroups(changed);
    }

    private ShardEnvironment environment(InternalTopicLog log, StateKind kind) {
        metadata.subscribe(new FailoverReserve(brokerId, log.topic(), memory.budget(kind)));
        return threads.environment(log).limitedBy(memory.budget(kind), teams.shares(kind));
    }

    private IntSupplier maxMessageBytes(String topic) {
        MaxMessageBytes bytes = new MaxMessageBytes(topic, topicSettings, metadata.image());
        metadata.subscribe(bytes);
        return bytes;
    }

    /** The number of partitions that a topic has, or will have when it is created. */
    private int partitions(String topic, int configured) {
        return metadata.image()
                .topic(topic)
                .map(existing -> existing.partitions().size())
                .orElse(configured);
    }
}
