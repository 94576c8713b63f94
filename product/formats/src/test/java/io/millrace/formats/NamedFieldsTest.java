package io.millrace.formats;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.cel.common.CelValidationException;
import dev.cel.parser.CelParserFactory;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NamedFieldsTest {
    private static final long SEED = Long.getLong("seed", 1);
    private static final List<String> NAMES = List.of("a", "a", "b", "c", "\\u0061");
    private static final List<String> SCALARS =
            List.of("1", "1", "1.0", "-0", "1e999", "9223372036854775808", "null", "true", "\"b\"", "\"\\ud83d\"");

    /** Values that a parser might accept while it skips them. Each character stands for one byte. */
    private static final List<String> DOUBTFUL = List.of(
            "\"\303\251\"",
            "\"\355\240\200\"",
            "\"\300\200\"",
            "\"\367\277\277\277\"",
            "\"\303\"",
            "\"\\x\"",
            "\"\t\"",
            "01",
            "1e99999999999",
            "9".repeat(1001),
            "[".repeat(JsonContent.DEPTH_MAX - 1) + "]".repeat(JsonContent.DEPTH_MAX - 1));

    private final Random random = new Random(SEED);

    @Test
    void readsOnlyTheNamedFields() throws CelValidationException {
        var filter = CelParserFactory.standardCelParserBuilder()
                .build()
                .parse("value.a['b'] == key.c && size(value.d) == 1")
                .getAst();
        byte[] json = "{\"a\":{\"b\":1,\"c\":2},\"c\":[{}],\"d\":{\"e\":3}}".getBytes(UTF_8);

        assertThat(JsonContent.readFields(json, NamedFields.of("value", filter)))
                .contains(Map.of("a", Map.of("b", 1), "d", Map.of("e", 3)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "value.a == 1",
                "value['a'] == 'b' || key.b == null",
                "value.a.b == 1 || value.a['c'] > 0",
                "value.a.b == 1 || size(value.a) == 2",
                "has(value.a) && !has(value.a.b)",
                "value.a == key.b",
                "value.a[0] == 1 || value.a[0].b == 1",
                "value[value.a] != 1",
                "'b' in value.a || 'c' in key",
                "value.a.exists(value, value == 1 || value.b == 1)",
                "[value.a].exists(value, .value.b == 1) || .value.c == 1",
                "(has(value.c) ? value.a : value.b).a != 1",
                "type(value.a) == int || type(value.b) == double"
            })
    void hasTheResultsOfTheFullParse(String condition) {
        int matches = 0;
        for (Decoding chosen : List.of(Decoding.AUTO, Decoding.JSON, Decoding.TEXT)) {
            var decoding = new RecordDecoding(null, Decoding.AUTO, chosen);
            RecordFilter partial = RecordFilter.compile("(" + condition + ") && true", decoding);
            // This filter names key and value as a whole, but never evaluates that part.
            RecordFilter full = RecordFilter.compile("(" + condition + ") && (true || key == value)", decoding);
            for (int i = 0; i < (chosen == Decoding.AUTO ? 600 : 100); i++) {
                byte[] bytes = document();
                List<Header> headers =
                        i % 50 == 0 ? List.of(new RecordHeader("__value_schema_id", new byte[1])) : List.of();
                var fields = new RecordFields(0, i, 0, ByteBuffer.wrap(bytes), ByteBuffer.wrap(bytes), headers);
                Object expected = outcome(full, fields);
                assertThat(List.of(outcome(partial, fields), partial.lastError(), partial.undecodedWarning()))
                        .as(() -> "seed " + SEED + ", " + chosen + ": " + new String(bytes, ISO_8859_1))
                        .isEqualTo(List.of(expected, full.lastError(), full.undecodedWarning()));
                matches += expected.equals(true) ? 1 : 0;
            }
        }
        assertThat(matches).isPositive();
    }

    private static Object outcome(RecordFilter filter, RecordFields fields) {
        try {
            return filter.matches(fields);
        } catch (IllegalArgumentException withoutResult) {
            return String.valueOf(withoutResult.getMessage());
        }
    }

    private byte[] document() {
        String text = object(2);
        byte[] bytes = text.getBytes(ISO_8859_1);
        return switch (random.nextInt(20)) {
            case 0 -> (text + oneOf(List.of("\n", "{}", "}", " 1", "\f"))).getBytes(ISO_8859_1);
            case 1 -> (oneOf(List.of(" ", "\357\273\277", "\0\0\0\0\7", "{\"c\":")) + text).getBytes(ISO_8859_1);
            case 2 -> text.getBytes(UTF_16LE);
            case 3, 4 -> {
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
                yield bytes;
            }
            default -> bytes;
        };
    }

    private String object(int depth) {
        return Stream.generate(() -> '"' + oneOf(NAMES) + "\":" + value(depth))
                .limit(random.nextInt(5))
                .collect(Collectors.joining(",", "{", "}"));
    }

    private String value(int depth) {
        return switch (depth == 0 ? -1 : random.nextInt(6)) {
            case 0, 1 -> object(depth - 1);
            case 2 -> '[' + value(depth - 1) + ", " + value(0) + ']';
            default -> oneOf(random.nextInt(15) == 0 ? DOUBTFUL : SCALARS);
        };
    }

    private String oneOf(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
