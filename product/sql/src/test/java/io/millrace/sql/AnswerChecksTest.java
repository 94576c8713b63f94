package io.millrace.sql;

import static io.millrace.sql.TestTopics.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.common.collect.Iterables;
import io.millrace.formats.Decoding;
import io.millrace.formats.RecordDecoding;
import io.millrace.formats.registry.FramedBytes;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.formats.registry.RegistryResponse;
import io.millrace.formats.registry.SchemaCache;
import io.millrace.formats.registry.SchemaId;
import io.millrace.formats.schema.ParsedSchema;
import io.millrace.sql.syntax.SqlText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A query gives the right answer or fails, and ordinary queries on text do not fail. */
@Tag("system")
class AnswerChecksTest {
    private static final JsonMapper JSON = new JsonMapper();

    private final TestTopics topics = new TestTopics();

    @AfterEach
    void close() {
        topics.close();
    }

    private void expect(String sql, String... rows) {
        assertThat(topics.query(sql)).as(sql).containsExactly(rows);
    }

    private void expectFailure(String sql, String... parts) {
        assertThatThrownBy(() -> topics.query(sql), "%s", sql)
                .as(sql)
                .isInstanceOf(QueryException.class)
                .hasMessageContainingAll(parts);
    }

    @Test
    void refusesToOrderNumbersAndTimesAsText() {
        topics.values(
                "t",
                "{'price':'9.50','at':'2026-01-01T10:00:00Z','local':'2026-01-01T10:00:00+02:00'}",
                "{'price':'120.00','at':'2026-01-01T11:00:00Z','local':'2026-01-01T09:00:00+00:00'}");
        topics.add("u", 0, 0, null, utf8("{'body':'{\\'o\\':{\\'n\\':9},\\'l\\':[9],\\'s\\':\\'x\\'}'}"))
                .headers()
                .add("n", utf8("9"));
        topics.add("u", 0, 0, null, utf8("{'body':'{\\'o\\':{\\'n\\':10},\\'l\\':[10]}'}"))
                .headers()
                .add("n", utf8("10"));
        for (String sql : List.of(
                "SELECT max(value.price) FROM t",
                "SELECT arg_max(key, value.price) FROM t",
                "SELECT value.price AS p FROM t ORDER BY p",
                "SELECT value.price FROM t ORDER BY 1",
                "SELECT value.* FROM t ORDER BY ALL",
                "SELECT rank() OVER (ORDER BY price) FROM (SELECT value.* FROM t)",
                "SELECT 1 FROM t WHERE value.price > '100'",
                "SUMMARIZE SELECT value.price FROM t",
                "WITH u(p) AS (SELECT value.price FROM t) SELECT max(p) FROM u",
                "SELECT max(p) FROM (SELECT value.price FROM t) u(p)",
                "SELECT max(p) FROM (SELECT '1' AS p UNION ALL SELECT value.price FROM t)",
                "SELECT '1' UNION ALL SELECT value.price FROM t ORDER BY 1",
                "SELECT max(COLUMNS(*)) FROM (SELECT value.price FROM t)",
                "SELECT replace(trim(value.price), ',', '.') AS p FROM t ORDER BY p",
                "SELECT min(value.local) FROM t",
                "SELECT max(valueText->>'price') FROM t",
                "SELECT value->>'$.price' AS p FROM t ORDER BY p",
                "SELECT 1 FROM t WHERE json_extract_string(valueText, '/local') < '2026'",
                "SELECT min(value.body->'o'->>'n') FROM u",
                "SELECT max(value.body->'l'->>0) FROM u",
                "SELECT max(headers['n']) FROM u",
                "SELECT first(value.price) AS p FROM t GROUP BY key ORDER BY p",
                "SELECT 1 FROM t WHERE value.at > '2026-01-01 10:30'")) {
            expectFailure(sql, " is text", "::VARCHAR");
        }
        for (String sql : List.of(
                "SELECT max(value.price::VARCHAR), min(value.local::VARCHAR) FROM t",
                "SELECT 1 FROM t WHERE value.price > '100'::VARCHAR",
                "SUMMARIZE SELECT value.price::DOUBLE FROM t",
                "SELECT value.* EXCLUDE (local) REPLACE (value.price::DOUBLE AS price) FROM t ORDER BY ALL",
                "FROM (SELECT value.* REPLACE (value.price::DOUBLE AS price) FROM t) ORDER BY price",
                "DESCRIBE SELECT max(value.price) FROM t",
                "SELECT value.price::DOUBLE AS price FROM t ORDER BY price",
                "SELECT value.price, count(*) FROM t GROUP BY ALL ORDER BY 2",
                "SELECT max((valueText->>'price')::DOUBLE), max(valueText->>'at') FROM t",
                "SELECT value.body->'o'->>'n', headers['n'] FROM u ORDER BY value.body->>'s'",
                "WITH u(p, n) AS (SELECT value.price, 1 FROM t) SELECT max(n), max(trim(p)::DOUBLE) FROM u",
                "SELECT arg_max(value.price, time), max(value.local::TIMESTAMPTZ) FROM t",
                "SELECT value.local FROM t WHERE value.at >= '2026-01-01' ORDER BY value.at")) {
            topics.query(sql);
            assertThat(topics.warnings).as(sql).isEmpty();
        }
    }

