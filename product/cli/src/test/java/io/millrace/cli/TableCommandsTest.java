package io.millrace.cli;

import static io.millrace.cli.InProcessCommands.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.sun.net.httpserver.HttpServer;
import io.millrace.api.table.TableCommit;
import io.millrace.api.table.TableList;
import io.millrace.cli.command.ExitCode;
import io.millrace.client.ClusterAdmin;
import io.millrace.metadata.state.StoredTable;
import io.millrace.server.BrokerServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Runs {@code millrace table} on a broker with logins, and lets pyiceberg read the tables through its catalogue. */
@Tag("system")
@Timeout(600)
class TableCommandsTest {
    private static final JsonMapper JSON = new JsonMapper();
    private static final Path PYTHON = Path.of("../../target/tools/iceberg/bin/python");
    private static final int SKIPPED = 77;
    private static final List<String> GENERATED = new ArrayList<>();

    @TempDir
    static Path files;

    private static BrokerServer broker;
    private static InProcessCommands root;
    private static InProcessCommands ann;
    private static InProcessCommands bob;
    private static String catalog;

    @BeforeAll
    static void start() throws Exception {
        broker = InProcessCommands.broker(
                files.resolve("data"),
                Map.of(
                        "listen", "SASL_PLAINTEXT://127.0.0.1:0,PLAINTEXT://127.0.0.1:0",
                        "console.listen", "127.0.0.1:0",
                        "metrics.listen", "127.0.0.1:0",
                        "super.users", "User:ANONYMOUS;User:root"));
        root = new InProcessCommands("--timeout 60 --bootstrap " + InProcessCommands.address(broker, "PLAINTEXT"));
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", InProcessCommands.address(broker, "PLAINTEXT")))) {
            for (String user : List.of("root", "ann", "bob")) {
                var credential = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
                admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(user, credential, "secret")))
                        .all()
                        .get();
            }
        }
        ann = login("ann");
        bob = login("bob");
        catalog = "http://127.0.0.1:"
                + broker.consoleAddress().join().orElseThrow().getPort() + "/v1/iceberg";
    }

    private static InProcessCommands login(String user) throws IOException {
        return new InProcessCommands("--timeout 60 --client-config "
                + Files.writeString(files.resolve(user + ".properties"), """
                bootstrap.servers=%s
                security.protocol=SASL_PLAINTEXT
                sasl.mechanism=SCRAM-SHA-256
                sasl.jaas.config=%s required username="%s" password="secret";
                """.formatted(
                        InProcessCommands.address(broker, "SASL_PLAINTEXT"), ScramLoginModule.class.getName(), user)));
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    /** Single quotes stand for double ones. */
    private static Path file(String... lines) throws IOException {
        return Files.write(
                Files.createTempFile(files, "in", ""),
                Stream.of(lines).map(line -> line.replace('\'', '"')).toList());
    }

    private static void produce(String topicAndOptions, String... lines) throws IOException {
        root.run("produce " + topicAndOptions + " --file " + file(lines));
    }

    private static String create(String name) {
        return "table create " + name + " --location " + files.resolve(name);
    }

    private static JsonNode status(String name) {
        try {
            return JSON.readTree(root.run("table status --json " + name));
        } catch (JsonProcessingException e) {
            throw new AssertionError(e);
        }
    }

    private static HttpResponse<String> get(String user, String url) throws Exception {
        var request = HttpRequest.newBuilder(URI.create(url));
        if (!user.isEmpty()) {
            request.header(
                    "Authorization", "Basic " + Base64.getEncoder().encodeToString(Utils.utf8(user + ":secret")));
        }
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        }
    }

    private static void writeWithSchema(String topic, String type, String schema, String... values) throws IOException {
        root.run("schema register " + topic + "-value " + file(schema) + " --type " + type);
        produce(topic + " --schema " + topic + "-value", values);
        root.run(create(topic) + " --once");
    }

    /** Returns the output of a script. */
    private static String python(String script, List<String> arguments) throws Exception {
        assumeTrue(Files.exists(PYTHON) || "1".equals(System.getenv("CHECK_STRICT")), "pyiceberg is not installed");
        Path log = Files.createTempFile(files, "python", ".log");
        var command = new ProcessBuilder(PYTHON.toString(), "-B", "src/test/resources/" + script);
        command.command().addAll(arguments);
        Process python = command.redirectError(log.toFile()).start();
        String output = Utils.utf8(python.getInputStream().readAllBytes());
        assertThat(python.waitFor()).as(Files.readString(log)).isZero();
        return output;
    }

    /** With {@code --release} it has ten times the schemas, which can take over ten minutes beside other tests. */
    @Test
    @Timeout(1_800)
    void generatedSchemasAndUntidyJsonGiveTheRowsOfAConsumer() throws Exception {
        compareGeneratedTables("pyiceberg");
    }

    @Test
    void sparkReadsTheSameRowsAsAConsumer() throws Exception {
        Path clone = Path.of("../..").toRealPath();
        Path spark = clone.resolve("tests/compatibility/classpaths/spark");
        Process prepare = new ProcessBuilder(spark.resolve("prepare").toString())
                .directory(clone.toFile())
                .redirectErrorStream(true)
                .start();
        String output = Utils.utf8(prepare.getInputStream().readAllBytes());
        assumeTrue(prepare.waitFor() != SKIPPED || "1".equals(System.getenv("CHECK_STRICT")), output);
        assertThat(prepare.exitValue()).as(output).isZero();
        compareGeneratedTables(spark.resolve("target/command").toString());
    }

    private static void compareGeneratedTables(String reader) throws Exception {
        List<String> tables = generatedTables();
        List<String> arguments =
                new ArrayList<>(List.of(reader, catalog, "root", "secret", tables.size() == 7 ? "10" : "40"));
        arguments.addAll(tables);
        assertThat(python("compare_tables.py", arguments)).hasLineCount(tables.size());
    }

    /** Returns the directories that have the records of the tables. The first call writes the tables. */
    private static synchronized List<String> generatedTables() throws Exception {
        if (GENERATED.isEmpty()) {
            long seed = Long.getLong("seed", 1);
            int count = Integer.getInteger("tables.schemas", 1);
            System.out.println("Seed " + seed);
            Path cases = Files.createDirectories(files.resolve("cases"));
            python("generate_tables.py", List.of(cases.toString(), Long.toString(seed), Integer.toString(count)));
            List<String> written = new ArrayList<>();
            for (int number = 0; number < count; number++) {
                for (String format : List.of("avro", "protobuf", "json", "untidy")) {
                    Path directory = cases.resolve(format + '_' + number);
                    writeInRuns(directory, format);
                    written.add(directory.toString());
                    if (!format.equals("untidy")) {
                        written.add(writeAgain(directory).toString());
                    }
                }
            }
            GENERATED.addAll(written);
        }
        return GENERATED;
    }

    /** Returns the option that the first dead letter of a table advises. */
    private static String advisedColumns(String table) {
        String letters = root.run("consume dlq." + table + "-table --until-end --json");
        Matcher advice = Pattern.compile("has changed the type of the field.*?--column '([^']+)'")
                .matcher(letters);
        assertThat(advice.find()).as(letters).isTrue();
        return " --column " + advice.group(1);
    }

    /** Follows the advice for the field whose type has changed. Returns the directory of the new table. */
    private static Path writeAgain(Path directory) throws IOException {
        String topic = String.valueOf(directory.getFileName());
        Path again = Files.createDirectory(directory.resolveSibling(topic + "_again"));
        root.run(create(topic + "_again") + " --once --topic " + topic + advisedColumns(topic));
        Files.copy(directory.resolve("records"), again.resolve("records"));
        Files.createFile(again.resolve("letters"));
        return again;
    }

    /** The second run merges two files, and the third leaves its own, so that filters meet the bounds of both kinds. */
    private static void writeInRuns(Path directory, String format) throws IOException {
        String topic = String.valueOf(directory.getFileName());
        root.run("topic create " + topic + " dlq." + topic + "-table --partitions 2");
        for (int run = 0; run < 3; run++) {
            Path schema = directory.resolve(run + ".schema");
            if (Files.exists(schema)) {
                root.run("schema register " + topic + "-value " + schema + " --type " + format);
            }
            List<String> values = Files.readAllLines(directory.resolve(run + ".jsonl"));
            List<String> lines = new ArrayList<>();
            for (String value : values) {
                lines.add(run + "-" + lines.size() + '=' + value);
            }
            root.run("produce " + topic + " --key-separator = --file " + Files.write(directory.resolve("keyed"), lines)
                    + (Files.exists(schema) ? " --schema " + topic + "-value" : ""));
            root.run(create(topic) + " --once" + (run == 2 ? " --no-maintenance" : ""));
        }
        for (var output :
                Map.of("records", topic, "letters", "dlq." + topic + "-table").entrySet()) {
            Files.writeString(
                    directory.resolve(output.getKey()),
                    root.run("consume " + output.getValue() + " --until-end --decode --json"));
        }
    }

    @Test
    void pyicebergReadsAllFormatsThroughTheCatalogue() throws Exception {
        root.run("topic create plain avro proto described");
        produce("plain --key k --header h=1 --header h=2", "{'n':3,'user-agent':'curl','o':{'tags':['a']}}");
        root.run(create("plain") + " --once");
        produce("plain", "{'n':12.5,'o':{'ok':true}}", "{'n':'-'}");
        assertThat(root.run("table create plain --once"))
                .contains("2 row(s) in 1 file(s). It lacks 1 record(s), which are in 'dlq.plain-table'");
        assertThat(root.run("consume dlq.plain-table --until-end --json")).contains("its column has the type double");
        String fields = "{'name':'price','type':{'type':'bytes','logicalType':'decimal','precision':9,'scale':2}},"
                + "{'name':'at','type':{'type':'long','logicalType':'timestamp-millis'}},{'name':'raw','type':'bytes'},"
                + "{'name':'m','type':{'type':'map','values':'float'}},{'name':'next','type':['null','R'],'default':null}";
        writeWithSchema(
                "avro",
                "avro",
                "{'type':'record','name':'R','fields':[{'name':'id','type':'int'}," + fields + "]}",
                "{'id':1,'price':1.5,'at':'2026-01-31T12:00:00Z','raw':'AP8=','m':{'a':0.5}}");
        writeWithSchema(
                "avro",
                "avro",
                "{'type':'record','name':'R','fields':[{'name':'id','type':'long'}," + fields
                        + ",{'name':'note','type':'string','default':''}]}",
                "{'id':9007199254740993,'price':-2,'at':'1969-12-31T23:59:59Z','raw':'','m':{},'note':'new'}");
        writeWithSchema(
                "proto",
                "protobuf",
                "syntax = 'proto3'; import 'google/protobuf/timestamp.proto'; message P { uint64 id = 1; repeated I items = 2;"
                        + " google.protobuf.Timestamp at = 3; double d = 4; message I { string s = 1; } }",
                "{'id':18446744073709551615,'items':[{'s':'x'}],'at':'2026-01-31T12:00:00.123456Z','d':'NaN'}",
                "{'d':1}");
        writeWithSchema(
                "described",
                "json",
                "{'type':'object','properties':{'id':{'type':'integer'},'day':{'type':'string','format':'date'}}}",
                "{'id':1,'day':'2026-01-31','more':0.5}");

        String rows =
                python("read_tables.py", List.of(catalog, "root", "secret", "plain", "avro", "proto", "described"));
        assertThat(rows.replace('"', '\'')).isEqualTo("""
                {'n':3.0,'user_agent':'curl','o':{'tags':['a'],'ok':null},'kafka_key':'k','kafka_headers':[{'name':'h','value':'1'},{'name':'h','value':'2'}]}
                {'n':12.5,'o':{'tags':null,'ok':true}}
                {'id':1,'price':'1.50','at':'2026-01-31 12:00:00+00:00','raw':'00ff','m':[['a',0.5]]}
                {'id':9007199254740993,'price':'-2.00','at':'1969-12-31 23:59:59+00:00','raw':'','note':'new'}
                {'id':'18446744073709551615','items':[{'s':'x'}],'at':'2026-01-31 12:00:00.123456+00:00','d':NaN}
                {'id':'0','d':1.0}
                {'id':1,'day':'2026-01-31','more':0.5}
                """);
    }

    @Test
    void writesTheRowsOfAQueryAndRefusesToContinueWithoutIt() throws IOException {
        root.run("topic create logs");
        produce(
                "logs",
                "{'level':'ERROR','ms':3,'user':'ann'}",
                "{'level':'INFO','ms':1,'user':'bob'}",
                "{'level':'ERROR','ms':12.5,'user':'eve'}");
        root.run(create("errors") + " --once", "--sql", "SELECT time, value.ms FROM logs WHERE value.level = 'ERROR'");
        assertThat(
                        root.run(
                                "sql --json",
                                "SELECT sum(ms) AS ms, bool_and(time = kafka_time) AS same, max(kafka_offset) AS last FROM iceberg.errors"))
                .isEqualTo("{\"ms\":15.5,\"same\":true,\"last\":2}\n");
        assertThat(root.run(ExitCode.USAGE, "table create errors --topic logs --once"))
                .contains("Give it again with --sql");
        assertThat(root.run(ExitCode.USAGE, create("counts"), "--sql", "SELECT DISTINCT value.ms FROM logs"))
                .contains("A table has no windows");
        assertThat(status("errors").path("state").asText()).isEqualTo("current");
        assertThat(root.run("table status errors")).contains("load_catalog");
        assertThat(root.run(ExitCode.NOT_FOUND, "sql", "FROM iceberg.none")).contains("Table 'none' does not exist");
    }

    @Test
    void fieldsThatAQueryCopiesKeepTheTypesOfTheirSchema() throws IOException {
        root.run("topic create paid");
        root.run("schema register paid-value "
                + file(
                        "{'type':'record','name':'Paid','fields':[{'name':'id','type':'long'},{'name':'card','type':'long'},",
                        "{'name':'sum','type':{'type':'bytes','logicalType':'decimal','precision':30,'scale':18}},",
                        "{'name':'rate','type':'double'},{'name':'tags','type':{'type':'map','values':'int'}}]}"));
        produce(
                "paid --schema paid-value",
                "{'id':1,'card':4111,'sum':1.000000000000000001,'rate':'NaN','tags':{'a':1}}");
        Map<String, String> queries = Map.of(
                "edited", "* REPLACE (struct_update(value, card := sha256(value.card::VARCHAR)) AS value)",
                "starred", "value.* REPLACE (sha256(value.card::VARCHAR) AS card)",
                "listed", "value.id, value.sum, value.rate, value.tags, value.card / 2 || '' AS card");
        queries.forEach((name, select) -> {
            root.run(create(name) + " --once", "--sql", "SELECT " + select + " FROM paid");
            assertThat(root.run(
                            "sql --json",
                            "SELECT concat_ws(' ', typeof(id), typeof(card), sum, typeof(rate), rate, typeof(tags)) AS t FROM iceberg."
                                    + name))
                    .as(name)
                    .contains("BIGINT VARCHAR 1.000000000000000001 DOUBLE nan MAP(VARCHAR, BIGINT)");
        });
    }

    private static String avro(String... types) {
        return ("{'type':'record','name':'R','fields':[{'name':'n','type':%s},{'name':'s','type':%s},{'name':'b','type':%s},"
                        + "{'name':'o','type':{'type':'record','name':'O','fields':[{'name':'l','type':{'type':'array','items':%s}}]}}]}")
                .formatted((Object[]) types);
    }

    /** Returns each row as JSON with single quotes, without its NULLs and the columns of the record. */
    private static List<String> rows(String table) {
        return root.run(
                        "sql --json",
                        "SELECT COLUMNS(lambda c: c NOT LIKE 'kafka%') FROM iceberg." + table
                                + " ORDER BY kafka_offset")
                .replaceAll(",\"\\w+\":null", "")
                .replaceAll("\"\\w+\":null,", "")
                .replace('"', '\'')
                .lines()
                .toList();
    }

    @Test
    void promotedValueThatItsColumnCannotHoldIsADeadLetterWithAdviceThatWorks() throws IOException {
        root.run("topic create promoted --partitions 1");
        String query = "SELECT value.n FROM promoted";
        writeWithSchema(
                "promoted",
                "avro",
                avro("'long'", "'string'", "'bytes'", "'int'"),
                "{'n':1,'s':'a','b':'AP8=','o':{'l':[1]}}");
        root.run(create("promoted_copy") + " --once", "--sql", query);
        writeWithSchema(
                "promoted",
                "avro",
                avro("'double'", "'bytes'", "'string'", "'float'"),
                "{'n':12.5,'s':'YQ==','b':'','o':{'l':[]}}",
                "{'n':12.0,'s':'AP8=','b':'abc','o':{'l':[2]}}",
                "{'n':3,'s':'YQ==','b':'','o':{'l':[0.5]}}");
        assertThat(rows("promoted"))
                .containsExactly(
                        "{'n':1,'s':'a','b':'AP8=','o':{'l':[1]}}",
                        "{'n':12,'s':'base64:AP8=','b':'YWJj','o':{'l':[2]}}");
        assertThat(status("promoted").path("deadLetters").asInt()).isEqualTo(2);
        String advised = advisedColumns("promoted");
        assertThat(advised).isEqualTo(" --column n=double,o.l.element=double");
        for (int run = 0; run < 2; run++) {
            assertThat(root.run(create("promoted_again") + " --topic promoted --once" + advised))
                    .contains("has 4 row(s)");
        }
        assertThat(root.run("sql --json", "SELECT sum(n) AS n, sum(o.l[1]) AS l FROM iceberg.promoted_again"))
                .isEqualTo("{\"n\":28.5,\"l\":3.5}\n");

        assertThat(root.run(create("promoted_copy") + " --once", "--sql", query))
                .contains("has 3 row(s)", "lacks 1 record(s)");
        root.run(create("promoted_copy2") + " --once" + advisedColumns("promoted_copy"), "--sql", query);
        assertThat(rows("promoted_copy2")).containsExactly("{'n':1.0}", "{'n':12.5}", "{'n':12.0}", "{'n':3.0}");
    }

    @Test
    void newTableOverTwoVersionsRoundsNoInteger() throws IOException {
        root.run("topic create ids --partitions 1");
        String object = "{'type':'object','properties':{'n':{'type':%1$s},'m':{'type':%1$s}}}";
        writeWithSchema("ids", "json", object.formatted("'integer'"), "{'n':9007199254740993,'m':1}");
        writeWithSchema("ids", "json", object.formatted("'number'"), "{'n':12.5,'m':0.5}");
        root.run(create("ids_late") + " --topic ids --once");
        assertThat(rows("ids_late")).containsExactly("{'n':'9007199254740993','m':1.0}", "{'n':'12.5','m':0.5}");
        assertThat(root.run(create("ids_chosen") + " --topic ids --once --column n=double"))
                .contains("lacks 1 record(s)", "--column 'n=string'");
    }

    @Test
    void advisesOneTableForAllChangedFieldsOfProtobuf() throws IOException {
        root.run("topic create wire --partitions 1");
        String message =
                "syntax = 'proto3'; enum E { X = 0; Y = 1; } message P { %s n = 1; %s on = 2; %s e = 3; %s s = 4; }";
        writeWithSchema(
                "wire",
                "protobuf",
                message.formatted("int64", "bool", "int32", "string"),
                "{'n':-1,'on':true,'e':1,'s':'a'}");
        writeWithSchema(
                "wire",
                "protobuf",
                message.formatted("uint64", "int32", "E", "bytes"),
                "{'n':18446744073709551615,'on':7,'e':'Y','s':'Yg=='}");
        assertThat(rows("wire")).containsExactly("{'n':-1,'on':true,'e':1,'s':'a'}");
        root.run(create("wire_again") + " --topic wire --once" + advisedColumns("wire"));
        assertThat(rows("wire_again"))
                .containsExactly(
                        "{'n':-1,'on':'true','e':'1','s':'a'}", "{'n':18446744073709551615,'on':'7','e':'Y','s':'b'}");
    }

    @Test
    void computedBytesAndUnsignedNumbersKeepTheirTypes() throws IOException {
        root.run("topic create blobs");
        produce("blobs", "{'b':'AP8=','r':[18446744073709551615]}", "{'r':[1]}");
        root.run(
                create("blobs") + " --once",
                "--sql",
                "SELECT from_base64(value.b) AS b, [{'a \"b': from_base64(value.b), t: value.b}] AS l, MAP {'k': from_base64(value.b)} AS m,"
                        + " value.r[1] AS r, value.r[1]::UBIGINT AS u FROM blobs");
        assertThat(root.run(
                        "sql --json",
                        "SELECT concat_ws(' ', typeof(b), hex(b), hex(l[1].a__b), l[1].t, hex(m['k']), typeof(r), r, typeof(u), u) AS t"
                                + " FROM iceberg.blobs ORDER BY kafka_offset"))
                .contains(
                        "BLOB 00FF 00FF AP8= 00FF DECIMAL(38,0) 18446744073709551615 DECIMAL(20,0) 18446744073709551615",
                        "BLOB DECIMAL(38,0) 1 DECIMAL(20,0) 1");
        root.run(
                create("blobs_edited") + " --once",
                "--sql",
                "SELECT struct_update(value, b := from_base64(value.b)) AS value FROM blobs");
        assertThat(root.run("sql --json", "SELECT hex(max(b)) AS b FROM iceberg.blobs_edited"))
                .contains("00FF");
    }

    @Test
    void castsOfAQueryChooseTheTypesOfNumbers() throws IOException {
        root.run("topic create prices");
        produce("prices", "{'n':3,'text':'1.000000000000000001'}");
        root.run(
                create("prices") + " --once",
                "--sql",
                "SELECT value.n, value.n::INTEGER AS whole, value.text::DECIMAL(20,18) AS exact FROM prices");
        assertThat(root.run(
                        "sql --json",
                        "SELECT concat_ws(' ', typeof(n), typeof(whole), exact) AS t FROM iceberg.prices"))
                .contains("DOUBLE BIGINT 1.000000000000000001");
    }

    @Test
    void resultThatADoubleWouldRoundIsADeadLetterUnlessTheQueryCastsIt() throws IOException {
        root.run("topic create sums");
        produce(
                "sums",
                "{'n':19.99,'x':0.10000000000000001}",
                "{'n':3,'x':0.30000000000000004}",
                "{'n':1.000000000000000001,'x':1e300}");
        assertThat(root.run(create("rounded") + " --once", "--sql", "SELECT value.n + 1 AS n, value.x FROM sums"))
                .contains("has 2 row(s)", "lacks 1 record(s)", "would round");
        assertThat(root.run(
                        create("doubles") + " --once", "--sql", "SELECT (value.n + 1)::DOUBLE AS n, value.x FROM sums"))
                .contains("has 3 row(s)");
    }

    @Test
    void computedInfinityStaysADouble() throws IOException {
        root.run("topic create rates");
        produce("rates", "{'n':0}", "{'n':4}");
        root.run(create("rates") + " --once", "--sql", "SELECT value.n::DOUBLE * 1e308 AS r FROM rates");
        assertThat(root.run("sql --json", "SELECT concat_ws(' ', typeof(max(r)), max(r)) AS t FROM iceberg.rates"))
                .contains("DOUBLE inf");
    }

    @Test
    void filesLackTheSaltOfAMask() throws IOException {
        root.run("topic create people");
        produce("people", "{'email':'ann@example.com'}");
        root.run(create("masked") + " --once", "--sql", "SELECT sha256('pepper' || value.email) AS who FROM people");
        try (Stream<Path> metadata = Files.list(files.resolve("masked/metadata"))) {
            assertThat(metadata.filter(file -> file.toString().endsWith(".json")))
                    .isNotEmpty()
                    .allSatisfy(file -> assertThat(file).content().doesNotContain("pepper"));
        }
    }

    @Test
    void decodersCanChangeOnlyUntilTheFirstRow() throws IOException {
        root.run("topic create keyed");
        root.run(create("keyed") + " --once");
        produce("keyed --key k", "{'n':1}");
        root.run(create("keyed") + " --once --key-decoder hex");
        assertThat(root.run(ExitCode.USAGE, create("keyed") + " --once")).contains("written with --key-decoder hex");
        assertThat(root.run(create("keyed") + " --once --key-decoder hex --value-decoder auto"))
                .contains("1 row(s)");
    }

    @Test
    void followsNewRecordsAndPartitionsUntilAnotherProcessTakesOver() throws Exception {
        root.run("topic create live --partitions 1");
        var output = new StringWriter();
        CompletableFuture<Integer> first = root.start(create("live") + " --interval 1s", new PrintWriter(output));
        eventually(() -> assertThat(output.toString()).contains("Writing 'live'"));
        root.run("topic alter live --partitions 2");
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of(
                        "bootstrap.servers",
                        InProcessCommands.address(broker, "PLAINTEXT"),
                        "transactional.id",
                        "live"),
                new StringSerializer(),
                new StringSerializer())) {
            producer.initTransactions();
            for (int n = 0; n < 3; n++) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("live", n / 2, null, "{\"n\":" + n + '}'))
                        .get();
                (n == 1 ? (Runnable) producer::abortTransaction : (Runnable) producer::commitTransaction).run();
            }
        }
        eventually(() -> assertThat(status("live").path("rows").asLong())
                .as(output::toString)
                .isEqualTo(2));
        root.run("table create live --once");
        assertThat(first.join()).isEqualTo(ExitCode.FAILED);
        assertThat(output.toString()).contains("Another process writes the table now");
        assertThat(root.run("sql --json", "SELECT list(n ORDER BY n) AS n FROM iceberg.live"))
                .isEqualTo("{\"n\":[0.0,2.0]}\n");
        assertThat(status("live").path("problem").isNull()).isTrue();
    }

    @Test
    void stopsWithTheReasonIfRecordsAreGone() throws Exception {
        root.run("topic create lossy --partitions 1");
        produce("lossy", "{'n':0}");
        root.run(create("lossy") + " --once");
        produce("lossy", "{'n':1}");
        root.run("topic purge lossy");
        produce("lossy", "{'n':2}");
        assertThat(root.run(ExitCode.FAILED, "table create lossy --once"))
                .contains("Offsets 1 to 1 of lossy-0 were deleted");
        assertThat(status("lossy").path("state").asText()).isEqualTo("failed");
        assertThat(root.run(ExitCode.FAILED, "doctor")).contains("Table lossy (failed): Offsets 1 to 1");
        assertThat(get(
                                "",
                                "http://127.0.0.1:"
                                        + broker.metricsAddress().orElseThrow().getPort() + "/metrics")
                        .body())
                .contains("millrace_table_problem{table=\"lossy\"} 1");
        assertThat(get("root", catalog + "/v1/namespaces/millrace/tables/lossy").statusCode())
                .isEqualTo(200);
        assertThat(root.run("table create lossy --once --accept-loss")).contains("2 row(s)");
        assertThat(status("lossy").path("state").asText()).isEqualTo("current");

        root.run("table delete lossy");
        assertThat(get("root", catalog + "/v1/namespaces/millrace/tables/lossy").body())
                .contains("NoSuchTableException");
        assertThat(root.run(create("lossy") + " --once")).contains("2 row(s)");
        root.run("topic delete lossy");
        root.run("topic create lossy --partitions 1");
        assertThat(root.run(ExitCode.FAILED, "table create lossy --once")).contains("created again");
        root.run("table delete lossy");
    }

    @Test
    @ResourceLock("the host of queries")
    void workerRunsTheTablesOfSubmitAndOfApply() throws Exception {
        root.run("topic create sales");
        Files.createDirectory(files.resolve("plugins"));
        produce("sales", "{'id':1}");
        int port;
        try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        var log = new StringWriter();
        var out = new PrintWriter(log);
        Thread worker = Thread.ofPlatform()
                .daemon()
                .start(() -> Main.run(
                        root.arguments("connect --listen 127.0.0.1:" + port + " --plugins " + files.resolve("plugins")),
                        out,
                        out));
        try {
            eventually(() -> assertThat(log.toString()).contains("has joined"));
            String submit = create("sales") + " --submit --interval 1s --column id=long,price=decimal(9,2)";
            assertThat(root.run(submit)).contains("Submitted the table sales as connector 'table-sales'");
            produce("sales", "{'id':2,'price':1.5}");
            eventually(() -> assertThat(root.run("table status --json")).containsPattern("\"sales\".*\"rows\":2"));
            root.run("acl add --user ann --topic sales --role owner");
            root.run("acl add --user ann --group sales-table --read");
            assertThat(ann.run(ExitCode.FAILED, "table delete sales")).contains("a worker would create it again");
            assertThat(status("sales").path("rows").asLong()).isEqualTo(2);

            String exported =
                    root.run("export --submitted-only").replaceAll("(?s).*\n(tables:\n(  [^\n]*\n)+).*", "$1");
            assertThat(exported)
                    .startsWith("tables:\n  sales:\n")
                    .contains(
                            "id=long,price=decimal(9,2)", files.resolve("sales").toString());
            root.run("apply --dry-run " + Files.writeString(files.resolve("exported.yaml"), exported));
            Path wanted = file(
                    "prefixes: [sales]",
                    "tables:",
                    "  sales.copy:",
                    "    topic: sales",
                    "    noMaintenance: true",
                    "    location: " + files.resolve("copy"));
            assertThat(root.run(ExitCode.FAILED, "apply --prune " + wanted)).contains("--allow-removal=tables");
            assertThat(root.run("apply --prune --allow-removal=tables " + wanted))
                    .contains("create table sales.copy", "delete table sales");
            eventually(() -> assertThat(root.run("table status --json")).containsPattern("\"sales.copy\".*\"rows\":2"));
            root.run(ExitCode.NOT_FOUND, "table status sales");
            eventually(() -> assertThat(root.run("connector list")).doesNotContain("table-sales "));
            root.run("apply --prune --dry-run " + wanted);
            root.run("table delete sales.copy");
            eventually(() -> assertThat(root.run("connector list")).doesNotContain("table-sales"));
        } finally {
            worker.interrupt();
            worker.join();
        }
    }

    @Test
    void refusesToStartATableWhoseSchemasAreInAnotherRegistry() throws Exception {
        root.run("topic create foreign");
        root.run(create("foreign") + " --once");
        root.run("produce foreign --format raw --file "
                + Files.write(files.resolve("foreign.bin"), new byte[] {0, 0, 0, 3, 9, 2, 2}));
        assertThat(root.run(ExitCode.FAILED, create("foreign") + " --once"))
                .contains("Schema 777 is not in the registry", "--registry");
        assertThat(root.run(create("foreign") + " --once --dead-letters foreign-letters"))
                .contains("It lacks 1 record(s)");
    }

    @Test
    void logsInAtAnOutsideCatalogueWithOAuth() throws IOException {
        root.run("topic create outside");
        List<String> requests = new CopyOnWriteArrayList<>();
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            String path = exchange.getRequestURI().getPath();
            String form = Utils.utf8(exchange.getRequestBody().readAllBytes());
            requests.add(path + ' ' + exchange.getRequestHeaders().getFirst("Authorization"));
            String answer = path.equals("/v1/config")
                    ? "{'defaults':{},'overrides':{}}"
                    : !path.equals("/token")
                            ? "{'error':{'message':'No table','type':'NoSuchTableException','code':404}}"
                            : form.contains("client_secret=right")
                                    ? "{'access_token':'issued','token_type':'bearer'}"
                                    : "{'error':'invalid_client'}";
            exchange.sendResponseHeaders(answer.contains("404") ? 404 : answer.contains("error") ? 401 : 200, 0);
            exchange.getResponseBody().write(Utils.utf8(answer.replace('\'', '"')));
            exchange.close();
        });
        server.start();
        try {
            String url = "http://127.0.0.1:" + server.getAddress().getPort();
            String check = create("outside") + " --check --catalog " + url + " --catalog-config ";
            String tokens = "oauth2-server-uri=" + url + "/token";
            assertThat(root.run(ExitCode.FAILED, check + file(tokens, "credential=app:wrong")))
                    .contains("invalid_client")
                    .doesNotContain("wrong");
            root.run(check + file(tokens, "credential=app:right"));
            assertThat(requests).contains("/v1/namespaces/millrace/tables/outside Bearer issued");
        } finally {
            server.stop(0);
        }
    }

    @Test
    void refusesACompactedTopicUnlessItsHistoryIsWanted() {
        root.run("topic create users --config cleanup.policy=compact");
        assertThat(root.run(ExitCode.FAILED, create("users") + " --once")).contains("--history");
        assertThat(files.resolve("users")).doesNotExist();
        assertThat(root.run(create("users") + " --once --history")).contains("0 row(s)");
    }

    @Test
    void onlyItsOwnerOrAUserWithAlterOnTheTopicChangesATable() throws IOException {
        root.run("topic create shared");
        produce("shared", "{'n':1}");
        for (String user : List.of("ann", "bob")) {
            root.run("acl add --user " + user + " --topic shared --group shared* --read");
        }
        ann.run(create("shared") + " --once");
        String before = status("shared").toString();
        for (String command :
                List.of("table delete shared", create("shared") + " --once", create("shared") + " --check")) {
            assertThat(bob.run(ExitCode.FAILED, command)).contains("belongs to User:ann", "ALTER on the topic shared");
        }
        try (Admin admin = new ClusterAdmin(
                Utils.propsToMap(Utils.loadProps(files.resolve("bob.properties").toString())))) {
            var operations = ClusterAdmin.operations(admin);
            StoredTable seen = TableList.find(operations, "shared").orElseThrow();
            var claimed =
                    new StoredTable("next", seen.id(), "shared", "User:bob", seen.place(), "", "", seen.totals(), "");
            assertThatThrownBy(() -> operations.call(TableCommit.TYPE, new TableCommit("shared", claimed)))
                    .hasMessageContaining("belongs to User:ann");
        }
        assertThat(status("shared").toString()).isEqualTo(before).contains("\"owner\":\"User:ann\"");
        bob.run(create("shared.bob") + " --topic shared --once");
        assertThat(root.run(ExitCode.FAILED, "export"))
                .contains("incomplete:", "tables are not submitted", "shared.bob", "export --submitted-only");
        assertThat(root.run("export --submitted-only")).doesNotContain("incomplete", "shared.bob");

        root.run("table create shared --once");
        assertThat(ann.run("table delete shared")).contains("Deleted the table", "The group shared-table stays");
        bob.run(create("shared") + " --once");
        root.run("acl add --user ann --topic shared --alter");
        eventually(() -> ann.run("table delete shared"));
    }

    @Test
    void leavesTheGroupOfAnApplicationAlone() throws Exception {
        root.run("topic create booking --partitions 1");
        produce("booking", "{'n':1}", "{'n':2}");
        root.run("consume booking --group booking-table --from beginning --count 1");
        assertThat(root.run(ExitCode.FAILED, create("booking") + " --once"))
                .contains("would overwrite the offsets of the group booking-table");
        assertThat(files.resolve("booking")).doesNotExist();
        assertThat(root.run("consume booking --group booking-table --count 1")).contains("{\"n\":2}");

        root.run("group delete booking-table");
        root.run(create("booking") + " --once");
        root.run("table delete booking");
        assertThat(root.run("group list")).doesNotContain("booking-table");

        root.run(create("booking") + " --once");
        produce("booking", "{'n':3}");
        root.run("consume booking --group booking-table --count 1");
        root.run(ExitCode.FAILED, create("booking") + " --once");
        root.run("table delete booking");
        assertThat(root.run("group list")).contains("booking-table");
    }

    @Test
    void readingNeedsReadOnTheTopicAndWritingAlsoOnTheGroup() throws Exception {
        root.run("topic create salaries open");
        root.run(create("salaries") + " --once");
        root.run("acl add --user ann --topic open --read");
        assertThat(ann.run(ExitCode.FAILED, create("open") + " --once")).contains("group open-table");
        assertThat(files.resolve("open")).doesNotExist();
        root.run("acl add --user ann --group open-table --read");
        ann.run(create("open") + " --once");
        assertThat(ann.run("table status")).contains("open").doesNotContain("salaries");
        ann.run(ExitCode.NOT_FOUND, "table delete salaries");
        String tables = catalog + "/v1/namespaces/millrace/tables";
        assertThat(get("ann", tables).body()).contains("open").doesNotContain("salaries");
        assertThat(get("ann", tables + "/open").statusCode()).isEqualTo(200);
        assertThat(get("ann", tables + "/salaries").statusCode()).isEqualTo(403);
        assertThat(get("", tables + "/open").statusCode()).isEqualTo(401);
    }
}
