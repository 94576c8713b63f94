package io.millrace.cli.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.formats.RecordDecoding;
import io.millrace.sql.Engine;
import io.millrace.sql.Query;
import io.millrace.sql.TopicQuery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In the files of the tables, a tilde is a line end. In queries, $ is the name of the file. */
@Tag("system")
class CsvQueryTest {
    @TempDir
    Path directory;

    private final Engine engine = new Engine();
    private final List<String> notes = new ArrayList<>();

    @AfterEach
    void closeEngine() {
        engine.close();
    }

    @ParameterizedTest
    @CsvSource(delimiterString = " => ", quoteCharacter = '`', textBlock = """
            id,n~a,0.1~b,0.2 => SELECT sum(prices.n) FROM $ => [0.3]
            id,n~a,1.200~b,12.500 => SELECT sum(n) FROM $ => [13.700]
            id;n~a;1.200~b;950~c;0,5 => SELECT sum(n) FROM $ => [2150.5]
            id;n~a;1.200~b;950 => SELECT sum(n) FROM read_csv($, decimal_separator = ',') => [2150]
            id;n~a;1.200~b;950 => FROM $ ORDER BY id LIMIT 1 => [a, 1.200]
            Prices~~id, n~a, 9.50~,~b, 120.00~Total, 129.50 => SELECT max(n), count(*) FROM read_csv($, totals = 'skip') => [120.00, 2]
            id,n~---,---~a,1~b,2~c,4~,7 => SELECT sum(n) FROM read_csv($, totals = 'skip') => [7]
            id,n~a,1~b,2~c,4~,7~d,1 => SELECT sum(n) FROM $ => [15]
            name,n~Shell,10~BP,20~Total,15 => SELECT sum(n) FROM $ => [45]
            name,id,seat~Shell,1,London~BP,2,London~Total,3,Paris => SELECT count(*) FROM $ => [3]
            id,day~a,01/02/2026~b,13/02/2026 => SELECT min(day) FROM $ => [2026-02-01]
            id,day~a,01/02/2026 => SELECT day FROM read_csv($, dateformat = '%m/%d/%Y') => [2026-01-02]
            t~2026-01-01T12:00:00+02:00~2026-01-01T11:00:00Z => SELECT epoch(max(t) - min(t)) FROM $ => [3600.0]
            zip,tel,code,ok~01234,+31612345678,A7,true~12345,,8,FALSE => FROM $ WHERE ok => [01234, +31612345678, A7, true]
            id,n~a,N/A~b,5 => SELECT sum(n) FROM read_csv($, nullstr := 'N/A') => [5]
            id,n~a,1.10~b,1.2.3 => SELECT min(n) FROM read_csv($, types = {'n': 'VARCHAR'}) => [1.10]
            1,2~3,4 => SELECT sum(b) FROM read_csv($, header = false, names = ['a', 'b']) => [6]
            1,2~3,4 => SELECT sum(b) FROM read_csv($, columns = {a: 'INT', b: 'INT'}, auto_detect = false) => [6]
            ,n~0,5 => SELECT x, y FROM $ p(x, y) => [0, 5]
            p,r~9.50,0.075~,0.125 => SELECT min(coalesce(p, r)), max(greatest(p, 9.504)) FROM $ => [0.125, 9.504]
            p,r~9.50,0.075 => SELECT min(p) FROM (SELECT p FROM $ UNION ALL SELECT r FROM $) => [0.075]
            id,p~a,9.5~b,120.25 => SELECT median(p), percentile_cont(0.5) WITHIN GROUP (ORDER BY p) FROM $ => [64.875, 64.875]
            id,n~a,-.5~b,-12.25~c,1.5-~d,1e-2 => SELECT sum(n) FROM $ => [-14.24]
            day~2026-02-28~2026-01-31 => SELECT max(day) - min(day) FROM $ => [28]
            t~2026-01-28 23:59:59.5~2026-01-29T00:00:00~2026-01-28 => SELECT epoch(max(t) - min(t)), typeof(max(t)) FROM $ => [86400.0, TIMESTAMP]
            film,year,prizes~Alien,1979,1~Heat,1995,0~Total Recall,1990,1 => SELECT count(*) FROM $ => [3]
            area,year,n~a,2026,100~b,2026,50~Total North,2026,150~c,,1~d,,2~South total,,3 => SELECT sum(n) FROM read_csv($, totals = 'skip') => [153]
            name,n~Shell,10~BP,20~Total,30 => SELECT sum(n) FROM read_csv($, totals = 'keep') => [60]
            n;m~1.200;0,5~950;1,5 => SELECT sum(n) FROM $ => [2150]
            day,other~01/02/2026,13/02/2026 => SELECT min(day) FROM $ => [2026-02-01]
            id,n~a,1 => SELECT to_json(p)::VARCHAR FROM $ p => [{"id":"a","n":1}]
            id,n~a,1 => SELECT #2 FROM $ => [1]
            q,p~0.1,9.5~0.2,120.25 => SELECT sum(q), median(p) FROM $ => [0.3, 64.875]
            id,n => SELECT count(*) FROM $ => [0]
            """)
    void readsFilesAsPeopleSaveThem(String text, String sql, String row) throws IOException {
        assertThat(rows(load(text, sql))).containsExactly(row);
    }

