package io.millrace.network;

import io.millrace.admin.AlterUserGroupsOperation;
import io.millrace.admin.CancelMovesOperation;
import io.millrace.admin.DescribeMovesOperation;
import io.millrace.admin.DescribeUserGroupsOperation;
import io.millrace.admin.MoveOperation;
import io.millrace.broker.access.AccessGuard;
import io.millrace.broker.access.Administrators;
import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.ChangeSubmitter;
import io.millrace.broker.api.LatestOffsets;
import io.millrace.broker.api.OfflineReplicas;
import io.millrace.broker.api.RequestDispatcher;
import io.millrace.broker.api.acls.CreateAclsHandler;
import io.millrace.broker.api.acls.DeleteAclsHandler;
import io.millrace.broker.api.acls.DescribeAclsHandler;
import io.millrace.broker.api.cluster.ApiVersionsHandler;
import io.millrace.broker.api.cluster.DescribeClusterHandler;
import io.millrace.broker.api.cluster.DescribeQuorumHandler;
import io.millrace.broker.api.cluster.OperationHandler;
import io.millrace.broker.api.configs.DescribeConfigsHandler;
import io.millrace.broker.api.configs.IncrementalAlterConfigsHandler;
import io.millrace.broker.api.configs.ListConfigResourcesHandler;
import io.millrace.broker.api.fetch.FetchSessions;
import io.millrace.broker.api.groups.ConsumerGroupDescribeHandler;
import io.millrace.broker.api.groups.ConsumerGroupHeartbeatHandler;
import io.millrace.broker.api.groups.DeleteGroupsHandler;
import io.millrace.broker.api.groups.DescribeGroupsHandler;
import io.millrace.broker.api.groups.FindCoordinatorHandler;
import io.millrace.broker.api.groups.ListGroupsHandler;
import io.millrace.broker.api.groups.OffsetCommitHandler;
import io.millrace.broker.api.groups.OffsetFetchHandler;
import io.millrace.broker.api.produce.StorageLimit;
import io.millrace.broker.api.quotas.AlterClientQuotasHandler;
import io.millrace.broker.api.quotas.DescribeClientQuotasHandler;
import io.millrace.broker.api.records.RecordApis;
import io.millrace.broker.api.topics.CreatePartitionsHandler;
import io.millrace.broker.api.topics.CreateTopicsHandler;
import io.millrace.broker.api.topics.DeleteTopicsHandler;
import io.millrace.broker.api.topics.DescribeTopicPartitionsHandler;
import io.millrace.broker.api.topics.MetadataHandler;
import io.millrace.broker.api.transactions.ProducerIds;
import io.millrace.broker.api.transactions.TransactionApis;
import io.millrace.broker.api.transactions.WriteTxnMarkersHandler;
import io.millrace.broker.api.users.AlterUserScramCredentialsHandler;
import io.millrace.broker.api.users.DescribeUserScramCredentialsHandler;
import io.millrace.broker.changes.AuditedRequests;
import io.millrace.broker.groups.GroupCoordinatorElections;
import io.millrace.broker.groups.InternalTopicLog;
import io.millrace.broker.groups.ShardElections;
import io.millrace.broker.operation.Operation;
import io.millrace.broker.operation.OperationDispatcher;
import io.millrace.broker.topics.AutoTopics;
import io.millrace.broker.topics.DeletedTopicRetention;
import io.millrace.broker.topics.TopicDefaults;
import io.millrace.broker.topics.TopicDefaults.CoordinatorTopic;
import io.millrace.broker.transactions.TransactionMarkerSender;
import io.millrace.broker.verification.LocalMarkerWriter;
import io.millrace.broker.verification.TransactionVerifier;
import io.millrace.coordinator.CoordinatorThreads;
import io.millrace.coordinator.ShardEnvironment;
import io.millrace.coordinator.ShardLimits;
import io.millrace.coordinator.group.GroupConfig;
import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.coordinator.group.consumer.ConsumerGroupConfig;
import io.millrace.coordinator.group.consumer.GroupContextSource;
import io.millrace.coordinator.group.shard.GroupCoordinatorService;
import io.millrace.coordinator.group.share.ShareGroupConfig;
import io.millrace.coordinator.transaction.TransactionConfig;
import io.millrace.coordinator.transaction.TransactionCoordinator;
import io.millrace.coordinator.transaction.TransactionCoordinatorService;
import io.millrace.insight.activity.ClusterActivity;
import io.millrace.insight.lag.CoordinatedGroups;
import io.millrace.insight.lag.GroupPositionReader;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.config.ConfigChangePlanner;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.metadata.controller.QuorumState;
import io.millrace.protocol.BrokerRequests;
import io.millrace.protocol.state.StateBudget;
import io.millrace.protocol.state.StateKind;
import io.millrace.queues.handlers.AlterShareGroupOffsetsHandler;
import io.millrace.queues.handlers.DeleteShareGroupOffsetsHandler;
import io.millrace.queues.handlers.DescribeShareGroupOffsetsHandler;
import io.millrace.queues.handlers.ShareAcknowledgeHandler;
import io.millrace.queues.handlers.ShareFetchHandler;
import io.millrace.queues.handlers.ShareGroupDescribeHandler;
import io.millrace.queues.handlers.ShareGroupHeartbeatHandler;
import io.millrace.queues.handlers.ShareGroupOffsets;
import io.millrace.queues.redrive.CountDeadLettersOperation;
import io.millrace.queues.redrive.DeadLetterCounter;
import io.millrace.queues.redrive.ListDeadLettersOperation;
import io.millrace.queues.redrive.RedriveOperation;
import io.millrace.queues.requests.AwaitRecordsOperation;
import io.millrace.queues.requests.SettleRecordsOperation;
import io.millrace.queues.requests.ShareCountsOperation;
import io.millrace.queues.requests.ShareRequests;
import io.millrace.queues.share.DeadLetterCounts;
import io.millrace.queues.share.ShareEnvironment;
import io.millrace.queues.share.ShareGroupSettings;
import io.millrace.queues.share.SharePartitions;
import io.millrace.queues.share.ShareSessions;
import io.millrace.queues.share.ShareStateClient;
import io.millrace.queues.state.ShareCoordinator;
import io.millrace.replication.Replicas;
import io.millrace.replication.Replication;
import io.millrace.replication.validation.SchemaValidator;
import io.millrace.security.acl.Authorizer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.internals.Topic;

