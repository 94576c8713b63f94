package io.millrace.server;

import io.millrace.broker.quota.QuotaWindows;
import io.millrace.broker.topics.DeletedTopicRetention;
import io.millrace.broker.topics.TopicDefaults;
import io.millrace.broker.topics.TopicDefaults.CoordinatorTopic;
import io.millrace.coordinator.group.GroupConfig;
import io.millrace.coordinator.group.consumer.ConsumerGroupConfig;
import io.millrace.coordinator.transaction.TransactionConfig;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.command.CommandProcessor;
import io.millrace.metadata.config.CordonedLogDirs;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.ListenerKeys;
import io.millrace.metadata.config.keys.BrokerBearerTokenKeys;
import io.millrace.metadata.config.keys.ConfigKey;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.metadata.config.keys.ConnectionOverrides;
import io.millrace.metadata.controller.AutomationSettings;
import io.millrace.metadata.controller.ControllerTasks;
import io.millrace.network.NetworkConfig;
import io.millrace.network.NetworkConfig.ConnectionLimits;
import io.millrace.replication.follower.ReplicationConfig;
import io.millrace.security.oidc.OidcSettings;
import io.millrace.server.clock.ClockWatch;
import io.millrace.server.settings.AclSettings;
import io.millrace.server.settings.ConnectionQuotaUpdates;
import io.millrace.server.settings.CoordinatorSettings;
import io.millrace.server.settings.HandlerSettings;
import io.millrace.server.settings.NetworkSettings;
import io.millrace.server.settings.ReplicationSettings;
import io.millrace.server.settings.ReplicationSettings.Throttles;
import io.millrace.server.settings.StorageSettings;
import io.millrace.storage.CleanerConfig;
import io.millrace.storage.LogStoreConfig;
import io.millrace.storage.OpenFileLimits;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** The settings that broker keys change, except for keys that are defaults of topic keys. */
final class BrokerKeyEffects {
    /**
     * The effect of one key.
     *
     * @param value differs from the default
     * @param setting reads the setting that the key changes, as startup creates it from the configuration
     * @param expected the setting with this value
     */
    record Effect(String value, Function<BrokerConfig, Object> setting, Object expected) {}

    private final Map<String, Effect> effects = new HashMap<>();

    private BrokerKeyEffects() {}

    static Map<String, Effect> all() {
        BrokerKeyEffects all = new BrokerKeyEffects();
        all.cluster();
        all.automaticMoves();
        all.network();
        all.handlers();
        all.security();
        all.accessControl();
        all.logs();
        all.replication();
        all.groups();
        all.consumerGroups();
        all.transactions();
        all.effects.putAll(RemoteKeyEffects.all());
        all.effects.putAll(ShareKeyEffects.all());
        all.effects.putAll(StreamsKeyEffects.all());
        return all.effects;
    }

    private void add(String key, String value, Function<BrokerConfig, Object> setting, Object expected) {
        effects.put(key, new Effect(value, setting, expected));
    }

    /** For a setting that is created from the values of the keys alone. */
    private void addValue(String key, String value, Function<ConfigValues, Object> setting, Object expected) {
        add(key, value, config -> setting.apply(config.values()), expected);
    }

    private static ControllerTasks.Settings controller(BrokerConfig config) {
        return config.node().controller();
    }

