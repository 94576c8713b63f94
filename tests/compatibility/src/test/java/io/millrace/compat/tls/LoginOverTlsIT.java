package io.millrace.compat.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.Checkout;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.Prerequisite;
import io.millrace.compat.StartedBroker;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a listener with SASL_SSL: clients can connect with the properties file that the broker creates. */
final class LoginOverTlsIT {
    @TempDir
    Path folder = Path.of("");

    @Test
    void clientPropertiesFileIsSufficientToConnect() throws IOException, GeneralSecurityException {
        Prerequisite.command("kcat");
        var certificate = Certificate.of(folder, "broker");
        var settings = Map.of(
                "listener.security.protocol.map",
                "PLAINTEXT:SASL_SSL",
                "ssl.keystore.location",
                certificate.pem().toString());
        try (var broker = StartedBroker.start("logins-over-tls", settings)) {
            var clientProperties = broker.home().resolve("data/client.properties");
            assertThat(broker.log()).contains("--client-config " + clientProperties);
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(clientProperties)))
                    .isEqualTo("rw-------");
            millrace("produce", "greetings", clientProperties)
                    .input("hello\n")
                    .run()
                    .assertSucceeded();

            assertThat(kcat(broker, certificate, clientProperties)
                            .run()
                            .assertSucceeded()
                            .lines())
                    .containsExactly("hello");
            broker.stop();
            broker.startAgain();
            assertThat(millrace("user", "list", clientProperties)
                            .run()
                            .assertSucceeded()
                            .out())
                    .contains("admin");
        }
    }

    private static ForkedCommand millrace(String command, String argument, Path clientProperties) {
        return ForkedCommand.of(
                Checkout.root().resolve("millrace").toString(),
                command,
                argument,
                "--client-config",
                clientProperties.toString());
    }

    /** Runs kcat with the password of the properties file, because kcat cannot read the file. */
    private static ForkedCommand kcat(StartedBroker broker, Certificate certificate, Path clientProperties)
            throws IOException {
        var properties = new Properties();
        try (Reader text = Files.newBufferedReader(clientProperties)) {
            properties.load(text);
        }
        var login = Objects.requireNonNull(properties.getProperty("sasl.jaas.config"));
        var password = login.substring(login.indexOf("password=\"") + 10, login.lastIndexOf('"'));
        return ForkedCommand.of(
                "kcat",
                "-m",
                "60",
                "-b",
                broker.bootstrap(),
                "-X",
                "security.protocol=SASL_SSL",
                "-X",
                "ssl.ca.location=" + certificate.certificate(),
                "-X",
                "sasl.mechanism=SCRAM-SHA-512",
                "-X",
                "sasl.username=admin",
                "-X",
                "sasl.password=" + password,
                "-C",
                "-t",
                "greetings",
                "-e",
                "-q");
    }
}
