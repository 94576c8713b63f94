package io.millrace.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.sql.syntax.SqlText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.StringJoiner;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A query on a topic gives what DuckDB gives on the same lines in a file, or it fails. In a query, {@code $} stands for {@code value.} on the
 * topic, and for nothing on the file. Tidy data must cause neither a warning nor a failure.
 */
@Tag("system")
class FileOracleTest {
    /** Tidy times have a T, which counts as more than the space of this constant. */
    private static final String WITH_OTHER_LAYOUT = "SELECT $id FROM t WHERE $seen > '2026-01-02 12:00:00'";

    private static final List<String> QUERIES = List.of(
            "SELECT count(*), count($amount), count(DISTINCT $amount) FROM t",
            "SELECT min($amount)::DOUBLE, max($amount)::DOUBLE FROM t",
            "SELECT round(sum($amount::DOUBLE), 2), round(avg($amount::DOUBLE), 2) FROM t",
            "SELECT $id FROM t WHERE $amount > 100",
            "SELECT $id FROM t ORDER BY $amount DESC, $id LIMIT 5",
            "SELECT $level, count(*) FROM t GROUP BY ALL",
            "SELECT $id FROM t WHERE $level = 'ERROR'",
            "SELECT $id FROM t WHERE $level IS NULL",
            "SELECT $id FROM t ORDER BY $seen, $id LIMIT 5",
            WITH_OTHER_LAYOUT,
            "SELECT $id FROM t WHERE $seen >= '2026-01-02'",
            "SELECT count(DISTINCT $seen), max($seen)::TIMESTAMPTZ FROM t",
            "SELECT hour($seen::TIMESTAMPTZ), count(*) FROM t GROUP BY ALL",
            "SELECT $customer.name, count(*), count($customer.address.zip) FROM t GROUP BY ALL",
            "SELECT $id FROM t WHERE $customer IS NULL",
            "SELECT $id, len($tags), $tags[1] FROM t",
            "SELECT $id FROM t WHERE list_contains($tags, 'a')",
            "SELECT i.sku, sum(i.n) FROM t, unnest($items) u(i) GROUP BY ALL",
            "SELECT $id, list_sum([i.n FOR i IN $items]) FROM t",
            "SELECT $kind, sum($part0.f1) FROM t GROUP BY ALL",
            "SELECT a.$id, count(*) FROM t a JOIN t b ON a.$kind = b.$kind GROUP BY ALL",
            "SELECT id, kind FROM (SELECT $* FROM t) WHERE part0.f0 IS NOT NULL");

    /** Reads every line for the types, and makes no maps of objects with many names. */
    @Test
    void givesWhatDuckDbGivesOnFileOrFails(@TempDir Path directory) throws IOException {
        long firstSeed = Long.getLong("seed", 3);
        for (long seed = firstSeed; seed < firstSeed + Integer.getInteger("sql.seeds", 2); seed++) {
            boolean isTidy = seed % 4 == 0;
            List<String> lines = new Events(new Random(seed), isTidy).lines();
            Path file = Files.write(directory.resolve(seed + ".jsonl"), lines);
            try (var topics = new TestTopics();
                    var oracle = new Engine()) {
                lines.forEach(line -> topics.add("t", 0, 0, null, line.getBytes(StandardCharsets.UTF_8)));
                oracle.execute("SET TimeZone = 'UTC'");
                oracle.execute("CREATE TABLE t AS FROM read_json(" + SqlText.literal(file.toString())
                        + ", sample_size = -1, map_inference_threshold = -1, field_appearance_threshold = 0)");
                int compared = 0;
                for (String sql : QUERIES) {
                    compared += compare(topics, oracle, sql, isTidy, "seed " + seed + ": " + sql) ? 1 : 0;
                }
                assertThat(compared)
                        .as("answers without a warning for seed %d", seed)
                        .isGreaterThanOrEqualTo(isTidy ? QUERIES.size() - 1 : 5);
            }
        }
    }

    /** Returns false if a warning or a failure has prevented the comparison. */
    private static boolean compare(TestTopics topics, Engine oracle, String sql, boolean isTidy, String description) {
        List<String> expected = new ArrayList<>();
        List<String> actual;
        try {
            ResultRows.of(oracle, '(' + sql.replace("$", "") + ')')
                    .csv(true, line -> expected.add(line.replace("\"", "")));
            actual = topics.query(sql.replace("$", "value."));
        } catch (QueryException e) {
            assertThat(isTidy && !sql.equals(WITH_OTHER_LAYOUT))
                    .as("%s fails on tidy data: %s", description, e)
                    .isFalse();
            assertThat(e.dependsOnRecords()).as("%s: %s", description, e).isTrue();
            return false;
        }
        if (!topics.warnings.isEmpty()) {
            return false; // a field of several kinds is text here, and JSON in the file
        }
        assertThat(actual.stream().sorted().toList())
                .as(description)
                .isEqualTo(expected.stream().skip(1).sorted().toList());
        return true;
    }

