package io.millrace.formats;

import io.millrace.formats.registry.FramedBytes;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.utils.Utils;

/**
 * The number or text that eight undecoded bytes have if they are not a 64-bit integer, but a schema id and three bytes of Avro or Protobuf.
 * A search that wants it cannot say "not found". Reporting all such bytes instead would leave each search of integer keys incomplete.
 *
 * @param problem why the bytes were not decoded
 */
public record ShortPayloadGuess(ByteBuffer text, String problem) {
    private static final int SECOND_BRANCH = 2;
    private static final int LENGTH_OF_TWO = 4;
    private static final int FIRST_FIELD_TAG = 8;

    public static Optional<ShortPayloadGuess> of(ByteBuffer bytes, DecodedBytes decoded) {
        String problem = decoded.problem();
        if (problem == null || bytes.remaining() != Long.BYTES || FramedBytes.prefixId(bytes) <= 0) {
            return Optional.empty();
        }
        return content(bytes.slice(bytes.position() + FramedBytes.PREFIX_BYTES, Long.BYTES - FramedBytes.PREFIX_BYTES))
                .map(text -> new ShortPayloadGuess(text, problem));
    }

    private static Optional<ByteBuffer> content(ByteBuffer payload) {
        int first = payload.get(0);
        if (first == 0 && payload.get(1) == FIRST_FIELD_TAG) {
            return Optional.of(text(payload.get(2)));
        }
        return switch (first) {
            case LENGTH_OF_TWO -> Optional.of(payload.slice(1, 2));
            case 0, SECOND_BRANCH -> avroNumber(payload.slice(1, 2));
            default -> avroNumber(payload);
        };
    }

    /** Empty unless the bytes are exactly one number. */
    private static Optional<ByteBuffer> avroNumber(ByteBuffer bytes) {
        int zigzag = 0;
        for (int i = 0; i < bytes.limit(); i++) {
            boolean isLast = bytes.get(i) >= 0;
            if (isLast != (i == bytes.limit() - 1)) {
                return Optional.empty();
            }
            zigzag |= (bytes.get(i) & 0x7f) << (7 * i);
        }
        return Optional.of(text((zigzag >>> 1) ^ -(zigzag & 1)));
    }

    private static ByteBuffer text(int number) {
        return ByteBuffer.wrap(Utils.utf8(Integer.toString(number)));
    }
}
