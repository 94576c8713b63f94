package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.ConfigCatalogue;
import io.millrace.metadata.config.keys.ConfigKey;
import io.millrace.metadata.config.keys.TopicConfigs;
import io.millrace.replication.partition.SchemaRules;
import io.millrace.replication.partition.TopicSettings;
import io.millrace.server.BrokerKeyEffects.Effect;
import io.millrace.server.settings.TopicSettingsResolver;
import io.millrace.storage.LogConfig;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.pcollections.HashTreePMap;

/**
 * Checks that each key which is reported as effective changes a setting. This fails for a new key without an entry: add
 * the setting that the key changes, or report the key as one without effect.
 */
class EveryKeyHasItsEffectTest {
    /** Keys that other modules read from the cluster metadata, with the tests of their effect. */
    private static final Set<String> TESTED_ELSEWHERE = Set.of(
            "unclean.leader.election.enable", // PartitionChangeTest
            "leader.replication.throttled.replicas", // ReplicationThrottleTest
            "follower.replication.throttled.replicas", // ReplicationThrottleTest
            "errors.deadletterqueue.group.enable", // ShareGroupIT
            "oidc.issuer", // SingleSignOnTest
            "console.public.url", // ConsoleIT
            "console.schema.registry.basic.auth.user.info", // ConsoleSchemasTest
            "console.schema.registry.bearer.auth.token", // HttpRegistryTransportTest
            "console.schema.registry.ssl.truststore.location", // HttpRegistryTransportTest
            "console.schema.registry.ssl.truststore.password", // HttpRegistryTransportTest
            "console.schema.registry.ssl.truststore.type", // HttpRegistryTransportTest
            "console.schema.registry.url", // ConsoleSchemasTest
            "metrics.otlp.endpoint", // OtlpExporterTest
            "metrics.otlp.headers", // OtlpExporterTest
            "metrics.otlp.interval.ms", // OtlpExporterTest
            "metrics.partitions.max", // KafkaMetricNamesIT
            "local.retention.bytes", // TieredTopicRulesTest
            "local.retention.ms", // TieredTopicRulesTest
            "log.local.retention.bytes", // TieredTopicRulesTest
            "log.local.retention.ms", // TieredTopicRulesTest
            "log.remote.copy.lag.bytes", // TieredTopicRulesTest
            "log.remote.copy.lag.ms", // TieredTopicRulesTest
            "remote.copy.lag.bytes", // TieredTopicRulesTest
            "remote.copy.lag.ms", // TieredTopicRulesTest
            "remote.log.copy.disable", // TieredTopicRulesTest
            "remote.log.delete.on.disable", // TieredTopicRulesTest
            "remote.log.storage.system.enable", // TieredTopicRulesTest
            "restore.point.enable", // TieredTopicRulesTest
            "replication.transport", // ZonesIT
            "preferred.leader.rack", // ZonesIT
            "remote.storage.enable"); // TieredTopicRulesTest

    private static final String LEVEL = ".level";

    private static final Map<String, TopicEffect> TOPIC = topicEffects();
    private static final Map<String, Effect> BROKER = brokerEffects();

    /** As {@link Effect}, for a topic key. */
    private record TopicEffect(String value, Function<TopicSettings, Object> setting, Object expected) {}

    private static Map<String, TopicEffect> topicEffects() {
        Map<String, TopicEffect> all = new HashMap<>();
        all.put(
                "durability",
                new TopicEffect("memory", s -> s.log().durability().name(), "MEMORY"));
        all.put("segment.bytes", new TopicEffect("2000000", s -> s.log().segmentBytes(), 2_000_000));
        all.put("segment.ms", new TopicEffect("7200000", s -> s.log().segmentMs(), 7_200_000L));
        all.put("segment.jitter.ms", new TopicEffect("7200000", s -> s.log().segmentJitterMs(), 7_200_000L));
        all.put("segment.index.bytes", new TopicEffect("5000", s -> s.log().segmentIndexBytes(), 5000));
        all.put("index.interval.bytes", new TopicEffect("5", s -> s.log().indexIntervalBytes(), 5));
        all.put("file.delete.delay.ms", new TopicEffect("5", s -> s.log().fileDeleteDelayMs(), 5L));
        all.put("retention.ms", new TopicEffect("7200000", s -> s.log().retentionMs(), 7_200_000L));
        all.put("retention.bytes", new TopicEffect("5", s -> s.log().retentionBytes(), 5L));
        all.put(
                "cleanup.policy",
                new TopicEffect("compact", s -> s.log().cleanup().compacts(), true));
        all.put("delete.retention.ms", new TopicEffect("5", s -> compaction(s).deleteRetentionMs(), 5L));
        all.put(
                "min.cleanable.dirty.ratio",
                new TopicEffect("0.1", s -> compaction(s).minDirtyRatio(), 0.1));
        all.put("min.compaction.lag.ms", new TopicEffect("5", s -> compaction(s).minLagMs(), 5L));
        all.put("max.compaction.lag.ms", new TopicEffect("5", s -> compaction(s).maxLagMs(), 5L));
        all.put("max.message.bytes", new TopicEffect("5", s -> s.log().maxMessageBytes(), 5));
        all.put("max.decompressed.message.bytes", new TopicEffect("5", TopicSettings::maxDecompressedBytes, 5));
        all.put(
                "message.timestamp.type",
                new TopicEffect("LogAppendTime", s -> s.log().timestampType(), TimestampType.LOG_APPEND_TIME));
        all.put("message.timestamp.before.max.ms", new TopicEffect("5", TopicSettings::timestampBeforeMaxMs, 5L));
        all.put("message.timestamp.after.max.ms", new TopicEffect("5", TopicSettings::timestampAfterMaxMs, 5L));
        all.put("min.insync.replicas", new TopicEffect("2", TopicSettings::minInSyncReplicas, 2));
        all.put(
                "compression.type",
                new TopicEffect("lz4", s -> String.valueOf(s.compression()), String.valueOf(CompressionType.LZ4)));
        for (String type : Set.of("gzip", "lz4", "zstd")) {
            all.put("compression." + type + ".level", new TopicEffect("2", TopicSettings::compressionLevel, 2));
        }
        addSchemaEffects(all, "key", settings -> settings.schemas().key());
        addSchemaEffects(all, "value", settings -> settings.schemas().value());
        return all;
    }

