package io.millrace.server.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.http.ConsoleClient;
import io.millrace.server.BrokerServer;
import io.millrace.server.ConsoleRouteNames;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sends the changes of forms that were opened before somebody else's change. */
@Timeout(180)
@Tag("system")
class StaleFormsTest {
    /** These create something, which the broker refuses if it exists, or change nothing, or name their object by its id. */
    private static final List<String> WITHOUT_BASIS = List.of(
            "login",
            "logout",
            "sso-begin",
            "sso-end",
            "sso-renew",
            "sso-revoke",
            "records",
            "find",
            "produce",
            "create-topic",
            "add-acl",
            "undelete-topic");

    private static final String STALE = "this form was opened";
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static BrokerServer broker;
    private static ConsoleClient console;

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        broker = ConsoleBrokers.start(data, Map.of("offsets.topic.num.partitions", "1"));
        console = ConsoleBrokers.client(HTTP, "http", broker);
        console.createTopic("t", 1);
    }

    @AfterAll
    static void close() {
        HTTP.shutdownNow();
        broker.close();
    }

    private static void createGroup(String group) {
        String reset = "{'group':'%s','topic':'t','to':'earliest','apply':true}".formatted(group);
        await().atMost(ConsoleClient.PATIENCE).untilAsserted(() -> console.post("reset-offsets", reset));
    }

    private static String basis(String page) throws Exception {
        return console.json(page).findValue("basis").asText();
    }

    private static String retentionBasis(String topic) throws Exception {
        return console.json("topic-config?topic=" + topic)
                .path("rows")
                .valueStream()
                .filter(row -> row.path("key").asText().equals("retention.ms"))
                .findFirst()
                .orElseThrow()
                .path("basis")
                .asText();
    }

    @Test
    void everyChangeRefusesAnotherBasis() throws Exception {
        createGroup("g");
        String body = """
                {'basis':'other','topic':'t','confirm':'t','target':'t','records':'0:0','name':'t','partitions':2,'group':'g','to':'latest',
                 'key':'producer_byte_rate','value':'1','password':'p','broker':%d,'entity':{'user':'u'},'principal':'User:u','type':'KIND',
                 'operation':'ALL','workers':'w','config':{},'subject':'s','schema':'\\'int\\''}""".formatted(broker.brokerId());
        List<String> changes = ConsoleRouteNames.of(broker).stream()
                .filter(route -> route.startsWith("POST /api/"))
                .map(route -> route.substring("POST /api/".length()))
                .filter(change -> !WITHOUT_BASIS.contains(change))
                .toList();

        assertThat(changes).contains("configure-topic", "delete-connector");
        for (String change : changes) {
            assertThat(console.send(change, body.replace("KIND", change.endsWith("schema") ? "AVRO" : "TOPIC")))
                    .as("%s must check its Basis, or be listed as having none", change)
                    .startsWith("400")
                    .contains(STALE);
        }
    }

    @Test
    void settingIsStaleOnlyAfterAChangeOfItself() throws Exception {
        console.createTopic("set", 1);
        String opened = retentionBasis("set");
        String save = "{'topic':'set','key':'retention.ms','value':'%s','basis':'" + opened + "'}";
        console.post("configure-topic", "{'topic':'set','key':'segment.ms','value':'1h'}");
        console.post("produce", "{'topic':'set','value':'v'}");

        console.post("configure-topic", save.formatted("30d"));

        assertThat(console.send("configure-topic", save.formatted("8d")))
                .contains("The setting retention.ms has changed");
        assertThat(console.get("topic-config?topic=set")).contains("'2592000000'");
    }

    /** Returns the answers to changes that are sent at the same time. */
    private static List<String> sendTogether(String change, IntFunction<String> body) throws Exception {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            return threads
                    .invokeAll(IntStream.range(0, 6)
                            .<Callable<String>>mapToObj(i -> () -> console.send(change, body.apply(i)))
                            .toList())
                    .stream()
                    .map(Future::resultNow)
                    .toList();
        }
    }

    @Test
    void savesOnlyOneOfTheFormsThatArriveTogether() throws Exception {
        console.post("set-user", "{'name':'raced','password':'first'}");
        console.createTopic("raced", 1);
        for (int round = 1; round <= 3; round++) {
            String user = "{'name':'raced','password':'p%d','basis':'" + basis("users?search=raced") + "'}";
            String setting = "{'topic':'raced','key':'retention.ms','value':'" + round + "%dd','basis':'"
                    + retentionBasis("raced") + "'}";

            for (List<String> answers : List.of(
                    sendTogether("set-user", user::formatted), sendTogether("configure-topic", setting::formatted))) {
                assertThat(answers)
                        .filteredOn(answer -> !answer.contains(STALE))
                        .singleElement()
                        .asString()
                        .startsWith("200");
            }
        }
    }

    @Test
    void keepsATopicThatWasCreatedAgain() throws Exception {
        console.createTopic("again", 1);
        String delete = "{'topic':'again','confirm':'again','basis':'%s'}".formatted(basis("topic?topic=again"));
        console.post("delete-topic", delete);
        console.createTopic("again", 1);

        assertThat(console.send("delete-topic", delete)).contains(STALE);
        assertThat(console.send("purge-topic", delete)).contains(STALE);
    }

    @Test
    void bringsNoDeletedUserBackAndKeepsANewerPassword() throws Exception {
        console.post("set-user", "{'name':'ann','password':'first'}");
        String save = "{'name':'ann','password':'next','basis':'%s'}".formatted(basis("users?search=ann"));
        console.post("set-user", save);
        assertThat(console.send("set-user", save)).contains("has changed");

        console.post("delete-user", "{'name':'ann','basis':'%s'}".formatted(basis("users?search=ann")));

        assertThat(console.send("set-user", save)).contains("User ann was not found");
        assertThat(console.get("users")).doesNotContain("ann");
    }

    @Test
    void appliesAResetOnlyToTheOffsetsOfItsPreview() throws Exception {
        createGroup("moved");
        console.post("produce", "{'topic':'t','value':'v'}");
        String reset = "{'group':'moved','topic':'t','to':'shift','value':1,'apply':%s,'basis':'%s'}";
        String preview = reset.formatted(false, basis("group?group=moved"));
        String apply = reset.formatted(
                true, console.post("reset-offsets", preview).replaceFirst(".*'basis':'(\\w+)'.*", "$1"));
        console.post("reset-offsets", apply);
        assertThat(console.send("reset-offsets", apply)).contains("The position of group moved has changed");

        console.post("delete-group", "{'group':'moved'}");

        assertThat(console.send("reset-offsets", preview)).contains("Group moved was not found");
        assertThat(console.send("reset-offsets", apply)).contains("Group moved was not found");
    }

    @Test
    void restoresAnExpiredTopicOnlyWithALongerRetention() throws Exception {
        console.post("create-topic", "{'name':'brief','configs':'retention.ms=1'}");
        console.post("delete-topic", "{'topic':'brief','confirm':'brief'}");
        String id =
                console.json("deleted-topics?search=brief").findValue("topicId").asText();
        String restore = "{'id':'" + id + "','topic':'brief','name':'brief','retention':'%s'}";
        long deletedMs = System.currentTimeMillis();
        await().until(() -> System.currentTimeMillis() > deletedMs + 10);

        assertThat(console.send("undelete-topic", restore.formatted(""))).contains("enter the retention -1");
        console.post("undelete-topic", restore.formatted("30d"));
        assertThat(console.get("topic-config?topic=brief")).contains("'2592000000'");
    }

    @Test
    void changeWithoutAPreviewIsNotMadeInItsPlace() throws Exception {
        assertThat(console.send("create-topic", "{'name':'previewed','preview':true}"))
                .contains("has no preview");
        assertThat(console.get("topics")).doesNotContain("previewed");
    }
}
