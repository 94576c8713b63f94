package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerRegistration.Endpoint;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult.Refused;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.FeatureLevelRange;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.AdmitBroker;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.command.CommandProcessor;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AdminUserBootstrapTest {
    @TempDir
    private Path dataDirectory;

    private ClusterImage image = ClusterImage.EMPTY;

    @BeforeEach
    void foundCluster() {
        apply(new CreateCluster(Uuid.randomUuid(), FeatureLevel.LATEST));
        Uuid directory = Uuid.randomUuid();
        apply(new AdmitBroker(0, directory, "localhost:9092", null, FeatureLevelRange.KNOWN));
        apply(new RegisterBroker(new BrokerRegistration(0, directory, 0, List.of(), null, false)));
    }

    private void apply(MetadataCommand command) {
        Applied applied = CommandProcessor.apply(image, command);
        assertThat(applied.result()).isNotInstanceOf(Refused.class);
        image = applied.image();
    }

    private Optional<Path> start(Optional<Password> configured, boolean single) throws IOException {
        return new AdminUserBootstrap(() -> image, this::apply, dataDirectory)
                .createIfMissing(configured, single, false, (name, password) -> name + password);
    }

    @Test
    void createsUserInAClusterOnlyWithAConfiguredPassword() throws IOException {
        Optional<Password> configured = Optional.of(new Password("secret"));
        start(Optional.empty(), false);
        assertThat(image.users()).isEmpty();
        start(configured, false);
        assertThat(image.users()).containsOnlyKeys(AdminUserBootstrap.NAME);
    }

    @Test
    void returnsClientPropertiesOnlyFromStartThatCreatesUser() throws IOException {
        assertThat(start(Optional.empty(), true))
                .hasValueSatisfying(file -> assertThat(file).content().startsWith(AdminUserBootstrap.NAME));
        assertThat(start(Optional.empty(), true)).isEmpty();
    }

    @Test
    void makesTheFirstUserOfANewClusterASuperUser() throws IOException {
        start(Optional.empty(), true);
        assertThat(image.configs(new ConfigResource(ConfigResource.Type.BROKER, "")))
                .containsEntry("super.users", "User:admin");
    }

    @Test
    void createsUserBesidePlaintextOnlyOnRequest() {
        var plain = new Endpoint("OLD", "host", 9092, SecurityProtocol.PLAINTEXT);
        var tls = new Endpoint("NEW", "host", 9093, SecurityProtocol.SASL_SSL);
        assertThat(AdminUserBootstrap.listener(List.of(tls), false)).contains(tls);
        assertThat(AdminUserBootstrap.listener(List.of(plain, tls), true)).contains(tls);
        assertThat(AdminUserBootstrap.listener(List.of(plain, tls), false)).isEmpty();
        assertThat(AdminUserBootstrap.listener(List.of(plain), true)).isEmpty();
    }

    @Test
    void keepsAConfiguredPasswordOffTheDiskAtTheFirstStart() throws IOException {
        assertThat(start(Optional.of(new Password("secret")), true)).isEmpty();
        assertThat(dataDirectory).isEmptyDirectory();
    }
}
