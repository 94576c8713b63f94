package io.millrace.tables.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.sql.Engine;
import io.millrace.tables.column.DeclaredColumns;
import java.io.Writer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.iceberg.expressions.Expressions;
import org.apache.iceberg.types.Type;
import org.apache.iceberg.types.Types;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writes untidy values, and reads them back from Parquet. */
class RowTypesTest {
    private static final Engine ENGINE = new Engine();

    private final TestTable table;
    private final TestTable.Writer writer;

    RowTypesTest(@TempDir Path directory) {
        table = new TestTable(ENGINE, directory);
        writer = table.new Writer("a").start();
    }

    @AfterAll
    static void close() {
        ENGINE.close();
    }

    private List<String> select(String expression) {
        return table.select("a", expression);
    }

    private String type(String column) {
        return String.valueOf(writer.commits.current().schema().findType(column));
    }

    private List<String> reasons() {
        return table.letters.stream().map(letter -> letter.cause().message()).toList();
    }

    @Test
    void fractionFollowsWholeNumberAndTextBecomesADeadLetter() {
        writer.append("{'status':3}");
        writer.append(
                "{'status':12.5}",
                "{'status':'-','new':1}",
                "{'status':9007199254740993}",
                "{'status':1e999}",
                "{'status':null}");
        assertThat(select("status")).containsExactly("3.0", "12.5", "NULL");
        assertThat(reasons())
                .hasSize(3)
                .first()
                .isEqualTo("The field status has the value \"-\", but its column has the type double");
        assertThat(type("new")).isEqualTo("null");
        assertThat(table.entryOf("a").orElseThrow().totals().deadLetters()).isEqualTo(3);
    }

    @Test
    void largeIdsKeepTheirDigitsAndMixedFieldsAreText() {
        writer.append(
                "{'id':9007199254740993,'big':123456789012345678901,'mixed':200}",
                "{'id':1,'mixed':'-'}",
                "{'id':2.0,'mixed':{'a':[1.10]}}");
        writer.append("{'n':1234567890123456789}");
        writer.append("{'n':-9223372036854775808}", "{'n':9223372036854775808}");
        assertThat(select("id")).startsWith("9007199254740993", "1", "2.0");
        assertThat(select("big")).startsWith("123456789012345678901");
        assertThat(type("big")).isEqualTo("decimal(38, 0)");
        assertThat(select("mixed")).startsWith("200", "-", "{\"a\":[1.10]}");
        assertThat(select("n")).endsWith("1234567890123456789", "-9223372036854775808");
        assertThat(reasons()).singleElement().asString().contains("type long");
    }

    @Test
    void oneOddValueInALargeSampleDoesNotMakeTheColumnText() {
        writer.append(IntStream.range(0, 200)
                .mapToObj(i -> i == 7 ? "{'status':'-'}" : "{'status':200}")
                .toArray(String[]::new));
        assertThat(type("status")).isEqualTo("double");
        assertThat(reasons()).hasSize(1);
    }

    @Test
    void addsNestedFieldsAndKeepsThemInAMerge() {
        writer.append("{'o':{'a':1},'l':[{'x':true},null],'e':[],'m':{},'none':null}");
        writer.append("{'o':{'b':'z'},'l':[{'y':[2]}],'e':[1],'m':{'k':{}},'none':true}");
        writer.maintenance(-1, 0).tidy(0);
        assertThat(table.entryOf("a").orElseThrow().totals().files()).isOne();
        assertThat(select("to_json([to_json(o), to_json(l), to_json(e), to_json(m), to_json(none)])"))
                .containsExactly(
                        "[{\"a\":1.0,\"b\":null},[{\"x\":true,\"y\":null},null],[],{},null]",
                        "[{\"a\":null,\"b\":\"z\"},[{\"x\":null,\"y\":[2.0]}],[\"1\"],{\"k\":\"{}\"},true]");
    }

