package io.millrace.metadata.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextInputTest {
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void convertsToUtf8AndRemovesTheByteOrderMark(String charset) throws IOException {
        String text = "größer \uD83D\uDE00\n".repeat(3000);

        assertThat(read(("\uFEFF" + text).getBytes(Charset.forName(charset))))
                .isEqualTo(text.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void keepsBytesWithoutAByteOrderMark() throws IOException {
        for (byte[] bytes :
                new byte[][] {{}, {(byte) 0xEF}, {(byte) 0xEF, (byte) 0xBB, 0}, {(byte) 0xFF, 0, 1}, {0, 1}}) {
            assertThat(read(bytes)).isEqualTo(bytes);
        }
    }

    @Test
    void rejectsMalformedUtf16() {
        byte[] incompleteCharacter = {(byte) 0xFF, (byte) 0xFE, 'a', 0, 'b'};

        assertThatThrownBy(() -> read(incompleteCharacter)).isInstanceOf(CharacterCodingException.class);
    }

    /** A terminal delivers one line at a time: reading ahead would delay the first one. */
    @Test
    void returnsALineBeforeTheNextOneArrives() throws IOException {
        var terminal = new InputStream() {
            private int reads;

            @Override
            public int read() {
                if (reads++ > 0) {
                    throw new IllegalStateException("the next line has not arrived yet");
                }
                return '\n';
            }

            @Override
            public int read(byte[] bytes, int offset, int length) {
                bytes[offset] = (byte) read();
                return 1;
            }
        };

        assertThat(new TextInput(terminal).read(new byte[10])).isEqualTo(1);
    }

    private static byte[] read(byte[] bytes) throws IOException {
        try (var in = new TextInput(new ByteArrayInputStream(bytes))) {
            return in.readAllBytes();
        }
    }
}
