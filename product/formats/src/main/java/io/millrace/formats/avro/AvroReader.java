package io.millrace.formats.avro;

import io.millrace.formats.schema.ParsedSchema;
import io.millrace.formats.schema.SchemaLimits;
import io.millrace.formats.schema.SchemaMismatchException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/** Decodes one payload, or only checks it. A check allocates nothing for the values. Both take linear time in the size of the payload. */
final class AvroReader {
    /** Nulls and empty records take no bytes, so a few bytes can declare any number of them. */
    private static final long VALUES_WITHOUT_BYTES_MAX = 1_000;

    private static final int REPLACEMENT_CHARACTER = 0xFFFD;

    private final AvroInput input;
    private final boolean decoding;
    private final Consumer<String> losses;
    private final long valuesMax;
    private final @Nullable AvroBranchNames branchNames;
    private long values;

    private AvroReader(ByteBuffer payload, boolean decoding, Consumer<String> losses) {
        long forSize = VALUES_WITHOUT_BYTES_MAX + (long) SchemaLimits.DEPTH_MAX * payload.remaining();
        this.input = new AvroInput(payload);
        this.decoding = decoding;
        this.losses = losses;
        this.branchNames = decoding ? new AvroBranchNames(payload.remaining()) : null;
        this.valuesMax = decoding ? Math.min(forSize, SchemaLimits.decodedValuesMax(payload.remaining())) : forSize;
    }

    static @Nullable Object decode(Schema schema, ByteBuffer payload, Consumer<String> losses)
            throws SchemaMismatchException {
        return new AvroReader(payload, true, losses).payload(schema);
    }

    static void validate(Schema schema, ByteBuffer payload) throws SchemaMismatchException {
        new AvroReader(payload, false, _ -> {}).payload(schema);
    }

    private @Nullable Object payload(Schema schema) throws SchemaMismatchException {
        try {
            Object value = schema.getType() == Schema.Type.BYTES ? bytes(schema, input.remaining()) : value(schema, 0);
            if (input.remaining() > 0) {
                throw new SchemaMismatchException("The payload has " + input.remaining()
                        + (input.remaining() == 1 ? " byte" : " bytes")
                        + " after the end of the record. Was it written with another schema?");
            }
            return value;
        } catch (AvroMismatch e) {
            throw new SchemaMismatchException(e.describe(), e);
        }
    }

    private @Nullable Object value(Schema declared, int depth) throws AvroMismatch {
        if (++values > valuesMax) {
            throw tooManyValues();
        }
        if (depth > SchemaLimits.DEPTH_MAX) {
            throw AvroMismatch.tooDeep();
        }
        if (!declared.isUnion()) {
            return content(declared, depth);
        }
        Schema branch = choose(declared.getTypes(), "union branch");
        Object value = content(branch, depth);
        return branchNames == null || value == null ? value : branchNames.nameIfNeeded(declared, branch, value);
    }

    private @Nullable Object content(Schema type, int depth) throws AvroMismatch {
        return switch (type.getType()) {
            case NULL -> null;
            case BOOLEAN -> input.readBoolean();
            case INT -> number(type, input.readInt());
            case LONG -> number(type, input.readLong());
            case FLOAT -> {
                int bits = (int) input.readLittleEndian(Float.BYTES);
                yield decoding ? Float.intBitsToFloat(bits) : null;
            }
            case DOUBLE -> {
                long bits = input.readLittleEndian(Double.BYTES);
                yield decoding ? Double.longBitsToDouble(bits) : null;
            }
            case STRING -> string();
            case BYTES -> bytes(type, input.readLength());
            case FIXED -> bytes(type, type.getFixedSize());
            case ENUM -> choose(type.getEnumSymbols(), "enum symbol");
            case RECORD -> fields(type.getFields(), depth + 1);
            case ARRAY -> {
                List<@Nullable Object> items = decoding ? new ArrayList<>() : null;
                blocks(type, items, null, depth + 1);
                yield items;
            }
            case MAP -> {
                Map<String, @Nullable Object> entries = decoding ? new LinkedHashMap<>() : null;
                blocks(type, null, entries, depth + 1);
                yield entries;
            }
            case UNION -> throw new IllegalStateException("The parser rejects a union in a union");
        };
    }

    private <T> T choose(List<T> choices, String kind) throws AvroMismatch {
        long index = input.readLong();
        if (index < 0 || index >= choices.size()) {
            throw new AvroMismatch(
                    "there is no " + kind + " with the index " + index + "; the schema has " + choices.size());
        }
        return choices.get((int) index);
    }

    private @Nullable Object number(Schema type, long value) {
        return decoding ? AvroLogicalValues.fromNumber(type, value) : null;
    }

    private @Nullable String string() throws AvroMismatch {
        if (decoding) {
            byte[] bytes = input.readBytes(input.readLength());
            String text = new String(bytes, StandardCharsets.UTF_8);
            if (text.indexOf(REPLACEMENT_CHARACTER) >= 0
                    && !Arrays.equals(bytes, text.getBytes(StandardCharsets.UTF_8))) {
                losses.accept("A string " + ParsedSchema.NOT_UTF8);
            }
            return text;
        }
        input.skipString();
        return null;
    }

    private @Nullable Object bytes(Schema type, int length) throws AvroMismatch {
        if (decoding) {
            Object value = AvroLogicalValues.fromBytes(type, input.readBytes(length));
            if (value instanceof byte[] && AvroLogicalValues.name(type).endsWith("decimal")) {
                losses.accept("A decimal has no digits or too many, and appears as base64");
            }
            return value;
        }
        input.skip(length);
        return null;
    }

    private @Nullable Object fields(List<Schema.Field> fields, int depth) throws AvroMismatch {
        Map<String, @Nullable Object> record = decoding ? new LinkedHashMap<>() : null;
        for (int i = 0; i < fields.size(); i++) {
            Schema.Field field = fields.get(i);
            try {
                Object value = value(field.schema(), depth);
                if (record != null) {
                    record.put(field.name(), value);
                }
            } catch (AvroMismatch e) {
                throw e.within(field.name());
            }
        }
        return record;
    }

    /** Reads an array or map. A block with a negative count also states its size. */
    private void blocks(
            Schema type,
            @Nullable List<@Nullable Object> items,
            @Nullable Map<String, @Nullable Object> entries,
            int depth)
            throws AvroMismatch {
        boolean isMap = type.getType() == Schema.Type.MAP;
        Schema itemType = isMap ? type.getValueType() : type.getElementType();
        long index = 0;
        for (long count = input.readLong(); count != 0; count = input.readLong()) {
            if (count > valuesMax || count < -valuesMax) {
                throw tooManyValues();
            }
            int size = count < 0 ? input.readLength() : -1;
            int before = input.remaining();
            for (long left = Math.abs(count); left > 0; left--, index++) {
                String key = null;
                try {
                    key = isMap ? string() : null;
                    Object value = value(itemType, depth);
                    if (items != null) {
                        items.add(value);
                    } else if (entries != null) {
                        entries.put(key, value);
                    }
                } catch (AvroMismatch e) {
                    throw e.within(key == null ? "[" + index + "]" : key);
                }
            }
            if (size >= 0 && before - input.remaining() != size) {
                throw new AvroMismatch("a block declares " + size + " bytes, but has " + (before - input.remaining()));
            }
        }
    }

    private AvroMismatch tooManyValues() {
        return new AvroMismatch(
                "the payload declares more than " + valuesMax + " values, which is the limit for its size");
    }
}
