package io.millrace.formats;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import io.millrace.formats.registry.FramedBytes;
import io.millrace.formats.registry.SchemaId;
import io.millrace.formats.schema.ExactNumbers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * A decoded key or value. {@link RecordDecoding} decodes by schema; the methods here need none. They do not change the position of a buffer.
 *
 * @param format name of the format for users, such as {@code Avro, schema 7}
 * @param content a byte array if the format is {@link #BINARY}. Otherwise a string, number, boolean, byte array or null, or a map or list of
 *     these
 * @param schemaId the id that the bytes or their header name, also if it is unknown
 * @param problem why the bytes were not decoded, or why the content may be that of another Protobuf message, as a sentence for users
 * @param message the full name of a Protobuf message that is not the first of its schema
 * @param loss why encoding the JSON of the content would change the record, as a sentence for users. Filters and queries can still use it
 */
public record DecodedBytes(
        String format,
        @Nullable Object content,
        @Nullable SchemaId schemaId,
        @Nullable String problem,
        @Nullable String message,
        @Nullable String loss) {
    public static final String BINARY = "binary";
    public static final String TEXT = "text";
    public static final String JSON = "JSON";

    /** Larger values are only text or bytes, because a tree takes many times their size. */
    static final int STRUCTURED_BYTES_MAX = 2 << 20;
    /** Avro's single-object encoding: two marker bytes and the fingerprint of the schema (int64). */
    private static final int SINGLE_OBJECT_PREFIX = 10;

    private static final short SINGLE_OBJECT_MARKER = (short) 0xC301;
    private static final int UTF8_CHARACTER_BYTES_MAX = 4;
    private static final int UUID_BYTES = 16;
    private static final Pattern UUID_TEXT = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    public DecodedBytes(
            String format, @Nullable Object content, @Nullable SchemaId schemaId, @Nullable String problem) {
        this(format, content, schemaId, problem, null, null);
    }

    DecodedBytes(String format, @Nullable Object content) {
        this(format, content, null, null);
    }

    /** The problem, or otherwise the loss. */
    public @Nullable String warning() {
        return problem == null ? loss : problem;
    }

    /** Decodes bytes that have no schema id in the format that they most likely have. */
    public static DecodedBytes guess(ByteBuffer buffer) {
        byte[] bytes = Utils.toArray(buffer.duplicate());
        if (bytes.length >= SINGLE_OBJECT_PREFIX && ByteBuffer.wrap(bytes).getShort() == SINGLE_OBJECT_MARKER) {
            return undecoded(
                    buffer, null, "The bytes have Avro's single-object encoding, which names no schema of a registry");
        }
        Optional<DecodedBytes> structured = bytes.length == 0 || bytes.length > STRUCTURED_BYTES_MAX
                ? Optional.empty()
                : as(JSON, JsonContent.read(bytes))
                        .or(() -> as(TEXT, TextContent.printable(bytes)))
                        .or(() -> as("MessagePack", MessagePackContent.read(bytes)))
                        .or(() -> as("Protobuf", ProtobufContent.read(bytes)));
        return structured.or(() -> as(TEXT, TextContent.read(bytes))).orElseGet(() -> new DecodedBytes(BINARY, bytes));
    }

    /**
     * Empty unless the bytes are one JSON object or array in UTF-8, and small enough to be structured. The result has no tree, and is only for
     * {@link #writeContent}.
     */
    public static Optional<DecodedBytes> objectOrArray(ByteBuffer buffer) {
        if (buffer.remaining() > STRUCTURED_BYTES_MAX) {
            return Optional.empty();
        }
        byte[] bytes = Utils.toArray(buffer.duplicate());
        return JsonContent.isObjectOrArray(bytes) && bytes[0] != 0 && ByteText.isUtf8(bytes)
                ? Optional.of(new DecodedBytes(JSON, null))
                : Optional.empty();
    }

    /** As {@link #guess}, but of a value that is too large to be structured, only about so many bytes are decoded. */
    public static DecodedBytes guessFromStart(ByteBuffer buffer, int bytesMax) {
        return guess(start(buffer, bytesMax));
    }

    /** All bytes if they can be structured, and otherwise at least so many. */
    static ByteBuffer start(ByteBuffer buffer, int bytesMax) {
        long length = (long) Math.max(bytesMax, STRUCTURED_BYTES_MAX) + UTF8_CHARACTER_BYTES_MAX;
        if (buffer.remaining() <= length) {
            return buffer;
        }
        int end = buffer.position() + (int) length;
        for (int i = 1; i < UTF8_CHARACTER_BYTES_MAX && (buffer.get(end) & 0xC0) == 0x80; i++) {
            end--; // a cut within a character would make text look binary
        }
        return buffer.duplicate().limit(end);
    }

    static DecodedBytes undecoded(ByteBuffer buffer, @Nullable SchemaId id, String problem) {
        return new DecodedBytes(BINARY, Utils.toArray(buffer.duplicate()), id, problem);
    }

    static DecodedBytes text(ByteBuffer buffer) {
        return as(TEXT, TextContent.utf8(Utils.toArray(buffer.duplicate())))
                .orElseGet(() -> undecoded(buffer, null, "The bytes are not UTF-8 text"));
    }

    static DecodedBytes hex(ByteBuffer buffer) {
        return new DecodedBytes("hex", HexFormat.of().formatHex(Utils.toArray(buffer.duplicate())));
    }

    static DecodedBytes int32(ByteBuffer buffer) {
        return buffer.remaining() == Integer.BYTES
                ? new DecodedBytes("int32", buffer.getInt(buffer.position()))
                : undecoded(buffer, null, "A 32-bit integer has 4 bytes, not " + buffer.remaining());
    }

    static DecodedBytes int64(ByteBuffer buffer) {
        return buffer.remaining() == Long.BYTES
                ? new DecodedBytes("int64", buffer.getLong(buffer.position()))
                : undecoded(buffer, null, "A 64-bit integer has 8 bytes, not " + buffer.remaining());
    }

    static DecodedBytes uuid(ByteBuffer buffer) {
        ByteBuffer input = buffer.duplicate();
        if (input.remaining() == UUID_BYTES) {
            return new DecodedBytes("UUID", new UUID(input.getLong(), input.getLong()).toString());
        }
        String text = Utils.utf8(Utils.toArray(input));
        return UUID_TEXT.matcher(text).matches()
                ? new DecodedBytes("UUID", UUID.fromString(text).toString())
                : undecoded(buffer, null, "The bytes are neither 16 bytes nor the text of a UUID");
    }

    /**
     * Writes the content. JSON is copied from the record, because its decoded numbers are rounded.
     *
     * @param bytes those that were decoded
     * @param json needs a codec
     */
    public void writeContent(ByteBuffer bytes, JsonGenerator json) throws IOException {
        if (!format.startsWith(JSON)) {
            json.writePOJO(content);
            return;
        }
        try (JsonParser original = json.getCodec().getFactory().createParser(Utils.toArray(jsonText(bytes)))) {
            original.nextToken();
            ExactNumbers.copy(original, json);
        }
    }

    /** Returns the bytes that were decoded as JSON, without their schema id. */
    ByteBuffer jsonText(ByteBuffer bytes) {
        boolean hasPrefix = schemaId instanceof SchemaId.Numeric numeric && numeric.id() == FramedBytes.prefixId(bytes);
        return bytes.duplicate().position(bytes.position() + (hasPrefix ? FramedBytes.PREFIX_BYTES : 0));
    }

    private static Optional<DecodedBytes> as(String format, Optional<?> content) {
        return content.map(found -> new DecodedBytes(format, found));
    }
}
