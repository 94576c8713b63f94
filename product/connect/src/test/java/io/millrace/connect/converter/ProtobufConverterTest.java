package io.millrace.connect.converter;

import static io.millrace.connect.converter.RandomConnectData.plain;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.common.primitives.Bytes;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.ListValue;
import com.google.protobuf.NullValue;
import com.google.protobuf.Value;
import io.millrace.connect.converter.RandomConnectData.Feature;
import io.millrace.connect.converter.value.AllowedLosses;
import io.millrace.formats.parser.SchemaParser;
import io.millrace.formats.protobuf.ProtobufSchema;
import io.millrace.formats.registry.FramedBytes;
import io.millrace.formats.registry.SchemaSource;
import io.millrace.formats.schema.SchemaType;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.connect.data.Date;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.SchemaProjector;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Time;
import org.apache.kafka.connect.data.Timestamp;
import org.apache.kafka.connect.errors.DataException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The judges are the decoder of {@code consume --decode} and the encoder of {@code produce}, which share no mapping with the converter. */
class ProtobufConverterTest extends ConverterContract {
    @Override
    RegistryConverter create() {
        return new MillraceProtobufConverter();
    }

    @Test
    void writesGeneratedValuesThatTheDecoderShows() throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            var random = new RandomConnectData(round, Feature.values());
            Schema schema = random.struct();
            Object value = random.present(schema);

            Object shown = decoded(write("t" + round, schema, value));