/** The coordinators, request handlers and operations of a {@link StandaloneBroker}. Each internal topic has one partition. */
final class StandaloneServices implements AutoCloseable {
    private static final CoordinatorTopic INTERNAL = new CoordinatorTopic(1, (short) 1, 100 << 20, 1);
    private static final TopicDefaults TOPICS = new TopicDefaults(1, (short) 1, INTERNAL, INTERNAL, INTERNAL);
    private static final int BYTES_MAX = 50 << 20;
    private static final int COUNT_MAX = 1_000;

    private final CoordinatorThreads threads = new CoordinatorThreads(2);
    private final List<InternalTopicLog> internalLogs = new ArrayList<>();
    private final Authorizer authorizer;
    private final MetadataLog metadata;
    private final EffectiveConfig config;
    private final ConfigValues values;
    private final Replication replication;
    private final Replicas replicas;
    private final BrokerRequests requests;
    private final AutoTopics autoTopics;
    private final ProducerIds producerIds;
    private final ShareCoordinator shareCoordinator;
    private final ShareStateClient shareStates;
    private final ShareRequests shares;
    private final LatestOffsets latestOffsets;
    private final GroupCoordinator groups;
    private final TransactionCoordinator transactions;

    /** The replicas must follow the metadata already. */
    StandaloneServices(
            MetadataLog metadata,
            EffectiveConfig config,
            Replication replication,
            BrokerRequests requests,
            Authorizer authorizer,
            Executor blocking) {
        this.authorizer = authorizer;
        this.metadata = metadata;
        this.config = config;
        this.replication = replication;
        this.requests = requests;
        values = config.brokerValues(metadata.image());
        replicas = replication.replicas();
        autoTopics = new AutoTopics(metadata, TOPICS, config);
        producerIds = new ProducerIds(StandaloneBroker.ID, metadata);
        latestOffsets = new LatestOffsets(metadata::image, requests);

        ShardEnvironment shards = environment(Topic.SHARE_GROUP_STATE_TOPIC_NAME);
        shareCoordinator =
                new ShareCoordinator(1, shards, new ShardLimits(COUNT_MAX, this::batchBytesMax), metadata::image);
        shareStates = new ShareStateClient(
                StandaloneBroker.ID,
                metadata::image,
                shareCoordinator,
                requests,
                shards.clock(),
                shards.timer(),
                autoTopics::createShareStateTopic);
        shares = shareRequests(shards, blocking);
        groups = GroupCoordinatorService.create(
                groupConfig(),
                environment(Topic.GROUP_METADATA_TOPIC_NAME),
                () -> UUID.randomUUID().toString(),
                new GroupContextSource(metadata::image, () -> ConsumerGroupConfig.DEFAULTS),
                shareStates);
        transactions = transactionCoordinator();
        metadata.subscribe(new GroupCoordinatorElections(StandaloneBroker.ID, groups));
        metadata.subscribe(new ShardElections(StandaloneBroker.ID, Topic.TRANSACTION_STATE_TOPIC_NAME, transactions));
        metadata.subscribe(
                new ShardElections(StandaloneBroker.ID, Topic.SHARE_GROUP_STATE_TOPIC_NAME, shareCoordinator));
    }

