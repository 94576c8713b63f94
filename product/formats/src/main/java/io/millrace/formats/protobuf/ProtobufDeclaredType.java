package io.millrace.formats.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.millrace.formats.schema.DeclaredType;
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
    public DeclaredType element() {
        return this;
    }
}
