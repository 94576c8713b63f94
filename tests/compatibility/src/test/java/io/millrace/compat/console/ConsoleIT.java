package io.millrace.compat.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.compat.FreePort;
import io.millrace.compat.JavaClients;
import io.millrace.compat.Prerequisite;
import io.millrace.compat.StartedBroker;
import io.millrace.compat.StartedCluster;
import io.millrace.compat.crash.Network;
import io.millrace.compat.languages.Node;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaAlteration.Op;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Consumed;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Uses each page for what it is there for. */
@DisabledIf("io.millrace.compat.BrokerUnderTest#isApacheKafka")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
// The fault and TLS cluster tests change network interfaces, at which Chromium aborts its requests.
@ResourceLock(StartedCluster.UNDER_LOAD)
@ResourceLock(Network.INTERFACES)
class ConsoleIT {
    private static final String ATTACK = "<img src=x onerror=alert(1)><script>alert(2)</script>\033[31m";
    private static final String SHOWN = ATTACK.replace("\033", "\\u001b");

    private static StartedBroker broker;
    private static Browser browser;
    private static String address;

    @BeforeAll
    static void start(@TempDir Path profile) throws IOException {
        Prerequisite.command("chromium");
        int port = FreePort.next();
        Map<String, String> settings = new HashMap<>(Map.of("console.listen", Integer.toString(port)));
        settings.put("cluster.name", "staging");
        settings.put("group.streams.initial.rebalance.delay.ms", "0");
        for (String type : List.of("share", "streams")) {
            settings.put("group." + type + ".min.heartbeat.interval.ms", "200");
            settings.put("group." + type + ".heartbeat.interval.ms", "200");
        }
        broker = StartedBroker.start("ConsoleIT", settings);
        browser = new Browser(profile);
        address = awaitConsole(port);
    }

    /** The console opens its port after the broker is ready. */
    private static String awaitConsole(int port) {
        await().atMost(JavaClients.LIMIT)
                .ignoreExceptions()
                .untilAsserted(() -> new Socket(InetAddress.getLoopbackAddress(), port).close());
        return "http://127.0.0.1:" + port + "/";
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

    @Nested
    class Records extends RecordPageChecks {
        Records() {
            super(broker, browser, address);
        }
    }

    @Test
    void showsRunningBrokers() {
        browser.open(address);
        browser.awaitText("1 of 1"); // the verdict on health depends on the free space of this machine
        await().atMost(Duration.ofSeconds(60))
                .until(() -> browser.evaluate("document.querySelector('div.problem strong') !== null")
                        .asBoolean());
        assertThat(browser.evaluate("document.querySelector('.chart') !== null").asBoolean())
                .isTrue();
        browser.press("Cluster");
        browser.awaitText("127.0.0.1:" + broker.port());
        browser.press("Rebalance");
        browser.press("Preview");
        browser.awaitText("The cluster is balanced");
        browser.press("Close");
        browser.press("Configuration");
        browser.awaitText("console.listen");
    }

    @Test
    void createsAndDeletesTopic() {
        browser.open(address + "#/topics");
        browser.press("Create topic");
        browser.enter("Name", "made-here");
        browser.enter("Partitions", "3");
        browser.enter("Keep records for", "259200000");
        browser.press("Create");
        browser.enter("Search topics", "made-");
        browser.press("Size");
        browser.press("made-here");
        browser.awaitText("259200000 (3 days)");
        browser.evaluate("history.back()");
        browser.awaitText("Largest lag");
        assertThat(browser.evaluate("[document.querySelector('[type=search]').value,"
                                + " document.querySelector('[aria-sort]').textContent, document.title].join()")
                        .asText())
                .isEqualTo("made-,Size,staging · Topics · Millrace");
        browser.press("made-here");
        browser.press("Delete");
        browser.awaitText("you can restore it on the Topics page");
        browser.enter("Enter its name to confirm", "made-here");
        browser.press("Delete topic");
        browser.awaitText("Create topic");
        browser.enter("Search topics", "made-here");
        browser.awaitText("No topic has this in its name");
        browser.press("Changes");
        browser.awaitText("made-here");
    }

    @Test
    void showsATableAndItsFailureOnItsPageAndOnTheMap(@TempDir Path files) throws IOException {
        String topic = new JavaClients(broker.bootstrap()).createTopic("lake", 1);
        String[] produce = {
            "produce",
            topic,
            "--file",
            Files.writeString(files.resolve("in"), "{\"n\":1}\n").toString()
        };
        String[] create = {
            "table",
            "create",
            "sales",
            "--topic",
            topic,
            "--once",
            "--location",
            files.resolve("table").toString()
        };
        try {
            browser.open(address);
            browser.press("Tables");
            browser.awaitText("There are no tables");
            broker.millrace(produce).assertSucceeded();
            broker.millrace(create).assertSucceeded();
            browser.awaitText("current");
            browser.press("sales");
            browser.awaitText("is read by");
            assertThat(browser.evaluate("document.querySelector('.box.iceberg:not(.failing)').innerText")
                            .asText())
                    .contains("sales", "no lag");

            delete(topic);
            assertThat(broker.millrace(create).err()).contains("does not exist");
            browser.press("Open table");
            browser.awaitText("sales: The topic '" + topic + "' does not exist");
            browser.press("sales");
            browser.click(".box.iceberg.failing");
        } finally {
            broker.millrace("table", "delete", "sales");
        }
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
            browser.click("button.record");
            browser.awaitText("Read from here");
            browser.awaitText(SHOWN);
            assertThat(browser.evaluate(
                                    "document.querySelectorAll('main img, dialog img, main script, dialog script').length")
                            .asInt())
                    .isZero();
        } finally {
            delete(topic);
        }
    }