    private ShardEnvironment environment(String topic) {
        internalLogs.add(new InternalTopicLog(topic, replicas, 1 << 20));
        return threads.environment(internalLogs.getLast());
    }

    private int batchBytesMax() {
        return values.intValue("message.max.bytes");
    }

    private ShareRequests shareRequests(ShardEnvironment shards, Executor blocking) {
        var environment = new ShareEnvironment(
                shareStates,
                requests,
                replicas.reads(),
                metadata::image,
                ShareGroupSettings.Defaults.of(values),
                shards.clock(),
                shards.timer(),
                blocking,
                blocking,
                authorizer,
                autoTopics::createDeadLetterTopic,
                _ -> batchBytesMax(),
                new DeadLetterCounts());
        StateBudget budget = StateBudget.unlimited(StateKind.SHARE_SESSIONS);
        var partitions = new SharePartitions(environment, budget);
        return new ShareRequests(
                metadata::image, replicas, partitions, new ShareSessions(environment, partitions, COUNT_MAX, budget));
    }

    private GroupConfig groupConfig() {
        GroupConfig base = GroupConfig.DEFAULTS;
        return new GroupConfig(
                1,
                base.minSessionTimeoutMs(),
                base.maxSessionTimeoutMs(),
                0,
                base.maxSize(),
                values.intValue(BrokerConfigs.OFFSET_METADATA_MAX_BYTES),
                base.offsetsRetentionMs(),
                base.retentionCheckIntervalMs(),
                this::batchBytesMax,
                base.maxPendingMembers(),
                base.maxWaitingRequests(),
                new ShareGroupConfig(
                        ShareGroupSettings.limited(values, "session.timeout.ms"),
                        ShareGroupSettings.limited(values, "heartbeat.interval.ms"),
                        ShareGroupSettings.limited(values, "assignment.interval.ms"),
                        COUNT_MAX),
                base.streams());
    }

    private TransactionCoordinator transactionCoordinator() {
        TransactionConfig base = TransactionConfig.DEFAULTS;
        ShardEnvironment shards = environment(Topic.TRANSACTION_STATE_TOPIC_NAME);
        return new TransactionCoordinatorService(
                new TransactionConfig(
                        1,
                        base.maxTimeoutMs(),
                        base.idExpirationMs(),
                        base.expiryCheckIntervalMs(),
                        this::batchBytesMax,
                        COUNT_MAX),
                shards,
                producerIds::next,
                new TransactionMarkerSender(metadata::image, metadata::submit, requests, shards.timer()));
    }

    CoordinatedGroups coordinatedGroups() {
        return new CoordinatedGroups(groups, new GroupPositionReader(requests, StandaloneBroker.ID, metadata::image));
    }

    List<Operation<?, ?>> operations(ClusterActivity activity) {
        List<Operation<?, ?>> operations = new ArrayList<>(activity.reports());
        operations.addAll(List.of(
                new AlterUserGroupsOperation(ChangeSubmitter.to(metadata)),
                new DescribeUserGroupsOperation(metadata, new Administrators(Set.of(), List.of())),
                new AwaitRecordsOperation(shares),
                new SettleRecordsOperation(shares),
                new ShareCountsOperation(shareStates, shares, latestOffsets),
                new CountDeadLettersOperation(new DeadLetterCounter(shares)),
                new ListDeadLettersOperation(shares),
                new RedriveOperation(shareStates, shares, latestOffsets),
                new MoveOperation(metadata, false),
                new MoveOperation(metadata, true),
                new DescribeMovesOperation(metadata),
                new CancelMovesOperation(metadata)));
        return operations;
    }

