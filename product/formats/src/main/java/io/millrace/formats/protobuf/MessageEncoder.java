package io.millrace.formats.protobuf;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import io.millrace.formats.schema.FieldKind;
import io.millrace.formats.schema.SchemaJson;
import io.millrace.formats.schema.SchemaMismatchException;
import io.millrace.formats.schema.TimeValues;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Builds a message from the JSON of a decoded record, or from Protobuf's own JSON, which has camel-case names and numbers in quotes. */
final class MessageEncoder {
    static final String NULL_VALUE = "google.protobuf.NullValue";

    private static final Set<FieldDescriptor.Type> UNSIGNED = Set.of(
            FieldDescriptor.Type.UINT32,
            FieldDescriptor.Type.FIXED32,
            FieldDescriptor.Type.UINT64,
            FieldDescriptor.Type.FIXED64);
    private static final Set<String> NOT_FINITE = Set.of("NaN", "Infinity", "-Infinity");
    private static final int SHOWN_NAMES_MAX = 20;

    private final Declarations declarations;
    private final TimeValues times;

    MessageEncoder(Declarations declarations, TimeValues times) {
        this.times = times;
        this.declarations = declarations;
    }

    static FieldKind kind(FieldDescriptor field) {
        return new FieldKind(field.isRepeated() ? FieldKind.Type.JSON : jsonType(field), !field.isRequired());
    }

