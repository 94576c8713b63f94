package io.millrace.cli.input;

import static io.millrace.cli.input.InputSamples.readAll;
import static io.millrace.cli.input.InputSamples.stream;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JsonArrayReaderTest {
    @Test
    void keepsTheSpellingOfEachElement() throws IOException {
        assertThat(readAll(new JsonArrayReader(
                        stream("[\r\n {\"a\": [1e3, -0.0, 2.50],\n \"b\": \"😀\"}, [], 7, null]\n"), 99)))
                .containsExactly("{\"a\":[1e3,-0.0,2.50],\"b\":\"😀\"}", "[]", "7", "null");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            [1,/2,/{"a":}]   | Element 3 in line 3: it is not valid JSON
            [1,2,,]          | Element 3 in line 1: it is not valid JSON
            [1,/{"a":1       | Element 2 in line 2: the input ends before the array is closed
            [{}              | Element 2 in line 1: the input ends before the array is closed
            [1]/[2]          | Line 2: it has text after the end of the array
            /{"items":[1]}   | Line 2: it does not start a JSON array
            [1,[1,2,3,4,5,6]] | Element 2 in line 1: it is longer than 10 bytes
            """)
    void namesTheBadElement(String lines, String expected) throws IOException {
        assertThat(readAll(new JsonArrayReader(stream(lines.replace('/', '\n')), 10))
                        .getLast())
                .startsWith(expected);
    }

    @Test
    void givesNoAdviceAboutTheParser() throws IOException {
        assertThat(readAll(new JsonArrayReader(stream("[NaN]"), 99)))
                .containsExactly("Element 1 in line 1: it is not valid JSON: JSON has no number NaN");
    }

    @Test
    void returnsAnElementBeforeTheRestArrives() throws IOException {
        InputStream blocked = new InputStream() {
            @Override
            public int read() {
                throw new AssertionError("read ahead");
            }

            @Override
            public int read(byte[] bytes, int offset, int length) {
                return read();
            }
        };

        assertThat(new LinesOrArrayReader(new SequenceInputStream(stream(" [{\"a\":1}"), blocked), 99).next())
                .asString()
                .isEqualTo("{\"a\":1}");
    }

    @Test
    void readsLinesUnlessAnArrayComesFirst() throws IOException {
        assertThat(readAll(new LinesOrArrayReader(stream("\n{}\n[1]"), 99))).containsExactly("{}", "[1]");
        assertThat(readAll(new LinesOrArrayReader(stream("\n[{}, {}]"), 99))).containsExactly("{}", "{}");
    }

    @ParameterizedTest
    @ValueSource(strings = {"// a\r{}\r \r\n{}\r\n", "// a\n[{}, {},]\n"})
    void skipsCommentsAndTrailingCommas(String text) throws IOException {
        assertThat(readAll(new LinesOrArrayReader(stream(text), 99))).containsExactly("{}", "{}");
    }
}
