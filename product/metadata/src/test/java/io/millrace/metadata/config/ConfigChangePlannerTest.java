package io.millrace.metadata.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.RandomCommands;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.command.CommandProcessor;
import io.millrace.metadata.config.ConfigChangePlanner.Op;
import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.ConfigValues;
import io.millrace.metadata.config.keys.ConnectionOverrides;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The expected error codes are those of Apache Kafka 4.4 for the same operations. */
class ConfigChangePlannerTest {
    private static final ConfigResource TOPIC = new ConfigResource(ConfigResource.Type.TOPIC, "t");
    private static final ConfigResource BROKER = new ConfigResource(ConfigResource.Type.BROKER, "0");
    private static final ConfigResource ALL_BROKERS = new ConfigResource(ConfigResource.Type.BROKER, "");

    private final ConfigChangePlanner planner = new ConfigChangePlanner(new EffectiveConfig(0, StaticConfig.EMPTY));

    private static ClusterImage image(Map<String, String> topicConfigs) {
        ClusterImage image = ClusterImage.EMPTY;
        for (MetadataCommand command : RandomCommands.newCluster()) {
            image = CommandProcessor.apply(image, command).image();
        }
        return CommandProcessor.apply(image, new CreateTopic("t", new Uuid(1, 2), List.of(List.of(0)), topicConfigs))
                .image();
    }

    private Map<String, String> after(Map<String, String> before, Op... ops) {
        ClusterImage image = image(before);
        ConfigChange change = planner.incremental(image, TOPIC, Arrays.asList(ops));
        return CommandProcessor.apply(image, new ChangeConfigs(List.of(change)))
                .image()
                .configs(TOPIC);
    }

    private void refused(ConfigResource resource, Errors error, Op... ops) {
        assertThatThrownBy(() -> planner.incremental(image(Map.of()), resource, Arrays.asList(ops)))
                .satisfies(e -> assertThat(Errors.forException(e)).isEqualTo(error));
    }

    private static Op op(String name, OpType type, @Nullable String value) {
        return new Op(name, type, value);
    }

    @Test
    void acceptsKeysOfTheControllerOnlyForAllBrokers() {
        Op enable = op("auto.repair.enable", OpType.SET, "true");
        assertThat(planner.incremental(image(Map.of()), ALL_BROKERS, List.of(enable))
                        .set())
                .containsKey(enable.name());
        refused(BROKER, Errors.INVALID_REQUEST, enable);
    }

    @Test
    void schemaValidationNeedsAKnownStrategy() {
        refused(TOPIC, Errors.INVALID_CONFIG, op("confluent.key.subject.name.strategy", OpType.SET, "org.example.Own"));
    }

    @Test
    void checksClientMetricsSubscriptions() {
        ConfigResource subscription = new ConfigResource(ConfigResource.Type.CLIENT_METRICS, "s");
        ConfigChange change = planner.incremental(
                image(Map.of()), subscription, List.of(op("match", OpType.SET, "client_id=a.*,client_source_port=1")));
        assertThat(change.set()).containsEntry("match", "client_id=a.*,client_source_port=1");
        refused(subscription, Errors.INVALID_REQUEST, op("no.such.key", OpType.SET, "1"));
        refused(subscription, Errors.INVALID_REQUEST, op("interval.ms", OpType.SET, "99"));
        refused(subscription, Errors.INVALID_CONFIG, op("interval.ms", OpType.SET, "soon"));
        refused(subscription, Errors.INVALID_CONFIG, op("match", OpType.SET, "client_id=("));
        refused(subscription, Errors.INVALID_CONFIG, op("match", OpType.SET, "planet=earth"));
        refused(subscription, Errors.INVALID_CONFIG, op("metrics", OpType.APPEND, "a"));
    }

    @Test
    void changesTheConnectionLimitOfOneListener() {
        String external = "listener.name.external.max.connections";
        ClusterImage before = image(Map.of());
        ConfigChange change = planner.incremental(before, ALL_BROKERS, List.of(op(external, OpType.SET, "7")));
        ClusterImage after = CommandProcessor.apply(before, new ChangeConfigs(List.of(change)))
                .image();
        ConfigValues values = new EffectiveConfig(0, StaticConfig.EMPTY).brokerValues(after);

        assertThat(values.intValue(external)).isEqualTo(7);
        assertThat(values.intValue("listener.name.internal.max.connections")).isEqualTo(Integer.MAX_VALUE);
        assertThat(values.intValue(BrokerConfigs.MAX_CONNECTIONS)).isEqualTo(Integer.MAX_VALUE);
    }

