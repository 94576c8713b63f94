package io.millrace.connect.converter;

import static io.millrace.connect.converter.RandomConnectData.plain;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.json.JsonMapper;
import io.apicurio.registry.utils.converter.avro.AvroData;
import io.confluent.connect.avro.AvroConverter;
import io.confluent.connect.json.JsonSchemaConverter;
import io.confluent.connect.protobuf.ProtobufConverter;
import io.millrace.connect.converter.RandomConnectData.Feature;
import io.millrace.formats.parser.SchemaParser;
import io.millrace.formats.registry.FramedBytes;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.formats.registry.SchemaSource;
import io.millrace.formats.schema.SchemaType;
import io.millrace.registry.rest.MemoryRegistry;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.io.DecoderFactory;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Timestamp;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.storage.Converter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests what a sink gets under Confluent's class names. Confluent's converters are not on Maven Central, so the expected values for Protobuf
 * and JSON Schema come from reading their public source. Apicurio's {@code AvroData} judges Avro.
 */
@ResourceLock(ConverterContract.LOCK)
class ConfluentMappingTest {
    private static final String TAG = "io.confluent.connect.protobuf.Tag";

    private final MemoryRegistry server = new MemoryRegistry();
    private final AutoCloseable installed = WorkerRegistry.install(server);
    private final RegistryClient registry = new RegistryClient(server);

    @AfterEach
    void stop() throws Exception {
        installed.close();
        server.close();
    }

    private static Converter configured(Converter converter) {
        converter.configure(Map.of(), false);
        return converter;
    }

    private byte[] produced(SchemaType type, String text, List<Integer> indexes, String json) throws Exception {
        var source = new SchemaSource(type, text);
        byte[] payload =
                SchemaParser.parse(registry.withImports(source)).encode(new JsonMapper().readTree(json), indexes);
        return FramedBytes.withPrefix(registry.register("t-value", source, false), indexes, payload);
    }

    private SchemaAndValue protobuf(String file, int message, String json) throws Exception {
        return configured(new ProtobufConverter())
                .toConnectData(
                        "t", produced(SchemaType.PROTOBUF, "syntax = \"proto3\";" + file, List.of(message), json));
    }

    @Test
    void truncatesAProtobufTimeToMilliseconds() throws Exception {
        var event =
                (Struct) protobuf("""
                        import "google/protobuf/timestamp.proto";
                        import "google/type/timeofday.proto";
                        message Event { google.protobuf.Timestamp at = 1; google.type.TimeOfDay time = 2; }""", 0, "{\"at\": \"1970-01-01T00:00:01.002999Z\", \"time\": \"00:00:01.002999\"}")
                        .value();

        assertThat(List.of(event.get("at"), event.get("time")))
                .containsOnly(Timestamp.toLogical(Timestamp.SCHEMA, 1002));
    }

    /** Confluent's converter imports no declaration of its options, and does not mark the entries of maps. */
    @Test
    void readsTheProtobufThatConfluentsConverterWrites() throws Exception {
        var row = (Struct) protobuf("""
                package shop;
                import "confluent/type/decimal.proto";
                message Value {
                  confluent.type.Decimal price = 1 [(confluent.field_meta) = {
                    params: [{value: "12", key: "precision"}, {value: "2", key: "scale"}]
                  }];
                  int32 tiny = 2 [(confluent.field_meta) = {params: [{value: "int8", key: "connect.type"}]}];
                  repeated int32 sizes = 3 [(confluent.field_meta) = {params: [{value: "int16", key: "connect.type"}]}];
                  repeated ConnectDefault2Entry labels = 4;
                  message ConnectDefault2Entry { string key = 1; int64 value = 2; }
                }""", 0, """
                {"price": "12.50", "tiny": -3, "sizes": [300], "labels": [{"key": "a", "value": 1}]}""").value();

        assertThat(row.schema()).extracting(Schema::name, Schema::version).containsExactly("Value", 1);
        assertThat(row.schema().field("price").schema())
                .isEqualTo(Decimal.builder(2)
                        .parameter("connect.decimal.precision", "12")
                        .parameter(TAG, "1")
                        .optional()
                        .build());
        assertThat(row.get("price")).isEqualTo(new BigDecimal("12.50"));
        assertThat(row.get("tiny")).isEqualTo((byte) -3);
        assertThat(row.get("sizes")).isEqualTo(List.of((short) 300));
        assertThat(row.get("labels")).isEqualTo(Map.of("a", 1L));
        assertThat(row.schema().field("labels").schema().name()).isEqualTo("connect_default2");
    }

