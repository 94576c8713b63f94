package io.millrace.cli.input;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.luben.zstd.ZstdOutputStream;
import io.millrace.cli.input.UnpackedInput.Scrutiny;
import io.millrace.system.BulkInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.util.Arrays;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Texts have one character for each byte. */
class UnpackedInputTest {
    private static byte[] packed(String codec, String text) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (OutputStream out = codec.equals("gzip") ? new GZIPOutputStream(bytes) : new ZstdOutputStream(bytes)) {
            out.write(text.getBytes(ISO_8859_1));
        }
        return bytes.toByteArray();
    }

    private static String read(InputStream in, Scrutiny scrutiny) throws IOException {
        try (var unpacked = new UnpackedInput(in, scrutiny)) {
            return new String(unpacked.readAllBytes(), ISO_8859_1);
        }
    }

    private static String read(byte[] bytes, Scrutiny scrutiny) throws IOException {
        return read(new ByteArrayInputStream(bytes), scrutiny);
    }

    /** Gives one byte at a time, as a slow pipe does. */
    private static InputStream trickle(InputStream in) {
        return new BulkInputStream() {
            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                return in.read(bytes, offset, Math.min(1, length));
            }
        };
    }

    @ParameterizedTest
    @ValueSource(strings = {"gzip", "zstd"})
    void readsJoinedFilesAndRefusesAnyThatIsCutOrFollowedByOtherBytes(String codec) throws IOException {
        var joined = new ByteArrayOutputStream();
        joined.write(packed(codec, "a\n"));
        int first = joined.size();
        joined.write(packed(codec, "b\n"));

        assertThat(read(joined.toByteArray(), Scrutiny.ALL)).isEqualTo("a\nb\n");
        assertThat(read(trickle(new ByteArrayInputStream(joined.toByteArray())), Scrutiny.ALL))
                .isEqualTo("a\nb\n");
        for (int lines : new int[] {1 << 15, 200_000}) {
            assertThat(read(packed(codec, "a\n".repeat(lines)), Scrutiny.ALL)).isEqualTo("a\n".repeat(lines));
        }
        for (int length = 4; length < joined.size() + 12; length++) {
            byte[] bytes = Arrays.copyOf(joined.toByteArray(), length);
            if (length != first && length != joined.size()) {
                assertThatThrownBy(() -> read(bytes, Scrutiny.ALL), "%d bytes", length)
                        .isInstanceOf(UnreadableInputException.class)
                        .hasMessageContaining(codec + " -t");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"PK\3\4", "BZh91AY&SY", "\u00FD7zXZ\0", "PAR1\25", "Obj\1\4", "\u0089PNG\r\n"})
    void refusesKnownFormatsAlsoWithinGzip(String start) throws IOException {
        for (byte[] bytes : List.of(start.getBytes(ISO_8859_1), packed("gzip", start))) {
            assertThatThrownBy(() -> read(bytes, Scrutiny.NONE)).hasMessageContaining("--format raw");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a\0b\n", "\10\u0096\1\n", "\u00FF\u00FE\0\0"})
    void refusesOtherBinaryInputUnlessItIsAskedFor(String text) throws IOException {
        byte[] bytes = text.getBytes(ISO_8859_1);

        assertThatThrownBy(() -> read(bytes, Scrutiny.ALL)).hasMessageContaining("binary");
        assertThatThrownBy(() -> read(packed("zstd", text), Scrutiny.IF_COMPRESSED))
                .hasMessageContaining("binary");
        assertThat(read(bytes, Scrutiny.IF_COMPRESSED)).isEqualTo(text);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "P", "PAR1\n", "BZh9\n", "caf\u00E9 \33[0m\n", "8=FIX\1\u00C3\u00A9\1", "\u00FF\u00FEa\0"})
    void passesText(String text) throws IOException {
        assertThat(read(text.getBytes(ISO_8859_1), Scrutiny.ALL)).isEqualTo(text);
    }

    @Test
    void waitsForNoMoreThanTheFirstLineOfATerminal() throws IOException {
        var waiting = new BulkInputStream() {
            @Override
            public int read(byte[] bytes, int offset, int length) {
                throw new AssertionError("waits for a second line");
            }
        };
        var terminal = new SequenceInputStream(new ByteArrayInputStream(new byte[] {'P', '\n'}), waiting);

        assertThat(new LineReader(new UnpackedInput(terminal, Scrutiny.IF_COMPRESSED), 10).next())
                .containsExactly('P');
    }
}