    @Test
    void givesOddNamesColumnsOfTheirOwnAndFindsThemAgain() {
        String value =
                "{'Name':'a','name':'b','a.b':'c','a':{'b':'d'},'@t':'e','':'f','kafka_offset':'g','_file':'h','1':'i','kafka_time_day':'j'}";
        writer.append(value);
        table.new Writer("a").start().append(value);
        assertThat(select("concat(Name, name_1, a_b, a.b, _t, _, kafka_offset_1, _file_1, _1, kafka_time_day_1)"))
                .containsExactly("abcdefghij", "abcdefghij");
    }

    @Test
    void boundsTheColumnsAndKeepsTheOtherFields() {
        writer.append(IntStream.range(0, 1_100)
                .mapToObj(i -> "'f" + i + "':" + i)
                .collect(Collectors.joining(",", "{", "}")));
        assertThat(writer.commits.current().schema().highestFieldId()).isBetween(900, 1_000);
        assertThat(select("kafka_other['f1099']")).containsExactly("1099");
    }

    @Test
    void objectWhoseNamesAreDataBecomesAMap() {
        writer.append(IntStream.range(0, 300)
                .mapToObj(i -> "{'by':{'user" + i + "':" + i + "}}")
                .toArray(String[]::new));
        assertThat(select("\"by\"['user299']")).endsWith("299");
    }

    @Test
    void malformedValuesAreDeadLettersButRepeatedNamesAndLineBreaksAreNot() {
        writer.append("{'s':'a'}");
        writer.append(
                "{'s':'b','s':'c'}",
                "{'s':\r\n'd'}\n",
                " { 's':'\\ud83d\\ude00\\u0000'}",
                "{}",
                "{'s':'\\ud83d'}",
                "{'s':",
                "{'s':'x'}{}",
                "text",
                "[1]");
        writer.append(List.of(
                TestTable.entry(
                        writer.next(), 0, new byte[] {'{', '"', 's', '"', ':', '"', (byte) 0xC0, (byte) 0x80, '"', '}'
                        }),
                TestTable.entry(writer.next() + 1, 0, null),
                TestTable.entry(writer.next() + 2, Long.MAX_VALUE, Utils.utf8("{}"))));
        assertThat(select("s")).containsExactly("a", "c", "d", Character.toString(0x1F600) + '\0', "NULL", "NULL");
        assertThat(select("kafka_tombstone")).endsWith("false", "true");
        assertThat(reasons()).hasSize(7);
    }

    @Test
    void linesOfTextGetOneColumn() {
        writer.append("first line", "second line", "{'a':1}");
        assertThat(select("kafka_value")).containsExactly("first line", "second line", "NULL");
    }

    @Test
    void userChoosesTypes() {
        writer.columns = Stream.of("id=long", "o.paid=timestamptz", "price=decimal(12,2)", "raw=binary")
                .map(text -> text.split("=", -1))
                .collect(Collectors.toMap(
                        pair -> pair[0], pair -> DeclaredColumns.named(pair[1]).orElseThrow()));
        writer.append(
                "{'id':7,'o':{'paid':'2026-01-31T13:00:00.123456789+01:00','n':1},'price':1.5,'raw':'\\\\x'}",
                "{'price':1.005}",
                "{'id':1.5}");
        assertThat(select("concat_ws(' ', id, epoch_us(o.paid), o.n, price, hex(raw))"))
                .containsExactly("7 1769860800123456 1.0 1.50 5C78");
        assertThat(reasons()).hasSize(2);
        writer.columns = Map.of("id", Types.StringType.get());
        assertThatThrownBy(() -> writer.append("{}")).hasMessageContaining("keeps its type");
    }

    @Test
    void chosenPathsReachIntoListsAndMatchNamesWithDots() {
        Type whole = Types.LongType.get();
        writer.columns = Map.of("items.n", whole, "items.later", whole, "http.status", whole, "unseen", whole);
        writer.append("{'items':[{'n':1}],'http.status':200}");
        writer.append("{'items':[{'n':2,'later':3}]}");
        assertThat(reasons()).isEmpty();
        assertThat(select("concat_ws(' ', items[1].n, items[1].later, http_status)"))
                .containsExactly("1 200", "2 3");
        assertThat(type("http")).isEqualTo("null");
        assertThat(type("unseen")).isEqualTo("long");
        writer.columns = Map.of("items.n", Types.StringType.get());
        assertThatThrownBy(() -> writer.append("{}")).hasMessageContaining("keeps its type");
    }

