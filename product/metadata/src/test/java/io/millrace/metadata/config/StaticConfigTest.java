package io.millrace.metadata.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.ConfigValues;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class StaticConfigTest {
    @Test
    void acceptsServerPropertiesOfKafkaAndListsKeysWithoutEffect() {
        StaticConfig config = StaticConfig.parse(Map.of(
                "process.roles", "broker,controller",
                "node.id", "1",
                "controller.quorum.voters", "1@localhost:9093",
                "listeners", "PLAINTEXT://:9092",
                "num.io.threads", "3",
                "listener.name.internal.ssl.keystore.location", "/x",
                "listener.name.internal.ssl.provider", "x",
                "num.partitions", " 4 ",
                "log.retention.hours", "168"));
        assertThat(config.values())
                .isEqualTo(Map.of(
                        "node.id",
                        "1",
                        "listeners",
                        "PLAINTEXT://:9092",
                        "num.partitions",
                        "4",
                        "log.retention.hours",
                        "168",
                        "listener.name.internal.ssl.keystore.location",
                        "/x"));
        assertThat(config.withoutEffect())
                .containsExactly(
                        "controller.quorum.voters",
                        "listener.name.internal.ssl.provider",
                        "num.io.threads",
                        "process.roles");
    }

    @ParameterizedTest
    @CsvSource({
        "num.partitions,0,at least 1",
        "num.partitions,x,at least 1",
        "log.segment.bytes,1,at least 1048576",
        "durability,tape,'disk, memory'",
        "auto.create.topics.enable,maybe,true or false",
        "log.cleanup.policy,shred,'compact, delete'",
        "compression.gzip.level,10,'between 1 and 9 or equal to -1'",
        "log.retention.ms,0,'at least 1, or -1'",
        "node.id,-1,at least 0",
        "socket.request.max.bytes,3000000000,INT"
    })
    void errorOfAnInvalidValueNamesKeyValueAndValidValues(String key, String value, String range) {
        assertThatThrownBy(() -> StaticConfig.parse(Map.of(key, value)))
                .isInstanceOf(InvalidConfigurationException.class)
                .hasMessageContaining(key)
                .hasMessageContaining(value)
                .hasMessageContaining(range);
    }

    @ParameterizedTest
    @CsvSource({"num.partition,num.partitions", "log.retention.mss,log.retention.ms", "num.io.thread,num.io.threads"})
    void errorOfAnUnknownKeySuggestsASimilarOne(String key, String nearest) {
        assertThatThrownBy(() -> StaticConfig.parse(Map.of(key, "1")))
                .isInstanceOf(InvalidConfigurationException.class)
                .hasMessageContaining(key)
                .hasMessageContaining("Did you mean " + nearest + "?");
    }

    @Test
    void errorOfAnUnknownKeyHasNoSuggestionIfNoKeyIsSimilar() {
        assertThatThrownBy(() -> StaticConfig.parse(Map.of("nonsense", "1")))
                .hasMessage("Unknown broker config name: nonsense");
    }

    @Test
    void errorOfATopicKeySuggestsTheBrokerKeyWithItsDefault() {
        assertThatThrownBy(() -> StaticConfig.parse(Map.of("retention.ms", "1")))
                .hasMessage("Unknown broker config name: retention.ms. Did you mean log.retention.ms?");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "zookeeper.connect",
                "inter.broker.protocol.version",
                "log.message.format.version",
                "broker.id.generation.enable",
                "control.plane.listener.name",
                "delegation.token.master.key",
                "group.share.enable",
                "host.name",
                "listener.name.internal.sasl.login.class",
                "confluent.balancer.enable",
                "log.preallocate"
            })
    void acceptsKeysOfAllKafkaVersionsWithoutEffect(String key) {
        assertThat(StaticConfig.parse(Map.of(key, "true")).withoutEffect()).containsExactly(key);
    }

    @Test
    void acceptsUnknownKeysOnlyIfAPluginIsConfigured() {
        Map<String, String> plugin = Map.of("acme.reporter.url", "x", "metric.reporters", "acme.Reporter");
        assertThat(StaticConfig.parse(plugin).withoutEffect()).containsExactly("acme.reporter.url", "metric.reporters");
        assertThatThrownBy(() -> StaticConfig.parse(Map.of("acme.reporter.url", "x")))
                .hasMessage("Unknown broker config name: acme.reporter.url");
        assertThatThrownBy(() -> StaticConfig.parse(Map.of("num.partition", "1", "metric.reporters", "acme.Reporter")))
                .hasMessageContaining("Did you mean num.partitions?");
    }

    @Test
    void refusesAnAuthorizerWithOtherRulesThanKafkas() {
        assertThatThrownBy(() -> StaticConfig.parse(Map.of(KafkaAuthorizer.KEY, "org.acme.RangerAuthorizer")))
                .hasMessageContaining("org.acme.RangerAuthorizer cannot be loaded");
        assertThat(KafkaAuthorizer.isNamedIn(StaticConfig.parse(Map.of(KafkaAuthorizer.KEY, ""))))
                .isFalse();
        assertThat(KafkaAuthorizer.isNamedIn(
                        StaticConfig.parse(Map.of(KafkaAuthorizer.KEY, "kafka.security.authorizer.AclAuthorizer"))))
                .isTrue();
    }

    @Test
    void warnsOfKeysWithoutEffect() {
        assertThat(KeysWithoutEffect.warning(List.of("num.io.threads")))
                .hasValue("Configurations without effect in Millrace: num.io.threads");
        assertThat(KeysWithoutEffect.warning(List.of())).isEmpty();
    }

    @Test
    void reportsEachProblemInItsOwnLine() {
        assertThatThrownBy(() ->
                        StaticConfig.parse(Map.of("num.partitions", "0", "nonsense", "1", "fetch.max.bytes", "1")))
                .satisfies(
                        e -> assertThat(String.valueOf(e.getMessage()).lines()).hasSize(3));
    }

    @Test
    void rejectsValuesThatContradictEachOther() {
        assertThatThrownBy(() -> StaticConfig.parse(Map.of("queued.max.request.bytes", "1000")))
                .hasMessageContaining("queued.max.request.bytes=1000")
                .hasMessageContaining("socket.request.max.bytes=104857600");
        assertThatThrownBy(() -> StaticConfig.parse(Map.of("group.min.session.timeout.ms", "1800001")))
                .hasMessageContaining("group.max.session.timeout.ms=1800000");
    }

    @Test
    void acceptsTheFormerNameOfNodeId() {
        assertThat(StaticConfig.parse(Map.of("broker.id", "3")).values()).isEqualTo(Map.of("node.id", "3"));
        assertThat(StaticConfig.parse(Map.of("broker.id", "3", "node.id", "3")).values())
                .isEqualTo(Map.of("node.id", "3"));
        assertThatThrownBy(() -> StaticConfig.parse(Map.of("broker.id", "3", "node.id", "4")))
                .hasMessageContaining("node.id=4")
                .hasMessageContaining("contradicts 3");
    }

    @Test
    void readsKeysFromTheEnvironment() {
        assertThat(StaticConfig.fromEnvironment(Map.of(
                        "MILLRACE_NUM_PARTITIONS",
                        "3",
                        "MILLRACE_HOME",
                        "/opt",
                        "PATH",
                        "/bin",
                        "NUM_PARTITIONS",
                        "4")))
                .isEqualTo(Map.of("num.partitions", "3"));
        assertThat(StaticConfig.environmentVariable("log.retention.ms")).isEqualTo("MILLRACE_LOG_RETENTION_MS");
    }

    @Test
    void validatesValuesThatAreAddedDuringStartup() {
        assertThat(StaticConfig.EMPTY.with("node.id", "0").values()).isEqualTo(Map.of("node.id", "0"));
        assertThatThrownBy(() -> StaticConfig.EMPTY.with("node.id", "x"))
                .isInstanceOf(InvalidConfigurationException.class);
    }

    @Test
    void typedValuesIncludeDefaults() {
        ConfigValues values = EffectiveConfig.staticValues(StaticConfig.parse(Map.of("num.partitions", "7")));
        assertThat(values.intValue(BrokerConfigs.NUM_PARTITIONS)).isEqualTo(7);
        assertThat(values.intValue(BrokerConfigs.OFFSETS_TOPIC_REPLICATION_FACTOR))
                .isEqualTo(3);
        assertThat(values.longValue(BrokerConfigs.CONNECTIONS_MAX_IDLE_MS)).isEqualTo(600_000);
        assertThat(values.bool(BrokerConfigs.AUTO_CREATE_TOPICS_ENABLE)).isTrue();
        assertThat(values.list(BrokerConfigs.LISTENERS)).containsExactly("PLAINTEXT://127.0.0.1:9092");
        assertThat(values.find(BrokerConfigs.BROKER_RACK)).isEmpty();
        assertThat(values.doubleValue("log.cleaner.min.cleanable.ratio")).isEqualTo(0.5);
        assertThat(values.string("durability")).isEqualTo("disk");
    }
}
