package io.millrace.network;

import io.millrace.api.report.ActivityRows;
import io.millrace.api.report.ActivityRows.BrokerRow;
import io.millrace.broker.api.Await;
import io.millrace.broker.api.RequestDispatcher;
import io.millrace.broker.cluster.join.StartupWait;
import io.millrace.broker.load.ReplicaLoadMeter;
import io.millrace.broker.operation.OperationDispatcher;
import io.millrace.broker.topics.DeletedTopicRetention;
import io.millrace.insight.activity.BrokerActivity;
import io.millrace.insight.activity.BrokerTraffic;
import io.millrace.insight.activity.ClusterActivity;
import io.millrace.insight.lag.ConsumerLag;
import io.millrace.insight.lag.CoordinatedGroups;
import io.millrace.insight.lag.LeaderLogs;
import io.millrace.insight.tiering.BrokerTiering;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerRegistration.Endpoint;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.StaticConfig;
import io.millrace.metadata.config.keys.BrokerAclKeys;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.metadata.config.keys.TopicConfigs;
import io.millrace.metadata.controller.AutomationSettings;
import io.millrace.network.peer.BrokerConnections;
import io.millrace.network.user.QuotaWaits;
import io.millrace.network.user.UserRequests;
import io.millrace.quorum.local.LocalMetadataLog;
import io.millrace.replication.Replicas;
import io.millrace.replication.Replication;
import io.millrace.replication.follower.ReplicationConfig;
import io.millrace.replication.follower.ReplicationEnvironment;
import io.millrace.replication.partition.SchemaRules;
import io.millrace.replication.partition.TopicSettings;
import io.millrace.security.ClusterKey;
import io.millrace.security.acl.Authorizer;
import io.millrace.security.acl.Principals;
import io.millrace.security.sasl.ConfiguredUsers;
import io.millrace.security.sasl.SaslServers;
import io.millrace.security.sasl.UserCredentials;
import io.millrace.storage.CleanerConfig;
import io.millrace.storage.LogConfig;
import io.millrace.storage.LogStore;
import io.millrace.storage.LogStoreConfig;
import io.millrace.storage.PreviousLogDirs;
import io.millrace.storage.Tiering;
import io.millrace.storage.store.LogDirectories;
import io.millrace.system.BlockingPool;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.Utils;

/**
 * One broker from the modules up to this one, for the tests of the modules that send requests to it. It has records, topics, groups, transactions,
 * share groups, users, ACLs, quotas and reports. It has no Raft, TLS, schema registry or tiered storage, and does not flush records.
 *
 * <p>Its listener on the loopback address has no login. Only the settings that tests need have an effect: the wiring of {@code server} and the
 * effect of each key are tested there.
 */
public final class StandaloneBroker implements AutoCloseable {
    public static final int ID = 0;

    private static final String LISTENER = "PLAINTEXT";
    private static final long RESPONSE_MS_MAX = 60_000;
    private static final CleanerConfig FREQUENT_CLEANING = new CleanerConfig(1, Double.MAX_VALUE, 1 << 16, 0.9, 100);

    private final Deque<Runnable> closers = new ArrayDeque<>();
    private final EffectiveConfig config;
    private final MetadataLog metadata;
    private final NetworkServer network;
    private final InetSocketAddress address;
    private final Replicas replicas;
    private final SaslListener logins;
    private final LeaderLogs leaders;
    private final ClusterActivity activity;
    private final UserRequests.Broker users;

    /** @param settings broker keys. ACLs are enforced if they have {@code super.users} */
    public StandaloneBroker(Path data, Map<String, String> settings) throws IOException {
        var blocking = new BlockingPool("request", BlockingPool.MANY_TASKS);
        closers.push(blocking::shutdown);
        config = new EffectiveConfig(ID, StaticConfig.parse(settings));
        metadata = LocalMetadataLog.open(data.resolve("meta"));
        closers.push(metadata::close);
        LogStore logs =
                LogDirectories.open(LogStoreConfig.of(data).withCleaner(FREQUENT_CLEANING), PreviousLogDirs.NONE);
        closers.push(logs::close);
        network =
                new NetworkServer(NetworkConfig.DEFAULTS, (_, socket) -> Utils.closeQuietly(socket, "peer"), blocking);
        address = network.listen(LISTENER, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), null, null);
        register(settings.getOrDefault(BrokerConfigs.ADVERTISED_LISTENERS, ""));

        var connections =
                new BrokerConnections(ID, _ -> Optional.of(address), _ -> false, null, null, RESPONSE_MS_MAX, 1);
        closers.push(connections::close);
        replicas = new Replicas(ID, logs, (image, topic) -> topicSettings(config.topicValues(image, topic)));
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        closers.push(timer::shutdownNow);
        var replication = new Replication(
                replicas,
                new ReplicationEnvironment(connections, timer, System::nanoTime, metadata),
                ReplicationConfig.DEFAULTS);
        closers.push(replication::close);
        metadata.subscribe(replicas);
        metadata.subscribe(replication);
        metadata.subscribe((_, image, _) -> updateAuthorizer(image));
        metadata.subscribe(network.clientQuotas());
        var services =
                new StandaloneServices(metadata, config, replication, connections, network.authorizer(), blocking);
        closers.push(services::close);

