package io.millrace.formats.avro;

import static io.millrace.formats.avro.AvroSamples.doubling;
import static io.millrace.formats.avro.AvroSamples.parse;
import static io.millrace.formats.avro.AvroSamples.quoted;
import static io.millrace.formats.avro.AvroSamples.record;
import static io.millrace.formats.avro.AvroSamples.recordOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.formats.parser.SchemaParser;
import io.millrace.formats.schema.ParsedSchema;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.EncoderFactory;
import org.apache.avro.util.RandomData;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AvroCompatibilityTest {
    private static final long SEED = Long.getLong("seed", 1);

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'long'                          | 'int'                            |
            'bytes'                         | 'string'                         |
            ['null','double']               | ['int','float']                  |
            'int'                           | 'long'                           | Field 'a': the reader's type int cannot read the writer's type long
            'int'                           | ['null','int']                   | the writer's type null
            ['null','int']                  | 'string'                         | the reader's type [null, int] cannot
            {'type':'array','items':'int'}  | {'type':'array','items':'long'}  | Field 'a[]'
            {'type':'map','values':'int'}   | {'type':'map','values':'long'}   | Field 'a.*'
            {'type':'fixed','name':'F','size':1}                 | {'type':'fixed','name':'F','size':2}   | the reader's size is 1
            {'type':'fixed','name':'G','size':1}                 | {'type':'fixed','name':'F','size':1}   | give the reader the alias F
            {'type':'fixed','name':'G','size':1,'aliases':['F']} | {'type':'fixed','name':'F','size':1}   |
            {'type':'fixed','name':'x.F','size':1}               | {'type':'fixed','name':'y.F','size':1} |
            {'type':'enum','name':'E','symbols':['X']}               | {'type':'enum','name':'E','symbols':['X','Y']} | lacks the writer's symbols [Y]
            {'type':'enum','name':'E','symbols':['X'],'default':'X'} | {'type':'enum','name':'E','symbols':['X','Y']} |
            ['null','R']                    | ['null','R']                     |
            ['null',{'type':'record','name':'S','fields':[{'name':'b','type':'int'}]}] | ['null',{'type':'record','name':'S','fields':[]}] | Field 'a.b': the reader has no default
            {'type':'bytes','logicalType':'decimal','precision':10,'scale':4} | {'type':'bytes','logicalType':'decimal','precision':10,'scale':2} | decimal with scale 4 would read the writer's decimal with scale 2
            ['null',{'type':'bytes','logicalType':'decimal','precision':10,'scale':4}] | {'type':'bytes','logicalType':'decimal','precision':10,'scale':2} | as another value
            {'type':'bytes','logicalType':'decimal','precision':12,'scale':2} | {'type':'bytes','logicalType':'decimal','precision':10,'scale':2} |
            {'type':'bytes','logicalType':'decimal','precision':8,'scale':2} | {'type':'bytes','logicalType':'decimal','precision':10,'scale':2} | precision is 8
            {'type':'bytes','logicalType':'decimal','precision':10,'scale':2} | 'string' | as another value
            'bytes' | {'type':'bytes','logicalType':'decimal','precision':10,'scale':2} | as another value
            {'type':'bytes','logicalType':'big-decimal'} | {'type':'bytes','logicalType':'decimal','precision':10,'scale':2} | as another value
            {'type':'long','logicalType':'timestamp-micros'} | {'type':'long','logicalType':'timestamp-millis'} | as another value
            {'type':'long','logicalType':'local-timestamp-millis'} | {'type':'long','logicalType':'timestamp-millis'} | as another value
            {'type':'long','logicalType':'timestamp-millis'} | {'type':'int','logicalType':'date'} | as another value
            {'type':'long','logicalType':'time-micros'} | {'type':'int','logicalType':'time-millis'} | as another value
            {'type':'long','logicalType':'timestamp-millis'} | 'long' |
            'long' | {'type':'int','logicalType':'date'} |
            {'type':'long','connect.name':'io.debezium.time.MicroTimestamp'} | {'type':'long','connect.name':'io.debezium.time.Timestamp'} | timestamp-micros would read the writer's timestamp-millis
            {'type':'long','logicalType':'timestamp-millis'} | {'type':'long','connect.name':'io.debezium.time.MicroTimestamp'} | as another value
            {'type':'long','logicalType':'timestamp-millis'} | {'type':'long','connect.name':'io.debezium.time.Timestamp'} |
            {'type':'long','connect.name':'org.apache.kafka.connect.data.Timestamp'} | {'type':'int','connect.name':'org.apache.kafka.connect.data.Date'} | as another value
            'long' | {'type':'long','connect.name':'io.debezium.time.Timestamp'} |
            {'type':'string','logicalType':'uuid'} | {'type':'string','logicalType':'varchar'} |
            """)
    void comparesTypes(String reader, String writer, String problem) throws Exception {
        List<String> problems = parse(recordOf(reader)).problemsReading(parse(recordOf(writer)));

        if (problem == null) {
            assertThat(problems).isEmpty();
        } else {
            assertThat(problems).singleElement().asString().contains(problem);
        }
    }

    @Test
    void refusesANewDecimalThatClientsTakeForBytes() {
        for (String field : List.of(
                "{'name':'a','type':{'type':'bytes','logicalType':'decimal','precision':'10','scale':'2'}}",
                "{'name':'a','type':{'type':'bytes','logicalType':'decimal','scale':2}}",
                "{'name':'a','type':'bytes','logicalType':'decimal','precision':10,'scale':2}")) {
            assertThatThrownBy(() -> parse(record(field)))
                    .hasMessageContainingAll("Field 'a'", "take it for plain bytes");
        }
    }

    @Test
    void storedDecimalWithQuotedScaleLoadsTakesNoNumberAndCanBeCorrected() throws Exception {
        ParsedSchema stored = SchemaParser.parse(
                AvroSamples.text(recordOf("{'type':'bytes','logicalType':'decimal','precision':'10','scale':'2'}")));

        assertThat(AvroSamples.encode(stored, "{'a':'AQID'}")).containsExactly(6, 1, 2, 3);
        assertThatThrownBy(() -> AvroSamples.encode(stored, "{'a':'1200'}"))
                .hasMessageContaining("would not be stored as a number");
        assertThat(parse(recordOf("{'type':'bytes','logicalType':'decimal','precision':10,'scale':2}"))
                        .problemsReading(stored))
                .isEmpty();
    }

    @Test
    void findsRenamedFieldByAlias() throws Exception {
        ParsedSchema reader = parse(record("{'name':'b','type':'int','aliases':['a']}"));

        assertThat(reader.problemsReading(parse(recordOf("'int'")))).isEmpty();
        assertThat(reader.problemsReading(parse(recordOf("'long'"))))
                .singleElement()
                .asString()
                .startsWith("Field 'b'");
    }

    @Test
    void comparesSharedTypeOnce() throws Exception {
        String reader = doubling(60, "").replace("'fields':[]", "'fields':[{'name':'x','type':'int'}]");

        assertThat(parse(reader).problemsReading(parse(doubling(60, ""))))
                .singleElement()
                .asString()
                .contains("a.x'");
    }

    /** Also checks the codec: the library's records decode and encode to the same bytes, and a compatible reader reads them. */
    @Test
    void agreesWithApacheAvroOnRandomSchemas() throws Exception {
        Random random = new Random(SEED);
        int compatible = 0;
        for (int i = 0; i < 400; i++) {
            long shape = random.nextLong();
            String reader = recordOf(randomType(new Random(shape), random, "T"));
            String writer = recordOf(randomType(new Random(shape), random, "T"));
            Schema libraryReader = new Schema.Parser().parse(quoted(reader));
            Schema libraryWriter = new Schema.Parser().parse(quoted(writer));
            boolean expected = SchemaCompatibility.checkReaderWriterCompatibility(libraryReader, libraryWriter)
                            .getType()
                    == SchemaCompatibility.SchemaCompatibilityType.COMPATIBLE;
            ParsedSchema written = parse(writer);
            byte[] payload = randomPayload(libraryWriter, random);

            assertThat(parse(reader).problemsReading(written).isEmpty())
                    .as("seed %d: %s reads %s", SEED, reader, writer)
                    .isEqualTo(expected);
            written.validate(ByteBuffer.wrap(payload), List.of());
            JsonNode json = AvroSamples.JSON.valueToTree(written.decode(ByteBuffer.wrap(payload), List.of()));
            assertThat(written.encode(json, List.of()))
                    .as("seed %d: %s in %s", SEED, json, writer)
                    .isEqualTo(payload);
            if (expected) {
                compatible++;
                var datumReader = new GenericDatumReader<Object>(libraryWriter, libraryReader);
                // The library's decoder for byte arrays expects the sizes of the reader's items, and so rejects
                // promoted ones.
                InputStream stream = new BufferedInputStream(new ByteArrayInputStream(payload));
                assertThat(datumReader.read(null, DecoderFactory.get().directBinaryDecoder(stream, null)))
                        .isNotNull();
            }
        }
        assertThat(compatible).isBetween(50, 350);
    }

    private static byte[] randomPayload(Schema schema, Random random) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        new GenericDatumWriter<>(schema)
                .write(
                        new RandomData(schema, 1, random.nextLong()).iterator().next(),
                        EncoderFactory.get().directBinaryEncoder(bytes, null));
        return bytes.toByteArray();
    }

    /** Two calls with the same shape give similar types. */
    private static String randomType(Random shape, Random change, String name) {
        List<String> primitives = List.of("'int'", "'long'", "'float'", "'double'", "'string'", "'bytes'", "'boolean'");
        String type = switch (name.length() > 3 ? 0 : shape.nextInt(6)) {
            case 1 -> "{'type':'array','items':" + randomType(shape, change, name + "i") + "}";
            case 2 -> "{'type':'map','values':" + randomType(shape, change, name + "v") + "}";
            case 3 ->
                "{'type':'enum','name':'" + name + "','symbols':['A'" + (change.nextBoolean() ? ",'B']" : "]")
                        + (change.nextBoolean() ? ",'default':'A'}" : "}");
            case 4 ->
                "{'type':'record','name':'" + name + "','fields':[{'name':'a','type':"
                        + randomType(shape, change, name + "a")
                        + "},{'name':'" + (change.nextBoolean() ? "b" : "c") + "','type':'int'"
                        + (change.nextBoolean() ? ",'default':1}]}" : "}]}");
            default -> primitives.get(shape.nextInt(primitives.size() - 1) + change.nextInt(2));
        };
        return change.nextInt(4) == 0 ? "['null'," + type + "]" : type;
    }
}
