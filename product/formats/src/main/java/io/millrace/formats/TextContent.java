package io.millrace.formats;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import org.apache.kafka.common.utils.Utils;

/** Recognises UTF-8 text. */
final class TextContent {
    private static final int ESCAPE = 0x1b;

    private TextContent() {}

    /** Empty if the bytes are not UTF-8, or contain NUL. */
    static Optional<String> read(byte[] bytes) {
        return utf8(bytes).filter(text -> text.indexOf(0) < 0);
    }

    /** Empty if the bytes are not UTF-8. */
    static Optional<String> utf8(byte[] bytes) {
        String text = Utils.utf8(bytes);
        return Arrays.equals(Utils.utf8(text), bytes) ? Optional.of(text) : Optional.empty();
    }

    /** As {@link #read}, but also empty with control characters that are unusual in text and usual in binary formats. */
    static Optional<String> printable(byte[] bytes) {
        return mayBePrintable(ByteBuffer.wrap(bytes)) ? read(bytes) : Optional.empty();
    }

    /** Returns false for such control characters, and for a first byte with which UTF-8 cannot begin, as that of a map in MessagePack. */
    static boolean mayBePrintable(ByteBuffer bytes) {
        for (int at = bytes.position(); at < bytes.limit(); at++) {
            byte c = bytes.get(at);
            if (c >= 0 && c < ' ' && c != '\t' && c != '\n' && c != '\r' && c != ESCAPE) {
                return false;
            }
        }
        return !bytes.hasRemaining() || (bytes.get(bytes.position()) & 0xC0) != 0x80;
    }
}
