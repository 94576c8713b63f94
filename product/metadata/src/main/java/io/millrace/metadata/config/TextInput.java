package io.millrace.metadata.config;

import io.millrace.system.BulkInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.SequenceInputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads text as UTF-8, as editors save it: removes a byte-order mark, and converts UTF-16 if the mark says so. Other bytes pass
 * unchanged. Never reads ahead, because the input may be a terminal.
 */
public final class TextInput extends InputStream {
    /** Byte-order marks, with one character per byte. */
    private static final Map<String, Charset> MARKS = Map.of(
            "\u00EF\u00BB\u00BF", StandardCharsets.UTF_8,
            "\u00FF\u00FE", StandardCharsets.UTF_16LE,
            "\u00FE\u00FF", StandardCharsets.UTF_16BE);

    private final InputStream in;
    private @Nullable InputStream text;

    public TextInput(InputStream in) {
        this.in = in;
    }

    /** Reads a file. Text in an unknown encoding is not an error here: check with {@link #isGarbled} where it matters. */
    public static String read(Path file) throws IOException {
        try (var in = new TextInput(Files.newInputStream(file))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Whether a text was in another encoding than UTF-8, so that characters are lost. */
    public static boolean isGarbled(String text) {
        return text.indexOf('\uFFFD') >= 0 || text.indexOf('\0') >= 0;
    }

    @Override
    public int read() throws IOException {
        return text().read();
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        return text().read(bytes, offset, length);
    }

    @Override
    public void close() throws IOException {
        in.close();
    }

    private InputStream text() throws IOException {
        if (text == null) {
            text = skipMark(in);
        }
        return text;
    }

    /** Reads one byte at a time, and stops as soon as the bytes cannot be a byte-order mark. */
    private static InputStream skipMark(InputStream in) throws IOException {
        String first = "";
        while (mayBecomeMark(first)) {
            int next = in.read();
            if (next < 0) {
                break;
            }
            first += (char) next;
            Charset charset = MARKS.get(first);
            if (charset != null) {
                return charset.equals(StandardCharsets.UTF_8) ? in : new Utf8Converter(in, charset);
            }
        }
        return new SequenceInputStream(new ByteArrayInputStream(first.getBytes(StandardCharsets.ISO_8859_1)), in);
    }

    private static boolean mayBecomeMark(String first) {
        return MARKS.keySet().stream().anyMatch(mark -> mark.startsWith(first));
    }

    /** Converts text to UTF-8. Throws an {@link IOException} if it is malformed. */
    private static final class Utf8Converter extends BulkInputStream {
        private static final int BLOCK_CHARS = 8192;

        private final Reader reader;
        private final char[] block = new char[BLOCK_CHARS + 1];
        private ByteArrayInputStream converted = new ByteArrayInputStream(new byte[0]);

        Utf8Converter(InputStream in, Charset charset) {
            reader = new InputStreamReader(in, charset.newDecoder());
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            return fill() ? converted.read(bytes, offset, length) : -1;
        }

        private boolean fill() throws IOException {
            while (converted.available() == 0) {
                int length = reader.read(block, 0, BLOCK_CHARS);
                if (length < 0) {
                    return false;
                }
                if (Character.isHighSurrogate(block[length - 1])) {
                    // There is a second half: the decoder rejects surrogates without one.
                    block[length++] = (char) reader.read();
                }
                converted = new ByteArrayInputStream(new String(block, 0, length).getBytes(StandardCharsets.UTF_8));
            }
            return true;
        }
    }
}
