package io.millrace.connect.converter;

import com.google.common.base.CaseFormat;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.connect.data.SchemaBuilder;

/** The names and parameters that Confluent's converter gives to the parts of a Protobuf message. Transformations and sinks refer to them. Pure. */
final class ConfluentProtobufNames {
    private static final String PREFIX = "io.confluent.connect.protobuf.";
    private static final String ENTRY = "Entry";

    /** Connect's type alone does not tell the encoding of these. */
    private static final Set<FieldDescriptor.Type> NAMED_INTEGERS = EnumSet.of(
            FieldDescriptor.Type.SINT32,
            FieldDescriptor.Type.SFIXED32,
            FieldDescriptor.Type.UINT32,
            FieldDescriptor.Type.FIXED32,
            FieldDescriptor.Type.UINT64,
            FieldDescriptor.Type.SINT64,
            FieldDescriptor.Type.FIXED64,
            FieldDescriptor.Type.SFIXED64);

    private ConfluentProtobufNames() {}

    /** The number of a field, in the form of {@link ProtobufParameters}. */
    static Map<String, String> tag(FieldDescriptor field) {
        return Map.of(ProtobufParameters.PREFIX + PREFIX + "Tag", String.valueOf(field.getNumber()));
    }

    static String fieldName(OneofDescriptor oneof) {
        return oneof.getName() + '_' + oneof.getIndex();
    }

    static String structName(OneofDescriptor oneof) {
        return PREFIX + "Union." + oneof.getName();
    }

    /** Confluent's converter writes a map as a repeated message without the option map_entry, and recognizes it by its names. */
    static boolean isEntry(Descriptor type) {
        return type.getName().endsWith(ENTRY)
                && type.getFields().stream()
                        .map(FieldDescriptor::getName)
                        .toList()
                        .equals(List.of("key", "value"))
                && type.getFields().stream().noneMatch(FieldDescriptor::isRepeated);
    }

    static String mapName(Descriptor entry) {
        return CaseFormat.UPPER_CAMEL.to(
                CaseFormat.LOWER_UNDERSCORE, entry.getName().replaceFirst(ENTRY + '$', ""));
    }

    static void describeScalar(FieldDescriptor field, SchemaBuilder builder) {
        if (field.getType() == FieldDescriptor.Type.ENUM) {
            EnumDescriptor type = field.getEnumType();
            builder.name(type.getName()).parameter(PREFIX + "Enum", type.getName());
            type.getValues()
                    .forEach(symbol ->
                            builder.parameter(PREFIX + "Enum." + symbol.getName(), String.valueOf(symbol.getNumber())));
        } else if (NAMED_INTEGERS.contains(field.getType())) {
            builder.parameter(PREFIX + "Type", field.getType().name().toLowerCase(Locale.ROOT));
        }
    }
}
