package io.millrace.sql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonFactory;
import io.millrace.formats.schema.DeclaredType;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ScalarCopyTest {
    private static final JsonFactory JSON =
            JsonFactory.builder().disable(JsonFactory.Feature.CHARSET_DETECTION).build();
    private static final byte[] DAMAGE = "\"\\{}[],:.-+eEu019 \n\0xé😀".getBytes(UTF_8);
    private static final List<String> VALUES = List.of(
            "null",
            "true",
            "false",
            "0",
            "-12",
            "0.05",
            "-31.50",
            "1e3",
            "2.5E-2",
            "999999999999999",
            "9999999999999999",
            "1.2345678901234567",
            "1.23456789012345678",
            "''",
            "'é😀/'",
            "'\\'\\u00e9\\/'",
            "'" + "long".repeat(30) + "'",
            "[]",
            "{}",
            "[1, {'a':[null]}]",
            "{'b':7}");

    private final long seed = Long.getLong("seed", 1);
    private final Random random = new Random(seed);

    @Test
    void givesTheResultOfTheFullParserOrNone() throws Exception {
        int copied = 0;
        for (int round = 0; round < 300; round++) {
            var shape = new Shape(null, "value");
            List.of(List.of("a"), List.of("ö", "b"), List.of("ö", "c")).forEach(shape::use);
            var root = new ScalarCopy.Field(shape);
            for (int i = 0; i < 100; i++) {
                byte[] json = record();
                if (i % 10 == 0) {
                    new FieldCopy(JSON.createParser(json), "here").copy(shape, DeclaredType.NONE);
                } else if (i % 10 == 1) {
                    json = Arrays.copyOf(json, random.nextInt(json.length + 3));
                } else if (i % 10 > 3) {
                    json[random.nextInt(json.length)] = DAMAGE[random.nextInt(DAMAGE.length)];
                }
                String copy = ScalarCopy.copy(json, root);
                if (copy != null) {
                    copied++;
                    assertThat(copy)
                            .as("%s with seed %s", new String(json, UTF_8), seed)
                            .isEqualTo(new FieldCopy(JSON.createParser(json), null).copy(shape, DeclaredType.NONE));
                }
            }
        }
        assertThat(copied).isGreaterThan(500);
    }

    private byte[] record() {
        String nested = random.nextBoolean() ? "{'x':" + value() + ",'b':" + value() + '}' : value();
        String name = List.of("a", "A", "aa", "x", "\\u0061").get(random.nextInt(5));
        return ("{'" + name + "':" + value() + ", 'a' : " + value() + ",\n'ö':" + nested + "} ")
                .replace('\'', '"')
                .getBytes(UTF_8);
    }

    private String value() {
        return VALUES.get(random.nextInt(VALUES.size()));
    }
}
