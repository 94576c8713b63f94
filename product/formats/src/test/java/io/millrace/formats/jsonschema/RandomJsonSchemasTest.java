package io.millrace.formats.jsonschema;

import static io.millrace.formats.jsonschema.JsonSamples.parse;
import static io.millrace.formats.jsonschema.JsonSamples.quoted;
import static io.millrace.formats.jsonschema.JsonSamples.violation;
import static org.assertj.core.api.Assertions.assertThat;

import com.networknt.schema.InputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.millrace.formats.schema.ParsedSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("system")
class RandomJsonSchemasTest {
    private static final long SEED = Long.getLong("seed", 1);
    private static final int ROUNDS = Integer.getInteger("rounds", 100);
    /** S stands for a subschema. The library also applies uniqueItems to objects, so those have one field at most. */
    private static final List<List<String>> KEYWORDS = List.of(
            List.of(
                    "'type':'object'",
                    "'type':'array'",
                    "'type':['string','null']",
                    "'type':'number'",
                    "'type':'integer'"),
            List.of("'enum':[1,'a',null]", "'enum':[1,'a',{},[]]", "'const':1"),
            List.of("'minimum':1", "'exclusiveMinimum':1", "'maximum':1.5", "'exclusiveMaximum':2"),
            List.of("'multipleOf':2", "'multipleOf':0.5", "'multipleOf':1"),
            List.of("'minLength':1", "'maxLength':1", "'pattern':'a'", "'pattern':'b'"),
            List.of("'properties':{'a':S}", "'properties':{'a':S,'b':S}", "'properties':{'b':S}"),
            List.of("'patternProperties':{'a':S}", "'patternProperties':{'a':S,'b':S}", "'propertyNames':S"),
            List.of("'additionalProperties':S", "'additionalProperties':false", "'unevaluatedProperties':S"),
            List.of("'required':['a']", "'required':['a','b']", "'maxProperties':1"),
            List.of("'dependentRequired':{'a':['b']}", "'dependentSchemas':{'a':S}"),
            List.of("'items':S", "'prefixItems':[S]", "'prefixItems':[S,S],'items':S", "'unevaluatedItems':S"),
            List.of(
                    "'maxItems':1",
                    "'minItems':1",
                    "'uniqueItems':true,'maxProperties':1",
                    "'contains':S",
                    "'contains':S,'maxContains':1"),
            List.of("'anyOf':[S,S]", "'anyOf':[S,S,S]", "'oneOf':[S,S]"),
            List.of("'allOf':[S,S]", "'allOf':[S]", "'not':S", "'if':S,'then':S,'else':S"));

    private final Random random = new Random(SEED);

