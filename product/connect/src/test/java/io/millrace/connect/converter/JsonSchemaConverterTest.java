package io.millrace.connect.converter;

import static io.millrace.connect.converter.RandomConnectData.plain;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.millrace.connect.converter.RandomConnectData.Feature;
import io.millrace.formats.registry.FramedBytes;
import io.millrace.formats.registry.SchemaSource;
import io.millrace.formats.schema.SchemaReference;
import io.millrace.formats.schema.SchemaType;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.json.JsonConverter;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.transforms.InsertField;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Kafka's JsonConverter judges the payloads, and the registry's validator judges the schemas. */
class JsonSchemaConverterTest extends ConverterContract {
    private static final ObjectReader JSON = new JsonMapper().reader(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

    @Override
    RegistryConverter create() {
        return new MillraceJsonSchemaConverter();
    }

    @ParameterizedTest
    @ValueSource(strings = {"NUMERIC", "base64"})
    void writesTheJsonThatKafkaWrites(String decimals) throws Exception {
        try (var judge = new JsonConverter()) {
            judge.configure(
                    Map.of("schemas.enable", "false", "replace.null.with.default", "false", "decimal.format", decimals),
                    false);
            for (int round = 0; round < ROUNDS / 2; round++) {
                var random = new RandomConnectData(round, Feature.DEFAULTS, Feature.ODD_NAMES);
                Schema schema = random.struct();
                Object value = random.present(schema);

                byte[] record = Objects.requireNonNull(
                        converter(Map.of("decimal.format", decimals)).fromConnectData("t" + round, schema, value));

                assertThat(JSON.readTree(afterId(record)))
                        .as(where(round))
                        .isEqualTo(JSON.readTree(judge.fromConnectData("t", schema, value)));
                assertThat(decoded(record)).as(where(round)).isNotNull();
                assertThat(plain(read(record).value())).as(where(round)).isEqualTo(plain(value));
            }
        }
    }

    private byte[] framed(SchemaSource schema, String json) throws IOException {
        return FramedBytes.withPrefix(registry.register("events", schema, false), List.of(), Utils.utf8(json));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'$ref': '#/$defs/a', '$defs': {'a': {'type': 'object', 'properties': {'x': {}}}}, 'properties': {'y': {}}",
                "'type': 'object', 'properties': {'x': {}}, 'oneOf': [{'properties': {'y': {}}}]",
                "'type': 'object', 'properties': {'x': {}}, 'if': {}, 'then': {'properties': {'y': {}}}",
                "'type': 'object', 'properties': {'x': {}}, 'patternProperties': {'^y': {}}",
                "'type': 'object', 'properties': {'x': {}}, 'oneOf': [{'allOf': [{'properties': {'y': {}}}]}]",
                "'type': 'object', 'properties': {'x': {}}, 'if': false, 'else': {'if': {}, 'then': {'properties': {'y': {}}}}",
                "'$ref': '#/$defs/a', '$defs': {'a': {'type': 'object', 'properties': {'x': {}}}}, 'oneOf': [{'properties': {'y': {}}}]",
                "'type': 'object', 'properties': {'x': {}}, 'additionalProperties': {'type': 'integer'}",
                "'type': 'object', 'properties': {'x': {}}, 'required': ['y']",
                "'type': 'object', 'properties': {}",
                "'anyOf': [{'type': 'object', 'properties': {'x': {}}}, {'type': 'null'}], 'if': {}, 'then': {'properties': {'y': {}}}",
                "'oneOf': [{'type': 'object', 'properties': {'x': {}}}, {'type': 'null'}], 'anyOf': [{'properties': {'y': {}}}]",
                "'type': 'object', 'properties': {'x': {}}, 'discriminator': 'x'",
                "'anyOf': [{'type': 'object', 'properties': {'x': {}}}, {'type': 'null'}], 'required': ['y']",
                "'anyOf': [{'type': 'object', 'properties': {'x': {}}}, {'type': 'null'}], 'patternProperties': {'^y': {'type': 'integer'}}",
                "'$schema': 'https://json-schema.org/draft/2020-12/schema', 'allOf': [{'$dynamicRef': '#b'}, {'type': 'object', 'properties': {'x': {}}}], '$defs': {'b': {'$dynamicAnchor': 'b', 'properties': {'y': {}}}}",
                "'allOf': [{'type': 'object', 'properties': {'x': {}}}], 'properties': {'y': {}}",
                "'allOf': [{'type': 'object', 'properties': {'x': {}}}, {'if': {}, 'then': {'properties': {'y': {}}}}]",
                "'allOf': [{'type': 'object', 'properties': {'x': {}}}], 'anyOf': [{'required': ['x']}, {'required': ['y']}]",
                "'allOf': [{'type': 'object', 'properties': {'x': {}}}, {'properties': {'y': {}}}]",
                "'type': 'object', 'properties': {'x': {}}, 'discriminator': {'propertyName': 'x'}",
                "'type': 'object', 'properties': {'x': {}}, 'anyOf': [{'additionalProperties': {'type': 'integer'}}]",
                "'type': 'object', 'properties': {'x': {}}, 'if': {'properties': {'y': {'const': 2}}}, 'then': {}",
                "'type': 'object', 'properties': {'x': {}}, 'if': {}, 'then': {'required': ['y']}",
                "'type': 'object', 'properties': {'x': {}}, 'dependencies': {'x': ['y']}",
                "'$ref': '#/$defs/a', '$defs': {'a': {'type': 'object', 'properties': {'x': {}}}}, 'required': ['y']",
                "'type': 'object', 'properties': {}, 'additionalProperties': true",
                "'$schema': 'https://json-schema.org/draft/2020-12/schema', 'allOf': [{'$id': 'b', '$ref': '#/$defs/a', '$defs': {'a': {}}}], '$defs': {'a': {'type': 'object', 'properties': {'x': {}}}}",
                "'$schema': 'http://json-schema.org/draft-04/schema#', 'allOf': [{'id': 'b', 'allOf': [{'$ref': '#/definitions/a'}], 'definitions': {'a': {}}}], 'definitions': {'a': {'type': 'object', 'properties': {'x': {}}}}",
                "'allOf': [{'$id': 'b', 'allOf': [{'$ref': '#/$defs/a'}], '$defs': {'a': {}}}], '$defs': {'a': {'type': 'object', 'properties': {'x': {}}}}",
                "'$ref': '#/$defs/b/$defs/c', '$defs': {'a': {'type': 'object', 'properties': {'x': {}}}, 'b': {'$id': 'b', '$defs': {'a': {}, 'c': {'$ref': '#/$defs/a'}}}}"
            })
    void keepsPropertiesThatAnotherPartOfTheSchemaDeclares(String keywords) throws IOException {
        var schema = new SchemaSource(SchemaType.JSON, '{' + keywords.replace('\'', '"') + '}');

        assertThat(String.valueOf(
                        plain(read(framed(schema, "{\"x\":1,\"y\":2}")).value())))
                .contains("x", "1", "y", "2");
    }

