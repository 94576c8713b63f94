package io.millrace.metadata.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.RandomCommands;
import io.millrace.metadata.command.CommandProcessor;
import io.millrace.metadata.config.ConfigChangePlanner.Op;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TieredTopicRulesTest {
    private static final String ENABLE = "remote.storage.enable";
    private static final ConfigResource TOPIC = new ConfigResource(ConfigResource.Type.TOPIC, "t");
    private static final Map<String, String> WITH_STORE = Map.of("remote.storage.url", "file:///archive");
    private static final Map<String, List<String>> CHOICES = new TreeMap<>(Map.of(
            ENABLE,
            List.of("true", "true", " TRUE", "false"),
            "remote.log.copy.disable",
            List.of("true", "false"),
            "remote.log.delete.on.disable",
            List.of("true", "false"),
            "cleanup.policy",
            List.of("delete", "delete", "", "compact", "delete,compact"),
            "retention.ms",
            List.of("-1", "0", "10"),
            "retention.bytes",
            List.of("-3", "-1", "0", "10"),
            "local.retention.ms",
            List.of("-2", "-1", "0", "10", "11"),
            "local.retention.bytes",
            List.of("-2", "-1", "0", "10", "11"),
            "remote.copy.lag.ms",
            List.of("-1", "0", "10", "11"),
            "remote.copy.lag.bytes",
            List.of("-1", "0", "10", "11")));

    private static EffectiveConfig broker(Map<String, String> file) {
        return new EffectiveConfig(0, StaticConfig.parse(file));
    }

    private static ClusterImage image(Map<String, String> topic) {
        ClusterImage image = ClusterImage.EMPTY;
        for (MetadataCommand command : RandomCommands.newCluster()) {
            image = CommandProcessor.apply(
                            image,
                            command instanceof CreateCluster
                                    ? new CreateCluster(Uuid.ONE_UUID, FeatureLevel.LATEST)
                                    : command)
                    .image();
        }
        return CommandProcessor.apply(image, new CreateTopic("t", new Uuid(1, 2), List.of(List.of(0)), topic))
                .image();
    }

    /** Kafka answers both of its exceptions with INVALID_CONFIG. */
    private static String refusal(Runnable check) {
        try {
            check.run();
            return "";
        } catch (InvalidConfigurationException | ConfigException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private static String firstSentence(String message) {
        return message.replaceFirst("(\\. | because |\\.$).*", "");
    }

    @Test
    void acceptsAndRejectsTheSameConfigurationsAsKafka() {
        Random random = new Random(Long.getLong("seed", 1));
        ClusterImage plain = image(Map.of());
        ClusterImage tiered = image(Map.of(ENABLE, "true"));
        ConfigChangePlanner with = new ConfigChangePlanner(broker(WITH_STORE));
        ConfigChangePlanner without = new ConfigChangePlanner(broker(Map.of()));
        Set<String> outcomes = new HashSet<>();
        for (int round = 0; round < 3000; round++) {
            Map<String, String> values = new TreeMap<>();
            CHOICES.forEach((key, choices) -> {
                if (random.nextInt(key.equals(ENABLE) ? 8 : 2) > 0) {
                    values.put(key, choices.get(random.nextInt(choices.size())));
                }
            });
            boolean hasStore = round % 10 > 0;
            ConfigChangePlanner planner = hasStore ? with : without;
            ClusterImage image = hasStore && random.nextBoolean() ? tiered : plain;
            Map<String, String> before = image.configs(TOPIC);
            String expected = firstSentence(
                    refusal(() -> LogConfig.validate(before, values, Map.of("segment.ms", 1000L), hasStore)));

            assertThat(firstSentence(refusal(() -> planner.replaceAll(image, TOPIC, new HashMap<>(values)))))
                    .as("%s after %s", values, before)
                    .isEqualTo(expected);
            if (before.isEmpty()) {
                assertThat(firstSentence(refusal(() -> planner.newTopic(image, "new", new HashMap<>(values)))))
                        .as("%s", values)
                        .isEqualTo(expected);
            }
            outcomes.add(expected.replaceAll("-?\\d+", ""));
        }
        assertThat(outcomes).hasSize(12);
    }

    @Test
    void disablesOnlyTogetherWithDeletion() {
        ConfigChangePlanner planner = new ConfigChangePlanner(broker(WITH_STORE));
        ClusterImage image = image(Map.of(ENABLE, "true"));
        Op reset = new Op(ENABLE, OpType.DELETE, null);

        assertThat(refusal(() -> planner.incremental(image, TOPIC, List.of(reset))))
                .contains("remote.log.delete.on.disable=true");
        assertThat(refusal(() -> planner.incremental(
                        image, TOPIC, List.of(reset, new Op("remote.log.delete.on.disable", OpType.SET, "true")))))
                .isEmpty();
        assertThat(refusal(() ->
                        planner.incremental(image, TOPIC, List.of(new Op("cleanup.policy", OpType.APPEND, "compact")))))
                .contains("only supports topics with cleanup.policy=delete");
    }

    @ParameterizedTest
    @ValueSource(strings = {ENABLE, "restore.point.enable"})
    void needsAnOrdinaryTopic(String key) {
        ClusterImage image = image(Map.of());
        ConfigChangePlanner planner = new ConfigChangePlanner(broker(WITH_STORE));

        assertThat(refusal(() -> planner.newTopic(image, "a", Map.of(key, "true"))))
                .isEmpty();

        assertThat(refusal(() -> planner.newTopic(image, "__consumer_offsets", Map.of(key, "true"))))
                .contains("internal topic");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "remote.storage.url",
                "remote.storage.s3.endpoint",
                "millrace.remote.url",
                "millrace.remote.marker"
            })
    void clientsCannotChooseTheStore(String key) {
        ClusterImage image = image(Map.of());

        assertThatThrownBy(() -> new ConfigChangePlanner(broker(WITH_STORE))
                        .replaceAll(image, new ConfigResource(ConfigResource.Type.BROKER, ""), Map.of(key, "")))
                .isInstanceOfAny(InvalidRequestException.class, InvalidConfigurationException.class)
                .hasMessageContaining(key);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "logs",
                "/mnt/a",
                "file://mnt/a",
                "file:///",
                "file:///a b",
                "s3://",
                "s3://logs//a",
                "s3://logs/../a",
                "gs://logs"
            })
    void rejectsInvalidUrls(String url) {
        assertThat(refusal(() -> broker(Map.of("remote.storage.url", url)))).contains(url, "s3://BUCKET");
    }

    @Test
    void describesKafkasSwitchAsTheUrlSetsIt() {
        String key = "remote.log.storage.system.enable";

        assertThat(broker(WITH_STORE).brokerValues(ClusterImage.EMPTY).bool(key))
                .isTrue();
        assertThat(broker(Map.of(key, "true")).brokerValues(ClusterImage.EMPTY).bool(key))
                .isFalse();
        assertThat(StaticConfig.parse(Map.of(key, "true")).withoutEffect()).containsExactly(key);
    }

    @Test
    void resolvesValuesThatReferToOtherKeys() {
        EffectiveConfig broker = broker(Map.of(
                "log.local.retention.ms", "5",
                "log.local.retention.bytes", "6",
                "log.remote.copy.lag.ms", "3",
                "log.remote.copy.lag.bytes", "4"));
        Map<String, String> own = Map.of(
                ENABLE,
                "true",
                "retention.ms",
                "70",
                "local.retention.ms",
                "-2",
                "local.retention.bytes",
                "8",
                "remote.copy.lag.ms",
                "-1",
                "remote.copy.lag.bytes",
                "-1",
                "restore.point.enable",
                "true");

        assertThat(tiering(broker, Map.of())).isEqualTo(new TopicTiering(false, false, 5, 6, 3, 4));
        assertThat(tiering(broker, own)).isEqualTo(new TopicTiering(true, false, 70, 8, 70, 8));
        assertThat(tiering(broker, Map.of("remote.log.copy.disable", "true", "retention.ms", "70")))
                .isEqualTo(new TopicTiering(false, true, 70, -1, 3, 4));
    }

    private static TopicTiering tiering(EffectiveConfig broker, Map<String, String> own) {
        return TopicTiering.of(broker.topicValues(ClusterImage.EMPTY, own));
    }

    @Test
    void onlyTieringNeedsAStoreBecauseRestorePointsAreTheDefault() {
        ClusterImage image = image(Map.of());
        ConfigChangePlanner planner = new ConfigChangePlanner(broker(Map.of()));

        assertThat(refusal(() -> planner.newTopic(image, "a", Map.of(ENABLE, "true"))))
                .contains("remote.storage.url");
        assertThat(refusal(() -> planner.newTopic(image, "a", Map.of("restore.point.enable", "true"))))
                .isEmpty();
    }
}
