package io.millrace.metadata.config.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.apache.kafka.server.config.DynamicBrokerConfig;
import org.apache.kafka.server.config.QuotaConfig;
import org.apache.kafka.server.config.ServerTopicConfigSynonyms;
import org.apache.kafka.server.metrics.ClientMetricsConfigs;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Compares the configuration keys with those of Apache Kafka. All intended differences are listed here. */
class CatalogueAgainstKafkaTest {
    private static final Set<String> OWN_BROKER_KEYS = Set.of(
            "added.replica.max.bytes.per.second",
            "allow.everyone.if.no.acl.found",
            "audit.log.data.access",
            "audit.log.file",
            "audit.log.max.bytes",
            "audit.log.retention.days",
            "auto.balance.enable",
            "auto.move.max.bytes.per.second",
            "slow.broker.wait.ms",
            "auto.repair.delay.ms",
            "auto.repair.enable",
            "auto.replication.enable",
            "cluster.name",
            "console.listen",
            "console.public.url",
            "console.schema.registry.basic.auth.user.info",
            "console.schema.registry.bearer.auth.token",
            "console.schema.registry.ssl.truststore.location",
            "console.schema.registry.ssl.truststore.password",
            "console.schema.registry.ssl.truststore.type",
            "console.schema.registry.url",
            "clock.jump.wait.ms",
            "deleted.topic.retention.ms",
            "durability",
            "log.dir.reserve.bytes",
            "log.direct.io.enable",
            "log.preallocate.busy.enable",
            "log.verify.bytes.per.second",
            "log.verify.interval.ms",
            "lost.replica.replace.after.ms",
            "metrics.listen",
            "metrics.otlp.endpoint",
            "metrics.otlp.headers",
            "metrics.otlp.interval.ms",
            "metrics.partitions.max",
            "replica.comparison.timeout.ms",
            "remote.storage.cache.bytes",
            "remote.storage.delete.delay.ms",
            "remote.storage.restore.point.interval.ms",
            "remote.storage.restore.point.retention.ms",
            "remote.storage.discard.history",
            "remote.storage.verify.downloads",
            "remote.storage.s3.endpoint",
            "remote.storage.s3.path.style",
            "remote.storage.s3.region",
            "remote.storage.url",
            "schema.registry.listen",
            "http.listen",
            "http.allowed.origins",
            "http.request.max.bytes",
            "oidc.ca.file",
            "oidc.client.id",
            "oidc.client.secret",
            "oidc.groups.claim",
            "oidc.issuer",
            "oidc.login.parameters",
            "oidc.scopes",
            "sasl.oauthbearer.audience.scope",
            "sasl.oauthbearer.fallback.claim.name",
            "sasl.oauthbearer.groups.claim.name",
            "sasl.oauthbearer.groups.claim.required",
            "sasl.oauthbearer.other.issuers",
            "sasl.oauthbearer.user.prefix",
            "ssl.principal.alternative.name",
            "super.users");

    private static final Map<String, ConfigDef.ConfigKey> KAFKA_TOPIC = visible(LogConfig.configDefCopy());
    private static final Map<String, ConfigDef.ConfigKey> KAFKA_BROKER = visible(AbstractKafkaConfig.CONFIG_DEF);

    /**
     * Keys with another default than in Kafka. Millrace listens on loopback only, stores its data in the working directory, takes
     * its id from the data directory, uses the send buffer with the lowest measured CPU time per fetch, replicates topics by default,
     * lets a queue lock its jobs for an hour, and supports SCRAM, but not Kerberos.
     */
    private static final Set<String> OTHER_DEFAULTS = Set.of(
            "default.replication.factor",
            "group.share.max.record.lock.duration.ms",
            "listeners",
            "log.dir",
            "node.id",
            "sasl.enabled.mechanisms",
            "socket.receive.buffer.bytes",
            "socket.send.buffer.bytes");

    /** Keys with fewer valid values than in Kafka's definition. Kafka checks some of them elsewhere, and others not at all. */
    private static final Set<String> STRICTER = Set.of(
            "default.replication.factor",
            "group.initial.rebalance.delay.ms",
            "group.max.session.timeout.ms",
            "group.min.session.timeout.ms",
            "interval.ms",
            "log.flush.interval.ms",
            "log.retention.hours",
            "log.retention.minutes",
            "log.retention.ms",
            "max.connections.per.ip.overrides",
            "log.roll.jitter.ms",
            "log.roll.ms",
            "offset.metadata.max.bytes",
            "offsets.topic.compression.codec",
            "queued.max.request.bytes",
            "socket.receive.buffer.bytes",
            "socket.send.buffer.bytes");