    @Test
    void recognizesNumbersAndTimesInTheirCommonLayouts() {
        List<String> numbers = List.of(" 9.50", "+9", "9e-05", "1.5E3", "$9.50", "€9", "9 %");
        List<String> times = List.of(
                "12/31/2025",
                "1/2/26",
                "31.12.2025 10:00",
                "2026/1/31",
                "Dec 31, 2025",
                "Dec  1 10:00:00",
                "Tue, 14 Nov 2023 22:13:20 GMT",
                "10/Oct/2000:13:55:36 -0700",
                "9:05",
                "11:05 PM");
        List<String> others =
                List.of("-", "e5", "3e4f", "May 5 report", "09:05", "2026/01/31", "2026-01-31", "10.0.0.1");
        for (String text : Iterables.concat(numbers, times, others)) {
            String topic = SqlText.identifier("t" + text.hashCode());
            topics.values("t" + text.hashCode(), "{'f':'" + text + "'}", numbers.contains(text) ? "{'f':'100'}" : "{}");
            if (others.contains(text)) {
                expect("SELECT max(value.f) FROM " + topic, text);
            } else {
                expectFailure(
                        "SELECT max(value.f) FROM " + topic,
                        numbers.contains(text) ? "numbers" : "times",
                        "'" + text + "'");
            }
        }
    }

    @Test
    void refusesSortKeysThatLookLikeSelectedFields() {
        topics.values("t", "{'time':1,'key':2}");
        for (String sql : List.of(
                "SELECT value.time FROM t ORDER BY time",
                "FROM (SELECT value.* FROM t ORDER BY TIME LIMIT 1)",
                "SELECT DISTINCT ON (key) t.value.key FROM t")) {
            expectFailure(sql, "not the selected field");
        }
        for (String sql : List.of(
                "SELECT value.* FROM t ORDER BY value.time, t.time, t.offset, partition",
                "SELECT value.time AS time, t.key FROM t ORDER BY time, key",
                "SELECT time, value.time FROM t ORDER BY time")) {
            topics.query(sql);
            assertThat(topics.warnings).as(sql).isEmpty();
        }
    }

