package io.millrace.server.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerRegistration.Endpoint;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.command.CommandProcessor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClientFileUpdatesTest {
    private static final Endpoint OWN = endpoint(0, SecurityProtocol.SASL_SSL);

    @TempDir
    private Path directory;

    private static Endpoint endpoint(int broker, SecurityProtocol protocol) {
        return new Endpoint("CLIENTS", "host" + broker, 9092, protocol);
    }

    /** Registers three brokers, the last of which does not use TLS yet. */
    private String afterRegistrations(String text) throws IOException {
        Path file = Files.writeString(directory.resolve("client.properties"), text);
        var updates = new ClientFileUpdates(file, OWN, Runnable::run);
        ClusterImage image = CommandProcessor.apply(
                        ClusterImage.EMPTY, new CreateCluster(new Uuid(1, 2), FeatureLevel.LATEST))
                .image();
        for (int id = 0; id < 3; id++) {
            var endpoints = List.of(endpoint(id, id < 2 ? SecurityProtocol.SASL_SSL : SecurityProtocol.PLAINTEXT));
            var applied = CommandProcessor.apply(
                    image, new RegisterBroker(new BrokerRegistration(id, new Uuid(3, id), 0, endpoints, null, false)));
            updates.changed(image, applied.image(), applied.delta());
            image = applied.image();
        }
        return Files.readString(file);
    }

    @Test
    void addsBrokersWithTheSameListener() throws IOException {
        assertThat(afterRegistrations(ClientFileUpdates.bootstrap(OWN, ClusterImage.EMPTY) + "\nacks=all\n"))
                .endsWith("\nbootstrap.servers=host0:9092,host1:9092\nacks=all\n");
    }

    @Test
    void keepsAddressesOfTheOperator() throws IOException {
        assertThat(afterRegistrations("bootstrap.servers=proxy:1\n")).isEqualTo("bootstrap.servers=proxy:1\n");
    }
}
