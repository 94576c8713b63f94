package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.StringReader;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.junit.jupiter.api.Test;

/** Parses the configuration files that Kafka, its distributions and its operators ship. */
class KafkaPropertiesTest {
    private static final String COMMON = """
        num.network.threads=3
        num.io.threads=8
        socket.send.buffer.bytes=102400
        socket.receive.buffer.bytes=102400
        socket.request.max.bytes=104857600
        log.dirs=/tmp/kafka-logs
        num.partitions=1
        num.recovery.threads.per.data.dir=1
        offsets.topic.replication.factor=1
        transaction.state.log.replication.factor=1
        transaction.state.log.min.isr=1
        log.retention.hours=168
        log.retention.check.interval.ms=300000
        """;

    private static final String ZOOKEEPER = """
        broker.id=0
        zookeeper.connect=localhost:2181
        zookeeper.connection.timeout.ms=18000
        group.initial.rebalance.delay.ms=0
        """;

    private static final String LISTENER_PROTOCOLS = """
        listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_SSL:SASL_SSL
        """;

    private static final String COMBINED = LISTENER_PROTOCOLS + """
        process.roles=broker,controller
        node.id=1
        controller.quorum.voters=1@localhost:9093
        listeners=PLAINTEXT://:9092,CONTROLLER://:9093
        inter.broker.listener.name=PLAINTEXT
        advertised.listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093
        controller.listener.names=CONTROLLER
        """;

    private static final String BROKER = LISTENER_PROTOCOLS + """
        process.roles=broker
        node.id=2
        controller.quorum.bootstrap.servers=localhost:9093
        listeners=PLAINTEXT://localhost:9092
        inter.broker.listener.name=PLAINTEXT
        advertised.listeners=PLAINTEXT://localhost:9092
        controller.listener.names=CONTROLLER
        share.coordinator.state.topic.replication.factor=1
        share.coordinator.state.topic.min.isr=1
        """;

    private static final String CONTROLLER = """
        process.roles=controller
        node.id=1
        controller.quorum.bootstrap.servers=localhost:9093
        listeners=CONTROLLER://:9093
        advertised.listeners=CONTROLLER://localhost:9093
        controller.listener.names=CONTROLLER
        """;

    private static final String STRIMZI = """
        node.id=0
        process.roles=broker
        controller.listener.names=CONTROLPLANE-9090
        controller.quorum.voters=1@kafka-controller-1:9090
        listeners=REPLICATION-9091://0.0.0.0:9091,PLAIN-9092://0.0.0.0:9092
        advertised.listeners=REPLICATION-9091://kafka-0:9091,PLAIN-9092://kafka-0:9092
        listener.security.protocol.map=CONTROLPLANE-9090:SSL,REPLICATION-9091:SSL,PLAIN-9092:PLAINTEXT
        inter.broker.listener.name=REPLICATION-9091
        listener.name.controlplane-9090.ssl.keystore.location=/tmp/kafka/cluster.keystore.p12
        listener.name.replication-9091.ssl.keystore.location=/tmp/kafka/cluster.keystore.p12
        listener.name.replication-9091.ssl.keystore.type=PKCS12
        listener.name.replication-9091.ssl.truststore.location=/tmp/kafka/cluster.truststore.p12
        listener.name.replication-9091.ssl.client.auth=required
        sasl.enabled.mechanisms=
        ssl.endpoint.identification.algorithm=HTTPS
        authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
        super.users=User:CN=kafka,O=io.strimzi;User:CN=cluster-operator,O=io.strimzi
        config.providers=strimzienv
        config.providers.strimzienv.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider
        metric.reporters=io.strimzi.kafka.metrics.prometheus.ServerKafkaMetricsReporter
        prometheus.metrics.reporter.listener.enable=true
        inter.broker.protocol.version=3.9
        """;

    private static final String CONFLUENT = ZOOKEEPER + """
        confluent.license.topic.replication.factor=1
        confluent.metadata.topic.replication.factor=1
        confluent.security.event.logger.exporter.kafka.topic.replicas=1
        confluent.balancer.enable=true
        confluent.balancer.topic.replication.factor=1
        metric.reporters=io.confluent.metrics.reporter.ConfluentMetricsReporter
        confluent.metrics.reporter.bootstrap.servers=localhost:9092
        """;

    /** Allows insecure listeners, which these files have. */
    private static BrokerConfig parse(String text) {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(COMMON + text));
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
        Map<String, String> file = new HashMap<>();
        properties.stringPropertyNames().forEach(key -> file.put(key, properties.getProperty(key)));
        return BrokerConfig.of(file, Map.of(), Map.of("insecure", "true"));
    }

    @Test
    void acceptsFilesOfAllVersions() {
        for (String file : new String[] {ZOOKEEPER, COMBINED, BROKER, STRIMZI, CONFLUENT}) {
            assertThat(parse(file).properties().withoutEffect()).as(file).contains("num.io.threads");
        }
        assertThat(parse(COMBINED).listeners()).hasSize(1);
        assertThat(parse(STRIMZI).properties().withoutEffect())
                .contains("authorizer.class.name", "prometheus.metrics.reporter.listener.enable");
    }

    @Test
    void rejectsFileOfController() {
        assertThatThrownBy(() -> parse(CONTROLLER))
                .isInstanceOf(InvalidConfigurationException.class)
                .hasMessageContaining("controller.listener.names=CONTROLLER")
                .hasMessageContaining("no separate controllers");
    }
}
