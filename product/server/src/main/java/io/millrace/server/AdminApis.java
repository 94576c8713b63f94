package io.millrace.server;

import io.millrace.broker.access.AccessGuard;
import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.ChangeSubmitter;
import io.millrace.broker.api.OfflineReplicas;
import io.millrace.broker.api.RequestDispatcher;
import io.millrace.broker.api.acls.CreateAclsHandler;
import io.millrace.broker.api.acls.DeleteAclsHandler;
import io.millrace.broker.api.acls.DescribeAclsHandler;
import io.millrace.broker.api.cluster.AddRaftVoterHandler;
import io.millrace.broker.api.cluster.AlterReplicaLogDirsHandler;
import io.millrace.broker.api.cluster.DescribeClusterHandler;
import io.millrace.broker.api.cluster.DescribeLogDirsHandler;
import io.millrace.broker.api.cluster.DescribeQuorumHandler;
import io.millrace.broker.api.cluster.FeatureGate;
import io.millrace.broker.api.cluster.OperationHandler;
import io.millrace.broker.api.cluster.RemoveRaftVoterHandler;
import io.millrace.broker.api.cluster.UnregisterBrokerHandler;
import io.millrace.broker.api.cluster.UnregisterControllerHandler;
import io.millrace.broker.api.cluster.UpdateFeaturesHandler;
import io.millrace.broker.api.configs.AlterConfigsHandler;
import io.millrace.broker.api.configs.DescribeConfigsHandler;
import io.millrace.broker.api.configs.IncrementalAlterConfigsHandler;
import io.millrace.broker.api.configs.ListConfigResourcesHandler;
import io.millrace.broker.api.groups.ConsumerGroupDescribeHandler;
import io.millrace.broker.api.groups.ConsumerGroupHeartbeatHandler;
import io.millrace.broker.api.groups.DeleteGroupsHandler;
import io.millrace.broker.api.groups.DescribeGroupsHandler;
import io.millrace.broker.api.groups.FindCoordinatorHandler;
import io.millrace.broker.api.groups.HeartbeatHandler;
import io.millrace.broker.api.groups.JoinGroupHandler;
import io.millrace.broker.api.groups.LeaveGroupHandler;
import io.millrace.broker.api.groups.ListGroupsHandler;
import io.millrace.broker.api.groups.OffsetCommitHandler;
import io.millrace.broker.api.groups.OffsetDeleteHandler;
import io.millrace.broker.api.groups.OffsetFetchHandler;
import io.millrace.broker.api.groups.SyncGroupHandler;
import io.millrace.broker.api.groups.TxnOffsetCommitHandler;
import io.millrace.broker.api.quotas.AlterClientQuotasHandler;
import io.millrace.broker.api.quotas.DescribeClientQuotasHandler;
import io.millrace.broker.api.streams.InternalTopicCreation;
import io.millrace.broker.api.streams.StreamsGroupDescribeHandler;
import io.millrace.broker.api.streams.StreamsGroupHeartbeatHandler;
import io.millrace.broker.api.streams.StreamsTopologyDescriptionHandler;
import io.millrace.broker.api.topics.AlterPartitionReassignmentsHandler;
import io.millrace.broker.api.topics.CreatePartitionsHandler;
import io.millrace.broker.api.topics.CreateTopicsHandler;
import io.millrace.broker.api.topics.DeleteTopicsHandler;
import io.millrace.broker.api.topics.DescribeTopicPartitionsHandler;
import io.millrace.broker.api.topics.ElectLeadersHandler;
import io.millrace.broker.api.topics.ListPartitionReassignmentsHandler;
import io.millrace.broker.api.topics.MetadataHandler;
import io.millrace.broker.api.transactions.WriteTxnMarkersHandler;
import io.millrace.broker.api.users.AlterUserScramCredentialsHandler;
import io.millrace.broker.api.users.DescribeUserScramCredentialsHandler;
import io.millrace.broker.api.users.SaslAuthenticateHandler;
import io.millrace.broker.api.users.SaslHandshakeHandler;
import io.millrace.broker.changes.AuditedRequests;
import io.millrace.broker.operation.OperationDispatcher;
import io.millrace.broker.topics.AutoTopics;
import io.millrace.broker.topics.DeletedTopicRetention;
import io.millrace.broker.verification.LocalMarkerWriter;
import io.millrace.broker.verification.TransactionVerifier;
import io.millrace.coordinator.ShardElectionListener;
import io.millrace.coordinator.group.GroupCoordinator;
import io.millrace.coordinator.transaction.TransactionCoordinator;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.config.ConfigChangePlanner;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.controller.QuorumState;
import io.millrace.monitoring.api.GetTelemetrySubscriptionsHandler;
import io.millrace.monitoring.api.PushTelemetryHandler;
import io.millrace.monitoring.telemetry.ClientTelemetry;
import io.millrace.monitoring.telemetry.PushedMetrics;
import io.millrace.replication.Replicas;
import io.millrace.replication.partition.Partition;
import io.millrace.security.acl.Authorizer;
import io.millrace.server.settings.HandlerSettings;
import io.millrace.storage.LogStore;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;

