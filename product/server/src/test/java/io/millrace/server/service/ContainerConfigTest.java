package io.millrace.server.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.server.BrokerConfig;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class ContainerConfigTest {
    private static BrokerConfig config(String... variables) {
        Map<String, String> environment = Stream.of(variables)
                .map(each -> each.split("=", 2))
                .collect(Collectors.toMap(each -> each[0], each -> each[1]));
        return ContainerConfig.of(Map.of("insecure", "true"), environment, Map.of());
    }

    @Test
    void advertisesLocalhostByDefault() {
        BrokerConfig config = config();

        assertThat(config.properties().values()).containsEntry("advertised.listeners", "PLAINTEXT://localhost:9092");
        assertThat(config.directories()).containsExactly(Path.of("/var/lib/millrace"));
    }

    @Test
    void doesNotAdvertiseLocalhostToOtherBrokers() {
        assertThat(config("MILLRACE_JOIN=a:9092").advertised()).isEmpty();
    }

    @Test
    void keepsConsoleOnLoopbackWhenListenersAreSet() {
        assertThat(config("MILLRACE_LISTEN=0.0.0.0:9092").properties().values()).doesNotContainKey("console.listen");
    }

    @Test
    void refusesOpenListenerByDefault() {
        assertThatThrownBy(() -> ContainerConfig.of(Map.of(), Map.of(), Map.of()))
                .hasMessageContainingAll("without TLS", "--insecure");
    }

    @Test
    void acceptsOpenListenerFromKafkaVariables() {
        BrokerConfig config = ContainerConfig.of(Map.of(), Map.of("KAFKA_LISTENERS", "PLAINTEXT://:9092"), Map.of());

        assertThat(config.listeners()).hasToString("[PLAINTEXT://:9092]");
    }

    @Test
    void refusesOpenListenerWhenInsecureIsFalse() {
        assertThatThrownBy(() -> config("MILLRACE_INSECURE=false")).hasMessageContaining("without TLS");
    }

    @Test
    void millraceVariablesOverrideKafkaVariables() {
        BrokerConfig config = config("KAFKA_NUM_PARTITIONS=2", "MILLRACE_NUM_PARTITIONS=3", "KAFKA_LOG_DIRS=/data");

        assertThat(config.properties().values()).containsEntry("num.partitions", "3");
        assertThat(config.directories()).containsExactly(Path.of("/data"));
    }

    @Test
    void decodesUnderscoresAndHyphensInNames() {
        assertThat(config("KAFKA_LISTENER_NAME_A__B___C_MAX_CONNECTIONS=5")
                        .properties()
                        .values())
                .containsEntry("listener.name.a_b-c.max.connections", "5");
    }

    @Test
    void joinsVotersAtThePortOfTheInterBrokerListener() {
        BrokerConfig config = config(
                "KAFKA_NODE_ID=2",
                "KAFKA_LISTENERS=CONTROLLER://:9093, HOST://:9092, INNER://:19092",
                "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=HOST:PLAINTEXT,INNER:PLAINTEXT",
                "KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER",
                "KAFKA_INTER_BROKER_LISTENER_NAME=INNER",
                "KAFKA_CONTROLLER_QUORUM_VOTERS=1@a:9093,2@b:9093");

        assertThat(config.listeners().toString()).isEqualTo("[INNER://:19092, HOST://:9092]");
        assertThat(config.join().toString()).isEqualTo("[JOIN://a:19092, JOIN://b:19092]");
    }

    @Test
    void onlyVoterJoinsNoCluster() {
        assertThat(config("KAFKA_NODE_ID=1", "KAFKA_CONTROLLER_QUORUM_VOTERS=1@localhost:9093")
                        .join())
                .isEmpty();
    }

    @Test
    void listsVariablesWithoutEffect() {
        var variables = KafkaImageVariables.of(Map.of("KAFKA_HEAP_OPTS", "-Xmx1g", "CLUSTER_ID", "prod", "HOME", "/"));

        assertThat(variables.settings()).isEmpty();
        assertThat(variables.ignored()).containsExactly("CLUSTER_ID", "KAFKA_HEAP_OPTS");
    }

    @Test
    void rejectsInvalidClusterId() {
        assertThatThrownBy(() -> config("MILLRACE_CLUSTER_ID=prod"))
                .hasMessageContaining("Invalid value prod for configuration cluster.id");
        assertThatThrownBy(() -> config("CLUSTER_ID=" + Uuid.ZERO_UUID)).hasMessageContaining("cluster.id");
    }
}
