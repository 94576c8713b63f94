package io.millrace.formats;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Reads a Protobuf message without its schema. Fields are named by number, and those of fixed width count as floating point. */
final class ProtobufContent {
    private static final int DEPTH_MAX = 12;
    /** Higher numbers are valid, but more likely come from another format. */
    private static final int FIELD_NUMBER_MAX = 2_047;

    private ProtobufContent() {}

    static Optional<Object> read(byte[] bytes) {
        return read(bytes, 0);
    }

    private static Optional<Object> read(byte[] bytes, int depth) {
        CodedInputStream input = CodedInputStream.newInstance(bytes);
        Map<Integer, List<Object>> fields = new TreeMap<>();
        try {
            for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
                int number = WireFormat.getTagFieldNumber(tag);
                if (number > FIELD_NUMBER_MAX || depth > DEPTH_MAX) {
                    return Optional.empty();
                }
                fields.computeIfAbsent(number, _ -> new ArrayList<>()).add(value(tag, input, depth));
            }
        } catch (IOException otherFormat) {
            return Optional.empty();
        }
        Map<String, Object> message = new LinkedHashMap<>();
        fields.forEach(
                (number, values) -> message.put(number.toString(), values.size() == 1 ? values.getFirst() : values));
        return Optional.of(message);
    }

    private static Object value(int tag, CodedInputStream input, int depth) throws IOException {
        return switch (WireFormat.getTagWireType(tag)) {
            case WireFormat.WIRETYPE_VARINT -> input.readInt64();
            case WireFormat.WIRETYPE_FIXED64 -> input.readDouble();
            case WireFormat.WIRETYPE_FIXED32 -> Double.valueOf(input.readFloat());
            case WireFormat.WIRETYPE_LENGTH_DELIMITED -> delimited(input.readByteArray(), depth);
            default -> throw new InvalidProtocolBufferException("Unsupported wire type in the tag " + tag);
        };
    }

    private static Object delimited(byte[] bytes, int depth) {
        return TextContent.printable(bytes)
                .map(Object.class::cast)
                .or(() -> read(bytes, depth + 1))
                .orElse(bytes);
    }
}
