package io.millrace.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WorkerSettingsTest {
    private static Map<String, String> complete(boolean insecure, Map<String, String> given) {
        return new WorkerSettings(given, Path.of("plugins"), Optional.empty(), insecure).complete("here-1");
    }

    @ParameterizedTest
    @CsvSource({
        "listeners, http://:8083, SASL_SSL",
        "listeners, https://0.0.0.0:8083, SSL",
        "listeners, 'http://127.0.0.1:8083,http://127.0.0.1.example.com:8084', SASL_SSL",
        "admin.listeners, http://[::]:8084, PLAINTEXT"
    })
    void opensTheApiToOtherMachinesOnlyWithTlsAndLogins(String key, String listeners, String protocol) {
        Map<String, String> given = Map.of(key, listeners, "security.protocol", protocol);

        assertThatThrownBy(() -> complete(false, given)).hasMessageContaining("--insecure");
        assertThat(complete(true, given)).containsEntry(key, listeners);
    }

    @Test
    void advertisesItsOwnNameOnlyOnTheLoopbackAddress() {
        assertThat(complete(false, Map.of("listeners", "http://[::1]:8083")))
                .containsEntry("rest.advertised.host.name", "here-1");
        assertThat(complete(false, Map.of("listeners", "https://:8083", "security.protocol", "SASL_SSL")))
                .doesNotContainKey("rest.advertised.host.name");
    }

    @Test
    void givesEachGroupItsOwnTopicsWithTheClustersReplicationFactor() {
        assertThat(complete(false, Map.of("group.id", "etl")))
                .containsEntry("config.storage.topic", "__millrace_connect_configs_etl")
                .containsEntry("offset.storage.replication.factor", "-1")
                .containsEntry("exactly.once.source.support", "enabled");
    }

    @Test
    void offersPluginsOnlyTheConnectionWithUnresolvedReferences() {
        Map<String, String> offered = WorkerSettings.forPlugins(complete(
                false,
                Map.of(
                        "bootstrap.servers", "a:1",
                        "sasl.jaas.config", "${env:CONNECT_SECRET_LOGIN}",
                        "listeners.https.ssl.key.password", "of the API",
                        "admin.sasl.jaas.config", "of another user",
                        "value.converter.basic.auth.user.info", "of a registry")));

        assertThat(offered)
                .containsEntry("sasl.jaas.config", "${env:CONNECT_SECRET_LOGIN}")
                .containsEntry("config.providers.env.param.allowlist.pattern", "CONNECT_SECRET_.*")
                .containsOnlyKeys(
                        "bootstrap.servers",
                        "sasl.jaas.config",
                        "config.providers",
                        "config.providers.env.class",
                        "config.providers.env.param.allowlist.pattern");
    }

    @Test
    void decidesByTheValuesOfReferences() {
        Map<String, String> file = Map.of("bootstrap.servers", "${env:AT}", "security.protocol", "${env:HOW}");
        var settings = new WorkerSettings(file, Path.of("plugins"), Optional.empty(), false);

        assertThat(settings.withValues(Map.of("bootstrap.servers", "a:1", "security.protocol", "SASL_SSL"))
                        .hasLogins())
                .isTrue();
        assertThatThrownBy(() -> settings.withValues(file)).hasMessageContaining("${env:AT}, but no provider");
    }

    @Test
    void keepsWhatAFileOfApacheKafkaSets() {
        Map<String, String> file = Map.of(
                "group.id", "connect-cluster",
                "config.storage.topic", "connect-configs",
                "value.converter", "org.apache.kafka.connect.json.JsonConverter",
                "sasl.jaas.config", "worker",
                "producer.security.protocol", "SSL");

        assertThat(complete(false, file))
                .containsAllEntriesOf(file)
                .containsEntry("consumer.sasl.jaas.config", "worker")
                .doesNotContainKeys(
                        "producer.sasl.jaas.config", "value.converter.schemas.enable", "exactly.once.source.support");
    }
}
