package io.millrace.coordinator.record;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * Reads the field types of Kafka's message formats, both plain and compact (KIP-482). Throws {@link MalformedRecordException} for invalid
 * lengths, and checks them against the remaining bytes before it allocates anything.
 */
public final class RecordFieldReader {
    private final ByteBuffer buffer;

    public RecordFieldReader(ByteBuffer buffer) {
        this.buffer = buffer;
    }

    /**
     * Reads the version of a value that has only version 0, and returns a reader of its fields.
     *
     * @param kind such as "share group", for the error message
     */
    public static RecordFieldReader ofVersion0(ByteBuffer value, String kind) {
        RecordFieldReader in = new RecordFieldReader(value.duplicate());
        short version = in.int16();
        if (version != 0) {
            throw new MalformedRecordException("Cannot read a " + kind + " record of version " + version
                    + ": only version 0 is supported. Was it written by a newer version?");
        }
        return in;
    }

    public byte int8() {
        return require(1).get();
    }

    public short int16() {
        return require(Short.BYTES).getShort();
    }

    public int int32() {
        return require(Integer.BYTES).getInt();
    }

    public long int64() {
        return require(Long.BYTES).getLong();
    }

    public Uuid uuid() {
        return new Uuid(int64(), int64());
    }

    public int unsignedVarint() {
        int value = 0;
        for (int shift = 0; shift < 35; shift += 7) {
            byte next = require(1).get();
            value |= (next & 0x7f) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw new MalformedRecordException("a varint has more than five bytes");
    }

    public String string(boolean compact) {
        String value = nullableString(compact);
        if (value == null) {
            throw new MalformedRecordException("a required string is null");
        }
        return value;
    }

    public @Nullable String nullableString(boolean compact) {
        int length = compact ? unsignedVarint() - 1 : int16();
        return length < 0 ? null : new String(raw(length), StandardCharsets.UTF_8);
    }

    public ImmutableBytes bytes(boolean compact) {
        return ImmutableBytes.of(raw(arraySize(compact)));
    }

    /** The number of elements of an array. Each element takes at least one byte. */
    public int arraySize(boolean compact) {
        int size = compact ? unsignedVarint() - 1 : int32();
        if (size < 0 || size > buffer.remaining()) {
            throw new MalformedRecordException(
                    "an array has length " + size + ", with " + buffer.remaining() + " bytes left");
        }
        return size;
    }

    /** The number of elements of an array; -1 if it is null. */
    public int nullableArraySize(boolean compact) {
        int start = buffer.position();
        int size = compact ? unsignedVarint() - 1 : int32();
        if (size == -1) {
            return -1;
        }
        buffer.position(start);
        return arraySize(compact);
    }

    /** Reads a compact array of compact strings. */
    public List<String> strings() {
        return list(() -> string(true));
    }

    /** Reads a compact array. */
    public <T> List<T> list(Supplier<T> element) {
        return elements(arraySize(true), element);
    }

    /** Reads a compact array, which is empty if it is null. */
    public <T> List<T> nullableList(Supplier<T> element) {
        return elements(nullableArraySize(true), element);
    }

    /** Reads a compact array of structures, and skips the tagged fields of each. */
    public <T> List<T> structs(Supplier<T> fields) {
        return list(() -> {
            T struct = fields.get();
            skipTaggedFields();
            return struct;
        });
    }

    private static <T> List<T> elements(int count, Supplier<T> element) {
        List<T> elements = new ArrayList<>();
        for (int left = count; left > 0; left--) {
            elements.add(element.get());
        }
        return elements;
    }

    /** Skips all tagged fields, which this version does not know. */
    public void skipTaggedFields() {
        taggedFields(Map.of());
    }

    /** Reads the tagged field with the known tag, if present, and skips all others. */
    public void taggedField(int knownTag, Runnable read) {
        taggedFields(Map.of(knownTag, read));
    }

    /** Reads the tagged fields with known tags, as far as they are present, and skips all others. */
    public void taggedFields(Map<Integer, Runnable> known) {
        for (int left = unsignedVarint(); left > 0; left--) {
            int tag = unsignedVarint();
            int size = unsignedVarint();
            Runnable read = known.get(tag);
            if (read == null) {
                skip(size);
            } else {
                read.run();
            }
        }
    }

    public void skip(int bytes) {
        require(bytes);
        buffer.position(buffer.position() + bytes);
    }

    private byte[] raw(int length) {
        require(length);
        byte[] value = new byte[length];
        buffer.get(value);
        return value;
    }

    private ByteBuffer require(int bytes) {
        if (bytes < 0 || bytes > buffer.remaining()) {
            throw new MalformedRecordException("the record ends too early", new BufferUnderflowException());
        }
        return buffer;
    }
}