    @Test
    void ordersTextWhoseOrderIsRight() {
        topics.values(
                "t",
                "{'id':'010','n':2,'name':'Bo','price':'9.5','at':'2026-01-02T10:00:00Z','time':'9:05','key':'7','c':{'n':'9'}}",
                "{'id':'007','n':1,'name':'Al','price':'120','at':'2026-01-01T10:00:00Z','time':'10:05','key':'10','c':{'n':'10'}}");
        expect("SELECT value.id FROM t WHERE value.id BETWEEN '005' AND '020' ORDER BY value.id", "007", "010");
        expect(
                "SELECT min(value.name), min(value.at) FROM t WHERE value.at < '2026-01-02T10'",
                "Al,2026-01-01T10:00:00Z");
        expect("SELECT value.price, count(*) FROM t WHERE value.price IN ('120', '9.50') GROUP BY ALL", "120,1");
        expect("SELECT count(*) FROM t WHERE value.price > ''", "2");
        for (String key : List.of("value.n", "t.value['n']", "time", "key")) {
            assertThat(topics.query("SELECT * FROM t ORDER BY " + key)).hasSize(2);
        }
        expectFailure("SELECT * FROM t ORDER BY value.c.n", "value.c.n::DOUBLE");
        expectFailure("FROM (SELECT value.* FROM t) ORDER BY c.n", "value.c.n::DOUBLE");
        expectFailure("SELECT 1 FROM t WHERE value.id > '9'", "'010' and '9'");
    }

    @Test
    void comparesLayoutsAcrossFieldsAndUpToTheLastRecord() {
        IntStream.range(0, 3_000)
                .forEach(_ -> topics.values("t", "{'a':'9','b':'10','c':'1','l':[{'value':'9'},{'value':'10'}]}"));
        topics.values("t", "{'c':'10'}");
        expect("SELECT max(value.a), max(value.b) FROM t", "9,10");
        expectFailure("SELECT count(*) FROM t WHERE value.a < value.b", "'9' and '10'");
        expectFailure("SELECT count(*) FROM t WHERE value.a < upper(value.b)", "value.a::DOUBLE");
        expectFailure("SELECT max(coalesce(value.a, value.b)) FROM t", "::DOUBLE");
        expectFailure("SELECT max(value.c) FROM t", "'1' and '10'");
        expectFailure("SELECT max(valueText->>'c') FROM t", "'1' and '10'");
        expectFailure("SELECT max(i.value) FROM t, unnest(value.l) u(i)", "value.l[].value");
    }

    @Test
    void groupsTimesWithoutTrailingZerosButDoesNotSortThem() {
        topics.values(
                "t",
                "{'java':'2026-01-01T10:00:00Z','python':'2026-01-01T10:00:00+00:00','padded':'2026-01-01T10:00:00Z'}",
                "{'java':'2026-01-01T10:00:00.500Z','python':'2026-01-01T10:00:00.500000+00:00','padded':'2026-01-01T10:00:00.000Z'}");
        expect(
                "SELECT count(DISTINCT value.java), max(value.python) FROM t WHERE value.java >= '2026-01-01'",
                "2,2026-01-01T10:00:00.500000+00:00");
        expect(
                "SELECT key, len(list(value.padded)), any_value(value.padded) FROM t GROUP BY ALL",
                ",2,2026-01-01T10:00:00Z");
        topics.values("log", "2026-01-01 10:00:00 started", "2026-01-01 10:00:01 ended");
        expect("SELECT max(value) FROM log", "2026-01-01 10:00:01 ended");
        expectFailure("SELECT max(value.java) FROM t", "value.java::TIMESTAMPTZ");
        expectFailure("SELECT count(DISTINCT value.padded) FROM t", "value.padded::TIMESTAMPTZ");
        expect("SELECT count(*) FROM t WHERE value.python <= '2026-01-01'", "0");
        expect("SELECT count(*) FROM t WHERE value.java > '2026-01-01'", "2");
        topics.values("t", "{'python':'2026-01-01T00:00:00+00:00'}");
        expectFailure("SELECT 1 FROM t WHERE value.python <= '2026-01-01'", "value.python::TIMESTAMPTZ");
        expect("SELECT count(*) FROM t WHERE value.python > '2025-12-31'", "3");
    }

