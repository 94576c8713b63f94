package io.millrace.cli;

import static io.millrace.cli.InProcessCommands.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.command.ExitCode;
import io.millrace.server.BrokerServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A user without a password gets its permissions from groups. One certificate serves the broker and the client. */
@Timeout(300)
@Tag("system")
class CertificateGroupsTest {
    private static final String USER = "CN=app,O=Shop";
    private static final String PASSWORD = "store-password";

    private static Map<String, String> stores(Path file) throws Exception {
        List<String> keytool = new ArrayList<>(
                List.of(System.getProperty("java.home") + "/bin/keytool", "-keystore", file.toString()));
        keytool.addAll(List.of(
                "-genkeypair", "-keyalg", "EC", "-dname", USER, "-ext", "san=ip:127.0.0.1", "-storepass", PASSWORD));
        assertThat(new ProcessBuilder(keytool).start().waitFor()).isZero();
        Map<String, String> settings = new HashMap<>();
        for (String kind : List.of("ssl.keystore", "ssl.truststore")) {
            settings.putAll(Map.of(
                    kind + ".location", file.toString(), kind + ".type", "PKCS12", kind + ".password", PASSWORD));
        }
        return settings;
    }

    private static String options(BrokerServer broker, String listener) {
        return "--timeout 60 --bootstrap 127.0.0.1:"
                + Objects.requireNonNull(broker.addresses().get(listener)).getPort();
    }

    @Test
    void userOfACertificateGainsAndLosesThePermissionsOfItsGroups(@TempDir Path folder) throws Exception {
        Map<String, String> stores = stores(folder.resolve("keys.p12"));
        Path client = folder.resolve("client.properties");
        Files.writeString(
                client,
                "security.protocol=SSL\n"
                        + stores.entrySet().stream().map(Object::toString).collect(Collectors.joining("\n")));
        Map<String, String> settings = Map.of(
                "listen", "PLAINTEXT://127.0.0.1:0,SSL://127.0.0.1:0",
                "ssl.client.auth", "required",
                "super.users", "User:ANONYMOUS");
        try (BrokerServer broker = InProcessCommands.broker(folder.resolve("data"), stores, settings)) {
            var admin = new InProcessCommands(options(broker, "PLAINTEXT"));
            var app = new InProcessCommands(options(broker, "SSL") + " --client-config " + client);
            admin.run("acl add --principal Group:shop --role owner --prefix shop.");
            admin.run("acl add --principal Group:guests --topic shop.orders --describe --deny");
            assertThat(app.run(ExitCode.FAILED, "topic create shop.orders")).contains("uthoriz");

            admin.run("user groups " + USER + " --add shop");
            eventually(() -> app.run("topic create shop.orders"));

            admin.run("user groups " + USER + " --add guests");
            eventually(() -> assertThat(app.run("topic list")).doesNotContain("shop.orders"));

            admin.run("user groups " + USER + " --remove guests");
            eventually(() -> assertThat(app.run("topic list")).contains("shop.orders"));

            admin.run("user groups " + USER + " --remove shop");
            eventually(() -> assertThat(app.run("topic list")).doesNotContain("shop.orders"));
        }
    }
}