/** Creates the request handlers for administration and for groups. */
public final class AdminApis {
    private AdminApis() {}

    /** The parts of a broker that the handlers use. */
    public record Components(
            int brokerId,
            MetadataLog metadata,
            EffectiveConfig effective,
            LogStore logs,
            Replicas replicas,
            GroupCoordinator groups) {}

    public static List<ApiHandler<?>> cluster(
            Components components, HandlerSettings settings, TransactionCoordinator transactions) {
        MetadataLog metadata = components.metadata();
        AutoTopics autoTopics = new AutoTopics(metadata, settings.topicDefaults(), components.effective());
        OfflineReplicas offline = (topic, index) -> {
            @Nullable Partition partition = components.replicas().partition(topic, index);
            return partition != null && partition.leader() == components.brokerId() && partition.isOffline();
        };
        return List.of(
                new MetadataHandler(metadata, offline, autoTopics, components.effective()::autoCreatesTopics),
                new FindCoordinatorHandler(
                        metadata,
                        offline,
                        autoTopics,
                        (topic, index, leader) -> topic.equals(Topic.SHARE_GROUP_STATE_TOPIC_NAME)
                                || isReady(
                                        components,
                                        topic.equals(Topic.TRANSACTION_STATE_TOPIC_NAME)
                                                ? transactions
                                                : components.groups(),
                                        index,
                                        leader)),
                new DescribeClusterHandler(metadata),
                new DescribeTopicPartitionsHandler(metadata, offline, settings.partitionsPerDescription()),
                new AlterReplicaLogDirsHandler(components.logs().moves(), components.replicas()),
                new DescribeLogDirsHandler(components.brokerId(), metadata, components.logs(), components.replicas()),
                new DescribeClientQuotasHandler(metadata),
                new AlterClientQuotasHandler(metadata));
    }

    /** Whether a coordinator can be returned to clients. This broker knows only the state of its own ones. */
    private static boolean isReady(
            Components components, ShardElectionListener coordinator, int partition, int leader) {
        return leader != components.brokerId() || coordinator.leads(partition);
    }

    public static List<ApiHandler<?>> topicsAndConfigs(
            Components components, HandlerSettings settings, ChangeSubmitter changes) {
        MetadataLog metadata = components.metadata();
        ConfigChangePlanner planner = new ConfigChangePlanner(components.effective());
        return List.of(
                new CreateTopicsHandler(metadata, settings.topicDefaults(), components.effective(), planner),
                new DeleteTopicsHandler(
                        metadata, settings.deleteTopics(), DeletedTopicRetention.of(components.effective())),
                new CreatePartitionsHandler(metadata, settings.topicDefaults()),
                new DescribeConfigsHandler(components.brokerId(), metadata, components.effective()),
                new AlterConfigsHandler(metadata, planner, changes),
                new IncrementalAlterConfigsHandler(metadata, planner, changes),
                new ListConfigResourcesHandler(metadata));
    }

