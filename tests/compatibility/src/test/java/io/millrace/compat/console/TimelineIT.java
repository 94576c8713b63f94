package io.millrace.compat.console;

import static io.millrace.compat.JavaClients.done;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.compat.FreePort;
import io.millrace.compat.Prerequisite;
import io.millrace.compat.StartedCluster;
import io.millrace.compat.crash.Network;
import io.millrace.compat.languages.SecuredCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Uses the Find page in a browser, on three brokers with TLS, as a user who may read only the topics of the shop. */
@DisabledIf("io.millrace.compat.BrokerUnderTest#isApacheKafka")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
// The fault and TLS cluster tests change network interfaces, at which Chromium aborts its requests.
@ResourceLock(StartedCluster.UNDER_LOAD)
@ResourceLock(Network.INTERFACES)
class TimelineIT {
    private static final String PASSWORD = "correct-horse-battery";
    private static final String TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";
    private static final long START_MS = System.currentTimeMillis() - 60_000;

    /** Each has one replica, on the broker with its index modulo 3. */
    private static final List<String> TOPICS =
            List.of("shop.shipments", "shop.orders", "shop.payments", "hr.salaries", "dlq.shop.packing", "dlq.hr");

    @Test
    void userFindsTheTimelineOfAnOrderAndNothingOfOtherTopics(@TempDir Path profile) throws Exception {
        Prerequisite.command("chromium");
        int port = FreePort.next();
        try (var cluster = SecuredCluster.start(
                        "TimelineIT",
                        id -> Map.of(
                                "offsets.topic.num.partitions",
                                "2",
                                "console.listen",
                                id == 0 ? Integer.toString(port) : "off"));
                var browser = new Browser(profile)) {
            fill(cluster);
            browser.acceptAnyCertificate();
            browser.open("https://127.0.0.1:" + port + "/#/find");
            browser.enter("User", "ann");
            browser.enter("Password", PASSWORD);
            browser.press("Log in");

            search(browser, "Text anywhere", "4711 ", "3 records found in 4 topics that you may read.");
            assertThat(rows(browser))
                    .satisfiesExactly(
                            row -> assertThat(row)
                                    .contains("shop.orders", "passed shop.billing", "given up shop.packing"),
                            row -> assertThat(row).contains("shop.payments", "not yet shop.billing"),
                            row -> assertThat(row).contains("dlq.shop.packing", "dead letter of shop.packing"),
                            row -> assertThat(row).contains("shop.shipments"));
            assertThat(browser.text()).doesNotContain("hr.", "dlq.hr", "secret");
            assertThat(browser.text()).contains("The timeline also has 1 dead letter.");
            for (int width : List.of(400, 860, 1280)) {
                browser.resize(width);
                assertThat(browser.evaluate(
                                        "[...document.querySelectorAll('html, .timeline .table')].every(each => each.scrollWidth <= each.clientWidth)")
                                .asBoolean())
                        .as("the groups are in sight at %d pixels", width)
                        .isTrue();
            }
            browser.click("button.record");
            browser.press("Find this key in all topics");
            browser.awaitText("2 records found");
            search(browser, "Trace id", TRACE, "3 records found");
            assertThat(browser.text()).doesNotContain("hr.", "dlq.hr", "secret");
            search(browser, "Text anywhere", "secret", "Not found in 4 topics that you may read.");
            browser.enter("Topics", "hr.*");
            search(browser, "Key", "4711", "No topic matches 'hr.*'");
            browser.enter("Topics", "hr.salaries");
            search(browser, "Key", "4711", "needs the operation READ on the topic hr.salaries");

            findsTextHoweverItIsWritten(browser);

            cluster.brokers().broker(2).stop();
            browser.press("Find");
            search(browser, "Text anywhere", "paid", "The search is incomplete. 0 records found");
            assertThat(browser.text()).contains("Not searched: shop.payments-0").doesNotContain("Not found");
            assertThat(browser.errors()).isEmpty();
        }
    }

