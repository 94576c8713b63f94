package io.millrace.sql;

import static io.millrace.sql.TestTopics.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Lists;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
class TopicQueryTest {
    private final TestTopics topics = new TestTopics();

    @AfterEach
    void close() {
        topics.close();
    }

    private void expect(String sql, String... rows) {
        assertThat(topics.query(sql)).as(sql).containsExactly(rows);
    }

    private void expectFailure(String sql, String... parts) {
        assertThatThrownBy(() -> topics.query(sql))
                .isInstanceOf(QueryException.class)
                .hasMessageContainingAll(parts);
    }

    private void expectWarning(String... parts) {
        assertThat(String.join("\n", topics.warnings)).contains(parts);
    }

    private void fill(int records) {
        IntStream.range(0, records).forEach(_ -> topics.values("t", "{'n':1}"));
    }

    @Test
    void comparesAndAddsIntegersAndFractionsAsNumbers() {
        topics.values("t", "{'a':1}", "{'a':100.25}", "{'a':20}", "{'a':1.0}", "{'a':null}", "{}", null);
        expect("SELECT value.a FROM t WHERE value.a > 100", "100.25");
        expect("SELECT sum(value.a), count(DISTINCT value.a), count(value), count(*) FROM t; -- all", "122.25,3,6,7");
        expect("SELECT count(*) FROM t", "7");
        assertThat(topics.warnings).isEmpty();
    }

    @Test
    void refusesQuotedNumbersThatWouldBeRounded(@TempDir Path directory) throws IOException {
        topics.values("u", "{'n':2,'s':'1.5','d':123456789012345678.5}");
        Path file = Files.writeString(directory.resolve("p.csv"), "id\n2\n");
        for (String rest : List.of(
                "WHERE value.n = '1.5'",
                "WHERE value.n IN (7, '15e-1')",
                "WHERE value.d > '0.25'",
                ", latest.u l, unnest([l.value.n]) x(i) WHERE i = '1.5'",
                "WHERE value.n BETWEEN '2.4' AND 3",
                "HAVING sum(value.n) > '1.5'",
                "WHERE CASE value.n WHEN '1.5' THEN true END",
                "JOIN '" + file + "' ON p.id = '1.5'",
                "JOIN '" + file + "' ON p.id = '1.5' AND filename <> ''",
                ", read_csv('" + file + "') f(x) WHERE f.x = 2 AND value.n = '1.5'")) {
            expectFailure("SELECT count(*) FROM u " + rest, "would be rounded", "without quotes");
        }
        Files.writeString(file, "id,filename\n2,a\n");
        expect("SELECT filename FROM read_csv(['" + file + "']) WHERE id = 2", "a");
        expect(
                "SELECT value.s = '1.5', value.n = '2.0', value.d > '0.5', '1.6'::INT, CAST('1.6' AS INT) FROM u",
                "true,true,true,2,2");
        fill(3_000);
        topics.values("t", "{'n':1.4}");
        expect("SELECT count(*) FROM t WHERE value.n = '1.4'", "1");
    }

    @Test
    void refusesFilesThatCanBeReadOnlyOnce() {
        for (String name : List.of("'/dev/null'", "\"/dev/null\"", "'/dev/' || 'null'", "['/dev/null']")) {
            expectFailure("FROM read_csv(" + name + ')', "/dev/null is a pipe or device");
        }
    }

    @Test
    void evaluatesNoConditionOnReplacedRecords() {
        topics.add("t", 0, 1, "a", utf8("{'n':'none'}"));
        topics.add("t", 0, 1, "a", utf8("{'n':'2'}"));
        expect("SELECT key FROM latest.t WHERE value.n::INT > 1", "a");
    }

