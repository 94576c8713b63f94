package io.millrace.sql.continuous;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.millrace.formats.Decoding;
import io.millrace.formats.RecordDecoding;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.formats.registry.RegistryResponse;
import io.millrace.formats.registry.SchemaCache;
import io.millrace.sql.Engine;
import io.millrace.sql.Query;
import io.millrace.sql.RecordSource;
import io.millrace.sql.spill.SpillFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("system")
class EvaluatorsTest {
    private final Engine engine = new Engine();
    private final List<String> told = new ArrayList<>();
    private final Evaluation evaluation =
            new Evaluation(engine, RecordDecoding.WITHOUT_REGISTRY, true, false, Path.of(""), new Notices(told::add));
    private final List<String> sent = new ArrayList<>();
    private final List<DeadLetter> letters = new ArrayList<>();

    @AfterEach
    void closeEngine() {
        engine.close();
    }

    @Test
    void rowsDoNotDependOnOtherRecordsOfTheBatch() {
        var records = records(
                "{'n':7}",
                "{'n':7.5,'m':[1]}",
                "{'n':'x'}",
                "{'n':8}",
                null,
                "{}",
                "{'n':{'a':1}}",
                "{'n':{'b':2}}",
                "{'n':9223372036854775807}",
                "{'n':9223372036854775808}",
                "{'n':1e3}",
                "{'n':null,'m':[1.5]}",
                "{'n':9}");
        for (String sql :
                List.of("SELECT value.n, value.n::VARCHAR AS text FROM t", "SELECT key, value.* EXCLUDE (m) FROM t")) {
            RecordEvaluator evaluator = evaluator(sql);
            sent.clear();
            records.forEach(entry -> evaluator.run(List.of(entry), this::send, letters::add));
            List<String> alone = List.copyOf(sent);
            assertThat(run(sql, records)).hasSameSizeAs(records).isEqualTo(alone);
        }
        assertThat(sent)
                .startsWith(
                        "0 k0 {'n':7} []",
                        "1 k1 {'n':7.5} []",
                        "2 k2 {'n':'x'} []",
                        "3 k3 {'n':8} []",
                        "4 k4 null []",
                        "5 k5 {} []");
    }

    @Test
    void copiesUnchangedPartsAndEncodesComputedOnes() {
        var records = records("{ 'n': 1.50, 'key': 'a' }", "{'n':0}");
        records.getFirst().headers().add("trace", null);
        assertThat(run("FROM t WHERE value.n > 1", records)).containsExactly("0 k0 { 'n': 1.50, 'key': 'a' } [trace]");
        assertThat(run("SELECT * REPLACE (struct_update(value, n := 0) AS value) FROM t WHERE value.n > 1", records))
                .containsExactly("0 k0 {'n':0,'key':'a'} [trace]");
        assertThat(run("SELECT value.key, upper(value.key) AS key, {origin: 1} AS headers FROM t", records))
                .containsExactly("0 A {'key':'a'} [origin]", "1 null {'key':null} [origin]");
        assertThat(run("SELECT key, sha256(value.email) AS customer FROM t", records((String) null)))
                .containsExactly("0 k0 null []");
    }

    @Test
    void copiesNoHeaderWhoseNameIsNotUtf8() {
        var records = records("{'n':1}");
        records.getFirst().headers().add(new RecordHeader(ByteBuffer.wrap(new byte[] {-1}), null));
        assertThatThrownBy(() -> run("FROM t", records)).hasMessageContaining("not UTF-8");
        assertThat(run("FROM t WHERE value.n > 1", records)).isEmpty();
        assertThat(run("SELECT key, value FROM t", records)).hasSize(1);
    }

    @Test
    void maskingKeepsTombstones() {
        for (String mask : List.of(
                "* REPLACE (struct_update(value, e := upper(value.e)) AS value)",
                "* REPLACE (struct_update(value, e := 'A') AS value)",
                "key, value.* REPLACE ('A' AS e)",
                "key, {e: upper(value.e)} AS value")) {
            assertThat(run("SELECT " + mask + " FROM t", records("{'e':'a'}", null, "{}")))
                    .as(mask)
                    .hasSize(3)
                    .startsWith("0 k0 {'e':'A'} []", "1 k1 null []");
        }
        assertThat(run("SELECT value IS NULL AS deleted FROM t", records((String) null)))
                .containsExactly("0 null {'deleted':true} []");
        assertThat(told).isEmpty();
    }

    @Test
    void maskLeavesOtherFieldsAsTheyWere() {
        String rest = "'at':[8,53.50,'x'],'items':[{'sku':1e3},{'gift':true},null],'id':1,'ID':{},'unset':null}";
        for (String mask : List.of(
                "* REPLACE (struct_update(value, e := upper(value.e)) AS value)",
                "key, CASE WHEN key <> '' THEN struct_update(t.value, e := upper(value.e)) END AS value",
                "key, value.* REPLACE (upper(value.e) AS e)")) {
            assertThat(run("SELECT " + mask + " FROM t", records("{'e':'a','e':'copy'," + rest, '{' + rest)))
                    .as(mask)
                    .containsExactly("0 k0 {'e':'A'," + rest + " []", "1 k1 {" + rest + " []");
        }
        assertThat(run("SELECT value.* EXCLUDE (e) FROM t", records("{'e':'a'," + rest)))
                .containsExactly("0 null {" + rest + " []");
        assertThat(run("SELECT value.at, value.items AS i FROM t", records('{' + rest)))
                .containsExactly("0 null {'at':[8,53.50,'x'],'i':[{'sku':1e3},{'gift':true},null]} []");
        for (String masked : List.of("upper(value.after.e)", "'A'")) {
            assertThat(run(
                            "SELECT struct_update(value, after := struct_update(value.after, e := " + masked
                                    + ")) AS value FROM t",
                            records("{'after':{'e':'a','n':[1,0.5]}}", "{'op':'d','after':null}")))
                    .containsExactly("0 null {'after':{'e':'A','n':[1,0.5]}} []", "1 null {'op':'d','after':null} []");
        }
    }