    private static void addSchemaEffects(
            Map<String, TopicEffect> all, String part, Function<TopicSettings, SchemaRules.Rule> rule) {
        all.put(
                "confluent." + part + ".schema.validation",
                new TopicEffect("true", s -> rule.apply(s).depth(), SchemaRules.Depth.ID));
        all.put(
                part + ".schema.payload.validation",
                new TopicEffect("true", s -> rule.apply(s).depth(), SchemaRules.Depth.PAYLOAD));
        all.put(
                "confluent." + part + ".subject.name.strategy",
                new TopicEffect(
                        "io.confluent.kafka.serializers.subject.TopicRecordNameStrategy",
                        s -> rule.apply(s).strategy(),
                        TopicConfigs.Validation.Strategy.TOPIC_RECORD));
    }

    private static LogConfig.Compaction compaction(TopicSettings settings) {
        return settings.log().cleanup().compaction();
    }

    /** Includes keys that are defaults of topic keys. Some of them have another unit. */
    private static Map<String, Effect> brokerEffects() {
        Map<String, Effect> all = new HashMap<>(BrokerKeyEffects.all());
        for (ConfigKey key : TopicConfigs.catalogue().keys()) {
            TopicEffect effect = TOPIC.get(key.name());
            if (effect != null) {
                for (ConfigKey.Synonym synonym : key.brokerKeys()) {
                    String value = synonym.factor() == 1
                            ? effect.value()
                            : Long.toString(Long.parseLong(effect.value()) / synonym.factor());
                    all.put(
                            synonym.name(),
                            new Effect(
                                    value,
                                    config -> effect.setting().apply(settings(config, key, Map.of())),
                                    effect.expected()));
                }
            }
        }
        return all;
    }

    /** Resolves the settings of a topic. The key of a compression level has an effect only with that compression. */
    private static TopicSettings settings(BrokerConfig config, ConfigKey key, Map<String, String> topicConfigs) {
        Map<String, String> values = new HashMap<>(topicConfigs);
        if (key.name().endsWith(LEVEL)) {
            values.put(
                    "compression.type",
                    key.name().substring("compression.".length(), key.name().lastIndexOf(LEVEL)));
        }
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, "t");
        ClusterImage image = ClusterImage.of(
                1, Uuid.ONE_UUID, 1, Set.of(), Set.of(), HashTreePMap.singleton(topic, HashTreePMap.from(values)), 0);
        return new TopicSettingsResolver(0, new EffectiveConfig(0, config.properties())).settings(image, "t");
    }

    private static BrokerConfig parse(Map<String, String> file) {
        return BrokerConfig.of(file, Map.of(), Map.of());
    }

    private static Set<String> effective(ConfigCatalogue catalogue) {
        Set<String> names = new TreeSet<>();
        catalogue.keys().stream().filter(ConfigKey::hasEffect).forEach(key -> names.add(key.name()));
        names.removeAll(TESTED_ELSEWHERE);
        return names;
    }

    @Test
    void hasEntryForEachEffectiveKey() {
        assertThat(new TreeSet<>(TOPIC.keySet())).isEqualTo(effective(TopicConfigs.catalogue()));
        assertThat(new TreeSet<>(BROKER.keySet())).isEqualTo(effective(BrokerConfigs.catalogue()));
    }

    @Test
    void defaultCleanupPolicyDoesNotCompactTieredTopic() {
        BrokerConfig compacting = parse(Map.of("log.cleanup.policy", "compact,delete"));
        ConfigKey key = TopicConfigs.require("remote.storage.enable");

        LogConfig.Cleanup cleanup =
                settings(compacting, key, Map.of(key.name(), "true")).log().cleanup();

        assertThat(cleanup.compacts()).isFalse();
        assertThat(cleanup.deletes()).isTrue();
    }

    @TestFactory
    Stream<DynamicTest> topicKeyChangesSetting() {
        return TOPIC.entrySet().stream()
                .map(entry -> DynamicTest.dynamicTest(entry.getKey(), () -> {
                    ConfigKey key = TopicConfigs.catalogue().require(entry.getKey());
                    TopicEffect effect = entry.getValue();
                    assertThat(effect.setting().apply(settings(parse(Map.of()), key, Map.of())))
                            .isNotEqualTo(effect.expected());
                    assertThat(effect.setting()
                                    .apply(settings(parse(Map.of()), key, Map.of(key.name(), effect.value()))))
                            .isEqualTo(effect.expected());
                }));
    }

    @TestFactory
    Stream<DynamicTest> brokerKeyChangesSetting() {
        return BROKER.entrySet().stream()
                .map(entry -> DynamicTest.dynamicTest(entry.getKey(), () -> {
                    Effect effect = Objects.requireNonNull(entry.getValue());
                    assertThat(effect.setting().apply(parse(Map.of()))).isNotEqualTo(effect.expected());
                    assertThat(effect.setting().apply(parse(Map.of(entry.getKey(), effect.value()))))
                            .isEqualTo(effect.expected());
                }));
    }
}
