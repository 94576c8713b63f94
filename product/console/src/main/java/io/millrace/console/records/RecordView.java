package io.millrace.console.records;

import io.millrace.console.view.JsonObject;
import io.millrace.formats.DecodedBytes;
import io.millrace.formats.DecodedJson;
import io.millrace.formats.Decoding;
import io.millrace.formats.RecordDecoding;
import io.millrace.formats.registry.RecordPart;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * Turns records into JSON, with their keys and values decoded.
 *
 * @param bytesMax of the key and of the value; what is longer is cut off and marked
 */
record RecordView(RecordDecoding decoding, int bytesMax) {
    private static final int HEADERS_MAX = 1_000;

    JsonObject json(int partition, Record entry) {
        List<Header> all = Arrays.asList(entry.headers());
        List<JsonObject> headers = all.stream()
                .limit(HEADERS_MAX)
                .map(header -> new JsonObject().put("key", header.key()).put("value", header(header.value())))
                .toList();
        JsonObject json = new JsonObject()
                .put("partition", partition)
                .put("offset", entry.offset())
                .put("timestamp", entry.timestamp())
                .put("key", part(RecordPart.KEY, entry.key(), all))
                .put("value", part(RecordPart.VALUE, entry.value(), all))
                .put("headers", headers);
        return all.size() > HEADERS_MAX ? json.put("headersCut", true) : json;
    }

    private @Nullable JsonObject header(byte @Nullable [] value) {
        return value == null
                ? null
                : data(ByteBuffer.wrap(value), DecodedBytes.guessFromStart(ByteBuffer.wrap(value), bytesMax));
    }

    private @Nullable JsonObject part(RecordPart part, @Nullable ByteBuffer bytes, List<Header> headers) {
        return bytes == null ? null : data(bytes, decoding.preview(part, bytes, headers, bytesMax));
    }

    /** Returns an object with either {@code text} or {@code hex}, and for a decoded binary format also {@code decoded}. */
    private JsonObject data(ByteBuffer bytes, DecodedBytes decoded) {
        int size = bytes.remaining();
        String format = decoded.format();
        byte[] shown = Utils.toArray(bytes.duplicate(), Math.min(size, bytesMax));
        JsonObject data =
                new JsonObject().put("size", size).put("cut", size > bytesMax).put("format", format);
        if (format.equals(DecodedBytes.TEXT)
                || (format.equals(DecodedBytes.JSON) && isExactText(shown, size > bytesMax))) {
            // A cut within a character must not become U+FFFD.
            CharBuffer text = CharBuffer.allocate(shown.length);
            StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(shown), text, false);
            return data.put("text", text.flip().toString());
        }
        Optional.ofNullable(decoded.schemaId()).ifPresent(id -> data.put("schema", id.toString()));
        Optional.ofNullable(decoded.warning()).ifPresent(problem -> data.put("problem", problem));
        if (!format.equals(DecodedBytes.BINARY) && !format.equals(Decoding.HEX.label())) {
            DecodedJson json = DecodedJson.of(decoded, bytes, bytesMax);
            data.put("decoded", json.text());
            if (json.cut()) {
                data.put("decodedCut", true);
            }
        }
        return data.put("hex", HexFormat.of().formatHex(shown));
    }

    /** The JSON parser also accepts UTF-16 and some invalid UTF-8. A download could not restore those from text. */
    private static boolean isExactText(byte[] bytes, boolean cut) {
        String text = Utils.utf8(bytes);
        return text.indexOf(0) < 0 && (cut || Arrays.equals(Utils.utf8(text), bytes));
    }
}