    /** The first record exceeds ten seconds of the quota, so the request for the second one is refused for a moment. */
    @Test
    void continuesSearchAfterWaitingForTheQuota() throws Exception {
        JavaClients clients = new JavaClients(broker.bootstrap());
        String topic = clients.createTopic("throttled", 1);
        var console = new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, "console"));
        var limit = new ClientQuotaAlteration(console, List.of(new Op("consumer_byte_rate", 50_000.0)));
        var noLimit = new ClientQuotaAlteration(console, List.of(new Op("consumer_byte_rate", null)));
        try (var admin = clients.admin();
                var producer = clients.producer(Map.of("compression.type", "none"))) {
            admin.alterClientQuotas(List.of(limit)).all().get();
            producer.send(new ProducerRecord<>(topic, "x".repeat(560_000))).get();
            producer.send(new ProducerRecord<>(topic, "second")).get();
            browser.open(address + "#/messages/" + topic + "?from=oldest");
            browser.awaitText("2 found, 2 read");
            admin.alterClientQuotas(List.of(noLimit)).all().get();
        } finally {
            delete(topic);
        }
    }

    @Test
    void findsTextHoweverItIsWrittenInTheTimelineAndInMessages() throws Exception {
        JavaClients clients = new JavaClients(broker.bootstrap());
        String topic = clients.createTopic("timeline", 1);
        try (var producer = clients.producer()) {
            for (String value : List.of("{\"name\":\"M\\u00fcller\"}", "MÜLLER", "Meier")) {
                producer.send(new ProducerRecord<>(topic, value)).get();
            }
            browser.open(address + "#/find?topics=" + topic);
            browser.enter("Find", "Müller ");
            browser.press("Search");
            browser.awaitText("2 records found in 1 topic.");

            browser.open(address + "#/messages/" + topic + "?from=oldest&text=M%C3%BCller+");
            browser.awaitText("2 found, 3 read");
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
            browser.press("Close");
            browser.awaitText("committed without joining the group");
            browser.press("Show flow");
            browser.awaitText("readers\nlag 1");
            browser.awaitText("is read by");
            browser.press("Changes");
            browser.awaitText("offsets reset: " + partition + " to 0");
            browser.open(address + "#/group/readers");
            browser.press("Delete offsets");
            browser.press("Delete for good");
            browser.awaitText(partition + " at offset 0");
            browser.press("Confirm");
            browser.awaitText("The group has not committed offsets");
            consumer.commitSync(Map.of(partition, new OffsetAndMetadata(1)));
            browser.press("Delete");
            browser.press("Delete group");
            browser.awaitText("Groups\n");
            assertThat(consumer.committed(Set.of(partition)).get(partition)).isNull();
        } finally {
            delete(topic);
        }
    }

    @Test
    void refusesToSendAKeyOfTwoPartitionsToACompactedTopic() throws Exception {
        JavaClients clients = new JavaClients(broker.bootstrap());
        String grown = clients.createTopic("grown", 2);
        String target = clients.createTopic("merged", 1, Map.of("cleanup.policy", "compact"));
        long now = System.currentTimeMillis();
        try (var producer = clients.producer(Map.of())) {
            producer.send(new ProducerRecord<>(grown, 0, now - 2, "key", "first"))
                    .get();
            producer.send(new ProducerRecord<>(grown, 0, now - 3, "key", "second"))
                    .get();
            producer.send(new ProducerRecord<>(grown, 1, now - 1, "key", "third"))
                    .get();
        }
        browser.open(address + "#/messages/" + grown);
        browser.press("Send 3 again");
        browser.enter("To topic", target);
        browser.press("Send");
        browser.awaitText("have the same key in two partitions");
        String events = clients.createTopic("events", 1);
        browser.enter("To topic", events);
        browser.press("Send");
        browser.awaitText("Sent 3 of 3");
        assertThat(clients.readAll(events, 1))
                .map(copy -> copy.value())
                .hasSize(3)
                .containsSubsequence("first", "second");
    }

    @Test
    void sendsFilteredRecordsAgainAndPurges() throws Exception {
        JavaClients clients = new JavaClients(broker.bootstrap());
        String failed = clients.createTopic("failed", 1);
        String target = clients.createTopic("target", 1);
        String protobuf = "\010\021\022\003tea";
        try (var producer = clients.producer(Map.of("client.id", ATTACK))) {
            producer.send(new ProducerRecord<>(failed, "other")).get();
            producer.send(new ProducerRecord<>(failed, "key", protobuf)).get();
        }
        browser.open(address + "#/messages/" + failed);
        browser.enter("Filter (CEL)", "value['1'] == 17");
        browser.press("Read");
        browser.awaitText("1 found, 2 read");
        browser.awaitText("Protobuf");
        browser.press("Send 1 again");
        browser.enter("To topic", target);
        browser.press("Send");
        browser.awaitText("Sent 1 of 1");
        assertThat(clients.readAll(target, 1))
                .map(copy -> copy.key() + copy.value())
                .containsExactly("key" + protobuf);

        browser.open(address + "#/clients");
        browser.awaitText(SHOWN);
        browser.open(address + "#/topic/" + failed);
        browser.awaitText(SHOWN);
        browser.press("Purge");
        browser.enter("Enter its name to confirm", failed);
        browser.press("Purge for good");
        browser.awaitText("Records\n0\n");
    }

    @Test
    void showsMembersOfShareAndStreamsGroups(@TempDir Path state) {
        String topic = new JavaClients(broker.bootstrap()).createTopic("members", 1);
        StreamsBuilder topology = new StreamsBuilder();
        topology.stream(topic, Consumed.with(Serdes.String(), Serdes.String())).foreach((_, _) -> {});
        var config = new StreamsConfig(Map.of(
                "bootstrap.servers",
                broker.bootstrap(),
                "application.id",
                "application",
                "group.protocol",
                "streams",
                "state.dir",
                state.toString()));
        try (var streams = new KafkaStreams(topology.build(), config);
                var share = new KafkaShareConsumer<>(
                        Map.of("bootstrap.servers", broker.bootstrap(), "group.id", "workers"),
                        new StringDeserializer(),
                        new StringDeserializer())) {
            streams.start();
            share.subscribe(List.of(topic));
            for (String group : List.of("workers", "application")) {
                browser.open(address + "#/group/" + group);
                await(group).atMost(JavaClients.LIMIT).pollInSameThread().until(() -> {
                    share.poll(Duration.ofMillis(200));
                    browser.evaluate("dispatchEvent(new Event('changed'))"); // reloads the page's data at once
                    return browser.evaluate("document.body.innerText").asText().contains(topic + " 0");
                });
            }
        }
    }

    @Test
    void drainsBroker() {
        int port = FreePort.next();
        try (StartedBroker first =
                        StartedBroker.start("ConsoleIT-first", Map.of("console.listen", Integer.toString(port)));
                var admin = new JavaClients(first.bootstrap()).admin()) {
            int drained = JavaClients.done(admin.describeCluster().nodes())
                    .iterator()
                    .next()
                    .id();

            try (var _ = StartedBroker.start(
                    "ConsoleIT-second", Map.of("join", first.bootstrap(), "console.listen", "off"))) {
                browser.open(awaitConsole(port));
                browser.awaitText("2 of 2");
                browser.awaitText("Broker\tReceived");
                Map<Integer, List<Integer>> replicas =
                        IntStream.range(0, 12).boxed().collect(Collectors.toMap(index -> index, _ -> List.of(drained)));
                JavaClients.done(admin.createTopics(List.of(new NewTopic("moved", replicas)))
                        .all());
                browser.awaitText("Partitions\n12\n");
                browser.press("Cluster");
                browser.press("Drain");
                browser.press("Preview");
                browser.awaitText("12 partitions to change");
                browser.press("Apply");
                browser.awaitText("The plan has started");
                browser.press("Close");
                browser.awaitText("cordoned");
                await().atMost(JavaClients.LIMIT.multipliedBy(2))
                        .ignoreExceptions()
                        .untilAsserted(() -> assertThat(JavaClients.at(
                                                JavaClients.done(admin.describeTopics(List.of("moved"))
                                                        .allTopicNames()),
                                                "moved")
                                        .partitions())
                                .flatMap(TopicPartitionInfo::replicas)
                                .noneMatch(replica -> replica.id() == drained));
            }
        }
    }

    @Test
    void axeFindsNoViolationOnAnyPageInEitherTheme() throws Exception {
        Node.requirePackages(20, 0);
        String axe = Files.readString(Node.home().resolve("node_modules/axe-core/axe.min.js"));
        JavaClients clients = new JavaClients(broker.bootstrap());
        String topic = clients.createTopic("accessible", 1);
        try (var admin = clients.admin();
                var producer = clients.producer()) {
            // The old record makes the group late, which has colours of its own.
            long timestampMs = System.currentTimeMillis() - TimeUnit.HOURS.toMillis(1);
            producer.send(new ProducerRecord<>(topic, 0, timestampMs, "o-1", "{\"id\":1,\"gift\":true,\"to\":\"a\"}"))
                    .get();
            var start = Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(0));
            JavaClients.done(admin.alterConsumerGroupOffsets("late", start).all());
            browser.open(address + "#/schemas");
            browser.press("Register schema");
            browser.enter("Subject", topic + "-key");
            browser.enter("Schema", "\"string\"");
            browser.press("Check");
            browser.press("Register");
            browser.awaitText("New version");
            List<String> pages = new ArrayList<>(List.of(
                    "topic/" + topic,
                    "group/late",
                    "find?wanted=o-1",
                    "subject/" + topic + "-key",
                    "schema/1",
                    "broker/"
                            + JavaClients.done(admin.describeCluster().controller())
                                    .id()));
            browser.evaluate("[...document.querySelectorAll('nav a[data-page]')].map(link => link.hash.slice(2))")
                    .forEach(page -> pages.add(page.asText()));
            assertThat(pages).contains("flow", "access");
            List<String> violations = new ArrayList<>();
            browser.evaluate(axe);
            for (String page : pages) {
                browser.navigate(address + "#/" + page);
                violations.addAll(violations(page));
            }
            browser.navigate(address + "#/messages/" + topic);
            browser.awaitText("1 found");
            violations.addAll(violations("records"));
            browser.click("button.record");
            browser.awaitText("Read from here");
            violations.addAll(violations("dialog of a record"));
            assertThat(violations).isEmpty();
            JavaClients.done(admin.deleteConsumerGroups(List.of("late")).all());
        } finally {
            delete(topic);
        }
    }

    /** Runs axe-core, which the page must have loaded, in both themes. */
    private static List<String> violations(String page) {
        browser.awaitContent();
        List<String> found = new ArrayList<>();
        for (String theme : List.of("light", "dark")) {
            browser.evaluate("""
                document.documentElement.dataset.theme = '%s';
                axe.run({ preload: false, resultTypes: ['violations'] })
                  .then(({ violations }) => violations.flatMap(({ id, nodes }) => nodes.map(node => `${id}: ${node.html}`)))
                """.formatted(theme))
                    .forEach(each -> found.add(page + ", " + theme + ": " + each.asText()));
        }
        return found;
    }

    private static Map<String, String> loginSettings(int port) {
        return new HashMap<>(Map.of(
                "console.listen",
                Integer.toString(port),
                "super.users",
                "User:ops",
                "sasl.enabled.mechanisms",
                "PLAIN",
                "listener.security.protocol.map",
                "PLAINTEXT:SASL_PLAINTEXT",
                "listener.name.plaintext.plain.sasl.jaas.config",
                PlainLoginModule.class.getName() + " required user_ops=\"secret\";"));
    }

    @Test
    void logsInAndGrantsAccess() {
        int port = FreePort.next();
        try (var _ = StartedBroker.start("ConsoleIT-login", loginSettings(port))) {
            browser.open(awaitConsole(port) + "#/access");
            logIn("ops", "wrong");
            browser.awaitText("unknown user or wrong password");
            logIn("ops", "secret");
            browser.press("Create user");
            browser.enter("Name", "reader");
            browser.enter("Password", "other");
            browser.enter("Repeat the password", "other");
            browser.press("Save");
            browser.press("Add ACL");
            browser.enter("User (* for all) or Group:NAME", "reader");
            browser.enter("Operation", "DESCRIBE");
            browser.enter("Resource type", "CLUSTER");
            browser.press("Add");
            browser.press("Set quota");
            browser.enter("User", "reader");
            browser.enter("Limit per broker", "5000");
            browser.press("Set");
            browser.awaitText("5.0 kB/s");
            browser.awaitText("No prefix that you may see has limits.");
            browser.press("Log out");
            logIn("reader", "other");
            browser.awaitText("cluster kafka-cluster");
            assertThat(browser.evaluate("document.body.innerText").asText())
                    .contains("Clients", "Throttled clients")
                    .doesNotContain("Create user", "Add ACL", "Remove", "Quotas", "Changes", "Messages");
            browser.press("Overview");
            browser.awaitText("cover only the topics and groups that reader may describe");
        }
    }

    /** Each way in which a proxy can pass on the path and the Host header. */
    @Test
    void worksUnderItsPathBehindNginx(@TempDir Path folder) throws Exception {
        int port = FreePort.next();
        int publicPort = FreePort.next();
        String url = "http://localhost:" + publicPort + "/ops/millrace";
        Map<String, String> settings = loginSettings(port);
        settings.put("console.public.url", url);
        String console = "proxy_pass http://127.0.0.1:" + port;
        try (var _ = StartedBroker.start("ConsoleIT-proxy", settings)) {
            var _ = awaitConsole(port);
            try (var _ = new Nginx(folder, publicPort, "location /ops/millrace/ { " + console + "/; }")) {
                browser.open(url + "/#/topics");
                logIn("ops", "secret");
                browser.press("Create topic");
                browser.enter("Name", "proxied");
                browser.press("Create");
                browser.press("proxied");
            }
            String keepsPath = "location /ops/millrace { " + console + "; proxy_http_version 1.1;"
                    + " proxy_set_header Host $host; proxy_set_header X-Forwarded-For $remote_addr; }";
            try (var _ = new Nginx(folder, publicPort, keepsPath)) {
                browser.open(url + "#/messages/proxied");
                browser.press("Produce record");
                browser.enter("Value", "through nginx");
                browser.press("Produce");
                browser.awaitText("Written to partition 0 at offset 0");
                browser.press("Close");
                assertThat(Nginx.status(url + "/api/logout", "http://localhost"))
                        .isEqualTo(403);
                assertThat(Nginx.status(url + "/api/create-topic", "http://localhost:" + publicPort))
                        .isEqualTo(401);
            }
            String stripsPath = "location /ops/millrace { rewrite ^/ops/millrace/?(.*) /$1 break; " + console
                    + "; proxy_set_header Host $http_host; }";
            try (var _ = new Nginx(folder, publicPort, stripsPath)) {
                browser.open(url + "#/messages/proxied");
                browser.awaitText("through nginx");
                Path download = folder.resolve("proxied.jsonl");
                browser.downloadTo(folder);
                browser.press("Download JSON");
                await().atMost(JavaClients.LIMIT)
                        .untilAsserted(() -> assertThat(download).content().contains("through nginx"));
                browser.press("Log out");
                browser.awaitText("Log in to Millrace");
                assertThat(browser.evaluate("location.href").asText()).startsWith(url + "#/messages/proxied");
            }
        }
    }

    @Test
    void refusesRequestsThroughNginxIfNobodyLogsIn(@TempDir Path folder) throws Exception {
        int port = FreePort.next();
        String location = "location / { proxy_pass " + address + "; proxy_set_header X-Forwarded-For $remote_addr; }";
        try (var _ = new Nginx(folder, port, location)) {
            String origin = address.substring(0, address.length() - 1);
            assertThat(Nginx.status(address + "api/logout", origin)).isEqualTo(200);
            assertThat(Nginx.status("http://127.0.0.1:" + port + "/api/logout", origin))
                    .isEqualTo(403);
        }
    }

    private static void logIn(String user, String password) {
        browser.enter("User", user);
        browser.enter("Password", password);
        browser.press("Log in");
    }

    private static void delete(String topic) {
        try (var admin = new JavaClients(broker.bootstrap()).admin()) {
            JavaClients.done(admin.deleteTopics(List.of(topic)).all());
        }
    }
}
