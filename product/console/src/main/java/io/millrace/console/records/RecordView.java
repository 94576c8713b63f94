package io.millrace.console.records;

import io.millrace.console.view.JsonObject;
import io.millrace.formats.DecodedBytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Turns records into JSON. Keys and values come with their guessed format. */
final class RecordView {
    private static final int HEADERS_MAX = 1_000;

    private RecordView() {}

    /** @param bytesMax of the key and of the value; what is longer is cut off and marked */
    static JsonObject json(int partition, Record entry, int bytesMax) {
        List<JsonObject> headers = new ArrayList<>();
        for (Header header : entry.headers()) {
            if (headers.size() < HEADERS_MAX) {
                byte[] value = header.value();
                headers.add(new JsonObject()
                        .put("key", header.key())
                        .put("value", data(value == null ? null : ByteBuffer.wrap(value), bytesMax)));
            }
        }
        JsonObject json = new JsonObject()
                .put("partition", partition)
                .put("offset", entry.offset())
                .put("timestamp", entry.timestamp())
                .put("key", data(entry.key(), bytesMax))
                .put("value", data(entry.value(), bytesMax))
                .put("headers", headers);
        return entry.headers().length > HEADERS_MAX ? json.put("headersCut", true) : json;
    }

    /** Returns null for null, otherwise an object with either {@code text} or {@code hex}, and for a known binary format {@code decoded}. */
    static @Nullable JsonObject data(@Nullable ByteBuffer bytes, int bytesMax) {
        if (bytes == null) {
            return null;
        }
        int size = bytes.remaining();
        DecodedBytes guess = DecodedBytes.guessFromStart(bytes, bytesMax);
        byte[] shown = Utils.toArray(bytes.duplicate(), Math.min(size, bytesMax));
        JsonObject data =
                new JsonObject().put("size", size).put("cut", size > bytesMax).put("format", guess.format());
        if (guess.content() instanceof String
                || (guess.format().equals("JSON") && isExactText(shown, size > bytesMax))) {
            return data.put("text", Utils.utf8(shown));
        }
        if (!(guess.content() instanceof byte[])) {
            String decoded = JsonObject.text(guess.content());
            data.put("decoded", decoded.substring(0, Math.min(decoded.length(), bytesMax)));
        }
        return data.put("hex", HexFormat.of().formatHex(shown));
    }

    /** The JSON parser also accepts UTF-16 and some invalid UTF-8. A download could not restore those from text. */
    private static boolean isExactText(byte[] bytes, boolean cut) {
        String text = Utils.utf8(bytes);
        return text.indexOf(0) < 0 && (cut || Arrays.equals(Utils.utf8(text), bytes));
    }
}