    @Test
    void replacesNullObjectIfTheQuerySaysSo() {
        String row = "CASE WHEN value.after IS NOT NULL THEN struct_update(value.after, e := 'A')"
                + " ELSE struct_update(value.before, e := 'B') END";
        var deletion = records("{'before':{'e':'b'},'after':null}");
        assertThat(run("SELECT " + row + " AS r FROM t", deletion)).containsExactly("0 null {'r':{'e':'B'}} []");
        assertThat(run(
                        "SELECT struct_update(value, after := " + row + ", before := value.before) AS value FROM t",
                        deletion))
                .containsExactly("0 null {'before':{'e':'b'},'after':{'e':'B'}} []");
    }

    @Test
    void readsOddValueAsTextWhereTheQueryNeedsText() {
        var records = records(
                "{'level':'ERROR','n':9}",
                "{'level':50,'n':10}",
                "{'level':true,'n':10}",
                "{'level':{'a':1},'n':10}",
                "{'level':[1],'n':10}",
                "{'level':'ERROR','n':10}");
        for (String condition : List.of(
                "value.level = 'ERROR'",
                "value.level IN ('ERROR', 'FATAL')",
                "value.level LIKE 'ERR%'",
                "lower(coalesce(value.level, 'none')) = 'error'")) {
            assertThat(run("SELECT value.n FROM t WHERE value.n > 9 AND " + condition, records))
                    .as(condition)
                    .containsExactly("5 null {'n':10} []");
        }
        assertThat(String.join(" ", told)).contains("value.level has numbers in some records");
        sent.clear();
        new WindowEvaluator(evaluation, Query.parse(engine, "SELECT count(*) AS n FROM t WHERE value.level <> 'x'"))
                .run(RecordSource.of(records.subList(1, 2)), 0, 1_000, this::send);
        assertThat(sent).singleElement().asString().contains("'n':1");
    }

    @Test
    void makesDeadLettersOnlyOfFailingRecords(@TempDir Path directory) throws IOException {
        var lenient = new Evaluation(engine, evaluation.decoding(), true, true, directory, evaluation.notices());
        var records = records("{'n':'1'}", "{'n':'x'}", "{'n':", "{'n':[1]}", "{'n':'4'}");
        new RecordEvaluator(lenient, Query.parse(engine, "SELECT value.n::INT AS n FROM t"))
                .run(records, this::send, letters::add);
        assertThat(sent).containsExactly("0 null {'n':1} []", "4 null {'n':4} []");
        expectLetters("1 FAILED", "2 UNDECODABLE", "3 FAILED");

        new WindowEvaluator(lenient, Query.parse(engine, "SELECT sum(value.n::INT) AS n FROM t"))
                .runWithoutFailing(RecordSource.of(records), 0, 1_000, this::send, letters::add);
        assertThat(sent).hasSize(3).last().asString().contains("'n':5");
        expectLetters("1 FAILED", "2 UNDECODABLE", "3 FAILED");

        new WindowEvaluator(lenient, Query.parse(engine, "SELECT sum(value.n)::TINYINT FROM t"))
                .runWithoutFailing(
                        RecordSource.of(records("{'n':99}", "{'n':99}")), 0, 1_000, this::send, letters::add);
        expectLetters("0 FAILED", "1 FAILED");

        Path file = Files.writeString(directory.resolve("ids.csv"), "id\n1\n");
        var join = new RecordEvaluator(lenient, Query.parse(engine, "SELECT id FROM t, '" + file + "'"));
        Files.delete(file);
        assertThatThrownBy(() -> join.run(records, this::send, letters::add)).hasMessageContaining("ids.csv");
        assertThat(letters).isEmpty();
    }

    private void expectLetters(String... expected) {
        assertThat(letters)
                .map(letter -> letter.source().offset() + " " + letter.cause().reason())
                .containsExactly(expected);
        letters.clear();
    }

    @Test
    void insertsFieldsIntoEmptyObjectsAndKeepsTombstones() {
        for (String value : List.of(
                "struct_insert(value, z := 1)",
                "CASE WHEN valueText IS NOT NULL THEN struct_insert(value, z := 1) END")) {
            assertThat(run("SELECT key, " + value + " AS value FROM t", records("{'n':1}", null, "{}")))
                    .containsExactly("0 k0 {'n':1,'z':1} []", "1 k1 null []", "2 k2 {'z':1} []");
        }
        assertThat(told).isEmpty();
    }

    @Test
    void keepsTombstonesInCompactedOutputUnlessTheQueryAsksForThem() {
        String marked = "SELECT key, 'shop' AS origin FROM t";
        Map.of(marked, "null", "SELECT key, t.value IS NULL AS gone FROM t", "{'gone':true}")
                .forEach((sql, value) -> {
                    RecordEvaluator evaluator = evaluator(sql);
                    evaluator.keepTombstones(true);
                    sent.clear();
                    evaluator.run(records((String) null), this::send, letters::add);
                    assertThat(sent).containsExactly("0 k0 " + value + " []");
                });
        assertThat(run(marked, records((String) null))).containsExactly("0 k0 {'origin':'shop'} []");
    }