    @Test
    void refusesToOrderNumbersThatAreMixedWithText() {
        topics.values("t", "{'a':5}", "{'a':'250'}", "{'a':300}", "{'a':90}");
        expectFailure("SELECT max(value.a) FROM t", "numbers and text (see offset 1 ", "TRY_CAST(value.a AS DOUBLE)");
        expect(
                "SELECT max(TRY_CAST(value.a AS DOUBLE)), max(value.a::VARCHAR), count(DISTINCT value.a) FROM t WHERE value.a <> 'x'",
                "300.0,90,4");
        topics.values("t", "{'a':5.0}");
        expectFailure("SELECT count(DISTINCT value.a) FROM t", "TRY_CAST");
        expectFailure("SELECT 1 FROM t WHERE value.a = 5", "would be rounded");
    }

    @Test
    void comparesTextWithIntegersOnlyIfItHasNoFractions() {
        List<String> conditions = List.of(
                "WHERE value.s = value.n",
                "WHERE key = value.n",
                "WHERE value.s IN (2, 3)",
                "WHERE (valueText->>'s') = 2",
                "WHERE headers['h'] = 2",
                "JOIN (SELECT 2 AS key) USING (key)",
                "JOIN latest.u l ON l.key = u.value.n");
        topics.add("u", 0, 0, "2", utf8("{'n':2,'s':'2'}")).headers().add("h", utf8("2"));
        conditions.forEach(rest -> expect("SELECT count(*) FROM u " + rest, "1"));
        expectFailure("SELECT 1 FROM u WHERE upper(key) = 2", "compares text", "::BIGINT");
        topics.add("u", 0, 0, "1.6", utf8("{'n':2,'s':'2.4'}")).headers().add("h", utf8("2.4"));
        conditions.forEach(rest -> expectFailure("SELECT count(*) FROM u " + rest, "compares text", "::DOUBLE"));
        expect(
                "SELECT count(*), max(TRY_CAST(value.s AS INT)) FROM u WHERE value.s::DOUBLE = 2 AND value.n = '2'",
                "1,2");
        expect("SELECT key::INT AS k, [x::INT FOR x IN ['1']] FROM u WHERE k = 2", "2,[1]", "2,[1]");

        IntStream.range(0, 3_000).forEach(_ -> topics.values("t", "{'n':1}"));
        topics.values("t", "{'late':'1.5','unset':null}");
        expect("SELECT count(*) FROM t WHERE value.unset = 2", "0");
        expectFailure("SELECT count(*) FROM t WHERE value.late = 2", "compares text (value.late)");
    }

    @Test
    void refusesPossibleRoundingIfTheQueryHasNoPlan(@TempDir Path directory) throws IOException {
        topics.values("u", "{'n':2,'paid':null}");
        Path file = Files.writeString(directory.resolve("p.csv"), "id\n2\n");
        expectFailure(
                "SELECT count(*) FROM u, query_table('" + file + "') WHERE value.n = '1.5'",
                "Cannot check",
                "::DOUBLE");
        expect("SELECT count(*) FROM u, query_table('" + file + "') WHERE value.n = id", "1");

        // This query lacks a plan only until its null field has a type.
        expectFailure("SELECT year(value.paid) FROM u WHERE value.n = '1.5'", "would be rounded");
    }