    private static void findsTextHoweverItIsWritten(Browser browser) {
        for (String[] search :
                List.of(new String[] {"Müller", "", "2 found"}, new String[] {"4711 ", "", "1 found"}, new String[] {
                    "", "key == 4711", "1 found"
                })) {
            browser.evaluate("location.hash = '#/messages/shop.orders?limit=1&from=live'");
            browser.awaitText("Waiting for new records");
            browser.enter("Start at", "oldest");
            browser.enter("Records", "50");
            browser.enter("Search", search[0]);
            browser.enter("Filter (CEL)", search[1]);
            browser.press("Read");
            browser.awaitText(search[2] + ", 3 read");
        }
    }

    private static void search(Browser browser, String kind, String wanted, String result) {
        browser.enter(
                "As",
                Objects.requireNonNull(Map.of("Text anywhere", "text", "Key", "key", "Trace id", "trace")
                        .get(kind)));
        browser.enter("Find", wanted);
        browser.press("Search");
        browser.awaitText(result);
    }

    private static List<String> rows(Browser browser) {
        return browser.evaluate("[...document.querySelectorAll('.timeline tbody tr')].map(row => row.innerText)")
                .valueStream()
                .map(JsonNode::asText)
                .toList();
    }

    private static void fill(SecuredCluster cluster) throws Exception {
        Admin admin = cluster.admin();
        var credential = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
        done(admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion("ann", credential, PASSWORD)))
                .all());
        done(admin.createAcls(List.of(
                        allow(ResourceType.TOPIC, "shop."),
                        allow(ResourceType.TOPIC, "dlq.shop."),
                        allow(ResourceType.GROUP, "shop.")))
                .all());
        // A broker that accepts a record knows its topic, and so the earlier user and ACLs.
        done(admin.createTopics(IntStream.range(0, TOPICS.size())
                        .mapToObj(i -> new NewTopic(TOPICS.get(i), Map.of(0, List.of(i % 3))))
                        .toList())
                .all());
        try (var producer = cluster.brokers().clients().producer()) {
            for (ProducerRecord<String, String> next : List.of(
                    traced("shop.shipments", 4, "parcel-9", "{\"order\":4711}"),
                    traced("shop.payments", 2, "4711", "{\"state\":\"paid\"}"),
                    traced("shop.orders", 1, "4711", "{\"name\":\"M\\u00fcller\"}"),
                    traced("hr.salaries", 1, "4711", "secret"),
                    new ProducerRecord<>("shop.orders", "17", "MÜLLER"),
                    new ProducerRecord<>("shop.orders", "18", "Meier"),
                    letter("dlq.shop.packing", "shop.packing"),
                    letter("dlq.hr", "hr.audit"))) {
                producer.send(next).get();
            }
        }
        var orders = new TopicPartition("shop.orders", 0);
        var payments = new TopicPartition("shop.payments", 0);
        for (String group : List.of("shop.billing", "hr.audit")) {
            done(admin.alterConsumerGroupOffsets(
                            group, Map.of(orders, new OffsetAndMetadata(1), payments, new OffsetAndMetadata(0)))
                    .all());
        }
    }

    private static AclBinding allow(ResourceType type, String prefix) {
        return new AclBinding(
                new ResourcePattern(type, prefix, PatternType.PREFIXED),
                new AccessControlEntry("User:ann", "*", AclOperation.READ, AclPermissionType.ALLOW));
    }

    private static ProducerRecord<String, String> traced(String topic, int second, String key, String value) {
        var next = new ProducerRecord<>(topic, 0, START_MS + 1_000L * second, key, value);
        next.headers().add("traceparent", Utils.utf8("00-" + TRACE + "-00f067aa0ba902b7-01"));
        return next;
    }

    /** A letter for the first order, without a copy of it. */
    private static ProducerRecord<String, String> letter(String topic, String group) {
        var next = new ProducerRecord<String, String>(topic, 0, START_MS + 3_000, null, null);
        Map.of("topic", "shop.orders", "partition", "0", "offset", "0", "group", group)
                .forEach((name, value) -> next.headers().add("__dlq.errors." + name, Utils.utf8(value)));
        return next;
    }
}
