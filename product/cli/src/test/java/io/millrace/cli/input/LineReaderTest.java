package io.millrace.cli.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LineReaderTest {
    @Test
    void splitsAtLfAndCrlf() throws IOException {
        assertThat(lines("a\n\nb\r\nc\r\n\r\n")).containsExactly("a", "", "b", "c", "");
    }

    @Test
    void keepsOtherCarriageReturns() throws IOException {
        assertThat(lines("a\rb\r\r\nc\r")).containsExactly("a\rb\r", "c\r");
    }

    @Test
    void finalNewlineDoesNotStartAnotherLine() throws IOException {
        assertThat(lines("a\n")).containsExactly("a");
    }

    @Test
    void emptyInputHasNoLines() throws IOException {
        assertThat(lines("")).isEmpty();
    }

    @Test
    void readsLinesThatAreLongerThanTheBuffer() throws IOException {
        String big = "x".repeat(200_000);

        assertThat(lines(big + "\ny")).containsExactly(big, "y");
    }

    @Test
    void keepsBytesThatAreNotText() throws IOException {
        byte[] bytes = {(byte) 0xff, 0, (byte) 0xc3};

        assertThat(new LineReader(new ByteArrayInputStream(bytes), 10).next()).isEqualTo(bytes);
    }

    @Test
    void countsLinesFromOne() throws IOException {
        var reader = new LineReader(new ByteArrayInputStream("a\nb".getBytes(StandardCharsets.UTF_8)), 10);
        reader.next();
        reader.next();

        assertThat(reader.place().line()).isEqualTo(2);
    }

    @Test
    void rejectsLineAboveTheLimit() {
        var reader = new LineReader(new ByteArrayInputStream(new byte[101]), 100);

        assertThatThrownBy(reader::next)
                .isInstanceOf(RecordFormatException.class)
                .hasMessageContaining("100 bytes");
    }

    private static List<String> lines(String text) throws IOException {
        var reader = new LineReader(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)), 1 << 20);
        List<String> lines = new ArrayList<>();
        for (byte[] line = reader.next(); line != null; line = reader.next()) {
            lines.add(new String(line, StandardCharsets.UTF_8));
        }
        return lines;
    }

    @Test
    void warnsOfLinesThatEndWithCarriageReturnAlone() throws IOException {
        var reader = new LineReader(InputSamples.stream("a\rb\r"), 99);
        assertThat(InputSamples.readAll(reader)).containsExactly("a\rb\r");
        assertThat(reader.note()).isPresent();
    }
}