    @Test
    void keepsAllDigitsOfLargeNumbers() {
        topics.values(
                "t",
                "{'a':123456789012345678901234,'b':9007199254740993,'c':9007199254740993}",
                "{'a':1,'b':0.5,'c':1e300}");
        expect("SELECT sum(value.a), sum(value.b) FROM t", "123456789012345678901235,9007199254740993.5");
        expect("SELECT value.c FROM t", "9007199254740993", "1e300");
        topics.values("u", "{'n':" + "1".repeat(40) + ".5}");
        expect("SELECT value.n FROM u", "1".repeat(40) + ".5");
        expectFailure("SELECT max(value.c) FROM t", "digits no other type holds", "TRY_CAST(value.c AS DOUBLE)");
        expectFailure("SELECT sum(value.c) FROM t", "sum(VARCHAR)");
        expect("SELECT max(value.c::DOUBLE) FROM t", "1e+300");
    }

    @Test
    void findsFieldsAndTypesThatFirstAppearInTheLastRecord() {
        fill(5_000);
        topics.values("t", "{'n':0.5,'late':7,'items':[{'sku':'x'}]}");
        expect("SELECT sum(value.n) FROM t", "5000.5");
        expect("SELECT max(value.n + 9223372036854775807) > 0 FROM t", "true");
        expect("SELECT \"offset\" FROM t WHERE value.late > 5", "5000");
        expect("SELECT \"offset\" FROM t WHERE value.items[1].sku = 'x' LIMIT 1", "5000");
        expect("SELECT max(late) FROM (SELECT value.* FROM t)", "7");
        expect("SELECT item.sku FROM t, unnest(value.items) AS u(item)", "x");
        expect("SELECT value FROM t ORDER BY \"offset\" DESC LIMIT 1", "{n:0.5,late:7,items:[{sku:x}]}");
        assertThat(topics.query("DESCRIBE SELECT value.* FROM t")).hasSize(3);
    }

    @Test
    void checksAllRecordsIfTheFirstTypesRuleOutAMatch() {
        fill(3_000);
        topics.values("t", "{'n':1.5,'late':10}");
        expect("SELECT count(*) FROM t WHERE value.n * 2 = 3", "1");
        expect("SELECT value.late FROM t WHERE value.late BETWEEN '9' AND '11' LIMIT 1", "10");
        expect("SELECT count(*), (SELECT partition FROM t LIMIT 1) FROM t WHERE value.n * 2 = 3", "1,0");
    }

    @Test
    void reportsTextWhereItReadsFields() {
        topics.values("t", "{'p':{'x':1}}", "{'p':'text'}", "text");
        expectFailure("SELECT value.* FROM t", "offset 2", "--skip-undecodable");
        topics.skipsUndecodable = true;
        expect("SELECT value.* FROM t", "{x:1}", "text");
        expect("SELECT sum(value.p.x) FROM t", "1");
        expectWarning("value.p is not an object in some records (see offset 1 ");
    }

    @Test
    void writesWideRowsToParquetInOrderWithinTheMemoryLimit(@TempDir Path directory) {
        Path file = directory.resolve("wide.parquet");
        try (var engine = new Engine(128L << 20, directory)) {
            ResultRows.of(engine, "(SELECT i, repeat(md5(i::VARCHAR), 32) AS text FROM range(130000) t(i))")
                    .parquet(file);
        }
        expect(
                "SELECT count(*) FROM read_parquet('" + file + "', file_row_number = true) WHERE i = file_row_number",
                "130000");
    }

    @Test
    void pivotNeedsAListOfColumns() {
        fill(2);
        expectFailure("PIVOT (SELECT value.n FROM t) ON n", "PIVOT needs a list");
        expect("PIVOT (SELECT value.n FROM t) ON n IN (1, 2)", "2,0");
    }

    @Test
    void readsOnlyTheStartForALimitAndKeepsTheOrderOfLargeTopics() {
        fill(200_000);
        assertThat(topics.query("SELECT * FROM t LIMIT 10")).hasSize(10);
        assertThat(topics.recordsRead).isLessThan(10_000);
        assertThat(topics.query("SELECT \"offset\" FROM t WHERE \"offset\" % 500 = 0").stream()
                        .map(Long::valueOf)
                        .toList())
                .hasSize(400)
                .isSorted();
        topics.values("t", "{'n':0.5}");
        expect("SELECT sum(value.n) FROM t", "200000.5");
    }