    RequestDispatcher dispatcher(Authorizer authorizer, OperationDispatcher operations) {
        List<ApiHandler<?>> handlers = new ArrayList<>(adminHandlers(authorizer));
        handlers.addAll(groupHandlers());
        handlers.addAll(RecordApis.handlers(
                metadata,
                replication,
                new TransactionVerifier(requests, metadata::image),
                SchemaValidator.ABSENT,
                StorageLimit.NONE,
                BYTES_MAX,
                new FetchSessions(COUNT_MAX, StateBudget.unlimited(StateKind.FETCH_SESSIONS))));
        handlers.addAll(TransactionApis.handlers(metadata, producerIds, transactions, groups, requests));
        handlers.add(new WriteTxnMarkersHandler(replicas, new LocalMarkerWriter(groups)));
        handlers.add(new ApiVersionsHandler(StandaloneBroker.ID, List.copyOf(handlers), metadata::image));
        var guarded = AccessGuard.before(handlers, metadata::image, config::autoCreatesTopics);
        var audited = AuditedRequests.before(guarded, operations.history(), metadata::image);
        return new RequestDispatcher(OperationHandler.before(audited, operations));
    }

    private List<ApiHandler<?>> adminHandlers(Authorizer authorizer) {
        OfflineReplicas noneOffline = (_, _) -> false;
        var planner = new ConfigChangePlanner(config);
        ChangeSubmitter changes = ChangeSubmitter.to(metadata);
        var quorum = new QuorumState(StandaloneBroker.ID, 0, 0, List.of());
        return List.of(
                new MetadataHandler(metadata, noneOffline, autoTopics, config::autoCreatesTopics),
                new FindCoordinatorHandler(
                        metadata, noneOffline, autoTopics, (topic, index, _) -> isReady(topic, index)),
                new DescribeClusterHandler(metadata),
                new DescribeQuorumHandler(metadata, () -> CompletableFuture.completedFuture(quorum)),
                new DescribeTopicPartitionsHandler(metadata, noneOffline, COUNT_MAX),
                new CreateTopicsHandler(metadata, TOPICS, config, planner),
                new CreatePartitionsHandler(metadata, TOPICS),
                new DeleteTopicsHandler(metadata, true, DeletedTopicRetention.of(config)),
                new DescribeConfigsHandler(StandaloneBroker.ID, metadata, config),
                new IncrementalAlterConfigsHandler(metadata, planner, changes),
                new ListConfigResourcesHandler(metadata),
                new DescribeClientQuotasHandler(metadata),
                new AlterClientQuotasHandler(metadata),
                new DescribeUserScramCredentialsHandler(metadata),
                new AlterUserScramCredentialsHandler(changes),
                new DescribeAclsHandler(metadata),
                new CreateAclsHandler(metadata, authorizer),
                new DeleteAclsHandler(metadata, authorizer));
    }

    private boolean isReady(String topic, int shard) {
        return switch (topic) {
            case Topic.GROUP_METADATA_TOPIC_NAME -> groups.leads(shard);
            case Topic.TRANSACTION_STATE_TOPIC_NAME -> transactions.leads(shard);
            default -> true;
        };
    }

    private List<ApiHandler<?>> groupHandlers() {
        var shareOffsets = new ShareGroupOffsets(groups, shareStates, latestOffsets, metadata::image);
        return List.of(
                new OffsetCommitHandler(metadata, groups),
                new OffsetFetchHandler(metadata, groups),
                new ConsumerGroupHeartbeatHandler(groups),
                new ConsumerGroupDescribeHandler(groups),
                new DescribeGroupsHandler(groups),
                new ListGroupsHandler(groups),
                new DeleteGroupsHandler(metadata, groups),
                new ShareGroupHeartbeatHandler(groups, metadata::image),
                new ShareGroupDescribeHandler(groups),
                new ShareFetchHandler(shares, BYTES_MAX),
                new ShareAcknowledgeHandler(shares),
                new DescribeShareGroupOffsetsHandler(shareOffsets),
                new AlterShareGroupOffsetsHandler(shareOffsets),
                new DeleteShareGroupOffsetsHandler(shareOffsets));
    }

    @Override
    public void close() {
        transactions.close();
        groups.close();
        shareCoordinator.close();
        internalLogs.forEach(InternalTopicLog::close);
        threads.close();
    }
}
