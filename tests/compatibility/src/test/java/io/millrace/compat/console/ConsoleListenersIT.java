package io.millrace.compat.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.Checkout;
import io.millrace.compat.FreePort;
import io.millrace.compat.JavaClients;
import io.millrace.compat.MillraceWorker;
import io.millrace.compat.Prerequisite;
import io.millrace.compat.StartedBroker;
import io.millrace.compat.StartedCluster;
import io.millrace.compat.crash.Network;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** All jobs in the browser on each kind of listener, also those that need a worker or wait for a timeout. */
@DisabledIf("io.millrace.compat.BrokerUnderTest#isApacheKafka")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
// The fault and TLS cluster tests change network interfaces, at which Chromium aborts its requests.
@ResourceLock(StartedCluster.UNDER_LOAD)
@ResourceLock(Network.INTERFACES)
class ConsoleListenersIT {
    @Nested
    class Plaintext extends AllJobs {
        Plaintext() {
            super(SecurityProtocol.PLAINTEXT);
        }
    }

    @Nested
    class SaslPlaintext extends AllJobs {
        SaslPlaintext() {
            super(SecurityProtocol.SASL_PLAINTEXT);
        }
    }

    @Nested
    class Ssl extends AllJobs {
        Ssl() {
            super(SecurityProtocol.SSL);
        }
    }

    @Nested
    class SaslSsl extends AllJobs {
        SaslSsl() {
            super(SecurityProtocol.SASL_SSL);
        }
    }

    @Test
    void countsADeadBrokerAsNotRunningAlthoughNoMajorityCanFenceIt(@TempDir Path profile) throws IOException {
        Prerequisite.command("chromium");
        int port = FreePort.next();
        try (var first = StartedBroker.start(
                        "ConsoleListenersIT-first", Map.of("console.listen", Integer.toString(port)));
                var second = StartedBroker.start(
                        "ConsoleListenersIT-second", Map.of("join", first.bootstrap(), "console.listen", "off"));
                var third = StartedBroker.start(
                        "ConsoleListenersIT-third", Map.of("join", first.bootstrap(), "console.listen", "off"));
                var admin = new JavaClients(first.bootstrap()).admin();
                var browser = new Browser(profile)) {
            await().atMost(JavaClients.LIMIT)
                    .until(() -> JavaClients.done(admin.describeMetadataQuorum().quorumInfo())
                                    .voters()
                                    .size()
                            == 3);
            browser.open("http://127.0.0.1:" + port + '/');
            browser.awaitText("3 of 3");

            first.expectFailuresUntilRestart();
            second.kill();
            third.kill();

            browser.awaitText("1 of 3");
            browser.awaitText("a majority of the voters does not answer");
            browser.press("Cluster");
            browser.awaitText("may be out of date");
            assertThat(browser.text()).containsOnlyOnce("running");
            first.kill();
        }
    }

    abstract static class AllJobs extends ConsoleJobChecks {
        AllJobs(SecurityProtocol listener) {
            super(listener);
        }

        @Test
        void loadsEveryPageWithoutAnError() {
            browser.open(address);
            browser.awaitText("Brokers running");
            for (var page : browser.evaluate(
                    "[...document.querySelectorAll('nav a[data-page]')].map(link => link.hash.slice(2))")) {
                browser.navigate(address + page.asText());
                browser.awaitContent();
                assertThat(browser.evaluate(
                                        "[...document.querySelectorAll('[role=alert]:not([hidden])')].map(each => each.innerText).join()")
                                .asText())
                        .as(page.asText())
                        .isEmpty();
            }
        }

        @Test
        void showsNoOldStateWhileItsBrokerHangs() {
            browser.open(address);
            browser.awaitText("1 of 1");
            broker.pause();
            try {
                await().atMost(JavaClients.LIMIT)
                        .untilAsserted(() -> assertThat(browser.text()).doesNotContain("1 of 1", "healthy"));
                browser.awaitText("The broker has not answered");
            } finally {
                broker.resume();
            }
            browser.awaitText("1 of 1");
        }

        @Test
        void movesAPausedSinkAndResumesAFailedOneAndBringsNoDeletedOneBack(@TempDir Path files) throws IOException {
            Path program = Checkout.root().resolve("millrace");
            MillraceWorker.addFileConnectors(program, files);
            List<String> options = clients.security().isEmpty()
                    ? List.of("--bootstrap", broker.bootstrap())
                    : List.of("--client-config", clientFile().toString());
            String topic = clients.createTopic("archived", 1);
            try (var _ = new MillraceWorker(program, files, options)) {
                browser.open(address + "connectors");
                createSink(topic, files.resolve("old"));
                control("Pause", "paused");
                produce(topic, "\"backlog\"");
                edit("file", files.resolve("new").toString());
                control("Resume", "running");
                await().atMost(JavaClients.LIMIT)
                        .untilAsserted(() -> assertThat(files.resolve("new")).hasContent("backlog"));
                assertThat(files.resolve("old")).isEmptyFile();

                produce(topic, "no JSON");
                browser.awaitText("The workers do not restart it");
                control("Pause", "paused");
                assertThat(browser.text()).contains("failed");
                control("Resume", "Pause");

                browser.press("Edit");
                browser.awaitText("Maximum number of tasks");
                browser.evaluate("void (window.opened = document.querySelector('dialog form'))");
                browser.press("Close");
                browser.press("Delete");
                browser.awaitText("Its topics and offsets stay");
                browser.press("Delete connector");
                browser.awaitText("There are no connectors");
                browser.evaluate(
                        "document.querySelector('main').append(opened)"); // as if another tab had kept the form open
                browser.press("Save");
                browser.awaitText("Connector archive was not found");

                browser.press("Changes");
                browser.awaitText("file: " + files.resolve("old") + " -> " + files.resolve("new"));
            }

            if (browser.text().contains("Log out")) {
                browser.press("Log out");
                browser.awaitText("Log in to Millrace");
            }
            broker.stop();
            broker.startAgain();
            enterConsole();
            browser.press("Connectors");
            browser.awaitText("There are no connectors");
        }

        private void createSink(String topic, Path file) {
            browser.press("Create connector");
            browser.enter("connector.class", "org.apache.kafka.connect.file.FileStreamSinkConnector");
            browser.enter("topics", topic);
            browser.enter("name", "archive");
            browser.enter("file", file.toString());
            browser.press("Create");
            browser.awaitText("1 of 1");
        }

        private void control(String action, String expected) {
            browser.press(action);
            browser.awaitText(action + " connector archive");
            browser.press(action);
            browser.awaitClosed();
            browser.awaitText(expected);
        }

        private void edit(String key, String value) {
            browser.press("Edit");
            browser.awaitText("Maximum number of tasks");
            browser.enter(key, value);
            browser.press("Save");
            browser.awaitClosed();
            browser.open(address + "connectors");
        }
    }
}
