package io.millrace.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.sql.syntax.SqlText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ResultRowsTest {
    private final Engine engine = new Engine();
    private final List<String> lines = new ArrayList<>();

    @AfterEach
    void close() {
        engine.close();
    }

    private ResultRows rows(String sql) {
        return ResultRows.of(engine, Query.parse(engine, sql).relation());
    }

    @Test
    void writesValidJsonWithExactNumbersAndIsoTimes() {
        rows("SELECT 12345678901234567890.10 a, 'nan'::DOUBLE a, [{'at': TIMESTAMP '2026-01-31 12:00:00'}, NULL] l, MAP {'k': 'x'::BLOB} m, NULL::DOUBLE n")
                .json(lines::add);
        assertThat(lines)
                .containsExactly(
                        "{'a':12345678901234567890.10,'a_1':'NaN','l':[{'at':'2026-01-31T12:00:00'},null],'m':{'k':'eA=='},'n':null}"
                                .replace('\'', '"'));
    }

    @Test
    void keepsFormulasAsTextInCsvUnlessAllowed() {
        ResultRows rows = rows("SELECT '=1+1' \"@a\", -5 b, ' -x' c, 'x;\"y' d, '' e, NULL f");
        rows.csv(false, lines::add);
        rows.csv(true, lines::add);
        assertThat(lines)
                .containsExactly(
                        "'@a,b,c,d,e,f",
                        "'=1+1,-5,' -x,\"x;\"\"y\",\"\",",
                        "@a,b,c,d,e,f",
                        "=1+1,-5, -x,\"x;\"\"y\",\"\",");
    }

    @Test
    void putsNoApostropheBeforeNumbersInText() {
        rows("SELECT '-5.25' \"-1\", '-5,25' b, '-5+1' c, '+31 6 1234' d").csv(false, lines::add);
        assertThat(lines).containsExactly("-1,b,c,d", "-5.25,\"-5,25\",'-5+1,'+31 6 1234");
    }

    @Test
    void keepsSumsExactInParquet(@TempDir Path directory) {
        Path file = directory.resolve("it's.parquet");
        rows("SELECT sum(9007199254740993)").parquet(file);
        assertThat(engine.texts("FROM " + SqlText.literal(file.toString()))).containsExactly("9007199254740993");
    }

    @Test
    void reportsAFailureAfterTheFirstRows() {
        engine.execute("SET streaming_buffer_size = '10KB'");
        assertThatThrownBy(() -> rows("SELECT if(i < 30000, i, error('late')) FROM range(40000) r(i)")
                        .json(lines::add))
                .hasMessageContaining("late");
        assertThat(lines).isNotEmpty();
    }
}