    @Test
    void keepsNoRecordsOnTheHeap() {
        var record =
                new ConsumerRecord<>("t", 0, 0, new byte[0], "x".repeat(2_000).getBytes(StandardCharsets.UTF_8));
        List<Long> usedBytes = new ArrayList<>();
        List<ConsumerRecord<byte[], byte[]>> records =
                Lists.transform(IntStream.rangeClosed(0, 50_000).boxed().toList(), i -> {
                    if (i % 50_000 == 0) {
                        System.gc();
                        usedBytes.add(Runtime.getRuntime().totalMemory()
                                - Runtime.getRuntime().freeMemory());
                    }
                    return record;
                });
        Query query = Query.parse(topics.engine, "SELECT max(valueText) FROM t");
        new TopicQuery(topics.engine, query, topics.decoding, false)
                .run(_ -> RecordSource.of(records), () -> topics.engine.execute(query.text()));
        assertThat(usedBytes).hasSize(2);
        assertThat(usedBytes.getLast() - usedBytes.getFirst()).isLessThan(50_000_000);
    }

    @Test
    void treatsAbsentFieldsAsNull() {
        expect("SELECT sum(value.a.b), max(sha256(value.c)) FROM empty WHERE value.d > 1", ",");
        topics.values("t", "{'a':1,'s':null}");
        expect("SELECT repeat(max(value.a::VARCHAR), 2), repeat(max(value.s), 2) FROM t", "11,");
    }

    @Test
    void warnsOfNumbersMixedWithText() {
        topics.values("t", "{'a':9}", "{'a':'10'}", "{'a':{'b':1}}");
        expectFailure("SELECT 1 FROM t WHERE value.a > 9", "cast");
        expect("SELECT value.a FROM t", "9", "10", "{b:1}");
        expectWarning("value.a is text", "offset 1 of partition 0");
        expect("SELECT sum(value.a.b) FROM t", "1");
    }

    @Test
    void tellsNamesApartThatDifferInCaseOrNeedQuotes() {
        topics.values("t", "{'id':1,'ID':2,'':3,'a\\'), \\u0027b':4.5}");
        expect("SELECT value.ID FROM t", "2");
        expect("SELECT value.* FROM t", "1,2,3,4.5");
        expect("SELECT value FROM t", "{id:1,ID_1:2,_1:3,a\\), 'b:4.5}");
        expect("SELECT value['a\"), ''b'], valueText->>'ID' FROM t", "4.5,2");
        expectFailure("SELECT value.id, value.ID FROM t", "two spellings");
    }

    @Test
    void readsObjectsWithTooManyNamesAsText() {
        IntStream.range(0, 2_100).forEach(i -> topics.values("t", "{'n':1,'ids':{'u" + i + "':1}}"));
        expect("SELECT value.* FROM t OFFSET 2099", "1,{u2099:1}");
        expectWarning("value.ids is JSON text");
    }

    @Test
    void selectsWholeValuesOfTopicWithThousandsOfFields() {
        String part = IntStream.range(0, 100).mapToObj(i -> "'f" + i + "':" + i).collect(Collectors.joining(","));
        IntStream.range(0, 25).forEach(i -> topics.values("t", "{'kind':" + i + ",'p" + i + "':{" + part + "}}"));
        topics.values("t", "{'a':null,'b':[1,'x'],'kind':25}", null);
        expect("SELECT value FROM t WHERE value.kind = 25 OR value IS NULL", "{a:null,b:[1,x],kind:25}", "");
        expectWarning("value has too many different fields");
        expect("SELECT value FROM t WHERE value.p3.f7 = 7", "{kind:3,p3:{" + part.replace("'", "") + "}}");
        expect("SELECT max(kind), count(p24), count(p0) FROM (SELECT value.* FROM t)", "25,1,1");
        expectWarning("is JSON text");
    }

