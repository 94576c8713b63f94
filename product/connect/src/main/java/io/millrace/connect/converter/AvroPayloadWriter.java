package io.millrace.connect.converter;

import io.millrace.connect.converter.value.ConnectValues;
import io.millrace.formats.registry.SchemaSource;
import io.millrace.formats.schema.SchemaType;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import org.apache.avro.io.Encoder;
import org.apache.avro.io.EncoderFactory;
import org.apache.kafka.connect.data.Schema;
import org.jspecify.annotations.Nullable;

/** Encodes values for the schema that {@link AvroDeclaration} has written. */
record AvroPayloadWriter(Schema schema, String declaration) implements PayloadWriter {
    @Override
    public SchemaSource source() {
        return new SchemaSource(SchemaType.AVRO, declaration);
    }

    @Override
    public byte[] write(Object value) throws IOException {
        if (schema.type() == Schema.Type.BYTES && !schema.isOptional()) {
            return (byte[]) ConnectValues.toPhysical(schema, value); // the wire format omits their length
        }
        var bytes = new ByteArrayOutputStream();
        write(schema, value, EncoderFactory.get().directBinaryEncoder(bytes, null));
        return bytes.toByteArray();
    }

    private static void write(Schema schema, @Nullable Object given, Encoder out) throws IOException {
        Object logical = ConnectValues.orDefault(schema, given);
        if (schema.isOptional()) {
            int nullBranch = AvroDeclaration.nullBranch(schema);
            out.writeIndex(logical == null ? nullBranch : 1 - nullBranch);
        }
        if (logical == null) {
            return;
        }
        Object value = ConnectValues.toPhysical(schema, logical);
        switch (schema.type()) {
            case INT8 -> out.writeInt((Byte) value);
            case INT16 -> out.writeInt((Short) value);
            case INT32 -> out.writeInt((Integer) value);
            case INT64 -> out.writeLong((Long) value);
            case FLOAT32 -> out.writeFloat((Float) value);
            case FLOAT64 -> out.writeDouble((Double) value);
            case BOOLEAN -> out.writeBoolean((Boolean) value);
            case STRING -> out.writeString((String) value);
            case BYTES -> out.writeBytes((byte[]) value);
            case ARRAY -> writeArray(schema, (Collection<?>) value, out);
            case MAP -> writeMap(schema, (Map<?, ?>) value, out);
            case STRUCT -> ConnectValues.forEachField(schema, value, (field, each) -> write(field.schema(), each, out));
        }
    }

    private static void writeArray(Schema schema, Collection<?> elements, Encoder out) throws IOException {
        out.writeArrayStart();
        out.setItemCount(elements.size());
        for (Object element : elements) {
            out.startItem();
            write(schema.valueSchema(), element, out);
        }
        out.writeArrayEnd();
    }

    /** A map and an array of entries have the same encoding. */
    private static void writeMap(Schema schema, Map<?, ?> map, Encoder out) throws IOException {
        out.writeMapStart();
        out.setItemCount(map.size());
        for (Map.Entry<?, ?> entry : map.entrySet()) {
            out.startItem();
            write(schema.keySchema(), entry.getKey(), out);
            write(schema.valueSchema(), entry.getValue(), out);
        }
        out.writeMapEnd();
    }
}
