package io.millrace.server.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.formats.registry.HttpRegistryTransport;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.formats.registry.SchemaSource;
import io.millrace.formats.schema.SchemaReference;
import io.millrace.formats.schema.SchemaType;
import io.millrace.http.ConsoleClient;
import io.millrace.server.BrokerServer;
import java.io.IOException;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The consoles of two clusters with the same topics. One has its own registry, which is the external registry of the other. */
@Timeout(180)
class ConsoleSchemasTest {
    private static final String MONEY = "{'type':'record','name':'Money','fields':[{'name':'amount','type':'double'}]}";
    private static final String ORDER =
            "{'type':'record','name':'Order','fields':[{'name':'id','type':'long'},{'name':'total','type':'Money'}%s]}";
    private static final String NOTE = ",{'name':'note','type':'bytes','default':''}";
    private static final String LOGIN = "admin:" + ConsoleClient.PASSWORD;

    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final List<BrokerServer> BROKERS = new ArrayList<>();
    private static final Map<String, ConsoleClient> ADMINS = new HashMap<>();
    private static String guid = "";

    @BeforeAll
    static void start(@TempDir Path data) throws Exception {
        String url = startCluster("own", data, Map.of()).root() + "/registry";
        startCluster(
                "external",
                data,
                Map.of("console.schema.registry.url", url, "console.schema.registry.basic.auth.user.info", LOGIN));
        try (var http = new HttpRegistryTransport(
                url, Map.of(HttpRegistryTransport.USER_INFO, LOGIN), ConsoleClient.PATIENCE)) {
            register(new RegistryClient(http));
        }
        for (ConsoleClient admin : ADMINS.values()) {
            for (String topic : List.of("orders", "hidden", "plain")) {
                admin.createTopic(topic, 1);
            }
            produce(admin, "orders", "{'id':9007199254740993,'total':{'amount':19.99},'note':'AQI='}");
            produce(admin, "orders", "{'id':17,'total':{'amount':250.5}}");
        }
    }

    private static ConsoleClient startCluster(String name, Path data, Map<String, String> settings) throws Exception {
        Map<String, String> all = new HashMap<>(settings);
        all.put("listen", "SASL_PLAINTEXT://127.0.0.1:0");
        BROKERS.add(ConsoleBrokers.start(data.resolve(name), all));
        ADMINS.put(name, ConsoleBrokers.client(HTTP, "http", BROKERS.getLast()).logIn("admin"));
        return admin(name);
    }

    /** The ids are 1 to 5. */
    private static void register(RegistryClient registry) throws IOException {
        List<SchemaReference> money = List.of(new SchemaReference("Money", "shared/money", 1));
        registry.register("shared/money", avro(MONEY, List.of()), false);
        registry.register("orders-value", avro(ORDER.formatted(""), money), false);
        registry.register("orders-value", avro(ORDER.formatted(NOTE), money), false);
        registry.register(
                "hidden-value",
                new SchemaSource(
                        SchemaType.PROTOBUF, "syntax = 'proto3'; message First {} message Secret { string word = 1; }"),
                false);
        for (String subject : List.of("events", "hidden-events")) {
            registry.register(subject, new SchemaSource(SchemaType.JSON, "{\"type\":\"object\"}"), false);
        }
        guid = Objects.requireNonNull(registry.version("hidden-value", 1, false).guid());
    }

    private static SchemaSource avro(String text, List<SchemaReference> references) {
        return new SchemaSource(SchemaType.AVRO, text.replace('\'', '"'), references);
    }

    private static ConsoleClient admin(String registry) {
        return Objects.requireNonNull(ADMINS.get(registry));
    }

    private static void produce(ConsoleClient console, String topic, String json) throws Exception {
        console.post("produce", record(topic, json));
    }