    /** Keys that Kafka can change per broker and Millrace cannot. Key and trust stores change with the prefix of a listener only. */
    private static boolean isLessDynamic(String name) {
        return name.equals("listeners")
                || name.equals("listener.security.protocol.map")
                || name.startsWith("ssl.")
                || name.startsWith("sasl.");
    }

    private static final List<String> PROBES = List.of(
            "",
            "-3",
            "-2",
            "-1",
            "0",
            "1",
            "2",
            "3",
            "4",
            "5",
            "9",
            "10",
            "17",
            "18",
            "22",
            "23",
            "1023",
            "1024",
            "1048575",
            "1048576",
            "2147483639",
            "2147483640",
            "2147483647",
            "2147483648",
            "9223372036854775807",
            "9223372036854775808",
            "0.5",
            "1.5",
            "-131072",
            "-131073",
            "true",
            "TRUE",
            "no",
            "gzip",
            "producer",
            "none",
            "delete",
            "compact",
            "delete,compact",
            "compact, delete",
            "delete,x",
            "CreateTime",
            "LogAppendTime",
            "*",
            "1:2",
            "1:2,3:4",
            "1-2");

    private static Map<String, ConfigDef.ConfigKey> visible(ConfigDef definition) {
        Map<String, ConfigDef.ConfigKey> keys = new TreeMap<>(definition.configKeys());
        keys.values().removeIf(key -> key.internalConfig);
        return keys;
    }

    @Test
    void hasAllTopicKeysOfKafka() {
        Set<String> names = new TreeSet<>();
        TopicConfigs.catalogue().keys().forEach(key -> names.add(key.name()));
        Set<String> kafkaNames = new TreeSet<>(KAFKA_TOPIC.keySet());
        kafkaNames.add(TopicConfigs.DURABILITY);
        kafkaNames.addAll(List.of(
                TopicConfigs.RESTORE_POINT_ENABLE,
                TopicConfigs.REPLICATION_TRANSPORT,
                TopicConfigs.PREFERRED_LEADER_RACK));
        for (String part : List.of("key", "value")) {
            kafkaNames.add("confluent." + part + ".schema.validation");
            kafkaNames.add("confluent." + part + ".subject.name.strategy");
            kafkaNames.add(part + ".schema.payload.validation");
        }
        assertThat(names).isEqualTo(kafkaNames);
    }

    @Test
    void knowsEveryBrokerKeyOfKafkaOnce() {
        Set<String> all = new TreeSet<>(AbstractKafkaConfig.CONFIG_DEF.names());
        all.addAll(QuotaConfig.brokerQuotaConfigs().names());
        for (String name : all) {
            boolean isCatalogued = BrokerConfigs.catalogue()
                    .find(BrokerConfigs.currentName(name))
                    .isPresent();
            assertThat(isCatalogued)
                    .as(name)
                    .isNotEqualTo(KafkaBrokerKeys.find(name).isPresent());
        }
    }

    @Test
    void hasNoUnlistedBrokerKeysOfItsOwn() {
        assertThat(Stream.concat(
                        BrokerConfigs.catalogue().keys().stream().map(ConfigKey::name),
                        KafkaBrokerKeys.currentNames().stream()))
                .allMatch(name -> OWN_BROKER_KEYS.contains(name)
                        || QuotaConfig.brokerQuotaConfigs().names().contains(name)
                        || AbstractKafkaConfig.CONFIG_DEF.names().contains(name));
    }

    @Test
    void keysWithoutEffectAcceptTheSameNumbersAsInKafka() {
        for (String name : KafkaBrokerKeys.currentNames()) {
            ConfigDef.@Nullable ConfigKey kafkaKey = KAFKA_BROKER.get(name);
            ConfigKey key = KafkaBrokerKeys.find(name).orElseThrow();
            if (kafkaKey != null && key.scope() != ConfigKey.Scope.READ_ONLY && isWholeNumber(key)) {
                for (String probe : PROBES) {
                    assertThat(accepts(key, probe)).as("%s=%s", name, probe).isEqualTo(accepts(kafkaKey, probe));
                }
            }
        }
    }

    private static boolean isWholeNumber(ConfigKey key) {
        return key.type() == ConfigDef.Type.INT || key.type() == ConfigDef.Type.LONG;
    }

    @TestFactory
    Stream<DynamicTest> topicKeysEqualThoseOfKafka() {
        return TopicConfigs.catalogue().keys().stream()
                .filter(key -> KAFKA_TOPIC.containsKey(key.name()))
                .map(key -> DynamicTest.dynamicTest(key.name(), () -> compare(key, kafkaKey(KAFKA_TOPIC, key))));
    }

