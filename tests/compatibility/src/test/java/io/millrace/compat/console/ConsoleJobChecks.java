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
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Everyday jobs in the browser, as a colleague changes the same cluster. They share one browser, and one broker that has only one listener. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class ConsoleJobChecks {
    private static final String VALUE = "Value (empty: the default)";
    static final String STALE = "this form was opened";

    private final SecurityProtocol listener;
    StartedBroker broker;
    Browser browser;
    JavaClients clients;
    Admin colleague;
    String address;

    ConsoleJobChecks(SecurityProtocol listener) {
        this.listener = listener;
    }

    @BeforeAll
    void start(@TempDir Path profile) throws IOException {
        Prerequisite.command("chromium");
        int port = FreePort.next();
        broker = StartedBroker.launchWith(
                getClass().getSimpleName(),
                listener,
                Map.of("console.listen", Integer.toString(port), "offsets.topic.num.partitions", "1"));
        browser = new Browser(profile);
        browser.acceptAnyCertificate();
        broker.awaitReady();
        Map<String, String> security = new HashMap<>();
        if (listener == SecurityProtocol.SSL) { // the broker writes the file only for its user admin
            Files.writeString(
                    clientFile(),
                    "security.protocol=SSL\nssl.truststore.type=PEM\nssl.truststore.location=%s\nbootstrap.servers=%s\n"
                            .formatted(broker.home().resolve("data/meta/ca.pem"), broker.bootstrap()));
        }
        if (listener != SecurityProtocol.PLAINTEXT) {
            Utils.loadProps(clientFile().toString())
                    .forEach((key, value) -> security.put(key.toString(), value.toString()));
        }
        clients = new JavaClients(broker.bootstrap(), security);
        colleague = clients.admin();
        address = (listener.name().endsWith("SSL") ? "https" : "http") + "://127.0.0.1:" + port + "/#/";
        enterConsole();
    }

    /** Waits for the console of a broker that has just started, and logs in. */
    void enterConsole() {
        await().atMost(JavaClients.LIMIT)
                .ignoreExceptions()
                .untilAsserted(() -> new Socket(
                                InetAddress.getLoopbackAddress(),
                                URI.create(address).getPort())
                        .close());
        browser.open(address);
        if (hasLogins()) {
            logIn();
        }
    }

    Path clientFile() {
        return broker.home().resolve("data/client.properties");
    }

    private boolean hasLogins() {
        return listener.name().startsWith("SASL");
    }

    private void logIn() {
        browser.enter("User", "admin");
        browser.enter(
                "Password",
                JavaClients.at(clients.security(), "sasl.jaas.config")
                        .replaceFirst("(?s).*password=\"([^\"]*)\".*", "$1"));
        browser.press("Log in");
        browser.awaitText("Log out");
    }

    @AfterAll
    void stop() {
        if (browser != null) {
            browser.close();
        }
        if (colleague != null) {
            colleague.close(Duration.ZERO);
        }
        if (broker != null) {
            broker.close();
        }
    }

    @AfterEach
    void hasNoErrorInBrowser() {
        assertThat(browser.errors()).isEmpty();
    }

    void produce(String topic, String... values) {
        try (var producer = clients.producer()) {
            for (String value : values) {
                var _ = producer.send(new ProducerRecord<>(topic, value));
            }
        }
    }

    private String retention(String topic) {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        return JavaClients.at(
                        JavaClients.done(
                                colleague.describeConfigs(List.of(resource)).all()),
                        resource)
                .get("retention.ms")
                .value();
    }

    @Test
    void namesTheWritersOfATopicBeforeItsDeletionAndRestoresIt() {
        String topic = clients.createTopic("orders", 1);
        try (var producer = clients.producer(Map.of("client.id", "checkout"))) {
            var _ = producer.send(new ProducerRecord<>(topic, "kept"));
        }
        browser.open(address + "topic/" + topic);
        browser.press("Delete");
        browser.awaitText("Client 'checkout' at 127.0.0.1 wrote to it");
        browser.enter("Enter its name to confirm", topic);
        browser.press("Delete topic");

        browser.awaitText("Deleted topics");
        browser.pressInRow(topic, "Restore");
        browser.awaitText("It returns with the records");
        browser.press("Restore");
        browser.awaitClosed();

        assertThat(clients.readAll(topic, 1)).map(each -> each.value()).containsExactly("kept");
    }

    @Test
    void asksBeforeAShorterRetentionAndReadsUnits() {
        String topic = clients.createTopic("retained", 1);
        browser.open(address + "topic/" + topic);
        browser.pressInRow("retention.ms", "Edit");
        browser.enter(VALUE, "30");
        browser.press("Set");
        browser.awaitText("which is 30ms instead of 7d. This can lose records");
        browser.clickAgain();

        browser.enter(VALUE, "30d");
        browser.press("Set");
        browser.awaitText("which is 30d instead of 7d");
        assertThat(retention(topic)).isEqualTo("604800000");
        browser.press("Confirm");
        browser.awaitText("2592000000 (30 days)");
    }

    @Test
    void keepsASettingThatAColleagueHasChangedAndWorksWhenOpenedAgain() {
        String topic = clients.createTopic("shared", 1);
        browser.open(address + "topic/" + topic);
        browser.pressInRow("retention.ms", "Edit");
        var longer = new AlterConfigOp(new ConfigEntry("retention.ms", "864000000"), AlterConfigOp.OpType.SET);
        JavaClients.done(colleague
                .incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), List.of(longer)))
                .all());
        browser.enter(VALUE, "8d");
        browser.press("Set");
        browser.awaitText(STALE);
        browser.press("Close");

        browser.awaitText("864000000 (10 days)");
        browser.pressInRow("retention.ms", "Edit");
        browser.enter(VALUE, "11d");
        browser.press("Set");
        browser.press("Confirm");
        browser.awaitText("(11 days)");
    }

    @Test
    void bringsNoDeletedGroupBack() {
        String topic = clients.createTopic("read", 1);
        JavaClients.done(colleague
                .alterConsumerGroupOffsets("gone", Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(0)))
                .all());
        browser.open(address + "group/gone");
        browser.press("Reset offsets");
        browser.press("Preview");
        browser.awaitText("Nothing has changed yet");
        JavaClients.done(colleague.deleteConsumerGroups(List.of("gone")).all());

        browser.press("Apply");

        browser.awaitText("Group gone was not found");
    }

    @Test
    void refusesAMisleadingUserNameAndBringsNoDeletedUserBack() {
        browser.open(address + "access");
        browser.press("Create user");
        enterPassword();
        Map.of("ann ", "invisible character", "ann*", "is no wildcard", "User:ann", "is a principal")
                .forEach((name, reason) -> {
                    browser.enter("Name", name);
                    browser.press("Save");
                    browser.awaitText(reason);
                });
        browser.enter("Name", "ann");
        browser.press("Save");

        browser.pressInRow("ann", "Change password");
        enterPassword();
        for (ScramMechanism mechanism : List.of(ScramMechanism.SCRAM_SHA_256, ScramMechanism.SCRAM_SHA_512)) {
            JavaClients.done(colleague
                    .alterUserScramCredentials(List.of(new UserScramCredentialDeletion("ann", mechanism)))
                    .all());
        }
        browser.press("Save");
        browser.awaitText("User ann was not found");
    }

    private void enterPassword() {
        browser.enter("Password", "secret");
        browser.enter("Repeat the password", "secret");
    }

    @Test
    void refusesSuperUsersWithoutTheAdministrator() {
        browser.open(address + "cluster");
        browser.press("Configuration");
        browser.enter("Search all keys", "super.users");
        browser.pressInRow("super.users", "Edit");
        browser.enter(VALUE, "User:successor");
        browser.press("Set");
        browser.awaitText("as whom you are logged in");
    }

    @Test
    void writesARecordOnceWithARepeatedHeader() {
        String topic = clients.createTopic("entered", 1);
        browser.open(address + "messages/" + topic);
        browser.press("Produce record");
        browser.enter("Value", "once");
        browser.enter("Headers, one per line as name: value", "hop: a\nhop: b");
        browser.press("Produce");
        browser.awaitText("at offset 0");
        browser.evaluate("document.querySelector('dialog button.primary').click()");
        browser.enter("Value", "next");
        browser.press("Produce");
        browser.awaitText("at offset 1");

        var written = clients.readAll(topic, 1);
        assertThat(written).map(each -> each.value()).containsExactly("once", "next");
        assertThat(written.getFirst().headers().headers("hop"))
                .map(header -> Utils.utf8(header.value()))
                .containsExactly("a", "b");
    }

    /** The default partitioner of kcat puts this key into partition 0, and that of Java into another one. */
    @Test
    void sendsATombstoneToThePartitionInWhichKcatHasPutItsKey() {
        String topic = clients.createTopic("customers", 3, Map.of("cleanup.policy", "compact"));
        try (var producer = clients.producer()) {
            var _ = producer.send(new ProducerRecord<>(topic, 0, "user-3", "gold"));
        }
        browser.open(address + "messages/" + topic);
        browser.press("Produce record");
        browser.enter("Key (empty: none)", "user-3 ");
        browser.click("[name=tombstone]");
        browser.press("Produce");
        browser.awaitText("Remove the space");
        browser.enter("Key (empty: none)", "user-3");
        browser.press("Produce");
        browser.awaitText("Written to partition 0 at offset 1");
    }

    @Test
    void refusesATextAsTheKeyOfATombstoneAmongBinaryKeys() {
        String topic = clients.createTopic("numbered", 1, Map.of("cleanup.policy", "compact"));
        try (var producer = clients.producer()) {
            var _ = producer.send(new ProducerRecord<>(topic, "\0\0\0\7", "the integer 7"));
        }
        browser.open(address + "messages/" + topic);
        browser.press("Produce record");
        browser.enter("Key (empty: none)", "7");
        browser.click("[name=tombstone]");
        browser.press("Produce");
        browser.awaitText("would delete none of them");
        browser.enter("Partition", "0");
        browser.press("Produce");
        browser.awaitText("Written to partition 0 at offset 1");
    }

    @Test
    void sendsALetterAgainToThePartitionOfItsKeyAndMarksTheCopy() {
        String topic = clients.createTopic("accounts", 3);
        String letters = clients.createTopic("letters", 1);
        var letter = new ProducerRecord<>(letters, "user-3", "rejected-once");
        Map.of("topic", topic, "partition", "0", "offset", "0", "connector.name", "sink")
                .forEach((name, value) -> letter.headers().add("__connect.errors." + name, Utils.utf8(value)));
        try (var producer = clients.producer()) {
            var _ = producer.send(new ProducerRecord<>(topic, 0, "user-3", "gold"));
            var _ = producer.send(letter);
        }
        browser.open(address + "messages/" + letters);
        browser.press("Send 1 again");
        browser.click("button.primary");

        await().atMost(JavaClients.LIMIT)
                .untilAsserted(() -> assertThat(clients.readAll(topic, 3))
                        .map(each -> each.partition() + " " + each.headers().lastHeader("millrace.replayed.from"))
                        .satisfiesExactly(
                                first -> assertThat(first).isEqualTo("0 null"),
                                copy -> assertThat(copy).startsWith("0 RecordHeader")));
    }

    @Test
    void countsTheLagInTimeFromTheUnreadRecordInsideABatch() {
        String topic = clients.createTopic("spread", 1);
        long nowMs = System.currentTimeMillis();
        try (var producer = clients.producer(Map.of("linger.ms", "60000"))) {
            for (int minutes : List.of(168, 52, 1)) {
                var _ = producer.send(new ProducerRecord<>(topic, 0, nowMs - minutes * 60_000L, null, "v"));
            }
        }
        JavaClients.done(colleague
                .alterConsumerGroupOffsets("inside", Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(1)))
                .all());

        browser.open(address + "group/inside");

        await().atMost(JavaClients.LIMIT)
                .untilAsserted(() -> assertThat(browser.text()).containsPattern("Lag in time\\s+5\\d min"));
    }

    @Test
    void downloadsAllMatchesOrTheSelectedOnes(@TempDir Path folder) {
        String topic = clients.createTopic("many", 2);
        produce(
                topic,
                IntStream.range(0, 1_200)
                        .mapToObj(n -> (n % 2 == 0 ? "wanted " : "other ") + n)
                        .toArray(String[]::new));
        browser.downloadTo(folder);
        browser.open(address + "messages/" + topic + "?text=wanted");
        browser.awaitText("50 found");

        browser.press("Download all as JSON");
        browser.awaitText("Saved 600 records");
        browser.press("Close");
        browser.press("Select shown");
        browser.press("Download 50 as CSV");

        await().atMost(JavaClients.LIMIT).untilAsserted(() -> {
            assertThat(folder.resolve(topic + ".jsonl")).exists();
            assertThat(Files.readAllLines(folder.resolve(topic + ".jsonl")))
                    .hasSize(600)
                    .doesNotHaveDuplicates()
                    .allMatch(line -> line.contains("wanted"));
            assertThat(folder.resolve(topic + ".csv")).content().hasLineCount(51);
        });
    }

    @Test
    void tellsALiteralAclFromAPrefixInTheChanges() {
        var entry = new AccessControlEntry("User:bob", "*", AclOperation.READ, AclPermissionType.ALLOW);
        var literal = new AclBinding(new ResourcePattern(ResourceType.TOPIC, "hr.*", PatternType.LITERAL), entry);
        JavaClients.done(colleague.createAcls(List.of(literal)).all());
        browser.open(address + "changes");
        browser.awaitText("topic hr.* (no wildcard)");

        browser.press("Access");
        browser.press("Remove");
        browser.awaitText("User:bob: allow read on topic hr.* (no wildcard)");
        browser.press("Remove ACL");
        browser.awaitText("No ACL was found");
    }

    @Test
    void logoutClearsTheOtherTabs() {
        if (!hasLogins()) {
            browser.open(address);
            browser.awaitText("Brokers running");
            assertThat(browser.text()).doesNotContain("Log out");
            return;
        }
        String topic = clients.createTopic("private", 1);
        produce(topic, "confidential");
        browser.open(address + "topics");
        browser.evaluate("void (window.tab = open('%s'))".formatted(address + "messages/" + topic));
        Supplier<String> otherTab =
                () -> browser.evaluate("tab.document.body?.innerText ?? ''").asText();
        await().atMost(JavaClients.LIMIT)
                .untilAsserted(() -> assertThat(otherTab.get()).contains("confidential"));

        browser.press("Log out");

        await().atMost(JavaClients.LIMIT)
                .untilAsserted(() -> assertThat(otherTab.get())
                        .contains("Log in to Millrace")
                        .doesNotContain("confidential"));
        logIn();
        await().atMost(JavaClients.LIMIT)
                .untilAsserted(() -> assertThat(otherTab.get()).contains("confidential"));
        browser.evaluate("tab.close()");
    }
}