    @Test
    void functionsOfAbsentFieldsAreNull() {
        for (String call : List.of(
                "upper(value.s) || year(value.a) || year(value.b) || round(value.n)",
                "value.a + INTERVAL 1 DAY > time",
                "strftime(value.a, value.b)",
                "value.a.year() || contains(value.s, value.t) || epoch(value.b - value.c)",
                "value.a - value.b > INTERVAL 1 DAY",
                "date_diff('day', value.a, value['NULL'])")) {
            assertThat(run("SELECT " + call + " AS r FROM t", records("{}", "{'a':null}", null)))
                    .as(call)
                    .containsExactly("0 null {'r':null} []", "1 null {'r':null} []", "2 null null []");
        }
        assertThatThrownBy(() -> evaluator("SELECT year(value.a), vlaue FROM t"))
                .hasMessageContaining("vlaue");
        assertThatThrownBy(() -> run("SELECT year(value.a), upper(value.s) FROM t", records("{'a':true}")))
                .hasMessageContaining("year(BOOLEAN)");

        sent.clear();
        new WindowEvaluator(evaluation, Query.parse(engine, "SELECT year(max(value.a)) AS y, count(*) AS n FROM t"))
                .run(RecordSource.of(records("{}", "{}")), 0, 1_000, this::send);
        assertThat(sent).singleElement().asString().contains("'y':null,'n':2");
    }

    @Test
    void listsAndFieldsOfTheirElementsMayBeAbsent() {
        assertThat(run(
                        "SELECT i.sku FROM t, unnest(value.items) u(i)",
                        records("{}", "{'items':[{'n':1}]}", "{'items':[{'sku':2}]}", null)))
                .containsExactly("1 null {'sku':null} []", "2 null {'sku':2} []");
        assertThat(told).singleElement().asString().contains("'sku' is NULL");
        assertThat(run(
                        "SELECT [year(i.sent) FOR i IN value.items] AS y FROM t",
                        records("{'items':[]}", "{'items':[{'n':1}]}")))
                .containsExactly("0 null {'y':[]} []", "1 null {'y':[null]} []");
        assertThat(run(
                        "SELECT value.a, [x.p * x.n FOR x IN value.b] AS b FROM t",
                        records("{'a':[{'n':1}],'b':[{'n':1}]}")))
                .containsExactly("0 null {'a':[{'n':1}],'b':[null]} []");
    }

    @Test
    void readsFieldOfElementThatIsChosenFromAbsentList() {
        for (String element : List.of("list_filter(value.tags, lambda x: x.k = 'a')[1]", "list_sort(value.tags)[1]")) {
            assertThat(run(
                            "SELECT " + element + ".v AS v FROM t",
                            records("{}", "{'tags':[]}", "{'tags':[{'k':'a','v':1}]}")))
                    .as(element)
                    .containsExactly("0 null {'v':null} []", "1 null {'v':null} []", "2 null {'v':1} []");
        }
    }

    @Test
    void keepsUnchangedFieldsOfBracketsAndOfFilteredAndMaskedLists() {
        String items = "[{'n':8,'t':1,'e':'a'},null,{'n':0,'e':'b'},{'n':8.5,'t':'x','z':1,'e':'c'}]";
        String mask = "list_transform(%s, lambda x: struct_update(x, e := '*'))";
        String masked = "[{'n':8,'t':1,'e':'*'},{'n':8.5,'t':'x','z':1,'e':'*'}]";
        Map.of(
                        "value['a-b']",
                        items,
                        "value['o-p'].l",
                        "[1,2.5]",
                        "list_filter(value.twins, lambda x: x <> 'a')",
                        "[1,'1']",
                        mask.formatted("value['a-b']"),
                        items.replaceAll("'[abc]'", "'*'"),
                        mask.formatted("list_filter(value['a-b'], lambda x: x.n > 0)"),
                        masked,
                        "list_filter(" + mask.formatted("value['a-b']") + ", lambda x: x.n > 0)",
                        masked)
                .forEach((column, expected) -> assertThat(run(
                                "SELECT " + column + " AS c FROM t",
                                records("{'a-b':" + items + ",'o-p':{'l':[1,2.5]},'twins':[1,'a','1']}")))
                        .as(column)
                        .containsExactly("0 null {'c':" + expected + "} []"));
    }

    @ParameterizedTest
    @CsvSource(delimiterString = " => ", quoteCharacter = '`', textBlock = """
            value.l[1] AS a, value.l[-1].n AS n, value.m[2] AS b FROM t => {'a':{'n':8},'n':8.0,'b':'1'}
            value.l[len(key) - 1].n AS a, list_min(value.f) AS b FROM t => {'a':8,'b':1}
            unnest(value.l) AS i FROM t => {'i':{'n':8}} {'i':{'n':8.5,'z':1}} {'i':{'n':8.0,'z':2}}
            unnest(value.l, recursive := true) FROM t => {'n':8,'z':null} {'n':8.5,'z':1} {'n':8.0,'z':2}
            i.n FROM t, unnest(value.l) u(i) => {'n':8} {'n':8.5} {'n':8.0}
            i.* EXCLUDE (z), 1 AS k FROM t, (SELECT unnest(value.l) AS i) WHERE i.z IS NULL => {'n':8,'k':1}
            {a: value.f, b: {c: value.l[1].n}} AS value FROM t => {'a':[1,2.50],'b':{'c':8}}
            json_object('a', value.f) AS value FROM t => {'a':[1,2.50]}
            value.l[1].n AS value FROM t => 8
            [{k: x.n} FOR x IN value.l IF x.n < 8.2] AS a FROM t => {'a':[{'k':8},{'k':8.0}]}
            list_reverse(value.f) AS a, value.f[:1] || [3] AS b FROM t => {'a':[2.50,1],'b':[1,3.00]}
            coalesce(value.absent, value.f) AS a, a[1] AS b FROM t => {'a':[1,2.50],'b':1}
            value.* EXCLUDE (l, m) REPLACE (value.l[1] AS f) FROM t => {'f':{'n':8}}
            value.f[1] * 1 AS a, value.f[1]::VARCHAR AS b FROM t => {'a':1.00,'b':'1.00'}
            struct_update(value.l[2], z := 0) AS a FROM t => {'a':{'n':8.5,'z':0}}
            """)
    void keepsItemsOfListsAsTheyWereWhereverTheQueryPutsThem(String query, String values) {
        String value = "{'l':[{'n':8},{'n':8.5,'z':1},{'n':8.0,'z':2}],'m':[1,'1'],'f':[1,2.50]}";
        assertThat(String.join(" ", run("SELECT " + query, records(value, value)))
                        .replaceAll("\\d null | \\[]", ""))
                .isEqualTo(values + ' ' + values);
    }