    @Test
    void rejectsConnectionLimitsThatLockOutAllClients() {
        String overrides = BrokerConfigs.MAX_CONNECTIONS_PER_IP_OVERRIDES;
        Op zero = op(BrokerConfigs.MAX_CONNECTIONS_PER_IP, OpType.SET, "0");
        refused(ALL_BROKERS, Errors.INVALID_REQUEST, zero);
        refused(ALL_BROKERS, Errors.INVALID_REQUEST, op(overrides, OpType.SET, "192.0.2.1"));
        Op exceptions = op(overrides, OpType.SET, "192.0.2.1:5,[2001:db8::1]:6");
        assertThat(planner.incremental(image(Map.of()), ALL_BROKERS, List.of(zero, exceptions)))
                .isNotNull();
        assertThat(ConnectionOverrides.parse("192.0.2.1:5, [2001:db8::1]:6"))
                .isEqualTo(Map.of("192.0.2.1", 5, "2001:db8::1", 6));
    }

    @Test
    void setsAndRemovesValues() {
        assertThat(after(
                        Map.of("retention.ms", "5", "segment.ms", "7"),
                        op("retention.bytes", OpType.SET, "9"),
                        op("retention.ms", OpType.SET, "6"),
                        op("segment.ms", OpType.DELETE, null),
                        op("nonsense", OpType.DELETE, null)))
                .isEqualTo(Map.of("retention.bytes", "9", "retention.ms", "6"));
    }

    @ParameterizedTest
    @CsvSource(
            nullValues = "-",
            value = {
                "-,APPEND,compact,'delete,compact'",
                "-,SUBTRACT,delete,''",
                "'',APPEND,compact,compact",
                "compact,APPEND,compact,compact",
                "compact,APPEND,'delete, compact','compact,delete'",
                "compact,SUBTRACT,delete,compact",
                "compact,SUBTRACT,compact,''",
                "'compact,delete',SUBTRACT,compact,delete"
            })
    void appendsToAndSubtractsFromLists(@Nullable String before, OpType type, String value, String expected) {
        Map<String, String> own = before == null ? Map.of() : Map.of("cleanup.policy", before);
        assertThat(after(own, op("cleanup.policy", type, value))).isEqualTo(Map.of("cleanup.policy", expected));
    }

    @ParameterizedTest
    @CsvSource({
        "nonsense,SET,1,INVALID_CONFIG",
        "'',SET,1,INVALID_CONFIG",
        "segment.bytes,SET,abc,INVALID_CONFIG",
        "segment.bytes,SET,1,INVALID_CONFIG",
        "segment.ms,SET,,INVALID_REQUEST",
        "cleanup.policy,APPEND,,INVALID_REQUEST",
        "cleanup.policy,SET,foo,INVALID_CONFIG",
        "cleanup.policy,APPEND,foo,INVALID_CONFIG",
        "segment.bytes,APPEND,1,INVALID_CONFIG",
        "segment.bytes,SUBTRACT,1,INVALID_CONFIG",
        "nonsense,APPEND,1,INVALID_CONFIG",
        "leader.replication.throttled.replicas,SET,abc,INVALID_CONFIG",
        "remote.storage.enable,SET,true,INVALID_CONFIG"
    })
    void rejectsInvalidTopicChangesWithTheErrorsOfKafka(
            String name, OpType type, @Nullable String value, Errors error) {
        refused(TOPIC, error, op(name, type, value));
    }

    @Test
    void rejectsDuplicateKeysAndContradictingValues() {
        refused(TOPIC, Errors.INVALID_REQUEST, op("segment.ms", OpType.SET, "1"), op("segment.ms", OpType.SET, "2"));
        refused(
                TOPIC,
                Errors.INVALID_CONFIG,
                op("min.compaction.lag.ms", OpType.SET, "1000"),
                op("max.compaction.lag.ms", OpType.SET, "10"));
    }

    @Test
    void rejectsUnknownAndInvalidTopicNames() {
        Op op = op("segment.ms", OpType.SET, "1");
        refused(new ConfigResource(ConfigResource.Type.TOPIC, "nope"), Errors.UNKNOWN_TOPIC_OR_PARTITION, op);
        refused(new ConfigResource(ConfigResource.Type.TOPIC, "a b"), Errors.INVALID_TOPIC_EXCEPTION, op);
        refused(new ConfigResource(ConfigResource.Type.TOPIC, ""), Errors.INVALID_REQUEST, op);
        refused(new ConfigResource(ConfigResource.Type.UNKNOWN, "x"), Errors.INVALID_REQUEST, op);
    }

    @ParameterizedTest
    @CsvSource({
        "0,log.dirs,SET,/x,INVALID_REQUEST",
        "'',node.id,SET,3,INVALID_REQUEST",
        "'',log.dirs,DELETE,,INVALID_REQUEST",
        "0,message.max.bytes,SET,x,INVALID_REQUEST",
        "0,message.max.bytes,SET,-3,INVALID_REQUEST",
        "'',min.insync.replicas,SET,0,INVALID_REQUEST",
        "'',cordoned.log.dirs,SET,/x,INVALID_REQUEST",
        "0,cordoned.log.dirs,SET,/x,INVALID_REQUEST",
        "0,message.max.bytes,APPEND,1,INVALID_CONFIG",
        "0,ssl.keystore.password,SET,secret,INVALID_REQUEST",
        "7,message.max.bytes,SET,1,INVALID_REQUEST",
        "x,message.max.bytes,SET,1,INVALID_REQUEST",
        "0,nonsense,SET,1,INVALID_CONFIG",
        "'',log.cleaner.threads,SET,0,INVALID_REQUEST",
        "'',log.cleaner.threads,SET,3,INVALID_REQUEST",
        "'',log.cleaner.dedupe.buffer.size,SET,1000000,INVALID_REQUEST",
        "0,num.io.threads,SET,0,INVALID_REQUEST",
        "0,remote.log.reader.threads,SET,-1,INVALID_REQUEST",
        "'',num.replica.fetchers,SET,3,INVALID_REQUEST",
        "'',group.consumer.assignment.interval.ms,SET,15001,INVALID_REQUEST",
        "'',super.users,SET,ann,INVALID_REQUEST"
    })
    void rejectsInvalidBrokerChanges(String broker, String name, OpType type, @Nullable String value, Errors error) {
        refused(new ConfigResource(ConfigResource.Type.BROKER, broker), error, op(name, type, value));
    }