    /** Requests of Kafka Streams applications with {@code group.protocol=streams}. */
    public static List<ApiHandler<?>> streams(Components components, HandlerSettings settings) {
        CreateTopicsHandler createTopics = new CreateTopicsHandler(
                components.metadata(),
                settings.topicDefaults(),
                components.effective(),
                new ConfigChangePlanner(components.effective()));
        return List.of(
                new StreamsGroupHeartbeatHandler(components.groups(), new InternalTopicCreation(createTopics)),
                new StreamsGroupDescribeHandler(components.groups()),
                new StreamsTopologyDescriptionHandler());
    }

    /** Requests that Kafka's brokers forward to the controller: leaders, reassignments, features and brokers. */
    public static List<ApiHandler<?>> controller(Components components) {
        MetadataLog metadata = components.metadata();
        return List.of(
                new ElectLeadersHandler(metadata),
                new AlterPartitionReassignmentsHandler(metadata),
                new ListPartitionReassignmentsHandler(metadata),
                new UpdateFeaturesHandler(metadata),
                new UnregisterBrokerHandler(metadata),
                new UnregisterControllerHandler(metadata));
    }

    public static List<ApiHandler<?>> users(MetadataLog metadata, ChangeSubmitter changes) {
        return List.of(
                new DescribeUserScramCredentialsHandler(metadata), new AlterUserScramCredentialsHandler(changes));
    }

    public static List<ApiHandler<?>> acls(MetadataLog metadata, Authorizer authorizer) {
        return List.of(
                new DescribeAclsHandler(metadata),
                new CreateAclsHandler(metadata, authorizer),
                new DeleteAclsHandler(metadata, authorizer));
    }

    /** @param pushBytesMax {@code telemetry.max.bytes} */
    public static List<ApiHandler<?>> telemetry(MetadataLog metadata, int pushBytesMax, PushedMetrics pushed) {
        ClientTelemetry telemetry = new ClientTelemetry(metadata::image, pushBytesMax, pushed);
        return List.of(new GetTelemetrySubscriptionsHandler(telemetry), new PushTelemetryHandler(telemetry));
    }

    public static List<ApiHandler<?>> authentication() {
        return List.of(new SaslHandshakeHandler(), new SaslAuthenticateHandler());
    }

    public static List<ApiHandler<?>> quorum(MetadataLog metadata, Supplier<CompletableFuture<QuorumState>> quorum) {
        return List.of(
                new DescribeQuorumHandler(metadata, quorum),
                new AddRaftVoterHandler(metadata, quorum),
                new RemoveRaftVoterHandler(metadata, quorum));
    }

    public static List<ApiHandler<?>> groups(Components components) {
        GroupCoordinator groups = components.groups();
        return List.of(
                new JoinGroupHandler(groups),
                new SyncGroupHandler(groups),
                new HeartbeatHandler(groups),
                new LeaveGroupHandler(groups),
                new OffsetCommitHandler(components.metadata(), groups),
                new OffsetFetchHandler(components.metadata(), groups),
                new OffsetDeleteHandler(components.metadata(), groups),
                new ConsumerGroupHeartbeatHandler(groups),
                new ConsumerGroupDescribeHandler(groups),
                new DescribeGroupsHandler(groups),
                new ListGroupsHandler(groups),
                new DeleteGroupsHandler(components.metadata(), groups));
    }

    /** Requests with which transactions reach partitions and groups. */
    public static List<ApiHandler<?>> transactionParticipants(Components components, TransactionVerifier verifier) {
        return List.of(
                new WriteTxnMarkersHandler(components.replicas(), new LocalMarkerWriter(components.groups())),
                new TxnOffsetCommitHandler(
                        components.metadata(), components.replicas(), components.groups(), verifier));
    }

    /** Puts feature checks, ACLs and the audit before Kafka's requests, and adds Millrace's operations. */
    static RequestDispatcher dispatcher(
            List<ApiHandler<?>> handlers, EffectiveConfig config, OperationDispatcher operations) {
        Supplier<ClusterImage> image = operations.metadata()::image;
        var guarded = AccessGuard.before(FeatureGate.before(handlers, image), image, config::autoCreatesTopics);
        var audited = AuditedRequests.before(guarded, operations.history(), image);
        return new RequestDispatcher(OperationHandler.before(audited, operations));
    }
}
