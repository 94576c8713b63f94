package io.millrace.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.formats.parser.SchemaParser;
import io.millrace.formats.registry.RecordPart;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.formats.registry.SchemaCache;
import io.millrace.formats.registry.SchemaEncoder;
import io.millrace.formats.registry.ScriptedRegistry;
import io.millrace.formats.schema.InputNotation;
import io.millrace.formats.schema.SchemaText;
import io.millrace.formats.schema.SchemaType;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RecordDecodingTest {
    private static final HexFormat HEX = HexFormat.of();

    private final ScriptedRegistry registry = new ScriptedRegistry()
            .with("price", 1, SchemaType.AVRO, """
                    {"type":"record","name":"Price","fields":[{"name":"amount","type":"double"}]}""")
            .with("proto", 2, SchemaType.PROTOBUF, """
                    syntax = "proto3";
                    message First { int32 id = 1; message B { message C { message D { int32 deep = 1; } } } }
                    message Second { message Inner { string name = 1; } }""")
            .with("text", 3, SchemaType.AVRO, "\"string\"")
            .with("logical", 4, SchemaType.AVRO, """
                    {"type":"record","name":"Order","fields":[
                      {"name":"total","type":{"type":"bytes","logicalType":"decimal","precision":30,"scale":2}},
                      {"name":"weight","type":"float"},
                      {"name":"day","type":{"type":"int","logicalType":"date"}},
                      {"name":"created","type":{"type":"long","logicalType":"timestamp-millis"}},
                      {"name":"local","type":{"type":"long","logicalType":"local-timestamp-millis"}},
                      {"name":"paid","type":["null",{"type":"long","logicalType":"timestamp-millis"}],"default":null}]}""");
    private final RecordDecoding decoding =
            new RecordDecoding(new SchemaCache(registry.client()), Decoding.AUTO, Decoding.AUTO);

    private static List<Header> idHeader(@Nullable String hex) {
        return hex == null ? List.of() : List.of(new RecordHeader("__value_schema_id", HEX.parseHex(hex)));
    }

    private static DecodedBytes decode(RecordDecoding decoding, String hex, @Nullable String header)
            throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(HEX.parseHex("ffff" + hex)).position(2);
        DecodedBytes decoded = decoding.decode(RecordPart.VALUE, bytes, idHeader(header));
        assertThat(bytes.position()).isEqualTo(2);
        return decoded;
    }

    private static RecordFields withValue(byte[] value) {
        return new RecordFields(0, 0, 0, null, ByteBuffer.wrap(value), List.of());
    }

    private SchemaEncoder encoder(String subject, @Nullable String message) throws Exception {
        return SchemaEncoder.of(registry.client(), subject, RegistryClient.LATEST, message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            00000000010000000000002340 ;                                          ; Avro, schema 1     ; {amount=9.5}
            0000000002 00 0807         ;                                          ; Protobuf, schema 2 ; {id=7}
            0000000002 040200 0a0161   ;                                          ; Protobuf, schema 2 ; {name=a}
            0000000002 0800000000 0807 ;                                          ; Protobuf, schema 2 ; {deep=7}
            0000000002 0807            ;                                          ; Protobuf, schema 2 ; {id=7}
            06746561                   ; 0100000000000000000000000000000003       ; Avro, schema 0     ; tea
            0000000000002340           ; 0000000001                               ; Avro, schema 1     ; {amount=9.5}
            0a0161                     ; 0100000000000000000000000000000002040200 ; Protobuf, schema 0 ; {name=a}
            0000000009 7b2261223a317d  ;                                          ; JSON, schema 9     ; {a=1}
            005b0031005d               ;                                          ; JSON               ; [1]
            """)
    void decodesByTheIdInThePrefixOrTheHeader(String hex, @Nullable String header, String format, String content)
            throws IOException {
        DecodedBytes decoded = decode(decoding, hex.replace(" ", ""), header);

        assertThat(decoded.problem()).isNull();
        assertThat(decoded.format()).startsWith(format);
        assertThat(decoded.content()).hasToString(content);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            AVRO     | {"type":"record","name":"R","fields":[{"name":"n","type":"int"}]}
            PROTOBUF | syntax = "proto3"; message R { int32 n = 1; }
            JSON     | {"properties":{"n":{"type":"integer"}},"additionalProperties":false}
            """)
    void suggestsIgnoringUnknownFieldsOnlyIfOneIsTheFault(SchemaType type, String schema) throws Exception {
        var encoder = SchemaEncoder.of(registry.with("r", 5, type, schema).client(), "r", RegistryClient.LATEST, null);
        var notation = new InputNotation(InputNotation.Options.NONE);
        String shortenedInMessages = "x".repeat(400);

        assertThatThrownBy(() -> encoder.encode("{\"n\":1,\"" + shortenedInMessages + "\":1}", notation))
                .hasMessageEndingWith("--ignore-unknown-fields");
        assertThatThrownBy(() -> encoder.encode("{\"n\":[]}", notation))
                .hasMessageNotContaining("--ignore-unknown-fields");
    }

    /** The index 1 is Paid if the map entry is counted, and otherwise Refunded. Only the field 1 fits both. */
    @ParameterizedTest
    @CsvSource(textBlock = """
            source,   0, 0805, Order.Paid,     false
            source,   1, 1005, Order.Paid,     false
            source,   1, 1805, Order.Refunded, false
            source,   2, 0805, Order.Refunded, false
            source,   1, 0805, Order.Refunded, true
            source,   1, 2005, Order.Refunded, true
            compiled, 0, 0805, Order.Paid,     false
            compiled, 1, 1805, Order.Refunded, false
            compiled, 1, 0805, Order.Paid,     true
            released, 1, 1805, Order.Refunded, false
            released, 1, 0805, Order.Paid,     true
            imported, 1, 1005, Order.Paid,     false
            imported, 1, 1805, Order.Refunded, false
            imported, 1, 0805,               , true
            mapLast,  1, 0805, Order.Refunded, false
            """)
    void choosesAMessageAfterAMapByItsBytesOrNamesTheCandidates(
            String form, int index, String payload, @Nullable String message, boolean isAmbiguous) throws Exception {
        String file = "syntax = \"proto3\"; message Order { %s %s }";
        String map = "map<string, string> labels = 1;";
        String nested = "message Paid { int32 a = 1; int32 b = 2; } message Refunded { int32 c = 1; int32 d = 3; }";
        var source = SchemaParser.parseNew(new SchemaText(SchemaType.PROTOBUF, file.formatted(map, nested)));
        registry.with(
                "events",
                5,
                SchemaType.PROTOBUF,
                switch (form) {
                    case "source" -> source.canonical();
                    case "compiled" -> source.withOtherIndexes().orElseThrow().canonical();
                    case "released" -> source.formerText(false).orElseThrow();
                    case "imported" -> file.formatted(map, nested);
                    default -> file.formatted(nested, map);
                });

        DecodedBytes decoded = decode(decoding, "000000000504000" + 2 * index + payload, null);

        assertThat(decoded.message()).isEqualTo(message);
        if (isAmbiguous) {
            assertThat(decoded.problem()).contains("Order.Paid", "Order.Refunded");
        } else {
            assertThat(decoded.problem()).isNull();
        }
    }

    /** Without their ids, the payloads would pass for Protobuf, text and MessagePack. */
    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            000000000900089601     ;            ; Schema 9 is not in the registry
            089601                 ; 0000000009 ; Schema 9 is not in the registry
            746561                 ; 0000000009 ; Schema 9 is not in the registry
            920102                 ; 0000000009 ; Schema 9 is not in the registry
            746561                 ; 0102       ; malformed
            00000000010000000023   ;            ; do not fit schema 1
            00000000020100         ;            ; message indexes
            c301010203040506070802 ;            ; single-object encoding
            """)
    void showsBytesAndTheReasonInsteadOfAGuess(String hex, @Nullable String header, String problem) throws IOException {
        DecodedBytes decoded = decode(decoding, hex, header);

        assertThat(decoded.content()).isEqualTo(HEX.parseHex(hex));
        assertThat(decoded.problem()).contains(problem);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            text  ; 7b7d                             ; {}
            text  ; ff                               ;
            json  ; 3137                             ; 17
            json  ; 00000000095b315d                 ; [1]
            json  ; 31372031                         ;
            int32 ; fffffffe                         ; -2
            int32 ; 0000000000000001                 ;
            int64 ; 0000000003026100                 ; 50487552
            int64 ; 00000001                         ;
            uuid  ; 0102030405060708090a0b0c0d0e0f10 ; 01020304-0506-0708-090a-0b0c0d0e0f10
            uuid  ; 312d312d312d312d31               ;
            hex   ; 00ff                             ; 00ff
            """)
    void decodesWithAChosenDecoderOrSaysWhyNot(String decoder, String hex, @Nullable String content)
            throws IOException {
        DecodedBytes decoded =
                decode(new RecordDecoding(decoding.schemas(), Decoding.AUTO, Decoding.named(decoder)), hex, null);

        assertThat(decoded.problem() == null ? String.valueOf(decoded.content()) : null)
                .isEqualTo(content);
        assertThat(registry.requests).isEmpty();
    }

    @Test
    void encodesWithPrefixAndMessageIndexes() throws Exception {
        assertThat(encoder("proto", null).encode("{\"id\":7}")).asHexString().isEqualTo("0000000002000807");
        assertThat(encoder("proto", "Second.Inner").encode("{\"name\":\"a\"}"))
                .asHexString()
                .isEqualTo("00000000020402000A0161");
        for (String text : List.of("17", "\"17\"")) {
            assertThat(encoder("text", null).encode(text)).asHexString().isEqualTo("0000000003043137");
        }
        assertThatThrownBy(() -> encoder("text", "First")).hasMessageContaining("Only Protobuf");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            {"amount":1              ; ends too early
            {"amount":1} {}          ; more text follows
            {"amount":1,"amount":2}  ; the field 'amount' is repeated
            {"amount":true}          ; amount
            tea                      ; Invalid JSON at column
            """)
    void namesWhatIsWrongWithJson(String json, String reason) {
        assertThatThrownBy(() -> encoder("price", null).encode(json)).hasMessageContaining(reason);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "value.total == 12.30 && value.total > 12",
                "value.weight == 0.1",
                "value.day == '2026-01-31' && value.day == timestamp('2026-01-31T00:00:00Z')",
                "timestamp(value.day).getFullYear() == 2026",
                "value.created > timestamp('2026-01-31T12:00:00Z') && time < value.created",
                "value.created == timestamp('2026-01-31T13:00:00.5+01:00')",
                "value.created - time > duration('1h') && [value].exists(v, v.local > time)",
                "value.paid == null && value.paid != time"
            })
    void filtersByLogicalTypes(String condition) throws Exception {
        RecordFields order = withValue(encoder("logical", null).encode("""
                {"total":12.3,"weight":0.1,"day":"2026-01-31","created":"2026-01-31T12:00:00.500Z","local":"2026-01-31T12:00:00"}"""));

        assertThat(RecordFilter.compile(condition, decoding).matches(order)).isTrue();
        assertThat(RecordFilter.compile("!(" + condition + ")", decoding).matches(order))
                .isFalse();
    }

    @Test
    void filterFailsIfItNeedsARegistryThatCannotBeReached() {
        registry.reachable = false;
        RecordFields price = withValue(HEX.parseHex("00000000010000000000002340"));

        for (String condition : List.of("value.amount > 1", "value.amount > 1 || offset == 1", "value == null")) {
            assertThatThrownBy(() -> RecordFilter.compile(condition, decoding).matches(price))
                    .isInstanceOf(UncheckedIOException.class)
                    .hasMessage("Cannot read schema 1: Cannot reach the registry");
        }
        assertThat(RecordFilter.compile("offset == 0", decoding).matches(price)).isTrue();
        assertThat(RecordFilter.compile("value.a == 1", decoding)
                        .matches(withValue(HEX.parseHex("00000000097b2261223a317d"))))
                .isTrue();
        assertThat(decoding.preview(RecordPart.VALUE, ByteBuffer.wrap(HEX.parseHex("000000000100")), List.of(), 100)
                        .problem())
                .contains("Cannot reach the registry");
    }

    @Test
    void filterWorksOnAClusterWithoutARegistry() {
        registry.respond("/schemas/ids/9", 501, "{\"error_code\":50101,\"message\":\"No registry\"}");
        RecordFilter filter = RecordFilter.compile("value.a == 1 || value['1'] == 150 || offset == 7", decoding);

        assertThat(filter.matches(withValue(HEX.parseHex("00000000090000000000002340"))))
                .isFalse();
        for (String hex : List.of("7b2261223a317d", "00000000097b2261223a317d", "000000000900089601")) {
            assertThat(filter.matches(withValue(HEX.parseHex(hex)))).as(hex).isTrue();
        }
        assertThat(filter.undecodedWarning().orElseThrow()).contains("1 record", "No registry");
    }

    @Test
    void longThatResemblesAnIdFailsOnlyDuringAnOutage() throws IOException {
        registry.respond("/schemas/ids/9", 501, "{\"error_code\":50101,\"message\":\"No registry\"}");
        assertThat(decode(decoding, "0000000001043137", null).problem()).contains("such as an integer");
        assertThat(decode(decoding, "0000000009043137", null).problem()).contains("such as an integer");

        var down = new ScriptedRegistry();
        down.reachable = false;
        var failing = new RecordDecoding(new SchemaCache(down.client()), Decoding.AUTO, Decoding.AUTO);

        assertThatThrownBy(() -> decode(failing, "0000000003043137", null)).isInstanceOf(IOException.class);
        assertThat(decode(failing, "0000000000000011", null).problem()).isNull();
    }

    @Test
    void filterCountsTheRecordsThatItCannotDecode() {
        RecordFilter filter = RecordFilter.compile("value.amount > 1", decoding);
        assertThat(filter.matches(withValue(HEX.parseHex("00000000010000000000002340"))))
                .isTrue();
        assertThat(filter.undecodedWarning()).isEmpty();

        for (int i = 0; i < 3; i++) {
            assertThat(filter.matches(withValue(HEX.parseHex("00000000090000000000002340"))))
                    .isFalse();
        }

        assertThat(filter.undecodedWarning().orElseThrow()).contains("3 records", "Schema 9 is not in the registry");
    }

    @Test
    void decodesAnyBytesAfterAnIdWithoutFailing() throws IOException {
        long seed = Long.getLong("seed", 1);
        Random random = new Random(seed);
        for (int i = 0; i < 4_000; i++) {
            byte[] payload = new byte[random.nextInt(24)];
            random.nextBytes(payload);

            assertThat(decode(decoding, "000000000" + (1 + i % 4) + HEX.formatHex(payload), null)
                            .format())
                    .as("seed %d", seed)
                    .isNotEmpty();
        }
    }
}