    @Test
    void keepsNumbersInKeysAndInColumnsWithoutName() {
        assertThat(run("SELECT value.f[1] AS key, value['f'], value.f[1] FROM t", records("{'f':[1,2.5]}")))
                .singleElement()
                .asString()
                .matches("0 1 \\{.*:\\[1,2.5],.*:1} \\[]");
        assertThat(run("SELECT value.f[1] AS value FROM t", records("{'f':[NaN,1]}")))
                .containsExactly("0 null nan []");
    }

    @Test
    void givesOldRecordsTheDefaultsOfTheLatestVersion() {
        String start = "{\"type\":\"record\",\"name\":\"R\",\"fields\":[{\"name\":\"n\",\"type\":\"int\"}";
        String added = ",{\"name\":\"unit\",\"type\":\"string\",\"default\":\"EUR\"}";
        var cache = new SchemaCache(new RegistryClient(request -> new RegistryResponse(
                200,
                JsonNodeFactory.instance
                        .objectNode()
                        .put("subject", "t-value")
                        .put("version", 2)
                        .put("id", 2)
                        .put("schema", start + (request.target().endsWith("1") ? "" : added) + "]}")
                        .toString())));
        var decoding = new RecordDecoding(cache, Decoding.AUTO, Decoding.AUTO);
        var withSchemas = new Evaluation(engine, decoding, false, false, Path.of(""), evaluation.notices());
        var records = records("\0\0\0\0\1\2");
        Query query = Query.parse(engine, "SELECT value.n, value.unit FROM t WHERE value.unit = 'EUR'");

        new RecordEvaluator(withSchemas, query).run(records, this::send, letters::add);
        new WindowEvaluator(withSchemas, query).run(RecordSource.of(records), 0, 1_000, this::send);

        assertThat(sent).hasSize(2).allMatch(row -> row.contains("'n':1,'unit':'EUR'"));
        assertThat(told).isEmpty();
    }

    @Test
    void warnsOfTypesInAnyRecordOfTheBatch() {
        run("SELECT value.a.b FROM t", records("{'a':null}", "{'a':null}", "{'a':1}"));
        run("SELECT value.l FROM t", records("{'l':['a']}", "{'l':[1]}", "{'l':['a',1]}"));
        assertThat(String.join(" ", told)).contains("value.a is not an object", "value.l[] is text");
    }

    @Test
    void stopsBeforeItComparesNumbersAsText() {
        var records = records("{'p':'120','s':'12','n':0.1}", "{'p':'9.5','s':'x','n':0.2}");
        for (String condition : List.of("value.p > '100'", "value.p = 10")) {
            assertThatThrownBy(() -> run("FROM t WHERE " + condition, records))
                    .hasMessageContainingAll("offset 1", "::DOUBLE");
            assertThat(sent).isEmpty();
        }
        var window = new WindowEvaluator(evaluation, Query.parse(engine, "SELECT max(value.p) FROM t"));
        assertThatThrownBy(() -> window.run(RecordSource.of(records), 0, 1_000, this::send))
                .hasMessageContaining("value.p::DOUBLE");
        assertThat(sent).isEmpty();
        assertThat(run("SELECT value.n * 3 AS n FROM t WHERE value.s < 'm' AND value.p::DOUBLE > 100", records))
                .containsExactly("0 null {'n':0.3} []");
    }

    @Test
    void keepsTheOrderOfBatchThatSeveralThreadsDecode() {
        List<String> values = IntStream.range(0, 10_000)
                .mapToObj(n -> "{'" + (n % 3 == 0 ? "id" : "ID") + "':" + n + '}')
                .toList();
        assertThat(run("SELECT value.* FROM t", records(values.toArray(String[]::new))))
                .map(row -> row.split(" ", -1)[2])
                .isEqualTo(values);
    }

