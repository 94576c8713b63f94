package io.millrace.server.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.server.BrokerConfig;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The variables of common Compose files for Kafka either work, or the refusal says what to change. Each test also follows that advice. */
class KafkaComposeFilesTest {
    private static final String APACHE = """
        KAFKA_PROCESS_ROLES=broker,controller
        KAFKA_NODE_ID=1
        KAFKA_CONTROLLER_LISTENER_NAMES=CONTROLLER
        KAFKA_CONTROLLER_QUORUM_VOTERS=1@one:9093
        KAFKA_LISTENERS=CONTROLLER://:9093,OUTER://:9092,INNER://:19092
        KAFKA_ADVERTISED_LISTENERS=OUTER://localhost:9092,INNER://one:19092
        KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=CONTROLLER:PLAINTEXT,INNER:PLAINTEXT,OUTER:PLAINTEXT
        KAFKA_INTER_BROKER_LISTENER_NAME=INNER
        KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR=1
        KAFKA_TRANSACTION_STATE_LOG_MIN_ISR=1
        KAFKA_SHARE_COORDINATOR_STATE_TOPIC_MIN_ISR=1
        KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS=0
        CLUSTER_ID=0123456789abcdefghijkA
        """;

    private static final String CONFLUENT = """
        KAFKA_ZOOKEEPER_CONNECT=zoo:2181
        KAFKA_BROKER_ID=1
        KAFKA_ADVERTISED_LISTENERS=PLAINTEXT_HOST://localhost:9094,PLAINTEXT://one:29092
        KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT
        KAFKA_JMX_PORT=9101
        KAFKA_LOG4J_LOGGERS=kafka.controller=INFO
        """;

    private static final String BITNAMI = """
        KAFKA_CFG_PROCESS_ROLES=controller,broker
        KAFKA_CFG_NODE_ID=0
        KAFKA_CFG_CONTROLLER_QUORUM_VOTERS=0@zero:9093
        KAFKA_CFG_CONTROLLER_LISTENER_NAMES=CONTROLLER
        KAFKA_CFG_LISTENERS=PLAINTEXT://:9092,CONTROLLER://:9093
        KAFKA_CFG_ADVERTISED_LISTENERS=PLAINTEXT://:9092
        KAFKA_KRAFT_CLUSTER_ID=0123456789abcdefghijkA
        """;

    private static final String THREE_VOTERS = "KAFKA_CONTROLLER_QUORUM_VOTERS=3@three:9093,1@one:9093,2@two:9093\n";
    private static final String JOINED = "[JOIN://one:19092, JOIN://two:19092, JOIN://three:19092]";
    private static final String INSECURE = "MILLRACE_INSECURE=true\n";
    private static final String USERS =
            "org.apache.kafka.common.security.plain.PlainLoginModule required user_a=\"b\";";

    /** A later line replaces an earlier one, and a line with only a name removes the variable. */
    private static BrokerConfig config(String variables, String... mountPoints) {
        return config(variables, new ContainerConfig.Disks(Set.of(mountPoints), false));
    }

    private static BrokerConfig config(String variables, ContainerConfig.Disks disks) {
        Map<String, String> environment = new HashMap<>();
        variables.lines().map(line -> line.split("=", 2)).forEach(line -> {
            environment.remove(line[0]);
            if (line.length == 2) {
                environment.put(line[0], line[1]);
            }
        });
        return ContainerConfig.of(Map.of(), environment, Map.of(), disks);
    }

    private static void assertRefused(String variables, String... advice) {
        assertThatThrownBy(() -> config(variables)).hasMessageContainingAll(advice);
    }

    @Test
    void apacheWithOneNodeWorks() {
        assertThat(config(APACHE).listeners()).hasToString("[INNER://:19092, OUTER://:9092]");
        assertThat(config(APACHE).join()).isEmpty();
    }

    @Test
    void apacheWithThreeCombinedNodesFormsOneCluster() {
        assertThat(config(APACHE + THREE_VOTERS).join()).hasToString(JOINED);
        assertThat(config(APACHE + THREE_VOTERS + "MILLRACE_JOIN=a:1,b:2").join())
                .hasToString("[JOIN://a:1, JOIN://b:2]");
    }