    private void cluster() {
        add("node.id", "7", config -> config.node().nodeId().orElse(-1), 7);
        add("broker.rack", "r1", config -> config.node().rack().orElse(""), "r1");
        add("log.dir", "/a", BrokerConfig::directories, List.of(Path.of("/a")));
        add("log.dirs", "/a,/b", BrokerConfig::directories, List.of(Path.of("/a"), Path.of("/b")));
        add("log.dir.reserve.bytes", "5", config -> store(config).reserveBytes(), 5L);
        add("log.preallocate.busy.enable", "false", config -> store(config).preallocates(), false);
        addValue("cordoned.log.dirs", "/a", values -> CordonedLogDirs.of(values).contains(Path.of("/a")), true);
        add("broker.heartbeat.interval.ms", "5", config -> config.node().heartbeatMs(), 5L);
        add(
                "controller.quorum.election.timeout.ms",
                "8000",
                config -> config.node().quorum().electionMin().toSeconds(),
                8L);
        add(
                "controller.quorum.fetch.timeout.ms",
                "8000",
                config -> config.node().quorum().electionMax().toSeconds(),
                8L);
        add(
                "controller.quorum.request.timeout.ms",
                "8000",
                config -> config.node().quorum().call().toSeconds(),
                8L);
        add("broker.session.timeout.ms", "5", config -> controller(config).sessionNanos(), 5_000_000L);
        add("controlled.shutdown.enable", "false", config -> config.node().controlledShutdown(), false);
        add(
                "auto.leader.rebalance.enable",
                "false",
                config -> controller(config).electPreferred(),
                false);
        add(
                "leader.imbalance.check.interval.seconds",
                "5",
                config -> controller(config).electionNanos(),
                5_000_000_000L);
        add(
                "auto.replication.enable",
                "false",
                config -> controller(config).replicas().addMissing(),
                false);
        add(
                "lost.replica.replace.after.ms",
                "5",
                config -> controller(config).replicas().replaceAfterNanos(),
                5_000_000L);
    }

    private void automaticMoves() {
        ClusterImage created = CommandProcessor.apply(
                        ClusterImage.EMPTY, new CreateCluster(Uuid.ONE_UUID, FeatureLevel.LATEST))
                .image();
        Function<BrokerConfig, AutomationSettings> settings =
                config -> controller(config).replicas().automation(created);
        add(
                "cluster.name",
                "production",
                config -> new EffectiveConfig(0, config.properties()).clusterName(created),
                "production");
        add("auto.repair.enable", "false", settings.andThen(AutomationSettings::repair), false);
        add("auto.repair.delay.ms", "5", settings.andThen(AutomationSettings::repairDelayNanos), 5_000_000L);
        add("slow.broker.wait.ms", "5", config -> config.node().slowWaitMs().applyAsLong(created), 5L);
        add("auto.balance.enable", "false", settings.andThen(AutomationSettings::balance), false);
        addValue(
                "auto.move.max.bytes.per.second",
                "5",
                values -> Throttles.of(values).automaticMoves(),
                5L);
    }

    private void network() {
        Function<BrokerConfig, NetworkConfig> network = config -> NetworkSettings.network(config.values(), true);
        Function<BrokerConfig, ConnectionLimits> connections = network.andThen(NetworkConfig::connections);
        add(
                "listeners",
                "PLAINTEXT://127.0.0.1:1",
                config -> config.listeners().getFirst().port(),
                1);
        add(
                "advertised.listeners",
                "PLAINTEXT://a:1",
                config -> config.advertised().containsKey("PLAINTEXT"),
                true);
        add("console.listen", "off", config -> config.console().isPresent(), false);
        add("schema.registry.listen", "8081", config -> config.registry().isPresent(), true);
        add("http.listen", "8082", config -> config.http().isPresent(), true);
        add("http.allowed.origins", "http://A:80", config -> config.rest().allows("http://a"), true);
        add("http.request.max.bytes", "5000", config -> config.rest().bodyBytesMax(), 5000);
        add("metrics.listen", "9464", config -> config.metrics().isPresent(), true);
        addValue("num.network.threads", "28", values -> NetworkSettings.eventLoops(values, 32), 28);
        add("socket.request.max.bytes", "5000", network.andThen(NetworkConfig::requestBytesMax), 5000);
        add("socket.send.buffer.bytes", "5000", network.andThen(NetworkConfig::sendBufferBytes), 5000);
        add("socket.receive.buffer.bytes", "5000", network.andThen(NetworkConfig::receiveBufferBytes), 5000);
        add("queued.max.request.bytes", "200000000", network.andThen(NetworkConfig::queuedRequestBytesMax), 200000000L);
        add("max.connections", "5", connections.andThen(ConnectionLimits::connectionsMax), 5);
        add("max.connections.per.ip", "5", connections.andThen(ConnectionLimits::connectionsPerIpMax), 5);
        addValue(
                "max.connections.per.ip.overrides",
                "127.0.0.1:5",
                values -> ConnectionOverrides.parse(values.string("max.connections.per.ip.overrides")),
                Map.of("127.0.0.1", 5));
        addValue(
                "max.connection.creation.rate",
                "5",
                values -> ConnectionQuotaUpdates.acceptLimits(values, List.of()).all(),
                5);
        Function<BrokerConfig, QuotaWindows> windows = connections.andThen(ConnectionLimits::quotaWindows);
        addValue("telemetry.max.bytes", "5", values -> values.intValue("telemetry.max.bytes"), 5);
        add("quota.window.num", "5", windows.andThen(QuotaWindows::use), 4.0);
        add("quota.window.size.seconds", "5", windows.andThen(QuotaWindows::use), 50.0);
        add("controller.quota.window.num", "5", windows.andThen(QuotaWindows::partitionChanges), 5.0);
        add("controller.quota.window.size.seconds", "5", windows.andThen(QuotaWindows::partitionChanges), 55.0);
        add("connections.max.idle.ms", "5", connections.andThen(ConnectionLimits::idleMsMax), 5L);
    }

