package io.millrace.cli.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.input.RecordFormatException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RecordParserTest {
    private static final RecordDefaults NO_DEFAULTS = new RecordDefaults("t", null, null, List.of());

    @Test
    void textLineIsTheValue() {
        var line = text(new TextParser(NO_DEFAULTS, null, null), "a:b");

        assertThat(line.key()).isNull();
        assertThat(string(line.value())).isEqualTo("a:b");
    }

    @Test
    void keyEndsAtTheFirstSeparator() {
        var line = text(new TextParser(NO_DEFAULTS, "::", null), "k::v::w");

        assertThat(string(line.key())).isEqualTo("k");
        assertThat(string(line.value())).isEqualTo("v::w");
    }

    @Test
    void rejectsTextWithoutSeparator() {
        assertThatThrownBy(() -> text(new TextParser(NO_DEFAULTS, ":", null), "novalue"))
                .isInstanceOf(RecordFormatException.class)
                .hasMessageContaining("':'");
    }

    @Test
    void nullMarkerBecomesTombstone() {
        assertThat(text(new TextParser(NO_DEFAULTS, ":", "NULL"), "k:NULL").value())
                .isNull();
    }

    @Test
    void defaultsApplyWhereTheLineHasNoValue() {
        var defaults = new RecordDefaults("t", 3, "k", List.of(new RecordHeader("h", bytes("v"))));
        var line = text(new TextParser(defaults, null, null), "x");

        assertThat(line.partition()).isEqualTo(3);
        assertThat(string(line.key())).isEqualTo("k");
        assertThat(line.headers()).hasSize(1);
    }

    @Test
    void parsesAllJsonFields() {
        var line = json("""
            {"key":"k","value":"v","headers":{"a":"1","b":null},"timestamp":"2026-01-31T12:00:00Z","partition":2}\
            """);

        assertThat(string(line.key())).isEqualTo("k");
        assertThat(string(line.value())).isEqualTo("v");
        assertThat(line.timestamp()).isEqualTo(1_769_860_800_000L);
        assertThat(line.partition()).isEqualTo(2);
        assertThat(line.headers())
                .containsExactly(new RecordHeader("a", bytes("1")), new RecordHeader("b", (byte[]) null));
    }

    @Test
    void keepsOrderAndRepetitionOfHeaders() {
        var line = json("""
            {"value":"v","headers":[{"key":"a","value":"1"},{"key":"a","valueBase64":"/w=="}]}\
            """);

        assertThat(line.headers())
                .containsExactly(new RecordHeader("a", bytes("1")), new RecordHeader("a", new byte[] {(byte) 0xff}));
    }

    @Test
    void sendsOtherJsonValuesAsText() {
        assertThat(string(json("{\"value\":{\"n\": 1.50,\"l\":[true,null]}}").value()))
                .isEqualTo("{\"n\":1.50,\"l\":[true,null]}");
        assertThat(string(json("{\"value\":12}").value())).isEqualTo("12");
    }

    @Test
    void missingValueBecomesTombstone() {
        assertThat(json("{\"key\":\"k\"}").value()).isNull();
        assertThat(json("{\"key\":\"k\",\"value\":null}").value()).isNull();
    }

    @Test
    void ignoresTopicAndOffset() {
        assertThat(string(json("{\"topic\":\"other\",\"offset\":7,\"value\":\"v\"}")
                        .value()))
                .isEqualTo("v");
    }

    @Test
    void takesAnObjectForPartOfADownloadOnlyWithItsExactFieldsAndAnOffset() {
        String part = "{\"size\":2,\"cut\":false,\"format\":\"text\",\"text\":\"hi\"}";
        String other = part.replace("}", ",\"more\":1}");

        assertThat(string(json("{\"value\":" + part + ",\"offset\":7}").value()))
                .isEqualTo("hi");
        assertThat(string(json("{\"value\":" + part + "}").value())).isEqualTo(part);
        assertThat(string(json("{\"offset\":7,\"value\":" + other + "}").value()))
                .isEqualTo(other);
    }

    @Test
    void rejectsADownloadThatLacksBytes() {
        String line = "{\"offset\":7,\"key\":{\"size\":3,\"cut\":true,\"format\":\"binary\",\"hex\":\"ff00\"}}";

        assertThatThrownBy(() -> json(line)).hasMessageContaining("only the start of the key");
        assertThatThrownBy(() -> json(line.replace("true", "false"))).hasMessageContaining("the key has 2 bytes");
    }

    @Test
    void acceptsWhatConsumePrintsForRecordsWithoutTimestampAndLargeOnes() {
        assertThat(json("{\"timestamp\":-1}").timestamp()).isNull();
        assertThat(json("{\"value\":\"" + "x".repeat(20_000_001) + "\"}").value())
                .hasSize(20_000_001);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "x",
                "[]",
                "{",
                "{} {}",
                "{\"vlaue\":1}",
                "{\"valueBase64\":\"!\"}",
                "{\"partition\":\"1\"}",
                "{\"timestamp\":\"noon\"}",
                "{\"timestamp\":true}",
                "{\"timestamp\":1769860800}",
                "{\"headers\":1}",
                "{\"headers\":[1]}",
                "{\"headers\":[{\"value\":\"1\"}]}",
                "{\"offset\":0,\"value\":{\"size\":1,\"cut\":false,\"format\":\"text\",\"text\":null}}",
                "{\"partition\":-1}",
                "{\"timestamp\":-2}",
                "{\"partition\":99999999999}"
            })
    void rejectsInvalidJsonRecords(String line) {
        assertThatThrownBy(() -> json(line)).isInstanceOf(RecordFormatException.class);
    }

    private static ProducerRecord<byte[], byte[]> json(String line) {
        return text(new JsonRecordParser(NO_DEFAULTS), line);
    }

    private static ProducerRecord<byte[], byte[]> text(RecordParser parser, String line) {
        return parser.parse(bytes(line));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String string(byte @Nullable [] bytes) {
        return bytes == null ? "null" : new String(bytes, StandardCharsets.UTF_8);
    }
}