            assertThat(leaves(shown))
                    .as(where(round))
                    .containsExactlyElementsOf(leaves(schema, value).toList());
        }
    }

    private static Stream<String> leaves(@Nullable Object decoded) {
        return switch (decoded) {
            case null -> Stream.empty();
            case Map<?, ?> map -> map.values().stream().flatMap(ProtobufConverterTest::leaves);
            case List<?> list -> list.stream().flatMap(ProtobufConverterTest::leaves);
            default -> Stream.of(String.valueOf(plain(decoded)));
        };
    }

    private static Stream<String> leaves(Schema schema, @Nullable Object value) {
        return switch (value) {
            case Struct struct ->
                schema.fields().stream()
                        .flatMap(field -> leaves(field.schema(), struct.getWithoutDefault(field.name())));
            case Map<?, ?> map ->
                map.entrySet().stream()
                        .flatMap(entry ->
                                Stream.concat(leaves(entry.getKey()), leaves(schema.valueSchema(), entry.getValue())));
            case List<?> list -> list.stream().flatMap(each -> leaves(schema.valueSchema(), each));
            case java.util.Date date ->
                Stream.of(
                        switch (schema.name()) {
                            case Date.LOGICAL_NAME ->
                                LocalDate.ofEpochDay(Date.fromLogical(schema, date))
                                        .toString();
                            case Time.LOGICAL_NAME ->
                                LocalTime.ofNanoOfDay(Time.fromLogical(schema, date) * 1_000_000L)
                                        .format(DateTimeFormatter.ISO_LOCAL_TIME);
                            default ->
                                Instant.ofEpochMilli(Timestamp.fromLogical(schema, date))
                                        .toString();
                        });
            case null, default -> leaves(value);
        };
    }

    @Test
    void neverGivesTheNumberOfAColumnToAnother() throws Exception {
        List<List<String>> versions = List.of(
                List.of("id", "email", "phone"),
                List.of("id", "phone"),
                List.of("id"),
                List.of("city", "id"),
                List.of("city", "id"),
                List.of("id", "a b"),
                List.of("id", "a b", "a_b"),
                List.of("id", "a-b", "a b", "a_b"));
        List<byte[]> records = new ArrayList<>();
        for (List<String> columns : versions) {
            SchemaBuilder schema = SchemaBuilder.struct().name("Customer");
            columns.forEach(column -> schema.field(column, Schema.OPTIONAL_STRING_SCHEMA));
            var row = new Struct(schema.build());
            columns.forEach(column -> row.put(column, column));
            records.add(write("customers", row.schema(), row));
        }

        assertThat(registry.versions("customers-value", false)).hasSize(7);
        RegistryConverter reader = converter(Map.of("allow.dropped.fields", "true"));
        for (byte[] ofReader : records) {
            for (byte[] record : records) {
                byte[] withReadersSchema = record.clone();
                System.arraycopy(ofReader, 0, withReadersSchema, 0, FramedBytes.PREFIX_BYTES);
                var row =
                        (Struct) reader.toConnectData("any", withReadersSchema).value();
                assertThat(row.get("id")).isEqualTo("id");
                assertThat(row.schema().fields())
                        .allSatisfy(field -> assertThat(row.get(field)).isIn(null, field.name()));
            }
        }
    }

    private byte[] produced(String file, int message, String json) throws Exception {
        var source = new SchemaSource(SchemaType.PROTOBUF, file);
        byte[] payload = SchemaParser.parse(registry.withImports(source))
                .encode(new JsonMapper().readTree(json), List.of(message));
        return FramedBytes.withPrefix(registry.register("events", source, false), List.of(message), payload);
    }

    @Test
    void readsTheMessagesOfOtherProducers() throws Exception {
        String file = """
                syntax = "proto3";
                import "google/protobuf/wrappers.proto";
                import "google/protobuf/timestamp.proto";
                import "confluent/type/decimal.proto";
                import "confluent/meta.proto";
                enum State { NEW = 0; PAID = 1; }
                message Other { Other next = 1; }
                message Event {
                  State state = 1;
                  uint64 hash = 2;
                  uint32 size = 3;
                  map<int32, string> names = 4;
                  oneof choice { string text = 5; bool flag = 6; }
                  google.protobuf.Int32Value zero = 7;
                  google.protobuf.Int32Value absent = 8;
                  confluent.type.Decimal price = 9 [(confluent.field_meta) = {params: [{key: "scale", value: "2"}]}];
                  confluent.type.Decimal ratio = 10;
                  string unset = 11;
                  google.protobuf.Timestamp time = 12;
                }
                """;

        var event = (Struct) read(produced(file, 1, """
                {"state": "PAID", "hash": 18446744073709551615, "size": 4294967295, "names": {"1": "a"}, "flag": false, "zero": 0,
                 "price": "12.5", "ratio": "0.125", "time": "1969-12-31T23:59:59.5Z"}""")).value();

        assertThat(event.get("time")).isEqualTo(Timestamp.toLogical(Timestamp.SCHEMA, -500));
        assertThat(String.valueOf(plain(event)))
                .startsWith(
                        "{state=PAID, hash=18446744073709551615, size=4294967295, names={1=a}, text=null, flag=false,"
                                + " zero=0, absent=null, price=12.50, ratio=0.125, unset=, time=");
    }

    @Test
    void projectsAnOldRecordOnAVersionWithAddedFields() throws Exception {
        String file = "syntax = \"proto3\"; message Order { int64 id = 1; %s }";
        SchemaAndValue old = read(produced(file.formatted(""), 0, "{\"id\": 1}"));
        SchemaAndValue added = read(produced(
                file.formatted("string city = 2; repeated int32 sizes = 3; map<string, string> tags = 4;"), 0, "{}"));

        assertThat(plain(SchemaProjector.project(old.schema(), old.value(), added.schema())))
                .hasToString("{id=1, city=null, sizes=null, tags=null}");
        assertThat(plain(added.value())).hasToString("{id=0, city=, sizes=[], tags={}}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"4807", "0a024807", "1207" + "0a0161" + "12024807"})
    void failsARecordWithAFieldThatItsSchemaLacksUnlessDroppingIsAllowed(String hex) throws Exception {
        byte[] record = Bytes.concat(produced("""
                syntax = "proto3";
                message Order { Line line = 1; map<string, Line> lines = 2; }
                message Line { int32 count = 1; }""", 0, "{}"), HexFormat.of().parseHex(hex));

        assertThatThrownBy(() -> read(record))
                .isInstanceOf(DataException.class)
                .hasMessageContainingAll("the number 9", "allow.dropped.fields=true");
        assertThat(converter(Map.of("allow.dropped.fields", "true"))
                        .toConnectData("t", record)
                        .value())
                .isInstanceOf(Struct.class);
    }

    @ParameterizedTest
    @CsvSource({"google.protobuf.Timestamp, 1970-01-01T00:00:01.002003Z", "google.type.TimeOfDay, 00:00:01.002003"})
    void failsATimeWithMicrosecondsUnlessRoundingIsAllowed(String type, String time) throws Exception {
        byte[] record = produced("""
                syntax = "proto3";
                import "google/protobuf/timestamp.proto";
                import "google/type/timeofday.proto";
                message Event { %s time = 1; }""".formatted(type), 0, "{\"time\": \"" + time + "\"}");

        assertThatThrownBy(() -> read(record)).hasMessageContainingAll("field 'time'", "allow.rounding=true");
        var event = (Struct) converter(Map.of("allow.rounding", "true"))
                .toConnectData("t", record)
                .value();
        assertThat(event.get("time")).isEqualTo(Timestamp.toLogical(Timestamp.SCHEMA, 1002));
    }

    @Test
    void readsAStructAsJsonAndAnEmptyDateAsNull() throws Exception {
        var source = new SchemaSource(SchemaType.PROTOBUF, """
                syntax = "proto3";
                import "google/protobuf/struct.proto";
                import "google/type/date.proto";
                message Event { google.protobuf.Struct details = 1; google.type.Date due = 2; }
                """);
        var list = ListValue.newBuilder()
                .addValues(Value.newBuilder().setNumberValue(1.5))
                .addValues(Value.newBuilder().setStringValue(""))
                .addValues(Value.newBuilder().setBoolValue(false))
                .addValues(Value.newBuilder().setNullValue(NullValue.NULL_VALUE));
        var payload = new ByteArrayOutputStream();
        var output = CodedOutputStream.newInstance(payload);
        output.writeMessage(
                1,
                com.google.protobuf.Struct.newBuilder()
                        .putFields("a", Value.newBuilder().setListValue(list).build())
                        .build());
        output.writeBytes(2, ByteString.EMPTY);
        output.flush();

        var event = (Struct) read(FramedBytes.withPrefix(
                        registry.register("events", source, false), List.of(0), payload.toByteArray()))
                .value();

        assertThat(event.get("details")).isEqualTo("{\"a\":[1.5,\"\",false,null]}");
        assertThat(event.get("due")).isNull();
    }

    /** The index 2 means Created for protoc, which counts the entries of maps, and Deleted for the Java client. An imported text favours neither. */
    @Test
    void refusesANestedMessageThatMayBeAnother() throws Exception {
        var source = new SchemaSource(SchemaType.PROTOBUF, """
                syntax = "proto3";
                message Outer {
                  map<string, string> labels = 1;
                  map<string, string> notes = 2;
                  message Created { string id = 1; }
                  message Changed { string id = 1; }
                  message Deleted { string id = 1; }
                }
                """);
        var reader = new ProtobufPayloadReader(
                (ProtobufSchema) SchemaParser.parse(registry.withImports(source)),
                false,
                new AllowedLosses(false, false, true));
        var payload = new FramedBytes.Payload(List.of(0, 2), ByteBuffer.wrap(new byte[] {10, 1, 'x'}));

        assertThatThrownBy(() -> reader.read(payload)).hasMessageContaining("may be Outer.Deleted or Outer.Created");
    }

    @Test
    void failsARegisteredNestedMessageOnlyIfItsBytesFitAnother() throws Exception {
        int id = registry.register("nested", new SchemaSource(SchemaType.PROTOBUF, """
                syntax = "proto3";
                message Order {
                  map<string, string> labels = 1;
                  message Paid { int64 paid = 1; }
                  message Refunded { int64 refunded = 1; int64 fee = 2; }
                }
                // Map entries take no index.
                """), false);
        byte[] both = FramedBytes.withPrefix(id, List.of(0, 1), new byte[] {8, 5});
        byte[] withFee = FramedBytes.withPrefix(id, List.of(0, 1), new byte[] {8, 5, 16, 1});

        assertThatThrownBy(() -> read(both))
                .hasMessageContainingAll("may be Order.Refunded or Order.Paid", "allow.ambiguous.messages=true");
        assertThat(((Struct) read(withFee).value()).get("fee")).isEqualTo(1L);
        var allowed = converter(Map.of("allow.ambiguous.messages", "true")).toConnectData("t", both);
        assertThat(((Struct) allowed.value()).get("refunded")).isEqualTo(5L);
    }

    @Test
    void failsAStringOfProto2ThatIsNotUtf8() throws Exception {
        byte[] record =
                produced("syntax = 'proto2'; message Note { optional string text = 1; }", 0, "{\"text\": \"\ufffde\"}");
        assertThat(((Struct) read(record).value()).get("text")).isEqualTo("\ufffde");

        record[record.length - 1] = (byte) 0xe9;

        assertThatThrownBy(() -> read(record))
                .isInstanceOf(DataException.class)
                .hasMessageContaining("not valid UTF-8");
    }

    @Test
    void rejectsARecursiveMessage() throws Exception {
        byte[] record = produced("syntax = \"proto3\"; message Node { Node next = 1; }", 0, "{}");

        assertThatThrownBy(() -> read(record))
                .isInstanceOf(DataException.class)
                .hasMessageContaining("Node contains itself");
    }
}