    @Test
    void validationAgreesWithTheUnchangedLibrary() throws Exception {
        SchemaRegistry library = SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12);
        List<String> values = values();
        for (int i = 0; i < ROUNDS; i++) {
            String text = schema(random.nextLong());
            ParsedSchema schema = parse(text);
            Schema expected = library.getSchema(quoted(text));
            for (String value : values) {
                assertThat(violation(schema, value).isEmpty())
                        .as("seed %d: %s with %s", SEED, text, value)
                        .isEqualTo(expected.validate(quoted(value), InputFormat.JSON)
                                .isEmpty());
            }
        }
    }

    @Test
    void compatibleReaderAcceptsAllRecordsOfTheWriter() throws Exception {
        List<String> values = values();
        int changedAndCompatible = 0;
        for (int i = 0; i < 2 * ROUNDS; i++) {
            long shape = random.nextLong();
            String reader = schema(shape).replace("oneOf", "anyOf");
            String writer = schema(shape);
            ParsedSchema read = parse(reader);
            ParsedSchema written = parse(writer);
            assertThat(written.problemsReading(parse(written.normalized())))
                    .as("seed %d: %s", SEED, writer)
                    .isEmpty();
            if (!reader.equals(writer) && read.problemsReading(written).isEmpty()) {
                changedAndCompatible++;
                assertReads(read, written, values);
            }
        }
        assertThat(changedAndCompatible).isGreaterThan(ROUNDS / 10);
    }

    @Test
    void compatibleOneOfAcceptsAllRecordsOfTheAnyOfThatItReplaces() throws Exception {
        assertCompatibleReadersAcceptAllRecords(() -> {
            String branches = "[" + subschema(random.nextLong(), 1) + "," + subschema(random.nextLong(), 1) + "]";
            return List.of(
                    "'oneOf':" + branches.replace("oneOf", "anyOf"), "'anyOf':" + branches.replace("oneOf", "anyOf"));
        });
    }

    @Test
    void compatibleReaderWithUnevaluatedKeywordsAcceptsAllRecords() throws Exception {
        assertCompatibleReadersAcceptAllRecords(() -> {
            long shape = random.nextLong();
            return Stream.generate(() -> "'unevaluatedProperties':false,'unevaluatedItems':false,'allOf':["
                            + subschema(shape, 1).replace("oneOf", "anyOf") + ","
                            + subschema(~shape, 2).replace("oneOf", "anyOf") + "]")
                    .limit(2)
                    .toList();
        });
    }

    @Test
    void compatibleSplitAcceptsAllRecordsOfTheObject() throws Exception {
        assertCompatibleReadersAcceptAllRecords(() -> {
            long shape = random.nextLong();
            UnaryOperator<String> object =
                    values -> "'type':'object','properties':{'a':{'enum':[%s]},'b':%s},'required':[%s]"
                            .formatted(
                                    values,
                                    subschema(shape, 2).replace("oneOf", "anyOf"),
                                    pick(random, List.of("'a'", "'a'", "'a'", "'a','b'", "")));
            List<String> branches = Stream.of("1", "'a'", "null")
                    .map(value -> pick(random, List.of(value, value, value, value, value + ",2", "1,null")))
                    .map(values -> "{" + object.apply(values) + "}")
                    .toList();
            return List.of(pick(random, List.of("'oneOf':", "'anyOf':")) + branches, object.apply("1,'a',null"));
        });
    }

    /** @param pairs generates the keywords of a reader and a writer */
    private void assertCompatibleReadersAcceptAllRecords(Supplier<List<String>> pairs) throws Exception {
        List<String> values = values();
        int changedAndCompatible = 0;
        for (int i = 0; i < 2 * ROUNDS; i++) {
            List<String> pair = pairs.get();
            String start = "{@2020,'$defs':{'list':{'properties':{'a':{'$ref':'#/$defs/list'}}}},";
            ParsedSchema read = parse(start + pair.getFirst() + "}");
            ParsedSchema written = parse(start + pair.getLast() + "}");
            if (!pair.getFirst().equals(pair.getLast())
                    && read.problemsReading(written).isEmpty()) {
                changedAndCompatible++;
                assertReads(read, written, values);
            }
        }
        assertThat(changedAndCompatible).isGreaterThan(ROUNDS / 10);
    }

    private static void assertReads(ParsedSchema read, ParsedSchema written, List<String> values) {
        for (String value : values) {
            if (violation(written, value).isEmpty()) {
                assertThat(violation(read, value))
                        .as("seed %d: %s reads %s of %s", SEED, read.canonical(), value, written.canonical())
                        .isEmpty();
            }
        }
    }

    /** Schemas of the same shape are similar. */
    private String schema(long shape) {
        return "{@2020,'allOf':[" + subschema(shape, 0)
                + "],'$defs':{'list':{'properties':{'a':{'$ref':'#/$defs/list'},'b':" + subschema(~shape, 2) + "}}}}";
    }

    private String subschema(long shapeSeed, int depth) {
        Random shape = new Random(shapeSeed);
        if (depth > 2 || (depth > 0 && shape.nextInt(6) == 0)) {
            return pick(shape, List.of("true", "false", "{'type':'integer'}", "{'$ref':'#/$defs/list'}"));
        }
        List<String> keywords = new ArrayList<>();
        for (List<String> choices : KEYWORDS) {
            Random own = new Random(shape.nextLong());
            if ((own.nextInt(5) == 0) != (random.nextInt(60) == 0)) {
                StringBuilder keyword = new StringBuilder();
                for (String piece : pick(own, choices).splitWithDelimiters("\\bS\\b", -1)) {

                    keyword.append(piece.equals("S") ? subschema(own.nextLong(), depth + 1) : piece);
                }
                keywords.add(keyword.toString());
            }
        }
        return "{" + String.join(",", keywords) + "}";
    }

    private String pick(Random shape, List<String> choices) {
        int usual = shape.nextInt(choices.size());
        return choices.get(random.nextInt(8) == 0 ? random.nextInt(choices.size()) : usual);
    }

    private List<String> values() {
        List<String> values =
                new ArrayList<>(List.of("null", "true", "0", "1", "1.5", "2", "1.25", "''", "'a'", "'bb'", "[]", "{}"));
        List<String> containers =
                List.of("[%s]", "[%s,%s]", "{'a':%s}", "{'b':%s}", "{'a':%s,'b':%s}", "{'ab':%s}", "{'c':%s}");
        for (int i = 0; i < 70; i++) {
            values.add(containers
                    .get(i % containers.size())
                    .formatted(values.get(random.nextInt(values.size())), values.get(random.nextInt(12))));
        }
        for (String discriminator : List.of("1", "'a'", "null")) {
            values.add("{'a':" + discriminator + "}");
            values.add("{'a':" + discriminator + ",'b':" + values.get(random.nextInt(12)) + "}");
        }
        return values;
    }
}