    /** Generators for OpenAPI write that, to put a description beside a reference. */
    @Test
    void followsAnAllOfWithOneSchema() throws IOException {
        var schema = new SchemaSource(SchemaType.JSON, """
                {"type": "object", "properties": {"to": {"allOf": [{"$ref": "#/$defs/a"}], "description": "Where"}},
                 "$defs": {"a": {"type": "object", "properties": {"city": {"type": "string"}}}}}""");

        var row =
                (Struct) read(framed(schema, "{\"to\": {\"city\": \"Oslo\"}}")).value();

        assertThat(row.getStruct("to").get("city")).isEqualTo("Oslo");
    }

    @Test
    void joinsTheBranchesOfAnAllOf() throws IOException {
        var schema = new SchemaSource(SchemaType.JSON, """
                {"definitions": {"Pet[a b]": {"type": "object", "properties": {"id": {"allOf": [{"type": "integer"}, {"minimum": 0}]}, "both": {"type": "object", "properties": {"a": {}}}}}},
                 "allOf": [{"$ref": "#/definitions/Pet%5Ba%20b%5D"}, {"required": ["id", "more"]}, {"description": "A dog"},
                           {"properties": {"bark": {"type": "string"}, "both": {"type": "object", "properties": {"b": {}}}}}]}""");

        var row = (Struct) read(framed(schema, """
                {"id": 1, "bark": "w", "more": 2, "both": {"a": 1, "b": 2}}""")).value();

        assertThat(row.get("id")).isEqualTo(1L);
        assertThat(String.valueOf(plain(row))).isEqualTo("{id=1, both={\"a\":1,\"b\":2}, bark=w, more=2}");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'allOf': [BASE, {'type': 'object', 'required': ['n']}]",
                "'allOf': [BASE, {'type': 'object'}]",
                "'type': 'object', 'allOf': [BASE], 'properties': {'x': {'type': 'string'}}",
                "'type': 'object', 'allOf': [{'properties': {'id': {'type': 'integer'}}}, {'properties': {'n': {'type': 'string'}}}]",
                "'allOf': [BASE, {'properties': {'id': {'type': 'integer', 'description': 'Again'}}}]",
                "'allOf': [BASE, {'properties': {'id': {'minimum': 1}}}]",
                "'allOf': [BASE, {'if': {'properties': {'id': {'const': 1}}}, 'then': {'required': ['n']}}]",
                "'allOf': [BASE], 'if': {'properties': {'id': {'const': 1}}}, 'then': {'required': ['n']}",
                "'allOf': [BASE, {'anyOf': [{'required': ['id']}, {'required': ['n']}]}]",
                "'allOf': [{'anyOf': [BASE, {'type': 'null'}]}, {'properties': {'x': {}}}]",
                "'type': 'object', 'properties': {'id': {'type': 'integer', 'allOf': [{'minimum': 1}]}, 'n': {'type': 'string'}}, 'allOf': [{'dependencies': {'id': ['n']}}]"
            })
    void readsTheFormsOfInheritance(String keywords) throws IOException {
        String base =
                "{'type': 'object', 'required': ['id'], 'properties': {'id': {'type': 'integer'}, 'n': {'type': 'string'}}}";
        var schema = new SchemaSource(
                SchemaType.JSON, '{' + keywords.replace("BASE", base).replace('\'', '"') + '}');

        var row = (Struct) read(framed(schema, "{\"id\": 1, \"n\": \"a\"}")).value();

        assertThat(List.of(row.get("id"), row.get("n"))).isEqualTo(List.of(1L, "a"));
    }

    @Test
    void takesTheDefaultOfTheChildAndKeepsWhatOnlyContainsDeclares() throws IOException {
        var schema = new SchemaSource(SchemaType.JSON, """
                {"allOf": [{"type": "object", "properties": {"k": {"type": "string", "default": "base"}}},
                           {"properties": {"k": {"type": "string", "default": "child"},
                            "p": {"type": "array", "items": {"type": "object", "properties": {"c": {}}}, "contains": {"properties": {"a": {}}}}}}]}""");

        var row =
                (Struct) read(framed(schema, "{\"p\": [{\"a\": 1, \"c\": 2}]}")).value();

        assertThat(row.get("k")).isEqualTo("child");
        assertThat(row.getString("p")).isEqualTo("[{\"a\":1,\"c\":2}]");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'default': 'child'}",
                "{'enum': ['child'], 'default': 'child'}",
                "{'anyOf': [{'type': 'string'}, {'type': 'null'}], 'default': 'child'}"
            })
    void takesTheDefaultOfAChildWithoutAType(String child) throws IOException {
        String text =
                "{'allOf': [{'type': 'object', 'properties': {'k': {'type': 'string', 'default': 'base'}}}, {'properties': {'k': "
                        + child + "}}]}";

        var row = (Struct) read(framed(new SchemaSource(SchemaType.JSON, text.replace('\'', '"')), "{}"))
                .value();

        assertThat(row.get("k")).isEqualTo("child");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        {'properties': {'k': {'default': null}}} |
        {'properties': {'k': {'const': 'other'}}} |
        {'properties': {'k': {'anyOf': [{'const': 'one'}, {'const': 'other'}]}}} |
        {'properties': {'k': {'anyOf': [{'$ref': '#/$defs/one'}, {'const': 'other'}]}}} |
        {'properties': {'k': {'enum': ['base', 'other']}}} | base
        {'$ref': '#/$defs/child'} | child
        {'$ref': '#/$defs/child'}, {'allOf': [{'$ref': '#/$defs/base'}], 'properties': {'m': {}}} | child
        {'properties': {'k': {'$ref': '#/$defs/k'}}} | child
        {'properties': {'k': {'allOf': [{'$ref': '#/$defs/k'}]}}} | child
        {'properties': {'k': {'oneOf': [{'type': 'null'}, {'type': 'string', 'default': 'child'}]}}} | child
        """)
    void childrenDecideTheDefault(String children, @Nullable String expected) throws IOException {
        String text = """
            {'allOf': [{'$ref': '#/$defs/base'}, %s], '$defs': {
             'base': {'type': 'object', 'properties': {'k': {'type': ['string', 'null'], 'default': 'base'}}},
             'child': {'type': 'object', 'properties': {'k': {'default': 'child'}}},
             'one': {'const': 'one'},
             'k': {'type': 'string', 'default': 'child'}}}
            """.formatted(children);

        var row = (Struct) read(framed(new SchemaSource(SchemaType.JSON, text.replace('\'', '"')), "{}"))
                .value();

        assertThat(row.get("k")).isEqualTo(expected);
    }

    @Test
    void keepsTheTypeOfAPropertyThatTwoBranchesDeclare() throws IOException {
        String text = """
            {"allOf": [
              {"type": "object", "required": ["list"], "properties": {"list": {"type": "array", "items": {"type": "string"}, "default": ["a"]}}},
              {"type": "object", "properties": {"list": {"type": "array", "items": {"type": "string"}, "default": ["b"], "description": "Again"},
                                                "whole": {"allOf": [{"type": "number"}, {"type": "integer", "default": 3}]},
                                                "literal": {"anyOf": [{"type": "number", "const": 1}, {"type": "number", "const": 2}], "default": 2},
                                                "map": {"allOf": [{"type": "object", "additionalProperties": {"type": "integer"}},
                                                                  {"type": "object", "additionalProperties": {"type": "integer"}, "default": {"b": 2}}]},
                                                "number": {"allOf": [{"type": "number", "default": 5}, {"type": "number", "minimum": 0}]}}}]}
            """;

        var row = (Struct)
                read(framed(new SchemaSource(SchemaType.JSON, text), "{}")).value();

        assertThat(row.get("list")).isEqualTo(List.of("b"));
        assertThat(row.get("number")).isEqualTo(5.0);
        assertThat(row.get("whole")).isEqualTo(3L);
        assertThat(row.get("literal")).isEqualTo(2.0);
        assertThat(row.get("map")).isEqualTo(Map.of("b", 2L));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        {'type': 'integer', 'enum': [1]}, {'type': 'integer', 'enum': [2, 3]} | INT64 | false
        {'type': 'integer', 'const': 1}, {'oneOf': [{'type': 'integer', 'const': 2}, {'type': 'null'}], 'title': 'More'} | INT64 | true
        {'anyOf': [{'type': 'number', 'const': 1}, {'type': 'number', 'const': 2}]}, {'type': 'number', 'const': 0.5} | FLOAT64 | false
        {'type': 'integer', 'const': 1, 'default': 1}, {'type': 'integer', 'const': 2} | INT64 | false
        {'type': 'integer', 'enum': [2]}, {'type': 'number', 'enum': [0.5]} | STRING | true
        {'type': 'integer', 'enum': [2]}, {'type': 'integer', 'enum': [1, null], 'nullable': true} | STRING | true
        """)
    void keepsTheCommonTypeOfLiterals(String choices, Schema.Type type, boolean isOptional) throws IOException {
        var source = new SchemaSource(SchemaType.JSON, "{\"anyOf\": [" + choices.replace('\'', '"') + "]}");

        assertThat(read(framed(source, "2")).schema())
                .extracting(Schema::type, Schema::isOptional)
                .containsExactly(type, isOptional);
    }

    @ParameterizedTest
    @ValueSource(strings = {"9223372036854775808", "-9223372036854775809", "1e19", "0.5", "1e-999999999"})
    void namesTheLimitOfIntegers(String json) throws IOException {
        byte[] record = framed(new SchemaSource(SchemaType.JSON, "{\"type\": \"integer\"}"), json);

        assertThatThrownBy(() -> read(record)).hasMessageContaining("is not an integer of at most 64 bits");
    }

    @Test
    void keepsANullAndAnIntegerThatAllBranchesAllow() throws IOException {
        var schema = new SchemaSource(SchemaType.JSON, """
            {"type": "array", "items": {"allOf": [
              {"type": "object", "nullable": true, "properties": {"a": {"type": "number"}}},
              {"type": "object", "nullable": true, "properties": {"a": {"oneOf": [{"type": "integer", "const": 9007199254740993}, {"type": "integer", "const": 1}]}}}]}}
            """);

        assertThat(String.valueOf(plain(read(framed(schema, "[null, {\"a\": 9007199254740993}]"))
                        .value())))
                .isEqualTo("[null, {a=9007199254740993}]");
    }

    /** zod-to-openapi writes these. */
    @ParameterizedTest
    @ValueSource(strings = {"{'nullable': true}", "{'type': ['object', 'null'], 'properties': {'b': {}}}"})
    void keepsANullThatOneBranchOfAnAllOfNames(String branch) throws IOException {
        String text = "{'type': 'array', 'items': {'allOf': [{'$ref': '#/$defs/a'}, " + branch
                + "]}, '$defs': {'a': {'type': 'object', 'properties': {'a': {}}}}}";

        assertThat(read(framed(new SchemaSource(SchemaType.JSON, text.replace('\'', '"')), "[null, {}]"))
                        .value())
                .asInstanceOf(InstanceOfAssertFactories.LIST)
                .satisfiesExactly(
                        first -> assertThat(first).isNull(),
                        second -> assertThat(second).isInstanceOf(Struct.class));
    }

    @Test
    void readsJacksonsDescriptionOfAnyValueAsText() throws IOException {
        String text = """
            {"type": "object", "properties": {"one": {"$ref": "#/definitions/Object"}, "all": {"type": "object", "additionalProperties": {"$ref": "#/definitions/Object"}}},
             "definitions": {"Object": {"type": "object", "additionalProperties": false, "properties": {}}}}
            """;

        var row = (Struct)
                read(framed(new SchemaSource(SchemaType.JSON, text), "{\"one\": {\"a\": 1}, \"all\": {\"b\": 2}}"))
                        .value();

        assertThat(row.get("one")).isEqualTo("{\"a\":1}");
        assertThat(row.get("all")).isEqualTo(Map.of("b", "2"));
    }

    @Test
    void keepsNullThroughATransformationAndGivesAnAbsentPropertyItsDefault() throws IOException {
        var schema = new SchemaSource(SchemaType.JSON, """
                {"type": "object", "properties": {"empty": {"type": ["string", "null"], "default": "none"},
                                                  "absent": {"type": ["string", "null"], "default": "none"}}}""");
        SchemaAndValue row = read(framed(schema, "{\"empty\": null}"));

        try (var transformation = new InsertField.Value<SinkRecord>()) {
            transformation.configure(Map.of("topic.field", "topic"));
            SinkRecord changed = transformation.apply(new SinkRecord("t", 0, null, null, row.schema(), row.value(), 0));

            assertThat(((Struct) changed.value()).get("empty")).isNull();
            assertThat(((Struct) changed.value()).get("absent")).isEqualTo("none");
        }
    }

    @Test
    void doesNotReplaceANullThatIsNotAllowedWithTheDefault() throws IOException {
        String text = """
            {"type": "object", "properties": {"currency": {"type": "string", "default": "EUR"}}, "required": ["currency"]}
            """;
        byte[] record = framed(new SchemaSource(SchemaType.JSON, text), "{\"currency\": null}");

        assertThatThrownBy(() -> read(record)).hasMessageContainingAll("currency", "it is null");
    }

    @Test
    void keepsTheDeepPartsOfEntitiesThatReferToEachOtherAsText() throws IOException {
        String entities = IntStream.range(0, 20)
                .mapToObj(entity -> IntStream.range(1, 5)
                        .mapToObj(step -> "'r%d': {'$ref': '#/$defs/e%d'}".formatted(step, (entity + step) % 20))
                        .collect(Collectors.joining(
                                ",",
                                "'e" + entity + "': {'type': 'object', 'properties': {'id': {'type': 'integer'},",
                                "}}")))
                .collect(Collectors.joining(",", "{'$ref': '#/$defs/e0', '$defs': {", "}}"));

        var row = (Struct) read(framed(new SchemaSource(SchemaType.JSON, entities.replace('\'', '"')), """
                {"id": 1, "r1": {"r1": {"r1": {"r1": {"r1": {"r1": {"id": 77}}}}}}}"""))
                .value();

        assertThat(row.get("id")).isEqualTo(1L);
        assertThat(String.valueOf(plain(row))).contains("\"id\":77");
    }

    @Test
    void keepsAPartWhoseVersionANearerReferenceReplaces() throws IOException {
        String address =
                "{\"type\": \"object\", \"additionalProperties\": false, \"properties\": {\"city\": {\"type\": \"string\"}%s}}";
        String holder = "{\"type\": \"object\", \"properties\": {\"to\": {\"$ref\": \"a.json\"}%s}}";
        registry.register("first", new SchemaSource(SchemaType.JSON, address.formatted("")), false);
        registry.register("second", new SchemaSource(SchemaType.JSON, address.formatted(", \"country\": {}")), false);
        registry.register(
                "customer",
                new SchemaSource(
                        SchemaType.JSON, holder.formatted(""), List.of(new SchemaReference("a.json", "second", 1))),
                false);
        var schema = new SchemaSource(
                SchemaType.JSON,
                holder.formatted(", \"of\": {\"$ref\": \"c.json\"}"),
                List.of(new SchemaReference("a.json", "first", 1), new SchemaReference("c.json", "customer", 1)));

        var row = (Struct) read(framed(schema, """
                {"to": {"city": "A"}, "of": {"to": {"city": "B", "country": "DE"}}}""")).value();

        assertThat(row.getStruct("to").get("city")).isEqualTo("A");
        assertThat(row.getStruct("of").getString("to")).contains("DE");
    }

    @Test
    void defaultOfNullReplacesThatOfTheReference() throws IOException {
        var schema = new SchemaSource(SchemaType.JSON, """
                {"type": "object", "properties": {"size": {"anyOf": [{"$ref": "#/$defs/a"}, {"type": "null"}], "default": null}},
                 "$defs": {"a": {"type": "integer", "default": 7}}}""");

        assertThat(((Struct) read(framed(schema, "{}")).value()).get("size")).isNull();
    }

    @Test
    void roundsNoIntegerThatRefersToANumber() throws IOException {
        var schema = new SchemaSource(SchemaType.JSON, """
                {"type": ["integer", "null"], "$ref": "#/$defs/a", "$defs": {"a": {"type": "number"}}}""");

        assertThat(read(framed(schema, "9007199254740993")).value()).hasToString("9007199254740993");
    }

    @Test
    void keepsAStructWhoseConditionsOnlyRestrictItsPropertiesAndKeepsNullThatOpenApiAllows() throws IOException {
        var schema = new SchemaSource(SchemaType.JSON, """
                {"type": "object", "required": ["unit"], "if": {"properties": {"size": {"const": 1}}}, "then": {"required": ["size"]},
                 "properties": {"size": {"type": "integer"}, "unit": {"type": "string", "nullable": true, "default": "EUR"}}}""");

        var row = (Struct) read(framed(schema, "{\"size\": 1, \"unit\": null}")).value();

        assertThat(row.get("size")).isEqualTo(1L);
        assertThat(row.getWithoutDefault("unit")).isNull();
    }

    @Test
    void failsARecordWithAnUndeclaredPropertyUnlessDroppingIsAllowed() throws IOException {
        var schema = new SchemaSource(SchemaType.JSON, """
                {"type": "array", "items": {"type": "object", "properties": {"id": {"type": "integer"}}}}""");
        byte[] record = framed(schema, "[{\"id\": 1}, {\"id\": 2, \"coupon\": \"WINTER\"}]");

        assertThat(plain(read(framed(schema, "[{\"id\": 1}, {}]")).value())).hasToString("[{id=1}, {id=null}]");
        assertThatThrownBy(() -> read(record))
                .isInstanceOf(DataException.class)
                .hasMessageContainingAll("coupon", "allow.dropped.fields=true");
        assertThat(plain(converter(Map.of("allow.dropped.fields", "true"))
                        .toConnectData("t", record)
                        .value()))
                .hasToString("[{id=1}, {id=2}]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"9007199254740993", "1234567890123456770", "0.12345678901234567890123", "1e-999999999"})
    void failsANumberThatADoubleWouldRoundUnlessRoundingIsAllowed(String json) throws IOException {
        byte[] record = framed(new SchemaSource(SchemaType.JSON, "{\"type\": \"number\"}"), json);

        assertThatThrownBy(() -> read(record)).hasMessageContainingAll("would become", "allow.rounding=true");
        assertThat(converter(Map.of("allow.rounding", "true"))
                        .toConnectData("t", record)
                        .value())
                .isEqualTo(Double.valueOf(json));
    }

    @Test
    void readsDoublesAsCommonLibrariesPrintThem() throws IOException {
        List<String> texts = new ArrayList<>(List.of("0", "0.1", "19.990", "1e23", "9007199254740992", "5e-324"));
        new Random(RandomConnectData.SEED).doubles(200).forEach(fraction -> {
            double number = Math.pow(10, 60 * fraction - 30);
            texts.add(Double.toString(number));
            texts.add(new BigDecimal(number).round(new MathContext(17)).toString());
        });
        var schema = new SchemaSource(SchemaType.JSON, "{\"type\": \"array\", \"items\": {\"type\": \"number\"}}");

        assertThat(read(framed(schema, texts.toString())).value())
                .as(where(0))
                .isEqualTo(texts.stream().map(Double::valueOf).toList());
    }

    @Test
    void keepsTheQuotesOfAStringOnlyWhereOtherTypesAreAllowed() throws IOException {
        var schema = new SchemaSource(SchemaType.JSON, """
                {"type": "object", "properties": {
                  "any": {"type": "array", "items": {"type": ["string", "integer"]}},
                  "symbol": {"enum": ["5", "6", null]},
                  "text": {"anyOf": [{"type": "string", "format": "date"}, {"enum": ["5"]}]},
                  "note": {"type": "string"}}}""");

        assertThat(plain(read(framed(schema, """
                {"any": ["5", 5], "symbol": "5", "text": "5", "note": "5"}""")).value())).hasToString("{any=[\"5\", 5], symbol=5, text=5, note=5}");
        assertThatThrownBy(() -> read(framed(schema, "{\"note\": 5}"))).hasMessageContaining("5 is not a string");
    }

    @Test
    void refusesANumberThatWouldBecomeInfinity() throws IOException {
        byte[] record = framed(new SchemaSource(SchemaType.JSON, "{\"type\": \"number\"}"), "1e400");

        assertThatThrownBy(() -> read(record)).hasMessageContaining("too large");
    }

    @Test
    void readsTheSchemasOfOtherProducers() throws IOException {
        registry.register("address", new SchemaSource(SchemaType.JSON, """
                {"type": "object", "properties": {"city": {"type": "string"}}, "required": ["city"]}"""), false);
        var schema = new SchemaSource(SchemaType.JSON, """
                {"type": "object", "required": ["id"], "definitions": {"size": {"type": "integer"}}, "properties": {
                  "id": {"$ref": "#/definitions/size"},
                  "absent": {"type": "string", "default": "none"},
                  "empty": {"type": ["string", "null"], "default": "none"},
                  "mixed": {"oneOf": [{"type": "integer"}, {"type": "array"}]},
                  "parent": {"$ref": "#"},
                  "address": {"$ref": "address.json"}}}
                """, List.of(new SchemaReference("address.json", "address", 1)));

        var event = (Struct) read(framed(schema, """
                {"id": 9007199254740993, "empty": null, "mixed": [1], "parent": {"id": 2}, "address": {"city": "Oslo"}}""")).value();

        assertThat(String.valueOf(plain(event)))
                .isEqualTo(
                        "{id=9007199254740993, absent=none, empty=null, mixed=[1], parent={\"id\":2}, address={city=Oslo}}");
        assertThat(event.schema().field("id").schema()).isEqualTo(Schema.INT64_SCHEMA);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{\"n\": 128}",
                "{\"n\": 1.5}",
                "{\"n\": \"1\"}",
                "{\"n\": null}",
                "{\"n\": 1e999999999}",
                "{\"n\": 1, \"d\": 1.234}",
                "{\"n\": 1, \"d\": 1e999999999}"
            })
    void rejectsValuesThatItWouldHaveToChange(String json) throws IOException {
        Schema schema = SchemaBuilder.struct()
                .field("n", Schema.INT8_SCHEMA)
                .field("d", Decimal.builder(2).optional().build())
                .build();
        byte[] record = framed(sourceOf(write("t", schema, new Struct(schema).put("n", (byte) 1))), json);

        assertThatThrownBy(() -> read(record)).isInstanceOf(DataException.class).hasMessageContaining("field '");
    }

    @Test
    void rejectsNumbersThatJsonLacks() {
        assertThatThrownBy(() -> write("t", Schema.FLOAT64_SCHEMA, Double.NaN))
                .hasMessageContaining("JSON has no number NaN");
    }

    @Test
    void writesOpenObjectsOnRequest() throws IOException {
        Schema schema = SchemaBuilder.struct().build();

        byte[] record = converter(Map.of("object.additional.properties", "true"))
                .fromConnectData("t", schema, new Struct(schema));

        assertThat(sourceOf(Objects.requireNonNull(record)).text()).doesNotContain("additionalProperties");
    }
}