    private static FieldKind.Type jsonType(FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case INT, LONG -> FieldKind.Type.INTEGER;
            case FLOAT, DOUBLE -> FieldKind.Type.NUMBER;
            case BOOLEAN -> FieldKind.Type.BOOLEAN;
            case STRING, BYTE_STRING, ENUM -> FieldKind.Type.TEXT;
            case MESSAGE ->
                switch (WellKnownType.of(field.getMessageType())) {
                    case TIMESTAMP, DURATION, DATE, TIME_OF_DAY -> FieldKind.Type.TIME;
                    case FIELD_MASK -> FieldKind.Type.TEXT;
                    case DECIMAL -> FieldKind.Type.NUMBER;
                    case WRAPPER -> kind(field.getMessageType().getField(0)).type();
                    case VALUE -> FieldKind.Type.ANY;
                    case ANY, NONE -> FieldKind.Type.JSON;
                };
        };
    }

    Message message(Descriptor type, JsonNode json, FieldPath path) throws SchemaMismatchException {
        WellKnownType known = WellKnownType.of(type);
        return switch (known) {
            case NONE -> fields(type, json, path);
            case WRAPPER -> LogicalValues.of(type, field(type.getField(0), json, path));
            case VALUE -> anyJson(type, json, path);
            case ANY -> json.has(MessageDecoder.ANY_TYPE) ? any(type, json, path) : fields(type, json, path);
            default ->
                json.isContainerNode() ? fields(type, json, path) : LogicalValues.write(known, type, json, path, times);
        };
    }

    private Message anyJson(Descriptor type, JsonNode json, FieldPath path) throws SchemaMismatchException {
        FieldDescriptor kind = type.findFieldByName(
                switch (json.getNodeType()) {
                    case NULL -> "null_value";
                    case NUMBER -> "number_value";
                    case BOOLEAN -> "bool_value";
                    case OBJECT -> "struct_value";
                    case ARRAY -> "list_value";
                    default -> "string_value";
                });
        return DynamicMessage.newBuilder(type)
                .setField(kind, value(kind, json, path.field(kind.getName())))
                .build();
    }

    private Message any(Descriptor any, JsonNode json, FieldPath path) throws SchemaMismatchException {
        String url = json.path(MessageDecoder.ANY_TYPE).asText();
        Descriptor type = declarations.messageOfUrl(url);
        if (type == null) {
            throw path.mismatch(
                    "has the type " + SchemaJson.excerpt(url) + ", which the schema does not declare or import");
        }
        ObjectNode fields = JsonNodeFactory.instance.objectNode().setAll((ObjectNode) json);
        fields.remove(MessageDecoder.ANY_TYPE);
        boolean isWrapped = WellKnownType.of(type) != WellKnownType.NONE;
        if (isWrapped && (fields.size() != 1 || !fields.has("value"))) {
            throw path.mismatch(
                    "must have only the field 'value' beside '@type', because it holds a " + type.getFullName());
        }
        JsonNode content = isWrapped ? fields.path("value") : fields;
        return LogicalValues.of(
                any, url, message(type, content, path.field("value")).toByteString());
    }

    private Message fields(Descriptor type, JsonNode json, FieldPath path) throws SchemaMismatchException {
        if (!json.isObject()) {
            throw wrong(path, "an object", json);
        }
        DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
        Set<FieldDescriptor> given = new HashSet<>();
        for (Map.Entry<String, JsonNode> property : json.properties()) {
            FieldPath place = path.field(property.getKey());
            FieldDescriptor field = find(type, property.getKey(), place);
            if (!given.add(field)) {
                throw place.mismatch("is given twice, as " + field.getName() + " and as " + field.getJsonName());
            }
            if (property.getValue().isNull() && !holdsNull(field)) {
                continue;
            }
            OneofDescriptor oneof = field.getRealContainingOneof();
            if (oneof != null && message.hasOneof(oneof)) {
                throw place.mismatch("cannot be set together with '"
                        + message.getOneofFieldDescriptor(oneof).getName() + "': both are in the oneof '"
                        + oneof.getName() + "'");
            }
            message.setField(field, field(field, property.getValue(), place));
        }
        for (FieldDescriptor field : declarations.requiredFields(type)) {
            if (!message.hasField(field)) {
                throw path.field(field.getName()).mismatch("is required, but missing");
            }
        }
        return message.buildPartial();
    }

    static boolean holdsNull(FieldDescriptor field) {
        String type = Names.type(field);
        return !field.isRepeated() && (type.equals(NULL_VALUE) || type.equals("google.protobuf.Value"));
    }

    private FieldDescriptor find(Descriptor type, String name, FieldPath place) throws SchemaMismatchException {
        if (name.startsWith("[") && name.endsWith("]")) {
            var extension =
                    declarations.extensions().findImmutableExtensionByName(name.substring(1, name.length() - 1));
            if (extension != null && extension.descriptor.getContainingType().equals(type)) {
                return extension.descriptor;
            }
        }
        FieldDescriptor named = name.contains(".") ? null : type.findFieldByName(name);
        if (named != null && !named.isExtension()) {
            return named;
        }
        return type.getFields().stream()
                .filter(field -> field.getJsonName().equals(name))
                .findFirst()
                .orElseThrow(() -> place.mismatch("is not in " + type.getFullName() + ", which has "
                        + listed(type.getFields().stream().map(FieldDescriptor::getName))));
    }

    private Object field(FieldDescriptor field, JsonNode json, FieldPath path) throws SchemaMismatchException {
        if (!field.isRepeated()) {
            return value(field, json, path);
        }
        if (field.isMapField() ? !json.isObject() : !json.isArray()) {
            throw wrong(path, field.isMapField() ? "an object" : "an array", json);
        }
        List<Object> elements = new ArrayList<>();
        if (field.isMapField()) {
            Descriptor entry = field.getMessageType();
            for (Map.Entry<String, JsonNode> property : json.properties()) {
                FieldPath place = path.element(property.getKey());
                elements.add(LogicalValues.of(
                        entry,
                        value(entry.getField(0), TextNode.valueOf(property.getKey()), place),
                        value(entry.getField(1), property.getValue(), place)));
            }
        } else {
            for (JsonNode element : json) {
                elements.add(value(field, element, path.element(elements.size())));
            }
        }
        return elements;
    }

    private Object value(FieldDescriptor field, JsonNode json, FieldPath path) throws SchemaMismatchException {
        return switch (field.getJavaType()) {
            case MESSAGE -> message(field.getMessageType(), json, path);
            case INT -> Integer.valueOf(integer(field, Integer.SIZE, json, path).intValue());
            case LONG -> Long.valueOf(integer(field, Long.SIZE, json, path).longValue());
            case FLOAT -> Float.valueOf((float) real(json, true, path));
            case DOUBLE -> Double.valueOf(real(json, false, path));
            case ENUM -> symbol(field.getEnumType(), json, path);
            case BYTE_STRING -> bytes(json, path);
            case BOOLEAN -> {
                if (!json.asText().equals("true") && !json.asText().equals("false")) {
                    throw wrong(path, "true or false", json);
                }
                yield Boolean.valueOf(json.asText());
            }
            case STRING -> {
                if (!json.isTextual()) {
                    throw wrong(path, "a string", json);
                }
                yield json.textValue();
            }
        };
    }

    private static BigInteger integer(FieldDescriptor field, int bits, JsonNode json, FieldPath path)
            throws SchemaMismatchException {
        BigInteger value;
        try {
            value = json.isIntegralNumber()
                    ? json.bigIntegerValue()
                    : LogicalValues.boundedDecimal(json.asText()).toBigIntegerExact();
        } catch (NumberFormatException | ArithmeticException _) {
            throw wrong(path, "an integer", json);
        }
        boolean fits = UNSIGNED.contains(field.getType())
                ? value.signum() >= 0 && value.bitLength() <= bits
                : value.bitLength() < bits;
        if (!fits) {
            throw wrong(path, "in the range of " + Names.type(field), json);
        }
        return value;
    }

    private static double real(JsonNode json, boolean isFloat, FieldPath path) throws SchemaMismatchException {
        if (NOT_FINITE.contains(json.asText())) {
            return Double.parseDouble(json.asText());
        }
        double value;
        try {
            if (!json.isNumber()) {
                LogicalValues.boundedDecimal(json.asText());
            }
            // Rounding to a double first would change some floats.
            value = isFloat ? Float.parseFloat(json.asText()) : Double.parseDouble(json.asText());
        } catch (NumberFormatException _) {
            throw wrong(path, "a number", json);
        }
        if (Double.isInfinite(value)) {
            throw wrong(path, "in the range of its floating-point type", json);
        }
        return value;
    }

    private static EnumValueDescriptor symbol(EnumDescriptor type, JsonNode json, FieldPath path)
            throws SchemaMismatchException {
        EnumValueDescriptor symbol = null;
        if (json.isNull() && type.getFullName().equals(NULL_VALUE)) {
            symbol = type.getValues().getFirst();
        } else if (json.isIntegralNumber() && json.canConvertToInt()) {
            symbol = type.isClosed()
                    ? type.findValueByNumber(json.intValue())
                    : type.findValueByNumberCreatingIfUnknown(json.intValue());
        } else if (json.isTextual()) {
            symbol = type.findValueByName(json.textValue());
        }
        if (symbol == null) {
            throw wrong(path, "one of " + listed(type.getValues().stream().map(EnumValueDescriptor::getName)), json);
        }
        return symbol;
    }

    private static ByteString bytes(JsonNode json, FieldPath path) throws SchemaMismatchException {
        if (!json.isTextual() && !json.isBinary()) {
            throw wrong(path, "a string in base64", json);
        }
        try {
            return ByteString.copyFrom(
                    Base64.getDecoder().decode(json.asText().replace('-', '+').replace('_', '/')));
        } catch (IllegalArgumentException _) {
            throw wrong(path, "a string in base64", json);
        }
    }

    private static String listed(Stream<String> names) {
        List<String> all = names.toList();
        if (all.isEmpty()) {
            return "no fields";
        }
        return String.join(", ", all.subList(0, Math.min(all.size(), SHOWN_NAMES_MAX)))
                + (all.size() > SHOWN_NAMES_MAX ? ", ..." : "");
    }

    private static SchemaMismatchException wrong(FieldPath path, String expected, JsonNode json) {
        String found =
                json.isArray() ? "an array" : json.isObject() ? "an object" : SchemaJson.excerpt(json.toString());
        return path.mismatch("must be " + expected + ", not " + found);
    }
}
