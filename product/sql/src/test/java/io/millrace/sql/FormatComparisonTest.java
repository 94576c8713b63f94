package io.millrace.sql;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.formats.Decoding;
import io.millrace.formats.RecordDecoding;
import io.millrace.formats.registry.FramedBytes;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.formats.registry.RegistryResponse;
import io.millrace.formats.registry.SchemaCache;
import io.millrace.formats.registry.SchemaId;
import io.millrace.formats.schema.ParsedSchema;
import io.millrace.sql.syntax.SqlText;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares queries on random orders in a topic of each format with the same queries on a file that DuckDB reads by itself. The last orders have a newer schema. */
@Tag("system")
class FormatComparisonTest {
    private static final long SEED = Long.getLong("seed", 51);
    private static final int ORDERS = 2_200;
    private static final int FIRST_OF_NEW_VERSION = 2_190;
    private static final JsonMapper JSON = new JsonMapper();
    private static final List<String> NAMES =
            List.of("tea", "Tea", "", "a\"b\\c", "é😀", "line\nbreak", "10", "9", "null");

    /** Only a few orders have a coupon. If most of those were numbers, sorting them as text would be refused. */
    private static final List<String> COUPONS =
            NAMES.stream().filter(name -> !name.matches("\\d+")).toList();

    private static final List<String> QUERIES = List.of(
            "SELECT value.* FROM orders",
            "SELECT column_name, column_type FROM (DESCRIBE SELECT value.* FROM orders)",
            "SELECT value.name, count(*), sum(value.id), sum(value.total), median(value.weight), count(value.coupon) FROM orders GROUP BY ALL ORDER BY ALL",
            "SELECT value.id, sha256(value.name) FROM orders WHERE value.total > 100 AND value.paid ORDER BY value.weight, value.id LIMIT 50",
            "SELECT date_trunc('day', value.created::TIMESTAMPTZ), max(value.due) FROM orders GROUP BY ALL ORDER BY ALL",
            "SELECT item.sku, sum(item.n) FROM orders, unnest(value.items) u(item) GROUP BY ALL ORDER BY ALL",
            "SELECT a.value.coupon, count(*) FROM orders a JOIN orders b ON a.value.coupon = b.value.name GROUP BY ALL ORDER BY ALL");