    @Test
    void acceptsConstantsAndNamedArgumentsInCorrectedFunctions() {
        topics.add("t", 0, Instant.parse("2025-07-17T10:10:00Z").toEpochMilli(), null, null);
        topics.engine.execute("SET TimeZone = 'Europe/Berlin'");
        Map.of(
                        "date_trunc('hour', INTERVAL 100 MINUTE)", "01:00:00",
                        "time_bucket(INTERVAL 1 HOUR, TIME '12:10:00')", "12:00:00",
                        "date_trunc(\"timestamp\" := time, part := 'day')", "2025-07-17T00:00:00+02:00",
                        "time_bucket('1 day', time, timezone := 'UTC')", "2025-07-17T02:00:00+02:00",
                        "time_bucket(bucket_width := '1 day', \"timestamp\" := time, \"offset\" := INTERVAL 1 HOUR)",
                                "2025-07-17T01:00:00+02:00",
                        "time_bucket(INTERVAL 1 DAY, time, TIMESTAMPTZ '2025-01-01 06:00')",
                                "2025-07-17T06:00:00+02:00",
                        "time_bucket(INTERVAL 1 MONTH, time, origin := DATE '2025-01-01')", "2025-07-01T00:00:00+02:00",
                        "time_bucket(INTERVAL 1 HOUR, time, INTERVAL 15 MINUTE)", "2025-07-17T11:15:00+02:00",
                        "time_bucket(INTERVAL 7 DAY, time::DATE, DATE '2025-07-01')", "2025-07-15",
                        "repeat(string := 'a', count := 2)", "aa")
                .forEach((call, result) -> expect("SELECT " + call + " FROM t", result));
    }

    @Test
    void roundsTimesInTheTimeZoneAlsoWhenTheClocksGoBack() {
        long midnightMs = Instant.parse("2025-10-25T22:00:00Z").toEpochMilli();
        IntStream.range(0, 25).forEach(hour -> topics.add("t", 0, midnightMs + hour * 3_600_000L + 60_000, null, null));
        topics.engine.execute("SET TimeZone = 'Europe/Berlin'");
        Map.of(
                        "date_trunc('hour', time)", "25",
                        "date_trunc('day', time)", "1",
                        "time_bucket(INTERVAL 1 HOUR, time)", "25",
                        "time_bucket('6 hours', time)", "4",
                        "time_bucket(INTERVAL 1 DAY, time)", "1")
                .forEach((bucket, count) -> expect(
                        "SELECT count(DISTINCT %1$s), min(%1$s) FROM t".formatted(bucket),
                        count + ",2025-10-26T00:00:00+02:00"));
        expect(
                "SELECT date_trunc('month', DATE '2025-10-26'), date_trunc('hour', TIMESTAMP '2025-03-30 02:30:00'),"
                        + " time_bucket(INTERVAL 1 DAY, min(time), 'UTC'), date_trunc('day', max(value.absent)) FROM t",
                "2025-10-01T00:00:00,2025-03-30T02:00:00,2025-10-25T02:00:00+02:00,");
        expect(
                "SELECT date_trunc('day', max(time) OVER ()), date_trunc('day', INTERVAL 30 DAY), typeof(time_bucket('1 day', time::DATE)) FROM t LIMIT 1",
                "2025-10-26T00:00:00+02:00,30 days,DATE");
        expect(
                "SELECT date_trunc('day', time) AS d, count(*) FROM t GROUP BY date_trunc('day', time)",
                "2025-10-26T00:00:00+02:00,25");
        topics.engine.execute("SET TimeZone = 'Asia/Kolkata'");
        expect("SELECT min(time_bucket(INTERVAL 1 HOUR, time)) FROM t", "2025-10-26T03:00:00+05:30");
    }

    @Test
    void namesOrCountsUndecodableRecords() {
        fill(3_000);
        topics.values("t", "{'n':'cut',", "plain text", "{'n':'\\ud800'}", "{'n':1} {'n':1}", "{'n':2}");
        expectFailure("SELECT sum(value.n) FROM t", "offset 3000 of partition 0 of topic 't'", "--skip-undecodable");
        topics.skipsUndecodable = true;
        expect("SELECT sum(a.value.n), count(*) FROM t a JOIN t b USING (\"offset\")", "3002,3001");
        expectWarning("Skipped 4 records");
    }