    @Test
    void unwrapsAKeyWhoseSchemaIsTheFileOfWrappers() throws Exception {
        SchemaAndValue key = protobuf("""
                package google.protobuf;
                message Int64Value { int64 value = 1; }
                message StringValue { string value = 1; }""", 1, "{\"value\": \"4711\"}");

        assertThat(key)
                .isEqualTo(new SchemaAndValue(SchemaBuilder.string().version(1).build(), "4711"));
    }

    @Test
    void givesOtherProducersMessagesTheShapeThatConfluentsConverterGives() throws Exception {
        var event = (Struct) protobuf("""
                import "google/protobuf/wrappers.proto";
                import "confluent/type/decimal.proto";
                message Event {
                  State state = 1;
                  uint64 hash = 2;
                  oneof choice { string text = 3; bool flag = 4; }
                  oneof unset { string none = 5; }
                  google.protobuf.Int32Value count = 6;
                  confluent.type.Decimal ratio = 7;
                  bytes data = 8;
                  optional string note = 9;
                }
                enum State { NEW = 0; PAID = 1; }""", 0, """
                {"state": "PAID", "hash": 5, "flag": false, "count": 2, "ratio": "0.125"}""").value();

        assertThat(event.schema().fields())
                .allMatch(field -> field.schema().isOptional())
                .extracting(Field::name)
                .containsExactly("choice_0", "unset_1", "state", "hash", "count", "ratio", "data", "note");
        assertThat(plain(event.get("choice_0"))).hasToString("{text=null, flag=false}");
        assertThat(event.getStruct("choice_0").schema().name()).isEqualTo("io.confluent.connect.protobuf.Union.choice");
        assertThat(event.get("unset_1")).isNull();
        assertThat(event.schema().field("state").schema().parameters())
                .containsEntry("io.confluent.connect.protobuf.Enum.PAID", "1");
        assertThat(event.get("hash")).isEqualTo(5L);
        assertThat(event.getStruct("count").get("value")).isEqualTo(2);
        assertThat(event.get("ratio")).isEqualTo(new BigDecimal("0.125"));
        assertThat(event.get("data")).isEqualTo(ByteBuffer.allocate(0));
        assertThat(event.get("note")).isNull();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            message M { uint64 a = 1; } | {"a": 9223372036854775808}
            import "google/protobuf/struct.proto"; message M { google.protobuf.Struct a = 1; } | {}
            message M { repeated LogEntry a = 1; } message LogEntry { string key = 1; int32 value = 2; } | {"a": [{"value": 1}, {"value": 2}]}
            """)
    void refusesProtobufThatOnlyTheOwnNameDelivers(String file, String json) throws Exception {
        assertThatThrownBy(() -> protobuf(file, 0, json))
                .isInstanceOf(DataException.class)
                .hasMessageContainingAll("value.converter=MillraceProtobufConverter", "millrace connect plugin add");

        byte[] record = produced(SchemaType.PROTOBUF, "syntax = \"proto3\";" + file, List.of(0), json);
        assertThat(configured(new MillraceProtobufConverter())
                        .toConnectData("t", record)
                        .value())
                .isNotNull();
    }

    @Test
    void readsWhatTheIncludedConvertersWrite() {
        Map<Converter, Converter> readers = Map.of(
                configured(new MillraceProtobufConverter()), configured(new ProtobufConverter()),
                configured(new MillraceJsonSchemaConverter()), configured(new JsonSchemaConverter()),
                configured(new MillraceAvroConverter()), configured(new AvroConverter()));
        readers.forEach((writer, reader) -> {
            for (int round = 0; round < ConverterContract.ROUNDS / 2; round++) {
                var random = new RandomConnectData(round, Feature.values());
                Schema schema = random.struct();
                Object value = random.present(schema);
                byte[] record = writer.fromConnectData(writer.getClass().getSimpleName() + round, schema, value);

                assertThat(plain(reader.toConnectData("t", record).value()))
                        .as(ConverterContract.where(round))
                        .isEqualTo(plain(value));
            }
        });
    }

    @Test
    void refusesAJsonChoiceButReadsANullableProperty() throws Exception {
        String schema = """
                {"type": "object", "additionalProperties": false, "properties": {"a": {"oneOf": [{"type": "null"}, {"type": "string"}%s]}}}""";
        Converter converter = configured(new JsonSchemaConverter());
        byte[] nullable = produced(SchemaType.JSON, schema.formatted(""), List.of(), "{\"a\": \"5\"}");
        byte[] choice =
                produced(SchemaType.JSON, schema.formatted(", {\"type\": \"integer\"}"), List.of(), "{\"a\": 5}");

        assertThat(plain(converter.toConnectData("t", nullable).value())).hasToString("{a=5}");
        assertThatThrownBy(() -> converter.toConnectData("t", choice))
                .hasMessageContainingAll("the property 'a'", "value.converter=MillraceJsonSchemaConverter");
    }

    @Test
    void readsAvroAsAnotherImplementationOfConfluentsMappingDoes() throws Exception {
        String text = """
                {"type": "record", "name": "shop.Order", "fields": [
                  {"name": "status", "type": ["string", "null"], "default": "new"},
                  {"name": "state", "type": {"type": "enum", "name": "State", "symbols": ["NEW", "PAID"]}},
                  {"name": "data", "type": "bytes"}]}""";
        byte[] record = produced(
                SchemaType.AVRO, text, List.of(), "{\"status\": null, \"state\": \"PAID\", \"data\": \"AAAA\"}");
        var avro = new org.apache.avro.Schema.Parser().parse(text);
        Object datum = new GenericDatumReader<>(avro)
                .read(null, DecoderFactory.get().binaryDecoder(ConverterContract.afterId(record), null));

        assertThat(configured(new AvroConverter()).toConnectData("t", record))
                .isEqualTo(new AvroData(10).toConnectData(avro, datum, 1));
    }

    /** The registry gives another id to a schema whose properties have another order. */
    @Test
    void writesAnAvroKeyWithTheIdOfConfluentsSchema() throws Exception {
        int id = registry.register("t-key", new SchemaSource(SchemaType.AVRO, """
                {"type": "record", "name": "Key", "namespace": "shop", "fields": [
                  {"name": "shard", "type": {"type": "int", "connect.default": 0, "connect.type": "int16"}, "default": 0},
                  {"name": "id", "type": {"type": "bytes", "scale": 0, "precision": 64, "connect.version": 1, "connect.parameters": {"scale": "0"},
                    "connect.name": "org.apache.kafka.connect.data.Decimal", "logicalType": "decimal"}}],
                 "connect.name": "shop.Key"}"""), false);
        Schema key = SchemaBuilder.struct()
                .name("shop.Key")
                .field("shard", SchemaBuilder.int16().defaultValue((short) 0).build())
                .field("id", Decimal.schema(0))
                .build();
        var keys = new AvroConverter();
        keys.configure(Map.of(), true);
        var hundred = new BigDecimal("1E+2");

        assertThat(keys.fromConnectData("t", key, new Struct(key).put("id", BigDecimal.ONE)))
                .isEqualTo(FramedBytes.withPrefix(id, List.of(), new byte[] {0, 2, 1}));
        assertThatThrownBy(() -> keys.fromConnectData("u", Decimal.schema(-2), hundred))
                .hasMessageContaining("key.converter=MillraceAvroConverter");
        assertThat(configured(new AvroConverter()).fromConnectData("u", Decimal.schema(-2), hundred))
                .isNotEmpty();
    }

    @Test
    void refusesToWriteAvroWhoseSchemaWouldDifferFromConfluents() {
        Converter converter = configured(new AvroConverter());
        Schema union =
                SchemaBuilder.struct().name("io.confluent.connect.avro.Union").build();

        assertThatThrownBy(() -> converter.fromConnectData("t", null, "a"))
                .hasMessageContainingAll("without a schema", "value.converter=MillraceAvroConverter");
        assertThatThrownBy(() -> converter.fromConnectData("t", union, new Struct(union)))
                .hasMessageContaining("union");
        assertThat(converter.fromConnectData("t", null, null)).isNull();
    }
}
