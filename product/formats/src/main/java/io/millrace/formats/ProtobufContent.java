package io.millrace.formats;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.utils.internals.ByteUtils;

/** Reads a Protobuf message without its schema. Fields are named by number, and those of fixed width count as floating point. */
final class ProtobufContent {
    private static final int DEPTH_MAX = 12;
    /** Higher numbers are valid, but more likely come from another format. */
    private static final int FIELD_NUMBER_MAX = 2_047;

    private static final int TYPE_BITS = 3;
    private static final int VARINT = 0;
    private static final int FIXED_64 = 1;
    private static final int DELIMITED = 2;
    private static final int FIXED_32 = 5;

    private ProtobufContent() {}

    static Optional<Object> read(byte[] bytes) {
        return read(bytes, 0);
    }

    private static Optional<Object> read(byte[] bytes, int depth) {
        ByteBuffer input = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        Map<Integer, List<Object>> fields = new TreeMap<>();
        try {
            while (input.hasRemaining()) {
                int tag = ByteUtils.readUnsignedVarint(input);
                int number = tag >>> TYPE_BITS;
                if (number == 0 || number > FIELD_NUMBER_MAX || depth > DEPTH_MAX) {
                    return Optional.empty();
                }
                fields.computeIfAbsent(number, _ -> new ArrayList<>())
                        .add(value(tag - (number << TYPE_BITS), input, depth));
            }
        } catch (BufferUnderflowException | IllegalArgumentException otherFormat) {
            return Optional.empty();
        }
        Map<String, Object> message = new LinkedHashMap<>();
        fields.forEach(
                (number, values) -> message.put(number.toString(), values.size() == 1 ? values.getFirst() : values));
        return Optional.of(message);
    }

    private static Object value(int type, ByteBuffer input, int depth) {
        return switch (type) {
            case VARINT -> {
                long zigzag = ByteUtils.readVarlong(input);
                yield Long.valueOf(
                        (zigzag << 1) ^ (zigzag >> (Long.SIZE - 1))); // int32 and int64 have no zigzag encoding
            }
            case FIXED_64 -> input.getDouble();
            case FIXED_32 -> Double.valueOf(input.getFloat());
            case DELIMITED -> delimited(input, depth);
            default -> throw new IllegalArgumentException("Unknown wire type " + type);
        };
    }

    private static Object delimited(ByteBuffer input, int depth) {
        int length = ByteUtils.readUnsignedVarint(input);
        if (length < 0 || length > input.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] bytes = new byte[length];
        input.get(bytes);
        return TextContent.printable(bytes)
                .map(Object.class::cast)
                .or(() -> read(bytes, depth + 1))
                .orElse(bytes);
    }
}