    @Test
    void acceptsBrokerKeysOfKafkaWithoutEffect() {
        ConfigChange change = planner.incremental(
                image(Map.of()),
                ALL_BROKERS,
                List.of(
                        op("log.cleaner.threads", OpType.SET, "2"),
                        op("log.cleanup.policy", OpType.APPEND, "compact")));
        assertThat(change.set()).isEqualTo(Map.of("log.cleaner.threads", "2", "log.cleanup.policy", "delete,compact"));
        ConfigChange withoutEffect = planner.incremental(
                image(Map.of()), BROKER, List.of(op("principal.builder.class", OpType.SET, "java.lang.String")));
        assertThat(withoutEffect.set()).isEqualTo(Map.of("principal.builder.class", "java.lang.String"));
    }

    @Test
    void acceptsTopicKeysOfEarlierKafkaVersions() {
        Map<String, String> set = after(Map.of(), op("message.format.version", OpType.SET, "2.8"));
        assertThat(set).isEqualTo(Map.of("message.format.version", "2.8"));
        assertThat(KeysWithoutEffect.among(ConfigResource.Type.TOPIC, set.keySet()))
                .containsExactly("message.format.version");
        assertThat(after(set, op("message.format.version", OpType.DELETE, null)))
                .isEmpty();
    }

    @Test
    void replacingAllRemovesTheOtherValues() {
        ConfigChange change = planner.replaceAll(
                image(Map.of("retention.ms", "5", "segment.ms", "7")), TOPIC, Map.of("segment.ms", "8"));
        assertThat(change).isEqualTo(new ConfigChange(TOPIC, Map.of("segment.ms", "8"), List.of("retention.ms")));
    }

    @Test
    void keepsStoredFeatureLevelsWhenClientsRemoveAllValues() {
        var stored = new ChangeConfigs(
                List.of(new ConfigChange(ALL_BROKERS, Map.of("log.retention.ms", "5"), List.of())),
                List.of(StateParts.KAFKA_FEATURES.set("transaction.version", 1)));
        ClusterImage image = CommandProcessor.apply(image(Map.of()), stored).image();
        ConfigChange all = planner.replaceAll(image, ALL_BROKERS, Map.of());
        ConfigChange one =
                planner.incremental(image, ALL_BROKERS, List.of(op("transaction.version", OpType.DELETE, null)));

        ClusterImage after = CommandProcessor.apply(image, new ChangeConfigs(List.of(all, one)))
                .image();

        assertThat(all.remove()).containsExactly("log.retention.ms");
        assertThat(after.state().get(StateParts.KAFKA_FEATURES, "transaction.version"))
                .hasValue(1);
    }

    @Test
    void replacingAllRejectsUnknownKeysAndMissingValues() {
        Map<String, @Nullable String> missing = new HashMap<>();
        missing.put("segment.ms", null);
        for (Map<String, @Nullable String> values :
                List.of(missing, Map.<String, @Nullable String>of("nonsense", "1"))) {
            assertThatThrownBy(() -> planner.replaceAll(image(Map.of()), TOPIC, values))
                    .satisfies(e -> assertThat(Errors.forException(e))
                            .isEqualTo(values.equals(missing) ? Errors.INVALID_REQUEST : Errors.INVALID_CONFIG));
        }
    }

    @Test
    void checksTheConfigurationOfANewTopic() {
        Map<String, @Nullable String> missing = new HashMap<>();
        missing.put("segment.ms", null);
        assertThat(planner.newTopic(image(Map.of()), "new", Map.of("segment.ms", "8")))
                .isEqualTo(Map.of("segment.ms", "8"));
        for (Map<String, @Nullable String> values : List.of(
                missing,
                Map.<String, @Nullable String>of("nonsense", "1"),
                Map.<String, @Nullable String>of("segment.bytes", "1"),
                Map.<String, @Nullable String>of("min.compaction.lag.ms", "2", "max.compaction.lag.ms", "1"))) {
            assertThatThrownBy(() -> planner.newTopic(image(Map.of()), "new", values))
                    .isInstanceOf(InvalidConfigurationException.class);
        }
    }
}
