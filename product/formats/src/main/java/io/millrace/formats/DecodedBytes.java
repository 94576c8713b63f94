package io.millrace.formats;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import org.apache.kafka.common.utils.Utils;

/**
 * A key or value in the format that its bytes most likely have.
 *
 * @param format name of the format for users
 * @param content a String for text, a byte array for an unknown format, and otherwise a map or list of strings, numbers,
 *     booleans, byte arrays, nulls, maps and lists
 */
public record DecodedBytes(String format, Object content) {
    /** Larger values are only text or bytes, because a tree takes many times their size. */
    private static final int STRUCTURED_BYTES_MAX = 2 << 20;
    /** A schema registry's prefix: a zero byte and the schema id (int32). */
    private static final int REGISTRY_PREFIX = 5;
    /** Avro's single-object encoding: two marker bytes and the fingerprint of the schema (int64). */
    private static final int SINGLE_OBJECT_PREFIX = 10;

    private static final short SINGLE_OBJECT_MARKER = (short) 0xC301;
    private static final int SCHEMA_ID_MAX = 1 << 24;
    private static final int UTF8_CHARACTER_BYTES_MAX = 4;

    /** Decodes the remaining bytes, without changing the position of the buffer. */
    public static DecodedBytes guess(ByteBuffer buffer) {
        byte[] bytes = Utils.toArray(buffer.duplicate());
        Optional<DecodedBytes> structured = bytes.length == 0 || bytes.length > STRUCTURED_BYTES_MAX
                ? Optional.empty()
                : as("JSON", JsonContent.read(bytes))
                        .or(() -> as("text", TextContent.printable(bytes)))
                        .or(() -> binary(bytes));
        return structured
                .or(() -> as("text", TextContent.read(bytes)))
                .orElseGet(() -> new DecodedBytes("binary", bytes));
    }

    /** As {@link #guess}, but of a value that is too large to be structured, only about so many bytes are decoded. */
    public static DecodedBytes guessFromStart(ByteBuffer buffer, int bytesMax) {
        int length = Math.max(bytesMax, STRUCTURED_BYTES_MAX) + UTF8_CHARACTER_BYTES_MAX;
        if (buffer.remaining() <= length) {
            return guess(buffer);
        }
        int end = buffer.position() + length;
        for (int i = 1; i < UTF8_CHARACTER_BYTES_MAX && (buffer.get(end) & 0xC0) == 0x80; i++) {
            end--; // a cut within a character would make text look binary
        }
        return guess(buffer.duplicate().limit(end));
    }

    private static Optional<DecodedBytes> binary(byte[] bytes) {
        ByteBuffer prefix = ByteBuffer.wrap(bytes);
        if (bytes.length > SINGLE_OBJECT_PREFIX && prefix.getShort(0) == SINGLE_OBJECT_MARKER) {
            return as("Avro", AvroContent.read(from(bytes, SINGLE_OBJECT_PREFIX)));
        }
        // Eight bytes that start with zero are more likely an int64.
        if (bytes.length > REGISTRY_PREFIX
                && bytes.length != Long.BYTES
                && bytes[0] == 0
                && prefix.getInt(1) > 0
                && prefix.getInt(1) < SCHEMA_ID_MAX) {
            return registered(", schema " + prefix.getInt(1), from(bytes, REGISTRY_PREFIX));
        }
        return as("MessagePack", MessagePackContent.read(bytes)).or(() -> as("Protobuf", ProtobufContent.read(bytes)));
    }

    /** Protobuf has one more zero byte here, which selects the first message of the schema. */
    private static Optional<DecodedBytes> registered(String schema, byte[] payload) {
        return as("JSON" + schema, JsonContent.read(payload))
                .or(() -> payload[0] == 0
                        ? as("Protobuf" + schema, ProtobufContent.read(from(payload, 1)))
                        : Optional.empty())
                .or(() -> as("Avro" + schema, AvroContent.read(payload)));
    }

    private static byte[] from(byte[] bytes, int start) {
        return Arrays.copyOfRange(bytes, start, bytes.length);
    }

    private static Optional<DecodedBytes> as(String format, Optional<?> content) {
        return content.map(found -> new DecodedBytes(format, found));
    }
}