    /** A space before the value makes the writer decode it, so each pair shows that copying gives the same row. */
    @Test
    void copiedValuesGiveTheSameRowsAsDecodedOnes() {
        long seed = Long.getLong("seed", 1);
        var random = new Random(seed);
        writer.append("{'a':1,'b':'x','c':[true],'d':{'a':1234567890123456789,'b':{}}}");
        List<String> values = Stream.generate(() -> object(random, 0))
                .limit(1_500)
                .flatMap(json -> Stream.of(json, ' ' + json))
                .toList();
        writer.append(values.toArray(String[]::new));
        Map<String, String> rows =
                select("kafka_offset || '=' || to_json([to_json(a + 0), to_json(b), to_json(c), to_json(d)])").stream()
                        .collect(Collectors.toMap(
                                row -> row.replaceFirst("=.*", ""), row -> row.replaceFirst("\\d+=", "")));
        assertThat(rows).hasSizeGreaterThan(200);
        for (int i = 0; i < values.size(); i += 2) {
            assertThat(rows.get(String.valueOf(i + 1)))
                    .as("seed %d: %s", seed, values.get(i))
                    .isEqualTo(rows.get(String.valueOf(i + 2)));
        }
    }

    private static String object(Random random, int depth) {
        List<String> scalars = List.of(
                "null",
                "1",
                "-0",
                "0.1",
                "0.30000000000000004",
                "123456789012345.678901234",
                "1e3",
                "999999999999999",
                "9007199254740993",
                "1234567890123456789",
                "true",
                "'x'",
                "'\\u00e9\\\\u\\''",
                "''",
                "[]",
                "[true,null]",
                "[1]");
        return Stream.generate(() -> "'" + (char) ('a' + random.nextInt(depth == 0 ? 4 : 2)) + "':"
                        + (depth < 2 && random.nextInt(3) == 0
                                ? object(random, depth + 1)
                                : scalars.get(random.nextInt(scalars.size()))))
                .limit(random.nextInt(3))
                .collect(Collectors.joining(",", "{", "}"));
    }

    /** A wrong bound would make readers skip a file that has the value. */
    @Test
    void everyValueIsWithinTheBoundsOfItsFile() {
        String last = Character.toString(Character.MAX_CODE_POINT);
        List<String> texts = List.of(
                "",
                "NULL",
                "a".repeat(300) + 'z',
                last.repeat(20),
                Character.toString(0xD7FF).repeat(20),
                "\u00e9".repeat(200),
                " x, y=z ");
        List<Double> numbers = List.of(-0.0, 0.0, 0.1, 1e300, -1e-300, 0.30000000000000004, Math.PI * 1e9);
        for (int i = 0; i < texts.size(); i++) {
            writer.append("{'o':{'s':'" + texts.get(i) + "'},'n':" + numbers.get(i) + '}');
        }
        for (int i = 0; i < texts.size(); i++) {
            var filter = Expressions.and(
                    Expressions.equal("kafka_offset", i),
                    Expressions.and(Expressions.equal("o.s", texts.get(i)), Expressions.equal("n", numbers.get(i))));
            assertThat(writer.commits.table().newScan().filter(filter).planFiles())
                    .as("row %d", i)
                    .hasSize(1);
        }
        assertThat(writer.commits
                        .table()
                        .newScan()
                        .filter(Expressions.equal("n", 5.0))
                        .planFiles())
                .isEmpty();
        assertThat(writer.commits
                        .table()
                        .newScan()
                        .filter(Expressions.equal("o.s", "b"))
                        .planFiles())
                .hasSizeLessThan(4);
    }
}
