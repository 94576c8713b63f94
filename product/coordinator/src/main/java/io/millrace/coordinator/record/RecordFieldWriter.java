package io.millrace.coordinator.record;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/** Writes the field types of Kafka's message formats, both plain and compact (KIP-482), into a buffer that grows as needed. */
public final class RecordFieldWriter {
    private static final int INITIAL_BYTES = 128;

    private ByteBuffer buffer = ByteBuffer.allocate(INITIAL_BYTES);

    public RecordFieldWriter int8(int value) {
        ensureRoom(1).put((byte) value);
        return this;
    }

    public RecordFieldWriter int16(int value) {
        ensureRoom(Short.BYTES).putShort((short) value);
        return this;
    }

    public RecordFieldWriter int32(int value) {
        ensureRoom(Integer.BYTES).putInt(value);
        return this;
    }

    public RecordFieldWriter int64(long value) {
        ensureRoom(Long.BYTES).putLong(value);
        return this;
    }

    public RecordFieldWriter uuid(Uuid value) {
        return int64(value.getMostSignificantBits()).int64(value.getLeastSignificantBits());
    }

    /** Base 128: seven bits per byte, lowest first. */
    public RecordFieldWriter unsignedVarint(int value) {
        int rest = value;
        while ((rest & ~0x7f) != 0) {
            ensureRoom(1).put((byte) ((rest & 0x7f) | 0x80));
            rest >>>= 7;
        }
        ensureRoom(1).put((byte) rest);
        return this;
    }

    /** The length is an int16 (-1: null) or, if compact, a varint of length + 1 (0: null). */
    public RecordFieldWriter string(@Nullable String value, boolean compact) {
        if (value == null) {
            return compact ? unsignedVarint(0) : int16(-1);
        }
        byte[] utf8 = value.getBytes(StandardCharsets.UTF_8);
        if (utf8.length > Short.MAX_VALUE) {
            throw new IllegalArgumentException(
                    "a string has " + utf8.length + " bytes; records allow at most " + Short.MAX_VALUE);
        }
        return (compact ? unsignedVarint(utf8.length + 1) : int16(utf8.length)).raw(utf8);
    }

    /** The length is an int32 or, if compact, a varint of length + 1. */
    public RecordFieldWriter bytes(ImmutableBytes value, boolean compact) {
        return arraySize(value.size(), compact).raw(value.bytes());
    }

    /** @param size number of elements; -1 for a null array, which only some fields allow */
    public RecordFieldWriter arraySize(int size, boolean compact) {
        return compact ? unsignedVarint(size + 1) : int32(size);
    }

    /** Writes a compact array of compact strings. */
    public RecordFieldWriter strings(List<String> values) {
        return list(values, value -> string(value, true));
    }

    /** Writes a compact array. */
    public <T> RecordFieldWriter list(List<T> values, Consumer<T> element) {
        arraySize(values.size(), true);
        values.forEach(element);
        return this;
    }

    /** Writes one tagged field. The caller writes the number of tagged fields before the first. */
    public RecordFieldWriter tagged(int tag, RecordFieldWriter value) {
        byte[] bytes = value.bytes();
        return unsignedVarint(tag).unsignedVarint(bytes.length).raw(bytes);
    }

    private byte[] bytes() {
        return Arrays.copyOf(buffer.array(), buffer.position());
    }

    private RecordFieldWriter raw(byte[] value) {
        ensureRoom(value.length).put(value);
        return this;
    }

    private ByteBuffer ensureRoom(int bytes) {
        if (buffer.remaining() < bytes) {
            int capacity = Math.max(buffer.capacity() * 2, Math.addExact(buffer.position(), bytes));
            buffer = ByteBuffer.allocate(capacity).put(buffer.flip());
        }
        return buffer;
    }

    /** The written bytes, ready to be read. Nothing can be written afterwards. */
    public ByteBuffer done() {
        return buffer.flip().slice();
    }
}
