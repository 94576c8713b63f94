package io.millrace.connect.converter;

import static io.millrace.connect.converter.RandomConnectData.plain;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.apicurio.registry.utils.converter.avro.AvroData;
import io.millrace.connect.converter.RandomConnectData.Feature;
import io.millrace.formats.registry.FramedBytes;
import io.millrace.formats.registry.SchemaSource;
import io.millrace.formats.schema.SchemaType;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.apache.kafka.connect.data.Date;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;
import org.junit.jupiter.api.Test;

/** The judge is Apicurio's {@code AvroData}, which has the mapping of Confluent's converter. It replaces null with defaults, so its inputs have none. */
class AvroConverterTest extends ConverterContract {
    @Override
    RegistryConverter create() {
        return new MillraceAvroConverter();
    }

    private static org.apache.avro.Schema parse(String text) {
        return new org.apache.avro.Schema.Parser().parse(text);
    }

    private byte[] framed(String subject, String schema, byte[] payload) throws IOException {
        return FramedBytes.withPrefix(
                registry.register(subject, new SchemaSource(SchemaType.AVRO, schema), false), List.of(), payload);
    }

    private byte[] framed(String subject, org.apache.avro.Schema schema, Object datum) throws IOException {
        var bytes = new ByteArrayOutputStream();
        new GenericDatumWriter<>(schema).write(datum, EncoderFactory.get().directBinaryEncoder(bytes, null));
        return framed(subject, schema.toString(), bytes.toByteArray());
    }

    @Test
    void exchangesGeneratedRecordsWithAnotherImplementation() throws IOException {
        for (int round = 0; round < ROUNDS; round++) {
            var random = new RandomConnectData(round);
            Schema schema = random.struct();
            Object value = random.present(schema);
            var judge = new AvroData(10);

            byte[] ours = write("t" + round, schema, value);
            byte[] theirs = framed(
                    "t" + round + "-value", judge.fromConnectSchema(schema), judge.fromConnectData(schema, value));

            org.apache.avro.Schema registered = parse(sourceOf(ours).text());
            Object datum = new GenericDatumReader<>(registered)
                    .read(null, DecoderFactory.get().binaryDecoder(afterId(ours), null));
            assertThat(registered).as(where(round)).isEqualTo(judge.fromConnectSchema(schema));
            assertThat(plain(judge.toConnectData(registered, datum).value()))
                    .as(where(round))
                    .isEqualTo(plain(value));
            assertThat(plain(read(theirs).value())).as(where(round)).isEqualTo(plain(value));
        }
    }

    @Test
    void writesDefaultsThatAnotherImplementationReads() throws IOException {
        for (int round = 0; round < ROUNDS; round++) {
            var random = new RandomConnectData(round, Feature.DEFAULTS);
            Schema schema = random.struct();

            Schema judged = new AvroData(10)
                    .toConnectSchema(parse(sourceOf(write("t" + round, schema, random.present(schema)))
                            .text()));

            assertThat(defaults(judged)).as(where(round)).isEqualTo(defaults(schema));
        }
    }

    private static List<String> defaults(Schema struct) {
        return struct.fields().stream()
                .map(field -> String.valueOf(plain(field.schema().defaultValue())))
                .toList();
    }

    @Test
    void writesAMapWithOtherKeysAsAnotherImplementationReadsIt() throws IOException {
        Schema map =
                SchemaBuilder.map(Schema.INT32_SCHEMA, Schema.STRING_SCHEMA).build();

        org.apache.avro.Schema registered =
                parse(sourceOf(write("map", map, Map.of(1, "a"))).text());

        assertThat(new AvroData(10).toConnectSchema(registered)).isEqualTo(map);
    }

