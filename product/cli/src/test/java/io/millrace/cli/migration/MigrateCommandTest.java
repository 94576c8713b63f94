package io.millrace.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.millrace.cli.command.ExitCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MigrateCommandTest {
    private LocalCluster source;
    private LocalCluster target;

    @BeforeAll
    void start(@TempDir Path data) throws IOException {
        source = new LocalCluster(data.resolve("source"), Map.of());
        target = new LocalCluster(data.resolve("target"), Map.of());
    }

    @AfterAll
    void stop() {
        source.close();
        target.close();
    }

    private String migrate(int exitCode, String options) {
        return target.run(exitCode, "migrate --once --from " + source.bootstrap() + ' ' + options);
    }

    @Test
    void verifiesACopyWithGapsThatConsumeSkips() throws Exception {
        source.run("topic create gaps");
        source.appendGap("gaps", 0, 1);
        source.produce("gaps", "a");
        source.appendGap("gaps", 2, 3);
        source.produce("gaps", "b");

        assertThat(migrate(ExitCode.DONE, "--topic gaps --verify")).contains("Verified all records", "Ready to switch");

        assertThat(target.run("consume gaps --until-end")).isEqualTo("a\nb\n");
    }

    @Test
    void isNotReadyWhileTheTargetRejectsASetting() {
        // Each thread needs 1 MB.
        target.run("config set log.cleaner.dedupe.buffer.size=1048576");
        source.run("config set log.cleaner.threads=2");
        source.run("config set log.cleaner.threads=4");

        assertThat(migrate(ExitCode.FAILED, "--exclude *"))
                .contains("The target rejects 1 of the settings (log.cleaner.threads=4", "Not ready to switch");
        assertThat(migrate(ExitCode.DONE, "--exclude * --allow-incomplete --json"))
                .contains("\"omissions\":[\"The target rejects", "\"readyToSwitch\":true");
    }

    @Test
    void asksTheTokenEndpointsThatTheUsersFilesName(@TempDir Path directory) throws Exception {
        List<String> asked = new CopyOnWriteArrayList<>();
        HttpServer provider = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        provider.createContext("/", exchange -> {
            asked.add(exchange.getRequestURI().getPath());
            exchange.sendResponseHeaders(401, -1);
            exchange.close();
        });
        provider.start();
        try {
            String settings = """
                security.protocol=SASL_PLAINTEXT
                sasl.mechanism=OAUTHBEARER
                sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required;
                sasl.login.callback.handler.class=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler
                sasl.oauthbearer.client.credentials.client.id=app
                sasl.oauthbearer.client.credentials.client.secret=secret
                sasl.oauthbearer.token.endpoint.url=http://127.0.0.1:\
                """ + provider.getAddress().getPort();

            migrate(ExitCode.FAILED, "--from-config " + Files.writeString(directory.resolve("old"), settings + "/old"));
            target.run(
                    ExitCode.FAILED,
                    "topic list --client-config " + Files.writeString(directory.resolve("new"), settings + "/new"));

            assertThat(asked).contains("/old", "/new");
        } finally {
            provider.stop(0);
        }
    }
}
