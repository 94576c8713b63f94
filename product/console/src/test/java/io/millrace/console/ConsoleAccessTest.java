package io.millrace.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.millrace.broker.audit.AuditLog;
import io.millrace.http.ConsoleClient;
import io.millrace.network.StandaloneBroker;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The console of a broker with users, ACLs and quotas. */
@Timeout(180)
@Tag("system")
class ConsoleAccessTest {
    private static ConsoleBroker broker;
    private static ConsoleClient anonymous;
    private static ConsoleClient admin;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        broker = ConsoleBroker.withLogins(folder);
        anonymous = broker.client();
        admin = anonymous.logIn("admin");
        for (String topic : List.of("open", "hidden")) {
            admin.createTopic(topic, 1);
            admin.post("produce", "{'topic':'%s','value':'content'}".formatted(topic));
            for (String group : List.of("team", "hidden-team")) {
                String reset = "{'group':'%s','topic':'%s','to':'earliest','apply':true}".formatted(group, topic);
                await().atMost(ConsoleClient.PATIENCE).untilAsserted(() -> admin.post("reset-offsets", reset));
            }
        }
    }

    @AfterAll
    static void close() {
        broker.close();
    }

    private static ConsoleClient newUser(String name) throws Exception {
        admin.post("set-user", "{'name':'%s','password':'%s'}".formatted(name, ConsoleClient.PASSWORD));
        return anonymous.logIn(name);
    }

    @Test
    void requiresThePasswordOfAUser() throws Exception {
        assertThat(anonymous.send("topics", "")).startsWith("401");
        assertThat(anonymous.send("create-topic", "{'name':'x'}")).startsWith("401");
        assertThat(anonymous.send("login", "{'user':'admin','password':'wrong'}"))
                .startsWith("401")
                .isEqualTo(anonymous.send("login", "{'user':'unknown','password':'wrong'}"));
    }

    @Test
    void endsSessionAtLogoutPasswordChangeAndDeletion() throws Exception {
        ConsoleClient first = newUser("temporary");
        ConsoleClient second = anonymous.logIn("temporary");
        first.post("logout", "{}");
        assertThat(first.send("session", "")).startsWith("401");
        assertThat(second.get("session")).contains("temporary");
        ConsoleClient third = newUser("temporary");
        assertThat(second.send("session", "")).startsWith("401");
        admin.post("delete-user", "{'name':'temporary'}");
        assertThat(third.send("session", "")).startsWith("401");
    }

    @Test
    void refusesEveryPageAndChangeWithoutAcl() throws Exception {
        ConsoleClient user = newUser("newcomer");
        for (String page :
                ("cluster moves topic topic-config writers clients changes records group users acls quotas throttled"
                                + " broker-config group-config connector-classes")
                        .split(" ", -1)) {
            assertThat(user.send(page + "?topic=open&group=team", "")).as(page).startsWith("403");
        }
        String body = """
            {'topic':'open','confirm':'open','target':'open','records':'0:0','name':'new','partitions':2,'group':'team',
             'to':'latest','key':'retention.ms','value':'1','password':'p','broker':%d,'entity':{'user':'newcomer'},
             'principal':'User:newcomer','type':'TOPIC','operation':'ALL','apply':true}""".formatted(StandaloneBroker.ID);
        String changes = "produce send-again create-topic add-partitions configure-topic purge-topic delete-topic"
                + " reset-offsets rebalance drain uncordon cancel-moves set-user delete-user add-acl remove-acl set-quota"
                + " records redrive delete-group delete-offsets configure-group configure-broker"
                + " validate-connector create-connector configure-connector";
        for (String change : changes.split(" ", -1)) {
            assertThat(user.send(change, body)).as(change).startsWith("403");
        }
        assertThat(user.get("overview?history=true"))
                .contains(
                        "'topics':0",
                        "'traffic':null",
                        "'history':[]",
                        "needs the operation DESCRIBE on the cluster','action':'','check':'quorum'");
    }

    @Test
    void showsOnlyWhatAclsAllow() throws Exception {
        ConsoleClient reader = newUser("reader");
        String read = "{'principal':'User:reader','type':'TOPIC','name':'open','operation':'READ'}";
        admin.post("add-acl", read);
        admin.post("add-acl", "{'principal':'User:reader','type':'GROUP','name':'team','operation':'DESCRIBE'}");
        reader.awaitText("group?group=team", "'lag':1");
        reader.awaitText("records?topic=open", "content");
        for (String page : List.of("topics", "topic-names", "topic?topic=open", "groups", "group?group=team", "flow")) {
            admin.awaitText(page, "hidden");
            assertThat(reader.get(page)).contains("open").doesNotContain("hidden");
        }
        assertThat(reader.get("flow?focus=topic:hidden")).contains("'boxes':[]");
        assertThat(reader.get("topics?details=true")).contains("'records':1,'cleanupPolicy':null");
        assertThat(reader.send("send-again", "{'topic':'open','target':'open','records':'0:0'}"))
                .startsWith("403")
                .contains("WRITE");
        assertThat(reader.send("reset-offsets", "{'topic':'open','group':'team','to':'latest'}"))
                .startsWith("403");
        admin.post("remove-acl", read);
        await().atMost(ConsoleClient.PATIENCE)
                .until(() -> reader.send("records?topic=open", "").startsWith("403"));
    }

    @Test
    void recordsChangesUnderTheNameOfTheUser() {
        admin.awaitText("changes?search=hidden", "'principal':'User:admin','clientId':'console'");
    }

    @Test
    void writesChangesAndRefusalsToTheAuditLog() throws Exception {
        ConsoleClient user = newUser("audited");
        admin.post("add-acl", "{'principal':'User:audited','type':'TOPIC','name':'mine','operation':'CREATE'}");
        Queue<String> lines = new ConcurrentLinkedQueue<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                lines.add(event.getFormattedMessage().replace('"', '\''));
            }
        };
        appender.start();
        Logger audit = (Logger) LoggerFactory.getLogger(AuditLog.LOGGER);
        Level before = audit.getLevel();
        audit.setLevel(Level.INFO);
        audit.addAppender(appender);
        try {
            user.post("create-topic", "{'name':'mine'}");
            assertThat(user.send("records?topic=hidden", "")).startsWith("403");
        } finally {
            audit.detachAppender(appender);
            audit.setLevel(before);
        }

        String client = "'principal':'User:audited','address':'127.0.0.1','clientId':'console'";
        assertThat(lines)
                .anyMatch(line -> line.contains(client + ",'operation':'CreateTopics','resource':'topic mine'"))
                .anyMatch(line -> line.contains(client + ",'operation':'read','resource':'topic hidden'"));
    }

    @Test
    void tellsThePagesWhatTheUserMayDoAndThatItsViewIsPartial() throws Exception {
        ConsoleClient user = newUser("partial");
        admin.post("add-acl", "{'principal':'User:partial','type':'CLUSTER','operation':'DESCRIBE'}");
        admin.post("add-acl", "{'principal':'User:partial','type':'TOPIC','name':'open','operation':'READ'}");
        admin.post(
                "add-acl", "{'principal':'User:partial','type':'TOPIC','name':'open','operation':'DESCRIBE_CONFIGS'}");

        assertThat(user.get("session")).contains("'onCluster':['DESCRIBE'],'onSomeTopic':['READ'],'seesAll':false");
        admin.post("add-acl", "{'principal':'User:partial','type':'TOPIC','name':'hidden','operation':'DESCRIBE'}");
        assertThat(user.json("flow").path("edges").findValuesAsText("to"))
                .as("the writers of a topic need READ")
                .containsExactly("topic:open");
        assertThat(user.get("topic?topic=open")).contains("'allowed':['READ','DESCRIBE','DESCRIBE_CONFIGS']");
        assertThat(user.get("topic-config?topic=open"))
                .contains("'mayChange':false")
                .doesNotContain("'mayChange':true");
        assertThat(user.get("overview")).contains("cover only the topics and groups that partial may describe");
        assertThat(admin.get("overview")).doesNotContain("cover only");
    }

    @Test
    void warnsOfAclsForGroups() throws Exception {
        String acl = "{'principal':'%s','type':'TOPIC','name':'payments','operation':'READ'}";

        assertThat(admin.send("add-acl", acl.formatted("User:payer"))).doesNotContain("matches");
        assertThat(admin.send("add-acl", acl.formatted("User:Group:payments"))).contains("matches only a user");
        assertThat(admin.send("add-acl", acl.formatted("Group:payments"))).contains("matches no client");
        assertThat(admin.get("acls?search=payments")).contains("matches no client");
    }

    /** A user with all permissions on the topics whose names start with the user's. */
    private static ConsoleClient limitedUser(String name, String quota, String rate) throws Exception {
        ConsoleClient user = newUser(name);
        admin.post("set-quota", "{'entity':{'user':'%s'},'key':'%s','value':'%s'}".formatted(name, quota, rate));
        admin.post(
                "add-acl",
                "{'principal':'User:%1$s','type':'TOPIC','name':'%1$s','pattern':'PREFIXED','operation':'ALL'}"
                        .formatted(name));
        return user;
    }

    @Test
    void pausesSearchOfOneUserUntilTheQuotaIsRemoved() throws Exception {
        ConsoleClient user = limitedUser("slow", "consumer_byte_rate", "10");
        user.createTopic("slow", 1);
        for (int i = 0; i < 2; i++) {
            user.post("produce", "{'topic':'slow','value':'%s'}".formatted("x".repeat(100_000)));
        }
        String search = "records?topic=slow&from=oldest";

        assertThat(user.get(search)).contains("'at':'0:1:2'", "'left':1");
        assertThat(user.send(search + "&at=0:1:2", "")).startsWith("429").contains("Try again in");
        assertThat(admin.get(search + "&at=0:1:2")).contains("'left':0");
        assertThat(user.send("records", "{'topic':'slow','backwards':true}")).startsWith("429");

        admin.post("set-quota", "{'entity':{'user':'slow'},'key':'consumer_byte_rate'}");
        user.awaitText(search + "&at=0:1:2", "'left':0");
    }

    @Test
    void refusesPagesAboveTheRequestQuota() throws Exception {
        ConsoleClient user = limitedUser("busy", "request_percentage", "0.000001");

        await().atMost(ConsoleClient.PATIENCE)
                .untilAsserted(() -> assertThat(user.send("topic-names", ""))
                        .startsWith("429")
                        .contains("request_percentage=0.000001", "in 1 s"));
        user.awaitText("session", "busy");
    }

    @Test
    void refusesTopicsAboveTheMutationQuota() throws Exception {
        ConsoleClient user = limitedUser("creator", "controller_mutation_rate", "0.001");
        user.post("create-topic", "{'name':'creator-1'}");

        assertThat(user.send("create-topic", "{'name':'creator-2'}"))
                .startsWith("400")
                .contains("controller_mutation_rate");
        assertThat(user.get("topic-names")).doesNotContain("creator-2");
    }

    @Test
    void nameThatEndsWithAnAsteriskIsAPrefix() throws Exception {
        String acl =
                "{'principal':'User:temp','type':'TOPIC','name':'%s','pattern':'%s','operation':'READ','permission':'DENY'}";

        admin.post("add-acl", acl.formatted("hr.*", "LITERAL"));
        admin.post("add-acl", acl.formatted("hr.*", "PREFIXED"));

        assertThat(admin.get("acls?search=User:temp"))
                .containsOnlyOnce("'name':'hr.'")
                .contains("'pattern':'PREFIXED'")
                .doesNotContain("LITERAL");
        assertThat(admin.send("add-acl", acl.formatted("hr.*.pay", "LITERAL"))).contains("would protect nothing");
    }

    @Test
    void refusesNewNamesWithInvisibleCharacters() throws Exception {
        String body = """
            {'name':'pasted\u200b','entity':{'user':'pasted\u200b'},'password':'p','principal':'User:ann',
             'operation':'READ','key':'producer_byte_rate','value':'1000','type':'TOPIC'}""";
        for (String change : List.of("add-acl", "set-user", "set-quota", "create-connector")) {
            assertThat(admin.send(change, body)).as(change).contains("has the invisible character U+200B");
        }
    }
}
