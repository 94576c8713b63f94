package io.millrace.formats;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** Converts bytes to text: UTF-8 where they are valid UTF-8, otherwise base64. */
public final class ByteText {
    /** A multiple of three, so that base64 has no padding between pieces. */
    private static final int PIECE_BYTES = 3 << 12;

    public static final int REPLACEMENT_CHARACTER = 0xFFFD;

    private ByteText() {}

    /** Returns null if the bytes are null or long, or may be invalid. For all others, decoding is the cheapest check. */
    static @Nullable String shortText(byte @Nullable [] bytes) {
        if (bytes == null || bytes.length > PIECE_BYTES) {
            return null;
        }
        String text = new String(bytes, StandardCharsets.UTF_8);
        return text.indexOf(REPLACEMENT_CHARACTER) < 0 ? text : null;
    }

    public static boolean isUtf8(byte[] bytes) {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer in = ByteBuffer.wrap(bytes);
        CharBuffer piece = CharBuffer.allocate(Math.min(bytes.length, PIECE_BYTES));
        CoderResult result;
        do {
            result = decoder.decode(in, piece.clear(), true);
        } while (result.isOverflow());
        return !result.isError();
    }

    /** Decodes UTF-8 with little memory. */
    public static Reader reader(byte[] utf8) {
        return utf8.length <= PIECE_BYTES
                ? Reader.of(new String(utf8, StandardCharsets.UTF_8))
                : new InputStreamReader(new ByteArrayInputStream(utf8), StandardCharsets.UTF_8);
    }

    /** Writes the text, {@code base64:...} or {@code null}. */
    public static void write(byte @Nullable [] bytes, Writer out) throws IOException {
        String text = shortText(bytes);
        if (bytes == null) {
            out.write("null");
        } else if (text != null) {
            out.write(text);
        } else if (!isUtf8(bytes)) {
            out.write("base64:");
            for (int at = 0; at < bytes.length; at += PIECE_BYTES) {
                out.write(base64(Arrays.copyOfRange(bytes, at, at + Math.min(bytes.length - at, PIECE_BYTES))));
            }
        } else {
            reader(bytes).transferTo(out);
        }
    }

    /** Returns what {@link #write} writes. */
    public static String of(byte @Nullable [] bytes) {
        if (bytes == null) {
            return "null";
        }
        return TextContent.utf8(bytes).orElseGet(() -> "base64:" + base64(bytes));
    }

    private static String base64(byte[] bytes) {
        return Base64.getEncoder().encodeToString(bytes);
    }
}
