package io.millrace.formats;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Finds the UTF-8 bytes of a text in a key, value or header, without decoding it. */
public final class TextSearch {
    private final byte[] wanted;
    private final boolean ignoresCase;

    /** @param ignoresCase whether letters of the Latin alphabet match in both cases */
    public TextSearch(String text, boolean ignoresCase) {
        this.ignoresCase = ignoresCase;
        this.wanted = text.getBytes(StandardCharsets.UTF_8);
        for (int i = 0; i < wanted.length; i++) {
            wanted[i] = folded(wanted[i]);
        }
    }

    public boolean isEmpty() {
        return wanted.length == 0;
    }

    public boolean isIn(@Nullable ByteBuffer bytes) {
        if (bytes == null) {
            return false;
        }
        for (int at = bytes.position(); at <= bytes.limit() - wanted.length; at++) {
            int matched = 0;
            while (matched < wanted.length && folded(bytes.get(at + matched)) == wanted[matched]) {
                matched++;
            }
            if (matched == wanted.length) {
                return true;
            }
        }
        return false;
    }

    private byte folded(byte c) {
        return ignoresCase && c >= 'A' && c <= 'Z' ? (byte) (c + ('a' - 'A')) : c;
    }
}