    private static String record(String topic, String json) {
        return "{'topic':'%1$s','valueSubject':'%1$s-value','value':'%2$s'}".formatted(topic, json.replace("'", "\\'"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"own", "external"})
    void refusesATombstoneIfItsKeyCanHaveSeveralSchemas(String registry) throws Exception {
        ConsoleClient admin = admin(registry);
        admin.createTopic("keyed", 1);
        String order = "{'topic':'keyed','keySubject':'orders-value','key':{'id':1,'total':{'amount':1}}%s}";

        assertThat(admin.send("produce", order.formatted(""))).contains("--key-schema-version");
        admin.post("produce", order.formatted(",'value':'v'"));
        admin.post("produce", "{'topic':'keyed','keySubject':'shared/money','key':{'amount':1}}");
    }

    @AfterAll
    static void close() {
        HTTP.shutdownNow();
        BROKERS.reversed().forEach(BrokerServer::close);
    }

    @ParameterizedTest
    @ValueSource(strings = {"own", "external"})
    void decodesSearchesAndFiltersBySchema(String registry) throws Exception {
        ConsoleClient admin = admin(registry);
        JsonNode value =
                admin.json("records?topic=orders&from=oldest&text=19.99").at("/records/0/value");
        assertThat(value.path("decoded").asText().replace('"', '\''))
                .isEqualTo("{'id':9007199254740993,'total':{'amount':19.99},'note':'AQI='}");
        assertThat(value.path("schema").asText()).isEqualTo("3");
        assertThat(value.path("hex").asText()).startsWith("0000000003").endsWith("040102");

        String filter = URLEncoder.encode("value.total.amount > 100", UTF_8);
        assertThat(admin.get("records?topic=orders&from=oldest&filter=" + filter))
                .contains("250.5", "'scanned':2", "'warning':null")
                .doesNotContain("19.99");
    }

    @ParameterizedTest
    @ValueSource(strings = {"own", "external"})
    void showsVersionsDifferencesReferencesAndTopics(String registry) throws Exception {
        ConsoleClient admin = admin(registry);
        assertThat(admin.get("subjects?search=-VALUE&from=1"))
                .contains("'total':2", "'subject':'orders-value'", "'topics':['orders']")
                .doesNotContain("hidden");
        assertThat(admin.get("topic-subjects?topic=orders")).contains("'rows':['orders-value']");
        assertThat(admin.get("subject?subject=orders-value"))
                .contains("'versions':[1,2]", "'against':1", "'compatibility':'BACKWARD'", "'topics':['orders']")
                .contains("'references':[{'name':'Money','subject':'shared/money','version':1}]")
                .containsPattern("'change':'ADDED'[^}]*note");
        assertThat(admin.get("subject?subject=shared%2Fmoney"))
                .contains("{'subject':'orders-value','version':2}", "'referringTopics':['orders']");
        assertThat(admin.get("schema?id=" + guid)).contains("message Secret", "{'subject':'hidden-value','version':1}");
        assertThat(admin.send("subject?subject=missing", "")).startsWith("400").contains("missing");
        assertThat(admin.send("schema?id=1/versions", "")).startsWith("400").contains("a number or a GUID");
    }

    @ParameterizedTest
    @ValueSource(strings = {"own", "external"})
    void appliesTheAclsOfTheUser(String registry) throws Exception {
        ConsoleClient admin = admin(registry);
        admin.post("produce", record("hidden", "{'word':'tea'}").replaceFirst("}$", ",'valueMessage':'Secret'}"));
        admin.post("set-user", "{'name':'reader','password':'%s'}".formatted(ConsoleClient.PASSWORD));
        String acl = "{'principal':'User:reader','type':'%s','name':'%s','operation':'%s','permission':'%s'}";
        admin.post("add-acl", acl.formatted("SUBJECT", "hidden-value", "ALL", "DENY"));
        admin.post("add-acl", acl.formatted("SUBJECT", "hidden-events", "ALL", "DENY"));
        admin.post("add-acl", acl.formatted("TOPIC", "*", "READ", "ALLOW"));
        ConsoleClient reader = admin.logIn("reader");

        reader.awaitText("records?topic=orders", "19.99");
        assertThat(admin.get("acls")).contains("'name':'/subjects/hidden-value','subject':'hidden-value'");
        assertThat(admin.get("records?topic=hidden")).contains("word");
        assertThat(reader.get("records?topic=hidden&text=tea"))
                .contains("'format':'binary'", "READ", "only the bytes")
                .doesNotContain("word");
        assertThat(reader.get("subjects")).contains("'total':3").doesNotContain("hidden");
        assertThat(admin.get("schema?id=5")).contains("'subject':'hidden-events'");
        assertThat(reader.get("schema?id=5")).contains("'subject':'events'").doesNotContain("hidden");
        assertThat(reader.get("topic-subjects?topic=hidden")).contains("'rows':[]");
        for (String page : List.of(
                "subject?subject=hidden-value",
                "subject?subject=:.:hidden-value",
                "schema?id=4",
                "schema?id=" + guid,
                "records?topic=hidden&filter=has(value.word)")) {
            assertThat(reader.send(page, "")).as(page).startsWith("403").doesNotContain("Secret");
        }
    }

    @Test
    void checksAndRegistersSchemasOnlyInTheOwnRegistryAndWithPermission() throws Exception {
        ConsoleClient admin = admin("own");
        String body = "{'subject':'hidden-new','type':'PROTOBUF','schema':'message M { optional %s n = 1; }'}";
        String first = body.formatted("int32");
        assertThat(admin.post("check-schema", first)).contains("'version':null,'problems':[]");
        assertThat(admin.send("check-schema", body.formatted("{"))).startsWith("400");
        assertThat(admin.get("subjects")).doesNotContain("hidden-new");
        admin.post("set-user", "{'name':'guest','password':'%s'}".formatted(ConsoleClient.PASSWORD));
        admin.post("add-acl", "{'principal':'User:guest','type':'SUBJECT','name':'hidden-new','operation':'READ'}");
        assertThat(admin.logIn("guest").send("register-schema", first)).startsWith("403");
        assertThat(admin("external").send("register-schema", first))
                .startsWith("400")
                .contains("only reads");
        assertThat(admin.send("check-schema", first.replaceFirst("}$", ",'references':'money'}")))
                .contains("NAME=SUBJECT:VERSION");

        assertThat(admin.send("register-schema", first.replace("hidden-new", "hidden-new\u200b")))
                .contains("invisible character");
        admin.post("register-schema", first);

        assertThat(admin.post("check-schema", first)).contains("'version':1");
        assertThat(admin.post("check-schema", body.formatted("string"))).contains("'version':null,'problems':['");
        assertThat(admin.send("register-schema", body.formatted("string"))).startsWith("400");
        try (var http = new HttpRegistryTransport(
                admin.root() + "/registry", Map.of(HttpRegistryTransport.USER_INFO, LOGIN), ConsoleClient.PATIENCE)) {
            // The other tests count the subjects.
            assertThat(new RegistryClient(http).deleteSubject("hidden-new", false))
                    .containsExactly(1);
        }
    }

    @Test
    void keepsAllDigitsOfJsonWithAnIdInThePrefixOrAHeader() throws Exception {
        ConsoleClient admin = admin("own");
        String json = "{'sum':12345678901234567.890,'rate':0.00001}";
        String event = "{'topic':'events','value':'" + json.replace("'", "\\'") + "',%s}";
        admin.createTopic("events", 1);
        admin.post("produce", event.formatted("'valueSubject':'events'"));
        admin.post("produce", event.formatted("'headers':{'__value_schema_id':'" + "\\u0000".repeat(4) + "\\u0005'}"));

        JsonNode found = admin.json("records?topic=events&text=567.890&filter=has(value.rate)");

        assertThat(found.path("records")).hasSize(2).allSatisfy(each -> {
            assertThat(each.at("/value/decoded").asText().replace('"', '\'')).isEqualTo(json);
            assertThat(each.at("/value/format").asText()).isEqualTo("JSON, schema 5");
        });
    }

    @Test
    void namesTheFieldThatCannotBeEncoded() throws Exception {
        assertThat(admin("own").send("produce", record("orders", "{'id':1,'total':{'amount':'much'}}")))
                .startsWith("400")
                .contains("orders-value", "total.amount");
    }

    @Test
    void showsBytesWithoutSchemaAndAppliesChosenDecoders() throws Exception {
        ConsoleClient admin = admin("own");
        String zeros = "\\u0000".repeat(4);
        admin.post("produce", "{'topic':'plain','key':'%1$s%1$s','value':'%1$sc\\u0002ab'}".formatted(zeros));

        assertThat(admin.get("records?topic=plain"))
                .contains("'format':'binary'", "Schema 99 is not in the registry", "'hex':'0000000063026162'")
                .doesNotContain("decoded");
        assertThat(admin.get("records?topic=plain&keyDecoder=uuid&valueDecoder=int64&text=1661100386"))
                .contains("'format':'int64','decoded':'1661100386'", "neither 16 bytes");
        assertThat(admin.get("records?topic=plain&valueDecoder=hex")).contains("'format':'hex','hex':'00000000");
        assertThat(admin.send("records?topic=plain&keyDecoder=xml", "")).contains("Unknown decoder");
    }

    /** The page would take a 401 for the end of the user's own session. */
    @Test
    void reportsThatTheExternalRegistryRefusesTheConsole(@TempDir Path data) throws Exception {
        Map<String, String> withoutLogin =
                Map.of("console.schema.registry.url", admin("own").root() + "/registry");
        try (BrokerServer broker = ConsoleBrokers.start(data, withoutLogin)) {
            assertThat(ConsoleBrokers.client(HTTP, "http", broker).send("subjects", ""))
                    .startsWith("503")
                    .contains("refuses the console's login", "console.schema.registry.*");
        }
    }

    @Test
    void keepsTheLoginOfTheExternalRegistrySecret(@TempDir Path data) throws Exception {
        String url = admin("own").root() + "/registry";
        assertThat(admin("external").get("broker-config")).contains(url).doesNotContain(ConsoleClient.PASSWORD);
        assertThatThrownBy(() -> ConsoleBrokers.start(
                        data, Map.of("console.schema.registry.url", url.replace("://", "://user:secret@"))))
                .hasMessageContaining("console.schema.registry.basic.auth.user.info")
                .hasMessageNotContaining("secret");
    }
}