    private void handlers() {
        Function<BrokerConfig, HandlerSettings> handlers = config -> HandlerSettings.of(config.values());
        add("max.request.partition.size.limit", "5", handlers.andThen(HandlerSettings::partitionsPerDescription), 5);
        add("max.incremental.fetch.session.cache.slots", "5", handlers.andThen(HandlerSettings::fetchSessionsMax), 5);
        add("fetch.max.bytes", "5000", handlers.andThen(HandlerSettings::fetchBytesMax), 5000);
        add(
                "auto.create.topics.enable",
                "false",
                config -> new EffectiveConfig(0, config.properties()).autoCreatesTopics(ClusterImage.EMPTY),
                false);
        addValue("clock.jump.wait.ms", "5", ClockWatch::waitMs, 5L);
        addValue("deleted.topic.retention.ms", "5", DeletedTopicRetention::configuredMs, 5L);
        add("delete.topic.enable", "false", handlers.andThen(HandlerSettings::deleteTopics), false);
        Function<BrokerConfig, TopicDefaults> topics = handlers.andThen(HandlerSettings::topicDefaults);
        add("num.partitions", "5", topics.andThen(TopicDefaults::numPartitions), 5);
        add("default.replication.factor", "5", topics.andThen(TopicDefaults::replicationFactor), (short) 5);
        Function<BrokerConfig, CoordinatorTopic> offsets = topics.andThen(TopicDefaults::offsets);
        add("offsets.topic.num.partitions", "5", offsets.andThen(CoordinatorTopic::partitions), 5);
        add("offsets.topic.replication.factor", "5", offsets.andThen(CoordinatorTopic::replicationFactor), (short) 5);
        add("offsets.topic.segment.bytes", "5", offsets.andThen(CoordinatorTopic::segmentBytes), 5);
        Function<BrokerConfig, CoordinatorTopic> states = topics.andThen(TopicDefaults::transactions);
        add("transaction.state.log.num.partitions", "5", states.andThen(CoordinatorTopic::partitions), 5);
        add(
                "transaction.state.log.replication.factor",
                "5",
                states.andThen(CoordinatorTopic::replicationFactor),
                (short) 5);
        add("transaction.state.log.segment.bytes", "5", states.andThen(CoordinatorTopic::segmentBytes), 5);
        add("transaction.state.log.min.isr", "5", states.andThen(CoordinatorTopic::minInSyncReplicas), 5);
    }

