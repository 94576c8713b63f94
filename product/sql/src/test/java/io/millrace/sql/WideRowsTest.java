package io.millrace.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
class WideRowsTest {
    private static final long MEMORY_BYTES = 64L << 20;

    @Test
    void sortsMoreThanFitsIntoMemory(@TempDir Path directory) {
        try (var engine = new Engine(MEMORY_BYTES, directory)) {
            Query query = Query.parse(
                    engine, "SELECT i, repeat(md5(i::VARCHAR), 64) AS s FROM range(40000) t(i) ORDER BY i * 7 % 40000");
            var sort = new SlicedSort(engine, query);
            var failure = catchThrowableOfType(
                    QueryException.class, () -> engine.execute("CREATE TABLE r AS " + query.text()));
            assertThat(sort.mayAvoid(failure)).isTrue();
            sort.store("r");
            assertThat(engine.texts("SELECT i * 7 % 40000 FROM r WHERE starts_with(s, md5(i::VARCHAR))"))
                    .isEqualTo(
                            IntStream.range(0, 40_000).mapToObj(String::valueOf).toList());
        }
    }

    @Test
    void resolvesSortKeysAsDuckDbDoes() {
        try (var engine = new Engine()) {
            engine.execute("CREATE TABLE t AS SELECT {time: nullif(-i, -2)} AS value, i AS time FROM range(4) r(i)");
            for (String sql : List.of(
                    "SELECT value.time FROM t ORDER BY time",
                    "SELECT value.time AS time, value FROM t ORDER BY TIME NULLS FIRST",
                    "SELECT time AS x, value.time FROM t ORDER BY time",
                    "SELECT value.*, time FROM t ORDER BY time % 2, 1 DESC",
                    "SELECT * REPLACE (-time AS time) FROM t ORDER BY time",
                    "SELECT -time AS time FROM t ORDER BY time + 1",
                    "SELECT -time AS x FROM t ORDER BY x + 1, #1",
                    "SELECT time % 2, count(*) FROM t GROUP BY ALL ORDER BY max(time) DESC")) {
                Query query = Query.parse(engine, sql);
                new SlicedSort(engine, query).store("r");
                assertThat(rows(engine, "r")).as(sql).isEqualTo(rows(engine, query.relation()));
            }
            var ambiguous =
                    new SlicedSort(engine, Query.parse(engine, "SELECT time, -time AS time FROM t ORDER BY time"));
            assertThatThrownBy(() -> ambiguous.store("r")).hasMessageContaining("Several columns");
        }
    }

    private static List<String> rows(Engine engine, String relation) {
        List<String> rows = new ArrayList<>();
        ResultRows.of(engine, relation).json(rows::add);
        return rows;
    }

    @Test
    void findsTheLatestOfMoreRecordsThanFitIntoMemory(@TempDir Path directory) {
        try (var topics = new TestTopics(new Engine(MEMORY_BYTES, directory))) {
            byte[] value = TestTopics.utf8("x".repeat(2_000));
            IntStream.range(0, 40_000).forEach(i -> topics.add("t", 0, 0, "k" + i % 35_000, value));
            assertThat(topics.query("SELECT min(\"offset\"), sum(strlen(valueText)) FROM latest.t"))
                    .containsExactly("5000,70000000");
        }
    }
}