    /** Generates the lines of one topic. Each field has one habit in it, such as numbers in text. */
    private static final class Events {
        private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

        private final Random random;
        private final boolean isTidy;
        private final int kinds;
        private final Supplier<String> amount;
        private final Supplier<String> level;
        private final Supplier<String> time;
        private final Supplier<String> tag;

        Events(Random random, boolean isTidy) {
            this.random = random;
            this.isTidy = isTidy;
            kinds = !isTidy && random.nextInt(3) == 0 ? 300 : 3;
            Supplier<String> integer = () -> String.valueOf(random.nextInt(300));
            Supplier<String> fraction = () -> String.format(Locale.ROOT, "%.2f", random.nextInt(1200) / 4.0);
            Supplier<String> word = () -> quote(List.of("ERROR", "a", "ü b").get(random.nextInt(3)));
            Supplier<String> utc = () -> time("uuuu-MM-dd'T'HH:mm:ssXXX", 0);
            amount = habit(List.of(
                    mix(integer, fraction, 2),
                    mix(integer, fraction, 200),
                    () -> quote(fraction.get()),
                    mix(fraction, () -> quote(integer.get()), 50)));
            level = habit(List.of(word, mix(word, integer, 100), mix(word, () -> "true", 100)));
            tag = habit(List.of(word, mix(word, integer, 5), mix(word, () -> "null", 5)));
            time = habit(List.of(
                    utc,
                    () -> time("uuuu-MM-dd HH:mm:ss", 0),
                    () -> time("uuuu-MM-dd'T'HH:mm:ssXXX", random.nextInt(-8, 9)),
                    () -> time("uuuu-MM-dd'T'HH:mm:ssXXX", 5),
                    mix(utc, () -> time("uuuu-MM-dd'T'HH:mm:ss.SSSXXX", 0), 2)));
        }

        private Supplier<String> habit(List<Supplier<String>> habits) {
            return habits.get(isTidy ? 0 : random.nextInt(habits.size()));
        }

        private Supplier<String> mix(Supplier<String> usual, Supplier<String> rare, int period) {
            return () -> random.nextInt(period) == 0 ? rare.get() : usual.get();
        }

        private String time(String pattern, int offsetHours) {
            return quote(DateTimeFormatter.ofPattern(pattern, Locale.ROOT)
                    .format(START.plusSeconds(random.nextInt(72) * 3_600L).atOffset(ZoneOffset.ofHours(offsetHours))));
        }

        private static String quote(String text) {
            return '"' + text + '"';
        }

        List<String> lines() {
            return IntStream.range(0, kinds > 3 ? 400 : random.nextInt(100, 2_500))
                    .mapToObj(this::line)
                    .toList();
        }

        private String line(int id) {
            int kind = id < kinds ? id : random.nextInt(kinds);
            String part = IntStream.range(0, 8)
                    .mapToObj(i -> quote("f" + i) + ':' + random.nextInt(9))
                    .collect(Collectors.joining(",", "{", "}"));
            String customer = object(
                    "name", quote("n" + random.nextInt(3)), "address", object("zip", quote("0" + random.nextInt(9))));
            return "{\"id\":" + id + ",\"kind\":\"k" + kind + "\",\"part" + kind + "\":" + part + ","
                    + object(
                                    "amount", amount.get(),
                                    "level", level.get(),
                                    "seen", time.get(),
                                    "customer", customer,
                                    "tags", list(tag),
                                    "items", list(() -> object("sku", quote("s" + random.nextInt(3)), "n", "2")))
                            .substring(1)
                            .replaceFirst("^}", "\"w\":1}");
        }

        private String list(Supplier<String> item) {
            return IntStream.range(0, random.nextInt(4))
                    .mapToObj(_ -> item.get())
                    .collect(Collectors.joining(",", "[", "]"));
        }

        /** Each field is sometimes null, and sometimes absent. */
        private String object(String... namesAndValues) {
            var object = new StringJoiner(",", "{", "}");
            for (int i = 0; i < namesAndValues.length; i += 2) {
                int fate = random.nextInt(10);
                if (fate > 0) {
                    object.add(quote(namesAndValues[i]) + ':' + (fate == 1 ? "null" : namesAndValues[i + 1]));
                }
            }
            return object.toString();
        }
    }
}