    @Test
    void addsFractionsOfPlainJsonExactlyAndRoundsNoDecimal() {
        topics.values("t", "{'a':0.1,'b':1.255,'x':0.1234567891}", "{'a':0.2}");
        expect("SELECT sum(value.a), max(value.a * 3), typeof(max(value.x)) FROM t", "0.3,0.6,DOUBLE");
        expect("SELECT sum(coalesce(value.b, value.a)) FROM t", "1.455");
        expect("SELECT round(median(value.a), 5) FROM t", "0.15");
        expect("SELECT count(*) FROM t WHERE value.a = '0.14'", "0");
        expectFailure("SELECT sum(value.a), median(DISTINCT value.a) FROM t", "median would round", "::DOUBLE");
        expect("SELECT sum(value.a), round(median(value.a::DOUBLE), 5) FROM t", "0.3,0.15");
        expectFailure("SELECT sum(value.a) FROM t UNION ALL SELECT sum(value.b) FROM t", "::DECIMAL(38, 3)");
        expect("SELECT sum(value.a)::DECIMAL(38, 3) FROM t UNION ALL SELECT sum(value.b) FROM t", "0.300", "1.255");
        expect("SELECT max(value.b::DECIMAL(5, 1)) FROM t", "1.3");
        assertThat(topics.query("SUMMARIZE SELECT value.* FROM t")).hasSize(3);
    }

    @Test
    void refusesFieldThatNoRecordHas() {
        IntStream.range(0, 20_000).forEach(_ -> topics.values("t", "{'n':1,'unset':null}"));
        topics.values("t", "{'late':1,'items':[{'sku':'a'}],'body':'text'}");
        expectFailure("SELECT count(*) FROM t WHERE value.N > 1", "has the field value.N", "(value->>'$.N')");
        expectFailure("SELECT value.typo FROM t LIMIT 1", "value.typo");
        expectFailure("SELECT year(value.typo) FROM t", "value.typo");
        expectFailure("SELECT value.body.x FROM t", "value.body.x");
        expectFailure("SELECT i.skew FROM t, unnest(value.items) u(i)", "value.items[].skew");
        expect("SELECT value.n, value.late, value.unset, value.unset.x, value->>'$.typo' FROM t LIMIT 1", "1,,,,");
        topics.values("deleted", (String) null);
        expect("SELECT count(value.a) FROM deleted", "0");
        topics.values("u", "{'n':1}");
        expect("SELECT value.late FROM t WHERE value.late = 1 UNION ALL SELECT value.late FROM u", "1", "");
    }

    @Test
    void acceptsAbsentFieldsThatASchemaDeclares() throws Exception {
        useSchemas("JSON", "{'properties':{'note':{},'items':{'items':{'properties':{'giftNote':{}}}}}}");
        addFramed(1, "{'items':[{'n':1}]}");
        expect("SELECT value.note, i.giftNote FROM t, unnest(value.items) u(i)", ",");
        expectFailure("SELECT value.Note FROM t", "value.Note");
    }

    @Test
    void givesOlderAvroRecordsTheDefaultsOfTheNewestSchema() throws Exception {
        String schema = "{'type':'record','name':'R','fields':[{'name':'tags','type':{'type':'map','values':'int'}},"
                + "{'name':'l','type':{'type':'array','items':{'type':'record','name':'I','fields':[%s]}}},%s]}";
        useSchemas(
                "AVRO",
                schema.formatted("", "{'name':'old','type':'int','default':1}"),
                schema.formatted(
                        "{'name':'n','type':'int','default':1}",
                        "{'name':'renamed','aliases':['old'],'type':'int','default':0},{'name':'unit','type':'string','default':'EUR'},"
                                + "{'name':'due','type':{'type':'int','logicalType':'date'},'default':0}"));
        for (int i = 0; i < 3_000; i++) {
            addFramed(1, "{'tags':{},'l':[{}],'old':5}");
        }
        addFramed(2, "{'tags':{},'l':[{'n':2}],'renamed':5,'unit':'USD','due':'2026-01-01'}");
        expect("SELECT count(*) FROM t WHERE value.unit = 'EUR'", "3000");
        expect(
                "SELECT min(year(value.due)), sum(value.l[1].n), count(value.renamed), count(value.old), max(value.tags.any) FROM t",
                "1970,3002,1,3000,");
    }