    /** @param schemas gives the schema for the path of a request */
    private static SchemaCache withoutSubjects(String format, UnaryOperator<String> schemas) {
        return new SchemaCache(new RegistryClient(request -> request.target().startsWith("/subjects/")
                ? new RegistryResponse(404, "{\"error_code\":40401,\"message\":\"No such subject\"}")
                : new RegistryResponse(
                        200,
                        JSON.createObjectNode()
                                .put("schemaType", format)
                                .put("schema", schemas.apply(request.target()))
                                .toString())));
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "AVRO", "PROTOBUF", "JSON"})
    void givesTheSameResultsAsAFile(String format, @TempDir Path directory) throws Exception {
        boolean isPlain = format.equals("plain");
        var schemas = withoutSubjects(format, target -> schema(format, target.endsWith("2")));
        var random = new Random(SEED);
        List<String> lines = new ArrayList<>();
        try (var topics = new TestTopics();
                var reference = new Engine()) {
            topics.decoding = new RecordDecoding(schemas, Decoding.AUTO, Decoding.AUTO);
            for (int i = 0; i < ORDERS; i++) {
                int version = i < FIRST_OF_NEW_VERSION ? 1 : 2;
                ObjectNode order = order(random, version, isPlain);
                // read_json keeps all digits of a decimal only if it has quotes.
                ObjectNode line =
                        order.deepCopy().put("total", order.path("total").asText());
                lines.add((format.equals("PROTOBUF") && version == 1 ? line.put("coupon", "") : line).toString());
                topics.add(
                        "orders",
                        i % 3,
                        i,
                        null,
                        isPlain ? JSON.writeValueAsBytes(order) : encode(schemas, version, order));
            }
            Path file = Files.write(directory.resolve("orders.jsonl"), lines);
            reference.execute("SET TimeZone = 'America/St_Johns'");
            topics.engine.execute("SET TimeZone = 'America/St_Johns'");
            reference.execute("""
                    CREATE TABLE orders AS SELECT line AS value FROM read_json(%s, columns = {id: 'BIGINT', name: 'VARCHAR', weight: 'DOUBLE',
                      paid: 'BOOLEAN', %s, items: 'STRUCT(sku VARCHAR, n BIGINT)[]', coupon: 'VARCHAR'}) line""".formatted(
                            SqlText.literal(file.toString()),
                            isPlain
                                    ? "total: 'DECIMAL(21,2)', created: 'VARCHAR', due: 'VARCHAR'"
                                    : "total: 'DECIMAL(21,2)', created: 'TIMESTAMPTZ', due: 'DATE'"));
            for (String query : QUERIES) {
                topics.query(query);
                assertThat(rows(topics.engine, "FROM result"))
                        .as("%s with -Dseed=%d", query, SEED)
                        .isNotEmpty()
                        .isEqualTo(rows(reference, query));
                assertThat(topics.warnings).isEmpty();
            }
        }
    }

    private static List<String> rows(Engine engine, String query) {
        return engine.texts("SELECT to_json(r)::VARCHAR FROM (" + query + ") r");
    }

    private static byte[] encode(SchemaCache schemas, int id, JsonNode order) throws Exception {
        ParsedSchema schema = schemas.find(new SchemaId.Numeric(id)).orElseThrow();
        List<Integer> indexes = schema.messageIndexes(null);
        return FramedBytes.withPrefix(id, indexes, schema.encode(order, indexes));
    }

    private static ObjectNode order(Random random, int version, boolean isPlain) {
        ObjectNode order = JSON.createObjectNode()
                .put("id", random.nextLong())
                .put("name", name(random))
                .put("weight", random.nextGaussian())
                .put("paid", random.nextBoolean())
                .put(
                        "total",
                        isPlain
                                ? new BigDecimal(random.nextInt(-400, 800) / 4.0)
                                : BigDecimal.valueOf(random.nextLong(), 2))
                .put(
                        "created",
                        Instant.ofEpochSecond(
                                        1_772_800_000L + random.nextInt(500_000), random.nextInt(1_000_000) * 1_000L)
                                .toString())
                .put(
                        "due",
                        LocalDate.ofEpochDay(random.nextInt(-50_000, 200_000)).toString());
        var items = order.putArray("items");
        random.ints(random.nextInt(3))
                .forEach(n -> items.addObject().put("sku", name(random)).put("n", n));
        return version == 1 ? order : order.put("coupon", COUPONS.get(random.nextInt(COUPONS.size())));
    }

    private static String name(Random random) {
        return NAMES.get(random.nextInt(NAMES.size()));
    }

    private static String schema(String format, boolean isNew) {
        return switch (format) {
            case "AVRO" -> """
                    {"type":"record","name":"Order","fields":[{"name":"id","type":"long"},{"name":"name","type":"string"},
                     {"name":"weight","type":"double"},{"name":"paid","type":"boolean"},
                     {"name":"total","type":{"type":"bytes","logicalType":"decimal","precision":30,"scale":2}},
                     {"name":"created","type":["null",{"type":"long","logicalType":"timestamp-micros"}]},
                     {"name":"due","type":{"type":"int","logicalType":"date"}},
                     {"name":"items","type":{"type":"array","items":{"type":"record","name":"Item",
                       "fields":[{"name":"sku","type":"string"},{"name":"n","type":"int"}]}}}%s]}""".formatted(isNew ? ",{\"name\":\"coupon\",\"type\":[\"null\",\"string\"]}" : "");
            case "PROTOBUF" -> """
                    syntax = "proto3";
                    import "google/protobuf/timestamp.proto"; import "google/type/date.proto"; import "confluent/type/decimal.proto";
                    message Order {
                      int64 id = 1; string name = 2; double weight = 3; bool paid = 4; confluent.type.Decimal total = 5;
                      google.protobuf.Timestamp created = 6; google.type.Date due = 7; repeated Item items = 8; %s
                    }
                    message Item { string sku = 1; int32 n = 2; }""".formatted(isNew ? "string coupon = 9;" : "");
            default -> """
                    {"type":"object","definitions":{"time":{"type":"string","format":"date-time"}},"properties":{"total":{"type":"number"},
                     "created":{"oneOf":[{"type":"null"},{"$ref":"#/definitions/time"}]},"due":{"format":"date"}%s}}""".formatted(isNew ? ",\"coupon\":{\"type\":\"string\"}" : "");
        };
    }

    @Test
    void readsMapsUnionsAndAllTimesOfAvro() throws Exception {
        String schema = """
                {"type":"record","name":"R","fields":[{"name":"tags","type":{"type":"map","values":"float"}},{"name":"u","type":["int","long"]},
                 {"name":"nanos","type":{"type":"long","logicalType":"timestamp-nanos"}},{"name":"clock","type":{"type":"long","logicalType":"time-micros"}},
                 {"name":"wall","type":{"type":"long","logicalType":"local-timestamp-nanos"}}]}""";
        var schemas = withoutSubjects("AVRO", _ -> schema);
        try (var topics = new TestTopics()) {
            topics.decoding = new RecordDecoding(schemas, Decoding.AUTO, Decoding.AUTO);
            topics.add("t", 0, 0, null, encode(schemas, 1, JSON.readTree("""
                    {"tags":{"a":0.1,"A":"NaN"},"u":{"long":1},"nanos":"2026-01-31T12:00:00.123456789Z","clock":"01:02:03.000004","wall":"2026-03-29T02:30:00.000000001"}""")));
            assertThat(
                            topics.query(
                                    "SELECT value.* FROM t WHERE value.tags.a = 0.1 AND value.u = 1 AND year(value.nanos::TIMESTAMPTZ) = 2026"))
                    .containsExactly(
                            "{a:0.1,A:NaN},1,2026-01-31T12:00:00.123456789Z,01:02:03.000004,2026-03-29T02:30:00.000000001");
            assertThat(topics.warnings).isEmpty();
        }
    }
}
