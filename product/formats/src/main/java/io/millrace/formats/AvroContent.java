package io.millrace.formats;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * Guesses the values of an Avro record without its schema. Avro writes neither names nor types, so the result is a list: a
 * number that is followed by that many bytes of text counts as a string, and everything else as whole numbers.
 */
final class AvroContent {
    private static final int STRING_BYTES_MIN = 2;
    private static final int STRING_BYTES_MAX = 16 << 10;
    private static final int VALUES_MAX = 2_000;

    private AvroContent() {}

    /** The list ends with the bytes that could not be read, if there are any. */
    static Optional<Object> read(byte[] bytes) {
        ByteBuffer input = ByteBuffer.wrap(bytes);
        List<Object> values = new ArrayList<>();
        try {
            while (input.hasRemaining() && values.size() < VALUES_MAX) {
                values.add(value(input.mark()));
            }
        } catch (BufferUnderflowException | IllegalArgumentException noNumber) {
            input.reset();
        }
        if (values.isEmpty()) {
            return Optional.empty();
        }
        if (input.hasRemaining()) {
            values.add(Utils.toArray(input));
        }
        return Optional.of(values);
    }

    private static Object value(ByteBuffer input) {
        long number = ByteUtils.readVarlong(input);
        if (number >= STRING_BYTES_MIN && number <= Math.min(STRING_BYTES_MAX, input.remaining())) {
            Optional<String> text =
                    TextContent.printable(Utils.toArray(input, (int) number)).filter(found -> found.charAt(0) > ' ');
            if (text.isPresent()) {
                input.position(input.position() + (int) number);
                return text.get();
            }
        }
        return number;
    }
}
