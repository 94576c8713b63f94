package io.millrace.connect.converter;

import static io.millrace.connect.converter.RandomConnectData.plain;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.connect.converter.RandomConnectData.Feature;
import io.millrace.formats.parser.SchemaParser;
import io.millrace.formats.registry.FramedBytes;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.formats.registry.SchemaId;
import io.millrace.formats.registry.SchemaSource;
import io.millrace.formats.schema.ParsedSchema;
import io.millrace.registry.rest.MemoryRegistry;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.connect.data.Date;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The behaviour that the converters of all formats share. */
@ResourceLock(ConverterContract.LOCK)
abstract class ConverterContract {
    static final String LOCK = "the registry of converters";
    static final int ROUNDS = Integer.getInteger("converter.rounds", 40);

    private final MemoryRegistry server = new MemoryRegistry();
    private final AutoCloseable installed = WorkerRegistry.install(server);
    final RegistryClient registry = new RegistryClient(server);

    abstract RegistryConverter create();

    @AfterEach
    final void stop() throws Exception {
        installed.close();
        server.close();
    }

    final RegistryConverter converter(Map<String, String> settings) {
        RegistryConverter converter = create();
        converter.configure(settings, false);
        return converter;
    }

    final byte[] write(String topic, @Nullable Schema schema, Object value) {
        return Objects.requireNonNull(converter(Map.of()).fromConnectData(topic, schema, value));
    }

    final SchemaAndValue read(byte[] record) {
        return converter(Map.of()).toConnectData("any", record);
    }

    final SchemaSource sourceOf(byte[] record) throws IOException {
        return registry.schema(new SchemaId.Numeric(ByteBuffer.wrap(record).getInt(1)))
                .orElseThrow();
    }

    /** Validates and decodes a record as the broker and {@code consume --decode} do. */
    final @Nullable Object decoded(byte[] record) throws Exception {
        ParsedSchema schema = SchemaParser.parse(registry.withImports(sourceOf(record)));
        FramedBytes.Payload payload =
                FramedBytes.of(ByteBuffer.wrap(record), null).orElseThrow().payload(schema);
        schema.validate(payload.bytes(), payload.messageIndexes());
        return schema.decode(payload.bytes(), payload.messageIndexes());
    }

    static byte[] afterId(byte[] record) {
        return Arrays.copyOfRange(record, FramedBytes.PREFIX_BYTES, record.length);
    }

    static String where(int round) {
        return "round " + round + " of seed " + RandomConnectData.SEED;
    }

    @Test
    final void keepsGeneratedSchemasAndValues() throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            var random = new RandomConnectData(round, Feature.values());
            Schema schema = round % 4 == 0 ? random.schema(4) : random.struct();
            Object value = random.present(schema);

            byte[] record = write("t" + round, schema, value);

            SchemaAndValue read = read(record);
            assertThat(plain(read.value())).as(where(round)).isEqualTo(plain(value));
            assertThat(read.schema())
                    .as("%s: %s", where(round), sourceOf(record))
                    .isEqualTo(schema);
            assertThat(decoded(record)).as(where(round)).isNotNull();
        }
    }

    @Test
    final void keepsColumnsWhoseNamesDifferOnlyInReplacedCharacters() {
        List<String> names = List.of("имя", "код", "first name", "first_name", "first-name", "first_u0020name");
        SchemaBuilder schema = SchemaBuilder.struct().name("string");
        names.forEach(name -> schema.field(name, Schema.STRING_SCHEMA));
        var row = new Struct(schema.build());
        names.forEach(name -> row.put(name, name));

        assertThat(plain(read(write("names", row.schema(), row)).value())).isEqualTo(plain(row));
    }

    @Test
    final void writesTheRowsOfAColumnWhoseDefaultIsNoNumber() throws IOException {
        Schema schema = SchemaBuilder.struct()
                .field(
                        "f",
                        SchemaBuilder.float64()
                                .optional()
                                .defaultValue(Double.NaN)
                                .build())
                .build();

        byte[] record = write("nan", schema, new Struct(schema).put("f", -0.5));

        assertThat(((Struct) read(record).value()).get("f")).isEqualTo(-0.5);
        assertThat(sourceOf(record).text()).doesNotContain("\"default\":\"NaN\"");
    }

    private static SchemaBuilder order() {
        return SchemaBuilder.struct()
                .name("shop.Order")
                .field(
                        "price",
                        Decimal.builder(2)
                                .optional()
                                .defaultValue(new BigDecimal("9.90"))
                                .build())
                .field(
                        "note",
                        SchemaBuilder.string().optional().defaultValue("none").build())
                .field("count", SchemaBuilder.int32().defaultValue(3).build());
    }

    @Test
    final void usesADefaultOnlyWhereNullIsNotAllowed() throws Exception {
        Schema schema = order().build();

        byte[] record = write("orders", schema, new Struct(schema));

        var read = (Struct) read(record).value();
        assertThat(read.get("price")).isNull();
        assertThat(read.get("note")).isNull();
        assertThat(read.getWithoutDefault("count")).isEqualTo(3);
        assertThat(read.schema().field("note").schema().defaultValue()).isEqualTo("none");
        assertThat(String.valueOf(decoded(record))).contains("count=3").doesNotContain("none", "9.9");
    }

    @Test
    final void registersAddedColumnsAsCompatibleVersions() throws Exception {
        Schema first = order().build();
        Schema second = order().field("day", Date.builder().optional().build())
                .field(
                        "tags",
                        SchemaBuilder.array(Schema.OPTIONAL_STRING_SCHEMA)
                                .optional()
                                .build())
                .field(
                        "tax",
                        Decimal.builder(2).defaultValue(new BigDecimal("-0.19")).build())
                .build();
        RegistryConverter source = converter(Map.of());
        RegistryConverter sink = converter(Map.of());

        for (Schema row : List.of(first, second, first)) {
            Schema envelope = SchemaBuilder.struct()
                    .name("shop.Envelope")
                    .field("before", row)
                    .field("after", row)
                    .build();
            Struct order = new Struct(row).put("price", new BigDecimal("12.50")).put("count", 1);
            byte[] record = Objects.requireNonNull(source.fromConnectData(
                    "orders",
                    envelope,
                    new Struct(envelope).put("before", order).put("after", order)));
            SchemaAndValue read = sink.toConnectData("orders", record);
            assertThat(read.schema().fields()).isEqualTo(envelope.fields());
            assertThat(read.schema().version()).isEqualTo(row.equals(first) ? 1 : 2);
            assertThat(((Struct) read.value()).schema()).isSameAs(read.schema());
            assertThat(String.valueOf(decoded(record))).contains("price=12.5");
        }

        assertThat(registry.effectiveCompatibility("orders-value")).isEqualTo("BACKWARD");
        assertThat(registry.versions("orders-value", false)).containsExactly(1, 2);
    }

    @Test
    final void namesTheFieldOfAnInvalidValue() {
        Schema schema = order().field("id", Schema.INT64_SCHEMA).build();

        assertThatThrownBy(() -> write("orders", schema, new Struct(schema)))
                .isInstanceOf(DataException.class)
                .hasMessageContaining("value of topic 'orders'")
                .hasMessageContaining("field 'id': it is null");
    }

    @Test
    final void rejectsATruncatedRecord() {
        Schema schema = order().build();
        byte[] record = write("orders", schema, new Struct(schema).put("count", 1_000_000));

        assertThatThrownBy(() -> read(Arrays.copyOf(record, record.length - 1))).isInstanceOf(DataException.class);
    }
}
