package io.millrace.connect.converter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.connect.converter.value.ConnectValues;
import io.millrace.connect.converter.value.SchemaAttributes;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.kafka.connect.data.Date;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Time;
import org.apache.kafka.connect.data.Timestamp;
import org.jspecify.annotations.Nullable;

/** Writes the Avro schema for a schema of Connect. It follows Confluent's converter, so that the subjects of that one can be continued. */
final class AvroDeclaration {
    static final String NAMESPACE = "io.confluent.connect.avro.";
    static final String UNNAMED = NAMESPACE + "ConnectDefault";
    static final String UNION = NAMESPACE + "Union";
    static final String FIXED_SIZE = "connect.fixed.size";
    static final String MAP_ENTRY = "MapEntry";
    static final String INTERNAL_TYPE = "connect.internal.type";
    static final String PRECISION = "connect.decimal.precision";
    static final int PRECISION_DEFAULT = 64;

    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    private static final List<String> PRIMITIVES =
            List.of("null", "boolean", "int", "long", "float", "double", "bytes", "string");

    private final TypeNames names = new TypeNames();

    /** Inside a record with a namespace, a name without one refers to that namespace. */
    private boolean isInNamespace;

    private final boolean hasAttributes;

    private final Consumer<Schema> check;

    private AvroDeclaration(boolean hasAttributes, Consumer<Schema> check) {
        this.check = check;
        this.hasAttributes = hasAttributes;
        PRIMITIVES.forEach(names::reserve);
    }

    /** @param check gets each part of the schema, and may refuse it */
    static String of(Schema schema, boolean hasAttributes, Consumer<Schema> check) {
        return new AvroDeclaration(hasAttributes, check).type(schema).toString();
    }

    /** Refuses a part that Confluent's converter declares in another way. For a decimal, that changes only the id, which matters in a key. */
    static void requireConfluentsForm(Schema schema, boolean isKey) {
        Map<String, String> parameters = Objects.requireNonNullElse(schema.parameters(), Map.of());
        if (parameters.containsKey(FIXED_SIZE) || UNION.equals(schema.name())) {
            throw new UnmatchedMappingException("a schema that stands for a union or a fixed type of Avro");
        }
        if (isKey
                && Decimal.LOGICAL_NAME.equals(schema.name())
                && (scale(parameters) < 0 || scale(parameters) > precision(parameters))) {
            throw new UnmatchedMappingException("a decimal whose scale is negative or above its precision");
        }
    }

    private static int scale(Map<String, String> parameters) {
        return Integer.parseInt(parameters.getOrDefault(Decimal.SCALE_FIELD, "0"));
    }

    private static int precision(Map<String, String> parameters) {
        return Integer.parseInt(parameters.getOrDefault(PRECISION, String.valueOf(PRECISION_DEFAULT)));
    }

    /** The position of null in the union for an optional schema. A default must belong to the first branch. */
    static int nullBranch(Schema schema) {
        return ConnectValues.hasJsonDefault(schema) ? 1 : 0;
    }

    private JsonNode type(Schema schema) {
        check.accept(schema);
        JsonNode type = schema.type() == Schema.Type.STRUCT ? record(schema) : annotate(unnamed(schema), schema);
        return schema.isOptional() ? JSON.arrayNode().add(type).insert(nullBranch(schema), "null") : type;
    }

    private ObjectNode unnamed(Schema schema) {
        ObjectNode type = JSON.objectNode();
        return switch (schema.type()) {
            case INT8, INT16, INT32 -> type.put("type", "int");
            case INT64 -> type.put("type", "long");
            case FLOAT32 -> type.put("type", "float");
            case FLOAT64 -> type.put("type", "double");
            case ARRAY -> type.put("type", "array").set("items", type(schema.valueSchema()));
            case MAP ->
                ConnectValues.hasStringKeys(schema)
                        ? type.put("type", "map").set("values", type(schema.valueSchema()))
                        : type.put("type", "array").set("items", entry(schema));
            default -> type.put("type", schema.type().getName());
        };
    }

    private JsonNode entry(Schema map) {
        String name = names.reserve(NAMESPACE + MAP_ENTRY);
        ObjectNode entry = named(name);
        inRecord(
                name,
                () -> entry.putArray("fields")
                        .add(field("key", "key", map.keySchema()))
                        .add(field("value", "value", map.valueSchema())));
        return name.endsWith(MAP_ENTRY) ? entry : entry.put(INTERNAL_TYPE, MAP_ENTRY);
    }

    private JsonNode record(Schema struct) {
        String known = names.find(struct);
        if (known != null && (known.contains(".") || !isInNamespace)) {
            return JSON.textNode(known);
        }
        String name = names.reserve(struct, TypeNames.qualified(Objects.toString(struct.name(), UNNAMED)));
        ObjectNode record = named(name);
        ArrayNode fields = record.putArray("fields");
        List<String> identifiers = TypeNames.identifiers(struct.fields());
        inRecord(
                name,
                () -> struct.fields()
                        .forEach(field ->
                                fields.add(field(field.name(), identifiers.get(field.index()), field.schema()))));
        return annotate(record, struct);
    }