    /** TLS listeners receive all of their keys as they are. */
    private void security() {
        for (String key : List.of(
                "ssl.cipher.suites",
                "ssl.enabled.protocols",
                "ssl.key.password",
                "ssl.keystore.certificate.chain",
                "ssl.keystore.key",
                "ssl.keystore.location",
                "ssl.keystore.password",
                "ssl.keystore.type",
                "ssl.principal.mapping.rules",
                "ssl.truststore.certificates",
                "ssl.truststore.location",
                "ssl.truststore.password",
                "ssl.truststore.type")) {
            add(key, "x", config -> TlsSetup.configured(config, "TLS").containsKey(key) && isSet(config, key), true);
        }
        add(
                "ssl.principal.alternative.name",
                "uri",
                config -> TlsSetup.configured(config, "TLS").getOrDefault("ssl.principal.alternative.name", ""),
                "uri");
        for (String key : List.of("ssl.allow.dn.changes", "ssl.allow.san.changes")) {
            add(key, "true", config -> TlsSetup.configured(config, "TLS").getOrDefault(key, ""), true);
        }
        add(
                "ssl.client.auth",
                "requested",
                config -> TlsSetup.configured(config, "TLS").getOrDefault("ssl.client.auth", ""),
                "requested");
        add(
                "listener.security.protocol.map",
                "PLAINTEXT:SASL_PLAINTEXT",
                config -> config.listeners().getFirst().isSasl(),
                true);
        add(
                "sasl.enabled.mechanisms",
                "SCRAM-SHA-512",
                config -> SaslSetup.mechanisms(config, "SASL"),
                List.of("SCRAM-SHA-512"));
        add("connections.max.reauth.ms", "5", SaslSetup::sessionMsMax, 5L);
    }

    private void accessControl() {
        addValue(
                "super.users",
                "User:ann",
                values -> AclSettings.of(values).superUsers(),
                Set.of(new KafkaPrincipal("User", "ann")));
        add(
                "audit.log.data.access",
                "true",
                config -> config.auditLog().orElseThrow().dataAccess(),
                true);
        add(
                "audit.log.file",
                "other.log",
                config -> config.auditLog().orElseThrow().file().getFileName().toString(),
                "other.log");
        add(
                "audit.log.max.bytes",
                "2000000",
                config -> config.auditLog().orElseThrow().bytesMax(),
                2_000_000L);
        add(
                "audit.log.retention.days",
                "7",
                config -> config.auditLog().orElseThrow().days(),
                7);
        addValue(
                "allow.everyone.if.no.acl.found",
                "true",
                values -> AclSettings.of(values).allowIfNoAclFound(),
                true);
        bearerTokens();
        singleSignOn();
        addValue(
                "delegation.token.secret.key",
                "x",
                values -> DelegationTokenSetup.secrets(values, () -> ClusterImage.EMPTY) != null,
                true);
        addValue(
                "delegation.token.max.lifetime.ms",
                "5",
                values -> values.longValue("delegation.token.max.lifetime.ms"),
                5L);
        addValue(
                "delegation.token.expiry.time.ms",
                "5",
                values -> values.longValue("delegation.token.expiry.time.ms"),
                5L);
    }

    private void singleSignOn() {
        String issuer = "https://login.example.com";
        Function<BrokerConfig, OidcSettings> client = config -> OidcSettings.of(
                        EffectiveConfig.staticValues(config.properties().with("oidc.issuer", issuer)))
                .orElseThrow();
        add("oidc.client.id", "x", client.andThen(OidcSettings::clientId), "x");
        add("oidc.client.secret", "x", client.andThen(OidcSettings::secret), "x");
        add("oidc.scopes", "x", client.andThen(OidcSettings::scopes), List.of("x"));
        add("oidc.login.parameters", "a=b", client.andThen(OidcSettings::loginParameters), List.of("a=b"));
        add("oidc.ca.file", "x", client.andThen(settings -> settings.trust().caFile()), "x");
        addValue("oidc.groups.claim", "x", values -> values.string(BrokerBearerTokenKeys.GROUPS_CLAIM), "x");
    }