    @TestFactory
    Stream<DynamicTest> brokerKeysEqualThoseOfKafka() {
        return BrokerConfigs.catalogue().keys().stream()
                .filter(key -> KAFKA_BROKER.containsKey(key.name()))
                .map(key -> DynamicTest.dynamicTest(key.name(), () -> compare(key, kafkaKey(KAFKA_BROKER, key))));
    }

    @TestFactory
    Stream<DynamicTest> groupKeysEqualThoseOfKafka() {
        return GroupConfigs.catalogue().keys().stream()
                .filter(key -> GroupConfigs.Queues.keys().stream()
                        .noneMatch(own -> own.name().equals(key.name())))
                .map(key -> DynamicTest.dynamicTest(
                        key.name(), () -> compare(key, kafkaKey(GroupConfig.CONFIG_DEF.configKeys(), key))));
    }

    @TestFactory
    Stream<DynamicTest> clientMetricsKeysEqualThoseOfKafka() {
        return MetricsSubscriptionConfigs.catalogue().keys().stream()
                .map(key -> DynamicTest.dynamicTest(
                        key.name(),
                        () -> compare(
                                key, kafkaKey(ClientMetricsConfigs.configDef().configKeys(), key))));
    }

    private static ConfigDef.ConfigKey kafkaKey(Map<String, ConfigDef.ConfigKey> keys, ConfigKey key) {
        ConfigDef.@Nullable ConfigKey kafkaKey = keys.get(key.name());
        assertThat(kafkaKey).isNotNull();
        return Objects.requireNonNull(kafkaKey);
    }

    private static void compare(ConfigKey key, ConfigDef.ConfigKey kafkaKey) {
        assertThat(key.type()).isEqualTo(kafkaKey.type);
        if (!OTHER_DEFAULTS.contains(key.name())) {
            String value = kafkaKey.defaultValue == null
                    ? null
                    : ConfigDef.convertToString(kafkaKey.defaultValue, kafkaKey.type);
            assertThat(key.defaultValue()).isEqualTo(value);
        }
        for (String probe : PROBES) {
            boolean accepted = accepts(key, probe);
            if (STRICTER.contains(key.name())) {
                assertThat(accepts(kafkaKey, probe) || !accepted).as(probe).isTrue();
            } else {
                assertThat(accepted).as("'%s'", probe).isEqualTo(accepts(kafkaKey, probe));
            }
        }
    }

    private static boolean accepts(ConfigKey key, String text) {
        try {
            key.parse(text);
            return true;
        } catch (InvalidConfigurationException e) {
            assertThat(e).hasMessageContaining(key.name()).hasMessageContaining(text);
            return false;
        }
    }

    private static boolean accepts(ConfigDef.ConfigKey key, String text) {
        try {
            Object value = ConfigDef.parseType(key.name, text, key.type);
            if (key.validator != null) {
                key.validator.ensureValid(key.name, value);
            }
            return true;
        } catch (ConfigException e) {
            return false;
        }
    }

    @Test
    void brokerKeysHaveTheUpdateModeOfKafka() {
        Map<String, String> modes = new TreeMap<>(DynamicBrokerConfig.dynamicConfigUpdateModes());
        modes.put(BrokerConfigs.AUTO_CREATE_TOPICS_ENABLE, "cluster-wide"); // Kafka needs a restart
        for (ConfigKey key : BrokerConfigs.catalogue().keys()) {
            if (KAFKA_BROKER.containsKey(key.name()) && !isLessDynamic(key.name())) {
                String expected = switch (key.scope()) {
                    case CLUSTER_WIDE -> "cluster-wide";
                    case PER_BROKER -> "per-broker";
                    case READ_ONLY, TOPIC, GROUP, CLIENT_METRICS -> "read-only";
                };
                assertThat(modes.getOrDefault(key.name(), "read-only"))
                        .as(key.name())
                        .isEqualTo(expected);
            }
        }
    }

    @Test
    void topicKeysHaveTheBrokerKeysOfKafka() {
        for (ConfigKey key : TopicConfigs.catalogue().keys()) {
            if (KAFKA_TOPIC.containsKey(key.name())) {
                List<String> expected =
                        ServerTopicConfigSynonyms.ALL_TOPIC_CONFIG_SYNONYMS.getOrDefault(key.name(), List.of()).stream()
                                .map(synonym -> synonym.name())
                                .toList();
                assertThat(key.brokerKeys().stream().map(ConfigKey.Synonym::name))
                        .as(key.name())
                        .containsExactlyElementsOf(expected);
            }
        }
    }
}
