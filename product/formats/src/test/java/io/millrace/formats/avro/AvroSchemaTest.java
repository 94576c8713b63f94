package io.millrace.formats.avro;

import static io.millrace.formats.avro.AvroSamples.doubling;
import static io.millrace.formats.avro.AvroSamples.encode;
import static io.millrace.formats.avro.AvroSamples.parse;
import static io.millrace.formats.avro.AvroSamples.quoted;
import static io.millrace.formats.avro.AvroSamples.record;
import static io.millrace.formats.avro.AvroSamples.recordOf;
import static io.millrace.formats.avro.AvroSamples.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.formats.parser.SchemaParser;
import io.millrace.formats.schema.FieldKind;
import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.formats.schema.ParsedSchema;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.avro.Schema;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AvroSchemaTest {
    private static final String MONEY = "{'type':'record','name':'Money','namespace':'shop','fields':["
            + "{'name':'currency','type':{'type':'enum','name':'Currency','symbols':['EUR','USD']}}]}";
    private static final String ITEM = "{'type':'record','name':'shop.Item','fields':["
            + "{'name':'price','type':'Money'},{'name':'next','type':['null','Item'],'default':null}]}";

    @Test
    void canonicalTextEqualsWhatTheJavaClientSends() throws Exception {
        String written = """
                { // a comment
                  'fields': [{'type': {'type': 'string'}, 'doc': 'd', 'name': 'a', 'z': 1, 'default': 'x'},
                             {'name': 'b', 'type': ['null', 'shop.R']}, {'name': 'c', 'type': 'double', 'default': 'NaN'}],
                  'name': 'shop.R', 'type': 'record' }""";

        ParsedSchema schema = parse(written);

        assertThat(schema.canonical())
                .isEqualTo(new Schema.Parser().parse(quoted(written)).toString());
        assertThat(parse(schema.canonical()).canonical()).isEqualTo(schema.canonical());
        assertThat(parse(schema.pretty()).canonical()).isEqualTo(schema.canonical());
        assertThat(schema.pretty()).startsWith(quoted("{\n  'type': 'record',\n"));
        assertThat(schema.recordName(List.of())).contains("shop.R");
        assertThat(parse("{'type':'string'}").canonical()).isEqualTo("\"string\"");
        assertThat(parse("'string'").recordName(List.of())).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'type':'record','name':'Order','namespace':'shop','fields':[{'name':'a','type':'Item'},{'name':'b','type':'Currency'}]}",
                "{'type':'record','name':'Order','fields':[{'name':'a','type':{'type':'array','items':'shop.Item'}}]}",
                "['shop.Money','shop.Item']",
                "'shop.Item'"
            })
    void referencedTypesStayNames(String written) throws Exception {
        ParsedSchema schema = parse(written, MONEY, ITEM);

        assertThat(schema.canonical()).isEqualTo(quoted(written));
        assertThat(parse(schema.normalized(), MONEY, ITEM).canonical()).isEqualTo(quoted(written));
    }

    @Test
    void unionOfReferencesEncodesTheBranchThatFits() throws Exception {
        ParsedSchema schema = parse("['shop.Money',{'type':'shop.Item'}]", MONEY, ITEM);

        assertThat(encode(schema, "{'currency':'USD'}")).containsExactly(0, 2);
        assertThat(encode(schema, "{'price':{'currency':'USD'}}")).containsExactly(2, 2, 0);
    }

    @Test
    void normalizationSortsOnlyWhatHasNoOrder() throws Exception {
        ParsedSchema one = parse(record(
                "{'name':'b','type':'int','x':{'p':1,'q':[2,1]},'y':2,'aliases':['m','n']},{'name':'a','type':'int'}"));
        ParsedSchema other = parse(record(
                "{'name':'b','type':'int','y':2,'x':{'q':[2,1],'p':1},'aliases':['n','m']},{'name':'a','type':'int'}"));

        assertThat(one.canonical()).isNotEqualTo(other.canonical());
        assertThat(one.normalized()).isEqualTo(other.normalized()).containsSubsequence("\"b\"", "[2,1]", "\"a\"");
    }

    @Test
    void normalizedTextIsItsOwnCanonicalText() throws Exception {
        String normalized = parse("{'type':'record','name':'n.R','z':1,'c':2,'aliases':['B','A'],'doc':'d','fields':["
                        + "{'name':'a','type':{'type':'enum','name':'E','symbols':['X'],'default':'X','b':1},"
                        + "'default':'X','doc':'d','order':'ignore','aliases':['q'],'b':1}]}")
                .normalized();

        assertThat(parse(normalized).canonical()).isEqualTo(normalized);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'name':'a','type':'Missing'}                        | Field 'a': the type "Missing" is not defined
            {'name':'a'}                                         | Field 'a': expected a type
            {'type':'int'}                                       | a field name is missing
            {'name':'a-b','type':'int'}                          | the field name "a-b" is invalid
            {'name':'a','type':'int'},{'name':'a','type':'int'}  | Duplicate field a
            {'name':'a','type':['int','int']}                    | Duplicate in union
            {'name':'a','type':'int','order':1}                  | Field 'a': "order" must be
            {'name':'a','type':{'type':'fixed','name':'F','size':-1}} | -1
            {'name':'a','type':'string','default':null}          | Invalid default in R. Field 'a': expected string, but found null
            {'name':'a','type':'int','default':'1'}              | Field 'a': expected int
            {'name':'a','type':'int','default':3000000000}       | within the range of int
            {'name':'a','type':['null','int'],'default':'x'}     | Field 'a': expected int
            {'name':'a','type':'R','default':{}}                 | nested more than 100 levels
            {'name':'a','type':{'type':'enum','name':'E','symbols':['X']},'default':1}   | expected one of [X]
            {'name':'a',                                         | not valid JSON at line 1
            """)
    void rejectsInvalidSchema(String fields, String message) {
        assertThatThrownBy(() -> parse(record(fields)))
                .isInstanceOf(InvalidSchemaException.class)
                .hasMessageContaining(message);
    }

    @Test
    void acceptsTheDefaultsThatApacheAvroAccepts() throws Exception {
        var lax = text(record("{'name':'a','type':{'type':'enum','name':'E','symbols':['X']},'default':'Y'},"
                + "{'name':'b','type':{'type':'fixed','name':'F','size':2},'default':'x'}"));
        String byLibrary = new org.apache.avro.Schema.Parser()
                .setValidateDefaults(true)
                .parse(lax.text())
                .toString();

        assertThat(SchemaParser.parseNew(lax).canonical()).isEqualTo(byLibrary);
    }

    @Test
    void readsRegisteredSchemaWithInvalidDefault() throws Exception {
        ParsedSchema schema = SchemaParser.parse(text(record("{'name':'a-b','type':'string','default':null}")));

        assertThat(schema.decode(ByteBuffer.wrap(new byte[] {2, 'x'}), List.of()))
                .isEqualTo(Map.of("a-b", "x"));
        assertThatThrownBy(() -> encode(schema, "{}")).hasMessageContaining("expected string");
    }

    @Test
    void namesTheReferenceThatIsInvalid() {
        assertThatThrownBy(() -> parse("'shop.Item'", ITEM))
                .hasMessageStartingWith("In the reference other: Field 'price'");
    }

    @Test
    void boundsTheWorkOfParsing() {
        String deep = "{'type':'array','items':".repeat(101) + "'int'" + "}".repeat(101);
        String manyTypes = IntStream.rangeClosed(0, AvroDefinitions.TYPES_MAX)
                .mapToObj(i -> "{'type':'fixed','size':1,'name':'F" + i + "'}")
                .collect(Collectors.joining(",", "[", "]"));

        assertThatThrownBy(() -> parse(deep)).hasMessageContaining("nested more than 100");
        assertThatThrownBy(() -> parse("[".repeat(100_000))).hasMessageContaining(" levels");
        assertThatThrownBy(() -> parse(manyTypes)).hasMessageContaining("more than 2000 named types");
        assertThatThrownBy(() -> parse(doubling(60, ",'default':{}"))).hasMessageContaining("too large");
    }

    @Test
    void parsesLongChainOfTypesThatShareALargeOne() throws Exception {
        String fields = IntStream.range(0, 10_000)
                .mapToObj(i -> "{'name':'f" + i + "','type':['null','int']}")
                .collect(Collectors.joining(","));
        String chain = IntStream.rangeClosed(1, 1_998)
                .mapToObj(i -> recordOf("['null','T" + (i - 1) + "']").replace("'R'", "'T" + i + "'"))
                .collect(Collectors.joining(",", "[", "]"));

        ParsedSchema schema = parse(recordOf("'T1998'"), record(fields).replace("'R'", "'T0'"), chain);

        assertThat(schema.canonical()).isEqualTo(quoted(recordOf("'T1998'")));
        assertThat(schema.problemsReading(schema)).isEmpty();
    }

    @Test
    void resolvesMutuallyRecursiveTypesOfAReference() throws Exception {
        String outer =
                "{'type':'record','name':'n.Outer','fields':[{'name':'inner','type':{'type':'record','name':'Inner','fields':["
                        + "{'name':'outer','type':['null','Outer'],'default':null},{'name':'self','type':['null','Inner'],'default':null}]}}]}";

        assertThat(encode(parse("'n.Inner'", outer), "{'outer':{'inner':{'self':{}}}}"))
                .containsExactly(2, 0, 2, 0, 0, 0);
        assertThat(parse(outer).canonical())
                .isEqualTo(new Schema.Parser().parse(quoted(outer)).toString());
    }

    @Test
    void acceptsEqualDefinitionsOfATypeInTwoReferences() throws Exception {
        String currency = "{'type':'enum','name':'shop.Currency','symbols':['EUR','USD']}";

        assertThat(encode(parse("'shop.Money'", currency, MONEY), "{'currency':'USD'}"))
                .containsExactly(2);
        assertThatThrownBy(() -> parse("'shop.Money'", currency.replace("USD", "CHF"), MONEY))
                .hasMessageContaining("Can't redefine");
    }

    @Test
    void ignoresClassNamesInSchema() throws Exception {
        ParsedSchema schema = parse(recordOf("{'type':'string','java-class':'java.math.BigInteger'}"));

        assertThat(schema.decode(ByteBuffer.wrap(new byte[] {2, '7'}), List.of()))
                .isEqualTo(Map.of("a", "7"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ['null','long']                                        | INTEGER | true
            ['int','double']                                       | NUMBER  | false
            ['int','string']                                       | ANY     | false
            {'type':'int','logicalType':'date'}                    | TIME    | false
            {'type':'bytes','logicalType':'decimal','precision':4} | NUMBER  | false
            {'type':'map','values':'int'}                          | JSON    | false
            """)
    void describesKindsOfFields(String type, FieldKind.Type kind, boolean nullable) throws Exception {
        assertThat(parse(recordOf(type)).fieldKinds(List.of())).isEqualTo(Map.of("a", new FieldKind(kind, nullable)));
    }
}