    /** Kafka's validator of tokens receives all of its keys as they are. */
    private void bearerTokens() {
        for (ConfigKey key : BrokerBearerTokenKeys.bearerTokens().stream()
                .filter(ConfigKey::hasEffect)
                .toList()) {
            String value = switch (key.type()) {
                case BOOLEAN -> "true";
                case INT, LONG -> "5";
                default -> key.name().equals(BrokerBearerTokenKeys.GROUPS_REQUIRED) ? "none" : "x";
            };
            addValue(
                    key.name(),
                    value,
                    values -> SaslSetup.bearerTokenSettings(values).getOrDefault(key.name(), ""),
                    key.parse(value));
        }
    }

    private static boolean isSet(BrokerConfig config, String key) {
        return !ListenerKeys.values(config.properties(), "TLS")
                .find(key)
                .equals(ListenerKeys.values(
                                BrokerConfig.of(Map.of(), Map.of(), Map.of()).properties(), "TLS")
                        .find(key));
    }

    private static LogStoreConfig store(BrokerConfig config) {
        return StorageSettings.logStore(
                config.values(), config.directories(), log -> Optional.empty(), OpenFileLimits.DEFAULTS);
    }

    private void logs() {
        Function<BrokerConfig, CleanerConfig> cleaner = config -> StorageSettings.cleaner(config.values());
        add("producer.id.expiration.ms", "5", config -> store(config).producerIdExpirationMs(), 5L);
        add("log.retention.check.interval.ms", "5", config -> store(config).retentionCheckIntervalMs(), 5L);
        addValue(
                "log.verify.interval.ms",
                "5",
                values -> StorageSettings.check(values).intervalMs(),
                5L);
        addValue(
                "log.verify.bytes.per.second",
                "5",
                values -> StorageSettings.check(values).bytesPerSecond(),
                5L);
        add("log.cleaner.enable", "false", cleaner.andThen(CleanerConfig::threads), 0);
        add("log.cleaner.threads", "2", cleaner.andThen(CleanerConfig::threads), 2);
        add("log.cleaner.io.max.bytes.per.second", "5", cleaner.andThen(CleanerConfig::maxBytesPerSecond), 5.0);
        add("log.cleaner.dedupe.buffer.size", "1048576", cleaner.andThen(CleanerConfig::keyBytes), 1048576L);
        add("log.cleaner.io.buffer.load.factor", "0.5", cleaner.andThen(CleanerConfig::keyLoadFactor), 0.5);
        add("log.cleaner.backoff.ms", "5", cleaner.andThen(CleanerConfig::backoffMs), 5L);
    }

    private void replication() {
        Function<BrokerConfig, ReplicationConfig> replication =
                config -> ReplicationSettings.replication(config.values());
        add("replica.lag.time.max.ms", "5", replication.andThen(ReplicationConfig::lagTimeMaxMs), 5L);
        add("replica.comparison.timeout.ms", "5", replication.andThen(ReplicationConfig::comparisonTimeoutMs), 5L);
        add("num.replica.fetchers", "5", replication.andThen(ReplicationConfig::fetchers), 5);
        add(
                "replica.fetch.wait.max.ms",
                "5",
                replication.andThen(config -> config.fetch().waitMaxMs()),
                5);
        add(
                "replica.fetch.min.bytes",
                "5",
                replication.andThen(config -> config.fetch().minBytes()),
                5);
        add(
                "replica.fetch.max.bytes",
                "5",
                replication.andThen(config -> config.fetch().partitionMaxBytes()),
                5);
        add(
                "replica.fetch.response.max.bytes",
                "5",
                replication.andThen(config -> config.fetch().responseMaxBytes()),
                5);
        add("replica.fetch.backoff.ms", "5", replication.andThen(ReplicationConfig::backoffMs), 5L);
        addValue("replica.socket.timeout.ms", "5", ReplicationSettings::responseMsMax, 5);
        add(
                "replica.selector.class",
                "org.apache.kafka.common.replica.RackAwareReplicaSelector",
                replication.andThen(ReplicationConfig::selector),
                ReplicationConfig.Selector.RACK);
        addValue(
                "leader.replication.throttled.rate",
                "5",
                values -> Throttles.of(values).leader(),
                5L);
        addValue(
                "follower.replication.throttled.rate",
                "5",
                values -> Throttles.of(values).follower(),
                5L);
        addValue(
                "added.replica.max.bytes.per.second",
                "5",
                values -> Throttles.of(values).addedReplicas(),
                5L);
        addValue(
                "replica.alter.log.dirs.io.max.bytes.per.second",
                "5",
                values -> Throttles.of(values).logDirMoves(),
                5L);
    }