    @ParameterizedTest
    @CsvSource(delimiterString = " => ", quoteCharacter = '`', textBlock = """
            id;n~a;1.200~b;950~c;12.500 => SELECT sum(n) FROM $ => '1.200' in line 2 of => decimal_separator = ','
            name,n~Shell,10~BP,20~Total,30 => SELECT sum(n) FROM $ => totals = 'skip' => totals = 'keep'
            id,n~a,1~b,2~c,4~,7 => SELECT count(*) FROM $ => Line 5 => totals = 'skip'
            n~1.200~12.500 => SELECT sum(n) FROM read_csv($) => two meanings => decimal_separator
            id,n~a,1.200~b,950 => SUMMARIZE $ => two meanings => decimal_separator
            id,day~a,01/02/2026 => SELECT min(day) FROM $ => day or the month => dateformat = '%d/%m/%Y'
            id,day~a,01/02/26 => FROM $ ORDER BY 2 => four digits => dateformat = '%d/%m/%y'
            id,n~a,9~b,N/A~c,10 => SELECT max(n) FROM $ => line 3 => nullstr = 'N/A'
            id,n~a,€9.50~b,€120.00 => SELECT max(n) FROM $ => no plain number => types = {'n': 'VARCHAR'}
            1,2~3,4 => FROM $ => should be the header => names = ['a', 'b']
            id,n~a,1,2 => FROM $ => Line 2 => needs quotes
            id,n~a,1 => FROM read_csv($, ignore_errors = true) => ignore_errors => auto_detect = false
            """)
    void refusesWhatHasNoClearMeaning(String text, String sql, String cause, String advice) {
        assertThatThrownBy(() -> load(text, sql)).hasMessageContainingAll(cause, advice);
    }

    @Test
    void refusesToRoundTheDecimalsOfFiles() throws IOException {
        Path parquet = directory.resolve("prices.parquet");
        engine.execute("COPY (SELECT unnest([9.50, 120.25]) AS p) TO '" + parquet + "'");
        for (String sql : List.of(
                "SELECT sum(p), median(DISTINCT p) FROM $", "SELECT median(DISTINCT p) FROM '" + parquet + "'")) {
            assertThatThrownBy(() -> check(load("id,p~a,9.5~b,120.25", sql)))
                    .hasMessageContaining("median would round");
        }
        for (String sql : List.of(
                "SUMMARIZE $",
                "DESCRIBE $",
                "SELECT sum(p), median(p) FROM $",
                "SELECT median(p) FROM '" + parquet + "'",
                "FROM '" + parquet + "'")) {
            check(load("id,p~a,9.5~b,120.25", sql));
        }
    }

    private void check(CsvQuery files) {
        new TopicQuery(engine, files.query(), RecordDecoding.WITHOUT_REGISTRY, false)
                .run(
                        _ -> {
                            throw new AssertionError("The query has no topic");
                        },
                        () -> rows(files));
    }

    @Test
    void readsChangedFileAgainAndNamesSkippedLines() throws IOException {
        CsvQuery query = load("id,n\r\na,1\nb,2\r\n", "SELECT sum(n) FROM read_csv($, totals = 'skip')");
        assertThat(rows(query)).containsExactly("[3]");
        assertThat(notes).isEmpty();

        Files.writeString(directory.resolve("prices.csv"), "id,n\na,1\nb,2.5\nTotal,3.5\n");
        query.refresh();
        query.refresh();
        assertThat(rows(query)).containsExactly("[3.5]");
        assertThat(notes).singleElement().asString().contains("totals", "line 4");
    }

    @Test
    void matchesTheColumnsOfSeveralFilesByName() throws IOException {
        Files.writeString(directory.resolve("more.csv"), "n;id\n2;b\n");
        String sql = "SELECT id, n, parse_filename(filename) FROM '" + directory + "/*.csv' ORDER BY n";
        assertThat(rows(load("id,n~a,1", sql))).containsExactly("[a, 1, prices.csv]", "[b, 2, more.csv]");
    }

    @Test
    void readsOnlyAllowedFiles() throws IOException {
        Path allowed = Files.createDirectory(directory.resolve("allowed"));
        Path inside = Files.writeString(allowed.resolve("in.csv"), "n\n1\n");
        engine.restrictFiles(Optional.of(allowed));

        assertThat(rows(load("n~2", "FROM '" + inside + "'"))).containsExactly("[1]");
        for (String sql : List.of("FROM $", "FROM read_csv([$])", "FROM '" + allowed + "/../prices.csv'")) {
            assertThatThrownBy(() -> load("n~2", sql)).hasMessageContaining("Permission");
        }
    }

    private CsvQuery load(String text, String sql) throws IOException {
        Path file = Files.writeString(directory.resolve("prices.csv"), text.replace('~', '\n'));
        return CsvQuery.load(engine, Query.parse(engine, sql.replace("$", "'" + file + "'")), notes::add);
    }

    private List<String> rows(CsvQuery files) {
        List<String> rows = new ArrayList<>();
        engine.rows("FROM " + files.query().relation(), row -> rows.add(row.toString()));
        return rows;
    }
}
