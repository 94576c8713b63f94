package io.millrace.formats.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.millrace.formats.schema.DeclaredType;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The declared type of a Protobuf value. A repeated field has that of its elements.
 *
 * @param message null for a scalar
 */
record ProtobufDeclaredType(Kind kind, @Nullable Descriptor message) implements DeclaredType {
    static DeclaredType of(Descriptor message) {
        return switch (WellKnownType.of(message)) {
            case TIMESTAMP -> new ProtobufDeclaredType(Kind.TIMESTAMP, null);
            case DATE -> new ProtobufDeclaredType(Kind.DATE, null);
            case TIME_OF_DAY -> new ProtobufDeclaredType(Kind.TIME, null);
            case DECIMAL -> new ProtobufDeclaredType(Kind.DECIMAL, null);
            case NONE -> new ProtobufDeclaredType(message.getOptions().getMapEntry() ? Kind.MAP : Kind.OTHER, message);
            default -> NONE;
        };
    }

    @Override
    public DeclaredType field(String name) {
        FieldDescriptor field = message == null ? null : message.findFieldByName(kind == Kind.MAP ? "value" : name);
        if (field == null) {
            return NONE;
        }
        return switch (field.getJavaType()) {
            case MESSAGE -> of(field.getMessageType());
            case FLOAT, DOUBLE -> new ProtobufDeclaredType(Kind.DOUBLE, null);
            default -> NONE;
        };
    }

    @Override
    public boolean declares(String name) {
        return kind == Kind.MAP || (message != null && message.findFieldByName(name) != null);
    }

    @Override
    public Map<String, Object> defaultsFor(DeclaredType older) {
        Map<String, Object> defaults = new LinkedHashMap<>();
        Descriptor before = older instanceof ProtobufDeclaredType protobuf ? protobuf.message : null;
        if (message != null && before != null && before.getFullName().equals(message.getFullName())) {
            message.getFields().stream()
                    .filter(field -> before.findFieldByNumber(field.getNumber()) == null
                            && field.getRealContainingOneof() == null)
                    .filter(field -> !field.hasPresence() || field.hasDefaultValue())
                    .forEach(field -> defaults.put(field.getName(), decodedDefault(field)));
        }
        return defaults;
    }

    private static Object decodedDefault(FieldDescriptor field) {
        if (field.isRepeated()) {
            return field.isMapField() ? Map.of() : List.of();
        }
        return switch (field.getDefaultValue()) {
            case EnumValueDescriptor symbol -> symbol.getName();
            case ByteString bytes -> bytes.toByteArray();
            case Number number -> MessageDecoder.integer(field, number);
            case Object other -> other;
        };
    }

    @Override
    public DeclaredType element() {
        return this;
    }
}