    @Test
    void stopsAtMisspelledFieldsButNotAtAbsentOnes() {
        assertThatThrownBy(() -> run("SELECT value.* EXCLUDE (emial) FROM t", records("text", "{'email':'a'}")))
                .hasMessageContainingAll("'emial'", "'email'");
        assertThatThrownBy(() -> run("FROM t WHERE value.totl > 1", records("{'total':2}")))
                .hasMessageContainingAll("'totl'", "'total'");
        assertThatThrownBy(() -> run("SELECT value.* EXCLUDE (email) FROM t", records("{'after':{'email':'a'}}")))
                .hasMessageContaining("whole path");
        assertThat(sent).isEmpty();

        assertThat(run("SELECT value.* EXCLUDE (phone2, min) FROM t", records("{'phone1':1,'max':2}")))
                .hasSize(1);
        assertThat(run(
                        "SELECT struct_update(value, id := 1, userId := value.user_id, item := value.item) AS value FROM t",
                        records("{'user_id':7,'item':{'id':2}}")))
                .hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "struct_update(value, email := sha256(value.email)) AS value",
                "struct_update(value, email := '*') AS value",
                "value.* EXCLUDE (email)",
                "value.* REPLACE (sha256(value.email) AS email)",
                "json_merge_patch(to_json(value), '{\"email\":null}') AS value"
            })
    void maskLeavesNoOtherSpellingReadable(String mask) {
        var lenient = new Evaluation(engine, evaluation.decoding(), true, true, Path.of(""), evaluation.notices());
        Query query = Query.parse(engine, "SELECT " + mask + " FROM t");
        var records = records(
                "{'id':1,'email':'a@b'}",
                "{'id':2,'Email':'a@b'}",
                "{'id':3,'EMAIL':'a@b','email':'a@b'}",
                "{'id':4,'e-mail':'a@b'}",
                "{'id':5,'n':NaN,'user':{'Email':'a@b'}}");

        new RecordEvaluator(lenient, query).run(records, this::send, letters::add);
        assertThat(sent.size() + letters.size()).isEqualTo(records.size());
        new WindowEvaluator(lenient, query)
                .runWithoutFailing(RecordSource.of(records), 0, 1_000, this::send, letters::add);

        assertThat(sent).isNotEmpty().noneMatch(row -> row.contains("@"));
        assertThatThrownBy(() -> evaluator(query.text()).run(records, this::send, letters::add))
                .hasMessageContaining("would stay as it is")
                .hasMessageNotContaining("Email_1")
                .hasMessageNotContaining("a@b");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "struct_update(value, email := sha256(value.email)) AS value",
                "struct_update(value, email := '*') AS value",
                "value.* REPLACE (NULL AS email)",
                "json_merge_patch(to_json(value), '{\"email\":\"*\"}') AS value"
            })
    void maskLeavesNoCopyOfItsValueReadable(String mask) {
        var lenient = new Evaluation(engine, evaluation.decoding(), true, true, Path.of(""), evaluation.notices());
        Query query = Query.parse(engine, "SELECT " + mask + " FROM t");
        var records = records(
                "{'email':'ann@x.org','billing':{'email':'ann@x.org'}}",
                "{'email':'ann@x.org','emailAddress':'ANN@X.ORG'}",
                "{'email':'ann@x.org','notes':[{'text':'Write to ann@x.org'}]}",
                "{'email':'ann@x.org','billing':{'email':'b@x'}}",
                "{'email':'ann@x.org','billing':{'shop':'shop@y'}}");

        new RecordEvaluator(lenient, query).run(records, this::send, letters::add);
        expectLetters("0 FAILED", "1 FAILED", "2 FAILED", "3 FAILED");
        new WindowEvaluator(lenient, query)
                .runWithoutFailing(RecordSource.of(records), 0, 1_000, this::send, letters::add);
        expectLetters("0 FAILED", "1 FAILED", "2 FAILED", "3 FAILED");

        assertThat(sent).hasSize(2).allMatch(row -> row.contains("shop@y") && !row.contains("ann@x.org"));
        assertThatThrownBy(() -> run(query.text(), records.subList(0, 1)))
                .hasMessageContainingAll("'email'", "value.billing.email")
                .hasMessageNotContaining("ann@x.org");
    }

    @ParameterizedTest
    @CsvSource(delimiterString = " => ", quoteCharacter = '`', textBlock = """
            value.* REPLACE (NULL AS cards) => {'cards':['4111111111111111'],'raw':'paid by 4111111111111111'}
            struct_update(value, a := 'x') AS value => {'a':4111111111111111,'b':'paid with 4111111111111111'}
            struct_update(value, a := 'x') AS value => {'a':4111111111111111,'b':4111111111111111}
            struct_update(value, a := NULL) AS value => {'a':4155550123,'b':'+14155550123'}
            value.* REPLACE (left(md5(value.a), 8) AS a) => {'a':'Anne Lee','b':'Dear Anne Lee,'}
            value.* REPLACE (CASE WHEN value.a <> '' THEN '*' END AS a) => {'a':'password','b':'/in?p=password'}
            json_merge_patch(to_json(value), {o: {a: '*'}}) AS value => {'o':{'a':'password','b':'password'}}
            value.* REPLACE ([] AS a) => {'a':['password'],'b':'password'}
            value.* REPLACE (repeat('*', 8) AS a) => {'a':'password','b':'password'}
            value.* REPLACE (NULL AS born) => {'born':'2026-01-31T10:00:00Z','at':'2026-01-31T10:00:00Z'}
            value.* REPLACE (md5(value.ip) AS ip) => {'ip':'10.0.0.1','upstream':'10.0.0.12:8080'}
            value.* REPLACE ('*' AS state) => {'state':'delivered','text':'It was delivered'}
            value.* REPLACE (0 AS n) => {'n':1234567890,'m':1234567890}
            """)
    void maskStopsAtAValueOfEightCharactersInAnotherField(String columns, String value) {
        assertThatThrownBy(() -> run("SELECT " + columns + " FROM t", records(value)))
                .hasMessageContaining("has the same value");
    }

    @ParameterizedTest
    @ValueSource(strings = {"'by':{'Ann@x.org':1}", "'by':[{'to ann@x.org':null}]", "'ann@x.org':true"})
    void maskStopsAtItsValueInTheKeysOfAMap(String field) {
        for (String mask : List.of("value.* REPLACE (NULL AS email)", "struct_update(value, email := '*') AS value")) {
            assertThatThrownBy(() -> run("SELECT " + mask + " FROM t", records("{'email':'ann@x.org'," + field + "}")))
                    .hasMessageContaining("has the same value")
                    .hasMessageNotContaining("ann@x.org");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'user':'h+a@ex.com','link':'/out?to=H%2Ba%40ex.com&rate=5%'",
                "'user':'h@ex.com','link':'/in?next=%2Fout%3Fto%3Dh%2540ex.com'",
                "'user':'Jürgen Smith','link':'/find?q=J%C3%BCrgen+Smith'"
            })
    void maskStopsAtEncodedCopies(String fields) {
        assertThatThrownBy(() -> run("SELECT value.* REPLACE (NULL AS user) FROM t", records('{' + fields + '}')))
                .hasMessageContaining("has the same value");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'user':{'email':'m@x'}}",
                "{'email':'a@x','contacts':[{'email':'m@x'}]}",
                "{'email':'a@x','notify':{'email':true}}",
                "{'email':'a@x','old':{'e_mail':{'home':'m@x'}}}"
            })
    void maskStopsAtItsNameAtAnotherPath(String value) {
        var records = records("{'email':'b@x'}", value);
        assertThatThrownBy(
                        () -> run("SELECT struct_update(value, email := sha256(value.email)) AS value FROM t", records))
                .hasMessageContaining("has that name too");
    }

    @ParameterizedTest
    @CsvSource(delimiterString = " => ", quoteCharacter = '`', textBlock = """
            struct_update(value, email := NULL, l := value.l) AS value => true
            value.* EXCLUDE (email) REPLACE (value.l AS l) => true
            struct_update(value, email := NULL, l := list_transform(value.l, lambda c: struct_update(c, email := c.email, cc := c.cc))) AS value => true
            struct_update(value, email := NULL, l := list_transform(value.l, lambda c: struct_update(c, email := sha256(c.email), cc := NULL))) AS value => false
            value.* EXCLUDE (email) REPLACE ([struct_update(c, email := md5(c.email), cc := '*') FOR c IN value.l IF c.n > 0] AS l) => false
            struct_update(value, email := md5(value.email), l := NULL) => false
            json_merge_patch(to_json(value), json_object('email', md5(value.email), 'l', NULL)) AS value => false
            sha256(value.email) AS email, value.l[1].n => false
            """)
    void adviceOfAMaskWorksForAListOfObjects(String columns, boolean keepsAddresses) {
        var records = records("{'email':'ann@x.org','l':[{'email':'bob@x.org','cc':'ann@x.org','n':1}]}", "{'n':1}");
        assertThat(run("SELECT " + columns + " FROM t", records)).hasSize(2);
        new WindowEvaluator(evaluation, Query.parse(engine, "SELECT " + columns + " FROM t"))
                .run(RecordSource.of(records), 0, 1_000, this::send);
        assertThat(sent).hasSize(4).filteredOn(row -> row.contains("@")).hasSize(keepsAddresses ? 2 : 0);
    }

    @Test
    void maskStopsAtTheKeyAndAtTheNameOfAHeaderThatAStarCopies() {
        String mask = "SELECT * REPLACE (struct_update(value, user := '*') AS value) FROM t";
        assertThatThrownBy(() -> run(mask, records("{'user':'k0'}"))).hasMessageContaining("key has the same value");
        var records = records("{'user':'a'}");
        assertThat(run(mask, records)).hasSize(1);
        records.getFirst().headers().add("User", Utils.utf8("b"));
        assertThatThrownBy(() -> run(mask, records)).hasMessageContaining("headers.User has that name too");
        String drop = "SELECT * REPLACE (json_merge_patch(to_json(value), {user: NULL}) AS value) FROM t";
        assertThatThrownBy(() -> run(drop, records("{'user':'k0'}"))).hasMessageContaining("key has the same value");
        String ofKey = "SELECT * REPLACE (struct_update({user: key}, user := '*') AS key) FROM t";
        assertThatThrownBy(() -> run(ofKey, records("{'user':'a'}"))).hasMessageContaining("value.user has that name");
    }

    @ParameterizedTest
    @CsvSource({"a@x, a@x", "jsmith, jsmith", "4711-0815, H4711-0815"})
    void maskStopsAtItsValueInHeadersThatAStarCopies(String value, String header) {
        var records = records("{'email':'" + value + "'}");
        records.getFirst().headers().add("user", Utils.utf8(header));
        String mask = "struct_update(value, email := '*') AS value";
        assertThatThrownBy(() -> run("SELECT * REPLACE (" + mask + ") FROM t", records))
                .hasMessageContaining("headers.user");
        assertThat(run("SELECT key, headers, " + mask + " FROM t", records)).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = " => ", quoteCharacter = '`', textBlock = """
            value.* EXCLUDE (id, country) REPLACE (value.item AS item) => {'id':1,'country':'DE','item':{'id':1,'country':'DE'},'n':1}
            struct_update(value, name := NULL, product := value.product) AS value => {'name':'Ann Smith','product':{'name':'Tea'}}
            value.* REPLACE (NULL AS name) => {'name':'unknown','city':'Unknown','pet':{'name':null}}
            value.* REPLACE (NULL AS email) => {'email':'ann@x.org','text':'100% of 5%zz %24 b%40x'}
            value.* REPLACE (NULL AS name) => {'name':'Paris','city':'Paris'}
            value.* REPLACE (NULL AS name) => {'name':'Guest','type':'guest'}
            value.* REPLACE (NULL AS name) => {'name':'Ed Le','item':'Red Leather Bag'}
            value.* REPLACE (0 AS salary) => {'salary':1234567,'base_salary':1234567}
            value.* EXCLUDE (email, seen) => {'email':'ann@x.org','seen':{'ann@x.org':1},'votes':{'b@y':2}}
            struct_update(value, email := '*', seen := value.seen) AS value => {'email':'ann@x.org','seen':{'ann@x.org':1}}
            value.* EXCLUDE (email), value.email AS contact => {'email':'ann@x.org'}
            value.* REPLACE (lower(value.email) AS email) => {'email':'Ann@x.org','billing':{'email':'Ann@x.org'}}
            value.* REPLACE (value.email.upper() AS email) => {'email':'ann@x.org','shop':{'email':'b@y'}}
            struct_update(value, email := '*', login := value.login) AS value => {'email':'ann@x.org','login':'ann@x.org'}
            struct_update(value.after, email := '*') AS value => {'after':{'email':'ann@x.org'},'before':{'email':'ann@x.org'}}
            value.* EXCLUDE (before) REPLACE (value.after AS after) => {'before':{'n':'ORD-12345'},'after':{'n':'ORD-12345'}}
            value.* REPLACE (round(value.salary, -4) AS salary) => {'salary':12345678,'base_salary':12345678}
            value.* REPLACE (value.id::VARCHAR AS id) => {'id':12345678,'item':{'id':12345678}}
            value.* REPLACE (round(value.price * 1.19, 2) AS price) => {'price':129.99,'list_price':129.99}
            struct_update(value, price := value.price * 2) AS value => {'price':129.99,'list_price':129.99}
            struct_update(value, updated := now()) AS value => {'updated':'2026-01-31','created':'2026-01-31'}
            value.* REPLACE (to_timestamp(value.ts / 1000) AS ts) => {'ts':1769860800000,'created_ts':1769860800000}
            """)
    void maskAcceptsShortValuesCalculationsAndFieldsThatAreKeptByName(String columns, String value) {
        assertThat(run("SELECT " + columns + " FROM t", records(value))).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = " => ", quoteCharacter = '`', textBlock = """
            value.* EXCLUDE (before, source, sent)
            struct_update(value, before := NULL, source := NULL) AS value
            json_merge_patch(to_json(value), '{"before":null,"sent":null}') AS value
            json_merge_patch(to_json(value), {source: NULL, sent: NULL}) AS value
            """)
    void dropsFieldsAndObjectsWhoseValuesOtherFieldsRepeat(String columns) {
        var records = records("{'before':{'n':'ORD-12345'},'after':{'n':'ORD-12345'},"
                + "'source':{'ts_ms':1769860800000},'ts_ms':1769860800000,'sent':1769860800000}");
        assertThat(run("SELECT " + columns + " FROM t", records)).hasSize(1);
        new WindowEvaluator(evaluation, Query.parse(engine, "SELECT " + columns + " FROM t"))
                .run(RecordSource.of(records), 0, 1_000, this::send);
        assertThat(sent).hasSize(2).allMatch(row -> row.contains("ORD-12345"));
    }

    @Test
    void masksBothImagesOfEachChangeEvent() {
        String mask = "SELECT * REPLACE (struct_update(value,"
                + " before := struct_update(value.before, email := sha256(value.before.email)),"
                + " after := struct_update(value.after, email := sha256(value.after.email))) AS value) FROM t";
        String row = "{'id':1,'email':'ann@x.org'}";
        BinaryOperator<String> event = (before, after) -> "{'before':" + before + ",'after':" + after + '}';
        var records = records(event.apply("null", row), event.apply(row, row), event.apply(row, "null"), null);
        assertThat(run(mask, records)).hasSize(4).noneMatch(written -> written.contains("@"));
    }

    @Test
    void namesAbsentMaskAfterSkippedRecordsAndManyWarnings() {
        IntStream.range(0, 100).forEach(i -> evaluation.notices().once("warning " + i));
        RecordEvaluator evaluator = evaluator("SELECT value.* EXCLUDE (phone) FROM t");
        evaluator.run(records("text"), this::send, letters::add);
        evaluator.run(records("{'email':'a','unset':null}"), this::send, letters::add);
        assertThat(String.join(" ", told)).contains("value.phone is NULL").doesNotContain("unset");
    }

    @Test
    void windowWithoutMaskedFieldContinuesWithWarning() {
        var evaluator = new WindowEvaluator(evaluation, Query.parse(engine, "SELECT value.* EXCLUDE (m, E) FROM t"));
        for (var entry : records("{'n':1,'m':2,'e':3}", "{'n':2,'e':3}", "{'m':2,'e':3}", "{}", null)) {
            evaluator.run(RecordSource.of(List.of(entry)), 0, 1_000, this::send);
        }
        assertThat(sent)
                .map(row -> row.replaceFirst(".*Z'", ""))
                .containsExactly(",'n':1} []", ",'n':2} []", "} []", "} []", "} []");
        assertThat(told).hasSize(2).first().asString().contains("value.m is NULL");
    }

    @Test
    void repeatOfAbsentFieldIsNotBytes() {
        assertThat(run(
                        "SELECT coalesce(repeat(value.a, 2), 'none') AS r, repeat([1], 2) AS l, repeat('*', 2) AS s FROM t",
                        records("{}", "{'a':'x'}")))
                .containsExactly(
                        "0 null {'r':'none','l':[1,1],'s':'**'} []", "1 null {'r':'xx','l':[1,1],'s':'**'} []");
    }

    @Test
    void windowsNameSkippedRecordsBesideOtherWarnings() {
        var evaluator = new WindowEvaluator(evaluation, Query.parse(engine, "SELECT max(value.typo) FROM t"));
        evaluator.run(RecordSource.of(records("{'n':1}", "text")), 0, 1_000, this::send);
        evaluation.notices().tellAll();
        assertThat(told).hasSize(2).last().asString().contains("offset 1", "so far: 1.");
    }

    @Test
    void keepsTheOrderOfRecordsInJoinWithFile(@TempDir Path directory) throws IOException {
        Path names = Files.writeString(directory.resolve("names.csv"), "id,name\n1,one\n2,two\n");
        assertThat(run(
                        "SELECT name FROM t o LEFT JOIN '" + names + "' ON id = o.value.n",
                        records("{'n':3}", "{'n':2}", "{'n':1}")))
                .containsExactly("0 null {'name':null} []", "1 null {'name':'two'} []", "2 null {'name':'one'} []");
    }

    @Test
    void refusesQueriesThatCombineRecords() {
        for (String sql : List.of(
                "SELECT count(*) FROM t",
                "SELECT geomean(value.n) FROM t",
                "SELECT sum(value.n) + 1 FROM t",
                "SELECT key FROM t GROUP BY ALL",
                "SELECT key FROM t GROUP BY key",
                "SELECT DISTINCT key FROM t",
                "FROM t ORDER BY time",
                "FROM t LIMIT 1",
                "SELECT lag(key) OVER () FROM t",
                "FROM t USING SAMPLE 1",
                "SELECT a.key FROM t a, t b",
                "FROM t WHERE time = (SELECT max(time) FROM t)",
                "FROM (FROM t LIMIT 1)",
                "WITH t AS (FROM t LIMIT 1) FROM t",
                "SELECT key FROM t UNION SELECT 'a'",
                "SELECT key FROM range(3) LEFT JOIN t ON true",
                "SELECT key FROM t POSITIONAL JOIN range(3)",
                "SUMMARIZE FROM t",
                "SELECT (SELECT max(t.time)) FROM t")) {
            assertThatThrownBy(() -> evaluator(sql), "%s", sql).hasMessageContaining("--window");
        }
        assertThatThrownBy(() -> evaluator("SELECT vlaue FROM t")).hasMessageContaining("vlaue");
    }

    @Test
    void namesTheRecordThatFailsAndCountsSkippedOnes() {
        assertThatThrownBy(() ->
                        run("SELECT value.n::INT FROM t", records("{'n':'1'}", "{'n':'2'}", "{'n':'x'}", "{'n':'3'}")))
                .hasMessageContainingAll("offset 2 of partition 0", "Could not convert string 'x'");
        assertThat(run("SELECT value.n FROM t WHERE value.n > 0", records("{'n':", "{'n':1}", "text")))
                .containsExactly("1 null {'n':1} []");
        evaluation.notices().tellAll();
        assertThat(told).singleElement().asString().contains("offset 0", "so far: 2.");
    }

    @Test
    void windowHasItsOwnTypesAndReadsSpilledRecordsInOrder(@TempDir Path directory) {
        var evaluator = new WindowEvaluator(
                evaluation, Query.parse(engine, "SELECT min(key) AS key, list(value.n) AS n FROM t"));
        evaluator.run(RecordSource.of(records("{'n':0.5}")), 0, 1_000, this::send);
        try (var window = new WindowRecords("t", new SpillFiles(directory))) {
            var records = records("{'n':1,'long':'" + "x".repeat(3 << 20) + "'}", null, "{'n':3}");
            records.subList(0, 2).forEach(window::add);
            window.spill();
            assertThat(window.heapBytes()).isZero();
            assertThat(directory).isEmptyDirectory();
            window.add(records.getLast());
            evaluator.run(window, 1_000, 2_000, this::send);
        }
        assertThat(sent)
                .endsWith(
                        "1000 k0 {'window_start':'1970-01-01T00:00:01Z','window_end':'1970-01-01T00:00:02Z','n':[1,null,3]} []");
    }

    private RecordEvaluator evaluator(String sql) {
        return new RecordEvaluator(evaluation, Query.parse(engine, sql));
    }

    private List<String> run(String sql, List<ConsumerRecord<byte[], byte[]>> records) {
        sent.clear();
        evaluator(sql).run(records, this::send, letters::add);
        return sent;
    }

    private void send(
            int source, long timestampMs, byte @Nullable [] key, byte @Nullable [] value, Iterable<Header> headers) {
        assertThat(source).isZero();
        List<String> names = new ArrayList<>();
        headers.forEach(header -> names.add(header.key()));
        sent.add(timestampMs + " " + text(key) + ' ' + text(value) + ' ' + names);
    }

    private static String text(byte @Nullable [] bytes) {
        return bytes == null ? "null" : Utils.utf8(bytes).replace('"', '\'');
    }

    /** The time of each record is its offset. */
    private static List<ConsumerRecord<byte[], byte[]>> records(@Nullable String... values) {
        List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
        for (String value : values) {
            int n = records.size();
            records.add(new ConsumerRecord<>(
                    "t",
                    0,
                    n,
                    n,
                    TimestampType.CREATE_TIME,
                    0,
                    0,
                    Utils.utf8("k" + n),
                    value == null ? null : Utils.utf8(value.replace('\'', '"')),
                    new RecordHeaders(),
                    Optional.empty()));
        }
        return records;
    }
}
