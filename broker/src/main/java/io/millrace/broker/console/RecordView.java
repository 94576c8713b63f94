package io.millrace.broker.console;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.Record;
import org.jspecify.annotations.Nullable;

/** Turns records into JSON. Bytes that are not UTF-8 text are shown as hexadecimal numbers. */
final class RecordView {
    private static final int HEADERS_MAX = 100;
    private static final int HEADER_BYTES_MAX = 1_000;

    private RecordView() {}

    /** @param bytesMax of the key and of the value; what is longer is cut off and marked */
    static JsonObject json(int partition, Record entry, int bytesMax) {
        List<JsonObject> headers = new ArrayList<>();
        for (Header header : entry.headers()) {
            if (headers.size() < HEADERS_MAX) {
                byte[] value = header.value();
                headers.add(new JsonObject()
                        .put("key", header.key())
                        .put("value", data(value == null ? null : ByteBuffer.wrap(value), HEADER_BYTES_MAX)));
            }
        }
        return new JsonObject()
                .put("partition", partition)
                .put("offset", entry.offset())
                .put("timestamp", entry.timestamp())
                .put("key", data(entry.key(), bytesMax))
                .put("value", data(entry.value(), bytesMax))
                .put("headers", headers);
    }

    /** Returns null for null, otherwise an object with either {@code text} or {@code hex}. */
    static @Nullable JsonObject data(@Nullable ByteBuffer bytes, int bytesMax) {
        if (bytes == null) {
            return null;
        }
        int size = bytes.remaining();
        ByteBuffer shown = bytes.slice(bytes.position(), Math.min(size, bytesMax));
        JsonObject data = new JsonObject().put("size", size).put("cut", size > bytesMax);
        String text = text(shown, size <= bytesMax);
        if (text != null) {
            return data.put("text", text);
        }
        byte[] raw = new byte[shown.remaining()];
        shown.get(0, raw);
        return data.put("hex", HexFormat.of().formatHex(raw));
    }

    /** Returns null if the bytes are not text. */
    private static @Nullable String text(ByteBuffer bytes, boolean complete) {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        CharBuffer chars = CharBuffer.allocate(bytes.remaining());
        CoderResult result = decoder.decode(bytes.duplicate(), chars, complete);
        String text = chars.flip().toString();
        boolean hasNul = text.indexOf('\0') >= 0;
        return result.isError() || hasNul ? null : text;
    }
}
