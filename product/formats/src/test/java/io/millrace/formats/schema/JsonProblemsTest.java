package io.millrace.formats.schema;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonProblemsTest {
    private static final ObjectReader READER = SchemaJson.reader(5)
            .with(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .with(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .forType(Object.class);

    /** Jackson has one parser for characters and one for bytes. Returns nothing for valid JSON. */
    private static List<String> problems(String text) {
        List<String> problems = new ArrayList<>();
        for (boolean asBytes : List.of(false, true)) {
            try {
                var _ = asBytes ? READER.readValue(text.getBytes(UTF_8)) : READER.readValue(text);
            } catch (IOException | NumberFormatException e) {
                problems.add(JsonProblems.describe(e));
            }
        }
        return problems;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {"a":[1,       | it ends too early
            ``             | it is empty
            {} {}          | more text follows the first value
            {"a":1,"a":2}  | the field 'a' is repeated
            {"a":1]        | ']' has no matching opening bracket
            {"a":None}     | 'None' is not a value. Text needs double quotes
            [NaN]          | JSON has no number NaN
            [007]          | a number must not start with 0. Text needs double quotes
            [1.]           | a number is malformed at ']'
            [1e9999999999] | a number is out of range
            {'a':1}        | expected a name in double quotes, but found a single quote
            {"a" 1}        | expected a colon, but found '1'
            [1 2]          | expected a comma or a closing bracket, but found '2'
            [1,,2]         | expected a value, but found ','
            [1 /* x */]    | JSON has no comments
            "a\tb"         | a string has the control character U+0009. Escape it, or close the string
            "C:\\data"     | a backslash stands before 'd'. Write a backslash as \\\\
            [[[[[[]]]]]]   | it has more than 5 levels
            """)
    void namesTheMistake(String json, String expected) {
        assertThat(problems(json)).containsExactly(expected, expected);
    }

    /** Fails if a new version of Jackson has changed a message. */
    @Test
    void hasARuleForEveryChangedCharacter() {
        String json = "{\"a\":[-1.5e3,true,\"\\u00e4\\n\"],\"b\":null} ";
        for (int at = 0; at < json.length(); at++) {
            for (char other : "{}[]:,\"'\\/+-.0eNx# \n\0\177ä“\u00A0\uFEFF".toCharArray()) {
                String changed = json.substring(0, at) + other + json.substring(at + 1);
                assertThat(problems(changed)).as(changed).doesNotContain(JsonProblems.UNKNOWN);
            }
            assertThat(problems(json.substring(0, at))).doesNotContain(JsonProblems.UNKNOWN);
        }
    }
}
