package io.millrace.formats.jsonschema;

import static io.millrace.formats.jsonschema.JsonSamples.chain;
import static io.millrace.formats.jsonschema.JsonSamples.parse;
import static io.millrace.formats.jsonschema.JsonSamples.violation;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.formats.schema.ParsedSchema;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("system")
class JsonCompatibilityTest {
    /** The columns are the reader, the writer and the first problem. OPEN and CLOSED start an object with that content model. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            OPEN{}}                         | OPEN{'a':{'type':'string'}}}    |
            OPEN{'a':{'type':'string'}}}    | OPEN{}}                         | Field 'a': the reader declares it, but the writer's content model is open
            OPEN{'a':{'title':'any'}}}      | OPEN{}}                         |
            CLOSED{'a':{'type':'string'}}}  | CLOSED{}}                       |
            CLOSED{}}                       | CLOSED{'a':{'type':'string'}}}  | Field 'a': the writer allows it, but the reader's content model is closed
            OPEN{'a':{'type':'string'}}}    | CLOSED{}}                       |
            CLOSED{}}                       | OPEN{}}                         | The record: the reader has "additionalProperties": false
            OPEN{'a':{'type':'string'}}}    | OPEN{},'additionalProperties':{'type':'string'}} |
            OPEN{'a':{'type':'string'}}}    | OPEN{},'additionalProperties':{'type':'number'}} | Field 'a': the reader's type is string, but the writer's is number
            OPEN{'s_a':{'type':'string'}}}  | OPEN{},'patternProperties':{'^s_':{'type':'string'}}} |
            CLOSED{},'patternProperties':{'^s_':{'type':'string'}}} | CLOSED{'s_a':{'type':'string'}}} |
            OPEN{},'patternProperties':{'^s_':{'type':'string'}}}   | OPEN{}}  | Field '/^s_/'
            CLOSED{'a':{}},'required':['a']}            | CLOSED{}}           | Field 'a': the reader requires it and has no default
            CLOSED{'a':{'default':1}},'required':['a']} | CLOSED{}}           |
            OPEN{}}                         | OPEN{},'required':['a']}        |
            {'dependencies':{'a':['b']}}    | {'dependencies':{'a':['b','c']}} |
            {'dependencies':{'a':['b','c']}} | {'dependencies':{'a':['b']}}   | Field 'a': the reader requires [c] with it
            {'type':'number'}               | {'type':'integer'}              |
            {'type':'integer'}              | {'type':'number'}               | the reader's type is integer, but the writer's is number
            {'type':['string','null']}      | {'type':'string'}               |
            {'enum':['a','b']}              | {'const':'a'}                   |
            {'enum':['a']}                  | {'enum':['a','b']}              | the reader does not allow "b"
            {'enum':['a']}                  | {'type':'string'}               | only the values of an enum
            {'type':'string','maxLength':1} | {'enum':['a']}                  |
            {'maxLength':5}                 | {'maxLength':4}                 |
            {'maxLength':4}                 | {'maxLength':5}                 | the reader has maxLength 4, but the writer has maxLength 5
            {'minItems':1}                  | {}                              | minItems 1, but the writer has no such limit
            {'exclusiveMinimum':1}          | {'minimum':1}                   | exclusiveMinimum 1
            {'minimum':1}                   | {@4,'type':'integer','minimum':0,'exclusiveMinimum':true} |
            {'multipleOf':0.1}              | {'multipleOf':0.3}              |
            {'multipleOf':4}                | {'multipleOf':2}                | multipleOf 4
            {'items':{'type':'integer'}}    | {'items':{'type':'number'}}     | Field '[]'
            {'items':[{},{'type':'null'}]}  | {'items':[{}]}                  | Field '[1]'
            {'items':[{},{'type':'null'}]}  | {@2020,'prefixItems':[{}],'items':false} |
            {'uniqueItems':true}            | {}                              | uniqueItems
            {'oneOf':[{'type':'string','format':'date'},{'type':'string','format':'date-time'}]} | {'type':'string','format':'date'} | branches 1 and 2
            {'oneOf':[{'type':'null'},{'type':'number'}]} | {'type':['null','integer']} |
            {'type':['null','number']}      | {'anyOf':[{'type':'null'},{'type':'integer'}]} |
            {'oneOf':[OPEN{'a':{'type':'null'}}},OPEN{'b':{'type':'null'}}}]} | {'oneOf':[OPEN{'b':{'type':'null'}}}]} | branches 1 and 2
            {'oneOf':[{'type':'null'}]}     | {'oneOf':[{'type':'null'},{'type':'string'}]} | no branch of the reader's oneOf accepts the writer's string
            {'oneOf':[{'type':'null'},OPEN{'a':{'type':'integer'}}}]} | {'oneOf':[{'type':'null'},OPEN{'a':{'type':'number'}}}]} | Field 'a': the reader's type is integer
            {'allOf':[{'minimum':1}]}       | {'allOf':[{'maximum':5},{'minimum':2}]} |
            {'allOf':[{'maximum':5},{'minimum':1}]} | {'allOf':[{'minimum':1}]} | maximum 5
            OPEN{'n':{'$ref':'#'},'v':{'type':'number'}}}  | OPEN{'n':{'$ref':'#'},'v':{'type':'integer'}}} |
            OPEN{'n':{'$ref':'#'},'v':{'type':'integer'}}} | OPEN{'n':{'$ref':'#'},'v':{'type':'number'}}}  | Field 'v'
            {'pattern':'a','title':'new','connect.index':1} | {'pattern':'a','maxLength':1} |
            {'pattern':'a'}                 | {'pattern':'b'}                 | "pattern" differs between the reader and the writer, and such a change cannot be judged
            {'format':'date'}               | {}                              |
            {'not':{'$ref':'#/x'},'x':{'const':1}} | {'not':{'const':1.0},'minimum':0} |
            {'not':{'$ref':'#/x'},'x':{'const':1}} | {'not':{'$ref':'#/x'},'x':{'const':2}} | cannot be judged
            {'if':{'minimum':1},'then':{'maximum':5}} | {'if':{'minimum':1},'then':{'maximum':6}} | cannot be judged
            {@2020,'properties':{'a':{}},'unevaluatedProperties':false} | {@2020,'unevaluatedProperties':false} |
            {@2020,'allOf':[{}],'unevaluatedProperties':false} | {@2020,'allOf':[{'properties':{'a':{}}}],'unevaluatedProperties':false} | content model is closed
            {@2020,'allOf':[OPEN{'a':{}}}],'properties':{'b':{'type':'null'}},SEALED | {@2020,'allOf':[OPEN{'a':{}}}],SEALED |
            {@2020,'allOf':[OPEN{'a':{'type':'null'}}}],SEALED | {@2020,'allOf':[OPEN{}}],SEALED |
            {@2020,'anyOf':[{}],'properties':{'b':{'type':'null'}},SEALED | {@2020,'anyOf':[{}],SEALED |
            {@2020,'anyOf':[OPEN{'a':{'type':'null'}}},{}],SEALED | {@2020,'anyOf':[OPEN{'a':{}}},{}],SEALED | cannot be judged
            {@2020,'allOf':[{'prefixItems':[{}]}],'unevaluatedItems':false} | {@2020,'allOf':[{}],'unevaluatedItems':false} |
            {@2020,'allOf':[{}],'unevaluatedItems':false} | {@2020,'allOf':[{'prefixItems':[{}]}],'unevaluatedItems':false} | Field '[0]'
            {'type':'number','oneOf':[{'maximum':0},{'exclusiveMinimum':0}]} | {'type':'number','anyOf':[{'maximum':0},{'minimum':1}]} |
            {'type':'number','oneOf':[{'maximum':0},{'minimum':0}]} | {'type':'number','anyOf':[{'maximum':0},{'minimum':0}]} | branches 1 and 2
            {'oneOf':[{'type':'integer'},{'type':'number'}]} | {'anyOf':[{'type':'integer'},{'type':'number'}]} | branches 1 and 2 of the reader's oneOf
            {'oneOf':[{'type':'integer'},{'type':'string'}]} | {'anyOf':[{'type':'integer'},{'type':'string'}]} |
            {'oneOf':[{'type':'integer'},{'type':'number'}]} | {'type':'integer'} | branches 1 and 2
            {'oneOf':[{'type':'string'},{'maxLength':3}]} | {'type':'string'} | branches 1 and 2
            {'oneOf':[{'maximum':9},{'minimum':7}]} | {'type':'integer','maximum':5} |
            {'oneOf':[{'pattern':'^a'},{'pattern':'^b'}]} | {'type':'string','pattern':'^a'} |
            {'oneOf':[{'pattern':'^a'},{}]} | {'type':'string','pattern':'^a'} | branches 1 and 2
            {'oneOf':[OPEN{'a':{}}},OPEN{'b':{}}}]} | OPEN{'a':{}}} | branches 1 and 2
            {'oneOf':[OPEN{'a':{}}},OPEN{'b':{}},'required':['b']}]} | OPEN{'a':{}}} |
            {'oneOf':[CLOSED{'a':{}}},CLOSED{'b':{}}}]} | CLOSED{'a':{}}} |
            {'oneOf':[CLOSED{'a':{}}},CLOSED{'a':{},'b':{}}}]} | CLOSED{'a':{}}} | branches 1 and 2
            {'oneOf':[OPEN{'k':{'const':1}}},OPEN{'k':{'const':2}}}]} | OPEN{'k':{'const':1},'a':{}},'required':['k']} |
            {'maxProperties':2} | CLOSED{'a':{},'b':{}}} |
            {'maxProperties':1} | CLOSED{'a':{},'b':{}}} | maxProperties 1
            {'maxProperties':1} | {@2020,'allOf':[OPEN{'a':{}}}],SEALED |
            {'maxProperties':1} | CLOSED{},'patternProperties':{'a':{}}} | maxProperties 1
            {'minProperties':1} | {'required':['a']} |
            {'minProperties':2} | {'required':['a']} | minProperties 2
            {'propertyNames':{'pattern':'^a'}} | CLOSED{'a':{},'ab':{}}} |
            {'propertyNames':{'pattern':'^a'}} | CLOSED{'a':{},'b':{}}} | does not allow "b"
            {'propertyNames':false} | CLOSED{}} |
            {'uniqueItems':true} | {'maxItems':1} |
            {'uniqueItems':true} | {'maxItems':2} | uniqueItems
            {'uniqueItems':true,'maxItems':1} | {'items':[{}],'additionalItems':false} |
            {'type':'integer','title':'CONNECT.Timestamp'} | {'type':'integer','title':'CONNECT.Date'} | timestamp-millis would read the writer's date
            {'oneOf':[{'type':'null'},{'type':'integer','title':'io.debezium.time.MicroTimestamp'}]} | {'oneOf':[{'type':'null'},{'type':'integer','title':'CONNECT.Timestamp'}]} | as another value
            {'type':'integer','title':'io.debezium.time.Timestamp'} | {'type':'integer','title':'CONNECT.Timestamp'} |
            {'type':'integer','title':'CONNECT.Date'} | {'type':'integer','title':'Day'} |
            {'type':'string','title':'CONNECT.Decimal','connect.parameters':{'scale':'4'}} | {'type':'string','title':'CONNECT.Decimal','connect.parameters':{'scale':'2'}} | as another value
            {'type':'number','title':'CONNECT.Decimal','connect.parameters':{'scale':'4'}} | {'type':'number','title':'CONNECT.Decimal','connect.parameters':{'scale':'2'}} |
            {'oneOf':[{'type':'null'},{'type':'string','title':'CONNECT.Decimal'}]} | {'type':'string','title':'CONNECT.Decimal','maxLength':9} |
            """)
    void comparesSchemas(String reader, String writer, String problem) throws Exception {
        List<String> problems = parse(expand(reader)).problemsReading(parse(expand(writer)));

        if (problem == null) {
            assertThat(problems).isEmpty();
        } else {
            assertThat(problems).first().asString().contains(problem);
        }
    }

    /** The columns are the branches that stay, those of the writer, those of the reader, and a record that only the writer accepts. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'type':'null'} | {'type':'integer'} | {'type':'integer'},{'type':'number'} | 1
            {'type':'null'} | {'type':'integer'} | {'type':'integer'},{'type':'integer'} | 1
            {'type':'null'} | {'type':'integer'} | {'type':'integer'},{'anyOf':[{'type':'string'},{'type':'number'}]} | 1
            {'type':'null'} | {'type':'integer'} | {'type':'number'},{'type':'string'} |
            {'type':'null'} | {'type':'string'} | {'type':'string'},{'type':'string','pattern':'a'} | 'a'
            {'type':'null'} | {'oneOf':[{'type':'integer'}]} | {'oneOf':[{'type':'integer'},{'type':'number'}]} | 1
            {'type':'integer'} | {'type':'string'} | {'type':['string','number']} | 1
            {'type':'integer'} | {'type':'number'} | {'type':'number'},{'type':'string'} |
            {'type':'integer'} | {'type':'number'} | {'type':['number','string']} |
            {'maximum':5} | {'minimum':3} | {'minimum':1} | 2
            {'maximum':5} | {'minimum':3,'maximum':8} | {'minimum':3,'maximum':9} |
            {'const':'a'} | {'const':'b'} | {'enum':['a','b']} | 'a'
            OPEN{},'required':['a']} | OPEN{'k':{'enum':[1,2]}},'required':['k']} | OPEN{'k':{'const':1}},'required':['k']},OPEN{'k':{'const':2}},'required':['k']} |
            CLOSED{'id':{},'a':{}}} | CLOSED{'id':{},'b':{}}} | CLOSED{'id':{},'b':{},'c':{}}} |
            CLOSED{'id':{},'a':{}}} | CLOSED{'id':{},'b':{}}} | CLOSED{'id':{},'b':{}}},CLOSED{'id':{},'c':{}}} |
            CLOSED{'id':{},'a':{}}} | CLOSED{'id':{},'b':{}}} | CLOSED{'id':{},'b':{},'a':{}}} | {'a':1}
            OPEN{},'required':['a']} | OPEN{},'required':['b']} | OPEN{},'required':['b']},OPEN{},'required':['c']} |
            OPEN{},'required':['a']} | OPEN{},'required':['b']} | OPEN{}} | {'a':1}
            OPEN{'k':{'const':1},'a':{}}} | OPEN{'k':{'const':2}}} | OPEN{'k':{'const':2}}},OPEN{'k':{'const':3}}} |
            OPEN{'k':{'const':1}},'required':['k']} | {'type':'null'} | {'type':'null'},OPEN{'k':{'const':2}}} |
            OPEN{'k':{'const':1}},'required':['k']} | OPEN{'k':{'const':2}}} | OPEN{'k':{'enum':[1,2]}}} | {'k':1}
            """)
    void refusesOnlyNewOverlapsOfAOneOf(String kept, String before, String after, String lost) throws Exception {
        ParsedSchema writer = parse(expand("{'oneOf':[" + kept + "," + before + "]}"));
        ParsedSchema reader = parse(expand("{'oneOf':[" + kept + "," + after + "]}"));

        if (lost == null) {
            assertThat(reader.problemsReading(writer)).isEmpty();
        } else {
            assertThat(violation(writer, lost)).isEmpty();
            assertThat(violation(reader, lost)).isNotEmpty();
            assertThat(reader.problemsReading(writer)).isNotEmpty();
        }
    }

    /** The columns are the writer's field k, its required fields, the reader's branches, and the problem with anyOf and with oneOf. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'enum':[1,2]}     | 'k' | K1}},K2}}                        | |
            {'enum':[1,2,3]}   | 'k' | K1}},OPEN{'k':{'not':{'const':1}}}},{'type':'null'} | |
            {'enum':[1,2,3]}   | 'k' | K1}},{'oneOf':[K2}},K3}}]}       | |
            {'type':'boolean'} | 'k' | Ktrue}},Kfalse}}                 | |
            {'anyOf':[{'const':1},{'type':'null'}]} | 'k' | K1}},Knull}} | |
            {'enum':[1,2,3],'maximum':2} | 'k' | K1}},K2}}              | |
            {'enum':[1,2]}     | 'k' | K1}},K2}},{'required':['other']} | |
            {'enum':[1,2]}     | 'k' | K1,'next':{'$ref':'#'}}},K2,'next':{'$ref':'#'}}} | |
            {'enum':[1,2]}     | 'k','b' | K1}},K2,'b':{'const':true}}},K2,'b':{'const':false}}} | |
            {'enum':[1,2]}     | 'b' | K1}},K2},'required':['k']}       | |
            {'enum':[1,2]}     | 'b' | K1}},K2}}                        | | may match the writer's object if 'k' is absent
            {'enum':[1,2]}     | 'k' | K1}},K2}},K2},'not':{'required':['b']}} | | may match the writer's object if 'k' is 2
            {'enum':[1,2]}     | 'b' | K1},'required':['k']},K2},'required':['k']} | 'k' is absent | 'k' is absent
            {'enum':[1,2,3]}   | 'k' | K1}},K2}}                        | 'k' is 3 | 'k' is 3
            {'enum':[1,2]}     | 'k' | K1}},K2},'required':['next']}    | Field 'next' | Field 'next'
            {'type':'integer'} | 'k' | K1}},K2}}                        | Field 'k' | Field 'k'
            """)
    void splitsObjectByTheValuesOfAField(String field, String required, String branches, String ofAnyOf, String ofOneOf)
            throws Exception {
        ParsedSchema writer = parse(expand("CLOSED{'k':%s,'b':{'type':'boolean'},'next':{'$ref':'#'}},'required':[%s]}"
                .formatted(field, required)));
        for (String keyword : List.of("anyOf", "oneOf")) {
            String reader = "{'" + keyword + "':[" + branches.replaceAll("K(\\w+)", "OPEN{'k':{'const':$1}") + "]}";
            List<String> problems = parse(expand(reader)).problemsReading(writer);
            String expected = keyword.equals("anyOf") ? ofAnyOf : ofOneOf;

            if (expected == null) {
                assertThat(problems).as(keyword).isEmpty();
            } else {
                assertThat(problems).as(keyword).first().asString().contains(expected);
            }
        }
    }

    @Test
    void splitsObjectIntoHundredsOfBranches() throws Exception {
        List<Integer> values = IntStream.range(0, 200).boxed().toList();
        String object = expand("CLOSED{'k':{'enum':%s},'id':{'type':'string'}},'required':['k']}");
        ParsedSchema split = parse("{'oneOf':"
                + values.stream().map(value -> object.formatted(List.of(value))).toList() + "}");

        assertThat(split.problemsReading(parse(object.formatted(values)))).isEmpty();
    }

    @Test
    void replacesAnyOfByOneOfOnlyIfARequiredFieldTellsTheBranchesApart() throws Exception {
        String events = expand("{'%s':[OPEN{'kind':{'const':'a'}}},OPEN{'kind':{'const':'b'}},'required':['%s']}]}");

        assertThat(parse(events.formatted("oneOf", "kind")).problemsReading(parse(events.formatted("anyOf", "kind"))))
                .isEmpty();
        assertThat(parse(events.formatted("oneOf", "id")).problemsReading(parse(events.formatted("anyOf", "id"))))
                .singleElement()
                .asString()
                .contains("branches 1 and 2");
    }

    @Test
    void findsChangeInReferencedSchema() throws Exception {
        String order = "{'properties':{'price':{'$ref':'money.json'}}}";

        assertThat(parse(order, "money.json", "{'type':'integer'}")
                        .problemsReading(parse(order, "money.json", "{'type':'number'}")))
                .containsExactly("Field 'price': the reader's type is integer, but the writer's is number");
    }

    @Test
    void comparesSharedDefinitionOnce() throws Exception {
        String link = "{'properties':{'a':NEXT,'b':NEXT}}";
        ParsedSchema integers = parse(chain(60, link, "{'type':'integer'}"));
        ParsedSchema numbers = parse(chain(60, link, "{'type':'number'}"));

        assertThat(numbers.problemsReading(integers)).isEmpty();
        assertThat(integers.problemsReading(numbers)).hasSize(1);
    }

    @Test
    void addsBranchToHundredsOfEventTypes() throws Exception {
        List<String> events = IntStream.range(0, 300)
                .mapToObj(event -> IntStream.range(0, 20)
                        .mapToObj(field -> "'f" + (event + field) + "':{'type':'string'}")
                        .collect(Collectors.joining(",", expand("CLOSED{"), "},'required':['f" + event + "']}")))
                .toList();
        ParsedSchema older = parse("{'oneOf':" + events.subList(1, events.size()) + "}");
        ParsedSchema newer = parse("{'oneOf':" + events + "}");

        assertThat(newer.problemsReading(older)).isEmpty();
        assertThat(violation(newer, "{'f299':'x','f318':'x'}")).isEmpty();
    }

    @Test
    void boundsTheComparison() throws Exception {
        String link = "{'items':NEXT}";
        ParsedSchema deep = parse(chain(2_000, link, "{'type':'integer'}"));
        String combinations = "{'anyOf':[{'minimum':1},{'minimum':2}]},".repeat(40) + "{'anyOf':[{'maximum':5}]}";

        assertThat(deep.problemsReading(parse(deep.canonical()))).isEmpty();
        assertThat(deep.problemsReading(parse(chain(2_000, link, "{}"))))
                .singleElement()
                .asString()
                .contains("too complex");
        assertThat(parse("{'maximum':9}").problemsReading(parse("{'allOf':[" + combinations + "]}")))
                .singleElement()
                .asString()
                .contains("too complex");
    }

    private static String expand(String schema) {
        return schema.replace("SEALED", "'unevaluatedProperties':false}")
                .replace("CONNECT.", "org.apache.kafka.connect.data.")
                .replace("OPEN", "{'type':'object','properties':")
                .replace("CLOSED", "{'type':'object','additionalProperties':false,'properties':");
    }
}