    @Test
    void keepsDefaultsOfCollectionsAndNegativeScales() {
        Schema schema = SchemaBuilder.struct()
                .field(
                        "tags",
                        SchemaBuilder.array(Schema.OPTIONAL_INT16_SCHEMA)
                                .optional()
                                .defaultValue(List.of((short) 1))
                                .build())
                .field(
                        "labels",
                        SchemaBuilder.map(Schema.STRING_SCHEMA, Schema.STRING_SCHEMA)
                                .defaultValue(Map.of("a", "b"))
                                .build())
                .field("rounded", Decimal.schema(-2))
                .build();
        Struct value = new Struct(schema).put("labels", Map.of()).put("rounded", new BigDecimal("12E+2"));

        SchemaAndValue read = read(write("t", schema, value));

        assertThat(read.schema()).isEqualTo(schema);
        assertThat(plain(read.value())).isEqualTo(plain(value));
    }

    @Test
    void readsTheTypesOfOtherProducers() throws IOException {
        String schema = """
                {"type": "record", "name": "Event", "fields": [
                  {"name": "state", "type": {"type": "enum", "name": "State", "symbols": ["NEW", "PAID"]}, "default": "NEW"},
                  {"name": "choice", "type": ["null", "int", "string"]},
                  {"name": "price", "type": {"type": "fixed", "name": "Price", "size": 2, "logicalType": "decimal", "precision": 4, "scale": 2}},
                  {"name": "day", "type": {"type": "int", "logicalType": "date"}},
                  {"name": "sizes", "type": {"type": "array", "items": "long"}}]}
                """;

        var event = (Struct)
                read(framed("events", schema, HexFormat.of().parseHex("02" + "040278" + "04e2" + "06" + "0304020400")))
                        .value();

        assertThat(event.schema().name()).isEqualTo("Event");
        assertThat(event.get("state")).isEqualTo("PAID");
        assertThat(event.schema().field("state").schema().defaultValue()).isEqualTo("NEW");
        assertThat(String.valueOf(plain(event.get("choice")))).isEqualTo("{int=null, string=x}");
        assertThat(event.get("price")).isEqualTo(new BigDecimal("12.50"));
        assertThat(event.get("day")).isEqualTo(Date.toLogical(Date.SCHEMA, 3));
        assertThat(event.get("sizes")).isEqualTo(List.of(1L, 2L));
    }

    @Test
    void givesANullableFieldNoDefaultThatCouldReplaceNull() throws IOException {
        String schema = """
                {"type": "record", "name": "Order", "fields": [{"name": "status", "type": ["string", "null"], "default": "new"}]}""";

        SchemaAndValue order = read(framed("orders", schema, new byte[] {2}));

        assertThat(((Struct) order.value()).get("status")).isNull();
        assertThat(order.schema().field("status").schema()).isEqualTo(Schema.OPTIONAL_STRING_SCHEMA);
    }

    @Test
    void failsAStringThatIsNotUtf8() throws IOException {
        byte[] latin1 = framed("text", "\"string\"", HexFormat.of().parseHex("02e9"));

        assertThatThrownBy(() -> read(latin1)).hasMessageContaining("not valid UTF-8");
        assertThat(read(write("t", Schema.STRING_SCHEMA, "é\ufffd")).value()).isEqualTo("é\ufffd");
    }

    @Test
    void rejectsLengthsThatWouldExhaustTheMemory() throws IOException {
        byte[] huge = HexFormat.of().parseHex("f0ffffff0f");
        byte[] text = framed("text", "\"string\"", huge);
        byte[] nulls = framed("nulls", "{\"type\":\"array\",\"items\":\"null\"}", huge);

        assertThatThrownBy(() -> read(text))
                .isInstanceOf(DataException.class)
                .hasMessageContaining("declares a length");
        assertThatThrownBy(() -> read(nulls)).isInstanceOf(DataException.class).hasMessageContaining("more elements");
    }

    @Test
    void rejectsARecursiveSchema() throws IOException {
        byte[] record = framed("lists", """
                {"type": "record", "name": "Node", "fields": [{"name": "next", "type": ["null", "Node"]}]}""", new byte[1]);

        assertThatThrownBy(() -> read(record))
                .isInstanceOf(DataException.class)
                .hasMessageContaining("Node contains itself");
    }
}
