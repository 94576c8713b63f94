package io.millrace.compat.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.compat.Checkout;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.FreePort;
import io.millrace.compat.JavaClients;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** A Keycloak on loopback with the realm of {@code keycloak-realm.json}. Maven fetches it at the first use. */
final class Keycloak implements AutoCloseable {
    private static final String VERSION = "26.7.3";
    private static final Duration START_LIMIT = Duration.ofMinutes(10);

    private final int port = FreePort.next();
    private final ForkedCommand.Running server;

    /** @param folder an empty directory */
    Keycloak(Path folder, String consoleUrl) throws IOException {
        ForkedCommand.of("tar", "-xzf", archive().toString(), "--strip-components=1")
                .directory(folder)
                .run()
                .assertSucceeded();
        Files.writeString(
                Files.createDirectories(folder.resolve("data/import")).resolve("staff-realm.json"),
                Files.readString(Checkout.testClasses().resolve("keycloak-realm.json"))
                        .replace("CONSOLE_URL", consoleUrl));
        server = ForkedCommand.of(
                        folder.resolve("bin/kc.sh").toString(),
                        "start-dev",
                        "--import-realm",
                        "--http-host=127.0.0.1",
                        "--http-port=" + port)
                .environment("JAVA_HOME", System.getProperty("java.home"))
                .environment("JAVA_OPTS_APPEND", "-XX:TieredStopAtLevel=1")
                // Keycloak would look for SSSD on the machine's message bus.
                .environment("DBUS_SYSTEM_BUS_ADDRESS", "unix:path=" + folder.resolve("no-bus"))
                .environment("KC_BOOTSTRAP_ADMIN_USERNAME", "admin")
                .environment("KC_BOOTSTRAP_ADMIN_PASSWORD", "secret")
                .start();
    }

    private static Path archive() {
        Path archive = Checkout.moduleTarget().resolve("keycloak-quarkus-dist-" + VERSION + ".tar.gz");
        if (!Files.exists(archive)) {
            ForkedCommand.of(
                            Checkout.root().resolve("bin/maven").toString(),
                            "-B",
                            "-N",
                            "dependency:copy",
                            "-Dartifact=org.keycloak:keycloak-quarkus-dist:" + VERSION + ":tar.gz",
                            "-DoutputDirectory=" + Checkout.moduleTarget())
                    .directory(Checkout.root())
                    .timeout(START_LIMIT)
                    .run()
                    .assertSucceeded();
        }
        return archive;
    }

    String issuer() {
        return "http://127.0.0.1:" + port + "/realms/staff";
    }

    void awaitReady() {
        await("Keycloak")
                .atMost(START_LIMIT)
                .pollInterval(Duration.ofSeconds(1))
                .failFast(() -> assertThat(server.process().isAlive())
                        .as(() -> server.outSoFar() + server.errSoFar())
                        .isTrue())
                .ignoreExceptions()
                .untilAsserted(this::adminToken);
    }

    void removeFromGroup(String userId, String groupId) throws IOException, InterruptedException {
        send(request("/admin/realms/staff/users/" + userId + "/groups/" + groupId)
                .header("Authorization", "Bearer " + adminToken())
                .DELETE());
    }

    private String adminToken() throws IOException, InterruptedException {
        String answer = send(request("/realms/master/protocol/openid-connect/token")
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString(
                        "grant_type=password&client_id=admin-cli&username=admin&password=secret")));
        return new ObjectMapper().readTree(answer).path("access_token").asText();
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(issuer()).resolve(path)).timeout(JavaClients.LIMIT);
    }

    private static String send(HttpRequest.Builder request) throws IOException, InterruptedException {
        try (HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isBetween(200, 204);
            return response.body();
        }
    }

    @Override
    public void close() {
        List<ProcessHandle> children = server.process().descendants().toList();
        server.process().destroyForcibly();
        children.forEach(ProcessHandle::destroyForcibly);
        server.result(JavaClients.LIMIT);
    }
}
