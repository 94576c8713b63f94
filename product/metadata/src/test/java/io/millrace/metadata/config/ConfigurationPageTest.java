package io.millrace.metadata.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.config.keys.BrokerConfigs;
import io.millrace.metadata.config.keys.ConfigCatalogue;
import io.millrace.metadata.config.keys.ConfigKey;
import io.millrace.metadata.config.keys.GroupConfigs;
import io.millrace.metadata.config.keys.MetricsSubscriptionConfigs;
import io.millrace.metadata.config.keys.TopicConfigs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.TopicConfig;
import org.junit.jupiter.api.Test;

/** Generates docs/configuration.md with {@code -Dmillrace.docs=write}, and otherwise checks that it is up to date. */
class ConfigurationPageTest {
    private static final String COMMAND = "mvn -q -pl product/metadata -am test -Dtest=ConfigurationPageTest"
            + " -Dsurefire.failIfNoSpecifiedTests=false -Dmillrace.docs=write";

    private static final Path PAGE = Path.of("../..", "docs", "configuration.md");

    @Test
    void configurationPageIsUpToDate() throws Exception {
        String expected = page();
        if ("write".equals(System.getProperty("millrace.docs"))) {
            Files.createDirectories(PAGE.toAbsolutePath().normalize().getParent());
            Files.writeString(PAGE, expected);
        }
        assertThat(PAGE).as("Generate it with: " + COMMAND).exists();
        assertThat(Files.readString(PAGE)).as("Generate it with: " + COMMAND).isEqualTo(expected);
    }

    /** A line break or a vertical bar would break the table. */
    @Test
    void everyKeyHasOneLineOfDocumentation() {
        for (ConfigCatalogue catalogue : List.of(
                TopicConfigs.catalogue(),
                BrokerConfigs.catalogue(),
                GroupConfigs.catalogue(),
                MetricsSubscriptionConfigs.catalogue())) {
            assertThat(catalogue.keys())
                    .allSatisfy(key -> assertThat(key.doc()).as(key.name()).matches("[A-Z][^\\n|]{20,320}\\."));
        }
    }

    private static String page() {
        return """
            # Configuration

            <!-- Generated from metadata/src/main/java/io/millrace/metadata/config/keys. To update this page, run:
                 %s -->

            Names and defaults are those of Apache Kafka 4.4 where Kafka has the setting. Only these keys have other defaults:
            `default.replication.factor`, `group.share.max.record.lock.duration.ms`, `listeners`, `log.dir`, `min.insync.replicas`,
            `node.id`, `sasl.enabled.mechanisms`, `socket.receive.buffer.bytes` and `socket.send.buffer.bytes`.

            ## Set keys

            | Keys | Where to set them |
            |---|---|
            | Broker keys | In the file of `--config`, with `--set KEY=VALUE`, or in the environment: `%s` sets `num.partitions` |
            | Broker keys with the update mode `per-broker` or `cluster-wide` | Also while the broker runs, with Kafka's tools; `cluster-wide` ones also as the default of all brokers |
            | `ssl.*`, `sasl.*`, `max.connections` and `max.connection.creation.rate` of one listener | As `listener.name.NAME.KEY`, with the name of the listener in lower case. Its [key and trust store](security.md#server-certificates) can also be changed while the broker runs |
            | Topic keys and group keys | For each topic or group. The broker key in the same line holds the default |

            ## Use a configuration file of Apache Kafka

            Millrace accepts a `server.properties` of Kafka 2.0 to 4.4. One warning at startup names the keys that have no effect:
            those that are missing on this page, and those marked here. A key that is unknown to both Kafka and Millrace prevents
            startup, unless the file configures a plug-in of Kafka, to which the key may belong.

            Millrace has its own authorizer, and refuses plug-ins in `authorizer.class.name`: [ACLs](security.md#acls). Create users
            with `millrace user create`. Of the users in a `sasl.jaas.config` only those for PLAIN can log in:
            `listener.name.NAME.plain.sasl.jaas.config`.

            ## Broker keys

            | Key | Type | Default | Valid values | Update mode | Description |
            |---|---|---|---|---|---|
            %s
            ## Topic keys

            For tests, Kafka's `internal.segment.bytes` overrides `segment.bytes` and has no minimum.

            | Key | Type | Default | Valid values | Broker key | Description |
            |---|---|---|---|---|---|
            %s
            ## Group keys

            Keys that start with `consumer.` apply to consumer groups with the new protocol (`group.protocol=consumer`), those
            with `streams.` to Kafka Streams applications with `group.protocol=streams`, and all others to share groups. Set
            them with `kafka-configs --entity-type groups`.

            | Key | Type | Default | Valid values | Broker key | Description |
            |---|---|---|---|---|---|
            %s
            ## Client metrics keys

            The keys of a subscription, with which [clients push their metrics](reference/operations.md#metrics-of-clients). Set them with
            `kafka-client-metrics`, or `kafka-configs --entity-type client-metrics`.

            | Key | Type | Default | Valid values | Broker key | Description |
            |---|---|---|---|---|---|
            %s\
            """.formatted(
                        COMMAND,
                        StaticConfig.environmentVariable("num.partitions"),
                        brokerRows(),
                        rows(TopicConfigs.catalogue()),
                        rows(GroupConfigs.catalogue()),
                        rows(MetricsSubscriptionConfigs.catalogue()));
    }

    private static String brokerRows() {
        return BrokerConfigs.catalogue().keys().stream()
                .map(key -> row(key, updateMode(key)))
                .collect(Collectors.joining());
    }

    private static String updateMode(ConfigKey key) {
        return switch (key.scope()) {
            case PER_BROKER -> "per-broker";
            case CLUSTER_WIDE -> "cluster-wide";
            case READ_ONLY -> "read-only";
            case TOPIC, GROUP, CLIENT_METRICS -> throw new IllegalArgumentException(key.name() + " is no broker key");
        };
    }

    private static String rows(ConfigCatalogue catalogue) {
        return catalogue.keys().stream()
                .map(key -> row(
                        key,
                        key.brokerKeys().stream()
                                .map(synonym -> "`" + synonym.name() + "`")
                                .collect(Collectors.joining(", "))))
                .collect(Collectors.joining());
    }

    private static String row(ConfigKey key, String fifthColumn) {
        String defaultValue = key.defaultValue() == null ? "" : "`" + key.defaultValue() + "`";
        if (key.name().equals(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG)) {
            defaultValue = "`2` with three or more replicas, otherwise " + defaultValue;
        }
        return "| `%s` | %s | %s | %s | %s | %s |\n"
                .formatted(
                        key.name(),
                        key.type(),
                        defaultValue,
                        key.validValues().allowed(),
                        fifthColumn,
                        key.documentation());
    }
}