    @Test
    void givesOlderProtobufRecordsTheDefaultsOfAddedFields() throws Exception {
        useSchemas(
                "PROTOBUF",
                "syntax = 'proto3'; message R { int32 n = 1; }",
                "syntax = 'proto3'; message R { int32 n = 1; bool deleted = 2; optional string note = 3; double d = 4; repeated int32 l = 5; }");
        addFramed(1, "{'n':1}");
        addFramed(2, "{'n':2,'deleted':true,'d':0.5}");
        expect("SELECT value.* FROM t WHERE NOT value.deleted", "1,false,0.0,[],");
    }

    @Test
    void givesDefaultsOfTheLatestVersionThatNoRecordHas() throws Exception {
        String schema = "{'type':'record','name':'R','fields':[{'name':'n','type':'int'}%s]}";
        useSchemas("AVRO", schema.formatted(""), schema.formatted(",{'name':'unit','type':'string','default':'EUR'}"));
        addFramed(1, "{'n':1}");
        expect("SELECT value.n FROM t WHERE value.unit = 'EUR'", "1");
    }

    @Test
    void keepsDecimalsOfASumBesideTheMedianOfAnotherField() {
        topics.values("t", "{'a':0.1,'b':9.5}", "{'a':0.2,'b':120.25}");
        expect("SELECT sum(value.a) AS a, median(value.b) FROM t", "0.3,64.875");
        expect("SELECT sum(value.a), median(value.b) FILTER (value.a > 0) FROM t", "0.3,64.875");
    }

    @Test
    void givesTheSumAndTheMedianOfOneField() {
        topics.values("t", "{'g':'x','a':0.1,'day':'2026-01-01'}", "{'g':'x','a':0.4,'day':'2026-01-03'}");
        expect("SELECT sum(x), median(x) FROM (SELECT value.a AS x FROM t)", "0.5,0.25");
        expect(
                "SELECT value.g, sum(value.a), round(quantile_cont(value.a, 0.25), 5), round(mad(value.a), 5), day(median(value.day::DATE)) FROM t GROUP BY ALL",
                "x,0.5,0.175,0.15,2");
        expect("SELECT median(sum(value.a)) OVER () FROM t GROUP BY value.day", "0.25", "0.25");
        expect("SELECT median(value.a) FILTER (value.a > 0), median(value.a) FROM t", "0.25,0.25");
    }

    @Test
    void roundsNoConstantToTheTypeOfAField() {
        topics.values("t", "{'a':0.1,'n':1}");
        expect("SELECT lag(value.a, 1, 0.25) OVER () FROM t", "0.25");
        expectFailure("SELECT lag(value.n, 1, 0.5) OVER () FROM t", "would be rounded to 0");
        expectFailure("SELECT greatest(sum(value.a), 0.125) FROM t", "::DECIMAL(38, 3)");
        expect(
                "SELECT greatest(sum(value.a), 0.50), coalesce(sum(value.a), 0.00), lag(sum(value.n), 1, 0.0) OVER () FROM t",
                "0.5,0.1,0");
        expect(
                "SELECT sum(value.a) > 0.095, sum(value.a) BETWEEN 0.095 AND 0.105, sum(value.n) > 0.5, 0.25::INT FROM t",
                "true,true,true,0");
    }

    @Test
    void calculatesWithDecimalsOfAvroWithoutCasts() throws Exception {
        String schema =
                "{'type':'record','name':'R','fields':[{'name':'p','type':{'type':'bytes','logicalType':'decimal','precision':30,'scale':2}}]}";
        useSchemas("AVRO", schema, schema);
        addFramed(1, "{'p':10.01}");
        addFramed(1, "{'p':120.02}");
        expect(
                "SELECT sum(CASE WHEN value.p > 100 THEN value.p * 0.9 ELSE value.p END), median(value.p) FROM t",
                "118.028,65.015");
        for (int i = 0; i < 200; i++) {
            addFramed(1, "{'p':0}");
        }
        addFramed(1, "{'p':1234567890123456789012345}");
        expect("SELECT max(value.p) FROM t", "1234567890123456789012345.00");
    }

