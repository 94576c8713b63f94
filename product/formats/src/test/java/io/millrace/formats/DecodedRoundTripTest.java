package io.millrace.formats;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.protobuf.CodedOutputStream;
import io.millrace.formats.parser.SchemaParser;
import io.millrace.formats.registry.FramedBytes;
import io.millrace.formats.registry.RecordPart;
import io.millrace.formats.registry.SchemaCache;
import io.millrace.formats.registry.SchemaEncoder;
import io.millrace.formats.registry.ScriptedRegistry;
import io.millrace.formats.schema.InputNotation;
import io.millrace.formats.schema.ParsedSchema;
import io.millrace.formats.schema.SchemaMismatchException;
import io.millrace.formats.schema.SchemaText;
import io.millrace.formats.schema.SchemaType;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringWriter;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.apache.avro.io.Encoder;
import org.apache.avro.io.EncoderFactory;
import org.assertj.core.api.Assertions;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks for generated schemas that the JSON text of a decoded record is encoded as the same bytes. The formats' libraries write the records. */
@Tag("system")
class DecodedRoundTripTest {
    private static final long SEED = Long.getLong("seed", 1);
    private static final int ROUNDS = Integer.getInteger("rounds", 200);
    private static final int RECORDS = 10;
    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(StreamWriteFeature.WRITE_BIGDECIMAL_AS_PLAIN)
            .build();
    private static final List<String> TEXTS = List.of("", "A", "12", "NaN", "true", "AQID", "2026-01-31", "map", "ä😀");
    private static final List<Long> INTEGERS =
            List.of(0L, 1L, -1L, 20_260_131L, 1_769_860_800L, Long.MAX_VALUE, Long.MIN_VALUE);
    private static final List<Double> FRACTIONS = List.of(
            0.0, -0.0, 1.0, 0.1, 1e20, (double) 7.038531e-26f, Double.MIN_VALUE, Double.NaN, Double.NEGATIVE_INFINITY);
    private static final List<String> AVRO_TYPES = List.of(
            "null", "boolean", "int", "long", "float", "double", "string", "bytes", "enum", "fixed", "array", "map",
            "record", "record", "record");

    private final Random random = new Random(SEED);
    private int names;

    @Test
    void keepsAvroRecords() throws Exception {
        for (int i = 0; i < ROUNDS; i++) {
            String text = avroUnion(0).replace('\'', '"');
            Schema schema = new Schema.Parser().parse(text);
            List<byte[]> payloads = new ArrayList<>();
            while (payloads.size() < RECORDS) {
                var bytes = new ByteArrayOutputStream();
                writeAvro(schema, EncoderFactory.get().directBinaryEncoder(bytes, null));
                payloads.add(bytes.toByteArray());
            }
            assertKept(SchemaType.AVRO, text, payloads);
        }
    }

