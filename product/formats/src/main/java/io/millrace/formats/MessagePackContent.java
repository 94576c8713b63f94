package io.millrace.formats;

import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads a MessagePack map or array. Lengths in the input allocate nothing before their bytes have been seen, because most
 * inputs have another format.
 */
final class MessagePackContent {
    private final ByteBuffer input;

    private MessagePackContent(byte[] bytes) {
        this.input = ByteBuffer.wrap(bytes);
    }

    static Optional<Object> read(byte[] bytes) {
        MessagePackContent reader = new MessagePackContent(bytes);
        try {
            return Optional.ofNullable(reader.value(0))
                    .filter(content ->
                            !reader.input.hasRemaining() && (content instanceof Map || content instanceof List));
        } catch (BufferUnderflowException | IllegalArgumentException otherFormat) {
            return Optional.empty();
        }
    }

    private @Nullable Object value(int depth) {
        if (depth > JsonContent.DEPTH_MAX) {
            throw new IllegalArgumentException("Nested too deeply");
        }
        byte first = input.get();
        return switch (first & 0xf0) {
            case 0x80 -> map(first & 0x0f, depth);
            case 0x90 -> list(first & 0x0f, depth);
            case 0xa0, 0xb0 -> text(bytes(first & 0x1f));
            case 0xc0, 0xd0 -> typed(first & 0xff, depth);
            default -> Long.valueOf(first);
        };
    }

    /** Extensions are returned as bytes, starting with their type. */
    private @Nullable Object typed(int type, int depth) {
        return switch (type) {
            case 0xc0 -> null;
            case 0xc2, 0xc3 -> type == 0xc3;
            case 0xc4, 0xc5, 0xc6 -> bytes(length(type - 0xc4));
            case 0xc7, 0xc8, 0xc9 -> bytes(1 + length(type - 0xc7));
            case 0xca -> Double.valueOf(input.getFloat());
            case 0xcb -> input.getDouble();
            case 0xcc, 0xcd, 0xce, 0xcf -> {
                BigInteger number = new BigInteger(1, bytes(1L << (type - 0xcc)));
                yield number.bitLength() < Long.SIZE ? Long.valueOf(number.longValue()) : number;
            }
            case 0xd0, 0xd1, 0xd2, 0xd3 -> new BigInteger(bytes(1L << (type - 0xd0))).longValue();
            case 0xd4, 0xd5, 0xd6, 0xd7, 0xd8 -> bytes(1 + (1L << (type - 0xd4)));
            case 0xd9, 0xda, 0xdb -> text(bytes(length(type - 0xd9)));
            case 0xdc, 0xdd -> list(length(type - 0xdc + 1), depth);
            case 0xde, 0xdf -> map(length(type - 0xde + 1), depth);
            default -> throw new IllegalArgumentException("Unknown type " + type);
        };
    }

    private static String text(byte[] bytes) {
        return TextContent.utf8(bytes).orElseThrow(() -> new IllegalArgumentException("A string is not UTF-8"));
    }

    private long length(int widthLog2) {
        return new BigInteger(1, bytes(1L << widthLog2)).longValue();
    }

    private byte[] bytes(long count) {
        if (count > input.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] bytes = new byte[(int) count];
        input.get(bytes);
        return bytes;
    }

    private List<@Nullable Object> list(long size, int depth) {
        List<@Nullable Object> list = new ArrayList<>();
        while (list.size() < size) {
            list.add(value(depth + 1));
        }
        return list;
    }

    private Map<String, @Nullable Object> map(long size, int depth) {
        Map<String, @Nullable Object> map = new LinkedHashMap<>();
        for (long i = 0; i < size; i++) {
            Object key = value(depth + 1);
            map.put(key instanceof byte[] bytes ? text(bytes) : String.valueOf(key), value(depth + 1));
        }
        return map;
    }
}
