package io.millrace.metadata.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.RandomCommands;
import io.millrace.metadata.command.CommandProcessor;
import io.millrace.metadata.config.keys.ConfigKey;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The expected descriptions are those of Apache Kafka 4.4 after the same changes, with source names instead of numbers. */
class EffectiveConfigTest {
    private static final ConfigResource TOPIC = new ConfigResource(ConfigResource.Type.TOPIC, "t");
    private static final ConfigResource BROKER = new ConfigResource(ConfigResource.Type.BROKER, "0");
    private static final ConfigResource ALL_BROKERS = new ConfigResource(ConfigResource.Type.BROKER, "");

    private static final StaticConfig FILE =
            StaticConfig.parse(Map.of("log.segment.bytes", "1073741824", "log.retention.hours", "168", "node.id", "0"));

    private final EffectiveConfig effective = new EffectiveConfig(0, FILE);

    private static ClusterImage image(ConfigChange... changes) {
        ClusterImage image = ClusterImage.EMPTY;
        for (MetadataCommand command : RandomCommands.newCluster()) {
            image = CommandProcessor.apply(image, command).image();
        }
        image = CommandProcessor.apply(image, new CreateTopic("t", new Uuid(1, 2), List.of(List.of(0)), Map.of()))
                .image();
        return CommandProcessor.apply(image, new ChangeConfigs(List.of(changes)))
                .image();
    }

    private static ConfigChange set(ConfigResource resource, Map<String, String> values) {
        return new ConfigChange(resource, values, List.of());
    }

    private static String line(List<DescribedConfig> described, String name) {
        return described.stream()
                .filter(config -> config.key().name().equals(name))
                .map(config -> config.value() + " " + config.source() + " "
                        + config.synonyms().stream()
                                .map(synonym -> synonym.name() + "=" + synonym.value() + "@" + synonym.source())
                                .toList())
                .collect(Collectors.joining());
    }