    @Test
    void keepsProtobufRecords() throws Exception {
        List<String> types = List.of(
                "int64",
                "uint64",
                "sint32",
                "fixed32",
                "bool",
                "float",
                "double",
                "string",
                "bytes",
                "E",
                "M",
                "Value",
                "Timestamp",
                "Duration",
                "map");
        for (int i = 0; i < ROUNDS; i++) {
            var text = new StringBuilder("""
    syntax = "proto3"; import "google/protobuf/struct.proto"; import "google/protobuf/timestamp.proto";
    import "google/protobuf/duration.proto"; enum E { A = 0; B = 1; } message M {
    """);
            List<String> fields = Stream.generate(() -> pick(types)).limit(5).toList();
            for (int number = 1; number <= fields.size(); number++) {
                String type = fields.get(number - 1).replaceFirst("^[VTD]", "google.protobuf.$0");
                String field = " f_" + number + " = " + number;
                text.append(
                        type.equals("map")
                                ? "map<uint64, double>" + field + ";"
                                : pick(List.of(
                                        "optional " + type + field + ";",
                                        "repeated " + type + field + " [packed = false];",
                                        "oneof o" + number + " { " + type + field + "; }")));
            }
            List<byte[]> payloads = new ArrayList<>();
            while (payloads.size() < RECORDS) {
                payloads.add(message(fields, 0));
            }
            assertKept(SchemaType.PROTOBUF, text + "}", payloads);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            optional google.protobuf.Value     | 0a0911000000000000f87f     | true  | has the number NaN
            optional google.protobuf.ListValue | 0a0b0a0911000000000000f0ff | true  | has the number -Infinity
            repeated google.protobuf.Value     | 0a00                       | true  | has a google.protobuf.Value without a kind
            optional google.protobuf.Struct    | 0a050a030a0161             | true  | has a google.protobuf.Value without a kind
            optional google.protobuf.Value     | 0a020801                   | true  | has a NullValue with the number 1
            optional google.protobuf.Struct    | 0a023801                   | false | has a field or an enum number
            map<int32, E>                      | 0a0408011005               | false | has a field or an enum number
            optional confluent.type.Decimal    | 0a050a017b1002             | true  | has more digits than its precision
            """)
    void warnsOfProtobufValuesThatJsonDoesNotExpress(String field, String payload, boolean isValid, String loss)
            throws Exception {
        String schema = """
                syntax = "proto2"; import "google/protobuf/struct.proto"; import "confluent/type/decimal.proto";
                enum E { A = 0; } message M { %s f = 1; }""".formatted(field);
        ParsedSchema parsed = SchemaParser.parse(new SchemaText(SchemaType.PROTOBUF, schema, List.of()));

        assertThat(loss(SchemaType.PROTOBUF, schema, "00" + payload)).startsWith("Field 'f' " + loss);
        assertThat(catchThrowable(() -> parsed.validate(ByteBuffer.wrap(hex(payload)), List.of(0))) == null)
                .isEqualTo(isValid);
    }

    @Test
    void warnsOfAvroValuesThatJsonDoesNotExpress() throws Exception {

        assertThat(loss(SchemaType.AVRO, "'string'", "06efbfbd")).isNull();
        assertThat(loss(SchemaType.AVRO, "{'type':'bytes','logicalType':'big-decimal'}", "0201a01f"))
                .contains("base64");
    }

    @Test
    void leavesRecordsWithInvalidStringsAsBytes() throws Exception {
        for (DecodedBytes decoded : List.of(
                decoded(SchemaType.AVRO, "'string'", "02e4"),
                decoded(SchemaType.PROTOBUF, "syntax = 'proto2'; message M { optional string f = 1; }", "000a01e4"))) {
            assertThat(decoded.format()).isEqualTo(DecodedBytes.BINARY);
            assertThat(decoded.problem()).contains("is not valid UTF-8");
        }
    }

    private DecodedBytes decoded(SchemaType type, String schema, String afterId) throws IOException {
        var schemas = new SchemaCache(new ScriptedRegistry()
                .with("s", 1, type, schema.replace('\'', '"'))
                .client());
        return new RecordDecoding(schemas, Decoding.AUTO, Decoding.AUTO)
                .decode(RecordPart.VALUE, ByteBuffer.wrap(hex("0000000001" + afterId)), List.of());
    }

    private @Nullable String loss(SchemaType type, String schema, String afterId) throws IOException {
        DecodedBytes decoded = decoded(type, schema, afterId);
        assertThat(decoded.problem()).isNull();
        return decoded.loss();
    }

    @Test
    void keepsJsonRecords() throws Exception {
        for (int i = 0; i < ROUNDS; i++) {
            JsonSample sample = jsonSample(0);
            assertKept(
                    SchemaType.JSON,
                    sample.schema().replace('\'', '"'),
                    List.of(sample.value().replace('\'', '"').getBytes(StandardCharsets.UTF_8)));
        }
    }

    private static void assertKept(SchemaType type, String schema, List<byte[]> payloads) throws Exception {
        SchemaEncoder encoder = SchemaEncoder.of(
                new ScriptedRegistry().with("s", 1, type, schema).client(), "s", 1, null);
        var notation = new InputNotation();
        for (byte[] payload : payloads) {
            var text = new StringWriter();
            try (JsonGenerator json = JSON.createGenerator(text)) {
                new DecodedBytes(
                                type.label(),
                                encoder.schema()
                                        .decode(ByteBuffer.wrap(payload), encoder.messageIndexes(), Assertions::fail))
                        .writeContent(ByteBuffer.wrap(payload), json);
            }
            String description = "seed " + SEED + ": " + text + " in " + schema;
            try {
                assertThat(encoder.encode(text.toString(), notation))
                        .as(description)
                        .isEqualTo(FramedBytes.withPrefix(1, encoder.messageIndexes(), payload));
            } catch (SchemaMismatchException e) {
                throw new AssertionError(description, e);
            }
        }
    }

    private String avroUnion(int depth) {
        List<String> types =
                new ArrayList<>(depth < 2 ? AVRO_TYPES : AVRO_TYPES.subList(0, AVRO_TYPES.indexOf("array")));
        Collections.shuffle(types, random);
        List<String> branches = types.stream()
                .limit(1 + random.nextInt(7))
                .map(type -> "{'type':'" + type + "'" + avroDetails(type, depth + 1) + "}")
                .toList();
        return depth > 0 && branches.size() == 1 ? branches.getFirst() : branches.toString();
    }

    private String avroDetails(String type, int depth) {
        String name = ",'name':'n.T" + names++ + "'";
        return switch (type) {
            case "int" -> logical("date", "time-millis");
            case "long" -> logical("timestamp-millis", "timestamp-nanos", "local-timestamp-micros", "time-micros");
            case "bytes" -> logical("decimal") + ",'precision':9,'scale':" + random.nextInt(3);
            case "fixed" -> name + pick(List.of(",'size':12" + logical("duration"), ",'size':16" + logical("uuid")));
            case "enum" -> name + ",'symbols':['A','NaN']";
            case "array" -> ",'items':" + avroUnion(depth);
            case "map" -> ",'values':" + avroUnion(depth);
            case "record" ->
                name + ",'fields':[{'name':'value','type':" + avroUnion(depth) + "}"
                        + pick(List.of("]", ",{'name':'b','type':'int','default':0}]"));
            default -> "";
        };
    }

    private String logical(String... types) {
        return random.nextBoolean() ? "" : ",'logicalType':'" + pick(List.of(types)) + "'";
    }

    private void writeAvro(Schema type, Encoder out) throws IOException {
        switch (type.getType()) {
            case NULL -> out.writeNull();
            case BOOLEAN -> out.writeBoolean(random.nextBoolean());
            case INT -> out.writeInt(pick(INTEGERS).intValue());
            case LONG -> out.writeLong(pick(INTEGERS));
            case FLOAT -> out.writeFloat(pick(FRACTIONS).floatValue());
            case DOUBLE -> out.writeDouble(pick(FRACTIONS));
            case STRING -> out.writeString(pick(TEXTS));
            case BYTES ->
                out.writeBytes(BigInteger.valueOf(random.nextInt() >> random.nextInt(4, 32))
                        .toByteArray());
            case FIXED -> {
                byte[] bytes = new byte[type.getFixedSize()];
                random.nextBytes(bytes);
                out.writeFixed(bytes);
            }
            case ENUM -> out.writeEnum(random.nextInt(2));
            case RECORD -> {
                for (Schema.Field field : type.getFields()) {
                    writeAvro(field.schema(), out);
                }
            }
            case ARRAY -> {
                out.setItemCount(2);
                writeAvro(type.getElementType(), out);
                writeAvro(type.getElementType(), out);
                out.writeArrayEnd();
            }
            case MAP -> {
                out.setItemCount(1);
                out.writeString(pick(List.of("value", "@type", "string")));
                writeAvro(type.getValueType(), out);
                out.writeMapEnd();
            }
            case UNION -> {
                int index = random.nextInt(type.getTypes().size());
                out.writeIndex(index);
                writeAvro(type.getTypes().get(index), out);
            }
        }
    }

    private byte[] message(List<String> fields, int depth) throws IOException {
        var bytes = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        for (int number = 1; number <= fields.size(); number++) {
            if (depth > 2 || random.nextInt(3) == 0) {
                continue;
            }
            switch (fields.get(number - 1)) {
                case "int64", "uint64" -> out.writeInt64(number, pick(INTEGERS));
                case "sint32" -> out.writeSInt32(number, pick(INTEGERS).intValue());
                case "fixed32" -> out.writeFixed32(number, pick(INTEGERS).intValue());
                case "bool" -> out.writeBool(number, random.nextBoolean());
                case "float" -> out.writeFloat(number, pick(FRACTIONS).floatValue());
                case "double" -> out.writeDouble(number, pick(FRACTIONS));
                case "string", "bytes" -> out.writeString(number, pick(TEXTS));
                case "E" -> out.writeEnum(number, random.nextInt(3));
                case "M" -> out.writeByteArray(number, message(fields, depth + 1));
                case "Value" ->
                    out.writeByteArray(number, hex("0800", "110000000000000080", "1a0131", "2000", "2a00", "3200"));
                case "map" ->
                    out.writeByteArray(
                            number, hex("08ffffffffffffffffff01110000000000000080", "080111000000000000f87f"));
                default ->
                    out.writeByteArray(
                            number, hex("", "0801", "1001", "08ffffffffffffffffff011001", "08ffffffffffffffff7f"));
            }
        }
        out.flush();
        return bytes.toByteArray();
    }

    private record JsonSample(String schema, String value) {}

    private JsonSample jsonSample(int depth) {
        if (depth > 2 || random.nextInt(4) == 0) {
            return pick(List.of(
                    new JsonSample("{'type':'string'}", "'" + pick(TEXTS) + "'"),
                    new JsonSample("{'type':'integer'}", pick(INTEGERS).toString()),
                    new JsonSample(
                            "{'type':['number','null']}",
                            pick(List.of("null", "-0.0", "-0.50", "1E+400", "0.12345678901234567890123")))));
        }
        JsonSample a = jsonSample(depth + 1);
        JsonSample b = jsonSample(depth + 1);
        return random.nextBoolean()
                ? new JsonSample(
                        "{'items':{'anyOf':[%s,%s]}}".formatted(a.schema(), b.schema()),
                        "[%s,%s]".formatted(a.value(), b.value()))
                : new JsonSample(
                        "{'properties':{'z':%s,'@type':%s}}".formatted(a.schema(), b.schema()),
                        "{'z':%s,'@type':%s}".formatted(a.value(), b.value()));
    }

    private byte[] hex(String... choices) {
        return HexFormat.of().parseHex(pick(List.of(choices)));
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
