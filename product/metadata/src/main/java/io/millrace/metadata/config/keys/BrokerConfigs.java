package io.millrace.metadata.config.keys;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The configuration keys of a broker. They have the names of Apache Kafka where Kafka has the setting. */
public final class BrokerConfigs {
    public static final String NODE_ID = "node.id";
    public static final String BROKER_RACK = "broker.rack";
    public static final String LISTENERS = "listeners";
    public static final String ADVERTISED_LISTENERS = "advertised.listeners";
    public static final String BROKER_HEARTBEAT_INTERVAL_MS = "broker.heartbeat.interval.ms";
    public static final String BROKER_SESSION_TIMEOUT_MS = "broker.session.timeout.ms";
    public static final String CONTROLLED_SHUTDOWN_ENABLE = "controlled.shutdown.enable";
    public static final String AUTO_LEADER_REBALANCE_ENABLE = "auto.leader.rebalance.enable";
    public static final String LEADER_IMBALANCE_CHECK_INTERVAL_SECONDS = "leader.imbalance.check.interval.seconds";
    public static final String LOG_DIR = "log.dir";
    public static final String LOG_DIRS = "log.dirs";
    public static final String CORDONED_LOG_DIRS = "cordoned.log.dirs";
    public static final String NUM_NETWORK_THREADS = "num.network.threads";
    public static final String SOCKET_REQUEST_MAX_BYTES = "socket.request.max.bytes";
    public static final String SOCKET_SEND_BUFFER_BYTES = "socket.send.buffer.bytes";
    public static final String SOCKET_RECEIVE_BUFFER_BYTES = "socket.receive.buffer.bytes";
    public static final String QUEUED_MAX_REQUEST_BYTES = "queued.max.request.bytes";
    public static final String MAX_CONNECTIONS = "max.connections";
    public static final String MAX_CONNECTIONS_PER_IP = "max.connections.per.ip";
    public static final String MAX_CONNECTIONS_PER_IP_OVERRIDES = "max.connections.per.ip.overrides";
    public static final String CONNECTIONS_MAX_IDLE_MS = "connections.max.idle.ms";
    public static final String MAX_REQUEST_PARTITION_SIZE_LIMIT = "max.request.partition.size.limit";
    public static final String MAX_INCREMENTAL_FETCH_SESSION_CACHE_SLOTS = "max.incremental.fetch.session.cache.slots";
    public static final String FETCH_MAX_BYTES = "fetch.max.bytes";
    public static final String TELEMETRY_MAX_BYTES = "telemetry.max.bytes";
    public static final String NUM_PARTITIONS = "num.partitions";
    public static final String DEFAULT_REPLICATION_FACTOR = "default.replication.factor";
    public static final String AUTO_REPLICATION_ENABLE = "auto.replication.enable";
    public static final String LOST_REPLICA_REPLACE_AFTER_MS = "lost.replica.replace.after.ms";
    public static final String AUTO_CREATE_TOPICS_ENABLE = "auto.create.topics.enable";
    public static final String DELETE_TOPIC_ENABLE = "delete.topic.enable";
    public static final String DELETED_TOPIC_RETENTION_MS = "deleted.topic.retention.ms";
    public static final String CLOCK_JUMP_WAIT_MS = "clock.jump.wait.ms";
    public static final String LOG_RETENTION_CHECK_INTERVAL_MS = "log.retention.check.interval.ms";
    public static final String REPLICA_ALTER_LOG_DIRS_IO_MAX_BYTES_PER_SECOND =
            "replica.alter.log.dirs.io.max.bytes.per.second";
    public static final String METRICS_LISTEN = "metrics.listen";
    public static final String METRICS_OTLP_ENDPOINT = "metrics.otlp.endpoint";
    public static final String METRICS_OTLP_HEADERS = "metrics.otlp.headers";
    public static final String METRICS_PARTITIONS_MAX = "metrics.partitions.max";
    public static final String METRICS_OTLP_INTERVAL_MS = "metrics.otlp.interval.ms";
    public static final String CONSOLE_LISTEN = "console.listen";
    public static final String HTTP_LISTEN = "http.listen";
    public static final String HTTP_ALLOWED_ORIGINS = "http.allowed.origins";
    public static final String HTTP_REQUEST_MAX_BYTES = "http.request.max.bytes";
    public static final String SCHEMA_REGISTRY_LISTEN = "schema.registry.listen";
    public static final String CONSOLE_PUBLIC_URL = "console.public.url";
    public static final String CONSOLE_REGISTRY_PREFIX = "console.schema.registry.";
    public static final String CONSOLE_REGISTRY_URL = CONSOLE_REGISTRY_PREFIX + "url";
    public static final String LOG_DIR_RESERVE_BYTES = "log.dir.reserve.bytes";
    public static final String LOG_PREALLOCATE_BUSY_ENABLE = "log.preallocate.busy.enable";
    public static final String LOG_DIRECT_IO_ENABLE = "log.direct.io.enable";
    public static final String LOG_CLEANER_ENABLE = "log.cleaner.enable";
    public static final String LOG_CLEANER_THREADS = "log.cleaner.threads";
    public static final String LOG_CLEANER_IO_MAX_BYTES_PER_SECOND = "log.cleaner.io.max.bytes.per.second";
    public static final String LOG_CLEANER_DEDUPE_BUFFER_SIZE = "log.cleaner.dedupe.buffer.size";
    public static final String LOG_CLEANER_IO_BUFFER_LOAD_FACTOR = "log.cleaner.io.buffer.load.factor";
    public static final String LOG_CLEANER_BACKOFF_MS = "log.cleaner.backoff.ms";
    public static final String PRODUCER_ID_EXPIRATION_MS = "producer.id.expiration.ms";
    public static final String GROUP_MIN_SESSION_TIMEOUT_MS = "group.min.session.timeout.ms";
    public static final String GROUP_MAX_SESSION_TIMEOUT_MS = "group.max.session.timeout.ms";
    public static final String GROUP_INITIAL_REBALANCE_DELAY_MS = "group.initial.rebalance.delay.ms";
    public static final String GROUP_MAX_SIZE = "group.max.size";
    public static final String OFFSETS_TOPIC_NUM_PARTITIONS = "offsets.topic.num.partitions";
    public static final String OFFSETS_TOPIC_REPLICATION_FACTOR = "offsets.topic.replication.factor";
    public static final String OFFSETS_TOPIC_SEGMENT_BYTES = "offsets.topic.segment.bytes";
    public static final String OFFSETS_TOPIC_COMPRESSION_CODEC = "offsets.topic.compression.codec";
    public static final String OFFSETS_RETENTION_MINUTES = "offsets.retention.minutes";
    public static final String OFFSETS_RETENTION_CHECK_INTERVAL_MS = "offsets.retention.check.interval.ms";
    public static final String OFFSETS_COMMIT_TIMEOUT_MS = "offsets.commit.timeout.ms";
    public static final String OFFSETS_LOAD_BUFFER_SIZE = "offsets.load.buffer.size";
    public static final String OFFSET_METADATA_MAX_BYTES = "offset.metadata.max.bytes";