    private static final ConfigChange[] CHANGES = {
        set(TOPIC, Map.of("retention.ms", "1000", "cleanup.policy", "compact,delete")),
        set(
                ALL_BROKERS,
                Map.of(
                        "log.retention.ms",
                        "5000",
                        "message.max.bytes",
                        "2000000",
                        "log.cleaner.io.buffer.size",
                        "600000")),
        set(BROKER, Map.of("message.max.bytes", "3000000", "compression.type", "gzip"))
    };

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "cleanup.policy|delete DEFAULT_CONFIG [log.cleanup.policy=delete@DEFAULT_CONFIG]",
                "retention.ms|604800000 DEFAULT_CONFIG []",
                "flush.ms|9223372036854775807 DEFAULT_CONFIG []",
                "segment.ms|604800000 DEFAULT_CONFIG []",
                "leader.replication.throttled.replicas| DEFAULT_CONFIG []",
                "segment.bytes|1073741824 STATIC_BROKER_CONFIG [log.segment.bytes=1073741824@STATIC_BROKER_CONFIG,"
                        + " log.segment.bytes=1073741824@DEFAULT_CONFIG]"
            })
    void describesUnchangedTopicsAsKafkaDoes(String key, String expected) {
        assertThat(line(effective.describeTopic(image(), "t"), key).strip()).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "cleanup.policy|compact,delete TOPIC_CONFIG [cleanup.policy=compact,delete@TOPIC_CONFIG,"
                        + " log.cleanup.policy=delete@DEFAULT_CONFIG]",
                "compression.type|gzip DYNAMIC_BROKER_CONFIG [compression.type=gzip@DYNAMIC_BROKER_CONFIG,"
                        + " compression.type=producer@DEFAULT_CONFIG]",
                "max.message.bytes|3000000 DYNAMIC_BROKER_CONFIG [message.max.bytes=3000000@DYNAMIC_BROKER_CONFIG,"
                        + " message.max.bytes=2000000@DYNAMIC_DEFAULT_BROKER_CONFIG,"
                        + " message.max.bytes=1048588@DEFAULT_CONFIG]",
                "retention.ms|1000 TOPIC_CONFIG [retention.ms=1000@TOPIC_CONFIG,"
                        + " log.retention.ms=5000@DYNAMIC_DEFAULT_BROKER_CONFIG,"
                        + " log.retention.hours=168@STATIC_BROKER_CONFIG, log.retention.hours=168@DEFAULT_CONFIG]"
            })
    void describesChangedTopicsAsKafkaDoes(String key, String expected) {
        assertThat(line(effective.describeTopic(image(CHANGES), "t"), key)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "node.id|0 STATIC_BROKER_CONFIG [node.id=0@STATIC_BROKER_CONFIG]",
                "broker.rack|null DEFAULT_CONFIG []",
                "log.retention.minutes|null DEFAULT_CONFIG []",
                "log.retention.hours|168 STATIC_BROKER_CONFIG [log.retention.hours=168@STATIC_BROKER_CONFIG,"
                        + " log.retention.hours=168@DEFAULT_CONFIG]",
                "log.retention.ms|5000 DYNAMIC_DEFAULT_BROKER_CONFIG"
                        + " [log.retention.ms=5000@DYNAMIC_DEFAULT_BROKER_CONFIG,"
                        + " log.retention.hours=168@STATIC_BROKER_CONFIG, log.retention.hours=168@DEFAULT_CONFIG]",
                "num.partitions|1 DEFAULT_CONFIG [num.partitions=1@DEFAULT_CONFIG]",
                "message.max.bytes|3000000 DYNAMIC_BROKER_CONFIG [message.max.bytes=3000000@DYNAMIC_BROKER_CONFIG,"
                        + " message.max.bytes=2000000@DYNAMIC_DEFAULT_BROKER_CONFIG,"
                        + " message.max.bytes=1048588@DEFAULT_CONFIG]"
            })
    void describesBrokersAsKafkaDoes(String key, String expected) {
        assertThat(line(effective.describeBroker(image(CHANGES)), key)).isEqualTo(expected);
    }

    @Test
    void describesKafkaKeysWithoutEffectThatAreSet() {
        assertThat(line(effective.describeBroker(image(CHANGES)), "log.cleaner.io.buffer.size"))
                .isEqualTo("600000 DYNAMIC_DEFAULT_BROKER_CONFIG"
                        + " [log.cleaner.io.buffer.size=600000@DYNAMIC_DEFAULT_BROKER_CONFIG]");
    }

    @Test
    void describesOnlySetValuesForTheDefaultOfAllBrokers() {
        List<DescribedConfig> described = effective.describeBrokerDefault(image(CHANGES));
        assertThat(described.stream().map(config -> config.key().name()))
                .containsExactly("log.cleaner.io.buffer.size", "log.retention.ms", "message.max.bytes");
        assertThat(line(described, "message.max.bytes"))
                .isEqualTo("2000000 DYNAMIC_DEFAULT_BROKER_CONFIG"
                        + " [message.max.bytes=2000000@DYNAMIC_DEFAULT_BROKER_CONFIG]");
    }

    /** The descriptions of thousands of topics must take little memory. */
    @Test
    void topicsWithEqualValuesShareDescriptions() {
        SharedConfigDescriptions topics = effective.describeTopics(image(set(TOPIC, Map.of("retention.ms", "1000"))));
        List<DescribedConfig> changed = topics.of("t");
        List<DescribedConfig> unchanged = topics.of("a");

        assertThat(topics.of("b")).isSameAs(unchanged);
        assertThat(changed).hasSameSizeAs(unchanged);
        for (int i = 0; i < changed.size(); i++) {
            if (changed.get(i).key().name().equals("retention.ms")) {
                assertThat(changed.get(i).value()).isEqualTo("1000");
                assertThat(unchanged.get(i).value()).isEqualTo("604800000");
            } else {
                assertThat(changed.get(i)).isSameAs(unchanged.get(i));
            }
        }
    }

    @Test
    void describesOnlyKeysThatNeedARestartAsReadOnly() {
        assertThat(effective.describeBroker(image()))
                .allMatch(config -> config.readOnly() == (config.key().scope() == ConfigKey.Scope.READ_ONLY))
                .anyMatch(DescribedConfig::readOnly);
        assertThat(effective.describeTopic(image(), "t"))
                .noneMatch(DescribedConfig::readOnly)
                .hasSize(47);
    }

    @ParameterizedTest
    @CsvSource({
        "log.retention.hours,2,retention.ms,7200000",
        "log.retention.minutes,3,retention.ms,180000",
        "log.retention.ms,4,retention.ms,4",
        "log.retention.hours,-1,retention.ms,-1",
        "log.roll.hours,1,segment.ms,3600000",
        "log.flush.scheduler.interval.ms,5,flush.ms,5",
        "message.max.bytes,99,max.message.bytes,99"
    })
    void topicsUseTheDefaultsOfTheirBroker(String brokerKey, String value, String topicKey, long expected) {
        EffectiveConfig other = new EffectiveConfig(0, StaticConfig.parse(Map.of(brokerKey, value)));
        assertThat(other.topicValues(image(), "t").longValue(topicKey)).isEqualTo(expected);
    }

    @Test
    void prefersMillisecondsToMinutesAndMinutesToHours() {
        EffectiveConfig other = new EffectiveConfig(
                0, StaticConfig.parse(Map.of("log.retention.hours", "1", "log.retention.minutes", "1")));
        assertThat(other.topicValues(image(), "t").longValue("retention.ms")).isEqualTo(60_000);
        assertThat(other.topicValues(image(CHANGES[1]), "t").longValue("retention.ms"))
                .isEqualTo(5000);
    }

    @Test
    void prefersTheDurabilityOfATopicToThatOfTheBroker() {
        EffectiveConfig memory = new EffectiveConfig(0, StaticConfig.parse(Map.of("durability", "memory")));
        assertThat(memory.topicValues(image(), "t").string("durability")).isEqualTo("memory");
        assertThat(memory.topicValues(image(set(TOPIC, Map.of("durability", "disk"))), "t")
                        .string("durability"))
                .isEqualTo("disk");
    }

    @Test
    void ignoresTheDynamicConfigurationOfOtherBrokers() {
        ConfigResource other = new ConfigResource(ConfigResource.Type.BROKER, "1");
        assertThat(effective
                        .topicValues(image(set(other, Map.of("message.max.bytes", "5"))), "t")
                        .intValue("max.message.bytes"))
                .isEqualTo(1048588);
    }

    @ParameterizedTest
    @CsvSource({"1,1", "2,2", "3,3", "4,3"})
    void describesADefaultReplicationFactorThatTheBrokersCanHold(int brokers, int factor) {
        ClusterImage image = newCluster();
        for (int id = 0; id < brokers; id++) {
            var broker = new BrokerRegistration(id, new Uuid(7, id), 0, List.of(), null, false);
            image = CommandProcessor.apply(image, new MetadataCommand.RegisterBroker(broker))
                    .image();
        }
        String key = "default.replication.factor";

        assertThat(line(effective.describeBroker(image), key)).startsWith(factor + " DEFAULT_CONFIG");
        assertThat(line(new EffectiveConfig(0, StaticConfig.parse(Map.of(key, "5"))).describeBroker(image), key))
                .startsWith("5 STATIC_BROKER_CONFIG");
    }

    @Test
    void changesAutoCreationWithoutARestart() {
        var planner = new ConfigChangePlanner(effective);
        var disable = List.of(new ConfigChangePlanner.Op("auto.create.topics.enable", OpType.SET, "false"));

        assertThat(effective.autoCreatesTopics(image(planner.incremental(newCluster(), ALL_BROKERS, disable))))
                .isFalse();
    }

    private static ClusterImage newCluster() {
        return CommandProcessor.apply(
                        ClusterImage.EMPTY, new MetadataCommand.CreateCluster(new Uuid(5, 6), FeatureLevel.LATEST))
                .image();
    }
}
