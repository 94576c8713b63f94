package io.millrace.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RecordFilterTest {
    private static final RecordFields ORDER =
            withValue(Utils.utf8("{\"id\":17,\"total\":9.5,\"note\":null,\"items\":[{\"sku\":\"tea\"}]}"));

    private static RecordFields withValue(byte[] value) {
        return new RecordFields(
                2,
                40,
                86_400_000,
                ByteBuffer.wrap(Utils.utf8("17")),
                ByteBuffer.wrap(value),
                List.of(new RecordHeader("trace-id", Utils.utf8("x")), new RecordHeader("empty", null)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "value.id == 17 && key == '17'",
                "key == 17 && key != 18",
                "value.total > 9",
                "value.note == null",
                "value.items.exists(i, i.sku.matches('^t.{2}$'))",
                "headers['trace-id'] == 'x' && headers.empty == null",
                "partition == 2 && offset == 40",
                "valueText.contains('tea')",
                "time == timestamp('1970-01-02T00:00:00Z') && time < now - duration('1h')"
            })
    void evaluatesConditions(String condition) {
        assertThat(RecordFilter.compile(condition).matches(ORDER)).isTrue();
        assertThat(RecordFilter.compile("!(" + condition + ")").matches(ORDER)).isFalse();
    }

    @Test
    void numberEqualsEachFormOfAKey() {
        for (byte[] key :
                List.of(Utils.utf8("4711"), Utils.utf8("\"4711\""), Ints.toByteArray(4711), Longs.toByteArray(4711))) {
            var fields = new RecordFields(0, 0, 0, ByteBuffer.wrap(key), null, List.of());

            assertThat(RecordFilter.compile("key == 4711 && key in [4711]").matches(fields))
                    .isTrue();
            assertThat(RecordFilter.compile("key == 4712").matches(fields)).isFalse();
        }
    }

    private static boolean matches(String condition, String value) {
        return RecordFilter.compile(condition).matches(withValue(Utils.utf8(value)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
        value.a > 100; {"a":"250"}; true
        value.a > 100; {"a":"9.50"}; false
        value.a == 4711 && value.a in [1, 4711]; {"a":"4711"}; true
        value.a == 4711; {"a":"none"}; false
        value.a > '100'; {"a":"9"}; false
        value.a > value.b; {"a":"120.00","b":"9.50"}; true
        string(value.a) > '100'; {"a":"9"}; true
        value.a > '100' && value.a != '9'; {"a":"9a"}; true
        value.a == '7'; {"a":"007"}; false
        value.a > '2026-01-31T10:00:00Z'; {"a":"2026-01-31T10:00:00.123Z"}; true
        value.a > '2026-01-31T10:00:00Z'; {"a":"2026-01-31T11:00:00+02:00"}; false
        value.a >= '2026-01-31'; {"a":"2026-01-31T00:30:00+02:00"}; true
        value.a / 4 > 2.4; {"a":10}; true
        value.a / value.b > 0.3; {"a":1,"b":3}; true
        int(value.a / 4) == 2 && value.a / 5 % 2 == 0; {"a":10}; true
        timestamp(value.a / 1000) == timestamp('2026-01-01T00:00:00Z'); {"a":1767225600123}; true
        value.a[size(value.a) / 2] == 'y'; {"a":["x","y","z"]}; true
        value.a * 2 > 18; {"a":9.5}; true
        value.a * 2 == 19.0 && value.a * 2.0 == 19 && value.a * 2 * 0.5 == 9.5; {"a":9.5}; true
        time > '1970-01-01' && time == '1970-01-02' && '1970-01-02T02:00:00+01:00' > time; {}; true
        time >= '2026-01-01'; {}; false
        value.a + value.b == 0.3; {"a":0.1,"b":0.2}; true
        value.a + value.b == 'xy'; {"a":"x","b":"y"}; true
        value.a == 0.1; {"a":0.10000000000000000001}; false
        value.a == '12345678901234567.89' && double(value.a) > 1.0; {"a":12345678901234567.89}; true
        value[0] == '12345678901234567.88'; [12345678901234567.89]; false
        value.a > 100; {"a":null}; false
        value.a.startsWith('x'); {"a":null}; false
        value.a.b > 100; {"a":null}; false
        value.a.b > 100; {"a":5}; false
        value.a[2] > 100; {"a":[1]}; false
        value.a > 100; plain text; false
        value['a'] > 100; plain text; false
        value.a > 100; [1]; false
        value.a.exists(x, x > 1); {"a":null}; false
        value.a.exists_one(x, x > 1); {"a":[1,2]}; true
        type(value.a) != string && value.a > 100; {"a":"n/a"}; false
        """)
    void comparesNumbersExactlyAndSkipsOnlyAbsentValues(String condition, String value, boolean expected) {
        assertThat(matches(condition, value)).isEqualTo(expected);
    }

    @Test
    void failsForValuesThatItCannotCompare() {
        assertThatThrownBy(() -> matches("value.a > 100", "{\"a\":\"1,200\"}"))
                .hasMessageContainingAll("offset 40", "\"1,200\" > 100");
        assertThatThrownBy(() -> matches("value.a.startsWith('47')", "{\"a\":4711}"))
                .hasMessageContaining("string(value.id)");
        assertThatThrownBy(() -> RecordFilter.compile("value.a == 12345678901234567.89"))
                .hasMessageContaining("in quotes");
    }

    @Test
    void showsWhereTheTypesOfAFilterDoNotFit() {
        assertThatThrownBy(() -> RecordFilter.compile("time > 'yesterday'"))
                .hasMessageContainingAll("1:6", "time > 'yesterday'");
    }

    @Test
    void namesAFieldThatNoRecordHas() {
        RecordFilter misspelled = RecordFilter.compile("value.totl > 1 || value.id == 17");
        RecordFilter optional = RecordFilter.compile("has(value.totl) && value.totl > 1 || value.total > 1");
        for (RecordFields fields : List.of(ORDER, withValue(Utils.utf8("{}")))) {
            misspelled.matches(fields);
            optional.matches(fields);
        }
        assertThat(misspelled.unknownField()).contains("value.totl");
        assertThat(optional.unknownField()).isEmpty();
    }

    @Test
    void leavesMessagePackWithInvalidTextAsBytes() {
        assertThat(DecodedBytes.guess(ByteBuffer.wrap(HexFormat.of().parseHex("91a1ff")))
                        .format())
                .isEqualTo(DecodedBytes.BINARY);
    }

    @Test
    void skipsRecordWithoutTheFieldAndSaysWhy() {
        RecordFilter filter = RecordFilter.compile("value.missing == 1");
        assertThat(filter.matches(ORDER)).isFalse();
        assertThat(filter.lastError().orElseThrow()).contains("missing");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "value.id =",
                "vaule == 1",
                "offset",
                "key.matches('(')",
                "key.matches(value)",
                "key.matches('((a{999}){999}){999}')"
            })
    void rejectsInvalidExpressions(String expression) {
        assertThatThrownBy(() -> RecordFilter.compile(expression)).hasMessageStartingWith("Invalid filter");
    }

    @Test
    void limitsMemoryAndLoops() {
        for (String expression : List.of(
                "[valueText]" + ".map(a, a+a+a+a+a+a+a+a)".repeat(12) + " == [] || true",
                "[0,1,2,3,4,5,6,7,8,9].all(a, ".repeat(10) + "true" + ")".repeat(10))) {
            assertThatThrownBy(() -> RecordFilter.compile(expression).matches(ORDER))
                    .hasMessageContaining("too much work");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '`',
            value = {
                "83a26964cd0100a16e93ffc0d1fc18a166cb3ff8000000000000; MessagePack; value == {'id': 256, 'n': [-1, null, -1000], 'f': 1.5}",
                "08960112037465611a020801; Protobuf; value == {'1': 150, '2': 'tea', '3': {'1': 1}}",
                "08ffffffffffffffffff010d0000c03f080209000000000000d0bf; Protobuf; value == {'1': [-1, 1.5, 2, -0.25]}",
                "0b08010c; text; size(value) == 4",
                "80800101; binary; size(value) == 4",
                "0affffffff07; binary; size(value) == 6",
                "5b312c393232333337323033363835343737353830385d; JSON; value[0] + 1 == 2 && value[1] > 9e18",
                "000000000700089601; binary; value['1'] == 150",
                "00000000072206746561; binary; size(value) == 10",
                "c30101020304050607080674656101; binary; size(value) == 15",
                "efbbbf5b315d0d0a; JSON; value == [1]",
                "7b7d7d; text; value == '{}}'",
                "ddffffffff; binary; size(value) == 5"
            })
    void guessesFormats(String hex, String format, String condition) {
        byte[] bytes = HexFormat.of().parseHex(hex);
        assertThat(DecodedBytes.guess(ByteBuffer.wrap(bytes)).format()).isEqualTo(format);
        assertThat(RecordFilter.compile(condition).matches(withValue(bytes))).isTrue();
    }

    @Test
    void leavesDeeplyNestedProtobufMessagesAsBytes() {
        String hex = "0801";
        for (int depth = 0; depth < 13; depth++) {
            hex = "0a%02x%s".formatted(hex.length() / 2, hex);
        }
        assertThat(RecordFilter.compile("value" + "['1']".repeat(13) + " == b'\\x08\\x01'")
                        .matches(withValue(HexFormat.of().parseHex(hex))))
                .isTrue();
    }

    @Test
    void decodesAnyBytesWithoutFailing() {
        Random random = new Random(1);
        for (int i = 0; i < 10_000; i++) {
            byte[] bytes = new byte[random.nextInt(24)];
            random.nextBytes(bytes);
            Arrays.fill(bytes, 0, Math.min(bytes.length, i % 3), (byte) 0);
            assertThat(DecodedBytes.guess(ByteBuffer.wrap(bytes)).format()).isNotEmpty();
        }
    }
}
