package io.millrace.compat.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.FreePort;
import io.millrace.compat.JavaClients;
import io.millrace.compat.Prerequisite;
import io.millrace.compat.StartedBroker;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Uses each page for what it is there for. */
@DisabledIf("io.millrace.compat.BrokerUnderTest#isApacheKafka")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class ConsoleIT {
    private static final String ATTACK = "<img src=x onerror=alert(1)><script>alert(2)</script>";

    private static StartedBroker broker;
    private static Browser browser;
    private static String address;

    @BeforeAll
    static void start(@TempDir Path profile) throws IOException {
        Prerequisite.command("chromium");
        int port = FreePort.next();
        address = "http://127.0.0.1:" + port + "/";
        broker = StartedBroker.start("ConsoleIT", Map.of("console.listen", Integer.toString(port)));
        browser = new Browser(profile);
        // The console opens its port after the broker is ready.
        await().atMost(Duration.ofSeconds(60))
                .ignoreExceptions()
                .untilAsserted(() -> new Socket(InetAddress.getLoopbackAddress(), port).close());
    }

    @AfterAll
    static void stop() {
        if (browser != null) {
            browser.close();
        }
        if (broker != null) {
            broker.close();
        }
    }

    @AfterEach
    void hasNoErrorInBrowser() {
        assertThat(browser.errors()).isEmpty();
    }

    @Test
    void showsRunningBrokers() {
        browser.open(address);
        browser.awaitText("1 of 1"); // the verdict on health depends on the free space of this machine
        browser.press("Brokers");
        browser.awaitText("127.0.0.1:" + broker.port());
    }

    @Test
    void createsAndDeletesTopic() {
        browser.open(address + "#/topics");
        browser.press("Create topic");
        browser.enter("Name", "made-here");
        browser.enter("Partitions", "3");
        browser.press("Create");
        browser.press("made-here");
        browser.press("Delete");
        browser.enter("Enter its name to confirm", "made-here");
        browser.press("Delete for good");
        browser.awaitText("There are no topics yet");
    }

    @Test
    void showsProducedRecordAsText() {
        String topic = new JavaClients(broker.bootstrap()).createTopic("messages", 1);
        try {
            browser.open(address + "#/messages/" + topic);
            browser.press("Produce record");
            browser.enter("Key (empty: none)", ATTACK);
            browser.enter("Value", ATTACK);
            browser.enter("Headers, one per line as name: value", "name: " + ATTACK);
            browser.press("Produce");
            browser.awaitText("Written to partition 0 at offset 0");
            browser.press("Close");
            browser.enter("Search", "ONERROR");
            browser.press("Read");
            browser.awaitText("1 found, 1 read");
            browser.click("tr.record");
            browser.awaitText("name: " + ATTACK);
            assertThat(browser.evaluate(
                                    "document.querySelectorAll('main img, dialog img, main script, dialog script').length")
                            .asInt())
                    .isZero();
        } finally {
            delete(topic);
        }
    }

    @Test
    void resetsOffsetsOfGroup() throws Exception {
        JavaClients clients = new JavaClients(broker.bootstrap());
        String topic = clients.createTopic("read", 1);
        TopicPartition partition = new TopicPartition(topic, 0);
        try (var producer = clients.producer();
                var consumer = clients.consumer(Map.of("group.id", "readers"))) {
            producer.send(new ProducerRecord<>(topic, "value")).get();
            consumer.assign(List.of(partition));
            consumer.commitSync(Map.of(partition, new OffsetAndMetadata(1)));
            browser.open(address + "#/groups");
            browser.press("readers");
            browser.press("Reset offsets");
            browser.press("Preview");
            browser.awaitText("Nothing has changed yet");
            browser.press("Apply");
            browser.awaitText("The offsets are reset");
            assertThat(consumer.committed(Set.of(partition))).containsEntry(partition, new OffsetAndMetadata(0, ""));
        } finally {
            delete(topic);
        }
    }

    private static void delete(String topic) {
        try (var admin = new JavaClients(broker.bootstrap()).admin()) {
            JavaClients.done(admin.deleteTopics(List.of(topic)).all());
        }
    }
}