    private void groups() {
        Function<BrokerConfig, GroupConfig> groups =
                config -> CoordinatorSettings.groups(config.values(), 50, () -> 1_000_000);
        add("group.min.session.timeout.ms", "5", groups.andThen(GroupConfig::minSessionTimeoutMs), 5);
        add("group.max.session.timeout.ms", "7000", groups.andThen(GroupConfig::maxSessionTimeoutMs), 7000);
        add("group.initial.rebalance.delay.ms", "5", groups.andThen(GroupConfig::initialRebalanceDelayMs), 5);
        add("group.max.size", "5", groups.andThen(GroupConfig::maxSize), 5);
        add("offset.metadata.max.bytes", "5", groups.andThen(GroupConfig::offsetMetadataMaxBytes), 5);
        add("offsets.retention.minutes", "5", groups.andThen(GroupConfig::offsetsRetentionMs), 300_000L);
        add("offsets.retention.check.interval.ms", "5", groups.andThen(GroupConfig::retentionCheckIntervalMs), 5L);
        addValue("offsets.load.buffer.size", "5", CoordinatorSettings::offsetsLoadBytes, 5);
        addValue(
                "offsets.commit.timeout.ms",
                "5",
                values -> CoordinatorSettings.offsetsWrites(values).timeoutMs(),
                5L);
        addValue(
                "offsets.topic.compression.codec",
                "3",
                values ->
                        CoordinatorSettings.offsetsWrites(values).compression().type(),
                Compression.lz4().build().type());
    }

    private void consumerGroups() {
        Function<BrokerConfig, ConsumerGroupConfig> groups =
                config -> CoordinatorSettings.consumerGroups(config.values());
        bounded("session.timeout.ms", groups.andThen(ConsumerGroupConfig::sessionTimeoutMs), 46_000, 40_000, 50_000);
        bounded("heartbeat.interval.ms", groups.andThen(ConsumerGroupConfig::heartbeatIntervalMs), 6_000, 4_000, 9_000);
        bounded("assignment.interval.ms", groups.andThen(ConsumerGroupConfig::assignmentIntervalMs), 900, 10, 9_000);
        add("group.consumer.max.size", "5", groups.andThen(ConsumerGroupConfig::maxSize), 5);
        add("group.consumer.assignors", "range", groups.andThen(ConsumerGroupConfig::assignors), List.of("range"));
        add(
                "group.consumer.migration.policy",
                "upgrade",
                groups.andThen(config -> config.migration().name()),
                "UPGRADE");
    }

    private void bounded(
            String key, Function<BrokerConfig, ConsumerGroupConfig.Bounded> setting, int value, int min, int max) {
        add("group.consumer." + key, "" + value, setting.andThen(ConsumerGroupConfig.Bounded::value), value);
        add("group.consumer.min." + key, "" + min, setting.andThen(ConsumerGroupConfig.Bounded::min), min);
        add("group.consumer.max." + key, "" + max, setting.andThen(ConsumerGroupConfig.Bounded::max), max);
    }

    private void transactions() {
        Function<BrokerConfig, TransactionConfig> transactions =
                config -> CoordinatorSettings.transactions(config.values(), 50, () -> 1_000_000);
        add("transaction.max.timeout.ms", "5", transactions.andThen(TransactionConfig::maxTimeoutMs), 5);
        add("transactional.id.expiration.ms", "5", transactions.andThen(TransactionConfig::idExpirationMs), 5L);
        add(
                "transaction.remove.expired.transaction.cleanup.interval.ms",
                "5",
                transactions.andThen(TransactionConfig::expiryCheckIntervalMs),
                5L);
        addValue("transaction.state.log.load.buffer.size", "5", CoordinatorSettings::transactionsLoadBytes, 5);
    }
}
