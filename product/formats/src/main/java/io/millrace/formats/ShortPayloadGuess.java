package io.millrace.formats;

import io.millrace.formats.registry.FramedBytes;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * Describes eight undecoded bytes, which are either a 64-bit integer, or a schema id and three bytes of Avro or Protobuf. A search that they
 * may match cannot say "not found". Reporting all such bytes instead would leave each search of integer keys incomplete.
 *
 * @param hasUnreadSchema the registry has assigned their id, or the value of their record is from another registry. So they can stand for
 *     anything that three bytes hold, such as an enum, a date or several fields
 * @param text the number or text that the three bytes spell
 * @param problem why the bytes were not decoded
 */
public record ShortPayloadGuess(boolean hasUnreadSchema, Optional<ByteBuffer> text, String problem) {
    private static final int SECOND_BRANCH = 2;
    private static final int LENGTH_OF_TWO = 4;
    private static final int FIRST_FIELD_TAG = 8;

    /** @param value of the record that has the bytes */
    public static Optional<ShortPayloadGuess> of(
            ByteBuffer bytes, DecodedBytes decoded, @Nullable ByteBuffer value, RecordDecoding decoding) {
        String problem = decoded.problem();
        if (problem == null || bytes.remaining() != Long.BYTES || FramedBytes.prefixId(bytes) <= 0) {
            return Optional.empty();
        }
        return Optional.of(new ShortPayloadGuess(
                decoding.namesUnreadableSchema(bytes) || decoding.namesForeignSchema(value),
                content(bytes.slice(
                        bytes.position() + FramedBytes.PREFIX_BYTES, Long.BYTES - FramedBytes.PREFIX_BYTES)),
                problem));
    }

    public boolean mayMatch(KeySearch wanted) {
        return (hasUnreadSchema && wanted.mayFitInThreeBytes())
                || text.filter(wanted.forms()::contains).isPresent();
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