    @Test
    void apacheWithDynamicQuorumFormsOneCluster() {
        String dynamic = APACHE + "KAFKA_CONTROLLER_QUORUM_VOTERS\nKAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS=";

        assertThat(config(dynamic + "two:9093,one:9093").join()).hasToString("[JOIN://one:19092, JOIN://two:19092]");
        assertThat(config(dynamic + "one:9093").join()).isEmpty();
        assertRefused(dynamic + "two:9093", "KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS=two:9093", "MILLRACE_JOIN=");
    }

    @Test
    void apacheWithSeparateControllersNeedsJoin() {
        String broker = APACHE + THREE_VOTERS + "KAFKA_NODE_ID=4\nKAFKA_PROCESS_ROLES=broker\n";

        assertRefused(broker, "MILLRACE_JOIN=HOST:PORT", "remove KAFKA_CONTROLLER_QUORUM_VOTERS");
        assertRefused(
                APACHE + THREE_VOTERS + "KAFKA_PROCESS_ROLES=controller\nKAFKA_LISTENERS=CONTROLLER://:9093",
                "no separate controllers");
        assertThat(config(broker + "MILLRACE_JOIN=one:19092,two:19092,three:19092")
                        .join())
                .hasToString(JOINED);
    }

    @Test
    void nodesOnOneHostNeedJoin() {
        assertRefused(APACHE + "KAFKA_CONTROLLER_QUORUM_VOTERS=1@localhost:9093,2@localhost:9095", "MILLRACE_JOIN=");
    }

    @Test
    void apacheWithKeyStoreNeedsItsLocation() {
        String tls = APACHE + """
            KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=INNER:SSL,OUTER:SSL
            KAFKA_SSL_KEYSTORE_FILENAME=one.jks
            KAFKA_SSL_KEYSTORE_CREDENTIALS=password
            """;
        String location = "KAFKA_SSL_KEYSTORE_LOCATION=/etc/kafka/secrets/one.jks";

        assertRefused(tls, location, "KAFKA_SSL_KEYSTORE_PASSWORD");
        assertThat(config(tls + location).properties().values()).containsKey("ssl.keystore.location");
    }

    @Test
    void apacheWithJaasFileNeedsItsUsersInAVariable() {
        String jaas = "KAFKA_OPTS=-Djava.security.auth.login.config=/etc/kafka/secrets/jaas.conf\n";
        String sasl = APACHE + jaas + """
            KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=INNER:SASL_PLAINTEXT,OUTER:SASL_PLAINTEXT
            KAFKA_SASL_ENABLED_MECHANISMS=PLAIN
            KAFKA_SASL_MECHANISM_INTER_BROKER_PROTOCOL=PLAIN
            """;
        String variable = "KAFKA_LISTENER_NAME_INNER_PLAIN_SASL_JAAS_CONFIG=";

        assertRefused(sasl, "KAFKA_OPTS", variable);
        assertThat(config(sasl + variable + USERS).listeners()).hasSize(2);
        assertRefused(sasl + THREE_VOTERS + variable + USERS, "Use SASL_SSL");
        assertThat(config(APACHE + jaas).listeners()).as("without SASL").hasSize(2);
    }

    @Test
    void confluentWithOneBrokerListensOnTheAdvertisedPorts() {
        assertThat(config(CONFLUENT).listeners()).hasToString("[PLAINTEXT://:29092, PLAINTEXT_HOST://:9094]");
        assertThat(config(CONFLUENT + "MILLRACE_LISTENERS=PLAINTEXT://:1,PLAINTEXT_HOST://:2")
                        .listeners())
                .hasToString("[PLAINTEXT://:1, PLAINTEXT_HOST://:2]");
    }

    @Test
    void doesNotListenOnAdvertisedPortsThatAreOverridden() {
        assertThat(config(CONFLUENT + "MILLRACE_ADVERTISED_LISTENERS=PLAINTEXT://other:9092")
                        .listeners())
                .hasToString("[PLAINTEXT://:9092]");
    }

    @Test
    void namesAdvertisedListenersWithoutPortsOfTheirOwn() {
        for (String value : new String[] {"127.0.0.1", "PLAINTEXT://one:9092,PLAINTEXT_HOST://localhost:9092"}) {
            assertRefused(CONFLUENT + "KAFKA_ADVERTISED_LISTENERS=" + value, "listeners " + value, "NAME://HOST:PORT");
        }
    }

