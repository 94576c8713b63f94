package io.millrace.connect.converter;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.millrace.connect.converter.value.ConnectValues;
import io.millrace.formats.protobuf.ProtobufSchema;
import io.millrace.formats.registry.SchemaSource;
import io.millrace.formats.schema.InvalidSchemaException;
import io.millrace.formats.schema.ParsedSchema;
import io.millrace.formats.schema.SchemaMismatchException;
import io.millrace.formats.schema.SchemaText;
import io.millrace.formats.schema.SchemaType;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.apache.kafka.connect.data.ConnectSchema;
import org.apache.kafka.connect.data.Schema;
import org.jspecify.annotations.Nullable;

/** Encodes values for the file that {@link ProtobufDeclaration} has written. */
final class ProtobufPayloadWriter implements PayloadWriter {
    private static final List<Integer> FIRST_MESSAGE = List.of(0);

    private final Schema root;
    private final SchemaSource source;
    private final Descriptor rootType;

    ProtobufPayloadWriter(Schema schema, Map<String, FieldNumbers.Earlier> earlier) throws InvalidSchemaException {
        root = schema;
        source = new SchemaSource(SchemaType.PROTOBUF, ProtobufDeclaration.of(schema, earlier));
        try {
            rootType = ((ProtobufSchema) ProtobufSchema.parse(new SchemaText(source.type(), source.text()), true))
                    .message(FIRST_MESSAGE);
        } catch (SchemaMismatchException e) {
            throw new IllegalStateException("A declaration has no message", e);
        }
    }

    @Override
    public SchemaSource source() {
        return source;
    }

    @Override
    public PayloadWriter following(ParsedSchema latest) throws InvalidSchemaException {
        var file = (ProtobufSchema) latest;
        try {
            return new ProtobufPayloadWriter(
                    root,
                    file.message(FIRST_MESSAGE).getFile().getMessageTypes().stream()
                            .collect(Collectors.toMap(
                                    Descriptor::getName, message -> FieldNumbers.Earlier.of(file, message))));
        } catch (SchemaMismatchException withoutMessages) {
            return this;
        }
    }

    @Override
    public List<Integer> messageIndexes() {
        return FIRST_MESSAGE;
    }

    @Override
    public byte[] write(Object value) throws IOException {
        return (root.type() == Schema.Type.STRUCT ? struct(rootType, root, value) : wrapper(rootType, root, value))
                .toByteArray();
    }

    private static Message struct(Descriptor type, Schema schema, Object struct) throws IOException {
        DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
        ConnectValues.forEachField(
                schema, struct, (field, value) -> set(message, field.index(), field.schema(), value));
        return message.build();
    }

    private static Message wrapper(Descriptor type, Schema schema, @Nullable Object value) throws IOException {
        DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
        set(message, 0, schema, value);
        return message.build();
    }

    private static void set(Message.Builder message, int index, Schema schema, @Nullable Object given)
            throws IOException {
        Object value = ConnectValues.orDefault(schema, given);
        if (value == null) {
            return;
        }
        FieldDescriptor field = message.getDescriptorForType().getField(index);
        if (!ProtobufDeclaration.isCollection(schema)) {
            message.setField(field, single(field, schema, value));
        } else if (field.isRepeated()) {
            addAll(message, field, schema, value);
        } else {
            DynamicMessage.Builder wrapper = DynamicMessage.newBuilder(field.getMessageType());
            set(wrapper, 0, schema, value);
            message.setField(field, wrapper.build());
        }
    }

    private static void addAll(Message.Builder message, FieldDescriptor field, Schema schema, Object collection)
            throws IOException {
        Schema element = schema.valueSchema();
        if (schema.type() == Schema.Type.MAP) {
            for (Map.Entry<?, ?> each : ((Map<?, ?>) collection).entrySet()) {
                DynamicMessage.Builder entry = DynamicMessage.newBuilder(field.getMessageType());
                set(entry, 0, schema.keySchema(), each.getKey());
                set(entry, 1, element, each.getValue());
                message.addRepeatedField(field, entry.build());
            }
            return;
        }
        boolean isBare = ProtobufDeclaration.isBare(element);
        for (Object each : (Collection<?>) collection) {
            message.addRepeatedField(
                    field,
                    isBare
                            ? single(field, element, Objects.requireNonNull(ConnectValues.orDefault(element, each)))
                            : wrapper(field.getMessageType(), element, each));
        }
    }

    private static Object single(FieldDescriptor field, Schema schema, Object value) throws IOException {
        if (ProtobufLogicalValues.messageName(schema) != null) {
            return ProtobufLogicalValues.write(field.getMessageType(), schema, value);
        }
        return switch (schema.type()) {
            case INT8 -> Integer.valueOf((Byte) value);
            case INT16 -> Integer.valueOf((Short) value);
            case BYTES -> ByteString.copyFrom((byte[]) ConnectValues.toPhysical(schema, value));
            case STRUCT -> struct(field.getMessageType(), schema, value);
            default -> {
                ConnectSchema.validateValue(schema, value);
                yield value;
            }
        };
    }
}