    @Test
    void findsAllUsedFields() {
        topics.values("t", "{'a':1,'s':'x'}", "{'a':1,'s':'y'}");
        topics.values("lines", "x");
        expect("SELECT value.s.upper(), value.s[1] FROM t LIMIT 1", "X,x");
        expect("SELECT count(DISTINCT value), max(value.a) FROM t", "2,1");
        expect("SELECT to_json(t)->>'$.value.s', value.a FROM t LIMIT 1", "x,1");
        expect("SELECT sum(x.value.a) FROM t x JOIN t y USING (value)", "2");
        expect("SELECT value.s FROM t WHERE value.s IN (SELECT value FROM lines)", "x");
        expect("SELECT (SELECT count(*) FROM lines l WHERE l.value = t.value.s) n FROM t ORDER BY n", "0", "1");
        expect("SELECT value.s FROM t EXCEPT SELECT value FROM lines", "y");
        expect("WITH t AS (FROM t WHERE value.s = 'y') SELECT value.s, value.a FROM t", "y,1");
    }

    @Test
    void tellsTopicsFromCommonTablesAndFiles() {
        assertThat(Query.parse(topics.engine, """
                WITH RECURSIVE a AS (FROM b), r AS (SELECT 'é' UNION FROM r)
                FROM A, r, "x.csv", 'y.csv', 'web-logs', latest."c.d", (WITH e AS (SELECT 1) FROM e), e""").topics()).containsExactly("b", "x.csv", "web-logs", "c.d", "e");
        topics.values("a.b-c", "x");
        expect("SELECT value FROM \"a.b-c\"", "x");
        expectFailure("FROM a.b", "\"a.b\"");
        expectFailure("FROM web-logs", "\"web-logs\"");
        expectFailure("SELECT offset FROM t", "\"offset\"");
        expectFailure("FROM t, \"T\" u", "ignores the case");
        expectFailure("SELECT 1; SELECT 2", "exactly one");
        expectFailure("CREATE TABLE x (a INT)", "exactly one");
    }

    @Test
    void keepsTheLatestRecordOfEachKey() {
        topics.add("t", 0, 9, "a", utf8("{'n':1}"));
        topics.add("t", 0, 1, "a", utf8("{'n':2}"));
        topics.add("t", 0, 1, "deleted", utf8("{'n':1}"));
        topics.add("t", 0, 1, "deleted", null);
        topics.add("t", 0, 5, "moved", utf8("{'n':3}"));
        topics.add("t", 1, 4, "moved", utf8("{'n':1}"));
        topics.values("t", "{'n':1}");
        expect("SELECT key, value.n FROM latest.t ORDER BY key", "a,2", "moved,3");
        expect("SELECT count(*) FROM latest.t WHERE value.n = 1", "0");
        topics.add("t", 0, 1, "a", utf8("{'n"));
        topics.skipsUndecodable = true;
        expect("SELECT value.n FROM latest.t", "3");
    }

    @Test
    void givesHeadersBytesAndTimesWithTheirOffset() {
        topics.add("t", 3, 1_500, "k", new byte[] {-1, -2})
                .headers()
                .add("h", utf8("old"))
                .add("h", utf8("😀"));
        expect("FROM t", "k,//4=,{h:😀},1970-01-01T00:00:01.5Z,3,0");
        topics.engine.execute("SET TimeZone = 'Europe/Berlin'");
        expect("SELECT time, headers.h, headers['none'] FROM t", "1970-01-01T01:00:01.5+01:00,😀,");
    }

    @Test
    void runsAgainOnEachBatch() {
        Query query = Query.parse(topics.engine, "SELECT value.n FROM t WHERE value.n > 1");
        var run = new TopicQuery(topics.engine, query, topics.decoding, false);
        List<String> rows = new ArrayList<>();
        for (String value : List.of("{}", "{'n':2}", "{'n':1.25}")) {
            var batch = List.of(topics.add("t", 0, 0, null, utf8(value)));
            run.runOnPart(
                    _ -> RecordSource.of(batch),
                    () -> ResultRows.of(topics.engine, query.relation()).json(rows::add));
        }
        assertThat(rows).containsExactly("{\"n\":2}", "{\"n\":1.25}");
    }
}