        leaders = new LeaderLogs(metadata::image, replicas, connections);
        BrokerActivity local = startActivity(data, logs, services.coordinatedGroups());
        activity =
                new ClusterActivity(local, connections, new ConsumerLag(leaders, Duration.ofMillis(RESPONSE_MS_MAX)));
        var operations = new OperationDispatcher(
                ID,
                metadata,
                () -> ID,
                connections::operations,
                local.history(),
                OperationDispatcher.byName(services.operations(activity)));
        RequestDispatcher dispatcher = services.dispatcher(network.authorizer(), operations);
        network.serve(dispatcher);
        closers.push(network::close);
        users = new UserRequests.Broker(ID, LISTENER, network, dispatcher, operations, connections, new QuotaWaits());
        var credentials = new UserCredentials(() -> metadata.image().users(), ClusterKey.random());
        logins = new SaslListener(
                List.of("SCRAM-SHA-256"), 0, new SaslServers(credentials, ConfiguredUsers.NONE, null, null));
        closers.push(logins::close);
    }

    private void register(String advertised) throws IOException {
        int port = advertised.isEmpty()
                ? address.getPort()
                : URI.create(advertised).getPort();
        var endpoint = new Endpoint(LISTENER, address.getAddress().getHostAddress(), port, SecurityProtocol.PLAINTEXT);
        StartupWait.apply(metadata, new CreateCluster(Uuid.randomUuid(), FeatureLevel.LATEST));
        StartupWait.apply(
                metadata,
                new RegisterBroker(new BrokerRegistration(ID, Uuid.randomUuid(), 0, List.of(endpoint), null, false)));
    }

    public TopicSettings topicSettings(String topic) {
        return topicSettings(config.topicValues(metadata().image(), topic));
    }

    private static TopicSettings topicSettings(ConfigValues values) {
        LogConfig base = LogConfig.DEFAULTS;
        List<String> policies = values.list(TopicConfig.CLEANUP_POLICY_CONFIG);
        var compaction = new LogConfig.Compaction(
                values.longValue(TopicConfig.MIN_COMPACTION_LAG_MS_CONFIG),
                values.longValue(TopicConfig.MAX_COMPACTION_LAG_MS_CONFIG),
                values.doubleValue(TopicConfig.MIN_CLEANABLE_DIRTY_RATIO_CONFIG),
                values.longValue(TopicConfig.DELETE_RETENTION_MS_CONFIG));
        var log = new LogConfig(
                LogConfig.Durability.MEMORY,
                new LogConfig.Cleanup(policies.contains("delete"), policies.contains("compact"), compaction),
                values.intValue(TopicConfig.SEGMENT_BYTES_CONFIG),
                base.segmentMs(),
                base.segmentJitterMs(),
                base.segmentIndexBytes(),
                base.indexIntervalBytes(),
                values.longValue(TopicConfig.RETENTION_MS_CONFIG),
                base.retentionBytes(),
                base.fileDeleteDelayMs(),
                values.intValue(TopicConfig.MAX_MESSAGE_BYTES_CONFIG),
                TimestampType.forName(values.string(TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG)),
                Tiering.OFF);
        CompressionType codec =
                values.string(TopicConfig.COMPRESSION_TYPE_CONFIG).equals("lz4") ? CompressionType.LZ4 : null;
        var unchecked = new SchemaRules.Rule(SchemaRules.Depth.NONE, TopicConfigs.Validation.Strategy.TOPIC);
        return new TopicSettings(
                log,
                1,
                Long.MAX_VALUE,
                Long.MAX_VALUE,
                codec,
                CompressionType.LZ4.defaultLevel(),
                TopicSettings.ANY_DECOMPRESSED_BYTES,
                new SchemaRules(unchecked, unchecked),
                false);
    }

    /** A change of ACLs has its effect before its request completes. */
    private void updateAuthorizer(ClusterImage image) {
        ConfigValues values = config.brokerValues(image);
        network.authorizer()
                .configure(new Authorizer.Settings(
                        Principals.parseList(values.string(BrokerAclKeys.SUPER_USERS)),
                        values.bool(BrokerAclKeys.ALLOW_IF_NO_ACL_FOUND),
                        false));
        network.authorizer().update(image);
    }

    private BrokerActivity startActivity(Path data, LogStore logs, CoordinatedGroups groups) {
        var traffic = new BrokerTraffic(
                ID,
                network.requestStats(),
                network::connectionCount,
                network.traffic()::receivedBytes,
                network.traffic()::sentBytes);
        var process = new BrokerActivity.ProcessRows(
                () -> new BrokerRow(
                        ID,
                        System.currentTimeMillis(),
                        "",
                        "",
                        ActivityRows.NONE,
                        0,
                        Runtime.getRuntime().maxMemory(),
                        1 << 20,
                        LISTENER,
                        "test",
                        "",
                        0,
                        0,
                        "PLAINTEXT"),
                _ -> AutomationSettings.OFF,
                List::of,
                DeletedTopicRetention.of(config),
                new ReplicaLoadMeter(logs, replicas, System::nanoTime)::measure,
                new BrokerTiering(metadata::image, replicas, logs, Optional.empty()));
        var local = new BrokerActivity(metadata, logs, replicas, traffic, groups, List.of(data), process);
        local.start();
        closers.push(local::close);
        return local;
    }

    public String bootstrap() {
        return address.getAddress().getHostAddress() + ':' + address.getPort();
    }

    /** Adds the broker's address to the settings of a Kafka client. */
    public Map<String, Object> client(Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.put("bootstrap.servers", bootstrap());
        return all;
    }

    public MetadataLog metadata() {
        return metadata;
    }

    public EffectiveConfig config() {
        return config;
    }

    public LeaderLogs leaders() {
        return leaders;
    }

    public ClusterActivity activity() {
        return activity;
    }

    public UserRequests.Broker users() {
        return users;
    }

    /** Checks the password of a SCRAM-SHA-256 user, as a SASL listener does for the HTTP ports. */
    public void checkPassword(InetAddress client, String user, String password) throws IOException {
        Await.response(logins.logIn(client, user, password));
    }

    @Override
    public void close() {
        closers.forEach(Runnable::run);
    }
}
