package io.millrace.connect.converter;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.millrace.connect.converter.value.SchemaAttributes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;

/**
 * Writes the Protobuf file for a schema of Connect. Its first message is that of the records, and {@link FieldNumbers} numbers the fields. A
 * repeated field can neither be null nor contain null, so a wrapper message holds such an array or element.
 */
final class ProtobufDeclaration {
    private static final String UNNAMED = "ConnectDefault";

    private final TypeNames names = new TypeNames();
    private final Set<String> imports = new TreeSet<>();
    private final List<String> messages = new ArrayList<>();
    private final String packageName;

    private final Map<String, FieldNumbers.Earlier> earlier;

    private ProtobufDeclaration(String packageName, Map<String, FieldNumbers.Earlier> earlier) {
        this.earlier = earlier;
        this.packageName = packageName;
    }

    /** @param earlier the messages of the version that this one follows */
    static String of(Schema schema, Map<String, FieldNumbers.Earlier> earlier) {
        boolean isStruct = schema.type() == Schema.Type.STRUCT;
        String name = isStruct ? fullName(schema) : UNNAMED;
        var file = new ProtobufDeclaration(name.substring(0, Math.max(name.lastIndexOf('.'), 0)), earlier);
        if (isStruct) {
            file.struct(schema);
        } else {
            file.synthetic(UNNAMED, ProtobufParameters.WRAPPER, List.of(new Field("value", 0, schema)));
        }
        return "syntax = \"proto3\";\n"
                + (file.packageName.isEmpty() ? "" : "package " + file.packageName + ";\n")
                + file.imports.stream()
                        .map(path -> "import \"" + path + "\";\n")
                        .collect(Collectors.joining())
                + String.join("", file.messages);
    }

    /** Tests if a repeated field can hold these elements without a wrapper. */
    static boolean isBare(Schema element) {
        return !element.isOptional()
                && (element.type() == Schema.Type.STRUCT
                        || (element.type().isPrimitive()
                                && ProtobufParameters.of(element).isEmpty()));
    }

    static boolean isCollection(Schema schema) {
        return schema.type() == Schema.Type.ARRAY || schema.type() == Schema.Type.MAP;
    }

    private static String fullName(Schema struct) {
        return TypeNames.qualified(Objects.toString(struct.name(), UNNAMED));
    }

    private String struct(Schema struct) {
        String known = names.find(struct);
        if (known != null) {
            return reference(known);
        }
        String fullName = fullName(struct);
        Map<String, String> params = ProtobufParameters.of(struct);
        params.putIfAbsent(SchemaAttributes.NAME, "");
        return message(
                names.reserve(struct, fullName.substring(fullName.lastIndexOf('.') + 1)), params, struct.fields());
    }

    private String synthetic(String wantedName, String type, List<Field> fields) {
        return message(names.reserve(wantedName), Map.of(SchemaAttributes.TYPE, type), fields);
    }

    /** Returns the reference to the message. */
    private String message(String name, Map<String, String> params, List<Field> fields) {
        int position = messages.size();
        messages.add("");
        var text = new StringBuilder(
                "message " + name + " {\n  option (confluent.message_meta) = " + meta(params) + ";\n");
        List<String> identifiers = TypeNames.identifiers(fields);
        var numbers = new FieldNumbers(
                fields.stream().map(Field::name).toList(), earlier.getOrDefault(name, FieldNumbers.NONE));
        for (Field field : fields) {
            text.append("  ")
                    .append(field(name, field, identifiers.get(field.index()), numbers.of(field.index())))
                    .append(";\n");
        }
        messages.set(position, text.append(numbers.reserved()).append("}\n").toString());
        return reference(name);
    }

    private String reference(String name) {
        return (packageName.isEmpty() ? "" : '.' + packageName) + '.' + name;
    }

    private String field(String message, Field field, String name, int number) {
        Schema schema = field.schema();
        String prefix = message + '_' + name;
        Map<String, String> params = new LinkedHashMap<>();
        String type;
        if (isCollection(schema) && schema.isOptional()) {
            type = synthetic(prefix, ProtobufParameters.WRAPPER, List.of(new Field("values", 0, required(schema))));
        } else if (isCollection(schema)) {
            type = "repeated " + element(prefix, schema);
            params.putAll(ProtobufParameters.of(schema));
        } else {
            type = single(schema);
            if (schema.type() != Schema.Type.STRUCT) {
                params.putAll(ProtobufParameters.of(schema));
            }
            boolean isMessage = type.startsWith(".");
            if (isMessage && !schema.isOptional()) {
                params.put(ProtobufParameters.REQUIRED, "true");
            } else if (!isMessage && schema.isOptional()) {
                type = "optional " + type;
            }
        }
        if (!name.equals(field.name())) {
            params.put(SchemaAttributes.FIELD_NAME, field.name());
        }
        return type + ' ' + name + " = " + number
                + (params.isEmpty() ? "" : " [(confluent.field_meta) = " + meta(params) + ']');
    }

    private static Schema required(Schema collection) {
        SchemaBuilder builder = collection.type() == Schema.Type.MAP
                ? SchemaBuilder.map(collection.keySchema(), collection.valueSchema())
                : SchemaBuilder.array(collection.valueSchema());
        return SchemaAttributes.build(builder, SchemaAttributes.of(collection), false);
    }

    private String element(String prefix, Schema collection) {
        Schema value = collection.valueSchema();
        if (collection.type() == Schema.Type.MAP) {
            return synthetic(
                    prefix + "_entry",
                    ProtobufParameters.ENTRY,
                    List.of(new Field("key", 0, collection.keySchema()), new Field("value", 1, value)));
        }
        return isBare(value)
                ? single(value)
                : synthetic(prefix + "_element", ProtobufParameters.WRAPPER, List.of(new Field("value", 0, value)));
    }

    private String single(Schema schema) {
        String logical = ProtobufLogicalValues.messageName(schema);
        if (logical != null) {
            imports.add(logical.toLowerCase(Locale.ROOT).replace('.', '/') + ".proto");
            return '.' + logical;
        }
        return switch (schema.type()) {
            case INT8, INT16 -> "int32";
            case FLOAT32 -> "float";
            case FLOAT64 -> "double";
            case BOOLEAN -> "bool";
            case STRUCT -> struct(schema);
            default -> schema.type().getName();
        };
    }

    private String meta(Map<String, String> params) {
        imports.add("confluent/meta.proto");
        return params.entrySet().stream()
                .map(param -> "{key: " + quoted(param.getKey()) + ", value: " + quoted(param.getValue()) + '}')
                .collect(Collectors.joining(", ", "{params: [", "]}"));
    }

    private static String quoted(String text) {
        return '"' + TextFormat.escapeBytes(ByteString.copyFromUtf8(text)) + '"';
    }
}
