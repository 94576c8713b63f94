package io.millrace.compat.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.FreePort;
import io.millrace.compat.JavaClients;
import io.millrace.compat.MillraceWorker;
import io.millrace.compat.Prerequisite;
import io.millrace.compat.StartedBroker;
import io.millrace.compat.StartedCluster;
import io.millrace.compat.crash.Network;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Creates and edits a connector in the browser, with a worker that runs it. */
@DisabledIf("io.millrace.compat.BrokerUnderTest#isApacheKafka")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
// The fault and TLS cluster tests change network interfaces, at which Chromium aborts its requests.
@ResourceLock(StartedCluster.UNDER_LOAD)
@ResourceLock(Network.INTERFACES)
class ConnectorFormIT {
    private static final String SECRET = "s3cr3t-of-the-target";
    private static final String SEARCH = "Find or add a setting";

    @Test
    void showsErrorsAtTheirSettingsAndKeepsASecretThroughAnEdit(@TempDir Path profile, @TempDir Path files)
            throws IOException {
        Prerequisite.command("chromium");
        int port = FreePort.next();
        try (var broker = StartedBroker.start("ConnectorFormIT", Map.of("console.listen", Integer.toString(port)));
                var _ = MillraceWorker.withFileConnectors(files, broker);
                var browser = new Browser(profile)) {
            var clients = new JavaClients(broker.bootstrap());
            String topic = clients.createTopic("orders", 1);
            try (var producer = clients.producer()) {
                var _ = producer.send(new ProducerRecord<>(topic, "\"first\""));
            }
            browser.open("http://127.0.0.1:" + port + "/#/connectors");

            create(browser, topic, files.resolve("out"));
            await().atMost(JavaClients.LIMIT)
                    .untilAsserted(() -> assertThat(files.resolve("out")).hasContent("first"));
            edit(browser);

            await().atMost(JavaClients.LIMIT)
                    .untilAsserted(() -> assertThat(clients.readCommitted("__millrace_connect_configs", 1))
                            .filteredOn(record -> "connector-archive".equals(record.key()))
                            .last()
                            .satisfies(stored -> assertThat(stored.value())
                                    .contains("\"tasks.max\":\"2\"", "\"db.password\":\"" + SECRET + '"')
                                    .doesNotContain("errors.tolerance")));
            assertThat(browser.errors()).isEmpty();
        }
    }

    private static void create(Browser browser, String topic, Path file) {
        browser.press("Create connector");
        browser.enter("connector.class", "org.apache.kafka.connect.file.FileStreamSinkConnector");
        browser.enter("topics", topic);
        browser.enter("name", "archive");
        browser.enter("file", file.toString());
        browser.enter(SEARCH, "db.password");
        browser.press("Add db.password");
        browser.enter("db.password", SECRET);
        browser.enter(SEARCH, "tolerance");
        browser.enter("errors.tolerance", "some");
        browser.press("Create");
        browser.awaitText("Please correct: errors.tolerance");
        assertThat(browser.evaluate("document.querySelector('[aria-invalid]').closest('.setting').innerText")
                        .asText())
                .contains("errors.tolerance", "Invalid value some");
        browser.enter("errors.tolerance", "all");
        browser.press("Create");
        browser.awaitText("1 of 1");
    }

    private static void edit(Browser browser) {
        browser.press("Edit");
        browser.awaitText("Maximum number of tasks");
        assertThat(browser.evaluate("[...document.querySelectorAll('dialog input')].map(each => each.value).join()")
                        .asText())
                .contains("archive", "[hidden]")
                .doesNotContain(SECRET);
        browser.enter("db.password", "[hidden]2");
        browser.press("Save");
        browser.awaitText("Write the secret instead");
        browser.press("Close");

        browser.press("Edit");
        browser.enter("tasks.max", "2");
        browser.enter("errors.tolerance", "");
        browser.press("Check");
        browser.awaitText("The configuration is valid");
        browser.press("Save");
        browser.awaitText("2 of 2");
    }
}