    private void inRecord(String name, Runnable declareFields) {
        boolean outer = isInNamespace;
        isInNamespace = name.contains(".");
        declareFields.run();
        isInNamespace = outer;
    }

    private static ObjectNode named(String fullName) {
        int dot = fullName.lastIndexOf('.');
        return JSON.objectNode()
                .put("type", "record")
                .put("name", fullName.substring(dot + 1))
                .put("namespace", fullName.substring(0, Math.max(dot, 0)));
    }

    private JsonNode field(String name, String identifier, Schema schema) {
        ObjectNode field = JSON.objectNode().put("name", identifier).set("type", type(schema));
        if (schema.isOptional() || ConnectValues.hasJsonDefault(schema)) {
            field.set(
                    "default",
                    ConnectValues.hasJsonDefault(schema) ? literal(schema, schema.defaultValue()) : JSON.nullNode());
        }
        return identifier.equals(name) ? field : field.put(SchemaAttributes.FIELD_NAME, name);
    }

    private JsonNode annotate(ObjectNode type, Schema schema) {
        String logicalType = switch (ConnectValues.name(schema)) {
            case Decimal.LOGICAL_NAME -> addDigits(type, schema.parameters());
            case Date.LOGICAL_NAME -> "date";
            case Time.LOGICAL_NAME -> "time-millis";
            case Timestamp.LOGICAL_NAME -> "timestamp-millis";
            default -> null;
        };
        if (hasAttributes) {
            ObjectNode attributes = SchemaAttributes.of(schema);
            JsonNode name = attributes.remove(SchemaAttributes.NAME);
            type.setAll(attributes);
            if (ConnectValues.hasJsonDefault(schema) && schema.type() != Schema.Type.STRUCT) {
                type.set(SchemaAttributes.DEFAULT, literal(schema, schema.defaultValue()));
            }
            if (name != null) {
                type.set(SchemaAttributes.NAME, name);
            }
            if (schema.type() == Schema.Type.INT8 || schema.type() == Schema.Type.INT16) {
                type.put(SchemaAttributes.TYPE, schema.type().getName());
            }
        }
        if (logicalType != null) {
            type.put("logicalType", logicalType);
        }
        return type.size() == 1 ? type.path("type") : type;
    }

    /** Returns the logical type. Avro has no decimals with a negative scale, so only the attributes describe those. */
    private static @Nullable String addDigits(ObjectNode type, Map<String, String> parameters) {
        int scale = scale(parameters);
        if (scale < 0) {
            return null;
        }
        type.put("scale", scale).put("precision", Math.max(precision(parameters), scale));
        return "decimal";
    }

    /** A value as Avro writes it in a default. */
    private static JsonNode literal(Schema schema, @Nullable Object given) {
        Object value = ConnectValues.orDefault(schema, given);
        if (value == null) {
            return JSON.nullNode();
        }
        return switch (ConnectValues.toPhysical(schema, value)) {
            case byte[] bytes -> JSON.textNode(new String(bytes, StandardCharsets.ISO_8859_1));
            case Float number -> JSON.numberNode(number);
            case Double number -> JSON.numberNode(number);
            case Number number -> JSON.numberNode(number.longValue());
            case Boolean truth -> JSON.booleanNode(truth);
            case List<?> list ->
                JSON.arrayNode()
                        .addAll(list.stream()
                                .map(each -> literal(schema.valueSchema(), each))
                                .toList());
            case Map<?, ?> map -> literalOfMap(schema, map);
            case Struct struct -> literalOfStruct(schema, struct);
            case Object text -> JSON.textNode((String) text);
        };
    }

    private static JsonNode literalOfMap(Schema schema, Map<?, ?> map) {
        if (ConnectValues.hasStringKeys(schema)) {
            ObjectNode object = JSON.objectNode();
            map.forEach((key, value) -> object.set((String) key, literal(schema.valueSchema(), value)));
            return object;
        }
        ArrayNode entries = JSON.arrayNode();
        map.forEach((key, value) -> entries.addObject()
                .<ObjectNode>set("key", literal(schema.keySchema(), key))
                .set("value", literal(schema.valueSchema(), value)));
        return entries;
    }

    private static JsonNode literalOfStruct(Schema schema, Struct struct) {
        ObjectNode object = JSON.objectNode();
        List<String> identifiers = TypeNames.identifiers(schema.fields());
        for (Field field : schema.fields()) {
            object.set(identifiers.get(field.index()), literal(field.schema(), struct.getWithoutDefault(field.name())));
        }
        return object;
    }
}
