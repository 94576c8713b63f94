package io.millrace.rest.poll;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Function;
import java.util.zip.CRC32C;
import org.apache.kafka.common.utils.Utils;

/** The text of cursors and receipts: a byte for kind and version, the content, and a CRC-32C, in base64 for URLs. It is no secret and grants nothing. */
public final class TokenText {
    private TokenText() {}

    /** Returns a buffer for the content, to pass to {@link #encode}. */
    public static ByteBuffer start(byte kind, int bytesMax) {
        return ByteBuffer.allocate(1 + bytesMax + Integer.BYTES).put(kind);
    }

    public static String encode(ByteBuffer written) {
        written.putInt(checksum(written.duplicate().flip()));
        return Base64.getUrlEncoder().withoutPadding().encodeToString(Utils.toArray(written.flip()));
    }

    /**
     * Returns empty if the text is cut off, changed, or of another kind.
     *
     * @param content throws an {@link IllegalArgumentException} for invalid values
     */
    public static <T> Optional<T> decode(byte kind, String text, Function<ByteBuffer, T> content) {
        try {
            ByteBuffer bytes = ByteBuffer.wrap(Base64.getUrlDecoder().decode(text));
            int end = bytes.limit() - Integer.BYTES;
            return end > 0 && bytes.getInt(end) == checksum(bytes.slice(0, end)) && bytes.get() == kind
                    ? Optional.of(content.apply(bytes.limit(end)))
                    : Optional.empty();
        } catch (IllegalArgumentException | BufferUnderflowException _) {
            return Optional.empty();
        }
    }

    private static int checksum(ByteBuffer bytes) {
        var crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