    /** Keys for the same setting in different units. If several are set, the first one applies. */
    private static final List<List<String>> SYNONYMS = List.of(
            List.of("log.retention.ms", "log.retention.minutes", "log.retention.hours"),
            List.of("log.roll.ms", "log.roll.hours"),
            List.of("log.roll.jitter.ms", "log.roll.jitter.hours"),
            List.of("log.flush.interval.ms", "log.flush.scheduler.interval.ms"));

    /** Former names of keys, with the current ones. */
    private static final Map<String, String> FORMER_NAMES = Map.of("broker.id", NODE_ID);

    private static final ConfigCatalogue CATALOGUE = new ConfigCatalogue(
            "broker",
            Stream.of(
                            BrokerNodeKeys.node(),
                            BrokerNodeKeys.network(),
                            BrokerNodeKeys.consoleRegistry(),
                            BrokerNodeKeys.connections(),
                            BrokerQuotaKeys.quotas(),
                            BrokerTlsKeys.tls(),
                            BrokerSaslKeys.sasl(),
                            BrokerAclKeys.acls(),
                            BrokerBearerTokenKeys.bearerTokens(),
                            BrokerBearerTokenKeys.singleSignOn(),
                            BrokerDelegationTokenKeys.delegationTokens(),
                            BrokerClusterKeys.cluster(),
                            BrokerMoveKeys.automaticMoves(),
                            BrokerVerifyKeys.backgroundCheck(),
                            BrokerLogKeys.topics(),
                            BrokerLogKeys.replicas(),
                            BrokerLogKeys.topicDefaults(),
                            BrokerLogKeys.segments(),
                            BrokerLogKeys.retention(),
                            BrokerLogKeys.cleaner(),
                            BrokerRemoteKeys.store(),
                            BrokerRemoteKeys.uploads(),
                            BrokerRemoteKeys.reads(),
                            BrokerReplicationKeys.replication(),
                            BrokerGroupKeys.groups(),
                            BrokerGroupKeys.offsets(),
                            BrokerConsumerGroupKeys.members(),
                            BrokerConsumerGroupKeys.assignments(),
                            BrokerTransactionKeys.transactions(),
                            BrokerShareGroupKeys.members(),
                            BrokerShareGroupKeys.deliveries(),
                            BrokerShareGroupKeys.deadLetters(),
                            BrokerShareGroupKeys.state(),
                            BrokerStreamsGroupKeys.members(),
                            BrokerStreamsGroupKeys.assignments(),
                            BrokerStreamsGroupKeys.withoutEffect())
                    .flatMap(List::stream)
                    .toList());

    private BrokerConfigs() {}

    public static ConfigCatalogue catalogue() {
        return CATALOGUE;
    }

    /** The current name of a key that may be given under a former one. */
    public static String currentName(String name) {
        return FORMER_NAMES.getOrDefault(name, name);
    }

    /** All keys for the same setting, this one included, by precedence. */
    public static List<String> synonyms(String name) {
        return SYNONYMS.stream()
                .filter(names -> names.contains(name))
                .findFirst()
                .orElse(List.of(name));
    }
}
