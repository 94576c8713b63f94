package io.millrace.formats.jsonschema;

import static io.millrace.formats.jsonschema.JsonSamples.chain;
import static io.millrace.formats.jsonschema.JsonSamples.parse;
import static io.millrace.formats.jsonschema.JsonSamples.payload;
import static io.millrace.formats.jsonschema.JsonSamples.quoted;
import static io.millrace.formats.jsonschema.JsonSamples.text;
import static io.millrace.formats.jsonschema.JsonSamples.violation;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.millrace.formats.parser.SchemaParser;
import io.millrace.formats.schema.FieldKind;
import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.formats.schema.ParsedSchema;
import io.millrace.formats.schema.SchemaMismatchException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonSchemaTest {
    @Test
    void writesCanonicalNormalizedAndPrettyText() throws Exception {
        ParsedSchema schema = parse("{ 'type': 'number',\n 'title': 'Price', 'maximum': 0.10, 'enum': [2, 1] }");

        assertThat(schema.canonical())
                .isEqualTo(quoted("{'type':'number','title':'Price','maximum':0.10,'enum':[2,1]}"));
        assertThat(schema.normalized())
                .isEqualTo(quoted("{'enum':[2,1],'maximum':0.10,'title':'Price','type':'number'}"));
        assertThat(parse(schema.pretty()).canonical()).isEqualTo(schema.canonical());
        assertThat(schema.recordName(List.of())).contains("Price");
    }

    @Test
    void acceptsEmptyListOfRequiredFieldsInDraft4() throws Exception {
        assertThat(parse("{@4,'required':[]}").canonical()).contains("required");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'string'                                    | must be an object or a boolean
            {} {}                                       | not valid JSON at line 1
            {'properties':{'a':{'type':'text'}}}        | not valid for draft-07. Field 'properties.a.type'
            {@4,'exclusiveMinimum':1}                   | not valid for draft-04
            {@6,'required':true}                        | Field 'required'
            {@2019,'properties':{'a':{'minItems':-1}}}  | Field 'properties.a.minItems'
            {@2020,'$defs':{'a':{'items':[]}}}          | Field '$defs.a.items'
            {'$schema':'urn:other'}                     | is not supported
            {'$ref':'#/definitions/missing'}            | does not point to a schema
            {'$ref':'#/x','x':{'minimum':'1'}}          | "minimum" cannot be "1"
            {'definitions':{'a':{'$ref':'other.json'}}} | "other.json" is not among the references
            {'$ref':'#'}                                | leads back to itself
            {'not':{'anyOf':[{'$ref':'#'}]}}            | leads back to itself
            {'pattern':'(a'}                            | The pattern "(a" is not valid
            {'multipleOf':1e-999999999}                 | exceeds 1000
            """)
    void rejectsInvalidSchema(String schema, String message) {
        assertThatThrownBy(() -> parse(schema))
                .isInstanceOf(InvalidSchemaException.class)
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'properties':{'a':{'items':{'type':'integer'}}}}     | {'a':[1.0]} | {'a':[1,'x']} | Field 'a[1]': string found, integer expected
            {'required':['a']}                                    | {'a':null}  | {}            | The record: required property 'a' not found
            {'additionalProperties':false}                        | {}          | {'b':1}       | property 'b' is not defined
            {'oneOf':[{'type':'null'},{'required':['a'],'type':'object'}]} | null | {}          | required property 'a'
            {'oneOf':[{'minimum':1},{'minimum':2}]}               | 1           | 2             | one and only one
            {'enum':[100,{'a':1,'b':2}]}                          | {'b':2.0,'a':1} | '100'     | expected one of 100, {"a":1,"b":2}, but found "100"
            {'uniqueItems':true}                                  | [1,'1']     | [1,1.0]       | 1 is repeated
            {'multipleOf':0.01,'format':'email'}                  | 19.99       | 0.001         | multiple of 0.01
            {'format':'email','type':'string'}                    | 'no email'  | 1             | string expected
            {'items':[{'type':'null'}],'additionalItems':false}   | [null]      | [null,1]      | index '1'
            {'dependencies':{'a':['b'],'c':{'required':['d']}}}   | {'b':1}     | {'c':1}       | required property 'd'
            {'properties':{'next':{'$ref':'#'}},'type':'object'}  | {'next':{}} | {'next':{'next':1}} | Field 'next.next'
            {'$ref':'#/definitions/a~1b%25','minimum':5,'definitions':{'a/b%':{'maximum':3}}} | 1 | 4 | maximum
            {'items':{'$ref':'#n'},'definitions':{'a':{'$id':'#n','type':'null'}}} | [null] | [1] | null expected
            {'$ref':'http://json-schema.org/draft-07/schema#'}    | {}          | {'type':1}    | Field 'type'
            {@4,'minimum':1,'exclusiveMinimum':true,'const':7}    | 2           | 1             | exclusive minimum
            {@6,'const':7,'if':true,'then':false}                 | 7           | 8             | expected 7
            {@2019,'$ref':'#/$defs/a','minimum':2,'$defs':{'a':{'maximum':3}}} | 2 | 1          | minimum
            {@2019,'$recursiveAnchor':true,'type':'array','items':{'$recursiveRef':'#'}} | [[]] | [[1]] | Field '[0][0]'
            {@2020,'prefixItems':[true],'items':{'type':'null'}}  | [1,null]    | [1,1]         | Field '[1]'
            {@2020,'$ref':'#/$defs/a','unevaluatedProperties':false,'$defs':{'a':{'properties':{'x':true}}}} | {'x':1} | {'y':1} | 'y'
            true                                                  | 1           | 1 2           | The payload is not valid JSON
            true                                                  | 1           | ``            | The payload is not valid JSON
            true                                                  | 1e300       | 1e999999999   | exceeds 1000
            """)
    void validatesRecords(String text, String valid, String invalid, String message) throws Exception {
        ParsedSchema schema = parse(text);

        assertThat(violation(schema, valid)).isEmpty();
        assertThat(violation(schema, invalid)).contains(message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'$ref':'money.json'}                                | money.json                     | {'type':'number'}
            {'$ref':'my money'}                                  | my money                       | {'type':'number'}
            {'$ref':'money.json#/definitions/a'}                 | money.json                     | {'definitions':{'a':{'$ref':'#/b'}},'b':{'type':'number'}}
            {'$id':'https://shop.example/o','$ref':'money.json'} | money.json                     | {'type':'number'}
            {'$id':'https://shop.example/o','$ref':'money.json'} | https://shop.example/money.json | {'type':'number'}
            {'$ref':'https://shop.example/money'}                | Money                          | {'$id':'https://shop.example/money','type':'number'}
            {@2020,'$ref':'urn:money'}                           | urn:money                      | {@4,'type':'number','minimum':0,'exclusiveMinimum':true}
            """)
    void findsReferenceByNameOrId(String main, String name, String imported) throws Exception {
        ParsedSchema schema = parse(main, name, imported);

        assertThat(violation(schema, "1")).isEmpty();
        assertThat(violation(schema, "'x'")).contains("number expected");
        assertThat(schema.canonical()).isEqualTo(quoted(main));
    }

    @Test
    void neverFetchesASchema(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("schema.json"), "{}");
        AtomicInteger requests = new AtomicInteger();
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            requests.incrementAndGet();
            exchange.close();
        });
        server.start();
        try {
            String url = "http://localhost:" + server.getAddress().getPort() + "/schema.json";
            for (String address :
                    List.of(url, file.toUri().toString(), "classpath:draft-07/schema", "draft-07/schema")) {
                assertThatThrownBy(() -> parse("{'$ref':'" + address + "'}")).hasMessageContaining("never fetched");
                assertThatThrownBy(() -> parse("{@2020,'$dynamicRef':'" + address + "'}"))
                        .hasMessageContaining("never fetched");
                assertThatThrownBy(() -> parse("{'$schema':'" + address + "'}")).hasMessageContaining("not supported");
                assertThatThrownBy(() -> parse("{@4,'id':'" + address + "','not':{'$ref':'#/a'}}"))
                        .hasMessageContaining("does not point");
                assertThat(violation(SchemaParser.parse(text("{'$schema':'" + address + "'}")), "1"))
                        .isEmpty();
            }
        } finally {
            server.stop(0);
        }
        assertThat(requests).hasValue(0);
    }

    @Test
    void registeredSchemaWithUnknownReferenceDecodesButDoesNotValidate() throws Exception {
        ParsedSchema schema = SchemaParser.parse(text("{'$ref':'other.json'}"));

        assertThat(schema.decode(payload("{'a':1.5}").asReadOnlyBuffer(), List.of()))
                .isEqualTo(Map.of("a", 1.5));
        assertThat(violation(schema, "1")).contains("cannot validate", "other.json");
        assertThat(parse("{}").problemsReading(schema))
                .singleElement()
                .asString()
                .contains("The writer's schema cannot be compared");
    }

    @Test
    void encodesOnlyValidRecords() throws Exception {
        ParsedSchema schema = parse("{'required':['a']}");

        assertThat(schema.encode(JsonValues.readAgain("{ \"a\": 0.10 }"), List.of()))
                .asString()
                .isEqualTo("{\"a\":0.10}");
        assertThatThrownBy(() -> schema.encode(JsonValues.readAgain("{}"), List.of()))
                .isInstanceOf(SchemaMismatchException.class);
    }

    @Test
    void rejectsPayloadThatIsNotUtf8() {
        ByteBuffer payload = ByteBuffer.wrap("{}".getBytes(StandardCharsets.UTF_16LE));

        assertThatThrownBy(() -> parse("true").validate(payload, List.of())).hasMessageContaining("not valid JSON");
    }

    @Test
    void boundsSchemas() {
        String wide = "{'allOf':[" + "true,".repeat(JsonLinker.SUBSCHEMAS_MAX) + "true]}";

        assertThatThrownBy(() -> parse("{'not':".repeat(101) + "{}" + "}".repeat(101)))
                .hasMessageContaining(" levels");
        assertThatThrownBy(() -> parse(chain(5_000, "NEXT", "{}"))).hasMessageContaining("nested more than 100");
        assertThatThrownBy(() -> parse(wide)).hasMessageContaining("more than 20000 subschemas");
    }

    @Test
    void acceptsDeepSchemasAndRecordsWithinTheLimits() throws Exception {
        parse("{@2020,'not':" + "{'not':".repeat(98) + "{}" + "}".repeat(99));
        ParsedSchema tree = parse("{'oneOf':[{'type':'null'},{'type':'array','items':{'$ref':'#'}}]}");

        assertThat(violation(tree, "[".repeat(100) + "]".repeat(100))).isEmpty();
        assertThat(violation(tree, "[" + "[null],".repeat(50_000) + "null]")).isEmpty();
    }

    @Test
    void boundsValidation() throws Exception {
        ParsedSchema doubling = parse(chain(45, "{'allOf':[NEXT,NEXT]}", "{}"));
        ParsedSchema failing = parse(chain(45, "{'anyOf':[NEXT,NEXT]}", "false"));
        ParsedSchema deep = parse(chain(90, "NEXT", "{'items':{'$ref':'#'}}"));

        assertThat(violation(doubling, "1")).contains("too many steps");
        assertThat(violation(failing, "1")).contains("too many steps");
        assertThat(violation(deep, "[".repeat(99) + "]".repeat(99))).contains("too many nested subschemas");
        assertThat(violation(deep, "[".repeat(101) + "]".repeat(101))).contains(" levels");
    }

    @Test
    void describesKindsOfFields() throws Exception {
        ParsedSchema schema =
                parse("{'properties':{'a':{'oneOf':[{'type':'null'},{'$ref':'#/n'}]},'b':{'enum':['x']},'c':{}},"
                        + "'allOf':[{'properties':{'d':{'type':'integer'}}}],'n':{'type':'number'}}");

        assertThat(schema.fieldKinds(List.of()))
                .containsExactly(
                        Map.entry("a", new FieldKind(FieldKind.Type.NUMBER, true)),
                        Map.entry("b", new FieldKind(FieldKind.Type.TEXT, false)),
                        Map.entry("c", new FieldKind(FieldKind.Type.ANY, true)),
                        Map.entry("d", new FieldKind(FieldKind.Type.INTEGER, false)));
    }
}