    @Test
    void furtherBrokersOfZooKeeperNeedJoin() {
        for (String id : new String[] {"KAFKA_BROKER_ID=0", "KAFKA_BROKER_ID=2", "KAFKA_BROKER_ID"}) {
            assertRefused(CONFLUENT + id, "KAFKA_ZOOKEEPER_CONNECT=zoo:2181", "MILLRACE_JOIN=");
            assertThat(config(CONFLUENT + id + "\nMILLRACE_JOIN=one:29092").join())
                    .hasSize(1);
        }
    }

    @Test
    void bitnamiClusterNeedsConsentToOpenListeners() {
        String cluster = BITNAMI + "KAFKA_CFG_CONTROLLER_QUORUM_VOTERS=0@zero:9093,1@one:9093\n";

        assertRefused(cluster, "without TLS", "MILLRACE_INSECURE=true");
        BrokerConfig config = config(cluster + INSECURE + "KAFKA_NUM_PARTITIONS=2\nKAFKA_CFG_NUM_PARTITIONS=3");
        assertThat(config.join()).hasToString("[JOIN://zero:9092, JOIN://one:9092]");
        assertThat(config.advertised()).hasToString("{PLAINTEXT=PLAINTEXT://:9092}");
        assertThat(config.newClusterId()).isPresent();
        assertThat(config.properties().values()).containsEntry("num.partitions", "3");
    }

    @Test
    void bitnamiWithSaslNeedsOtherVariablesForItsUsers() {
        String sasl = BITNAMI + INSECURE + """
            KAFKA_CFG_LISTENERS=SASL_PLAINTEXT://:9092,CONTROLLER://:9093
            KAFKA_CFG_ADVERTISED_LISTENERS=SASL_PLAINTEXT://localhost:9092
            KAFKA_CLIENT_USERS=a
            KAFKA_CLIENT_PASSWORDS=b
            """;
        String variable = "KAFKA_LISTENER_NAME_SASL__PLAINTEXT_PLAIN_SASL_JAAS_CONFIG=";

        assertRefused(sasl, "KAFKA_CLIENT_USERS", "MILLRACE_ADMIN_PASSWORD", variable);
        assertThat(config(sasl + variable + USERS).listeners()).hasSize(1);
        assertThat(config(sasl + "KAFKA_CLIENT_USERS\nMILLRACE_ADMIN_PASSWORD=long-enough")
                        .adminPassword())
                .isPresent();
    }

    @Test
    void refusesToStoreRecordsBesideTheVolume() {
        String single = BITNAMI + INSECURE;

        assertThatThrownBy(() -> config(single, "/bitnami", "/bitnami/kafka"))
                .hasMessageContaining("MILLRACE_LOG_DIRS=/bitnami/kafka");
        assertThat(config(single + "MILLRACE_LOG_DIRS=/bitnami/kafka", "/bitnami/kafka")
                        .directories())
                .containsExactly(Path.of("/bitnami/kafka"));
        assertThat(config(single, new ContainerConfig.Disks(Set.of("/bitnami/kafka"), true))
                        .directories())
                .as("of a broker that has run before")
                .containsExactly(Path.of("/var/lib/millrace"));
    }

    @Test
    void wurstmeisterWithHostNameNeedsAFileOfTopics() {
        String single = INSECURE + "KAFKA_ADVERTISED_HOST_NAME=192.0.2.7\nKAFKA_ADVERTISED_PORT=19092\n";

        assertRefused(single + "KAFKA_CREATE_TOPICS=orders:3:1", "--topics FILE");
        assertRefused(single + "KAFKA_ZOOKEEPER_CONNECT=zoo:2181", "remove KAFKA_ZOOKEEPER_CONNECT");
        assertRefused(single + "MILLRACE_INSECURE", "without TLS");
        assertThat(config(single).listeners()).hasToString("[PLAINTEXT://:9092]");
        assertThat(config(single).advertised()).hasToString("{PLAINTEXT=PLAINTEXT://192.0.2.7:19092}");
    }

    @Test
    void wurstmeisterWithCommandNeedsTheHostItself() {
        String swarm = """
            KAFKA_LISTENERS=INSIDE://:9092,OUTSIDE://:9094
            KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT
            KAFKA_ADVERTISED_LISTENERS=INSIDE://:9092,OUTSIDE://_{HOSTNAME_COMMAND}:9094
            """;

        assertRefused(swarm, "Write the host name");
        assertThat(config(swarm.replace("_{HOSTNAME_COMMAND}", "node")).advertised())
                .hasSize(2);
    }
}
