package io.millrace.cli;

import static io.millrace.cli.InProcessCommands.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.PropertiesFile;
import io.millrace.server.BrokerConfig;
import io.millrace.server.BrokerServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows the manual on a broker that has been changed to TLS. */
@Timeout(180)
@Tag("system")
class ProductionSetupTest {
    private static final String PASSWORD = "a \"secret\" with \\ and ä€";

    @TempDir
    private static Path folder;

    private static BrokerServer broker;
    private static Path adminFile;
    private static InProcessCommands admin;

    @BeforeAll
    static void changeToTls() throws IOException {
        Path data = folder.resolve("data");
        InProcessCommands.broker(data, Map.of()).close();
        broker = BrokerServer.start(BrokerConfig.of(
                Map.of(),
                Map.of("MILLRACE_ADMIN_PASSWORD", PASSWORD),
                Map.of("data.dir", data.toString(), "listen", "SASL_SSL://127.0.0.1:0", "console.listen", "off")));
        adminFile = broker.clientProperties().orElseThrow();
        admin = with(adminFile);
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private static InProcessCommands with(Path file) {
        return new InProcessCommands("--timeout 60 --client-config " + file);
    }

    @Test
    void writesAFileThatLogsInAsTheNewUser() throws IOException {
        Path file = folder.resolve("ann.properties");
        for (String command : List.of("user create ann", "user create ann --replace")) {
            admin.run(command + " --random-password --write-client-config " + file);

            assertThat(with(file).run(ExitCode.FAILED, "acl list")).contains("Not authorized");
        }
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void replacedFileKeepsTheAddressesThatTheBrokerUpdates() throws IOException {
        String address = InProcessCommands.address(broker);
        Path file = Files.writeString(
                folder.resolve("ops.properties"),
                Files.readString(adminFile)
                        .replace("\"admin\"", "\"ops\"")
                        .replace(address, address + ",stopped:9092"));

        admin.run("user create ops --random-password --write-client-config " + file);

        assertThat(file).content().contains("the broker updates the next line", address + ",stopped:9092");
    }

    @Test
    void copiesCertificatesOfTrustStoresAndNoSecrets() throws Exception {
        Files.copy(folder.resolve("data/meta/ca.pem"), folder.resolve("PEM"));
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        try (var in = Files.newInputStream(folder.resolve("PEM"));
                var out = Files.newOutputStream(folder.resolve("PKCS12"))) {
            store.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
            store.store(out, "hidden".toCharArray());
        }
        for (String type : List.of("PEM", "PKCS12")) {
            Path own = Files.writeString(
                    folder.resolve("own.properties"),
                    Files.readString(adminFile).replaceAll("ssl\\.truststore.*", "")
                            + "basic.auth.user.info=admin:hidden\nssl.truststore.type=" + type
                            + "\nssl.truststore.location=" + folder.resolve(type)
                            + (type.equals("PEM") ? "" : "\nssl.truststore.password=hidden"));
            Path file = folder.resolve(type + ".properties");

            with(own).run("user create " + type + " --random-password --write-client-config " + file);

            assertThat(PropertiesFile.read("", file).keySet())
                    .isEqualTo(PropertiesFile.read("", adminFile).keySet());
            with(file).run("topic list");
        }
    }

    @Test
    void createsNoUserIfAPasswordWouldBeLost() {
        String create = "user create bob --random-password";
        admin.run(ExitCode.USAGE, create);
        assertThat(admin.run(ExitCode.USAGE, create + " --write-client-config " + adminFile))
                .contains("not a client file of user bob");
        assertThat(admin.run(ExitCode.FAILED, create + " --write-client-config " + adminFile.resolve("below")))
                .contains("Cannot write");

        assertThat(admin.run("user list")).doesNotContain("bob");
    }

    @Test
    void saysThatTheListenerRequiresTls() {
        var plain = new InProcessCommands("--timeout 1 --bootstrap " + InProcessCommands.address(broker));

        eventually(
                () -> assertThat(plain.run(ExitCode.UNREACHABLE, "topic list")).contains("requires TLS"));
    }

    @Test
    void warnsOfPrincipalsThatMatchNoClient() {
        String add = "acl add --topic orders --read ";
        assertThat(admin.run(add + "--principal Group:payments")).contains("Group:payments matches no client");
        assertThat(admin.run(add + "--user User:ann")).contains("exactly 'User:ann'");
        assertThat(admin.run(add + "--user app*")).contains("exactly 'app*'");
        assertThat(admin.run(add + "--user *")).doesNotContain("matches");
        assertThat(admin.run("config set super.users=User:admin;Group:ops")).contains("Group:ops matches no client");

        assertThat(admin.run(ExitCode.FAILED, "doctor --production")).contains("no client: Group:ops, Group:payments");
    }

    @Test
    void doctorRecommendsASettingThatConfigSetAccepts() {
        String advice = "config set auto.create.topics.enable=false";
        assertThat(admin.run("doctor")).doesNotContain(advice);
        assertThat(admin.run(ExitCode.FAILED, "doctor --production"))
                .contains(advice, "needs three brokers", "publish no metrics")
                .doesNotContain("lack TLS");

        admin.run(advice);

        assertThat(admin.run(ExitCode.FAILED, "doctor --production")).doesNotContain(advice);
    }
}
