package io.millrace.console.records;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.Record;
import org.jspecify.annotations.Nullable;

/**
 * Finds text in keys, values and headers without decoding them, so that a search passes millions of records. Letters of the
 * Latin alphabet match in both cases.
 */
final class TextFilter {
    private final byte[] wanted;

    /** @param text empty to match all records */
    TextFilter(String text) {
        this.wanted = text.getBytes(StandardCharsets.UTF_8);
        for (int i = 0; i < wanted.length; i++) {
            wanted[i] = lower(wanted[i]);
        }
    }

    boolean matches(Record entry) {
        return wanted.length == 0 || contains(entry.value()) || contains(entry.key()) || matches(entry.headers());
    }

    private boolean matches(Header[] headers) {
        for (Header header : headers) {
            if (contains(ByteBuffer.wrap(header.key().getBytes(StandardCharsets.UTF_8)))
                    || (header.value() != null && contains(ByteBuffer.wrap(header.value())))) {
                return true;
            }
        }
        return false;
    }

    private boolean contains(@Nullable ByteBuffer bytes) {
        int last = bytes == null ? -1 : bytes.limit() - wanted.length;
        for (int at = bytes == null ? 0 : bytes.position(); bytes != null && at <= last; at++) {
            int matched = 0;
            while (matched < wanted.length && lower(bytes.get(at + matched)) == wanted[matched]) {
                matched++;
            }
            if (matched == wanted.length) {
                return true;
            }
        }
        return false;
    }

    private static byte lower(byte c) {
        return c >= 'A' && c <= 'Z' ? (byte) (c + ('a' - 'A')) : c;
    }
}
