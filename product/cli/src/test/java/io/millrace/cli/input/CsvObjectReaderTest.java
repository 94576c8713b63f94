package io.millrace.cli.input;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.formats.schema.FieldKind;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CsvObjectReaderTest {
    private static final CsvSettings DEFAULTS = settings(null, null);

    private static final Map<String, FieldKind> KINDS = Map.of(
            "count", new FieldKind(FieldKind.Type.INTEGER, false),
            "price", new FieldKind(FieldKind.Type.NUMBER, true),
            "is_paid", new FieldKind(FieldKind.Type.BOOLEAN, false),
            "name", new FieldKind(FieldKind.Type.TEXT, false),
            "note", new FieldKind(FieldKind.Type.TEXT, true),
            "day", new FieldKind(FieldKind.Type.TIME, false),
            "tags", new FieldKind(FieldKind.Type.JSON, false),
            "any", new FieldKind(FieldKind.Type.ANY, false));

    @ParameterizedTest
    @ValueSource(
            strings = {
                "id,note\n007,\"a,;\"\"b\"\"\nc\"\n2,\n",
                "id;note\r\n007;\"a,;\"\"b\"\"\nc\"\r\n2;",
                "id\tnote\r007\t\"a,;\"\"b\"\"\nc\"\r2\t\r",
                "\"id\"|\"note\"\n\"007\"|\"a,;\"\"b\"\"\nc\"\n\"2\"|\"\"\n",
                "\n,\nid,note,\n\n007,\"a,;\"\"b\"\"\nc\",\n,,\n  \n2,,\n\n",
                "sep=:\r\nid:note\r\n007:\"a,;\"\"b\"\"\nc\"\r\n2:\r\n",
                "id, note\n007, \"a,;\"\"b\"\"\nc\"\n2, \n"
            })
    void readsCsvAsPeopleSaveIt(String csv) throws IOException {
        assertThat(read(csv, DEFAULTS, Map.of()))
                .containsExactly("{\"id\":\"007\",\"note\":\"a,;\\\"b\\\"\\nc\"}", "{\"id\":\"2\",\"note\":\"\"}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            a,b/"x/y",2//1,2,3 | Line 5: it has 3 cells, but the header names 2
            a,b/1,2/Total      | Line 3: it has 1 cell, but the header names 2. If it is a row
            name/a, b/c, d     | Line 2: it has 2 cells, but the header names 1
            Report,,/a,b,c     | Line 2: it has 3 cells, but the header names 1
            Report//a;b/1;2/3  | Line 5: it has 1 cell
            sep=;/a;b/1        | Line 3: it has 1 cell
            a,b/1,2/3,"x/4,5   | Line 3: a quote is not closed
            a,b/1,"5" disk"    | Line 2: text follows a closing quote
            a,b;c/1,2          | Line 1: its separator may be ',' or ';'
            a,a/1,2            | Line 1: as the header, it has the column 'a' twice
            tea,9.5/milk,2     | Line 1: it should be the header, but has the value '9.5'
            ,a/0,x             | Line 2: it has a cell in column 1, which has no name
            a,b/1,2/a,b        | Line 3: it repeats the header
            """)
    void namesTheBadLine(String lines, String expected) throws IOException {
        assertThat(read(lines.replace('/', '\n'), DEFAULTS, Map.of()).getLast()).startsWith(expected);
    }

    @Test
    void givesNoValueToTheColumnsThatARowLacksAndCountsSuchRows() throws IOException {
        String csv = "name,count,price,note\ntea,2\nmilk,3,1.5,\nsalt,4,2\n";
        CsvObjectReader reader = reader(csv, DEFAULTS, Map.of());

        assertThat(InputSamples.readAll(reader))
                .containsExactly(
                        "{\"name\":\"tea\",\"count\":\"2\",\"price\":null,\"note\":null}",
                        "{\"name\":\"milk\",\"count\":\"3\",\"price\":\"1.5\",\"note\":\"\"}",
                        "{\"name\":\"salt\",\"count\":\"4\",\"price\":\"2\",\"note\":null}");
        assertThat(reader.note().orElseThrow()).contains("2, first in line 2");
        assertThat(read("name,price,count\ntea,2\n", DEFAULTS, KINDS))
                .containsExactly("{\"name\":\"tea\",\"price\":2}");
    }

    @Test
    void readsTheRowsBeforeTextInAnotherEncoding() throws IOException {
        byte[] csv = "name\nAnn\nZoë\n".getBytes(ISO_8859_1);
        var latin = new CsvSettings(null, ISO_8859_1, 0, List.of(), null, null, null, CsvSettings.Totals.refuse);

        assertThat(InputSamples.readAll(new CsvObjectReader(new ByteArrayInputStream(csv), DEFAULTS, Map.of(), 100)))
                .satisfiesExactly(
                        first -> assertThat(first).contains("Ann"),
                        second -> assertThat(second).startsWith("Line 3").contains("--encoding"));
        assertThat(InputSamples.readAll(new CsvObjectReader(new ByteArrayInputStream(csv), latin, Map.of(), 100)))
                .endsWith("{\"name\":\"Zoë\"}");
    }

    @Test
    void takesTheLayoutFromOptions() throws IOException {
        var settings = new CsvSettings(' ', UTF_8, 2, List.of("a", "b"), null, "NULL", null, CsvSettings.Totals.refuse);

        assertThat(read("A \"title\r\n\r\n1 NULL\r\n2", settings, Map.of()))
                .satisfiesExactly(
                        first -> assertThat(first).isEqualTo("{\"a\":\"1\",\"b\":null}"),
                        second -> assertThat(second).startsWith("Line 4"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Report\n",
                "Orders, January\n\n",
                "# Exported, by a script\n",
                "Report;\r\n;\r\n",
                "# Exported: 2026-01-31\n# By: a, b, c\n",
                "\"Two\nlines\"\n\n"
            })
    void findsTheHeaderBelowATitle(String title) throws IOException {
        String csv = title + "name;count\ntea;2\n";
        assertThat(read(csv, DEFAULTS, KINDS)).containsExactly("{\"name\":\"tea\",\"count\":2}");
        assertThat(read(csv, DEFAULTS, Map.of())).containsExactly("{\"name\":\"tea\",\"count\":\"2\"}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            9,5/1.234     | :1234}
            9,5/1,234     | :1.234}
            9.5/1,234     | :1234}
            9.5/9,5/1.234 | not clear without --decimal-mark
            1.234/9,5     | send them again with --decimal-mark comma
            """)
    void keepsTheDecimalMarkOfEarlierRows(String prices, String expected) throws IOException {
        assertThat(read(("name\tprice/" + prices).replace("/", "\nx\t"), DEFAULTS, KINDS)
                        .getLast())
                .contains(expected);
    }

    @Test
    void takesNoRowAfterABlankLineForTheHeader() throws IOException {
        assertThat(read("name\ntea\nmilk\n\nsalt, fine\nrice, long\n", DEFAULTS, Map.of()))
                .startsWith("{\"name\":\"tea\"}", "{\"name\":\"milk\"}");
        assertThat(read("a,b\n\nx,y\n\n1,2\n", DEFAULTS, Map.of())).startsWith("{\"a\":\"x\",\"b\":\"y\"}");
    }

    @Test
    void limitsTheSizeOfARow() throws IOException {
        assertThat(read("a\n" + "x".repeat(100_001), DEFAULTS, Map.of()))
                .containsExactly("Line 2: it is longer than 100000 bytes, the limit for a record");
        assertThat(read("a\n" + ",".repeat(20_000), DEFAULTS, Map.of()))
                .containsExactly("Line 2: it has more than 16384 cells");
        assertThat(read("a\n\"" + "x".repeat(17 << 20), DEFAULTS, Map.of()).getLast())
                .startsWith("Line 2: a cell has more than 16 million");
    }

    @Test
    void convertsCellsToTheTypesOfTheSchema() throws IOException {
        assertThat(read("""
                        Count,price,Is Paid,name,note,tags,any
                        12.0,9.50,TRUE,007, ,"[""a""]",5
                        ,,0,,,,007
                        """, DEFAULTS, KINDS))
                .containsExactly(
                        "{\"count\":12,\"price\":9.50,\"is_paid\":true,\"name\":\"007\",\"note\":\" \",\"tags\":[\"a\"],\"any\":5}",
                        "{\"price\":null,\"is_paid\":false,\"name\":\"\",\"note\":null,\"any\":\"007\"}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            price | 9,5      |   | :9.5}
            price | 1.234,5  |   | :1234.5}
            price | 1,234.5  |   | :1234.5}
            price | 0,125    |   | :0.125}
            price | 1,234    |   | '1,234' in the column 'price' is not clear without --decimal-mark
            price | 1.234    |   | is not clear without --decimal-mark
            price | 1.234    | , | :1234}
            price | 1.234    | . | :1.234}
            price | 1.5      | , | is not a number with the decimal mark ','
            price | 9 EUR    |   | is not a number
            price | (9,25)   |   | :-9.25}
            price | ９.５-   |   | :-9.5}
            price | 1 234,567 |  | :1234.567}
            price | n/a      |   | --null-marker
            count | 1 000    |   | :1000}
            count | 1.5      |   | is not an integer
            count | 1.23E+15 |   | is not an integer with all its digits
            """)
    void readsANumberOnlyIfItHasOneMeaning(String column, String cell, @Nullable Character mark, String expected)
            throws IOException {
        assertThat(read("name;" + column + "\nx;" + cell, settings(mark, null), KINDS))
                .singleElement()
                .asString()
                .contains(expected);
    }

    @Test
    void leavesTheKeyOutOfAValueWhoseSchemaLacksIt() throws IOException {
        var reader = reader("ID,count\no-1,2\n,3", settings(null, "id"), KINDS);

        assertThat(reader.next()).asString(UTF_8).isEqualTo("{\"count\":2}");
        assertThat(reader.key()).asString(UTF_8).isEqualTo("o-1");
        assertThat(reader.next()).isNotNull();
        assertThat(reader.key()).isNull();
        assertThat(read("a,b\n1,2", settings(null, "id"), Map.of()).getLast())
                .startsWith("Line 1: there is no column 'id' for the key. The columns are a, b");
    }

    private static CsvSettings settings(@Nullable Character decimalMark, @Nullable String keyColumn) {
        return new CsvSettings(null, UTF_8, 0, List.of(), decimalMark, null, keyColumn, CsvSettings.Totals.refuse);
    }

    private static CsvObjectReader reader(String csv, CsvSettings settings, Map<String, FieldKind> kinds) {
        return new CsvObjectReader(InputSamples.stream(csv), settings, kinds, 100_000);
    }

    private static List<String> read(String csv, CsvSettings settings, Map<String, FieldKind> kinds)
            throws IOException {
        return InputSamples.readAll(reader(csv, settings, kinds));
    }
}