    @Test
    void quotesNamesInItsAdvice() {
        topics.values("t", "{'unit price':'9.50'}", "{'unit price':'120.00'}");
        expectFailure("SELECT max(value['unit price']) FROM t", "value.\"unit price\"::DOUBLE");
        expect("SELECT max(value.\"unit price\"::DOUBLE) FROM t", "120.0");
    }

    @Test
    void refusesFieldsThatItWouldTakeForSomethingElse() {
        topics.values(
                "t",
                "{'a':{'b':1},'c':{'b':1},'d':{'b':1},'tags':['x','y'],'id':1}",
                "{'a':[{'b':2}],'c':'{\\'b\\':2}','d':[],'tags':'x','ID':2}");
        expectFailure("SELECT sum(value.a.b) FROM t", "list of objects");
        expectFailure("SELECT sum(value.c.b) FROM t", "JSON in a string");
        expect("SELECT sum(value.d.b) FROM t", "1");
        expectFailure("SELECT max(len(value.tags)) FROM t", "letters instead of elements");
        expectFailure("SELECT value.tags[1] FROM t", "letters instead of elements");
        expect("SELECT max(json_array_length(TRY_CAST(value.tags AS JSON))) FROM t", "2");
        expect("SELECT min(len(value.tags::VARCHAR)) FROM t", "1");
        expectFailure("SELECT sum(ID) FROM (SELECT value.* FROM t)", "ID_1");
        expect("SELECT sum(id), sum(ID_1) FROM (SELECT value.* FROM t)", "1,2");
    }

    /** Their ids start at 1, and the second is the latest version. */
    private void useSchemas(String format, String... schemas) {
        var cache = new SchemaCache(new RegistryClient(request -> new RegistryResponse(
                200,
                JSON.createObjectNode()
                        .put("subject", "t-value")
                        .put("version", 2)
                        .put("id", 2)
                        .put("schemaType", format)
                        .put("schema", schemas[request.target().endsWith("2") ? 1 : 0].replace('\'', '"'))
                        .toString())));
        topics.decoding = new RecordDecoding(cache, Decoding.AUTO, Decoding.AUTO);
    }

    private void addFramed(int id, String json) throws Exception {
        ParsedSchema schema = Objects.requireNonNull(topics.decoding.schemas())
                .find(new SchemaId.Numeric(id))
                .orElseThrow();
        List<Integer> indexes = schema.messageIndexes(null);
        topics.add(
                "t",
                0,
                0,
                null,
                FramedBytes.withPrefix(id, indexes, schema.encode(JSON.readTree(utf8(json)), indexes)));
    }

    @Test
    void needsTheZoneOfEpochTimesOutsideUtc() {
        topics.add("t", 0, 84_600_000, null, utf8("{'ts':84600000}"));
        expect("SELECT epoch_ms(value.ts)::DATE FROM t", "1970-01-01");
        topics.engine.execute("SET TimeZone = 'Europe/Berlin'");
        expectFailure("SELECT epoch_ms(value.ts)::DATE FROM t", "AT TIME ZONE 'UTC'");
        expectFailure("SELECT epoch_ms(value.ts) = time FROM t", "AT TIME ZONE 'UTC'");
        expect(
                "SELECT (epoch_ms(value.ts) AT TIME ZONE 'UTC')::DATE, epoch_ms(value.ts)::TIMESTAMP::DATE, epoch_ms(time) FROM t",
                "1970-01-02,1970-01-01,84600000");
    }

    @Test
    void escapesBytesThatAreNotText() {
        topics.add("t", 0, 0, null, new byte[] {'a', -1, 'b', -61}).headers().add("h", new byte[] {-2});
        topics.add("t", 0, 0, null, utf8("é\uFFFD"));
        expect("SELECT valueText, headers['h'] FROM t", "a\\xFFb\\xC3,\\xFE", "é\uFFFD,");
    }
}
